package judge

// A server may compact by itself, so no refusal of a position is certainly wrong. But a server that refuses even its newest
// position escapes the check of its events.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// judgeRefusals makes such a run inconclusive.
func (ch *Watches) judgeRefusals(scopes []string) {
	isConfused := map[string]bool{} // by scope
	for _, scope := range scopes {
		isConfused[scope] = ch.positions.doubtsIn(scope, nil) != nil
	}
	for _, s := range ch.streams {
		if !s.Compacted {
			continue
		}
		wanted, earlier := max(s.From, s.Last+1), ch.History[:s.operationsAtEnd]
		newest := ch.firstAtNewestPosition(s.Key, earlier)
		lowest := wanted
		if isConfused[""] || isConfused[s.Key] { // after a counter went back, any compaction can be above its newest position
			lowest = 0
		}
		if newest == nil || slices.ContainsFunc(earlier, func(o *history.Operation) bool { return mayCompact(o, lowest, newest) }) {
			continue
		}
		serverHasIt := newest.Return < s.By.Call && (s.By.Final || newest.EndedAt == s.By.EndedAt)
		isUndisturbed := newest.FaultsAtCall == s.faultsAtEnd && ch.RestartBetween(newest, s.By) == history.NoRestart
		mayBeOld := wanted < *newest.Results.Position || ch.writesLackPositions() && hasWriteAfter(newest, earlier)
		if mayBeOld || !serverHasIt || !isUndisturbed {
			ch.compactsItself = true
			continue
		}
		ch.Doubt(fmt.Sprintf("%s was refused at the newest position, which no client has compacted: %.200q. "+
			"Correct the server or the key compacted, or let the server keep more events", s.name(), s.End))
	}
}

// hasWriteAfter reports whether one of some operations may have changed a key after the write whose position a response names.
func hasWriteAfter(named *history.Operation, ops []*history.Operation) bool {
	write := named
	if at := slices.IndexFunc(ops, func(o *history.Operation) bool { return slices.Contains(o.WrittenValues(), named.Seen) }); at >= 0 {
		write = ops[at]
	}
	return slices.ContainsFunc(ops, func(o *history.Operation) bool {
		changes := o.Verb.Does == workplan.Deletes || o.Written() != "" || len(o.LastWrites()) > 0
		return changes && o != write && o.Outcome != history.Failed && write.Call < o.LatestEffect()
	})
}

// firstAtNewestPosition returns the first operation that names the highest position of a key's counter, or nil.
func (ch *Watches) firstAtNewestPosition(key string, ops []*history.Operation) (first *history.Operation) {
	for _, o := range ops {
		sharesCounter := !o.Is(workplan.Next) && (ch.Plan.Positions == workplan.OfStore || slices.Contains(o.WrittenKeys(), key))
		if o.Outcome != history.Answered || o.Results.Position == nil || !sharesCounter {
			continue
		}
		if first == nil || *o.Results.Position > *first.Results.Position {
			first = o
		}
	}
	return first
}

// mayCompact reports whether an operation can have removed a position. Any unjudged one may be a compaction.
func mayCompact(o *history.Operation, position uint64, newest *history.Operation) bool {
	switch {
	case o.Verb.Does != workplan.Unjudged, o.Verb.Optional, o.Outcome == history.Failed:
		return false
	case strings.Contains(o.Details, workplan.RecentPosition+"="):
		return position <= o.SentPosition()
	}
	return position < *newest.Results.Position || newest.Call < o.LatestEffect()
}
