package campaign

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

func TestKnownFindingInAFile(t *testing.T) {
	cat := builtin(t)
	for lines, want := range map[string]string{
		`finding = " LIN/not-linearizable:get   missed a write"`:              "",
		"finding = 'LIN/not-linearizable: get missed a write'\nRule = 'LIN'":  "",
		"finding = 'LIN/not-linearizable: get missed a write'\nrule = 'ES'":   `k.toml:3: the finding is of the rule LIN/not-linearizable, but the entry has rule = "ES"`,
		"rule = 'LIN/not-linearizable: get missed a write'":                   `k.toml:3: this names a finding, not a rule: write finding = "LIN/`,
		"finding = 'get missed a write'":                                      `k.toml:3: finding "get missed a write": must be a whole name`,
		"rule = 'LIN'\nexact = true":                                          "k.toml:4: exact needs the key finding",
		"exact = 'yes'":                                                       "k.toml:3: exact: must be true or false",
		"finding = 'LIN/not-*'":                                               "must be a whole name",
		"finding = 'LIN/not-linerizable: get missed a write'":                 `did you mean "LIN/not-linearizable"?`,
		"findng = 'LIN/not-linearizable: get missed a write'":                 `did you mean "finding"?`,
		KnownLines("LIN/not-linearizable: get missed a write")[1] + "\r\n# x": "",
	} {
		var k Known
		err := k.Parse(cat, "k.toml", []byte("[[known]]\nreason = 'x'\n"+lines))
		if want != "" {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want %s", lines, err, want)
			}
			continue
		}
		marked := func(mark string) checker.Violation {
			return checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: mark}
		}
		known, other := marked("get missed a write"), marked("cas missed a write")
		renamed := marked("get saw an old value")
		renamed.Harm.MissesWrite = true
		for _, run := range []struct{ all, left []checker.Violation }{
			{[]checker.Violation{known, other}, []checker.Violation{other}},
			{[]checker.Violation{known, known, renamed}, nil},
			{[]checker.Violation{other, known}, []checker.Violation{other}},
			{[]checker.Violation{marked("")}, []checker.Violation{marked("")}},
		} {
			res := &scenarios.Result{Violations: run.all}
			if k.Accept("mixed", res, time.Time{}); err != nil || !slices.Equal(res.Violations, run.left) {
				t.Errorf("%s: %v; of %v, these count: %v", lines, err, run.all, res.Violations)
			}
		}
	}
}

func TestKnownStandstillCoversNoneWithoutFaults(t *testing.T) {
	usual := checker.Violation{Property: checker.Liveness, Rule: "no-progress"}
	calm := checker.Violation{Property: checker.Liveness, Rule: "no-progress", Mark: "without faults"}
	k := Known{entries: []KnownEntry{{Rule: usual.Signature(), Finding: usual.Identity()}}}
	res := &scenarios.Result{Violations: []checker.Violation{usual, calm}}
	k.Accept("mixed", res, time.Time{})
	if !slices.Equal(res.Violations, []checker.Violation{calm}) {
		t.Errorf("these count: %v", res.Violations)
	}
}

func TestKnownRuleDecidesNoOpenRunOfRealServers(t *testing.T) {
	wrong := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable"}
	k := Known{entries: []KnownEntry{{Rule: "LIN"}}}
	res := &scenarios.Result{Violations: []checker.Violation{wrong}, Open: 1, InOrder: true}
	k.Accept("mixed", res, time.Time{})
	if res.Verdict != scenarios.Inconclusive {
		t.Errorf("the verdict is %v", res.Verdict)
	}
}

// noisy is a protocol whose runs break one rule, with 11 marks in turn.
type noisy struct{ scenarios.Protocol }

func (p noisy) NewWorld() scenarios.World { return p }

func (noisy) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	return &contract.Outcome{Violations: []checker.Violation{{Property: checker.Crash, Rule: "noise", Mark: fmt.Sprint("mark ", c.Window)}}}, nil
}

