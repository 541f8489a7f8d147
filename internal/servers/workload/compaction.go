package workload

// A server may compact by itself, so no refusal of a position is certainly wrong. But a server that refuses even its newest
// position escapes the check of its events.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// judgeRefusals makes such a run inconclusive.
func (ch *watchCheck) judgeRefusals(scopes []string) {
	isConfused := map[string]bool{} // by scope
	for _, scope := range scopes {
		isConfused[scope] = ch.positions.doubtsIn(scope, nil) != nil
	}
	for _, s := range ch.streams {
		if !s.compacted {
			continue
		}
		wanted, earlier := max(s.From, s.last+1), ch.history[:s.operationsAtEnd]
		newest := ch.firstAtNewestPosition(s.Key, earlier)
		lowest := wanted
		if isConfused[""] || isConfused[s.Key] { // after a counter went back, any compaction can be above its newest position
			lowest = 0
		}
		if newest == nil || slices.ContainsFunc(earlier, func(o *operation) bool { return o.mayCompact(lowest, newest) }) {
			continue
		}
		serverHasIt := newest.ret < s.by.call && (s.by.Final || newest.endedAt == s.by.endedAt)
		isUndisturbed := newest.faultsAtCall == s.faultsAtEnd && ch.restartBetween(newest, s.by) == noRestart
		mayBeOld := wanted < *newest.results.Position || ch.writesLackPositions() && hasWriteAfter(newest, earlier)
		if mayBeOld || !serverHasIt || !isUndisturbed {
			ch.compactsItself = true
			continue
		}
		ch.unchecked = cmp.Or(ch.unchecked, fmt.Sprintf("%s was refused at the newest position, which no client has compacted: %.200q. "+
			"Correct the server or the key compacted, or let the server keep more events", s.name(), s.end))
	}
}

// hasWriteAfter reports whether one of some operations may have changed a key after the write whose position a response names.
func hasWriteAfter(named *operation, ops []*operation) bool {
	write := named
	if at := slices.IndexFunc(ops, func(o *operation) bool { return slices.Contains(o.writtenValues(), named.seen) }); at >= 0 {
		write = ops[at]
	}
	return slices.ContainsFunc(ops, func(o *operation) bool {
		changes := o.verb.does == deletes || o.written() != "" || len(o.lastWrites()) > 0
		return changes && o != write && o.outcome != failed && write.call < o.latestEffect()
	})
}

// firstAtNewestPosition returns the first operation that names the highest position of a key's counter, or nil.
func (ch *watchCheck) firstAtNewestPosition(key string, ops []*operation) (first *operation) {
	for _, o := range ops {
		sharesCounter := !o.is(Next) && (ch.plan.positions == ofStore || slices.Contains(o.writtenKeys(), key))
		if o.outcome != answered || o.results.Position == nil || !sharesCounter {
			continue
		}
		if first == nil || *o.results.Position > *first.results.Position {
			first = o
		}
	}
	return first
}

// mayCompact reports whether an operation can have removed a position. Any unjudged one may be a compaction.
func (o *operation) mayCompact(position uint64, newest *operation) bool {
	switch {
	case o.verb.does != unjudged, o.verb.optional, o.outcome == failed:
		return false
	case strings.Contains(o.details, RecentPosition+"="):
		return position <= o.sentPosition()
	}
	return position < *newest.results.Position || newest.call < o.latestEffect()
}
