package campaigncmd

import (
	"raftsim/internal/report/faultname"
	"raftsim/internal/tools/campaign"
)

// silentFaults names the faults that never struck in a campaign. idle could have struck, and off were switched off.
type silentFaults struct{ idle, off []string }

// silentFaults returns those that are suspicious in so many runs. JSON has their names in seed files.
func (a *app) silentFaults(s *campaign.Summary) (silent silentFaults) {
	if s.Runs < neverFiredRuns && (!a.NeedsCall() || s.Runs < neverFiredCostlyRuns) {
		return silent
	}
	silent.idle, silent.off = s.Silent()
	if !a.IsJSON() {
		labels, idle, off := a.Labels(), countersOf(silent.idle), countersOf(silent.off)
		silent.idle, silent.off = labels.Grouped(idle, off), labels.Grouped(off, nil)
	}
	if s.Runs < neverFiredRuns {
		silent.off = nil
	}
	return silent
}

func countersOf(disturbances []string) (counters []string) {
	for _, name := range disturbances {
		counters = append(counters, faultname.Counter(name))
	}
	return counters
}
