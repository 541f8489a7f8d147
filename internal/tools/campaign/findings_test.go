package campaign

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// A finding is reported after its file was written. The findings are the same for any number of
// workers.
func TestFindingsAreKeptWhenTheyAreSeen(t *testing.T) {
	cat := builtin(t)
	for _, workers := range []int{1, 3} {
		dir := t.TempDir()
		told := 0
		s := do(t, Config{
			Catalogue: cat, Scenarios: []string{"calm", "canary"}, Seeds: Range{1, 4}, Workers: workers, Set: short, Out: dir,
			Found: func(k Kept) {
				told++
				if f, err := Read(cat, k.File); err != nil || f.Expect.Signature != k.Signature {
					t.Errorf("%s was told before its file can be read: %v", k.Signature, err)
				}
			},
		})
		if told != len(s.Findings) || told == 0 || len(s.Kept) != told {
			t.Errorf("%d findings, %d told, %d kept", len(s.Findings), told, len(s.Kept))
		}
		if k := s.Kept[0]; k.Seed != 1 || k.Scenario != "canary" || k.Problem != nil || filepath.Base(k.File) != "canary-ES-term-went-back-1.seed" {
			t.Errorf("with %d workers, kept %s of %s seed %d: %v", workers, k.File, k.Scenario, k.Seed, k.Problem)
		}
	}
}

// A folder that cannot take the file hides no finding.
func TestFindingsWithoutAFile(t *testing.T) {
	full := filepath.Join(t.TempDir(), "full")
	if err := os.WriteFile(full, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s := do(t, Config{Catalogue: builtin(t), Scenarios: []string{"canary"}, Seeds: Range{1, 2}, Set: short, Out: filepath.Join(full, "out")})
	var problem *WriteError
	if len(s.Kept) != len(s.Findings) || len(s.Kept) == 0 || !errors.As(s.Kept[0].Problem, &problem) {
		t.Fatalf("findings %v, kept %v", s.Findings, s.Kept)
	}
	if k := s.Kept[0]; k.File != "" || k.Signature != "ES/term-went-back" || len(k.Result.Violations) == 0 {
		t.Errorf("kept %+v", k)
	}
}

// If a smaller case cannot be written, the report has the reason.
func TestSmallerCaseWithoutAFile(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "out")
	var told []Kept
	do(t, Config{
		Catalogue: builtin(t), Scenarios: []string{"canary"}, Seeds: Range{1, 1}, Set: short, Out: dir, Shrink: time.Hour,
		Found: func(Kept) { // a file takes the place of the folder
			if err := errors.Join(os.RemoveAll(dir), os.WriteFile(dir, nil, 0o600)); err != nil {
				t.Error(err)
			}
		},
		Shrunk: func(k Kept) { told = append(told, k) },
	})
	var problem *WriteError
	if len(told) != 1 || told[0].Small != "" || told[0].Shrunk == nil || !errors.As(told[0].Unkept, &problem) {
		t.Errorf("told %+v", told)
	}
}

// A run that does not end is a finding with a seed file, and the campaign continues. This holds for
// a run with endless events, and for one that never returns.
func TestHangingRunsAreFindings(t *testing.T) {
	if testlevel.Night() {
		hangingRunsAreFindings(t) // the clock of synctest would stand still during the busy run
		return
	}
	synctest.Test(t, hangingRunsAreFindings)
}

func hangingRunsAreFindings(t *testing.T) {
	hanging := uint64(1)
	if testlevel.Night() {
		hanging++ // the busy run keeps a core busy until it is stopped
	}
	base := scenarios.Builtin()[0].Make
	block := make(chan struct{})
	defer close(block)
	cat := catalogue(t, scenarios.Scenario{Name: "stuck", Make: func(seed uint64) *scenarios.Case {
		c := base(seed)
		// Some milliseconds of work, hundreds of times less than the limit.
		c.Options.Run.Window = time.Second
		if seed == 2 {
			c.Options.Cluster.Nodes = 7
		}
		if seed == 3 && testlevel.Night() {
			c.Options.Run.Window = 10 * time.Hour
			c.Options.Run.MaxSteps = 1 << 40
		}
		return c
	}, NewCore: func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		if len(initial.ConfState.Voters) == 7 {
			<-block
		}
		return raft.New(cfg, now, initial)
	}})
	s, err := Do(context.Background(), Config{
		Catalogue: cat, Scenarios: []string{"stuck"}, Seeds: Range{1, 6}, Workers: 1, Hang: 2 * time.Second, Out: t.TempDir(),
		Set: []string{"workload.clients=3"},
	})
	var hang *HangError
	if !errors.As(err, &hang) || !Internal(err) {
		t.Errorf("error %v, want a run that did not end", err)
	}
	if s.Runs != 6 || len(s.Findings) != 1 || s.Findings[0].Signature != signatureOfHang || s.Findings[0].Count != hanging || s.Findings[0].Seed != 2 {
		t.Fatalf("%d runs, findings %v", s.Runs, s.Findings)
	}
	f, err := Read(cat, s.Kept[0].File)
	if err != nil || f.Case.Seed != 2 || f.Expect.Verdict != scenarios.Unstated {
		t.Errorf("the file of the run: %+v, %v", f, err)
	}
}

