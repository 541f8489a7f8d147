package hosted

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/scenarios"
)

// besideRows has, for each exemption, a correct mode of testdata/modes that uses it, and the nearest bugs that it must not
// cover. A comment names the rule if the exemption switches off all of it.
var besideRows = []struct {
	exemption checker.Exemption
	mode      string
	faults    []string
	bugs      []besideBug
}{
	{checker.ExemptExitOnFullDisk, "panic", []string{fullDisk}, []besideBug{
		{"nil-map", programEnded, "nil map"},
		{"nil-map-in-panic", programEnded, "n3"},
		{"nil-map-with-error", programEnded, "nil map"},
		{"nil-map-recovered", programEnded, "nil map"},
		{"unlock", programEnded, "unlocked mutex"},
		{"unlock-in-panic", programEnded, "n3"},
		{"own-panic", programEnded, "an entry is lost"},
	}},
	{checker.ExemptExitOnFullDisk, "exit", []string{fullDisk}, []besideBug{
		{"exits-late", programEnded, "exit code 1"},
		{"other-server-exits", programEnded, "n3 has no space"},
		{"refuses-its-log", programEnded, "the last write"},
	}},
	{checker.ExemptHungServer, "ticks", []string{hungDisk}, []besideBug{
		{"follower-stops", "LIVE/no-convergence", "n1 has not applied"},
		{"leader-exits", programEnded, "timeout"},
	}},
	// All of ES/two-leaders-in-term.
	{checker.ExemptNoElected, "no-reports", []string{"home c1 = 1"}, []besideBug{{"second-leader", notLinearizable, ""}}},
	// All of SMS/applied-differs.
	{checker.ExemptNoApplied, "O_SYNC", nil, []besideBug{{"skips-set", notLinearizable, ""}}},
	// All of SMS/apply-gap.
	{checker.ExemptNoRestored, "ticks", nil, []besideBug{{"skips-entry", "SMS/applied-differs", "index 11"}}},
	{checker.ExemptNoAnswerInFaults, "late", nil, []besideBug{
		{"never-starts", "LIVE/no-progress", ""},
		{"skips-set", notLinearizable, ""},
	}},
	// All progress during the faults.
	{checker.ExemptOnlyAfterFaults, "O_SYNC", nil, []besideBug{{"stands-still", "LIVE/no-progress", ""}}},
}

// besideBug is a value of BUG in testdata/modes, and the violation that it causes.
type besideBug struct{ name, signature, text string }

const (
	programEnded    = "CRASH/program-ended"
	notLinearizable = "LIN/not-linearizable"
)

func (m modes) testBugsBesideExemptions(t *testing.T) {
	r := scenarios.NewRunner(m.cat)
	for _, row := range besideRows {
		run := func(bug string) *scenarios.Result {
			m.program.Env = []string{"MODE=" + row.mode, "BUG=" + bug}
			res, err := r.Run(m.caseOf(t, 3, row.faults...), scenarios.RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			return res
		}
		if res := run(""); res.Verdict != scenarios.Pass || !res.Exemptions.Has(row.exemption) {
			t.Errorf("%s: %v %v with the exemptions %v, want a pass that uses %v", row.mode, res.Verdict, res.Violations, slices.Collect(res.Exemptions.All()), row.exemption)
		}
		for _, bug := range row.bugs {
			res := run(bug.name)
			if v, _ := res.Primary(); res.Signature != bug.signature || !strings.Contains(v.String(), bug.text) {
				t.Errorf("%s beside %v: %v %v, want %s with %q", bug.name, row.exemption, res.Verdict, res.Violations, bug.signature, bug.text)
			}
		}
	}
}
