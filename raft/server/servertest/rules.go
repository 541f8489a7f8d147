package servertest

import (
	"bytes"
	"slices"

	"raftsim/raft"
)

// handle checks a Ready and carries it out.
func (m *member) handle(rd *raft.Ready) bool {
	messages := slices.Concat(rd.Messages, rd.Dependent)
	isStored := m.receive(rd) && m.checkWrite(rd) && m.checkStatus()
	isRight := isStored && m.checkRequests(messages) && m.checkAppends(messages)
	if !isRight || !m.checkCommit(messages) {
		return false
	}
	for i := range rd.Messages {
		if !m.send(&rd.Messages[i], "Messages") {
			return false
		}
	}
	for i := range rd.Dependent {
		if len(m.writes) == 0 {
			if !m.send(&rd.Dependent[i], "Dependent") {
				return false
			}
			continue
		}
		message := rd.Dependent[i]
		message.Entries = slices.Clone(message.Entries)
		m.held = append(m.held, held{m.ticket, message})
	}
	m.reads = append(m.reads, rd.Reads...)
	if !m.apply(rd.Committed) {
		return false
	}
	if rd.WantsSnapshot {
		m.takeSnapshot()
	}
	return true
}

func (m *member) checkWrite(rd *raft.Ready) bool {
	writes := len(rd.Entries) > 0 || rd.HardStateChanged || rd.Snapshot != nil
	switch {
	case writes && rd.Ticket == 0:
		return m.wrong("Ready: there is something to write, and Ticket is 0; without a ticket, the core never learns that it is durable")
	case rd.Ticket != 0 && rd.Ticket <= m.ticket:
		return m.wrong("Ready: Ticket is %d after %d; tickets must rise", rd.Ticket, m.ticket)
	case rd.Ticket == 0:
		return true
	}
	m.ticket = rd.Ticket
	if rd.HardStateChanged {
		if rd.HardState.Term < m.hardState.Term {
			return m.wrong("%s goes back from term %d to term %d", m.cluster.either("Ready: HardState", "Driver.Save: the term"), m.hardState.Term, rd.HardState.Term)
		}
		m.hardState = rd.HardState
	}
	for i := range rd.Entries {
		e := rd.Entries[i]
		if last := uint64(len(m.log)); e.Index == 0 || e.Index > last+1 {
			return m.wrong("Ready: Entries has entry %d, but the log ends at entry %d", e.Index, last)
		}
		if text, ok := m.cluster.proposed[raft.EntryID{Index: e.Index, Term: e.Term}]; ok && text != string(e.Data) {
			return m.wrong(m.cluster.either("Propose: it said that %q is entry %d of term %d, but that entry holds %q; either the index is wrong, or the core has kept memory of its caller",
				"Step: the command %q is entry %d of term %d, but the Data of that entry is %q here"),
				text, e.Index, e.Term, e.Data)
		}
		m.stable = min(m.stable, e.Index-1)
		e.Data = slices.Clone(e.Data)
		m.log = append(m.log[:e.Index-1], e)
		id := raft.EntryID{Index: e.Index, Term: e.Term}
		if first, ok := m.cluster.written[id]; ok && (first.Type != e.Type || !bytes.Equal(first.Data, e.Data)) {
			return m.wrong("Step: entry %d has the Type %v and the Data %q here, but the leader wrote %v and %q; a translation there and back must keep both",
				e.Index, e.Type, e.Data, first.Type, first.Data)
		}
		m.cluster.written[id] = e
	}
	rounds := 1
	if m.id == 1 || m.id == 3 && m.cluster.driven { // no majority has an entry when n2 acknowledges it
		rounds = slowDisk
	}
	m.writes = append(m.writes, write{rd.Ticket, uint64(len(m.log)), m.hardState, rd.Snapshot, rounds})
	return true
}

func (m *member) checkStatus() bool {
	st := m.core.Status()
	if m.cluster.tight && st.Handed < uint64(len(m.log)) { // another leader replaces these entries
		m.log = m.log[:st.Handed]
	}
	last := uint64(len(m.log))
	if leads := st.Role == raft.StateLeader; leads != m.leads {
		m.leads = leads
		if leads && m.cluster.elected != nil {
			m.cluster.elected(m)
		}
	}
	switch {
	case len(m.cluster.mistakes) > 0:
		return false
	case st.ID != m.id:
		return m.wrong("Status: ID is %d", st.ID)
	case st.Term == m.durable.Term && m.durable.Vote != raft.None && st.Vote != m.durable.Vote:
		return m.wrong("%s is %d, but the disk has a vote for n%d in term %d", m.cluster.either("Status: Vote", "Flush: State.Vote"), st.Vote, m.durable.Vote, st.Term)
	case st.Replacing:
	case st.Handed != last && m.cluster.driven:
		return m.wrong("Flush: State.LastIndex is %d, but the Raft has stored entries up to %d", st.LastIndex, last)
	case st.Handed != last:
		return m.wrong("Status: Handed is %d, but Ready has handed out entries up to %d", st.Handed, last)
	case st.LastIndex < last:
		return m.wrong("Status: LastIndex is %d, but Ready has handed out entries up to %d", st.LastIndex, last)
	case st.Commit > st.LastIndex:
		return m.wrong("Status: Commit is %d, but the log ends at entry %d", st.Commit, st.LastIndex)
	}
	return true
}

