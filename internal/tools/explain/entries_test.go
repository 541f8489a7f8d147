package explain

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// staleTail is a case in which n1 has a long tail of uncommitted entries, and then gets a snapshot that ends among them.
const staleTail = `-- case.toml --
version = 1
scenario = "odd"
seed = 1
base = "calm"
run = { window = "4s", early_end = true }
cluster = { initial_leader = 1, snapshot_entries = 2, retain_entries = 0 }
workload = { attempt_timeout = "150ms", operation_timeout = "150ms", quiet_after = "1s" }
-- overrides --
cut n1>n2 #0 = at 500ms for 1h both-ways
cut n1>n3 #0 = at 500ms for 1h both-ways
transfer #0 = at 100ms to n2
`

// runWithStaleTail returns the record of that case for a core that does not declare transfers.
func runWithStaleTail(t *testing.T, passes filter) *record.Record {
	newCore := func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		r, err := raft.New(cfg, now, initial)
		return &filtered{Raft: r, passes: passes}, err
	}
	cat := catalogue(t, scenarios.Scenario{Name: "odd", NewCore: newCore, Abilities: &server.Abilities{Snapshots: true}, Make: scenarios.MakeMixed})
	file, err := cat.ParseSeedFile("a.seed", []byte(staleTail))
	if err != nil {
		t.Fatal(err)
	}
	r, _, err := scenarios.NewRunner(cat).Record(file.Case, &record.Writer{Without: Unread}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// mustBeOnFirstScreen looks for a pattern in the first 40 lines of a text.
func mustBeOnFirstScreen(t *testing.T, text, pattern string) {
	t.Helper()
	lines := strings.Split(text, "\n")
	screen := strings.Fields(strings.Join(lines[:min(len(lines), 40)], " "))
	if !regexp.MustCompile(pattern).MatchString(strings.Join(screen, " ")) {
		t.Errorf("the first screen lacks %q:\n%s", pattern, text)
	}
}

func TestAFollowerThatStaysBehindShowsItsRefusals(t *testing.T) {
	r := runWithStaleTail(t, func(r *raft.Raft, _ int64, m *raft.Message) bool {
		if m.Type == raft.MsgSnap && m.Index < r.Status().LastIndex {
			*m = raft.Message{Type: raft.MsgApp, From: m.From, To: m.To, Term: m.Term, Epoch: m.Epoch, Round: m.Round, Index: m.Index, LogTerm: m.LogTerm}
		}
		return true
	})
	text := written(t, explanationOf(t, r), TextOptions{})
	mustBeOnFirstScreen(t, text, `n1 has refused \d+ requests since .* it had got a snapshot of n\d in term 2, up to entry \d+/t2\. Its own log ended at \d+/t1\.`)
	mustContain(t, textsOf(r), "refuses a snapshot of n")
	if strings.Contains(text, "to say that") || strings.Contains(text, "hand over") {
		t.Errorf("the text infers a wait, or names a transfer that the run has skipped:\n%s", text)
	}
}

func TestARemovedEntryShowsItsMessage(t *testing.T) {
	r := runWithStaleTail(t, func(*raft.Raft, int64, *raft.Message) bool { return true })
	at := slices.IndexFunc(r.Events, func(e record.Event) bool { return e.Kind == kind.Removed })
	if at < 0 || len(r.Findings) > 0 {
		t.Fatalf("no removal, or the findings %v", r.Findings)
	}
	// The run is right, so the test accuses n1 itself.
	last := &r.Events[len(r.Events)-1]
	for property, isShown := range map[checker.Property]bool{checker.Durability: true, checker.ElectionSafety: false} {
		r.Findings = []record.Finding{{Violation: checker.Violation{Property: property, Rule: "odd", Node: 1}, Shows: last.Number, Contradicts: []uint64{r.Events[at+1].Number}}}
		text := written(t, explanationOf(t, r), TextOptions{})
		if isShown {
			mustBeOnFirstScreen(t, text, `n1 removed \d+-\d+/t1, after it had got a snapshot of n\d in term 2, up to entry \d+/t2\.`)
		} else if strings.Contains(text, "servers removed") {
			t.Errorf("a rule about elections shows removals:\n%s", text)
		}
	}
}
