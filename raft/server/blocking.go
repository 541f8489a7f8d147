package server

import (
	"slices"

	"raftsim/raft"
)

// Blocking keeps the disk of a Raft that takes a write for durable when its storage returns. It is
// the part of a [Driver] that has HasReady, Ready, Advance, Applied and Status. A core without
// snapshots may also embed it, and call Save, Write and Send.
//
// The host writes later than the Raft believes. So a message leaves only when all data are durable
// that the Raft stored before. Committed entries wait in the same way. So does a server that is its
// own majority: it leads when its own vote is durable, and commits what is on its disk.
//
// The commit index decides with which configuration some Rafts restart. So Blocking stores it as soon
// as the log has a change of the membership.
type Blocking struct {
	status      func() raft.Status
	offset      uint64       // the entry before the log
	log         []raft.Entry // handed out to be written
	durable     uint64       // the last entry that is surely on the disk
	exposed     uint64       // the last entry that was sent without waiting for the disk
	applied     uint64       // the last entry that was handed out to be applied
	term        uint64       // on the disk
	ticket      uint64       // of the last write
	installing  uint64       // the ticket of a snapshot that is not durable yet; 0 for none
	writes      []blockingWrite
	role        raft.Role // at the last Ready
	keepsCommit bool

	// For the next Ready:
	saved    bool
	state    raft.HardState // of the last Save, with the commit index of the last write
	snapshot *raft.Message  // has a whole snapshot, which replaces the log
	entries  []raft.Entry
	sent     []raft.Message
	urgent   []raft.Message // they do not wait for the disk
}

// blockingWrite is a write that is not durable yet.
type blockingWrite struct{ ticket, term, last uint64 }

// NewBlocking returns the Blocking of a server that starts with what is on its disk. status
// describes the Raft: its ID, Term, Vote, Lead, Role, LastIndex, LastTerm and Commit.
func NewBlocking(start *raft.InitialState, status func() raft.Status) Blocking {
	return Blocking{
		status: status, offset: start.Offset, log: slices.Clone(start.Entries), durable: start.Offset + uint64(len(start.Entries)),
		applied: start.Applied, term: start.HardState.Term, state: start.HardState, keepsCommit: slices.ContainsFunc(start.Entries, isChange),
	}
}

func isChange(e raft.Entry) bool { return e.Type == raft.EntryConfChange }

// Save stores a term and the vote in it.
func (b *Blocking) Save(term, vote uint64) { b.saved, b.state.Term, b.state.Vote = true, term, vote }

// Write stores entries. They replace everything in the log from the index of the first one on, so
// the core need not pass on that the Raft cuts its log before. The data of the entries must not
// change later.
func (b *Blocking) Write(entries []raft.Entry) {
	if len(entries) == 0 {
		return
	}
	b.cut(entries[0].Index - 1)
	b.entries = append(b.entries, entries...)
	b.keepsCommit = b.keepsCommit || slices.ContainsFunc(entries, isChange)
}

// Send sends a message.
func (b *Blocking) Send(m raft.Message) { b.sent = append(b.sent, m) }

// cut forgets the entries after one.
func (b *Blocking) cut(kept uint64) {
	b.entries = slices.DeleteFunc(b.entries, func(e raft.Entry) bool { return e.Index > kept })
	kept = min(kept, b.handed())
	b.log, b.durable, b.exposed = b.log[:kept-b.offset], min(b.durable, kept), min(b.exposed, kept)
	for i := range b.writes {
		b.writes[i].last = min(b.writes[i].last, kept)
	}
}

// compact forgets the entries up to one that is applied.
func (b *Blocking) compact(index uint64) {
	b.log, b.offset = slices.Clone(b.log[min(index, b.handed())-b.offset:]), index
}

// install replaces the log by the snapshot in a message.
func (b *Blocking) install(m *raft.Message) {
	b.cut(b.offset)
	b.snapshot, b.offset, b.applied = m, m.Index, m.Index
}

// handed returns the last entry that was handed out to be written, and last the end of the log.
func (b *Blocking) handed() uint64 { return b.offset + uint64(len(b.log)) }
func (b *Blocking) last() uint64   { return b.handed() + uint64(len(b.entries)) }

// entry returns an entry of the log.
func (b *Blocking) entry(index uint64) *raft.Entry {
	if index > b.handed() {
		return &b.entries[index-b.handed()-1]
	}
	return &b.log[index-b.offset-1]
}

// early reports whether the Raft leads, but its own vote is not durable yet. It is alone then:
// otherwise it would still wait for the votes of others.
func (b *Blocking) early(live *raft.Status) bool {
	return live.Role == raft.StateLeader && live.Term > b.term
}

