package watch

import (
	"time"

	"raftsim/internal/run/counters"
	"raftsim/sim"
)

// addAnswer counts an answer that was read from the state after index.
func (w *Watcher) addAnswer(b *counters.Behind, index uint64) {
	w.addAnswerWhen(b, index, min(w.judges.LedgerEnd(), uint64(len(w.commitTimes))))
}

// addAnswerWhen is addAnswer with everything up to end committed.
func (w *Watcher) addAnswerWhen(b *counters.Behind, index, end uint64) {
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
