package judge

// A failed put that takes effect shows itself by its value. A failed delete has no value, so it looks like a lost write.
// The checker tells them apart: a delete gets the blame only if the history is legal with it, beyond the wrong response,
// and if a further run without it does not have that response (diversion.go).

import (
	"math"
	"slices"

	"raftsim/checker/recorded"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// mostSuspectedDeletes bounds the failed deletes that the checker tries for one wrong response.
const mostSuspectedDeletes = 8

// admitDeletes lets those failed deletes take effect that explain wrong responses, and records that harm.
// Its searches have their own budget. If they use it up, the remaining responses get the marks of missed writes.
func (k *keyHistory) admitDeletes() {
	if !slices.ContainsFunc(k.ops, k.isFailedDelete) {
		return
	}
	trial := k.clone()
	for _, a := range k.wrong {
		if o := k.run.History[a.at]; o.IsRead() { // even the value of a failed put shows that the key was not empty
			trial.ops[a.at] = o
		}
	}
	trial.leaveOutReads(k.showsOverwritten)
	for count := 0; count < mostWrongReads && !trial.undecided; count++ {
		r := trial.refusal(historyOf(trial.ops, false))
		if r == nil {
			return
		}
		at, isBlamed := trial.blamedDelete(r)
		if !isBlamed {
			trial.takeBackWithRepeats(r.Misfit.Line)
			continue
		}
		h := k.run.harmOfRead(droppedDelete, trial.ops[r.Misfit.Line])
		if !slices.ContainsFunc(k.wrong, func(a wrongAnswer) bool { return a.harm == h }) {
			k.wrong = append(k.wrong, wrongAnswer{at: r.Misfit.Line, harm: h, violation: trial.violation(r, false)})
		}
		k.ops = withEffect(k.ops, at)
		k.changes = append(k.changes, k.ops[at])
		trial.ops[at], trial.changes = k.ops[at], k.changes
	}
}

// showsOverwritten reports whether a read has a value that another write had replaced before the read began. No delete explains that.
func (k *keyHistory) showsOverwritten(read *history.Operation) bool {
	write := k.lastChange(read)
	return read.Seen != "" && write != nil && k.certainAt[read.Seen] < write.Call
}

// blamedDelete returns the position of the failed delete that best explains a wrong response.
// Of equally good ones it takes the first to end, because the others may explain later responses.
func (k *keyHistory) blamedDelete(r *recorded.Refusal) (best int, found bool) {
	if k.missedValueComesBack(r) {
		return 0, false
	}
	wrong := k.ops[r.Misfit.Line]
	write := k.lastChange(wrong)
	if write != nil {
		write = k.lastChange(write) // a delete before the last change can still decide the order of concurrent writes
	}
	var suspects []int
	for at, o := range k.ops {
		if !k.isFailedDelete(o) || o.Call > wrong.Return {
			continue
		}
		if isOverwritten := write != nil && o.Return < write.Call; !isOverwritten {
			suspects = append(suspects, at)
		}
	}
	slices.SortFunc(suspects, func(a, b int) int { return history.ByAnswer(k.ops[a], k.ops[b]) })
	furthest := wrong.Return
	for _, at := range suspects[max(0, len(suspects)-mostSuspectedDeletes):] {
		if until := k.legalUntil(withEffect(k.ops, at)); until > furthest {
			best, furthest, found = at, until, true
		}
	}
	if !found {
		return 0, false
	}
	// A delete that makes a right response wrong has had no effect.
	others := k.clone()
	others.takeBackWithRepeats(r.Misfit.Line)
	return best, k.legalUntil(withEffect(others.ops, best)) >= k.legalUntil(others.ops) && k.confirmsDelete(wrong)
}

// confirmsDelete decides on a wrong response that a failed delete could explain. If a further run cannot tell, a restart
// before the response explains it as well, so the response keeps the name of its symptom.
func (k *keyHistory) confirmsDelete(wrong *history.Operation) bool {
	hasRestart := k.run.RestartBetween(k.lastChange(wrong), wrong) != history.NoRestart
	if needs, isKnown := k.needsDeletes(wrong); isKnown {
		return needs
	}
	return !hasRestart
}

// legalUntil returns when the first wrong response among ops came, or the beginning if the checker gives up.
func (k *keyHistory) legalUntil(ops []*history.Operation) int64 {
	if r := k.refusal(historyOf(ops, false)); r != nil {
		return r.Misfit.Return
	} else if k.undecided {
		return history.Beginning
	}
	return math.MaxInt64
}

// missedValueComesBack reports whether a later read shows the value that a wrong response lacks. So no delete has removed it.
func (k *keyHistory) missedValueComesBack(r *recorded.Refusal) bool {
	wrong := k.ops[r.Misfit.Line]
	write := k.lastChange(wrong)
	comesBack := func(earlier *history.Operation) bool {
		isMissed := earlier != nil && k.certainAt[earlier.Value] < wrong.Call && !wrong.Shows(earlier)
		return isMissed && k.returns(earlier, wrong)
	}
	return comesBack(write) || r.After != nil && comesBack(k.writers[r.After.Text])
}

// takeBackWithRepeats leaves out a wrong response, and the reads that repeat it until the key changes.
// So a delete that comes after a loss gets no blame for them.
func (k *keyHistory) takeBackWithRepeats(at int) {
	wrong := k.ops[at]
	k.takeBack(at)
	if !wrong.IsRead() {
		return
	}
	write := k.lastChange(wrong)
	for next, o := range k.ops {
		if o == nil || !o.IsRead() || o.Return < wrong.Return {
			continue
		}
		if o.HasAnswerOf(wrong) && k.lastChange(o) == write {
			k.ops[next] = nil
		} else if o.Call > wrong.Return {
			return
		}
	}
}

func isFailedDelete(o *history.Operation) bool {
	return o != nil && o.Verb.Does == workplan.Deletes && o.Outcome == history.Failed
}

// isFailedDelete reports whether a server may have made a delete that it has refused. It cannot make one that was never sent.
func (k *keyHistory) isFailedDelete(o *history.Operation) bool {
	return isFailedDelete(o) && !o.IsUnsent
}

// withEffect returns a copy of ops in which a failed write has taken effect between its call and its response.
func withEffect(ops []*history.Operation, at int) []*history.Operation {
	write := *ops[at]
	write.Outcome = history.Answered
	ops = slices.Clone(ops)
	ops[at] = &write
	return ops
}
