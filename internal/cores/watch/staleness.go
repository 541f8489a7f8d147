package watch

import (
	"time"

	"raftsim/sim"
)

// Behind says how old the answers to reads were that need not see the newest state. No judge
// uses it: these reads are judged by index.
type Behind struct {
	Answers uint64
	Late    uint64 // answers that lacked a committed entry
	Entries uint64 // sum of the entries that they lacked
	// Sum of the times since the first lacking entry was committed, in microseconds of virtual
	// time.
	Micros uint64
}

// addAnswer counts an answer that was read from the state after index.
func (b *Behind) addAnswer(w *Watcher, index uint64) {
	b.addAnswerWhen(w, index, min(w.judges.LedgerEnd(), uint64(len(w.commitTimes))))
}

// addAnswerWhen is addAnswer with everything up to end committed.
func (b *Behind) addAnswerWhen(w *Watcher, index, end uint64) {
	b.Answers++
	if index >= end {
		return
	}
	b.Late++
	b.Entries += end - index
	b.Micros += uint64(w.run.Now().Sub(w.commitTimes[index]) / time.Microsecond)
}

// recordCommitTimes records that the entries up to end are known to be committed now.
func (w *Watcher) recordCommitTimes(end uint64) {
	for uint64(len(w.commitTimes)) < end {
		w.commitTimes = append(w.commitTimes, w.run.Now())
	}
}

// commitTimes holds the times at which entries were committed. Index 1 comes first.
type commitTimes []sim.Time
