package workload

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/sim"
)

// dated is a violation with the time at which it happened. A judge may have seen it much later.
type dated struct {
	checker.Violation
	at sim.Time
}

// inOrder returns all violations in the order in which they happened. seen are those that the run had at once, and
// judged those of the history.
func (w *Workload) inOrder(seen, judged []checker.Violation) (ordered []checker.Violation) {
	var all []dated
	var before sim.Time
	for _, v := range seen {
		at := sim.Time(v.At)
		v = w.Named(v)
		if v.Rule == replicasDiffer { // the wrong answers since the server last agreed are likely to come from its state
			at = max(before, w.Replicas.states.since[v.Mark])
		}
		all, before = append(all, dated{Violation: v, at: at}), at
	}
	for _, v := range judged {
		all = append(all, dated{Violation: v, at: w.happened(v)})
	}
	slices.SortStableFunc(all, func(a, b dated) int { return cmp.Compare(a.at, b.at) })
	for _, d := range all {
		ordered = append(ordered, d.Violation)
	}
	return ordered
}

// Named returns a violation of the run with the name that Conclude would give it now.
func (run *runState) Named(v checker.Violation) checker.Violation {
	// A standstill that needs no fault is not the one that a fault causes.
	isStandstill := v.Property == checker.Liveness && v.Rule != LeaseNeverEnds
	if isStandstill && run.config.Faults != nil && len(run.config.Faults()) == 0 {
		return renamed(v, "without faults")
	}
	return v
}

// happened returns the time of a violation in the history. A built-in model names the wrong answer first. The judge of
// a client may not know which answer is wrong, so its contradiction exists once all its operations have ended.
func (run *runState) happened(v checker.Violation) (at sim.Time) {
	named := v.Against.Operations[:]
	if v.Rule != ownJudge {
		named = named[:1]
	}
	for _, o := range run.history {
		if slices.Contains(named, struct{ Client, Seq uint64 }{Client: o.client, Seq: o.Number}) {
			at = max(at, o.began, o.ended)
		}
	}
	return cmp.Or(at, run.now())
}
