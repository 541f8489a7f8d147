package main

import (
	"fmt"
	"slices"
)

func (r reading) has(seq uint64) bool {
	return slices.ContainsFunc(r.Messages, func(m message) bool { return m.Seq == seq })
}

func matches(filter, subject string) bool { return filter == "" || filter == subject }

// checkLoss checks that a replica lacks only messages that it may have removed. A replica may lag. So during the faults,
// only a gap before the last message of a reading counts. After them, all messages count.
func (l *ledger) checkLoss() {
	for _, final := range []bool{true, false} {
		for _, r := range l.reads {
			if (r.is.Leader != nil) == final {
				l.checkGaps(r)
			}
		}
	}
}

func (l *ledger) checkGaps(r event[reading]) {
	final := r.is.Leader != nil
	if deletion := l.first(deletes, ""); !final && deletion != nil && !before(r.Record, deletion.Record) {
		return
	}
	for _, s := range l.stored {
		due := r.is.From <= s.Seq && s.Seq <= r.is.To || final && before(s.told, r.Record)
		if !due || !matches(r.is.Subject, s.Subject) || r.is.has(s.Seq) || l.removable(s, r.Record) {
			continue
		}
		if !final && l.struck("read-error") {
			l.verdict.leaveOut("a gap in a reading while a disk may have refused reads")
			return
		}
		if slices.ContainsFunc(l.reads, func(o event[reading]) bool { return before(r.Record, o.Record) && o.is.has(s.Seq) && !final }) {
			l.breaks("reading-skips-message", fmt.Sprintf("a reading lacks %v, which a later one has", s.message), r.Record, s.told)
		} else if slices.ContainsFunc(l.reads, func(o event[reading]) bool { return o.is.Leader != nil && o.is.has(s.Seq) }) {
			l.breaks("replica-lost-message", fmt.Sprintf("the replica on %s lacks %v, which another one has", r.Server, s.message), r.Record, s.told)
		} else {
			l.breaks("message-lost", fmt.Sprintf("it lacks %v", s.message), r.Record, s.told)
		}
		return
	}
}

// checkReplicas checks that all replicas answer and are equal after the faults, and that one replica does not go back.
func (l *ledger) checkReplicas() {
	for _, e := range l.endings {
		switch e.is.Is {
		case unequal:
			if !l.agesApart() {
				l.breaks("replicas-differ", e.is.Detail, e.Record)
			}
		case miscounted, consumerMiscounted, wrongLast, overdue, unremoved:
			l.breaks(string(e.is.Is), e.is.Detail, e.Record)
		case unread:
			l.verdict.leaveOut("a replica that is current, and takes no direct gets")
		case uneven:
			l.verdict.leaveOut("whether all replicas remove the messages that are consumed")
		case unserved:
			l.breaks("replica-stuck", fmt.Sprintf("a replica does not answer for %v after the faults: %s", patience, e.is.Detail), e.Record)
		}
	}
	for i, b := range l.reads {
		for _, a := range l.reads[:i] {
			if a.is.Leader != nil && b.is.Leader != nil && *a.is.Leader == *b.is.Leader && !slices.Equal(l.unconsumed(a, b), l.unconsumed(b, b)) {
				l.breaks("replicas-differ", fmt.Sprintf("%s and %s have different messages after the faults", a.Server, b.Server), b.Record, a.Record)
			}
			if a.is.Replica == b.is.Replica && a.is.To > b.is.To && a.is.Last && b.is.Last && before(a.Record, b.Record) {
				l.checkStepBack(a, b)
			}
		}
	}
}

// unconsumed returns the messages of a reading that cannot have been consumed or have expired by the end of another one.
// Each replica removes those in its own time.
func (l *ledger) unconsumed(r, by event[reading]) (kept []message) {
	for _, s := range l.stored {
		if r.is.has(s.Seq) && !l.consumed(s, by.Record) && !l.expired(s, by.Record) {
			kept = append(kept, s.message)
		}
	}
	return kept
}

// checkStepBack judges two readings from one process, of which the later one ends earlier.
func (l *ledger) checkStepBack(a, b event[reading]) {
	at := slices.IndexFunc(l.stored, func(s *stored) bool { return s.Seq == a.is.To })
	if at < 0 || !matches(b.is.Subject, l.stored[at].Subject) || l.first(deletes, "") != nil || l.struck("read-error") {
		return
	}
	// A bucket removes a value only for a later one.
	if s := l.stored[at]; l.policies[0].Bucket || !l.removable(s, b.Record) {
		l.breaks("reads-go-back", fmt.Sprintf("%s has returned %v, and later ends at sequence %d", b.Server, s.message, b.is.To), b.Record, a.Record)
	}
}

// checkRemovals checks that messages stay away after a confirmed purge or deletion. Of those that were stored before
// it, a replica may have only as many as a purge was to keep. The purge of a key keeps only its own marker.
func (l *ledger) checkRemovals() {
	for _, c := range l.changes {
		for _, r := range l.reads {
			if !c.is.Done || r.is.Leader == nil {
				continue
			}
			keep := c.is.Keep
			if l.policies[0].Bucket {
				keep = 0
			}
			var left []*stored
			for _, s := range l.stored {
				if c.is.covers(s.message) && before(s.told, c.Record) && r.is.has(s.Seq) {
					left = append(left, s)
				}
			}
			if uint64(len(left)) > keep {
				l.breaks("removed-message-returned", fmt.Sprintf("%s has %v after a %s", r.Server, left[0].message, c.is.Does), r.Record, c.Record)
			}
		}
	}
}
