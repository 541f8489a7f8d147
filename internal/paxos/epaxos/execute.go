package epaxos

import (
	"cmp"
	"slices"

	"raftsim/internal/paxos"
)

// Advance implements paxos.Protocol. A command executes when all commands that it reaches through dependencies
// are committed. Cost: O(k²) for k unexecuted commands.
func (c *Core) Advance() {
	c.pass++
	for in := range c.Unexecuted() {
		switch {
		case in.Round.Stage == paxos.Obstructed:
			c.watchObstacles(in)
		case in.Phase != paxos.Committed || in.Visit.Pass == c.pass:
		case !c.visit(in):
			for _, waits := range c.stack {
				waits.Visit.Stuck = true
			}
			c.stack = c.stack[:0]
		}
	}
}

// visit executes a committed command and all that it reaches, by Tarjan's search for strongly connected
// components. It returns false if it meets a command that is not committed. All commands on the stack reach that one.
func (c *Core) visit(in *paxos.Instance) bool {
	v := &in.Visit
	v.Pass, v.Index, v.Low, v.Stuck = c.pass, len(c.stack), len(c.stack), false
	c.stack = append(c.stack, in)
	for server := 1; server <= c.Servers; server++ {
		c.Want(paxos.ID{Server: server, Number: in.Deps[server]}) // so the server recovers all that is missing at once
	}
	for server := 1; server <= c.Servers; server++ {
		for number := in.Deps[server]; number > c.Executed[server]; number-- { // a new command is most likely to be open
			switch other := c.Get(paxos.ID{Server: server, Number: number}); {
			case other == nil:
				return false
			case other == in || other.Executed || other.Phase == paxos.Committed && other.Noop:
			case other.Known() && !other.Command.Conflicts(&in.Command): // it makes no difference how it commits
			case other.Phase != paxos.Committed:
				return false
			case other.Visit.Pass != c.pass && !c.visit(other), other.Visit.Stuck:
				return false
			case !other.Executed:
				v.Low = min(v.Low, other.Visit.Low)
			}
		}
	}
	if v.Low == v.Index {
		c.executeComponent(c.stack[v.Index:])
		c.stack = c.stack[:v.Index]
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
		c.Execute(in)
	}
}
