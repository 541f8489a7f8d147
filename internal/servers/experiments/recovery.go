package experiments

// This file tells a bug of the recovery from a missing sync. A sync comes after its call. So if the server also fails when it
// is killed just before that call, no sync can help.

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/linux/files"
	"raftsim/sim"
)

// crashPoint is a moment of a server's file system. The zero value is none.
type crashPoint struct {
	server sim.ProcID
	moment uint64 // see files.Call.Moment
}

// crashPoints returns the moments before the first and the last call of a series.
func (c suspect) crashPoints(server sim.ProcID) (all []crashPoint) {
	for _, call := range slices.Compact([]*files.Call{c.first, c.last}) {
		if call.Verb != files.Store { // its time is unknown
			all = append(all, crashPoint{server: server, moment: call.Moment})
		}
	}
	return all
}

// unrecoverable returns the symptoms that also show if the server is killed before the calls of a cause, and loses nothing
// afterwards. A second trial, which goes another way after the restart, must agree.
func (s *syncSearch) unrecoverable(c *cause, until sim.Time) (symptoms []string) {
	for _, at := range c.call.crashPoints(sim.ProcID(c.Node)) {
		kill := func(placebo int) []string {
			return s.try(&SyncTrial{border: border{placebo: placebo}, killAt: at, durable: s.durable, until: until}).symptomsOfKill(c.lossless)
		}
		first := kill(0)
		if len(first) == 0 {
			continue
		}
		second := kill(1)
		symptoms = append(symptoms, slices.DeleteFunc(first, func(symptom string) bool { return !slices.Contains(second, symptom) })...)
	}
	return symptoms
}

// symptomsOfKill returns what a trial shows after its kill, and a trial without that kill lacks.
func (t tried) symptomsOfKill(lossless tried) (symptoms []string) {
	for _, v := range t.shows {
		if t.isKilled && v.at >= t.killedAt && !lossless.has(v) {
			symptoms = append(symptoms, names.Symptom(v.Violation))
		}
	}
	return symptoms
}

// blame gives a violation the cause. If no sync can fix its symptom, it keeps its own name.
func (c *cause) blame(v *checker.Violation, symptom string) {
	isInTrial := v.MissingSync.InTrial
	v.MissingSync = c.MissingSync
	v.MissingSync.Symptom, v.MissingSync.InTrial = symptom, isInTrial
	if slices.Contains(c.unrecoverable, symptom) {
		v.MissingSync.Identity, v.MissingSync.Needs, v.MissingSync.IsRecovery = "", "", true
		return
	}
	v.Callers, v.OtherCallers = c.callers, c.otherCallers
}

// symptomAmong returns the symptom of one of the violations that have a common cause. A loss of liveness beside a crash follows
// from that crash.
func symptomAmong(v checker.Violation, all []checker.Violation) string {
	crash := slices.IndexFunc(all, func(o checker.Violation) bool { return o.Property == checker.Crash })
	if v.Property == checker.Liveness && !names.IsOfLocks(v.Identity()) && crash >= 0 {
		v = all[crash]
	}
	return names.Symptom(v)
}
