package etcdraft

import (
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
)

// snapshots carry the state machine to followers whose next entry is gone. etcd says to whom a
// snapshot goes. This file sends it in pieces, one at a time, and collects the pieces that arrive.
type snapshots struct {
	last       raft.SnapshotMeta // the newest of this server
	first      raft.ConfState    // the configuration with which the cluster began
	sending    []sending
	arriving   raft.SnapshotMeta
	got        uint64          // bytes of it
	complete   *raftpb.Message // all of it is there, and etcd does not know yet
	chunks     []raft.Chunk
	messages   []raft.Message
	installing uint64 // ticket of the write that replaces the log; 0 for none
}

type sending struct {
	to, term uint64
	meta     raft.SnapshotMeta
	sent     uint64 // bytes that the follower has
	silent   int    // heartbeat intervals since it last answered
}

// Snapshotted implements server.Core.
func (c *Core) Snapshotted(_ int64, meta raft.SnapshotMeta) {
	if meta.Index <= c.snapshots.last.Index {
		return
	}
	c.snapshots.last = meta
	_, err := c.store.CreateSnapshot(meta.Index, toConfState(&meta.ConfState), nil)
	must(err)
	if first, _ := c.store.FirstIndex(); meta.Index >= first+uint64(c.cfg.RetainEntries) {
		must(c.store.Compact(meta.Index - uint64(c.cfg.RetainEntries)))
	}
}

// SnapshotPinned implements server.Core.
func (c *Core) SnapshotPinned(index uint64) bool {
	return slices.ContainsFunc(c.snapshots.sending, func(s sending) bool { return s.meta.Index == index })
}

// sendSnapshot begins to send the newest snapshot. If this server has joined, and took the snapshot before it
// applied any change of the membership, the snapshot has no configuration. The first one was still in effect then.
func (c *Core) sendSnapshot(to, term uint64) raft.Message {
	s := &c.snapshots
	if s.last.ConfState.IsEmpty() {
		s.last.ConfState = s.first
	}
	s.sending = slices.DeleteFunc(s.sending, func(old sending) bool { return old.to == to })
	s.sending = append(s.sending, sending{to: to, term: term, meta: s.last})
	return c.piece(&s.sending[len(s.sending)-1])
}

func (c *Core) piece(s *sending) raft.Message {
	return raft.Message{
		Type: raft.MsgSnap, From: c.cfg.ID, To: s.to, Term: s.term, Index: s.meta.Index, LogTerm: s.meta.Term, Conf: &s.meta.ConfState,
		Size: s.meta.Size, Offset: s.sent, Length: min(uint64(c.cfg.MaxChunkBytes), s.meta.Size-s.sent),
	}
}

// pieceAnswered sends the next piece, or tells etcd that the follower has all of them. A lower offset is a late
// response, or the follower has lost pieces in a restart. So the leader goes back to it, but leaves the
// piece to repeatPieces: late and duplicated responses must not multiply the pieces.
func (c *Core) pieceAnswered(m *raft.Message) {
	isMeant := func(s sending) bool { return s.to == m.From && s.term == m.Term && s.meta.Index == m.Index }
	i := slices.IndexFunc(c.snapshots.sending, isMeant)
	if i < 0 {
		return
	}
	s := &c.snapshots.sending[i]
	s.silent = 0
	hasMore := m.Offset > s.sent
	s.sent = m.Offset
	if hasMore && s.sent < s.meta.Size {
		c.snapshots.messages = append(c.snapshots.messages, c.piece(s))
	} else if hasMore {
		c.snapshots.sending = slices.Delete(c.snapshots.sending, i, i+1)
		c.raw.ReportSnapshot(m.From, etcd.SnapshotFinish)
	}
}

// repeatPieces sends pieces again whose answers are missing. It gives up followers that are silent for
// an election timeout.
func (c *Core) repeatPieces() {
	c.snapshots.sending = slices.DeleteFunc(c.snapshots.sending, func(s sending) bool {
		if int64(s.silent)*int64(c.cfg.HeartbeatInterval) < int64(c.cfg.ElectionTimeout) {
			return false
		}
		c.raw.ReportSnapshot(s.to, etcd.SnapshotFailure)
		return true
	})
	for i := range c.snapshots.sending {
		s := &c.snapshots.sending[i]
		if s.silent++; s.silent > 1 {
			c.snapshots.messages = append(c.snapshots.messages, c.piece(s))
		}
	}
}

