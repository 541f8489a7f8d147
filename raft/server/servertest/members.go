package servertest

import (
	"slices"

	"raftsim/raft"
	"raftsim/raft/server"
)

// checkMembership removes a follower, restarts the others, adds a server, and shrinks the cluster to one voter, which
// then adds another. The leader removes itself, and the last server joins a leader that it does not know.
func (c *cluster) checkMembership() bool {
	c.catchesUp = true
	return c.start(1, 2, 3) && c.elect() && c.write(5) &&
		c.change(raft.ConfChangeRemove, 2) && c.write(2) && c.restartAll() && c.write(2) &&
		(!c.can.Snapshots || c.compact() && c.restartAll() && c.write(2)) &&
		c.change(raft.ConfChangeAddVoter, 4) && c.write(2) && c.members[3].restart() && c.write(2) &&
		c.removeFollower() && c.removeFollower() && c.write(2) &&
		c.change(raft.ConfChangeAddVoter, 5) && c.write(2) &&
		c.change(raft.ConfChangeRemove, c.leader().id) && c.write(2) &&
		c.change(raft.ConfChangeAddVoter, 6) && c.write(2)
}

func (c *cluster) removeFollower() bool {
	at := slices.IndexFunc(c.voters, func(id uint64) bool { return id != c.leader().id })
	return c.change(raft.ConfChangeRemove, c.voters[at])
}

// checkEarlyChange asks a new leader for a change at once.
func (c *cluster) checkEarlyChange() bool {
	c.elected = func(m *member) {
		if _, _, err := m.core.ProposeConfChange(c.now, c.request(raft.ConfChangeRemove, 2)); err == nil {
			m.wrong("%s: this leader accepts a change before it has committed an entry of its term; set Abilities.EarlyChanges if it means to, as etcd's Raft does", c.proposer())
		}
	}
	return c.start(1, 2, 3) && c.elect()
}

func (c *cluster) proposer() string { return c.either("ProposeConfChange", "ProposeChange") }

func (c *cluster) request(kind raft.ConfChangeType, id uint64) *raft.ConfChange {
	change := &raft.ConfChange{Changes: []raft.ConfChangeSingle{{Type: kind, ID: id}}}
	if !c.can.SingleChanges {
		change.Transition = raft.ConfTransitionJoint
	}
	return change
}

// change adds or removes a voter, and waits until each member knows that.
func (c *cluster) change(kind raft.ConfChangeType, id uint64) bool {
	leader, before := c.leader(), c.voters
	after := slices.DeleteFunc(slices.Clone(before), func(voter uint64) bool { return voter == id })
	if kind == raft.ConfChangeAddVoter {
		after = append(after, id)
		if !c.add(id, raft.ConfState{}) {
			return false
		}
	}
	index, _, err := leader.core.ProposeConfChange(c.now, c.request(kind, id))
	if err != nil {
		return leader.wrong("%s: it refused to change the voters from %v to %v (%v)%s", c.proposer(), before, after, err,
			c.either("", "; Driver.Write must get an entry with the Type EntryConfChange"))
	}
	if !leader.turn() || !leader.checkMoment(index) {
		return false
	}
	c.voters, c.changed = after, index
	c.changing = true
	if !c.await(func() bool { return leader.applied >= index }) {
		return false
	}
	c.changing = false
	if id == leader.id && !c.await(func() bool { return c.leader() != nil && c.leader() != leader }) {
		return false
	}
	if id == leader.id && c.leader() == leader {
		return leader.wrong("Status: Role is still leader, although entry %d has removed this server; report it as a follower, or use server.Drive, which stops it", index)
	}
	c.members[id-1].stopped = kind == raft.ConfChangeRemove
	if !c.settle(index) || !c.pass(4) {
		return false
	}
	return !slices.ContainsFunc(c.running(), func(m *member) bool { return !m.checkMembers("after a change") })
}

// checkMoment checks a leader that has just appended a change. A single voter may have committed it already.
func (m *member) checkMoment(index uint64) bool {
	c := m.cluster
	conf := m.inForce()
	isInForce := !conf.Equivalent(&raft.ConfState{Voters: c.voters})
	switch field := c.either("Status: ConfIndex", "Flush: State.Members"); {
	case len(c.voters) == 1:
	case isInForce && c.can.AppliedConfigurations:
		return m.wrong("%s has the change of entry %d before that is committed; if the Raft uses a change as soon as it is in the log, do not set Abilities.AppliedConfigurations", field, index)
	case !c.can.AppliedConfigurations && (!isInForce || m.core.Status().ConfIndex < index):
		return m.wrong("%s lacks the change of entry %d, which is in the log; if the Raft waits until a change is committed or applied, set Abilities.AppliedConfigurations", field, index)
	}
	return true
}

// inForce returns the configuration that the checkers take for that of the server.
func (m *member) inForce() raft.ConfState {
	if driven, ok := m.core.(server.Driven); ok {
		return driven.Members()
	}
	st := m.core.Status()
	if m.cluster.can.AppliedConfigurations {
		return m.core.ConfState(st.ConfIndex)
	}
	return m.core.ConfState(st.LastIndex)
}

// checkMembers checks a server whose disk has had time to learn of the last change.
func (m *member) checkMembers(when string) bool {
	c, st, conf := m.cluster, m.core.Status(), m.inForce()
	if !c.can.ChangesMembers() || conf.Equivalent(&raft.ConfState{Voters: c.voters}) && st.ConfIndex >= c.changed {
		return true
	}
	switch {
	case c.driven:
		return m.wrong("Flush: %s, State.Members has the voters %v, but they are %v; the Raft must begin with Start.Members and Start.Commit, "+
			"and take over each change in its log, and the Conf of a MsgSnap", when, conf.Voters, c.voters)
	case c.can.AppliedConfigurations && m.starts > 1 && max(m.durable.Commit, m.snapshot.Index) < c.changed:
		return m.wrong("Ready: HardState.Commit on the disk is %d, so %s the server does not know that the change of entry %d is committed", m.durable.Commit, when, c.changed)
	}
	return m.wrong("Status: %s, ConfIndex is %d and ConfState returns the voters %v, but entry %d has made them %v", when, st.ConfIndex, conf.Voters, c.changed, c.voters)
}
