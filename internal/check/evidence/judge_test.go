package evidence

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// sound returns the counts of a run that has tested all there is.
func sound() Counts {
	return Counts{
		Runs: 1, ManyServers: 1, Formed: 1, WithFaults: 1, Struck: 1, Faults: ByName{{Name: "kill", Count: 1}},
		Asked: ByName{{Name: "get", Count: 50}}, Answered: ByName{{Name: "get", Count: 40}}, AnsweredBy: ByName{{Name: "n1", Count: 40}},
		InFaults: 20, CalmAsked: 10, CalmAnswered: 10, Writes: 9, ReadBack: 3,
		WatchedLeader: 1, HadLeader: 1, LeaderChanges: 2, Compared: ByName{{Name: "n1", Count: 4}},
		LoggedTerms: ByName{{Name: "server", Count: 3}}, CheckedTerms: 3,
	}
}

func namesOf(gaps []Gap) string {
	var names []string
	for _, g := range gaps {
		names = append(names, g.Name)
	}
	return strings.Join(names, " ")
}

func TestJudge(t *testing.T) {
	unstruck := func(c *Counts) { c.Struck, c.Faults, c.ReadBack = 0, ByName{{Name: "kill"}}, 0 }
	withoutKeys := func(c *Counts) { c.WatchedLeader, c.LoggedTerms, c.Compared = 0, nil, nil }
	for _, row := range []struct {
		name          string
		runs          int
		change        func(*Counts)
		missing, thin string
		off           string
	}{
		{name: "sound", runs: 20, change: func(*Counts) {}},
		{name: "calm", runs: 20, change: func(c *Counts) { c.WithFaults, c.Struck, c.Faults, c.ReadBack, c.LeaderChanges = 0, 0, nil, 0, 0 }},
		{name: "one server", runs: 20, change: func(c *Counts) { c.ManyServers, c.LeaderChanges = 0, 0 }},
		{name: "short, without a fault", runs: enoughRuns - 1, change: unstruck, thin: "no-fault"},
		{name: "no fault struck", runs: enoughRuns, change: unstruck, missing: "no-fault"},
		{name: "never formed", runs: enoughRuns, change: func(c *Counts) { unstruck(c); c.Formed = 0 }, missing: "no-fault"},
		{name: "no fault can strike", runs: 1, change: func(c *Counts) { c.Struck, c.Faults = 0, nil }, missing: "no-fault"},
		{name: "one kind never struck", runs: 20, change: func(c *Counts) { c.Faults.Add("rot", 0) }, thin: "never-struck"},
		{name: "one kind cannot strike", runs: 1, change: func(c *Counts) { c.Unable.Add("rot (why)", 1) }, thin: "cannot-strike"},
		{name: "--set lets it strike", runs: 1, change: func(c *Counts) { c.Unable.Add("kill (why)", 1) }},
		{name: "upgrade to the same program", runs: 1, change: func(c *Counts) { c.SameBuilds = "help" }, missing: "no-upgrade"},
		{name: "no run upgrades", runs: enoughRuns, change: func(c *Counts) { c.WithUpgrade = 1 }, missing: "no-upgrade"},
		{name: "runs upgrade", runs: enoughRuns, change: func(c *Counts) { c.WithUpgrade, c.Upgraded = 1, 1 }},
		{name: "no answer", runs: 1, change: func(c *Counts) { c.Answered = nil }, missing: "no-answer"},
		{name: "nothing read back", runs: enoughRuns, change: func(c *Counts) { c.ReadBack = 0 }, missing: "no-read-back"},
		{name: "a model without values", runs: 20, change: func(c *Counts) { c.Writes, c.ReadBack = 0, 0 }},
		{name: "no answer in faults", runs: 20, change: func(c *Counts) { c.InFaults = 0 }, thin: "no-answer-in-faults"},
		{name: "errors without faults", runs: 2, change: func(c *Counts) { c.CalmAnswered = 9 }, thin: "calm-errors"},
		{name: "an operation", runs: 1, change: func(c *Counts) { c.Answered.Add("cas", 0) }, thin: "operation-unanswered"},
		{name: "a server", runs: 1, change: func(c *Counts) { c.AnsweredBy.Add("n2", 0) }, thin: "server-silent"},
		{name: "wrong key leads", runs: 1, change: func(c *Counts) { c.HadLeader, c.LeaderChanges = 0, 0 }, missing: "no-leader"},
		{name: "no leader found", runs: 1, change: func(c *Counts) { c.WithoutLeads, c.HadLeader = 1, 0 }, missing: "no-leader", off: "term"},
		{name: "leads = false", runs: 1, change: func(c *Counts) { c.Leaderless, c.WatchedLeader, c.HadLeader = 1, 0, 0 }, off: "leads"},
		{name: "failover = false", runs: 20, change: func(c *Counts) { c.LeaderChanges, c.NoFailover = 0, 1 }},
		{name: "one leader", runs: 20, change: func(c *Counts) { c.LeaderChanges = 0 }, thin: "no-failover"},
		{name: "no term of one kind", runs: 1, change: func(c *Counts) { c.LoggedTerms.Add("store", 0) }, missing: "no-term"},
		{name: "all terms exempt", runs: enoughRuns, change: func(c *Counts) { c.CheckedTerms = 0 }, missing: "no-term"},
		{name: "without a term", runs: 1, change: func(c *Counts) { c.LoggedTerms = nil }, off: "term"},
		{name: "a lone kind", runs: 1, change: func(c *Counts) { c.LoneTerms = 1 }, off: "with"},
		{name: "without keys", runs: 1, change: withoutKeys, off: "leads inspect"},
		{name: "one server without keys", runs: 1, change: func(c *Counts) { withoutKeys(c); c.ManyServers = 0 }},
		{name: "never compared", runs: 1, change: func(c *Counts) { c.Compared.Add("n3", 0) }, missing: "not-compared"},
		{name: "tests", runs: 3, change: func(c *Counts) { *c = Counts{Tests: ByName{{Name: "a", Count: 2}, {Name: "b"}}} }},
		{name: "no test", runs: 3, change: func(c *Counts) { *c = Counts{Tests: ByName{{Name: "a"}}} }, missing: "no-test"},
		{name: "tests left", runs: 1, missing: "tests-left", change: func(c *Counts) {
			*c = Counts{Tests: ByName{{Name: "a", Count: 2}}, TestsLeft: ByName{{Name: "a", Count: 1}}}
		}},
	} {
		var all Counts
		for range row.runs {
			one := sound()
			row.change(&one)
			all.Add(&one)
		}
		v := Judge(&all)
		if namesOf(v.Missing) != row.missing || namesOf(v.Thin) != row.thin || v.Lacks() != (row.missing != "") {
			t.Errorf("%s: missing %v, thin %v; want %q and %q", row.name, v.Missing, v.Thin, row.missing, row.thin)
		}
		if namesOf(v.Off) != row.off {
			t.Errorf("%s: off %v, want %q", row.name, v.Off, row.off)
		}
		for _, g := range slices.Concat(v.Missing, v.Thin, v.Off) {
			if !strings.Contains(strings.Join(Lines(v, nil), "\n"), g.String()) {
				t.Errorf("%s: the lines lack %q", row.name, g)
			}
		}
	}
	if v := Judge(new(Counts)); v != nil || v.Lacks() {
		t.Errorf("the counts of another system get the verdict %v", v)
	}
}

