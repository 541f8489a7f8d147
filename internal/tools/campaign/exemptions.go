package campaign

import (
	"fmt"

	"raftsim/checker"
)

// ExemptRuns counts the runs that used each exemption of the judges. The zero value has no runs.
type ExemptRuns [64]uint64

// Add adds the exemptions of one run.
func (x *ExemptRuns) Add(used checker.Exemptions) {
	for e := range used.All() {
		x[e]++
	}
}

func (x *ExemptRuns) merge(other *ExemptRuns) {
	for e, runs := range other {
		x[e] += runs
	}
}

// Lines returns a line for each exemption that one of so many runs used:
//
//	progress during a part of the faults not judged in 12 of 200 runs: pre-vote or check-quorum is off (no-pre-vote)
func (x *ExemptRuns) Lines(runs uint64) (lines []string) {
	for e := range checker.AllExemptions.All() {
		if x[e] == 0 {
			continue
		}
		share := ""
		if runs > 1 {
			share = fmt.Sprintf(" in %d of %d runs", x[e], runs)
		}
		lines = append(lines, fmt.Sprintf("%s not checked%s: %s (%v)", e.Subject(), share, e.Reason(), e))
	}
	return lines
}

// NotJudged returns the lines of [ExemptRuns.Lines] for one run.
func NotJudged(used checker.Exemptions) []string {
	var x ExemptRuns
	x.Add(used)
	return x.Lines(1)
}

// Exempt counts the runs of all scenarios that used each exemption.
func (s *Summary) Exempt() (all ExemptRuns) {
	for i := range s.Totals {
		all.merge(&s.Totals[i].Exempt)
	}
	return all
}
