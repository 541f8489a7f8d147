package servertest

// These checks find an adapter that loses or mixes up the terms and indexes on which Raft's safety rests.

import "raftsim/raft"

// checkOlderLog lets a server stand for election that lacks committed entries.
func (c *cluster) checkOlderLog() bool {
	if !c.start(1, 2, 3) || !c.elect() || !c.write(5) {
		return false
	}
	late := c.members[2]
	c.cutOff, c.catchesUp = late.id, true
	if !c.write(5) {
		return false
	}
	c.cutOff = c.leader().id
	if !c.members[1].restart() || !late.restart() { // both forget the leader, and begin their timeouts
		return false
	}
	c.elected = func(m *member) {
		m.wrong("Step: this server is elected although it lacks committed entries; check that Index and LogTerm of a MsgVote, and Reject of a MsgVoteResp, reach the Raft")
	}
	return c.campaign(late)
}

// checkUncommitted restarts a leader whose last entry no other server has.
func (c *cluster) checkUncommitted() bool {
	if !c.start(1, 2, 3) || !c.elect() || !c.write(5) {
		return false
	}
	leader := c.leader()
	c.cutOff = leader.id
	index, _, err := leader.core.Propose(c.now, []byte("x"))
	if err != nil {
		return leader.refused(err)
	}
	if !c.run() || !leader.restart() {
		return false
	}
	if commit := leader.core.Status().Commit; commit >= index {
		return leader.wrong("%s is %d after a restart, but no other server has entry %d", c.either("Status: Commit", "Flush: State.Commit"), commit, index)
	}
	return true
}

// checkAppends checks that appends have the terms of the log.
func (m *member) checkAppends(messages []raft.Message) bool {
	differs := func(index, term uint64) bool {
		return index > 0 && index <= uint64(len(m.log)) && m.log[index-1].Term != term
	}
	for i := range messages {
		message := &messages[i]
		if message.Type != raft.MsgApp || !m.leads || message.Term != m.core.Status().Term {
			continue
		}
		if differs(message.Index, message.LogTerm) {
			return m.wrong("%s: an append has LogTerm %d, but the entry at its Index %d is of term %d", m.sender(), message.LogTerm, message.Index, m.log[message.Index-1].Term)
		}
		for _, e := range message.Entries {
			if differs(e.Index, e.Term) {
				return m.wrong("%s: entry %d has the Term %d in an append, but %d in the log", m.sender(), e.Index, e.Term, m.log[e.Index-1].Term)
			}
		}
	}
	return true
}
