package judge

// Each harm has its own mark, so that a known entry for one does not hide another. The checker only says which answer
// is wrong. This file says how, also from what the clients saw later.

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

type harmKind uint8

const (
	noHarm harmKind = iota

	// Old reads can explain these.
	oldValue     // a later read shows the write that was missed
	missedWrite  // the key was written again, so the write may or may not have been lost
	missedAtLast // the last reads miss the write, but they are too few to rule out old reads
	lackingWrite // one server goes on to miss the write, and has later ones
	lostWrite
	droppedDelete // a read finds no value after a delete that had no effect, says its client

	// They cannot explain these.
	wrongSuccess
	wrongRefusal
	inventedValue
	droppedValue // of an operation that had no effect, says its client
	refusedValue // of a cas that was refused
	doubledAppend
	skippedAppend // a later read has it again
	wrongOrder
)

// harm is what a wrong answer has done. Wrong answers with equal harms have one mark.
type harm struct {
	kind       harmKind
	verb       string
	restart    history.Restart
	wiped      bool // a server has got an empty disk; this only changes the mark
	failedSync bool // a power loss took bytes whose sync had failed; this only changes the mark
	wasDurable bool // see history.Log.WasDurable; this only changes the mark

	unlisted bool // a scan has no row for the key
	cameBack bool // the read has a value that a delete had removed; see names.RenameByDelete
}

// when returns the end of a mark.
func (h harm) when() string {
	switch {
	case h.failedSync && !h.wiped:
		return "after a failed sync and a power loss"
	case h.wasDurable && !h.wiped:
		return h.restart.String() + ", in spite of a sync"
	case !h.wiped:
		return h.restart.String()
	case h.restart == history.AfterPowerLoss:
		return "after a power loss and a disk replacement"
	}
	return "after a disk replacement"
}

func (h harm) facts() checker.Harm {
	isCondition := h.kind == wrongSuccess || h.kind == wrongRefusal
	isWrongValue := slices.Contains([]harmKind{inventedValue, droppedValue, refusedValue, doubledAppend}, h.kind)
	return checker.Harm{
		LostWrite: h.kind == lostWrite, WrongCas: isCondition && h.verb == "cas", AfterRestart: h.restart != history.NoRestart || h.wiped,
		MissesWrite: !isWrongValue, WrongValue: isWrongValue,
	}
}

// IsLoss reports whether a built-in model has found a write to be lost.
func IsLoss(v checker.Violation) bool { return v.Rule == WriteLost || v.Harm.LostWrite }

// IsWrongCas reports whether a cas has succeeded or failed wrongly, although no server has started again.
func IsWrongCas(v checker.Violation) bool { return v.Harm.WrongCas && !v.Harm.AfterRestart }

func (h harm) mark() string {
	switch h.kind {
	case oldValue:
		if h.unlisted {
			return "scan lacks a key"
		}
		return h.verb + " saw an old value"
	case missedWrite:
		return h.verb + " missed a write " + h.when()
	case lackingWrite:
		return "one server lacks a write"
	case lostWrite:
		return "a write was lost " + h.when()
	case droppedDelete:
		return h.verb + " saw a delete that had no effect"
	case wrongSuccess:
		return h.verb + " succeeded " + h.when()
	case wrongRefusal:
		return h.verb + " was refused " + h.when()
	case inventedValue:
		return h.verb + " saw a value that no client wrote to its key"
	case refusedValue:
		return h.verb + " saw the value of a refused cas"
	case doubledAppend:
		return h.verb + " saw an append twice"
	case skippedAppend:
		return h.verb + " skipped an append"
	}
	return h.verb + " saw writes in a wrong order"
}

// among returns the harm that names h in a run with these harms. An answer that proves little counts for a harm
// that the run has proved, so that one bug gets few names. After a restart it never counts as an old read.
func (h harm) among(all []harm) harm {
	old := harm{kind: oldValue, verb: h.verb, unlisted: h.unlisted}
	lost := harm{kind: lostWrite, restart: h.restart, wiped: h.wiped}
	mayLackSync := slices.ContainsFunc(all, func(o harm) bool { return o.kind == lostWrite && o.restart == history.AfterPowerLoss && !o.wasDurable })
	all = slices.Clone(all)
	for i := range all {
		all[i].failedSync, all[i].wasDurable, all[i].cameBack = false, false, false
	}
	isProved := func(lost harm) bool {
		atLast := harm{kind: missedAtLast, verb: h.verb, restart: lost.restart, wiped: lost.wiped, unlisted: h.unlisted}
		return slices.Contains(all, lost) || slices.Contains(all, atLast) && !slices.Contains(all, old)
	}
	if !isProved(lost) {
		lost.wiped = !lost.wiped
	}
	isLost := isProved(lost)
	lost.failedSync, lost.wasDurable = h.failedSync, h.restart == history.AfterPowerLoss && !mayLackSync
	switch h.kind {
	case missedWrite, missedAtLast:
		if isLost {
			return lost
		} else if h.restart == history.NoRestart {
			return old
		}
		h.kind = missedWrite
	case wrongSuccess, wrongRefusal:
		if isLost && h.restart != history.NoRestart {
			return lost
		}
	}
	return h
}

