package main

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

var identitySeed = flag.Uint64("identity.seed", 1, "seed of the pairs and of the runs of TestIdentitiesTellBugsApart")

// Each bug gets bugRuns runs. A bug that fails fewer than fewestFailures of them is not drawn.
const (
	bugRuns        = 60
	fewestFailures = 3
)

// plantedBug is a bug with the findings of its runs.
type plantedBug struct {
	name     string
	run      func(i uint64) []string // returns the identity of the first violation of each rule
	failures [][]string              // the findings of each run that has some
	made     bool
}

func (b *plantedBug) measure(t *testing.T, runs uint64) (failsOften bool) {
	for i := uint64(0); i < runs && !b.made; i++ {
		if found := b.run(i); len(found) > 0 {
			b.failures = append(b.failures, found)
		}
	}
	if !b.made {
		t.Logf("%s: %d of %d runs fail: %q", b.name, len(b.failures), runs, b.failures)
	}
	b.made = true
	return len(b.failures) >= fewestFailures
}

func asIdentity(identity string) string { return identity }

func asRule(identity string) string {
	rule, _ := checker.SplitIdentity(identity)
	return rule
}

// names returns all findings of a bug, or all their rules.
func (b *plantedBug) names(as func(string) string) map[string]bool {
	all := make(map[string]bool)
	for _, identity := range slices.Concat(b.failures...) {
		all[as(identity)] = true
	}
	return all
}

// toldApart reports whether more than half of the failing runs of each bug still fail if all findings of the other
// one are listed as known. One run would not do: a mark that varies by chance would then pass.
func toldApart(a, b *plantedBug, as func(string) string) bool {
	shows := func(bug *plantedBug, known map[string]bool) bool {
		left := 0
		for _, found := range bug.failures {
			if slices.ContainsFunc(found, func(identity string) bool { return !known[as(identity)] }) {
				left++
			}
		}
		return 2*left > len(bug.failures)
	}
	return shows(a, b.names(as)) && shows(b, a.names(as))
}

// mostOfARule returns the number of findings of the rule for which a bug has the most.
func (b *plantedBug) mostOfARule() (most int) {
	count := make(map[string]int)
	for identity := range b.names(asIdentity) {
		count[asRule(identity)]++
		most = max(most, count[asRule(identity)])
	}
	return most
}

// The long form draws 30 pairs: 24 of the planted bugs of our Raft, and 6 of those of a user's state machine. The
// rule alone tells most pairs apart, so it also counts all pairs of the drawn bugs for which it does not. The short
// form has three bugs of the state machine.
func TestIdentitiesTellBugsApart(t *testing.T) {
	first := *identitySeed * 1000
	own := bugsOfPantry(t, first)
	if !testlevel.Long() {
		for i, a := range own[:3] {
			if !a.measure(t, 6) || a.mostOfARule() > 1 {
				t.Fatalf("%s has the findings %q", a.name, a.failures)
			}
			for _, b := range own[:i] {
				if !toldApart(a, b, asIdentity) || toldApart(a, b, asRule) {
					t.Errorf("%s and %s must differ in the mark only: %q, %q", a.name, b.name, a.failures, b.failures)
				}
			}
		}
		return
	}
	draw := rand.New(rand.NewPCG(*identitySeed, 0))
	apart, drawn := 0, make(map[string]*plantedBug)
	for _, group := range []struct {
		bugs  []*plantedBug
		pairs int
	}{{bugsOfRaft(t, first), 24}, {own, 6}} {
		for seen := make(map[[2]string]bool); len(seen) < group.pairs; {
			a, b := group.bugs[draw.IntN(len(group.bugs))], group.bugs[draw.IntN(len(group.bugs))]
			pair := [2]string{min(a.name, b.name), max(a.name, b.name)}
			if a == b || seen[pair] || !a.measure(t, bugRuns) || !b.measure(t, bugRuns) {
				continue
			}
			seen[pair], drawn[a.name], drawn[b.name] = true, a, b
			if toldApart(a, b, asIdentity) {
				apart++
			}
			t.Logf("pair %q: told apart by identity %v, by rule %v", pair, toldApart(a, b, asIdentity), toldApart(a, b, asRule))
		}
	}
	var most []int
	hard, hardApart, names := 0, 0, slices.Sorted(maps.Keys(drawn))
	for i, name := range names {
		most = append(most, drawn[name].mostOfARule())
		for _, other := range names[:i] {
			if sameGroup := slices.Contains(own, drawn[name]) == slices.Contains(own, drawn[other]); !sameGroup || toldApart(drawn[name], drawn[other], asRule) {
				continue
			}
			is := toldApart(drawn[name], drawn[other], asIdentity)
			if hard++; is {
				hardApart++
			}
			t.Logf("pair %q shares its rules: told apart %v", [2]string{other, name}, is)
		}
	}
	slices.Sort(most)
	t.Logf("%d of 30 pairs are told apart, and %d of the %d pairs of these bugs that their rules do not tell apart", apart, hardApart, hard)
	t.Logf("findings of one bug for its rule with the most: median %d, most %d, of %d bugs", most[len(most)/2], most[len(most)-1], len(most))
	if apart < 27 || most[len(most)/2] > 2 {
		t.Error("at least 27 pairs must be told apart, with at most 2 findings in the median")
	}
}

func bugsOfPantry(t *testing.T, first uint64) (bugs []*plantedBug) {
	for _, name := range pantryBugs {
		cat, err := scenarios.NewCatalogue(pantryScenario(name))
		if err != nil {
			t.Fatal(err)
		}
		runner := scenarios.NewRunner(cat)
		bugs = append(bugs, &plantedBug{name: name, run: func(i uint64) (found []string) {
			c, err := campaign.Case(cat, "pantry", first+i, []string{"run.window=2s"})
			if err != nil {
				t.Fatal(err)
			}
			res, err := runner.Run(c, scenarios.RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			for _, v := range res.Violations {
				if !slices.ContainsFunc(found, func(identity string) bool { return asRule(identity) == v.Signature() }) {
					found = append(found, v.Identity())
				}
			}
			return found
		}})
	}
	return bugs
}

// literalOrCaller matches what the program with all bugs changes in the mark of a panic: the body with a bug is a function
// literal, and has the original as its caller.
var literalOrCaller = regexp.MustCompile(`\.func\d+|, called by .*`)

// bugsOfRaft builds one program with all planted bugs that fit into it.
func bugsOfRaft(t *testing.T, first uint64) (bugs []*plantedBug) {
	w, all := newWorkshop(t), together{}
	patches := slices.DeleteFunc(plantedBugs(t), func(p *patch) bool { return len(p.violates) == 0 || !all.add(t, w, p) })
	program := all.build(t, w)
	for _, p := range patches {
		bugs = append(bugs, &plantedBug{name: p.name, run: func(i uint64) []string {
			r, err := runWith(t, program, p.name, "--set", stepLimit, "--first", fmt.Sprint(first+i), p.scenario)
			if err != nil && strings.Contains(err.Error(), "did not end") {
				return []string{"BOUND/run-without-end"}
			} else if err != nil {
				t.Logf("%s: %v", p.name, err)
			}
			for k, identity := range r.Findings {
				if strings.HasPrefix(identity, "CRASH/") {
					r.Findings[k] = literalOrCaller.ReplaceAllString(identity, "")
				}
			}
			return r.Findings
		}})
	}
	return bugs
}
