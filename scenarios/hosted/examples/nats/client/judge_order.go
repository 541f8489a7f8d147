package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/scenarios/hosted/simclient"
)

// stored is a message whose sequence a server has told.
type stored struct {
	message
	told  *simclient.Record // the first operation that was told
	write event[write]      // the first attempt to publish it; for a marker, the first one of its key
}

func (m message) String() string { return fmt.Sprintf("%s at sequence %d", m.Value, m.Seq) }

// placeMessages collects the sequences from all acknowledgements, readings and deliveries. It checks that a stream
// has one order: a sequence has one message, and a message has one sequence.
func (l *ledger) placeMessages() {
	var told []event[message]
	attempts := map[string][]event[write]{} // by subject and value
	for _, w := range l.writes {
		key := w.is.Subject + " " + w.is.Value
		if attempts[key] = append(attempts[key], w); w.is.Seq > 0 {
			told = append(told, event[message]{w.is.message, w.Record})
		}
	}
	for _, r := range l.reads {
		for _, m := range r.is.Messages {
			told = append(told, event[message]{m, r.Record})
		}
	}
	for _, d := range l.deliveries {
		told = append(told, event[message]{d.is.message, d.Record})
	}
	slices.SortStableFunc(told, func(a, b event[message]) int { return cmp.Compare(a.Ended, b.Ended) })

	bySeq, byValue := map[uint64]*stored{}, map[string]*stored{}
	for _, t := range told {
		m, tries := t.is, attempts[t.is.Subject+" "+t.is.Value]
		if other := bySeq[m.Seq]; other != nil {
			if other.message != m {
				l.breaks("two-messages-at-one-sequence", fmt.Sprintf("sequence %d was %s, and is now %s", m.Seq, other.Value, m.Value), t.Record, other.told)
			}
			continue
		}
		if len(tries) == 0 {
			if operation, _, _ := strings.Cut(m.Value, "."); !slices.Contains(l.unreported, operation) {
				l.breaks("message-invented", fmt.Sprintf("no client has published %q to %s, which is at sequence %d", m.Value, m.Subject, m.Seq), t.Record)
			}
			continue
		}
		s := &stored{m, t.Record, tries[0]}
		if !slices.ContainsFunc(tries, func(w event[write]) bool { return !w.is.Refused }) {
			l.breaks("refused-message-stored", fmt.Sprintf("it has %v, which it had refused", m), t.Record, tries[0].Record)
		}
		bySeq[m.Seq], l.stored = s, append(l.stored, s)
	}
	slices.SortFunc(l.stored, func(a, b *stored) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, s := range l.stored {
		if earlier := byValue[s.Value]; earlier != nil && s.Value != marker {
			l.checkCopy(earlier, s, attempts[s.Subject+" "+s.Value])
		}
		byValue[s.Value] = s
	}
	l.checkBatches(bySeq, byValue)
}

// checkCopy judges a value that is at two sequences.
func (l *ledger) checkCopy(a, b *stored, tries []event[write]) {
	window := duplicateWindow
	for _, p := range l.policies {
		window = min(window, cmp.Or(p.Age, window))
	}
	text := fmt.Sprintf("%s is at the sequences %d and %d", a.Value, a.Seq, b.Seq)
	switch {
	case len(tries) == 1:
		l.breaks("message-stored-twice", text+", and was sent once", b.told, a.told, tries[0].Record)
	case max(a.told.Ended, b.told.Ended)-tries[0].Began >= window:
	case clocksApart(l.faults):
		l.verdict.leaveOut("a duplicate after a fault of a clock")
	case l.removable(a, b.told):
		l.breaks("duplicate-of-removed-message", text+", with one id and within the window; the first copy may have been removed", b.told, a.told, tries[0].Record)
	default:
		l.breaks("duplicate-within-window", text+", with one id and within the window", b.told, a.told, tries[0].Record)
	}
}

// checkBatches checks that the messages of an atomic batch follow each other. If one of them is stored, all are,
// so it adds the others to those that the stream must keep.
func (l *ledger) checkBatches(bySeq map[uint64]*stored, byValue map[string]*stored) {
	for _, s := range slices.Clone(l.stored) {
		if s.write.is.Batch == 0 {
			continue
		}
		for _, w := range l.writes {
			if w.Record != s.write.Record {
				continue
			}
			m := message{s.Seq + uint64(w.is.Batch) - uint64(s.write.is.Batch), w.is.Subject, w.is.Value}
			if other := cmp.Or(bySeq[m.Seq], byValue[m.Value]); other == nil {
				bySeq[m.Seq] = &stored{m, s.told, w}
				l.stored = append(l.stored, bySeq[m.Seq])
			} else if other.message != m {
				l.breaks("batch-torn", fmt.Sprintf("its batch puts %v, but it has %v", m, other.message), other.told, s.told, w.Record)
			}
		}
	}
	slices.SortFunc(l.stored, func(a, b *stored) int { return cmp.Compare(a.Seq, b.Seq) })
}

// checkOrder checks that publishing is linearizable: a message comes after all that were stored before it was sent.
func (l *ledger) checkOrder() {
	var earliest *stored // of those with a higher sequence
	for _, s := range slices.Backward(l.stored) {
		if earliest != nil && before(earliest.told, s.write.Record) {
			l.breaks("publish-order", fmt.Sprintf("it has %v, which was sent after %v was stored", s.message, earliest.message), s.told, earliest.told, s.write.Record)
		}
		if earliest == nil || s.told.Ended < earliest.told.Ended {
			earliest = s
		}
	}
}

// checkConditions checks that no message is stored against its condition.
func (l *ledger) checkConditions() {
	promise := "expected-sequence-ignored"
	if l.policies[0].Bucket {
		promise = "compare-and-set"
	}
	last := map[string]*stored{} // by subject
	for _, s := range l.stored {
		wants, prior := s.write.is.If, last[s.Subject]
		switch last[s.Subject] = s; {
		case wants == nil:
		case !wants.PerSubject:
			if s.Seq != wants.Last+1 {
				l.breaks(promise, fmt.Sprintf("it has %v, which expected the last sequence %d", s.message, wants.Last), s.told, s.write.Record)
			}
		case prior == nil:
		case wants.Absent:
			if prior.Value != marker && !l.mayBeDeleted(prior, s) {
				l.breaks(promise, fmt.Sprintf("it has %v, which was to create a key that had %v", s.message, prior.message), s.told, prior.told)
			}
		case prior.Seq > wants.Last && (l.policies[0].Bucket || !l.removable(prior, s.told)):
			l.breaks(promise, fmt.Sprintf("it has %v, which expected the sequence %d for its subject, after %v", s.message, wants.Last, prior.message), s.told, prior.told)
		}
	}
}

// mayBeDeleted reports whether a client may have deleted a key between two of its values.
func (l *ledger) mayBeDeleted(a, b *stored) bool {
	return b.Seq > a.Seq+1 && slices.ContainsFunc(l.writes, func(w event[write]) bool {
		return w.is.Value == marker && w.is.Subject == a.Subject && w.Return > a.write.Call && !before(b.told, w.Record)
	})
}
