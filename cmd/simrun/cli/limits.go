package cli

// All Go tests that fail because the simulator lacks something share one entry of the summary.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/scenarios/campaign"
	"raftsim/sim"
)

func (e entry) isOfLimits() bool { return e.Diagnosis.Class == summary.Limit }

// refusedTests returns the failures of that entry. One finding can have several tests, and a surplus one has no class.
func refusedTests(s *campaign.Summary) (all []evidence.RefusedTest) {
	isMeant := map[string]bool{}
	for _, f := range s.Surplus {
		isMeant[names.Listed(f.Identity)] = true
	}
	for _, k := range s.Kept {
		if d := k.Diagnosis; d.Class == summary.Limit {
			isMeant[names.Listed(k.Identity)] = true
			all = append(all, evidence.RefusedTest{Test: d.Test, Finding: names.Listed(k.Identity), Refusal: d.Reason})
		}
	}
	for i := range s.Totals {
		totals := &s.Totals[i]
		all = append(all, totals.Evidence.RefusedIn(totals.Runs-totals.SecondRuns)...)
	}
	return slices.DeleteFunc(all, func(t evidence.RefusedTest) bool { return !isMeant[t.Finding] })
}

// limitsEntry returns the title and the other lines of that entry.
func (a *app) limitsEntry(s *campaign.Summary, e entry) (title, details string) {
	var tests []string
	byRefusal := map[string][]string{}
	for _, t := range refusedTests(s) {
		if !slices.Contains(tests, t.Test) {
			tests = append(tests, t.Test)
			byRefusal[t.Refusal] = append(byRefusal[t.Refusal], sim.Printable(cmp.Or(t.Test, "outside the tests")))
		}
	}
	title = counted(uint64(len(tests)), "test") + " failed in each seed after a refusal; -v shows each failure"
	w := new(strings.Builder)
	for _, refusal := range slices.Sorted(maps.Keys(byRefusal)) {
		var line briefLine
		line.name(refusal+". That fails", byRefusal[refusal])
		wrap(w, "  ", "    ", line[0])
	}
	first, _ := e.Result.Primary()
	wrap(w, "  | ", "  | ", cmp.Or(first.Message, first.Detail))
	tests = slices.DeleteFunc(tests, func(test string) bool { return test == "" })
	scenario, _ := a.cat.Lookup(e.Scenario) // it has made a run, so it exists
	if system, ok := scenario.Protocol.(interface{ SkipFlag([]string) string }); ok && len(tests) > 0 {
		fmt.Fprintf(w, "  run the other tests with %s\n", system.SkipFlag(tests))
	}
	return title, w.String()
}