// checkCommit checks that a leader announces only what its status shows, and that it does not count a copy
// which its disk lacks. With a server.Core, the latter is up to the Raft, unless that is alone after a change.
func (m *member) checkCommit(messages []raft.Message) bool {
	c, st := m.cluster, m.core.Status()
	for i := range messages {
		if message := &messages[i]; message.Type == raft.MsgApp && message.Commit > st.Commit {
			return m.wrong("%s is %d, but an append has the Commit %d", c.either("Status: Commit", "Flush: State.Commit"), st.Commit, message.Commit)
		}
	}
	copies := 0
	for _, id := range c.voters {
		if c.members[id-1].stable >= st.Commit {
			copies++
		}
	}
	switch {
	case !m.leads || st.Commit <= m.stable || c.tight || c.changing:
	case c.changed > 0 && len(c.voters) == 1:
		return m.wrong("Status: Commit is %d before Advance has said that this entry is durable, although this is the only voter", st.Commit)
	case c.driven && c.changed == 0 && 2*copies <= len(c.voters):
		return m.wrong("Driver.SendNow: State.Commit is %d, but no majority has that entry on its disks; use Send, or let the leader count its own copy after WhenDurable", st.Commit)
	}
	return true
}

// checkRequests checks that requests for votes name the last entry of the candidate. Voters compare
// their logs with it, and so do the judges.
func (m *member) checkRequests(messages []raft.Message) bool {
	for i := range messages {
		message := &messages[i]
		if message.Type != raft.MsgVote && message.Type != raft.MsgPreVote || len(m.log) == 0 || message.Index > uint64(len(m.log)) {
			continue
		}
		if message.Index == 0 {
			return m.wrong("%s: a request for a vote has Index 0, but the log ends at entry %d", m.sender(), len(m.log))
		}
		if term := m.log[message.Index-1].Term; term != message.LogTerm {
			return m.wrong("%s: a request for a vote has LogTerm %d, but the entry at its Index %d is of term %d", m.sender(), message.LogTerm, message.Index, term)
		}
	}
	return true
}

// sender names the method that passes messages on.
func (m *member) sender() string { return m.cluster.either("Ready", "Driver.Send") }

// send checks that a message depends only on durable state.
func (m *member) send(message *raft.Message, list string) bool {
	has := func(hs raft.HardState) bool { return hs.Term == message.Term && hs.Vote == message.To }
	vote := message.Type == raft.MsgVoteResp && !message.Reject && !has(m.durable)
	switch {
	case vote && !has(m.hardState):
		return m.wrong("%s: it sends a vote for n%d in term %d, but no %s had this vote, so the disk does not have it",
			m.sender(), message.To, message.Term, m.cluster.either("HardState", "call of Driver.Save"))
	case vote:
		return m.wrong("Ready: %s has a vote for n%d before the vote is durable; it belongs in Dependent", list, message.To)
	case message.From != m.id || message.To == m.id || message.To == 0 || message.To > uint64(len(m.cluster.members)):
		return m.wrong("%s: a message has From %d and To %d", m.sender(), message.From, message.To)
	case message.Type == raft.MsgAppResp && !message.Reject && message.Index > m.stable && m.cluster.driven:
		return m.wrong("Driver.Send: a MsgAppResp without Reject has the Index %d, but Driver.Write and Driver.Install have stored the log only up to entry %d", message.Index, m.stable)
	case message.Type == raft.MsgAppResp && !message.Reject && message.Index > m.stable:
		return m.wrong("Ready: %s acknowledges entry %d before Advance has said that it is durable; the message belongs in Dependent", list, message.Index)
	}
	switch {
	case message.Type == raft.MsgAppResp && !message.Reject:
		m.acknowledged = max(m.acknowledged, message.Index)
	case message.Type == raft.MsgSnap:
		return m.sendSnapshot(*message)
	}
	m.cluster.packets = append(m.cluster.packets, raft.AppendMessage(nil, message))
	return true
}

func (m *member) apply(entries []raft.Entry) bool {
	for i := range entries {
		e := &entries[i]
		switch {
		case e.Index != m.handedOut+1:
			return m.wrong("Ready: Committed has entry %d after entry %d", e.Index, m.handedOut)
		case e.Index > m.stable && !m.cluster.catchesUp: // some libraries do this when a server catches up
			return m.wrong("Ready: Committed hands out entry %d before Advance has said that it is durable", e.Index)
		case e.Term != m.log[e.Index-1].Term || string(e.Data) != string(m.log[e.Index-1].Data):
			return m.wrong("Ready: Committed has another entry %d than the one that was written", e.Index)
		case e.Index <= uint64(len(m.cluster.committed)) && e.Term != m.cluster.committed[e.Index-1].Term:
			return m.wrong("%s: the stored entry %d is of term %d, but the committed one is of term %d; entries that replace others must be stored, too",
				m.cluster.either("Ready", "Driver.Write"), e.Index, e.Term, m.cluster.committed[e.Index-1].Term)
		}
		m.handedOut = e.Index
		if c := m.cluster; e.Index > uint64(len(c.committed)) {
			c.committed = append(c.committed, m.log[e.Index-1])
		}
	}
	if len(entries) > 0 {
		m.applied = m.handedOut
		m.core.Applied(m.cluster.now, m.applied)
	}
	return true
}