// A violation that waits too long for earlier runs is kept before its turn, once.
func TestLateRunsDelayNoFinding(t *testing.T) {
	violated := func(rule string) *scenarios.Result {
		v := checker.Violation{Property: checker.Durability, Rule: rule}
		return &scenarios.Result{Verdict: scenarios.Violation, Signature: v.Signature(), Violations: []checker.Violation{v}}
	}
	config := Config{Catalogue: builtin(t), Scenarios: []string{"calm"}, Seeds: Range{1, 9}}
	c := collector{
		team: &team{config: config, turns: config.round()}, summary: &Summary{Scenarios: config.Scenarios, Totals: make([]Totals, 1)},
		pending: map[uint64]result{}, kinds: map[string]int{}, keeper: &keeper{},
	}
	c.add(result{index: 1, result: violated("a")})
	c.add(result{index: 2, result: violated("a")})
	if c.hurry(time.Now()); len(c.queue) != 0 {
		t.Errorf("%d findings are kept at once, although the first run may come any moment", len(c.queue))
	}
	c.hurry(time.Now().Add(2 * patience))
	if len(c.queue) != 1 || c.queue[0].Seed != 2 {
		t.Fatalf("after a while, %v are kept", c.queue)
	}
	c.add(result{index: 0, result: violated("b")})
	if signatures := []string{c.queue[0].Signature, c.queue[len(c.queue)-1].Signature}; len(c.queue) != 2 || !slices.Equal(signatures, []string{"DUR/a", "DUR/b"}) {
		t.Errorf("in the end, %v are kept", signatures)
	}
}

