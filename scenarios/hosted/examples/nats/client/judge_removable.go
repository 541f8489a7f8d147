package main

import (
	"math"
	"slices"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

// removable reports whether a stream may have removed a message by the end of an operation. In doubt it may.
func (l *ledger) removable(s *stored, by *simclient.Record) bool {
	return l.discardable(s, by) || l.consumed(s, by)
}

// discardable reports whether a request or a limit may have removed a message.
func (l *ledger) discardable(s *stored, by *simclient.Record) bool {
	for _, c := range l.changes {
		if c.is.covers(s.message) && c.Return > s.write.Call && !before(by, c.Record) {
			if later, _ := l.after(s, c.is.Subject); later >= int64(c.is.Keep) {
				return true
			}
		}
	}
	later, bytes := l.after(s, "")
	ofSubject, _ := l.after(s, s.Subject)
	return l.expired(s, by) || slices.ContainsFunc(l.policies, func(p policy) bool {
		p = l.binding(p)
		return p.Messages > 0 && later >= p.Messages || p.PerSubject > 0 && ofSubject >= p.PerSubject ||
			p.Bytes > 0 && bytes+sizeOf(s.write.is) > p.Bytes
	})
}

// binding returns a policy without the limits that cannot remove a message. A stream that discards new messages keeps the
// old ones, and a limit for each subject can keep a stream below its other limits. Neither holds while an update lowers them.
func (l *ledger) binding(p policy) policy {
	if l.updated {
		return p
	}
	if most := p.PerSubject * mostSubjects; p.DiscardNew {
		p.Messages, p.Bytes = 0, 0
	} else if most > 0 {
		if most <= p.Messages {
			p.Messages = 0
		}
		if most*sizeOf(write{Size: max(usualPadding, l.mostPadding)}) <= p.Bytes {
			p.Bytes = 0
		}
	}
	return p
}

// expired reports whether a message may have reached its TTL or a limit of age.
func (l *ledger) expired(s *stored, by *simclient.Record) bool {
	over := func(life time.Duration) bool { return life > 0 && by.Ended-s.write.Began > life-time.Second }
	if over(s.write.is.TTL) || slices.ContainsFunc(l.policies, func(p policy) bool { return over(p.Age) }) {
		return true
	}
	ages := s.write.is.TTL > 0 || slices.ContainsFunc(l.policies, func(p policy) bool { return p.Age > 0 })
	return ages && l.agesApart()
}

// clocksApart reports whether the servers may disagree on the time. A machine's clock lags after it was suspended.
func clocksApart(faults []string) bool {
	return slices.Contains(faults, "clock") || slices.Contains(faults, "suspend")
}

// agesApart reports whether the replicas may disagree on the age of a message, and names that exemption. The leader
// stamps a message, and each replica compares the stamp with its own clock.
func (l *ledger) agesApart() bool {
	apart := clocksApart(l.faults) && slices.ContainsFunc(l.policies, func(p policy) bool { return p.Age > 0 || p.TTLs })
	if apart {
		l.verdict.leaveOut("a limit of age, after a fault of a clock")
	}
	return apart
}

// covers reports whether a change removes a message, if that is there.
func (c change) covers(m message) bool {
	return c.Does == deletesMessage && c.Seq == m.Seq || c.Does == purges && matches(c.Subject, m.Subject) && (c.Seq == 0 || m.Seq < c.Seq)
}

// sizeOf returns the bytes that a message takes at most, with its subject and headers.
func sizeOf(w write) int64 { return int64(w.Size) + 250 }

// after returns how many messages of a subject may follow a message, and their bytes. A write without a known
// sequence counts as long as there is a sequence without a known message.
func (l *ledger) after(s *stored, filter string) (count, bytes int64) {
	free := int64(math.MaxInt32)
	for _, r := range l.reads {
		if r.is.Leader != nil {
			free = int64(max(r.is.Leader.Last, l.stored[len(l.stored)-1].Seq) - s.Seq)
		}
	}
	for _, o := range l.stored {
		if o.Seq <= s.Seq {
			continue
		}
		if free--; matches(filter, o.Subject) {
			count, bytes = count+1, bytes+sizeOf(o.write.is)
		}
	}
	var open int64
	for _, w := range l.writes {
		if free > 0 && w.is.Seq == 0 && !w.is.Refused && matches(filter, w.is.Subject) && w.Return > s.write.Call {
			open, bytes = open+1, bytes+sizeOf(w.is)
		}
	}
	return count + min(open, free), bytes
}

// consumed reports whether the retention may have removed a message. A work queue keeps it until it is acknowledged. A
// stream with interest keeps it while a consumer from before the message has not acknowledged it.
func (l *ledger) consumed(s *stored, by *simclient.Record) bool {
	switch l.policies[0].Retention {
	case workQueue:
		return slices.ContainsFunc(l.deliveries, func(d event[delivery]) bool { return d.is.Seq == s.Seq && d.is.Acked && !before(by, d.Record) })
	case interest:
		return !slices.ContainsFunc(l.changes, func(c event[change]) bool {
			return c.is.Does == addsConsumer && c.is.Done && before(c.Record, s.write.Record) &&
				l.first(deletesConsumer, c.is.Consumer) == nil && l.owes(c, s, by)
		})
	}
	return false
}
