package campaign

import (
	"fmt"

	"raftsim/internal/check/evidence"
	"raftsim/scenarios"
)

// untested says why the passing run of a file that a person has written has not tested its faults, or returns "".
// futile counts the faults that cannot fire.
func (r *Replayed) untested(traits scenarios.Traits, futile int) string {
	const tolerated = 10 // one fault in so many may miss, as in similar runs
	missed := min(r.Missed+futile, r.Faults)
	switch {
	case traits.NeedsMostFaults && missed*tolerated > r.Faults, missed > 0 && missed == r.Faults:
		text := fmt.Sprintf("%d of %s had no effect", missed, evidence.Counted(r.Faults, "fault"))
		if r.futile != "" {
			text += ": " + r.futile
		}
		return text
	case r.Faults > 0 && len(r.Result.Evidence.Unfelt) > 0:
		return "the fault " + r.Result.Evidence.Unfelt[0].Name + " began, but it had no effect on any server: let it last longer, or begin at another moment"
	case r.Result.Evidence.UnreadEnds > 0:
		return "after a kill or a power loss, the clients overwrote each key before they read it, so a lost write would not show: " +
			`write base = "noise 1" for random operations, and raise workload.keys`
	}
	return ""
}

// allIdle says why a kept case has stopped testing although each fault found its subject, or returns "".
func (r *Replayed) allIdle() string {
	if r.Faults == 0 || len(r.Idle) < r.Faults {
		return ""
	}
	return "no fault of the file takes effect any more: search for a new case, with the bug put back"
}
