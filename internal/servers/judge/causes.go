package judge

// One bug should give one finding, but a known finding must not hide another bug. So a violation explains only what is wrong
// with its own keys, at its own time, or at its own positions.

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/positions"
	"raftsim/internal/check/watches"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// cause is a violation that may explain others.
type cause struct {
	named  []*history.Operation // by their calls
	keys   []string
	until  int64 // their last return
	isLoss bool  // the servers may have gone back to an older state
}

func (run *Keys) causesOf(violations []checker.Violation) (all []cause) {
	for _, v := range violations {
		if v.Rule == workplan.WrongPosition {
			continue
		}
		c := cause{isLoss: IsLoss(v) || v.Harm.AfterRestart}
		for _, o := range run.History {
			for _, named := range v.Against.Operations {
				if o.ClientID == named.Client && o.Number == named.Seq {
					c.named = append(c.named, o)
					c.keys = append(c.keys, o.WrittenKeys()...)
					c.until = max(c.until, o.Return)
				}
			}
		}
		if c.named != nil {
			all = append(all, c)
		}
	}
	return all
}

// explains reports whether a conflict follows from a cause. An old read has an old position. A server that loses a write
// gives its position again, and a delete then finds no value.
func (ch *Positions) explains(by cause, c conflict) bool {
	wrong := c.wrong.by
	isAboutRead := c.kind == ofValues || c.wrong.Write == 0 && wrong.IsRead()
	dependsOnValue := isAboutRead || by.isLoss && wrong.Verb.Does == workplan.Deletes
	switch {
	case dependsOnValue && slices.Contains(by.keys, cmp.Or(c.key, wrong.Key)):
		return true
	case !by.isLoss, ch.outlasts(c.earlier.write, wrong):
		return false
	}
	since, until := &history.Operation{Call: max(by.named[0].Call, c.first().Call)}, &history.Operation{Return: min(by.until, wrong.Return)}
	if ch.RestartBetween(by.named[0], &history.Operation{Return: by.until}) == history.NoRestart {
		return since.Call < until.Return
	}
	return ch.RestartBetween(since, until) != history.NoRestart
}

// outlasts reports whether a read shows that the servers still had a write after another operation. write may be nil.
func (ch *Positions) outlasts(write, other *history.Operation) bool {
	return write != nil && slices.ContainsFunc(ch.History, func(o *history.Operation) bool {
		return o.Call >= other.Call && o.IsRead() && ch.claims.writeOf(o) == write
	})
}

// doubtsIn returns the positions of one key, or of all with "", whose events cannot be right.
func (ch *Positions) doubtsIn(scope string, causes []cause) (all watches.Doubts) {
	for _, c := range ch.claims.conflicts() {
		isOfRead := c.wrong.Write == 0 || c.harm == positions.Changed
		movesWrites := !isOfRead || ch.restartIn(c) != history.NoRestart
		if c.kind == ofPositions && c.key == scope && movesWrites {
			a, b := c.wrong.Position, c.earlier.Position
			all = append(all, watches.Range{Low: min(a, b), High: max(a, b)})
		}
	}
	for _, c := range causes {
		for _, o := range c.named {
			isOfScope := scope == "" || slices.Contains(o.WrittenKeys(), scope)
			if at := o.Results.Position; at != nil && c.isLoss && isOfScope {
				all = append(all, watches.Range{Low: *at, High: *at})
			}
		}
	}
	return all
}
