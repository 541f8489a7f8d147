package servertest

import (
	"bytes"
	"fmt"
	"slices"

	"raftsim/raft"
)

// checkSnapshots lets two servers take a snapshot while the third is cut off. That one must install it. Then each
// server restarts from its snapshot.
func (c *cluster) checkSnapshots() bool {
	if !c.start(1, 2, 3) || !c.elect() || !c.write(5) {
		return false
	}
	late := c.members[2]
	c.cutOff, c.catchesUp = late.id, true
	if !c.write(10) || !c.compact() || !c.write(2) {
		return false
	}
	c.cutOff = 0
	if !c.await(func() bool { return late.snapshot.Index > 0 }) {
		return false
	}
	if late.snapshot.Index == 0 {
		return late.wrong("Step: this server needs the snapshot of entry %d, but %s", c.members[0].snapshot.Index, c.either("no Ready had it in Snapshot",
			"Driver.Install was not called; Compact must shorten the leader's log, and its MsgSnap must reach this Raft with Index, LogTerm and Conf"))
	}
	return c.write(2) && c.restartAll() && c.write(2)
}

// compact lets each server take a snapshot.
func (c *cluster) compact() bool {
	for _, m := range c.running() {
		m.takeSnapshot()
		if !m.turn() {
			return false
		}
		if first := m.core.Status().FirstIndex; first <= 1 || first > m.snapshot.Index+1 {
			return m.wrong("Snapshotted: the snapshot ends at entry %d, and Status.FirstIndex is %d", m.snapshot.Index, first)
		}
	}
	return c.run()
}

// restartAll restarts each server, and waits for a leader.
func (c *cluster) restartAll() bool {
	for _, m := range c.running() {
		if !m.restart() {
			return false
		}
	}
	return c.await(func() bool { return c.leader() != nil })
}

func stateAt(index uint64) []byte { return fmt.Appendf(nil, "the state after entry %d", index) }

func (m *member) takeSnapshot() {
	if m.applied == m.snapshot.Index {
		return
	}
	conf := m.core.ConfState(m.applied)
	m.conf = conf.Clone()
	m.snapshot = raft.SnapshotMeta{Index: m.applied, Term: m.log[m.applied-1].Term, ConfState: m.conf, Size: uint64(len(stateAt(m.applied)))}
	m.core.Snapshotted(m.cluster.now, m.snapshot)
	m.offset = min(m.core.Status().FirstIndex-1, m.applied)
}

// sendSnapshot adds the data to a part of a snapshot.
func (m *member) sendSnapshot(message raft.Message) bool {
	state := stateAt(message.Index)
	if message.Size != uint64(len(state)) || message.Offset+message.Length > message.Size || message.Conf == nil {
		return m.wrong("Ready: a MsgSnap has Index %d, Size %d, Offset %d, Length %d and Conf %v, but Snapshotted had %+v",
			message.Index, message.Size, message.Offset, message.Length, message.Conf, m.snapshot)
	}
	message.Data = state[message.Offset:][:message.Length]
	m.cluster.packets = append(m.cluster.packets, raft.AppendMessage(nil, &message))
	return true
}

// receive keeps the parts of a snapshot in a Ready, and lets a whole one replace the log.
func (m *member) receive(rd *raft.Ready) bool {
	for _, chunk := range rd.Chunks {
		m.received = append(m.received[:min(chunk.Offset, uint64(len(m.received)))], chunk.Data...)
	}
	s := rd.Snapshot
	if s == nil {
		return true
	}
	if !bytes.Equal(m.received, stateAt(s.Index)) || s.Size != uint64(len(m.received)) {
		return m.wrong("Ready: Snapshot has Index %d and Size %d, but Chunks had %q", s.Index, s.Size, m.received)
	}
	if term := m.cluster.committed[s.Index-1].Term; s.Term != term || s.ConfState.IsEmpty() {
		return m.wrong("Ready: Snapshot has Term %d and the voters %v in ConfState, but its entry is of term %d, and the voters are %v", s.Term, s.ConfState.Voters, term, m.cluster.voters)
	}
	rd.Snapshot = new(s.Clone())
	m.log, m.handedOut = slices.Clone(m.cluster.committed[:s.Index]), s.Index
	return true
}
