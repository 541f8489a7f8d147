package judge

// A read that misses a write has met an old state, or the write is lost. Only the later reads can tell.

import (
	"maps"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// ReadsOfALoss is the number of reads in a row that are too many to be old by chance. Half of them are enough in
// a run without old reads.
const ReadsOfALoss = 6

// missOf names an answer that is only wrong because reads must not be old. It can be that of a cas which
// contradicts an earlier read.
func (k *keyHistory) missOf(o *history.Operation) harm {
	h := k.kindOfMiss(o)
	h.cameBack = k.showsDeleted(o)
	return h
}

// showsDeleted reports whether a read has a value from before a delete, and no later change has a response.
func (k *keyHistory) showsDeleted(read *history.Operation) bool {
	last := k.lastChange(read)
	if !read.IsRead() || last == nil || last.Verb.Does != workplan.Deletes || k.writers[read.Seen] == nil {
		return false
	}
	isAcknowledged := !slices.ContainsFunc(k.run.History, func(o *history.Operation) bool { return o.Call == last.Call && o.Outcome != history.Answered })
	return isAcknowledged && k.certainAt[read.Seen] < last.Call
}

// headlineOf returns the headline of a wrong answer that has got the name of a harm. A server that only lags has not brought a
// key back, and has shown no later write.
func (k *keyHistory) headlineOf(a wrongAnswer, named harm, v checker.Violation) string {
	read := k.run.History[a.at]
	if a.harm.cameBack && (named.kind != oldValue || k.run.hasPassed(k.lastChange(read), read)) {
		return names.DeletedKey
	}
	return v.Parts.Headline
}

func (k *keyHistory) kindOfMiss(o *history.Operation) harm {
	w, write := k.run, k.lastChange(o)
	h := w.harmOfRead(missedWrite, o)
	if !o.IsRead() || write == nil {
		return w.between(h, write, o)
	}
	repeats := func(last *history.Operation) bool { return last.HasAnswerOf(o) && k.lastChange(last) == write }
	if slices.ContainsFunc(k.lacking, func(last *history.Operation) bool { return last.EndedAt == o.EndedAt && repeats(last) }) {
		return harm{kind: lackingWrite}
	} else if !o.Shows(write) && k.returns(write, o) {
		h.kind = oldValue
		return h
	} else if loss, isLost := k.lost[write.Value]; isLost {
		return loss
	}
	since := k.lastSighting(write, o)
	same := slices.DeleteFunc(k.readsAfter(since), func(other *history.Operation) bool { return !other.HasAnswerOf(o) })
	first := slices.MinFunc(append(same, o), history.ByAnswer)
	h = w.between(h, since, first)
	if !slices.ContainsFunc(k.lasting, repeats) {
		return h
	}
	if h.restart == history.NoRestart && len(same) < ReadsOfALoss {
		if since == write && len(same) >= ReadsOfALoss/2 { // no read has ever shown the write
			h.kind = missedAtLast
		}
		return h
	}
	return k.lossBefore(first)
}

// harmOfRead returns a harm with the verb of the model's read, or with that of the scan or transaction that o is a part of.
func (run *Keys) harmOfRead(kind harmKind, o *history.Operation) harm {
	if o.Whole != nil {
		return harm{kind: kind, verb: o.Name, unlisted: o.Whole.Is(workplan.Scan) && o.Seen == ""}
	}
	return harm{kind: kind, verb: run.Plan.Verbs[run.Plan.Final[0]].Name}
}

// lossBefore names the loss that a read shows. Another server can show the write after the restart that dooms it.
func (k *keyHistory) lossBefore(read *history.Operation) harm {
	w, write := k.run, k.lastChange(read)
	var last *history.Operation
	if seen := k.sightingsOfUnanswered(write, read); len(seen) > 0 {
		write, last = seen[0], seen[len(seen)-1]
	} else {
		last = k.lastSighting(write, read)
	}
	if h := w.lossOf(write, last, read); h.restart != history.NoRestart {
		return h
	}
	return w.lossOf(write, write, read)
}

// lastingMisses returns a final read for each state that all servers have shown after the faults, and that lacks a write.
func (k *keyHistory) lastingMisses() (all []*history.Operation) {
	final := k.run.lastFinalReads(slices.DeleteFunc(k.readsAfter(nil), func(o *history.Operation) bool { return !o.Final }))
	for _, read := range final {
		isSame := func(o *history.Operation) bool { return o.HasAnswerOf(read) && k.lastChange(o) == k.lastChange(read) }
		agrees := map[string]bool{} // by server
		for _, o := range final {
			agrees[o.Server] = agrees[o.Server] || isSame(o)
		}
		if final[slices.IndexFunc(final, isSame)] != read || slices.Contains(slices.Collect(maps.Values(agrees)), false) {
			continue
		}
		if k.missedBy(read) != nil {
			all = append(all, read)
		}
	}
	return all
}

// missesOfOneServer returns the final reads at which a server still misses a write that others show, although it has shown later ones.
func (k *keyHistory) missesOfOneServer() (all []*history.Operation) {
	for _, last := range k.readsAfter(nil) {
		if !last.Final {
			continue
		}
		write := k.lastChange(last)
		if write == nil || last.Shows(write) {
			continue
		}
		there := slices.DeleteFunc(k.readsAfter(write), func(o *history.Operation) bool { return o.EndedAt != last.EndedAt || k.lastChange(o) != write })
		there = there[max(0, len(there)-ReadsOfALoss):]
		stays := len(there) == ReadsOfALoss && !slices.ContainsFunc(there, func(o *history.Operation) bool { return !o.HasAnswerOf(last) })
		if stays && k.returns(write, there[0]) && k.run.hasPassed(write, last) {
			all = append(all, last)
		}
	}
	return all
}

// hasPassed reports whether the server of a read has shown a later write before, on any key.
func (run *Keys) hasPassed(write, read *history.Operation) bool {
	later := map[string]bool{}
	for _, o := range run.History {
		later[o.Value] = o.Call > write.Return
		if o.IsRead() && o.EndedAt == read.EndedAt && o.Return < read.Call && slices.ContainsFunc(o.Values(), func(value string) bool { return later[value] }) {
			return true
		}
	}
	return false
}

// lastChange returns the write with the last answer before o began, or nil.
func (k *keyHistory) lastChange(o *history.Operation) (last *history.Operation) {
	for _, write := range k.changes {
		if write.Return < o.Call && (last == nil || write.Return > last.Return) {
			last = write
		}
	}
	return last
}

// lastSighting returns the last operation that has shown a write before a read missed it. That may be the write.
func (k *keyHistory) lastSighting(write, read *history.Operation) *history.Operation {
	if seen := k.sightingsOfUnanswered(write, read); len(seen) > 0 {
		return seen[len(seen)-1]
	} else if write == nil || read.Shows(write) {
		return write
	}
	for _, o := range slices.Backward(k.readsAfter(write)) {
		if o.Return < read.Call && o.Shows(write) {
			return o
		}
	}
	return write
}

// sightingsOfUnanswered is for a read that shows the last answered write. It returns the reads between them that show a write
// without an answer, which this read misses. Such a write counts from the time at which a client saw it.
func (k *keyHistory) sightingsOfUnanswered(write, read *history.Operation) []*history.Operation {
	if write == nil || !read.Shows(write) {
		return nil
	}
	return slices.DeleteFunc(k.readsAfter(write), func(o *history.Operation) bool {
		return o.Return > read.Call || !slices.ContainsFunc(o.Values(), func(value string) bool {
			writer := k.writers[value]
			return writer != nil && writer.Outcome != history.Answered && !read.Shows(writer)
		})
	})
}

// readsAfter returns the reads that began after the answer of an operation, or all if that is nil.
func (k *keyHistory) readsAfter(after *history.Operation) []*history.Operation {
	return slices.DeleteFunc(k.operations(), func(o *history.Operation) bool { return !o.IsRead() || after != nil && o.Call < after.Return })
}

// MissesAWrite is a quick test. It reports true only for a read that is certainly wrong.
func MissesAWrite(read *history.Operation, ops []*history.Operation) bool {
	var newest *history.Operation // of the acknowledged changes before the read
	var shownUntil int64          // no write that the read may show has taken effect later
	for _, o := range ops {
		if o.Key != read.Key || o.Written() == "" && o.Verb.Does != workplan.Deletes {
			continue
		}
		if read.Shows(o) {
			shownUntil = max(shownUntil, o.LatestEffect())
		}
		if o.Outcome == history.Answered && !o.Refused() && o.Return < read.Call {
			newest = o
		}
	}
	return newest != nil && !read.Shows(newest) && (read.Verb.Does == workplan.ReadsLog || shownUntil < newest.Call)
}

// lastFinalReads drops the reads of one key that later ones have repeated.
func (run *Keys) lastFinalReads(final []*history.Operation) []*history.Operation {
	isEarly := func(o *history.Operation) bool { return o.Began < run.rereadAt }
	if len(final) == 0 || isEarly(final[len(final)-1]) {
		return final
	}
	return slices.DeleteFunc(final, isEarly)
}
