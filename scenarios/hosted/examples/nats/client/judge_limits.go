package main

import (
	"fmt"
	"slices"
)

// checkLimits checks that a replica keeps within the limits of a policy that it may have. It has held all messages of a
// reading at once, because it had the last one before the client asked for the others.
func (l *ledger) checkLimits() {
	for _, r := range l.reads {
		direct := r.is.Leader != nil || r.is.Last // a consumer collects its messages over time
		fits := func(p policy) bool { return l.within(p, r.is) }
		// If a stream discards new messages, only its leader checks the limits. A follower may remove messages later than it.
		lags := func(p policy) bool {
			return p.DiscardNew && p.Replicas > 1 && l.within(p, reading{Messages: l.unconsumed(r, r)})
		}
		switch {
		case !direct || slices.ContainsFunc(l.policies, fits):
		case slices.ContainsFunc(l.policies, lags):
			l.verdict.leaveOut("a replica above its limits, with messages that its leader may have removed")
		default:
			l.breaks("limit-exceeded", fmt.Sprintf("%s holds %v, which exceeds %+v", r.Server, countSubjects(r.is.Messages), l.policies), r.Record)
		}
	}
}

func (l *ledger) within(p policy, r reading) bool {
	var bytes, perSubject int64
	counts := countSubjects(r.Messages)
	for _, s := range l.stored {
		if r.has(s.Seq) {
			bytes += int64(len(s.Subject) + s.write.is.Size)
			perSubject = max(perSubject, int64(counts[s.Subject]))
		}
	}
	keeps := func(has, limit int64) bool { return limit == 0 || has <= limit }
	return keeps(int64(len(r.Messages)), p.Messages) && keeps(bytes, p.Bytes) && keeps(perSubject, p.PerSubject)
}
