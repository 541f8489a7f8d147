package server

import (
	"bytes"
	"slices"
	"time"

	"raftsim/raft"
)

// driven is the side of a Driver that the server sees.
type driven struct{ *Driver }

// handover is a transfer of the leadership. A Raft need not show whether one is under way.
type handover struct {
	to       uint64
	tickedAt int64
	took     time.Duration // without the time in which the server did not run
}

// handoverTimeouts is the number of election timeouts for which a leader may refuse commands after it was
// asked for a transfer. The thesis gives it about one (§3.10).
const handoverTimeouts = 2

// namedRead is a read that waits for Confirm. A leader keeps the reads of all servers in one list, so each
// question has a name that is unique in the cluster.
type namedRead struct{ name, context uint64 }

// openReadsMax bounds these reads. The answers to older ones were lost.
const openReadsMax = 1024

// Adapter implements Driven.
func (c driven) Adapter() Adapter { return c.adapter }

// Step implements Core.
func (c driven) Step(now int64, from *raft.Message) error {
	hasLeader := c.live.Role == raft.StateLeader || !c.timer.Silent(now)
	if hasLeader && c.isFromFormerMember(from) {
		return Error("server: a removed server asks for a vote")
	}
	c.now = now
	m := *from
	m.Entries, m.Data = cloneEntries(m.Entries), bytes.Clone(m.Data)
	if m.Type == raft.MsgSnap {
		whole := m
		whole.Conf, m.Conf, m.Data = new(m.Conf.Clone()), new(m.Conf.Clone()), nil
		c.arrived, c.notes.held[m.Index] = &whole, snapshotIn(&whole)
	}
	c.step(m)
	c.flush(from)
	c.arrived = nil
	return nil
}

// Deadline implements Core.
func (c driven) Deadline() int64 {
	if own, ok := c.adapter.(timekeeper); ok {
		return own.Deadline()
	}
	return c.timer.Deadline()
}

// Tick implements Core.
func (c driven) Tick(now int64) {
	if now < c.Deadline() {
		return
	}
	c.now = now
	if _, hasTimers := c.adapter.(timekeeper); !hasTimers && c.timer.Due(now) && c.live.Role != raft.StateLeader {
		c.Campaign(now)
		return
	}
	t := &c.transfer
	t.took, t.tickedAt = t.took+min(time.Duration(now-t.tickedAt), c.cfg.HeartbeatInterval), now
	if t.took > handoverTimeouts*c.cfg.ElectionTimeout {
		*t = handover{}
	}
	c.isTicking = true
	c.adapter.Tick()
	c.flush(nil)
	c.isTicking = false
}

// Campaign implements Core. A process that waits for the write of its term starts no further election.
func (c driven) Campaign(now int64) {
	c.now = now
	if c.live.Role != raft.StateLeader && c.mayLead(&c.state) && c.disk.term == c.disk.state.Term {
		c.adapter.Campaign()
		c.flush(nil)
	}
}

// Propose implements Core.
func (c driven) Propose(now int64, data []byte) (index, term uint64, err error) {
	isCommand := func(e raft.Entry) bool { return e.Type == raft.EntryNormal && bytes.Equal(e.Data, data) }
	return c.offer(now, isCommand, func() { c.adapter.Propose(bytes.Clone(data)) })
}

// offer lets a leader append an entry, and finds out whether it has done so.
func (c driven) offer(now int64, isWanted func(raft.Entry) bool, propose func()) (index, term uint64, err error) {
	st := c.Status()
	// A leader needs an entry of its own term to commit the others.
	isFull := st.LastTerm == st.Term && st.LastIndex >= st.Commit+uint64(c.cfg.MaxUncommitted)
	switch {
	case st.Role != raft.StateLeader:
		return 0, 0, raft.ErrNotLeader
	case c.isLeaving(), isFull:
		return 0, 0, raft.ErrProposalDropped
	}
	c.now = now
	propose()
	c.flush(nil)
	for index := st.LastIndex + 1; index <= c.disk.last(); index++ {
		if isWanted(*c.disk.entry(index)) {
			c.transfer, c.live.Transferee = handover{}, raft.None
			return index, c.termAt(index), nil
		}
	}
	if c.transfer.to != raft.None {
		return 0, 0, raft.ErrTransferring
	}
	return 0, 0, raft.ErrProposalDropped
}

