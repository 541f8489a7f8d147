package workload

// A read that misses a write has met an old state, or the write is lost. Only the later reads can tell.

import (
	"cmp"
	"maps"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
)

// readsOfALoss is the number of reads in a row that are too many to be old by chance. Half of them are enough in
// a run without old reads.
const readsOfALoss = 6

// missOf names an answer that is only wrong because reads must not be old. It can be that of a cas which
// contradicts an earlier read.
func (k *keyHistory) missOf(o *operation) harm {
	h := k.kindOfMiss(o)
	h.cameBack = k.showsDeleted(o)
	return h
}

// showsDeleted reports whether a read has a value from before a delete, and no later change has a response.
func (k *keyHistory) showsDeleted(read *operation) bool {
	last := k.lastChange(read)
	if !read.isRead() || last == nil || last.verb.does != deletes || k.writers[read.seen] == nil {
		return false
	}
	isAcknowledged := !slices.ContainsFunc(k.run.history, func(o *operation) bool { return o.call == last.call && o.outcome != answered })
	return isAcknowledged && k.certainAt[read.seen] < last.call
}

// headlineOf returns the headline of a wrong answer that has got the name of a harm. A server that only lags has not brought a
// key back, and has shown no later write.
func (k *keyHistory) headlineOf(a wrongAnswer, named harm, v checker.Violation) string {
	read := k.run.history[a.at]
	if a.harm.cameBack && (named.kind != oldValue || k.run.hasPassed(k.lastChange(read), read)) {
		return names.DeletedKey
	}
	return v.Parts.Headline
}

func (k *keyHistory) kindOfMiss(o *operation) harm {
	w, write := k.run, k.lastChange(o)
	h := w.harmOfRead(missedWrite, o)
	if !o.isRead() || write == nil {
		return w.between(h, write, o)
	}
	repeats := func(last *operation) bool { return last.hasAnswerOf(o) && k.lastChange(last) == write }
	if slices.ContainsFunc(k.lacking, func(last *operation) bool { return last.endedAt == o.endedAt && repeats(last) }) {
		return harm{kind: lackingWrite}
	} else if !o.shows(write) && k.returns(write, o) {
		h.kind = oldValue
		return h
	} else if loss, isLost := k.lost[write.Value]; isLost {
		return loss
	}
	since := k.lastSighting(write, o)
	same := slices.DeleteFunc(k.readsAfter(since), func(other *operation) bool { return !other.hasAnswerOf(o) })
	first := slices.MinFunc(append(same, o), byAnswer)
	h = w.between(h, since, first)
	if !slices.ContainsFunc(k.lasting, repeats) {
		return h
	}
	if h.restart == noRestart && len(same) < readsOfALoss {
		if since == write && len(same) >= readsOfALoss/2 { // no read has ever shown the write
			h.kind = missedAtLast
		}
		return h
	}
	return k.lossBefore(first)
}

// harmOfRead returns a harm with the verb of the model's read, or with that of the scan or transaction that o is a part of.
func (run *runState) harmOfRead(kind harmKind, o *operation) harm {
	if o.whole != nil {
		return harm{kind: kind, verb: o.Name, unlisted: o.whole.is(Scan) && o.seen == ""}
	}
	return harm{kind: kind, verb: run.plan.verbs[run.plan.final[0]].name}
}

// lossBefore names the loss that a read shows. Another server can show the write after the restart that dooms it.
func (k *keyHistory) lossBefore(read *operation) harm {
	w, write := k.run, k.lastChange(read)
	var last *operation
	if seen := k.sightingsOfUnanswered(write, read); len(seen) > 0 {
		write, last = seen[0], seen[len(seen)-1]
	} else {
		last = k.lastSighting(write, read)
	}
	if h := w.lossOf(write, last, read); h.restart != noRestart {
		return h
	}
	return w.lossOf(write, write, read)
}

// lastingMisses returns a final read for each state that all servers have shown after the faults, and that lacks a write.
func (k *keyHistory) lastingMisses() (all []*operation) {
	final := k.run.lastFinalReads(slices.DeleteFunc(k.readsAfter(nil), func(o *operation) bool { return !o.Final }))
	for _, read := range final {
		isSame := func(o *operation) bool { return o.hasAnswerOf(read) && k.lastChange(o) == k.lastChange(read) }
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
func (k *keyHistory) missesOfOneServer() (all []*operation) {
	for _, last := range k.readsAfter(nil) {
		if !last.Final {
			continue
		}
		write := k.lastChange(last)
		if write == nil || last.shows(write) {
			continue
		}
		there := slices.DeleteFunc(k.readsAfter(write), func(o *operation) bool { return o.endedAt != last.endedAt || k.lastChange(o) != write })
		there = there[max(0, len(there)-readsOfALoss):]
		stays := len(there) == readsOfALoss && !slices.ContainsFunc(there, func(o *operation) bool { return !o.hasAnswerOf(last) })
		if stays && k.returns(write, there[0]) && k.run.hasPassed(write, last) {
			all = append(all, last)
		}
	}
	return all
}

// hasPassed reports whether the server of a read has shown a later write before, on any key.
func (run *runState) hasPassed(write, read *operation) bool {
	later := map[string]bool{}
	for _, o := range run.history {
		later[o.Value] = o.call > write.ret
		if o.isRead() && o.endedAt == read.endedAt && o.ret < read.call && slices.ContainsFunc(o.values(), func(value string) bool { return later[value] }) {
			return true
		}
	}
	return false
}

// lastChange returns the write with the last answer before o began, or nil.
func (k *keyHistory) lastChange(o *operation) (last *operation) {
	for _, write := range k.changes {
		if write.ret < o.call && (last == nil || write.ret > last.ret) {
			last = write
		}
	}
	return last
}

// lastSighting returns the last operation that has shown a write before a read missed it. That may be the write.
func (k *keyHistory) lastSighting(write, read *operation) *operation {
	if seen := k.sightingsOfUnanswered(write, read); len(seen) > 0 {
		return seen[len(seen)-1]
	} else if write == nil || read.shows(write) {
		return write
	}
	for _, o := range slices.Backward(k.readsAfter(write)) {
		if o.ret < read.call && o.shows(write) {
			return o
		}
	}
	return write
}

// sightingsOfUnanswered is for a read that shows the last answered write. It returns the reads between them that show a write
// without an answer, which this read misses. Such a write counts from the time at which a client saw it.
func (k *keyHistory) sightingsOfUnanswered(write, read *operation) []*operation {
	if write == nil || !read.shows(write) {
		return nil
	}
	return slices.DeleteFunc(k.readsAfter(write), func(o *operation) bool {
		return o.ret > read.call || !slices.ContainsFunc(o.values(), func(value string) bool {
			writer := k.writers[value]
			return writer != nil && writer.outcome != answered && !read.shows(writer)
		})
	})
}

// readsAfter returns the reads that began after the answer of an operation, or all if that is nil.
func (k *keyHistory) readsAfter(after *operation) []*operation {
	return slices.DeleteFunc(k.operations(), func(o *operation) bool { return !o.isRead() || after != nil && o.call < after.ret })
}

func byAnswer(a, b *operation) int { return cmp.Compare(a.ret, b.ret) }

// values returns the values that a read shows.
func (o *operation) values() []string {
	if o.seen != "" {
		return []string{o.seen}
	}
	return o.list
}

func (o *operation) shows(write *operation) bool {
	return slices.Contains(o.values(), write.Value) || write.verb.does == deletes && o.seen == ""
}

func (o *operation) hasAnswerOf(other *operation) bool {
	return o.seen == other.seen && slices.Equal(o.list, other.list)
}