// holds reports whether entries and messages must stay here for now.
func (b *Blocking) holds(live *raft.Status) bool {
	return b.early(live) || b.snapshot != nil || b.installing != 0
}

// owesWrite reports whether the next Ready has a write. That of a snapshot must be the only one.
func (b *Blocking) owesWrite(live *raft.Status) bool {
	switch {
	case b.installing != 0:
		return false
	case b.snapshot != nil:
		return len(b.writes) == 0
	case b.saved || b.early(live):
		return b.saved
	}
	for i := min(live.Commit, b.handed()); b.keepsCommit && i > max(b.state.Commit, b.offset); i-- {
		if isChange(*b.entry(i)) {
			return true
		}
	}
	return len(b.entries) > 0
}

// sendable returns the number of messages that the next Ready has. A leader that is its own
// majority must not announce a commitment before its disk has the entry.
func (b *Blocking) sendable(commit uint64) int {
	for i := range b.sent {
		m := &b.sent[i]
		if (m.Type == raft.MsgApp || m.Type == raft.MsgHeartbeat) && m.Commit > commit && b.durable < b.last() {
			return i
		}
	}
	return len(b.sent)
}

// HasReady implements Core.
func (b *Blocking) HasReady() bool {
	live := b.status()
	st := b.shown(live)
	sends := !b.holds(&live) && b.sendable(st.Commit)+len(b.urgent) > 0
	return sends || b.owesWrite(&live) || st.Role != b.role || b.applied < min(st.Commit, b.durable)
}

// Ready implements Core.
func (b *Blocking) Ready() *raft.Ready {
	rd, live := &raft.Ready{}, b.status()
	st := b.shown(live)
	b.role = st.Role
	if !b.holds(&live) {
		n := b.sendable(st.Commit)
		rd.Dependent, b.sent = b.sent[:n:n], b.sent[n:]
		rd.Messages, b.urgent = b.urgent, nil
	}
	for i := range rd.Messages {
		if entries := rd.Messages[i].Entries; len(entries) > 0 {
			b.exposed = max(b.exposed, entries[len(entries)-1].Index)
		}
	}
	if b.owesWrite(&live) {
		b.write(rd, &live)
	}
	if last := min(st.Commit, b.durable); last > b.applied {
		rd.Committed = b.log[b.applied-b.offset : last-b.offset]
		b.applied = last
	}
	return rd
}

// write puts the next write into a Ready.
func (b *Blocking) write(rd *raft.Ready, live *raft.Status) {
	b.ticket++
	before := b.state.Commit
	switch m := b.snapshot; {
	case m != nil:
		rd.Chunks = []raft.Chunk{{Index: m.Index, Term: m.LogTerm, Data: m.Data}}
		rd.Snapshot = &raft.SnapshotMeta{Index: m.Index, Term: m.LogTerm, ConfState: *m.Conf, Size: m.Size}
		b.snapshot, b.installing = nil, b.ticket
	case !b.early(live):
		rd.Entries, b.entries = b.entries, nil
		b.log = append(b.log, rd.Entries...)
		if b.keepsCommit {
			b.state.Commit = min(max(before, live.Commit), b.handed())
		}
	}
	b.writes = append(b.writes, blockingWrite{b.ticket, b.state.Term, b.handed()})
	rd.Ticket, rd.HardStateChanged, rd.HardState = b.ticket, b.saved || b.state.Commit != before, b.state
	b.saved = false
}

// Advance implements Core.
func (b *Blocking) Advance(_ int64, ticket uint64) {
	for len(b.writes) > 0 && b.writes[0].ticket <= ticket {
		b.term, b.durable = b.writes[0].term, max(b.durable, b.writes[0].last)
		b.writes = b.writes[1:]
	}
	if ticket >= b.installing {
		b.installing = 0
	}
}

// Applied implements Core.
func (b *Blocking) Applied(int64, uint64) {}

// Status implements Core.
func (b *Blocking) Status() raft.Status { return b.shown(b.status()) }

// shown returns the part of a Raft's status that does not wait for the disk any more.
func (b *Blocking) shown(st raft.Status) raft.Status {
	if b.early(&st) {
		st.Role, st.Lead = raft.StateCandidate, raft.None
	}
	st.Commit = max(b.applied, min(st.Commit, max(b.durable, b.exposed)))
	st.FirstIndex, st.Handed, st.Applied, st.Replacing = b.offset+1, min(b.handed(), st.LastIndex), b.applied, b.snapshot != nil
	return st
}