// pieceArrived keeps a piece of a snapshot and answers it. To etcd it is a heartbeat until it is the
// last one.
func (c *Core) pieceArrived(m *raft.Message) error {
	err := c.raw.Step(&raftpb.Message{Type: raftpb.MsgHeartbeat.Enum(), From: &m.From, To: &m.To, Term: &m.Term})
	if st := c.raw.BasicStatus(); err != nil || st.GetTerm() != m.Term || st.Lead != m.From {
		return err
	}
	s := &c.snapshots
	if s.arriving.Index != m.Index || s.arriving.Term != m.LogTerm || s.arriving.Size != m.Size {
		if m.Offset != 0 {
			return nil
		}
		s.arriving = raft.SnapshotMeta{Index: m.Index, Term: m.LogTerm, Size: m.Size, ConfState: copyOf(m.Conf)}
		s.got, s.complete = 0, nil
	}
	if m.Offset == s.got && s.got < s.arriving.Size {
		s.chunks = append(s.chunks, raft.Chunk{Index: m.Index, Term: m.LogTerm, Offset: m.Offset, Data: slices.Clone(m.Data)})
		s.got += uint64(len(m.Data))
	}
	if s.got == s.arriving.Size {
		// etcd refuses a snapshot from before the server was added, and expects its host to take a newer one.
		// The cluster may need this server to apply anything newer, so it begins as a learner.
		about := metadata(&s.arriving)
		if !c.bare && !s.arriving.ConfState.IsMember(c.cfg.ID) {
			about.ConfState.Learners = append(about.ConfState.Learners, c.cfg.ID)
		}
		s.complete = &raftpb.Message{
			Type: raftpb.MsgSnap.Enum(), From: new(m.From), To: new(m.To), Term: new(m.Term), Snapshot: &raftpb.Snapshot{Metadata: about},
		}
	}
	s.messages = append(s.messages, raft.Message{
		Type: raft.MsgSnapResp, From: m.To, To: m.From, Term: m.Term, Index: m.Index, LogTerm: m.LogTerm, Offset: s.got,
	})
	return nil
}

// install gives etcd a complete snapshot. It waits until all earlier writes are durable, because the
// snapshot replaces the log.
func (c *Core) install() {
	if s := &c.snapshots; s.complete != nil && len(c.writing) == 0 && len(s.chunks) == 0 && !c.raw.HasReady() {
		m := s.complete
		s.complete = nil
		_ = c.raw.Step(m) // it knows better than the snapshot, or asks to write it
	}
}

// replace asks to write a snapshot that etcd has accepted.
func (c *Core) replace(rd *raft.Ready, snapshot *raftpb.Snapshot) {
	s := &c.snapshots
	meta := s.arriving
	c.ticket++
	c.writing = append(c.writing, batch{ticket: c.ticket})
	rd.Ticket, rd.Snapshot, s.installing, s.last = c.ticket, &meta, c.ticket, meta
	must(c.store.ApplySnapshot(snapshot))
	c.last = raft.EntryID{Index: meta.Index, Term: meta.Term}
	c.handed = c.last.Index
	c.members.now, c.members.handed = configuration{index: meta.Index, state: meta.ConfState}, nil
	// The snapshot replaces the entries that are being applied. etcd waits for their answers before it
	// hands out more.
	for _, m := range c.applying {
		for _, answer := range m.GetResponses() {
			_ = c.raw.Step(answer)
		}
	}
	c.applying = c.applying[:0]
}

func metadata(m *raft.SnapshotMeta) *raftpb.SnapshotMetadata {
	return &raftpb.SnapshotMetadata{Index: new(m.Index), Term: new(m.Term), ConfState: toConfState(&m.ConfState)}
}

func copyOf(s *raft.ConfState) raft.ConfState { return fromConfState(toConfState(s)) }