// TransferLeader implements Core.
func (c driven) TransferLeader(now int64, to uint64) error {
	adapter, ok := c.adapter.(transferer)
	switch {
	case !ok:
		return raft.ErrUnsupported
	case c.Status().Role != raft.StateLeader:
		return raft.ErrNotLeader
	case to == c.cfg.ID || !slices.Contains(c.state.Members.Voters, to):
		return raft.ErrNotTransferable
	}
	c.now, c.transfer = now, handover{to: to, tickedAt: now}
	adapter.Transfer(to)
	c.flush(nil)
	return nil
}

// ReadIndex implements Core.
func (c driven) ReadIndex(now int64, context uint64, lease bool) error {
	adapter, ok := c.adapter.(indexer)
	switch {
	case !ok:
		return raft.ErrUnsupported
	case c.Status().Lead == raft.None, !c.can.ReadIndex && c.Status().Role != raft.StateLeader:
		return raft.ErrNotLeader
	}
	c.now = now
	c.readName++
	c.openReads = append(c.openReads[max(len(c.openReads)+1-openReadsMax, 0):], namedRead{c.readName, context})
	adapter.ReadIndex(c.readName, lease && c.cfg.LeaseReads)
	c.flush(nil)
	return nil
}

// Snapshotted implements Core. A server that joins can take a snapshot before it knows a configuration. No
// server could start from that one. A Raft that has lost its commit index in a restart keeps its own entries.
func (c driven) Snapshotted(now int64, meta raft.SnapshotMeta) {
	if !c.can.Snapshots || meta.Index <= c.snapshot.Index || meta.Index > c.live.Commit || meta.ConfState.IsEmpty() {
		return
	}
	first := c.configAt(meta.Index).index
	c.configs = slices.DeleteFunc(c.configs, func(old configuration) bool { return old.index < first })
	c.now, c.previous, c.snapshot = now, c.snapshot.Index, meta.Clone()
	c.disk.compact(meta.Index)
	if meta.Index > c.forgotten && meta.Index <= c.state.Commit {
		c.forgotten, c.notes.held[meta.Index] = meta.Index, c.snapshot
		c.adapter.(compacter).Compact(meta.Clone())
		c.notes.isCompacting = true
		c.flush(nil)
		c.notes.isCompacting = false
	}
}

// SnapshotPinned implements Core.
func (c driven) SnapshotPinned(index uint64) bool { return c.can.Snapshots && index >= c.previous }

// HasReady implements Core.
func (c driven) HasReady() bool { return c.wantsSnapshot || len(c.answers) > 0 || c.disk.HasReady() }

// Ready implements Core.
func (c driven) Ready() *raft.Ready {
	rd := c.disk.Ready()
	rd.Reads, c.answers = c.answers, nil
	rd.WantsSnapshot, c.wantsSnapshot = c.wantsSnapshot, false
	for i := len(c.waiters) - 1; i >= 0 && c.waiters[i].ticket == 0 && len(c.disk.entries) == 0; i-- {
		c.waiters[i].ticket = rd.Ticket
	}
	return rd
}

// Advance implements Core.
func (c driven) Advance(now int64, ticket uint64) {
	c.now = now
	c.disk.Advance(now, ticket)
	for len(c.waiters) > 0 && c.waiters[0].ticket != 0 && c.waiters[0].ticket <= ticket {
		done := c.waiters[0].done
		c.waiters = c.waiters[1:]
		done()
	}
	c.flush(nil)
}

// Applied implements Core.
func (driven) Applied(int64, uint64) {}

// Status implements Core.
func (c driven) Status() raft.Status { return c.disk.Status() }