// roomy is noisy with its own limit of findings.
type roomy struct {
	noisy
	most int
}

func (p roomy) Describe() scenarios.Description {
	return scenarios.Description{FindingsOfARule: p.most}
}

func TestFindingsOfARuleAreLimited(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	checkLimitOfFindings(t, 0, MaxFindingsOfARule)
	checkLimitOfFindings(t, 10, 10)
}

func checkLimitOfFindings(t *testing.T, stated, most int) {
	register, err := builtin(t).Lookup("register")
	if err != nil {
		t.Fatal(err)
	}
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "noisy", Protocol: roomy{noisy{register.Protocol}, stated}, Make: func(seed uint64) *scenarios.Case {
		c := register.Make(seed)
		c.Options.Run.Window = time.Duration(1+seed%11) * time.Second
		return c
	}})
	if err != nil {
		t.Fatal(err)
	}
	s, err := Do(t.Context(), Config{Catalogue: cat, Scenarios: []string{"noisy"}, Seeds: Range{First: 1, Last: 22}, Workers: 1, Out: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	files := make(map[string]bool)
	for _, k := range s.Kept {
		files[k.File] = true
	}
	twice := !slices.ContainsFunc(slices.Concat(s.Findings, s.Surplus), func(f Finding) bool { return f.Count != 2 })
	if len(s.Findings) != most || len(files) != most || len(s.Surplus) != 11-most || !twice {
		t.Errorf("findings %v, surplus %v, files %v", s.Findings, s.Surplus, files)
	}
}

// ownJudge stands for an application whose judge has rules of its own.
type ownJudge struct{ workload.KV }

func TestThePrintedEntryCoversItsFinding(t *testing.T) {
	own := scenarios.Builtin()[0]
	own.Application = ownJudge{}
	cat, err := scenarios.NewCatalogue(own)
	if err != nil {
		t.Fatal(err)
	}
	for _, rule := range []string{"not-linearizable", "stock is negative"} {
		for _, mark := range []string{"", "two  spaces ", "a\ttab", "a\u200cb\u00a0c", "\a\xff", `"a\b": größer`} {
			v := checker.Violation{Property: checker.Linearizability, Rule: rule, Mark: mark}
			for _, identity := range []string{v.Identity(), sim.Printable(v.Identity())} { // of a campaign, and of a store
				var k Known
				err := k.Parse(cat, "k.toml", []byte(strings.Join(KnownLines(identity), "\n")))
				if err != nil || !k.entries[0].Matches(own.Name, v) {
					t.Errorf("%q: entries %+v, error %v", identity, k.entries, err)
				}
			}
		}
	}
}

func TestCountersOfAssertionsAddUpByName(t *testing.T) {
	assertion := func(name string, count uint64) counters.OwnCount {
		return counters.OwnCount{Group: "assertions", Name: name, Count: count}
	}
	var totals Totals
	totals.Add(&scenarios.Result{Own: []counters.OwnCount{{Name: "own"}, assertion("b", 1)}})
	totals.Add(&scenarios.Result{Own: []counters.OwnCount{{Name: "own"}, assertion("a", 0), assertion("b", 1)}})
	if want := []counters.OwnCount{{Name: "own"}, assertion("b", 2), assertion("a", 0)}; !slices.Equal(totals.Own, want) {
		t.Errorf("%v", totals.Own)
	}
}

func TestAdviceForAnEmptyKeyWorks(t *testing.T) {
	for _, entry := range []string{"rule = 'LIVE'\nreason = ''", "rule = ''\nreason = 'x'", "finding = ' '\nreason = 'x'"} {
		if err := new(Known).Parse(nil, "k.toml", []byte("[[known]]\n"+entry)); err == nil || strings.Contains(err.Error(), "delete") {
			t.Errorf("%q: %v", entry, err)
		}
	}
}