// Shards end in any order, and a store adds them up.
func TestOrderOfAddsDoesNotMatter(t *testing.T) {
	a, b := sound(), sound()
	a.CalmError, b.CalmError = Quote{Count: 2, Text: "x"}, Quote{Count: 2, Text: "y"}
	b.Faults.Add("clock", 1)
	var ab, ba Counts
	ab.Add(&a)
	ab.Add(&b)
	ba.Add(&b)
	ba.Add(&a)
	if diff := cmp.Diff(ab, ba); diff != "" || ab.Faults.Of("kill") != 2 || a.Faults.Of("kill") != 1 {
		t.Errorf("the sum is %+v, after adding %+v\n%s", ab, a, diff)
	}
	noticed, missed := &Control{Result: Noticed}, &Control{Result: Missed}
	if *Worse(noticed, missed) != *missed || *Worse(missed, nil) != *missed || Worse(nil, nil) != nil {
		t.Error("a missed control must stay")
	}
}

func TestAdviceOnTestsThatDidNotEnd(t *testing.T) {
	for putLast, want := range []string{"fix the failure", "fix the failure", "let the command run"} {
		var v Verdict
		v.judgeTests(&Counts{TestsLeft: ByName{{Name: "a", Count: 2}}, TestsPutLast: uint64(putLast)})
		if got := v.Missing[0].Help; !strings.HasPrefix(got, want) {
			t.Errorf("%d of 2 were put last: %s", putLast, got)
		}
	}
}
