package workload

// A read that misses a write has met an old state, or the write is lost. Only the later reads can tell.

import (
	"cmp"
	"maps"
	"slices"
)

// readsOfALoss is the number of reads in a row that are too many to be old by chance. Half of them are enough in
// a run without old reads.
const readsOfALoss = 6

// missOf names an answer that is only wrong because reads must not be old. It can be that of a cas which
// contradicts an earlier read.
func (k *keyHistory) missOf(o *operation) harm {
	w, write := k.run, k.lastChange(o)
	h := harm{kind: missedWrite, verb: w.plan.verbs[w.plan.final[0]].name}
	if o.whole != nil {
		h.verb, h.unlisted = o.Name, o.whole.is(Scan) && o.seen == ""
	}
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
	} else if o.seen == "" && k.blamesFailedDelete(write, o) {
		h.kind = droppedDelete
		return h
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

// blamesFailedDelete reports whether a delete without effect is the best reason why a read finds no value after a write.
// The delete must lie where the value went away. After a restart, a loss is a better reason, unless the run has shown
// that failed writes take effect.
func (k *keyHistory) blamesFailedDelete(write, read *operation) bool {
	if !k.hasFailedDelete(k.run.aroundRemoval(write, read)) {
		return false
	}
	return k.run.restartBetween(write, read) == noRestart || showsFailedWrite(k.run.history)
}

// aroundRemoval is for a read that finds no value after a write. It returns the last operation before the read at which
// the key had any value, and the first read after that which found none.
func (run *runState) aroundRemoval(write, read *operation) (before, after *operation) {
	reads := slices.DeleteFunc(slices.Clone(run.history), func(o *operation) bool { return o.Key != read.Key || !o.isRead() })
	before, after = write, read
	for _, o := range reads {
		if o.seen != "" && o.call > before.call && o.ret < read.call {
			before = o
		}
	}
	for _, o := range reads {
		if o.seen == "" && o.call > max(before.ret, write.ret) && o.ret < after.ret {
			after = o
		}
	}
	return before, after
}

// showsFailedWrite reports whether a read has the value of a write that had no effect, as its client says.
func showsFailedWrite(history []*operation) bool {
	writes := map[string]*operation{} // by value
	for _, o := range history {
		if o.outcome == failed && o.written() != "" {
			writes[o.Value] = o
		}
	}
	return slices.ContainsFunc(history, func(o *operation) bool {
		write, hasFailed := writes[o.seen]
		canSeeWrite := hasFailed && write.Key == o.Key && write.call < o.ret
		return o.isRead() && canSeeWrite
	})
}

// hasFailedDelete reports whether a delete without effect lies between a write and a read.
func (k *keyHistory) hasFailedDelete(write, read *operation) bool {
	return slices.ContainsFunc(k.operations(), func(o *operation) bool {
		return o.verb.does == deletes && o.outcome == failed && o.ret > write.call && o.call < read.ret
	})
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
