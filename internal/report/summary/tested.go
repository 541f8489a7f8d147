package summary

import (
	"fmt"
	"slices"

	"raftsim/internal/check/evidence"
)

// tested returns the subject, and what the runs have done to it.
func (s *Summary) tested() (items []string) {
	if s.Subject != "" {
		items = append(items, s.Subject)
	}
	if v := s.Evidence; v != nil && v.Counts.Runs > 0 {
		items = append(items, s.ofServers(&v.Counts)...)
	} else if v.HasRuns() {
		items = append(items, evidence.Counted(v.Counts.Tests.Sum(), "completed test")+", over all seeds")
	}
	if s.Evidence != nil && s.Evidence.Counts.WithRace > 0 {
		items = append(items, evidence.Counted(s.Evidence.Counts.WithRace, "run")+" with the race detector")
	}
	if s.Evidence != nil {
		items = append(items, s.Evidence.Counts.States.Items()...)
	}
	if s.SelfCheck != nil && s.SelfCheck.Result == evidence.Noticed && (s.Verbose || !s.Failed) {
		items = append(items, "self-check passed: deliberate data loss was detected")
	}
	if s.Verbose {
		items = append(items, s.Facts...)
	}
	return items
}

func (s *Summary) ofServers(c *evidence.Counts) (items []string) {
	addIf := func(applies bool, text string) {
		if applies {
			items = append(items, text)
		}
	}
	hasFaults := c.WithFaults+c.Disturbed > 0
	addIf(hasFaults, fmt.Sprintf("injected %s of faults in %s", evidence.Counted(c.Faults.Occurred(), "kind"), evidence.Counted(c.Struck, "run")))
	addIf(true, fmt.Sprintf("%d of %s got a response", c.Answered.Sum(), evidence.Counted(c.Asked.Sum(), "operation")))
	if !s.Verbose {
		brief := evidence.Snapshots{LargestValue: c.Snapshots.LargestValue, LargestState: c.Snapshots.LargestState}
		brief.Frequent = c.Snapshots.Frequent // those runs have not tested the library as it ships
		return append(items, brief.Items()...)
	}
	addIf(hasFaults, evidence.Counted(c.ReadBack, "write")+" read back after a fault")
	points := fmt.Sprint("crash points covered: ", c.DiskCalls.Occurred())
	if c.WithBinary == 0 { // the points of interpreted code merge, so their number is unknown
		points += fmt.Sprint(" of ", len(c.DiskCalls))
	}
	addIf(len(c.DiskCalls) > 0, points)
	addIf(len(c.Holds) > 0, c.HoldItem())
	addIf(c.WatchedLeader > 0 && c.ManyServers > 0, evidence.Counted(c.LeaderChanges, "leader change"))
	addIf(len(c.LoggedTerms) > 0, evidence.Counted(c.CheckedTerms, "term")+" checked")
	addIf(c.WithUpgrade > 0, fmt.Sprintf("%d of %s started the new build", c.Upgraded, evidence.Counted(c.WithUpgrade, "run")))
	addIf(c.WithOperator > 0, evidence.Counted(c.Replaced, "member")+" replaced")
	addIf(len(c.Compared) > 0, evidence.Counted(c.Compared.Sum(), "state")+" of replicas compared")
	return slices.Concat(items, c.SetupItems(), c.Snapshots.Items(), c.CheckedItems())
}
