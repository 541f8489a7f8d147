package experiments

// This file says which violations get the trials for a race or a wrong clock. Either can merely decide which server leads, and so
// which one a later fault strikes. A failure then goes away without it, also in all placebo trials, although it has another cause.

import (
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/names"
	"raftsim/sim"
)

// Restart is a start of a server after its first one.
type Restart struct {
	Server sim.ProcID
	At     sim.Time
}

// restartedUntil returns the servers that have restarted until some time.
func restartedUntil(all []Restart, until sim.Time) (servers faults.Side) {
	for _, restart := range all {
		if restart.At <= until {
			servers |= faults.SideOf(restart.Server)
		}
	}
	return servers
}

// isComparable reports whether a trial has had the restarts that a violation may need, and has not just exchanged one crash
// for another. Otherwise its pass shows nothing.
func (r *Run) isComparable(t tried, v Shown) bool {
	if slices.ContainsFunc(t.shows, func(o Shown) bool { return r.replacesCrash(o, v) }) {
		return false
	}
	inRun, inTrial := restartedUntil(r.Restarts, v.at), restartedUntil(t.restarts, sim.Never)
	if v.Harm.AfterRestart {
		return inTrial.Len() >= inRun.Len()
	}
	isOfRestarted := (isCrash(v.Violation) || v.Property == checker.Liveness) && inRun.Has(sim.ProcID(v.Node))
	return !isOfRestarted || inRun&^inTrial == 0
}

// replacesCrash reports whether a server that crashes in the run crashes in a new way in a trial.
func (r *Run) replacesCrash(inTrial, inRun Shown) bool {
	areCrashes := isCrash(inTrial.Violation) && isCrash(inRun.Violation) && inTrial.Node == inRun.Node
	return areCrashes && !(tried{shows: r.Date(r.Outcome.Violations)}).has(inTrial)
}

func isCrash(v checker.Violation) bool { return v.Property == checker.Crash }

// followsCrash reports whether a violation is a loss of liveness that a crash of its run explains.
func (r *Run) followsCrash(v checker.Violation) bool {
	return v.Rule != names.RuleNoExit && symptomAmong(v, r.Outcome.Violations) != names.Symptom(v)
}

// isKnown reports whether an entry covers a violation by its symptom. That entry also covers it with a race or a wrong clock.
func (r *Run) isKnown(v checker.Violation) bool {
	return slices.Contains(r.leads().Known, names.Listed(v.Identity()))
}

// isUnexplained is false for a violation that needs no race and no wrong clock, unless isSought asks for one. A later crash
// would keep its name, and may follow from the first one.
func (r *Run) isUnexplained(v checker.Violation) bool {
	isLaterCrash := isCrash(v) && slices.ContainsFunc(r.Outcome.Violations, func(o checker.Violation) bool { return isCrash(o) && o.At < v.At })
	return !isLaterCrash && !r.followsCrash(v) && !r.isKnown(v)
}

// isSought reports whether a cause gives a violation a name that the known list or an earlier failure has. It then keeps that name.
func (r *Run) isSought(v checker.Violation, give blame) bool {
	before, leads := v, r.leads()
	give(&v)
	return slices.ContainsFunc(slices.Concat(leads.Listed, leads.Shown, leads.Loose), func(e names.Entry) bool { return e.Covers(v) && !e.Covers(before) })
}
