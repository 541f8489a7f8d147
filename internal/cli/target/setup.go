package target

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// SetupAdvice returns the advice for a run without faults, or nil. It makes the run again for its record.
func (t *Target) SetupAdvice(c *scenarios.Case, res *scenarios.Result, hang time.Duration) []string {
	setup := t.subject.Setup
	if setup == nil || !setup.Doubts(res) || t.hadFaults(c, res) {
		return nil
	}
	r, err := campaign.GuardedRecord(t.cat, c, &record.Writer{NoBuild: true}, hang)
	if err != nil {
		return nil
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(f record.Finding) bool {
		return slices.ContainsFunc(res.Known, func(v checker.Violation) bool { return v.String() == f.Violation.String() })
	})
	return setup.Advice(r)
}

func (t *Target) hadFaults(c *scenarios.Case, res *scenarios.Result) bool {
	v, err := t.cat.Vocabulary(c.Scenario)
	if err != nil {
		return true
	}
	for purpose, count := range res.Fates {
		if spec := v.Spec(sim.Purpose(purpose)); count.Departed > 0 && spec != nil && (spec.Fault || spec.Class == sim.ClassFault) {
			return true
		}
	}
	return false
}
