package evidence

import (
	"fmt"
	"slices"
	"strings"
)

// These demands of Go tests are in stores, so their names stay. Each package has DemandTimeout.
const (
	DemandDelay   = "-max-delay"
	DemandLeaks   = "--leaks"
	DemandTimeout = "-timeout"
	DemandRun     = "-run "  // and the pattern
	DemandSkip    = "-skip " // and the pattern
)

func (v *Verdict) judgeTests(c *Counts) {
	idle, tested := c.Tests.names()
	v.Sentence = fmt.Sprintf("%s of %s ran to their end, over all seeds", Counted(c.Tests.Sum(), "test"), Counted(uint64(len(tested)), "package"))
	if len(idle) > 0 && len(tested) > 0 {
		v.Sentence += "; no test ran in " + list(idle)
	}
	v.Sentence = strings.Join(append([]string{v.Sentence}, c.States.Items()...), "; ")
	if len(c.NotBegun) > 0 {
		v.missing(Gap{Name: "not-begun", Text: c.NotBegun[0].Name})
	}
	if tests, variables := c.Withheld(); len(tests) > 0 {
		text := tests[0] + " skips in every seed"
		if len(tests) > 1 {
			text = fmt.Sprintf("%s and %d more skip in every seed", tests[0], len(tests)-1)
		}
		v.missing(Gap{
			Name: "not-passed-on", Text: text + ", and the tests do not get " + list(variables) + " from your environment",
			Help: "give --env " + strings.Join(variables, " --env ") + ", or leave such tests out with -skip",
		})
	}
	if _, unfinished := c.TestsLeft.names(); len(unfinished) > 0 {
		help := "fix the failure that cuts them off, or leave its test out with -skip"
		if c.TestsPutLast == c.TestsLeft.Sum() {
			help = "let the command run until the slow tests end, or leave them out with -skip"
		}
		v.missing(Gap{Name: "tests-left", Text: "tests of " + list(unfinished) + " did not run to their end", Help: help})
	} else if c.Tests.Sum() == 0 && len(c.NotBegun) == 0 {
		help := "check -run, -skip, -short and the build tags"
		if len(c.Skipped) > 0 {
			help = "each selected test has skipped itself or all its subtests"
		}
		v.missing(Gap{Name: "no-test", Text: "no test ran", Help: help})
	}
}

// Withheld returns the tests of Unpassed that have never passed, and their variables.
func (c *Counts) Withheld() (tests, variables []string) {
	for _, skip := range c.Unpassed {
		at := strings.LastIndexByte(skip.Name, ' ')
		if name := skip.Name[:max(at, 0)]; c.Passed.Of(name) == 0 {
			_, test, _ := strings.Cut(name, " ")
			tests = append(tests, test)
			variables = append(variables, skip.Name[at+1:])
		}
	}
	slices.Sort(variables)
	return slices.Compact(tests), slices.Compact(variables)
}

// IdlePackages returns the packages in which no test ran to its end.
func (c *Counts) IdlePackages() []string {
	idle, _ := c.Tests.names()
	return idle
}

// SkippedTests counts the tests of Skipped. One test can have several reasons.
func (c *Counts) SkippedTests() uint64 {
	tests := map[string]bool{}
	for _, skip := range c.Skipped {
		test, _, _ := strings.Cut(skip.Name, ": ")
		tests[test] = true
	}
	return uint64(len(tests))
}

// WaitOfLeak takes a name of Counts.Leaked without its scenario, and returns it without its test, if it has one.
func WaitOfLeak(name string) string {
	if test, wait, found := strings.Cut(name, ": "); found && !strings.Contains(test, " ") {
		return wait
	}
	return name
}

// RefusedTest is a failure of a Go test after the simulator has refused something.
type RefusedTest struct{ Test, Finding, Refusal string }

// AddRefused counts a failure once in a run.
func (c *Counts) AddRefused(t RefusedTest) {
	if name := strings.Join([]string{t.Test, t.Finding, t.Refusal}, "\n"); c.AfterRefusal.Of(name) == 0 {
		c.AfterRefusal.Add(name, 1)
	}
}

// RefusedIn returns the failures that at least so many runs have had.
func (c *Counts) RefusedIn(runs uint64) (all []RefusedTest) {
	for _, failure := range c.AfterRefusal {
		if parts := strings.SplitN(failure.Name, "\n", 3); failure.Count >= runs {
			all = append(all, RefusedTest{Test: parts[0], Finding: parts[1], Refusal: parts[2]})
		}
	}
	return all
}
