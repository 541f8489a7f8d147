// Package epaxos is EPaxos in its corrected form, EPaxos* (Ryabinin, Gotsman and Sutra, OPODIS 2025).
//
// Each server commits its own commands, each with the conflicting commands that it depends on. Of two committed
// commands that conflict, at least one depends on the other. So all servers derive the same order.
//
// It differs from the paper in these points:
//
//   - A set of dependencies is a paxos.Vector. It may name more commands than a server knows to conflict. The
//     proof needs only that the set has those, and that a server never forgets one.
//   - Servers restart. Each answer waits for the disk, and so does a fast commit.
//   - Links lose messages, and servers prune executed commands: see package paxos.
//
// There are no sequence numbers, so a client gets its answer only when its command has executed.
package epaxos

import "raftsim/internal/paxos"

// Core is one server. Pass it to paxos.Reset.
type Core struct {
	paxos.Replica
	stack   []*paxos.Instance // of the search for commands that can execute
	blocker paxos.Blocker
}

// Clear implements paxos.Protocol.
func (c *Core) Clear() { c.stack = c.stack[:0] }

// Hear implements paxos.Protocol. All messages of EPaxos are about a command.
func (c *Core) Hear(*paxos.Message) {}

// Tick implements paxos.Protocol.
func (c *Core) Tick() {}

// Restore implements paxos.Protocol. The logs have the whole state.
func (c *Core) Restore(*paxos.Message) {}

// AppendRecords implements paxos.Protocol.
func (c *Core) AppendRecords(dst []byte) []byte { return dst }

// absent returns e, the number of servers that the fast path can do without: the highest e ≤ f with n ≥ 2e+f-1.
// So a fast quorum of 3, 5 and 7 servers has 2, 3 and 5.
func (c *Core) absent() int {
	f := c.Servers - c.Majority()
	return min(f, (c.Servers-f+1)/2)
}

// Begin implements paxos.Protocol.
func (c *Core) Begin(in *paxos.Instance) {
	in.Round.First = c.conflicts(in)
	c.Enter(in, paxos.PreAccepting)
	c.askPreAccept(in)
}

func (c *Core) askPreAccept(in *paxos.Instance) {
	m := c.Question(paxos.PreAccept, in)
	m.First, m.Bytes = in.Round.First, in.Payload
	c.Ask(in, c.All()&^in.Round.Answered, m)
}

// conflicts returns a set that has all other commands which this server knows to conflict with one. A no-op
// conflicts with every command, because it may hide a payload.
func (c *Core) conflicts(in *paxos.Instance) paxos.Vector {
	all := c.Store.Conflicts(&in.Command)
	all.Merge(&c.Store.Noops)
	for other := range c.Unexecuted() {
		if other != in && (other.Noop || other.Known() && other.Command.Conflicts(&in.Command)) {
			all.Add(other.ID)
		}
	}
	return all
}

// Handle implements paxos.Protocol.
func (c *Core) Handle(in *paxos.Instance, m *paxos.Message) {
	switch m.Kind {
	case paxos.PreAccept:
		c.preAccept(in, m)
	case paxos.PreAcceptOK:
		c.collectPreAccept(in, m)
	case paxos.RecoverOK:
		c.collectState(in, m)
	case paxos.Validate:
		c.validate(in, m)
	case paxos.ValidateOK:
		c.collectObstacles(in, m)
	case paxos.Waiting:
		in.Rival = max(in.Rival, m.Count)
	}
}

// preAccept adds the conflicts that this server knows to those of the coordinator. It answers a repeated
// question with the same set.
func (c *Core) preAccept(in *paxos.Instance, m *paxos.Message) {
	if in.Phase == paxos.Unknown {
		in.Phase, in.First, in.HasFirst, in.Deps = paxos.PreAccepted, m.First, true, c.conflicts(in)
		in.Deps.Merge(&m.First)
		c.Save(in)
		c.Tell(paxos.PreVoted, in)
	}
	if in.Phase == paxos.PreAccepted {
		answer := c.Draft(paxos.PreAcceptOK, in, 0)
		answer.Deps = in.Deps
		c.Env.Send(m.From, answer)
	}
}

// collectPreAccept takes the fast path if a fast quorum agrees with the first set. It takes the slow path as soon
// as a majority has answered and one of them disagrees.
func (c *Core) collectPreAccept(in *paxos.Instance, m *paxos.Message) {
	round := &in.Round
	if round.Stage != paxos.PreAccepting || round.Answered.Has(m.From) {
		return
	}
	round.Answered = round.Answered.With(m.From)
	round.Value.Deps.Merge(&m.Deps)
	if m.Deps == round.First {
		round.Unchanged = round.Unchanged.With(m.From)
	}
	switch {
	case round.Unchanged.Len() >= c.Servers-c.absent():
		c.Confirm(in, paxos.Value{Deps: round.First}, paxos.FastPath)
	case round.Answered.Len() < c.Majority():
	case round.Unchanged != round.Answered:
		c.Offer(in, round.Value, paxos.SlowPath)
	default:
		// The rest of a fast quorum has time until Repeat. That must come before a recovery, which would end in a no-op.
		round.Asked = c.Now - int64(c.Resend-min(c.Resend, c.Timeout/8))
		c.Postpone(in)
	}
}

// Repeat implements paxos.Protocol.
func (c *Core) Repeat(in *paxos.Instance) {
	switch round := &in.Round; {
	case round.Stage == paxos.Validating:
		c.askValidate(in)
	case round.Stage == paxos.Obstructed:
		c.announceWaiting(in)
	case round.Answered.Len() >= c.Majority():
		c.Offer(in, round.Value, paxos.SlowPath)
	default:
		c.askPreAccept(in)
	}
}