// harmOf names an answer that is wrong although reads may be old.
func (k *keyHistory) harmOf(o *history.Operation) harm {
	if !o.IsRead() {
		return k.wrongCondition(o, o)
	}
	h := harm{kind: k.wrongValue(o), verb: o.Name}
	switch writer := k.writers[o.Seen]; {
	case h.kind != noHarm:
	case writer != nil && writer.Verb.Does == workplan.Swaps:
		return k.wrongCondition(writer, o)
	case writer != nil:
		h.kind = wrongOrder
	default:
		return k.wrongLog(o)
	}
	return h
}

// wrongCondition names a cas or an operation on a lock. shown is the answer that tells its outcome.
func (k *keyHistory) wrongCondition(o, shown *history.Operation) harm {
	h := k.run.between(harm{kind: wrongSuccess, verb: o.Name}, k.lastChange(o), shown)
	if o.Refused() {
		h.kind = wrongRefusal
	} else if o.Verb.Does == workplan.Swaps && o.Old != "" && k.writers[o.Old] == nil {
		return harm{kind: inventedValue, verb: o.Name}
	}
	return h
}

// wrongValue says whether a read has a value that it cannot have in any order.
func (k *keyHistory) wrongValue(read *history.Operation) (found harmKind) {
	has := map[string]bool{}
	for _, value := range read.Values() {
		switch writer := k.writers[value]; {
		case k.isInvented(value, read):
			found = cmp.Or(found, inventedValue)
		case writer.Outcome == history.Failed:
			return droppedValue
		case writer.Refused():
			return refusedValue
		case has[value]:
			found = cmp.Or(found, doubledAppend)
		}
		has[value] = true
	}
	return found
}

func (k *keyHistory) isInvented(value string, read *history.Operation) bool {
	return k.writers[value] == nil || k.writers[value].Call > read.Return
}

// wrongLog names a read of a log that has only values of appends, and each one once.
func (k *keyHistory) wrongLog(read *history.Operation) harm {
	lacking, newest := k.lackingIn(read), newestWrite(read, k.writers)
	h := harm{kind: wrongOrder, verb: read.Name}
	for _, write := range slices.Backward(lacking) {
		if !k.returns(write, read) {
			return k.run.lossOf(write, write, read)
		} else if k.certainAt[write.Value] < newest {
			h.kind = skippedAppend
		}
	}
	return h
}

// lackingIn returns the appends that had taken effect before a read began, and that it lacks.
func (k *keyHistory) lackingIn(read *history.Operation) (all []*history.Operation) {
	has := map[string]bool{}
	for _, value := range read.List {
		has[value] = true
	}
	for _, o := range k.operations() {
		if at, certain := k.certainAt[o.Written()]; certain && at < read.Call && !has[o.Value] {
			all = append(all, o)
		}
	}
	return all
}

// returns reports whether a read that began after the answer of o shows a write.
func (k *keyHistory) returns(write, o *history.Operation) bool {
	return k.lastShown[write.Written()] > o.Return
}

// marked gives a violation a mark, which is also its headline.
func marked(v checker.Violation, mark string) checker.Violation {
	v.Mark, v.Parts.Headline = mark, mark
	return v
}

// named gives a violation the mark of its harm.
func (h harm) named(v checker.Violation) checker.Violation {
	switch {
	case h.kind == droppedValue: // it has a rule of its own
		return v
	case h.kind == lostWrite && v.Rule == WriteLost:
		return h.marked(v, h.when())
	}
	return h.marked(v, h.mark())
}

// marked gives a violation a mark, and the facts of h.
func (h harm) marked(v checker.Violation, mark string) checker.Violation {
	v.Harm = h.facts()
	return marked(v, mark)
}

// between returns h with the ends of servers and the wipes between two operations, as RestartBetween counts them.
func (run *Keys) between(h harm, from, to *history.Operation) harm {
	h.restart, h.failedSync = run.RestartBetween(from, to), run.NeedsFailedSync(from, to)
	h.wiped = run.HasWipeBetween(from, to)
	return h
}

// lossOf names the loss of a write that was last seen by since.
func (run *Keys) lossOf(write, since, read *history.Operation) harm {
	h := run.between(harm{kind: lostWrite}, since, read)
	h.wasDurable = h.restart == history.AfterPowerLoss && run.WasDurable(write, read)
	return h
}
