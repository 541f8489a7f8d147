package main

import (
	"fmt"
	"slices"

	"raftsim/scenarios/hosted/simclient"
)

// checkConsumers checks the deliveries of the durable consumers.
func (l *ledger) checkConsumers() {
	for i, d := range l.deliveries {
		added := l.first(addsConsumer, d.is.Consumer)
		switch {
		case added == nil:
			continue
		case d.is.Seq < added.is.Seq:
			l.breaks("start-ignored", fmt.Sprintf("its consumer %s starts at %d, and delivers %v", d.is.Consumer, added.is.Seq, d.is.message), d.Record, added.Record)
		case !added.is.wants(d.is.message):
			l.breaks("filter-ignored", fmt.Sprintf("its consumer %s for %s delivers a message of %s", d.is.Consumer, added.is.Subject, d.is.Subject), d.Record, added.Record)
		case added.is.MostDeliveries > 0 && d.is.Repeats >= added.is.MostDeliveries:
			l.breaks("max-deliver-ignored", fmt.Sprintf("its consumer %s delivers %v %d times", d.is.Consumer, d.is.message, d.is.Repeats+1), d.Record, added.Record)
		}
		for _, a := range l.deliveries[:i] {
			covered := a.is.message == d.is.message || added.is.AckAll && a.is.Seq > d.is.Seq
			if a.is.Confirmed && a.is.Consumer == d.is.Consumer && covered && before(a.Record, d.Record) {
				l.breaks("delivered-after-confirmed-ack", fmt.Sprintf("its consumer %s delivers %v again", d.is.Consumer, d.is.message), d.Record, a.Record)
			}
		}
	}
	for _, e := range l.endings {
		if e.is.Is == drained && l.first(deletes, "") == nil && l.first(deletesConsumer, e.is.Consumer) == nil {
			l.checkDrained(e)
		}
	}
}

// checkDrained checks delivery at least once: a consumer with nothing left to deliver has an acknowledgement for each message.
func (l *ledger) checkDrained(e event[ending]) {
	added := l.first(addsConsumer, e.is.Consumer)
	for _, s := range l.stored {
		if before(s.told, e.Record) && l.owes(*added, s, e.Record) && !l.removable(s, e.Record) {
			l.breaks("message-not-delivered", fmt.Sprintf("its consumer %s has nothing left to deliver, and no client has acknowledged %v", e.is.Consumer, s.message), e.Record, s.told, added.Record)
			return
		}
	}
}

// wants reports whether a message fits the filters and the start of a new consumer.
func (c change) wants(m message) bool {
	return (matches(c.Subject, m.Subject) || c.Also == m.Subject) && m.Seq >= c.Seq
}

// owes reports whether a consumer must still deliver a message at the end of an operation. One with a limit of deliveries
// owes nothing, because they may all have been lost.
func (l *ledger) owes(added event[change], s *stored, by *simclient.Record) bool {
	terms := added.is
	isNew := terms.Done && before(added.Record, s.write.Record)
	if !terms.wants(s.message) || terms.MostDeliveries > 0 || terms.FromEnd && !isNew {
		return false
	}
	return !slices.ContainsFunc(l.deliveries, func(d event[delivery]) bool {
		covers := d.is.Seq == s.Seq || terms.AckAll && d.is.Seq > s.Seq
		return covers && d.is.Acked && d.is.Consumer == terms.Consumer && !before(by, d.Record)
	})
}
