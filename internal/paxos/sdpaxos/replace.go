package sdpaxos

import "raftsim/internal/paxos"

// enter begins a view. From now on, the server accepts no slots of earlier views.
func (c *Core) enter(number uint32) {
	c.View, c.view = number, view{bestSlots: c.bestSlots[:0]}
	c.postpone()
}

// postpone gives the sequencer of the view more time. The next server in turn has the least patience.
func (c *Core) postpone() {
	c.due = c.Now + c.Patience(c.Owner(c.View+1), c.View-c.accepted)
}

// stand begins a view of this server.
func (c *Core) stand() {
	c.enter(c.NextOwn(c.View))
	c.save(c.length())
	c.Tell(paxos.Stands, nil)
	c.askForVotes()
}

func (c *Core) askForVotes() {
	if !c.voters.Has(c.Self) {
		c.vote(c.Self, c.commit)
	}
	c.Send(c.Others()&^c.voters, c.withSlots(paxos.Prepare, c.length()))
}

// vote sends a candidate the slots after those that it knows as committed, and the commands that exist.
func (c *Core) vote(candidate int, commit uint32) {
	if commit < c.pruned {
		c.SendSnapshot(candidate) // it will ask again
		return
	}
	m := c.withSlots(paxos.Vote, commit)
	m.Deps = c.High
	c.Env.Send(candidate, m)
	if candidate != c.Self {
		c.Tell(paxos.Supports, nil)
	}
}

// collectVote makes this server the sequencer when a majority has voted. The longest log of the highest view
// among them has all committed slots.
func (c *Core) collectVote(m *paxos.Message) {
	if c.accepted == c.View || m.Slots.Start > c.commit { // the second one answers an earlier life of this server
		return
	}
	c.voters = c.voters.With(m.From)
	c.known.Merge(&m.Deps)
	if m.Slots.Accepted > c.best.Accepted || m.Slots.Accepted == c.best.Accepted && m.Slots.Length > c.best.Length {
		c.best, c.bestSlots, c.bestVoter = m.Slots, append(c.bestSlots[:0], m.Bytes...), m.From
	}
	if c.voters.Len() < c.Majority() {
		return
	}
	c.replace(c.best.Start, c.bestSlots)
	n := c.Noting(paxos.TookOtherLog, nil)
	if c.bestVoter == c.Self {
		n.Event = paxos.KeptOwnLog
	}
	n.Peer, n.Servers, n.First, n.Last = c.bestVoter, c.voters, c.best.Accepted, c.length()
	c.Env.Note(n)
	if c.Servers == 5 {
		c.fillHoles()
	}
	c.save(c.commit)
	for server := range c.Others().All() {
		c.holds[server] = c.commit // a guess, which its answer corrects
	}
	c.sendSlots()
}

// fillHoles keeps the promises of a server that has answered clients with slots that only it and the old sequencer
// hold. If neither has voted, these slots are lost. But there are only two such servers, and a voter knows of each
// committed command. So that server gets the next slots, until all its known commands have one.
func (c *Core) fillHoles() {
	old := c.Owner(c.best.Accepted)
	if c.voters.Has(old) {
		c.Tell(paxos.HeardSequencer, nil)
		return
	}
	silent := (c.All() &^ c.voters.With(old)).First()
	n := c.Noting(paxos.NoHoles, nil)
	n.Peer, n.First = silent, c.length()+1
	for number := c.placed()[silent]; number < c.known[silent]; number++ {
		c.slots = append(c.slots, byte(silent))
		n.Event, n.Last = paxos.FilledHoles, c.length()
	}
	c.Env.Note(n)
}