func TestKnownFile(t *testing.T) {
	cat := builtin(t)
	for text, want := range map[string]string{
		"":                                 "",
		"[[known]]\nrule='ES'\nreason='x'": "",
		"\ufeff[[known]]\r\nrule='ES'\r\nreason='x'\r\nexpires='2030-01-01'\r\n": "",
		"[[known]]\nrule='ES'":                                                   "k.toml:1: the entry has no reason",
		"\n[[known]]\nreason='x'":                                                "k.toml:2: the entry has no rule",
		"[[known]]\nrule='XX/y'\nreason='x'":                                     `k.toml:2: no property has the code "XX": must be a property like ES`,
		"[[known]]\nrule='ES/two-votes'\nreason='x'":                             `k.toml:2: no checker has the rule "ES/two-votes"`,
		"[[known]]\nrule='ES'\nreason='x'\nscenario='mixd'":                      `k.toml:4: unknown scenario "mixd": did you mean "mixed"?`,
		"[[known]]\nrule='ES'\nreason='x'\nexpires='soon'":                       "k.toml:4: expires = soon: must be a date like 2027-03-31",
		"[[known]]\nrule='ES'\nreason='x'\nuntil=1":                              `k.toml:4: unknown key "until"`,
		"[[known]]\nrule='ES'\nreason='x'\n[[known]]\nrule='ES'\nreson='x'":      `k.toml:6: unknown key "reson" (did you mean "reason"?)`,
		"[[known]]\nrule='ES'\nreason='x'\nexpires = 31.3.2027 # Easter":         "k.toml:4: expires = 31.3.2027: must be a date like 2027-03-31",
		"[[known]]\nrule='LIVE'\nreason='x'\ndetail='n3'\nwith='LIVE/no-leader'": "",
		"[[known]]\nrule='LIVE'\nreason='x'\nwith='LIVE/no-leder'":               `k.toml:4: no checker has the rule "LIVE/no-leder": did you mean "LIVE/no-leader"?`,
		"[[known]]\nrule='LIVE'\nreason='x'\ndetail=3":                           "k.toml:4: detail: must be text in quotes",
		"rule='ES'":          `k.toml:1: unknown key "rule": an entry begins with [[known]]`,
		"[[known]]\nrule=ES": `k.toml:2: expected value but found "ES" instead: write lines like rule = "LIVE/no-leader" or expires = 2027-03-31`,
		"[known]\nrule='ES'": "k.toml",
		"[\x00[\x00":         "k.toml:1: a zero byte is not text: save the file as UTF-8",
	} {
		err := new(Known).Parse(cat, "k.toml", []byte(text))
		if (err == nil) != (want == "") || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// A rule that does not exist is refused, unless judges of a user may report it.
func TestCheckRule(t *testing.T) {
	own := func(s scenarios.Scenario) *scenarios.Catalogue {
		s.Name, s.Make = "own", scenarios.MakeMixed
		cat, err := scenarios.NewCatalogue(s)
		if err != nil {
			t.Fatal(err)
		}
		return cat
	}
	house := builtin(t)
	users := own(scenarios.Scenario{Application: struct{ workload.Application }{workload.Lock{}}})
	for _, tc := range []struct {
		cat        *scenarios.Catalogue
		rule, want string
	}{
		{house, "ES", ""},
		{house, "ES/two-votes-in-term", ""},
		{house, "LM/entry-of-no-leader", ""}, // its name in former releases
		{house, "CRASH/panic-raft-has-no-log", ""},
		{house, "LIVE/no-leaders", `no checker has the rule "LIVE/no-leaders": did you mean "LIVE/no-leader"?`},
		{house, "ES/no-leader", `no checker has the rule "ES/no-leader": did you mean "LIVE/no-leader"?`},
		{house, "no-leader", `no checker has the rule "no-leader": did you mean "LIVE/no-leader"?`},
		{house, "ES/something-else-altogether", `no checker has the rule "ES/something-else-altogether": simrun list --rules shows all rules`},
		{house, "ES/", `rule "ES/" has no name: must be a property like ES, or a rule like ES/two-votes-in-term`},
		{house, "CRASH/panic-*", ""},
		{house, "ES/two-*", ""},
		{house, "ES/ten-*", `no checker has the rule "ES/ten-*": simrun list --rules shows all rules`},
		{nil, "LIVE/no-leaders", `no checker has the rule "LIVE/no-leaders": did you mean "LIVE/no-leader"?`},
		{own(scenarios.Scenario{}), "LIVE/no-leaders", `no checker has the rule "LIVE/no-leaders": did you mean "LIVE/no-leader"?`},
		{users, "LIVE/no-leaders", ""},
		{users, "XX/no-such-property", `no property has the code "XX": must be a property like ES, or a rule like ES/two-votes-in-term`},
	} {
		if err := CheckRule(tc.cat, tc.rule); (err == nil) != (tc.want == "") || err != nil && err.Error() != tc.want {
			t.Errorf("%s: %v\nwant %s", tc.rule, err, tc.want)
		}
	}
}

// An entry holds up to the end of its last day.
func TestKnownExpires(t *testing.T) {
	var k Known
	if err := k.Parse(builtin(t), "k.toml", []byte("[[known]]\nrule='ES'\nreason='x'\nexpires=2027-03-31")); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		now  time.Time
		left int
	}{
		{time.Date(2027, 3, 31, 23, 59, 0, 0, time.UTC), 1},
		{time.Date(2027, 4, 1, 0, 0, 0, 0, time.UTC), 2},
	} {
		res := &scenarios.Result{Violations: []checker.Violation{{Property: checker.ElectionSafety, Rule: "a"}, {Property: checker.Durability, Rule: "b"}}}
		if k.Accept("mixed", res, test.now); len(res.Violations) != test.left || len(res.Known) != 2-test.left {
			t.Errorf("at %v, %d violations count, want %d", test.now, len(res.Violations), test.left)
		}
	}
}

// An entry with detail accepts only violations with that text. An entry with "with" accepts what
// follows from them, and nothing in other runs.
func TestKnownWithDetail(t *testing.T) {
	var k Known
	const file = `
[[known]]
rule = "LIVE/no-leader"
detail = "removed servers"
reason = "x"
[[known]]
rule = "LIVE"
with = "LIVE/no-leader"
reason = "y"`
	if err := k.Parse(builtin(t), "k.toml", []byte(file)); err != nil {
		t.Fatal(err)
	}
	known := checker.Violation{Property: checker.Liveness, Rule: "no-leader", Detail: "no leader; removed servers vote"}
	other := checker.Violation{Property: checker.Liveness, Rule: "no-leader", Detail: "no leader"}
	follows := checker.Violation{Property: checker.Liveness, Rule: "no-progress"}
	unrelated := checker.Violation{Property: checker.ElectionSafety, Rule: "two-leaders-in-term"}
	for _, tc := range []struct {
		violations []checker.Violation
		left       int
		runs       [2]uint64 // in which each entry matched
	}{
		{[]checker.Violation{follows, known}, 0, [2]uint64{1, 1}},
		{[]checker.Violation{known, follows, unrelated}, 1, [2]uint64{1, 1}},
		{[]checker.Violation{other, follows}, 2, [2]uint64{}},
		{[]checker.Violation{follows}, 1, [2]uint64{}},
		{[]checker.Violation{known}, 0, [2]uint64{1, 0}}, // nothing follows from it
	} {
		res := &scenarios.Result{Violations: tc.violations}
		now := time.Now()
		k.Accept("mixed", res, now)
		uses := k.uses(now)
		countKnown(uses, Run{Scenario: "mixed"}, res)
		if len(res.Violations) != tc.left || uses[0].Runs != tc.runs[0] || uses[1].Runs != tc.runs[1] {
			t.Errorf("%v: %v are left, and the entries matched in %d and %d runs", tc.violations, res.Violations, uses[0].Runs, uses[1].Runs)
		}
	}
}

// An entry for all rules does not accept what a run broke before the known violation, because that
// cannot follow from it.
func TestKnownForAllRules(t *testing.T) {
	var k Known
	const file = `
[[known]]
rule = "ES/term-went-back"
reason = "x"
[[known]]
rule = "*"
with = "ES/term-went-back"
reason = "y"`
	if err := k.Parse(builtin(t), "k.toml", []byte(file)); err != nil {
		t.Fatal(err)
	}
	leaders := func(step uint64) checker.Violation {
		return checker.Violation{Property: checker.ElectionSafety, Rule: "two-leaders-in-term", Step: step}
	}
	known := checker.Violation{Property: checker.ElectionSafety, Rule: "term-went-back", Step: 20}
	const end = 0 // the step of judges that look at the whole run
	res := &scenarios.Result{Violations: []checker.Violation{leaders(19), known, leaders(20), leaders(21), leaders(end)}}
	k.Accept("mixed", res, time.Now())
	if len(res.Violations) != 1 || res.Violations[0].Step != 19 {
		t.Errorf("%v are left", res.Violations)
	}
	if before := k.before("mixed", res, time.Now()); before != "" {
		t.Errorf("the violation is said to follow from %s", before)
	}
}

// An undecided history is no news if the run has a known wrong answer, and the entries would accept
// that the history is not linearizable.
func TestKnownUndecided(t *testing.T) {
	stale := checker.Violation{Property: checker.Linearizability, Rule: "read-behind-commit"}
	const answer = "[[known]]\nrule='LIN/read-behind-commit'\nreason='x'\n"
	const history = "[[known]]\nrule='LIN/not-linearizable'\nwith='LIN/read-behind-commit'\nreason='y'\n"
	for _, tc := range []struct {
		file       string
		violations []checker.Violation
		want       scenarios.Verdict
	}{
		{answer + history, []checker.Violation{stale}, scenarios.Pass},
		{answer, []checker.Violation{stale}, scenarios.Inconclusive},
		{answer + history, nil, scenarios.Inconclusive},
		{history, []checker.Violation{stale}, scenarios.Violation},
		{answer + history, []checker.Violation{stale, {Property: checker.ElectionSafety, Rule: "two-leaders-in-term"}}, scenarios.Violation},
	} {
		var k Known
		if err := k.Parse(builtin(t), "k.toml", []byte(tc.file)); err != nil {
			t.Fatal(err)
		}
		res := &scenarios.Result{Violations: tc.violations, Open: 1, Verdict: scenarios.Inconclusive}
		if len(tc.violations) > 0 {
			res.Verdict = scenarios.Violation
		}
		if k.Accept("mixed", res, time.Now()); res.Verdict != tc.want {
			t.Errorf("%q, %v: %v, want %v", tc.file, tc.violations, res.Verdict, tc.want)
		}
	}
}

func TestOneWrongAnswerDoesNotExplainAnother(t *testing.T) {
	old := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "old", Step: 1}
	k := &Known{entries: []KnownEntry{{Rule: old.Signature(), Finding: old.Identity()}}}
	for property, want := range map[checker.Property]string{checker.Linearizability: "", checker.Liveness: old.Signature()} {
		res := &scenarios.Result{InOrder: true, Known: []checker.Violation{old}, Violations: []checker.Violation{{Property: property, Rule: "next", Step: 2}}}
		if got := k.before("mixed", res, time.Now()); got != want {
			t.Errorf("%v may follow from %q, want %q", property, got, want)
		}
	}
}
