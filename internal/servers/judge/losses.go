package judge

// A power loss can explain a wrong position. The violation then has the name of the lost write.

import (
	"raftsim/checker"
	"raftsim/internal/servers/history"
)

// lostWriteIn returns the write whose loss explains a conflict, or nil. That write was not durable when a disk lost
// data, and no later read shows it. A counter that goes back in any other way keeps its own finding.
func (ch *Positions) lostWriteIn(c conflict) *history.Operation {
	if c.kind == ofIDs || !ch.Plan.WritesValues() {
		return nil
	}
	write, shown, wrong := c.earlier.write, c.earlier.by, c.wrong.by
	for _, o := range ch.History { // the position of the store stands for its newest write
		if c.earlier.write == nil && len(o.WrittenValues()) > 0 && o.Call < shown.Return {
			write = o
		}
	}
	if write != nil && ch.LostUnsynced(write, shown, wrong) && !ch.survives(write, shown, wrong) {
		return write
	}
	return nil
}

// survives reports whether a read shows a write after the last loss of data between two operations.
func (ch *Positions) survives(write, from, to *history.Operation) bool {
	last, hasLoss := ch.LastLossBetween(from, to)
	return !hasLoss || ch.outlasts(write, &history.Operation{Call: last + 1})
}

// asLoss gives the violation of a conflict the name of the loss that explains it.
func (ch *Positions) asLoss(v checker.Violation, c conflict, write *history.Operation) checker.Violation {
	h := ch.between(harm{kind: lostWrite}, c.earlier.by, c.wrong.by)
	v.Rule = "not-linearizable"
	if ch.Plan.Weak() {
		v.Property, v.Rule = checker.Durability, WriteLost
	}
	v = h.named(v)
	v.Detail = write.Label() + " was not durable at a power loss. " + v.Detail
	return v
}
