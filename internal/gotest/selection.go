package gotest

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/variables"
	"raftsim/scenarios"
	"raftsim/sim"
)

func keyOfWithout() sim.Key { return sim.MakeKey(purposeWithout, sim.Subject{}) }

// SelectTests lets a case run only the top-level test of only, unless that is "", and leaves out some tests or subtests.
func (s *System) SelectTests(c *scenarios.Case, only string, without []string) {
	if line, ok := s.onlyTestOf(checker.Violation{Test: only}); ok {
		c.Overrides = append(c.Overrides, line)
	}
	if len(without) > 0 {
		c.Overrides = append(c.Overrides, sim.Disturbance{Key: keyOfWithout(), Value: sim.Value{Text: strings.Join(without, " ")}})
	}
	slices.SortFunc(c.Overrides, func(a, b sim.Disturbance) int { return a.Key.Compare(b.Key) })
}

// PassesIn reports whether the test of a violation has passed in another run.
func (s *System) PassesIn(res *scenarios.Result, v checker.Violation) bool {
	if test := v.Test; test != "" {
		return res.Evidence.Passed.Of(s.Scenario().Name+" "+test) > 0
	}
	return res.Verdict == scenarios.Pass
}

// skipOfCase returns -test.skip for the flag and the line without-tests.
func (w *world) skipOfCase() string {
	flags, tests := &w.system.Flags, w.stage.Fates.Ask(keyOfWithout(), 0, 0).Text
	for _, name := range flags.Variables() { // the campaign has got the names through the mask
		tests = strings.ReplaceAll(tests, variables.Placeholder(name), variables.InTestName(variables.Value(name)))
	}
	return patternOf(setOf(strings.Fields(tests)), flags.withValues().Skip)
}

func setOf(tests []string) map[string]bool {
	set := map[string]bool{}
	for _, test := range tests {
		set[test] = true
	}
	return set
}

// namesFormat is for names of tests with spaces between them. The name of a subtest can have any other character, so a line
// has the escapes of URLs.
type namesFormat struct{}

func (namesFormat) Form() string { return "names of tests, with + between them" }
func (namesFormat) Append(dst []byte, v sim.Value) []byte {
	return append(dst, url.QueryEscape(cmp.Or(v.Text, "calm"))...)
}

func (namesFormat) Parse(s string) (sim.Value, error) {
	names, err := url.QueryUnescape(s)
	switch {
	case err != nil, strings.TrimSpace(names) == "":
		return sim.Value{}, fmt.Errorf("value %q: must be names of tests, like TestA+TestB", s)
	case names == "calm":
		return sim.Value{}, nil
	}
	return sim.Value{Text: names}, nil
}
