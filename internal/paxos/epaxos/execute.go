package epaxos

import (
	"cmp"
	"slices"

	"raftsim/internal/paxos"
)

// Advance implements paxos.Protocol. A command executes when all commands that it reaches through dependencies
// are committed. Cost: O(k) for k unexecuted commands, and up to O(k²) after a commit that others wait for.
func (c *Core) Advance() {
	for in := range c.Unexecuted() {
		if in.Round.Stage == paxos.Obstructed {
			c.watchObstacles(in)
		} else if in.Phase == paxos.Committed && !c.visit(in) {
			for _, waits := range c.stack {
				waits.Visit = paxos.Visit{Blocker: c.blocker}
			}
			c.stack = c.stack[:0]
		}
	}
}

// blocks reports whether a command that has stopped an earlier search is still as it was.
func (c *Core) blocks(b paxos.Blocker) bool {
	if c.Executed.Has(b.ID) {
		return false
	}
	in := c.Want(b.ID)
	return in == nil || in.Phase != paxos.Committed && in.Known() == b.Known
}

// visit executes a committed command and all that it reaches, by Tarjan's search for strongly connected components.
// If it meets a command that is not committed, it sets c.blocker and returns false. The whole stack reaches that one.
func (c *Core) visit(in *paxos.Instance) bool {
	v := &in.Visit
	if c.blocker = v.Blocker; c.blocks(v.Blocker) {
		return false
	}
	c.stack = append(c.stack, in)
	*v = paxos.Visit{Depth: len(c.stack), Low: len(c.stack)}
	for server := 1; server <= c.Servers; server++ {
		c.Want(paxos.ID{Server: server, Number: in.Deps[server]}) // so the server recovers all that is missing at once
	}
	for server := 1; server <= c.Servers; server++ {
		for id := (paxos.ID{Server: server, Number: in.Deps[server]}); !c.Executed.Has(id); id.Number-- {
			switch other := c.Get(id); {
			case other == nil:
				c.blocker = paxos.Blocker{ID: id}
				return false
			case other == in || other.Executed || other.Phase == paxos.Committed && other.Noop:
			case other.Known() && !other.Command.Conflicts(&in.Command): // it makes no difference how it commits
			case other.Phase != paxos.Committed:
				c.blocker = paxos.Blocker{ID: id, Known: other.Known()}
				return false
			case other.Visit.Depth == 0 && !c.visit(other):
				return false
			case !other.Executed:
				v.Low = min(v.Low, other.Visit.Low)
			}
		}
	}
	if v.Low == v.Depth {
		below := v.Depth - 1
		c.executeComponent(c.stack[below:])
		c.stack = c.stack[:below]
	}
	return true
}

// executeComponent executes commands that all reach each other, in an order that all servers agree on.
func (c *Core) executeComponent(component []*paxos.Instance) {
	if len(component) > 1 {
		slices.SortFunc(component, func(a, b *paxos.Instance) int {
			return cmp.Or(cmp.Compare(a.ID.Number, b.ID.Number), cmp.Compare(a.ID.Server, b.ID.Server))
		})
		n := c.Noting(paxos.Cycle, component[0])
		n.Last = uint32(len(component))
		c.Env.Note(n)
	}
	for _, in := range component {
		in.Visit = paxos.Visit{}
		c.Execute(in)
	}
}
