package main

import (
	"fmt"
	"slices"
)

// checkConsumers checks the deliveries of the durable consumers.
func (l *ledger) checkConsumers() {
	for i, d := range l.deliveries {
		if added := l.first(addsConsumer, d.is.Consumer); added != nil && !matches(added.is.Subject, d.is.Subject) {
			l.breaks("filter-ignored", fmt.Sprintf("its consumer %s for %s delivers a message of %s", d.is.Consumer, added.is.Subject, d.is.Subject), d.Record, added.Record)
		}
		for _, a := range l.deliveries[:i] {
			if a.is.Confirmed && a.is.Consumer == d.is.Consumer && a.is.message == d.is.message && before(a.Record, d.Record) {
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
		acked := func(d event[delivery]) bool { return d.is.Consumer == e.is.Consumer && d.is.Seq == s.Seq && d.is.Acked }
		if before(s.told, e.Record) && matches(added.is.Subject, s.Subject) && !slices.ContainsFunc(l.deliveries, acked) && !l.removable(s, e.Record) {
			l.breaks("message-not-delivered", fmt.Sprintf("its consumer %s has nothing left to deliver, and no client has acknowledged %v", e.is.Consumer, s.message), e.Record, s.told, added.Record)
			return
		}
	}
}
