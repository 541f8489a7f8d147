// Package sdpaxos is SDPaxos (Zhao, Zhang, Yang, Wu and Dai, SoCC 2018).
//
// Each server replicates its own commands with Paxos. At the same time, a sequencer fills a log of slots with the
// numbers of servers. The i-th slot of a server executes its i-th command. Conflicts cost nothing.
//
// It differs from the paper in these points:
//
//   - Servers accept slots in their order, and the whole log of a new sequencer at once, as in Viewstamped
//     Replication. So holes are only at the end of the log.
//   - Reads go through the logs. There is no lease.
//   - With five servers, an answer needs two more conditions: see ready.
package sdpaxos

import (
	"raftsim/internal/paxos"
	"raftsim/raft/statemachine"
)

// Core is one server. Pass it to paxos.Reset.
type Core struct {
	paxos.Replica

	accepted uint32 // the view whose sequencer wrote the log
	pruned   uint32 // slots
	slots    []byte // after the pruned ones: the number of a server each
	commit   uint32 // the slots up to this one are committed

	view
	due int64  // when it stands for sequencer
	ok  []byte // the result of a blind write
}

// view is what a server knows about the current view. A crash ends it.
type view struct {
	follow      paxos.Set    // the servers that durably hold the log of the view
	established bool         // a majority does
	holds       paxos.Vector // how many slots each of them holds; of other servers, how many they know as committed
	voters      paxos.Set
	best        paxos.Slots // the newest log among the votes
	bestSlots   []byte
	bestVoter   int
	known       paxos.Vector // the commands that the voters know of
}

// Clear implements paxos.Protocol. At first, all servers have the empty log of the first sequencer.
func (c *Core) Clear() {
	c.pruned, c.slots, c.commit = 0, c.slots[:0], 0
	c.accepted = uint32(max(c.Sequencer, 1))
	c.enter(c.accepted)
	c.ok = statemachine.AppendResult(c.ok[:0], statemachine.Result{Kind: statemachine.ResultOK})
}

// Leads reports whether the server is the sequencer of its view.
func (c *Core) Leads() bool { return c.accepted == c.View && c.Owner(c.View) == c.Self }

// Slots describes the log of slots.
func (c *Core) Slots() paxos.Slots {
	return paxos.Slots{Accepted: c.accepted, Length: c.length(), Commit: c.commit}
}

func (c *Core) length() uint32 { return c.pruned + uint32(len(c.slots)) }

// after returns the slots after one, which must not be below the last pruned one.
func (c *Core) after(slot uint32) []byte { return c.slots[slot-c.pruned:] }

// placed returns the commands that have a slot in the log. Uncommitted slots of an earlier view do not count: behind
// a snapshot of a later view, they could name commands that do not exist.
func (c *Core) placed() paxos.Vector {
	all, last := c.Executed, c.length()
	if c.accepted != c.View {
		last = c.commit
	}
	for _, server := range c.after(all.Len())[:last-all.Len()] {
		all[server]++
	}
	return all
}

// Begin implements paxos.Protocol. The sequencer takes the Accept as the request for a slot.
func (c *Core) Begin(in *paxos.Instance) { c.Offer(in, paxos.Value{}, paxos.Offers) }

// NoVote implements paxos.Protocol. The command keeps its slot.
func (c *Core) NoVote(in *paxos.Instance) { c.Offer(in, paxos.Value{Noop: true}, paxos.FoundNothing) }

// Handle implements paxos.Protocol. The commands need nothing but Paxos.
func (c *Core) Handle(*paxos.Instance, *paxos.Message) {}

// Repeat implements paxos.Protocol.
func (c *Core) Repeat(*paxos.Instance) {}

// Hear implements paxos.Protocol. Any message of a higher view ends the current one.
func (c *Core) Hear(m *paxos.Message) {
	if m.View > c.View {
		c.enter(m.View)
		c.save(c.length())
	}
	if m.View < c.View {
		return
	}
	switch m.Kind {
	case paxos.Prepare:
		c.vote(m.From, m.Slots.Commit)
	case paxos.Vote:
		c.collectVote(m)
	case paxos.Order:
		c.acceptSlots(m)
	case paxos.OrderOK:
		c.collectSlots(m)
	}
}

// Tick implements paxos.Protocol.
func (c *Core) Tick() {
	for server, number := range c.placed() {
		c.Want(paxos.ID{Server: server, Number: number})
	}
	switch {
	case c.Leads():
		c.sendSlots()
	case c.Now >= c.due:
		c.stand()
	case c.Owner(c.View) == c.Self:
		c.askForVotes()
	}
}

// Advance implements paxos.Protocol.
func (c *Core) Advance() {
	if c.Leads() {
		c.assign()
	}
	executed := c.Executed.Len()
	for ; executed < c.commit; executed++ {
		server := int(c.after(executed)[0])
		in := c.Want(paxos.ID{Server: server, Number: c.Executed[server] + 1})
		if in.Phase != paxos.Committed {
			break
		}
		c.Execute(in)
	}
	c.answerEarly(executed)
	if keep := uint32(c.Retain); executed-c.pruned > keep {
		c.pruned, c.slots = executed-keep, c.slots[:copy(c.slots, c.after(executed-keep))]
	}
}

// answerEarly answers the blind writes of this server that are committed and ready, but wait for other commands.
func (c *Core) answerEarly(executed uint32) {
	id := paxos.ID{Server: c.Self, Number: c.Executed[c.Self]}
	for slot, last := executed+1, c.ready(); slot <= last; slot++ {
		if int(c.after(slot - 1)[0]) != c.Self {
			continue
		}
		id.Number++
		if in := c.Get(id); in != nil && in.Asked && in.Phase == paxos.Committed && in.Command.Blind() {
			in.Asked = false
			n := c.Noting(paxos.AnsweredWithMajority, in)
			if n.Last = slot; slot > c.commit {
				n.Event = paxos.AnsweredWithTwo
			}
			c.Env.Note(n)
			c.Env.Answer(&in.Command, 0, c.ok)
		}
	}
}

// ready returns the last slot that puts a committed command of this server before all future commands.
//
// Among five servers, a slot counts if only its server and the sequencer hold it: see fillHoles. That needs two
// conditions. A majority holds the log of this view, so that the next sequencer knows which server wrote the last
// slots. And the majority that has accepted the command had not yet voted in a higher view, so that the next
// sequencer hears of it. The second one holds because their answers carry their views.
func (c *Core) ready() uint32 {
	if c.Servers == 5 && c.established && !c.Leads() && c.follow.Has(c.Self) {
		return max(c.commit, c.holds[c.Self])
	}
	return c.commit
}
