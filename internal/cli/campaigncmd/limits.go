package campaigncmd

// All Go tests that fail because the simulator lacks something share one entry of the summary.

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

func (e entry) isOfLimits() bool { return e.Diagnosis.Class == summary.Limit }

type refusedTest struct {
	evidence.RefusedTest
	scenario string
}

// refusedTests returns the failures of that entry. One finding can have several tests, and a surplus one has no class.
func refusedTests(s *campaign.Summary) (all []refusedTest) {
	isMeant := map[string]bool{}
	for _, f := range s.Surplus {
		isMeant[names.Listed(f.Identity)] = true
	}
	for _, k := range s.Kept {
		if d := k.Diagnosis; d.Class == summary.Limit {
			isMeant[names.Listed(k.Identity)] = true
			t := evidence.RefusedTest{Test: d.Test, Finding: names.Listed(k.Identity), Refusal: d.Reason}
			all = append(all, refusedTest{RefusedTest: t, scenario: k.Scenario})
		}
	}
	for i := range s.Totals {
		totals := &s.Totals[i]
		for _, t := range totals.Evidence.RefusedIn(totals.Runs - totals.SecondRuns) {
			all = append(all, refusedTest{RefusedTest: t, scenario: s.Scenarios[i]})
		}
	}
	return slices.DeleteFunc(all, func(t refusedTest) bool { return !isMeant[t.Finding] })
}

// limitsEntry returns the title and the other lines of that entry.
func (a *app) limitsEntry(s *campaign.Summary, e entry) (title, details string) {
	var tests, shown []string
	byRefusal := map[string][]string{}
	for _, t := range refusedTests(s) {
		name := sim.Printable(cmp.Or(t.Test, "the setup"))
		if len(s.Scenarios) > 1 {
			name += " of " + a.packageOf(t.scenario)
		}
		tests, shown = layout.AppendNew(tests, t.Test), layout.AppendNew(shown, name)
		byRefusal[t.Refusal] = layout.AppendNew(byRefusal[t.Refusal], name)
	}
	title = layout.Counted(uint64(len(shown)), "test") + " failed in each seed after a refusal; check that go test passes"
	w := new(strings.Builder)
	for _, refusal := range slices.Sorted(maps.Keys(byRefusal)) {
		var line layout.BriefLine
		line.Name(refusal+". Tests", byRefusal[refusal])
		layout.Wrap(w, "  ", "    ", line[0])
	}
	writeRefusedMessages(w, s)
	tests = slices.DeleteFunc(tests, func(test string) bool { return test == "" })
	scenario, _ := a.Catalogue().Lookup(e.Scenario) // it has made a run, so it exists
	if system, ok := scenario.Protocol.(interface{ SkipFlag([]string) string }); ok && len(tests) > 0 {
		fmt.Fprintf(w, "  run the other tests with %s\n", system.SkipFlag(tests))
	}
	if others := a.namesakes(s, tests); others != nil {
		layout.Item(w, "give that flag only to their packages, because it also skips ", layout.List(others))
	}
	return title, w.String()
}

// namesakes returns the tests that have one of some names, and that have run without a refusal.
func (a *app) namesakes(s *campaign.Summary, tests []string) (all []string) {
	refused := refusedTests(s)
	for i, scenario := range s.Scenarios {
		for _, test := range tests {
			hasFailed := slices.ContainsFunc(s.Kept, func(k campaign.Kept) bool { return k.Scenario == scenario && k.Diagnosis.Test == test })
			isRefused := slices.ContainsFunc(refused, func(t refusedTest) bool { return t.scenario == scenario && t.Test == test })
			if !isRefused && (hasFailed || s.Totals[i].Evidence.Passed.Of(scenario+" "+test) > 0) {
				all = append(all, test+" of "+a.packageOf(scenario))
			}
		}
	}
	return all
}

// writeRefusedMessages quotes the distinct failures, because a refusal need not be their cause.
func writeRefusedMessages(w io.Writer, s *campaign.Summary) {
	const mostQuoted = 5
	var distinct []string
	for _, k := range s.Kept {
		v, _ := k.Result.Primary()
		words := strings.TrimPrefix(v.Parts.Failure, v.Parts.Line)
		if k.Diagnosis.Class != summary.Limit || slices.Contains(distinct, words) {
			continue
		}
		if len(distinct) == mostQuoted {
			fmt.Fprintln(w, "  -v shows the other messages")
			return
		}
		distinct = append(distinct, words)
		layout.Wrap(w, "  | ", "  | ", cmp.Or(v.Message, v.Detail))
		if k.File != "" {
			fmt.Fprintf(w, "    %s\n", k.File)
		}
	}
}
