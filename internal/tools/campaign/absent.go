package campaign

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/scenarios"
	"raftsim/sim"
)

// absentTest says which Go test the failure of a seed file may need, and a run without a violation lacks. It returns "" if
// all of them have passed.
func absentTest(f *scenarios.SeedFile, passed evidence.ByName) string {
	if f.Expect.Verdict != scenarios.Violation && f.Expect.Verdict != scenarios.Unstated {
		return ""
	}
	const gone = "has not passed: it is renamed, deleted, skipped or cut off"
	recorded := recordedTests(f.Expect.Tests)
	beginsToSkip := func(test string) bool {
		top, _, _ := strings.Cut(sim.Printable(test), "/")
		hadSkips := slices.ContainsFunc(recorded, func(r recordedTest) bool { return r.name == top && r.skips })
		return !hadSkips && evidence.OnlySkips(passed, f.Case.Scenario+" "+test)
	}
	for _, test := range failedTests(f) {
		switch {
		case passed.Of(f.Case.Scenario+" "+test) == 0:
			return fmt.Sprintf("the recorded test %s %s", sim.Printable(test), gone)
		case beginsToSkip(test):
			return fmt.Sprintf("the recorded test %s has only subtests that skip", sim.Printable(test))
		}
	}
	passes := make(map[string]int) // of each test and its subtests
	for _, c := range passed {
		test, _, _ := strings.Cut(strings.TrimPrefix(c.Name, f.Case.Scenario+" "), "/")
		passes[sim.Printable(test)] += int(c.Count)
	}
	for _, test := range recorded {
		switch subtests := passes[test.name] - 1; {
		case subtests < 0:
			return fmt.Sprintf("the failure may need %s, which %s", test.name, gone)
		case subtests < test.subtests:
			return fmt.Sprintf("the failure may need a subtest of %s, which had %d, and passes only %d now", test.name, test.subtests, subtests)
		case beginsToSkip(test.name):
			return fmt.Sprintf("the failure may need %s, which has only subtests that skip", test.name)
		}
	}
	return ""
}

// recordedTest is a word of scenarios.Expect.Tests.
type recordedTest struct {
	name     string
	subtests int  // that have run to their end
	skips    bool // others have skipped
}

func recordedTests(text string) (tests []recordedTest) {
	for field := range strings.FieldsSeq(text) {
		field, skips := strings.CutSuffix(field, evidence.WithSkips)
		name, count, _ := strings.Cut(field, "/")
		subtests, _ := strconv.Atoi(count) // 0 without a count
		tests = append(tests, recordedTest{name: name, subtests: subtests, skips: skips})
	}
	return tests
}

// Files of commit 57fe1b96 and earlier lack Expect.Test. The identity of a failure begins with its Go test. That of a panic does not, and a run without end has no identity.
// There, only the text for people has the test.
var (
	testInIdentity = regexp.MustCompile(`^TEST/(?:failed|stuck|exited): ((?:Test|Example|Fuzz)\S*?)(?:: |, in |$)`)
	testInHuman    = regexp.MustCompile(`Broke: [^(]*\(TEST/\w+\)[^:]*: (\S+): `)
)

// failedTests returns the Go test or subtest whose failure a seed file records, or those in which its run did not end.
func failedTests(f *scenarios.SeedFile) []string {
	if f.Expect.Test != "" {
		return strings.Fields(f.Expect.Test)
	}
	human := strings.Join(strings.Fields(f.Human), " ")
	if f.Expect.Verdict == scenarios.Unstated {
		return evidence.HungTests(human)
	}
	if m := testInIdentity.FindStringSubmatch(f.Expect.Identity); m != nil {
		return m[1:]
	}
	if m := testInHuman.FindStringSubmatch(human); m != nil {
		return m[1:]
	}
	return nil
}
