package explain

import (
	"fmt"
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

// filtered is a Raft that passes each message through a function first, which may change or drop it.
type filtered struct {
	*raft.Raft
	passes filter
}

type filter func(r *raft.Raft, now int64, m *raft.Message) bool

func (f *filtered) Step(now int64, m *raft.Message) error {
	if changed := *m; f.passes(f.Raft, now, &changed) {
		return f.Raft.Step(now, &changed)
	}
	return nil
}

// calmRunWith returns the record of a run without faults.
func calmRunWith(t *testing.T, passes filter, options ...string) *record.Record {
	newCore := func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		r, err := raft.New(cfg, now, initial)
		return &filtered{Raft: r, passes: passes}, err
	}
	c := &scenarios.Case{Scenario: "odd", Seed: 1, Options: scenarios.Defaults()}
	for _, option := range append(options, "cluster.initial_leader=1", "cluster.nodes=3", "cluster.lease_reads=false") {
		if err := c.Options.Set(option); err != nil {
			t.Fatal(err)
		}
	}
	cat := catalogue(t, scenarios.Scenario{Name: "odd", Doc: "a core with a mistake", NewCore: newCore, Make: func(uint64) *scenarios.Case { return c }})
	r, _, err := scenarios.NewRunner(cat).Record(c, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAStoryInventsNoReason(t *testing.T) {
	for want, passes := range map[string]filter{
		"steps down": func(_ *raft.Raft, _ int64, m *raft.Message) bool {
			return m.Type != raft.MsgAppResp && m.Type != raft.MsgHeartbeatResp
		},
		"refuses an append of n1": func(r *raft.Raft, _ int64, m *raft.Message) bool {
			if m.Type == raft.MsgApp && m.Index == 3 && r.Status().ID == 2 {
				m.Index, m.Entries = 1000, nil
			}
			return true
		},
		"begins an election": func(r *raft.Raft, _ int64, m *raft.Message) bool {
			return r.Status().ID != 2 || r.Status().Lead == raft.None || m.From != 1
		},
	} {
		if !strings.Contains(textsOf(calmRunWith(t, passes)), "\n"+want+"\n") {
			t.Errorf("no event says only %q", want)
		}
	}
}

func TestARunWithoutFaultsSpeaksOfNone(t *testing.T) {
	isDeaf := func(*raft.Raft, int64, *raft.Message) bool { return false }
	got := fmt.Sprint(calmRunWith(t, isDeaf).Findings)
	if !strings.Contains(got, "after the last phase of the run began") || strings.Contains(got, "all faults") {
		t.Error(got)
	}
}

func textsOf(r *record.Record) string {
	var all strings.Builder
	for _, e := range r.Events {
		all.WriteString(e.Text + "\n")
	}
	return all.String()
}

func TestTwoLeadersShowTheirVotes(t *testing.T) {
	r := calmRunWith(t, func(r *raft.Raft, now int64, m *raft.Message) bool {
		if m.Type != raft.MsgVote || m.To != 2 || m.Term != 1 {
			return true
		}
		r.Campaign(now)
		_ = r.Step(now, &raft.Message{Type: raft.MsgVoteResp, From: 3, To: 2, Term: 1})
		return false
	}, "cluster.pre_vote=false")
	e, err := FromRecord(r, "ES/two-leaders-in-term")
	if err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile(`\d\.\d{6}`).ReplaceAllString(written(t, e, TextOptions{}), "T")
	mustContain(t, text, "n2 won term 1 at T. The voters that it knew: n1, n2, n3. It had got no vote from another server in this election.",
		"n1 won term 1 at T. The voters that it knew: n1, n2, n3. In this election it had got: - at T, a vote from n3 for term 1")
}

func TestRealLeadersShowWhatIsKnownOfTheirVotes(t *testing.T) {
	p := newPlay()
	p.System = realServers
	p.timer("east")
	p.add("east", kind.CountedVote, "", "voter", "old", "term", 1)
	p.add("east", kind.CountedVote, "", "voter", "e5", "term", 2)
	first := p.add("east", kind.Led, "leads in term 2", "term", 2)
	p.send("east", "west", "data", 5)
	p.log("west", "got the vote of term 1")
	p.add("west", kind.Led, "leads in term 2", "term", 2)
	text := written(t, explanationOf(t, p.broken(checker.ElectionSafety, "west", first)), TextOptions{})
	mustContain(t, text, "had counted: - at 0.001000, the vote of the member e5 west won term 2",
		"about votes: - at 0.002000: got the vote of term 1")
}

func TestADeleteContradictsTheReadOfAnOlderValue(t *testing.T) {
	for value, contradicts := range map[string]bool{"1": true, "2": false} {
		p := newPlay()
		p.operation(1, 1, "west", "write", "1")
		p.operation(1, 2, "west", "write", "")
		p.operation(1, 3, "west", "write", "2")
		p.operation(2, 1, "west", "read", value)
		found := contradiction(p.Accounts, nil)
		if (found != nil) != contradicts || contradicts && !strings.HasPrefix(found.why, "The delete c1#2 had ended before c2#1 began") {
			t.Errorf("a read of %s: %+v", value, found)
		}
	}
}

func TestACaseAsFoundMayNotNeedItsSteps(t *testing.T) {
	p := newPlay()
	p.timer("east")
	e := explanationOf(t, p.broken(checker.ElectionSafety, "east"))
	mustContain(t, written(t, e, TextOptions{AsFound: true}), "What the failure may need")
}

func TestAnIsolationEndsWithAllFaults(t *testing.T) {
	cat := catalogue(t, scenarios.Scenario{Name: "calm", Doc: "no faults", Make: func(uint64) *scenarios.Case {
		return &scenarios.Case{Scenario: "calm", Seed: 1, Options: scenarios.Defaults()}
	}})
	file, err := cat.ParseSeedFile("a.seed", []byte(`-- case.toml --
version = 1
scenario = "calm"
seed = 1
base = "calm"
run = { window = "1s" }
-- overrides --
isolate n2 #0 = at 500ms for 10s both
`))
	if err != nil {
		t.Fatal(err)
	}
	r, _, err := scenarios.NewRunner(cat).Record(file.Case, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	at := slices.IndexFunc(r.Events, func(e record.Event) bool { return e.Str("name") == "isolate" })
	if words := (&history{Record: r}).endsEarly(&r.Events[at]); !strings.Contains(words, "all faults end at 1s") {
		t.Errorf("the fault ends with %q", words)
	}
}
