package experiments

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// Steering has the causes that a run does without, from its option run.steer_past:
//
//   - the call of a missing sync survives each power loss;
//   - no goroutine is held in the function of a race;
//   - all clocks are true, if a finding needs a wrong one;
//   - a server that is killed where it is known to hang after SIGTERM gets no trial.
type Steering []names.Entry

func (s Steering) only(isOfKind func(name string) bool) Steering {
	return slices.DeleteFunc(slices.Clone(s), func(e names.Entry) bool { return !isOfKind(e.Finding) })
}

// HasTrueClocks reports whether the faults of clocks have no effect.
func (s Steering) HasTrueClocks() bool { return len(s.only(names.NeedsClock)) > 0 }

// Hangs returns the names of the hangs after SIGTERM.
func (s Steering) Hangs() []string { return names.Steering(s.only(names.IsHang)) }

// SparesGap reports whether no goroutine is held in a gap.
func (s Steering) SparesGap(g native.Gap) bool {
	return slices.ContainsFunc(s, func(e names.Entry) bool { return e.Finding == names.Race(g.Function()) })
}

// Syncs returns what power losses spare in a run with a trial. Both may be nil. A traced run notes its lost calls in any case.
func (s Steering) Syncs(t *SyncTrial, isTraced bool) *SyncTrial {
	syncs := s.only(names.IsMissingSync)
	if len(syncs) == 0 && !isTraced {
		return t
	}
	if t == nil {
		t = &SyncTrial{until: sim.Never}
	}
	t.steering, t.hasStacks, t.isSteered = syncs, true, map[callSite]bool{}
	return t
}

// steersPast reports whether the steering makes a call durable.
func (t *SyncTrial) steersPast(c *files.Call) bool {
	if len(t.steering) == 0 {
		return false
	}
	site := siteOfCall(c)
	if _, isDecided := t.isSteered[site]; !isDecided {
		t.isSteered[site] = slices.ContainsFunc(t.steering, func(e names.Entry) bool { return t.isCallOf(e, c) })
	}
	return t.isSteered[site]
}

// isCallOf reports whether the entry of a missing sync means a call. Another path to that call may be another bug.
func (t *SyncTrial) isCallOf(e names.Entry, c *files.Call) bool {
	name := names.MissingSync(t.diskCall(c))
	if e.Callers == nil || len(t.framesOf(c.Caller)) == 0 {
		return e.Finding == name
	}
	if !e.HasSameCall(name, names.Limits{Callers: []string{t.stackOf(c.Caller).String()}}) {
		return false
	}
	lost := cause{MissingSync: checker.MissingSync{Identity: name}}
	t.addCaller(&lost, c.Caller)
	var v checker.Violation
	lost.blame(&v, "")
	return e.Covers(v)
}
