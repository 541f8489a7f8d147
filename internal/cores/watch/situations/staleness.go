package situations

import (
	"time"

	"raftsim/internal/run/counters"
)

// AddAnswer counts an answer that was read from the state after index.
func (t *Tracker) AddAnswer(b *counters.Behind, index uint64) {
	t.addAnswerWhen(b, index, min(t.Checker.LedgerEnd(), uint64(len(t.commitTimes))))
}

// addAnswerWhen is AddAnswer with everything up to end committed.
func (t *Tracker) addAnswerWhen(b *counters.Behind, index, end uint64) {
	b.Answers++
	if index >= end {
		return
	}
	b.Late++
	b.Entries += end - index
	b.Micros += uint64(t.Run.Now().Sub(t.commitTimes[index]) / time.Microsecond)
}

// RecordCommitTimes records that the entries up to end are known to be committed now.
func (t *Tracker) RecordCommitTimes(end uint64) {
	for uint64(len(t.commitTimes)) < end {
		t.commitTimes = append(t.commitTimes, t.Run.Now())
	}
}
