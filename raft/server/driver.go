package server

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"raftsim/raft"
)

// A Driver is the storage and the transport of a Raft behind an [Adapter]. The Raft may take a write
// for durable when the call returns: the driver holds back all that depends on it. The driver panics
// with an [Error] if the adapter breaks its contract. Where it knows the right value, it compares that
// with the Raft's, and a difference is a violation.
type Driver struct {
	cfg     raft.Config
	can     Abilities
	start   func(*Driver, Start) Adapter
	adapter Adapter
	disk    Blocking
	timer   Timer
	now     int64

	state   State           // of the last Flush, with the configuration of an entry if one fits
	live    raft.Status     // the same for Blocking
	configs []configuration // as of the snapshot, and of each change in the log

	snapshot      raft.SnapshotMeta // the log begins after it
	previous      uint64            // the snapshot before the server's last own one; a message may still wait to carry it
	forgotten     uint64            // the Raft has no entries up to here
	arrived       *raft.Message     // with a snapshot, while the Raft handles it
	wantsSnapshot bool
	peers         map[uint64]*peer
	isTicking     bool

	sent, urgent []raft.Message // since the last Flush
	waiters      []durableWaiter
	transfer     handover
	readName     uint64
	openReads    []namedRead // oldest first
	answers      []raft.ReadState

	asker  asker // zero outside Adapter.Step
	notes  snapshotNotes
	report func(signature, text string)
	broken []string // the signatures that are reported
}

// durableWaiter is a call of WhenDurable. Its ticket is 0 until the write is handed out.
type durableWaiter struct {
	ticket uint64
	done   func()
}

func newDriver(cfg raft.Config, now int64, in *raft.InitialState, can Abilities) *Driver {
	const idShift, incarnationShift = 56, 32
	d := &Driver{cfg: cfg, can: can, now: now, timer: NewTimer(cfg, now, in.HardState)}
	d.notes.held, d.peers = map[uint64]raft.SnapshotMeta{}, map[uint64]*peer{}
	d.readName = cfg.ID<<idShift | in.Incarnation<<incarnationShift%(1<<idShift)
	d.disk = NewBlocking(in, func() raft.Status { return d.live })
	d.disk.keepsCommit = true
	d.live.Commit = in.Applied
	d.snapshot.ConfState = in.ConfState
	switch {
	case can.Snapshots && in.Snapshot.Index > 0 && !in.ConfState.IsEmpty():
		d.snapshot = in.Snapshot
		d.disk.compact(in.Snapshot.Index)
	case in.FirstVoters != nil:
		d.snapshot.ConfState = raft.ConfState{Voters: in.FirstVoters}
	}
	d.configs = []configuration{{d.snapshot.Index, d.snapshot.ConfState}}
	d.noteChanges(d.disk.log)
	return d
}

// restart replaces the Raft by one that starts with all that it has stored.
func (d *Driver) restart() {
	d.waiters, d.forgotten = nil, d.snapshot.Index
	if d.snapshot.Index > 0 {
		d.notes.held[d.snapshot.Index] = d.snapshot
	}
	d.adapter = d.start(d, Start{
		Config: d.cfg, Term: d.disk.state.Term, Vote: d.disk.state.Vote, Commit: d.committed(),
		SnapshotIndex: d.snapshot.Index, SnapshotTerm: d.snapshot.Term, Members: d.snapshot.ConfState.Clone(),
		Entries: cloneEntries(slices.Concat(d.disk.log, d.disk.entries)),
	})
}

// Save stores a term and the vote in it.
func (d *Driver) Save(term, vote uint64) {
	if hs := &d.disk.state; term != hs.Term || vote != hs.Vote {
		d.checkSave(term, vote)
		d.disk.Save(term, vote)
	}
}

// Write stores entries. The first one that the log does not have yet replaces everything from its
// index on. So a Raft may also pass its whole log each time.
func (d *Driver) Write(entries []raft.Entry) {
	for len(entries) > 0 && d.hasEntry(entries[0].Index, entries[0].Term) {
		d.checkKnown(&entries[0])
		entries = entries[1:]
	}
	if len(entries) == 0 {
		return
	}
	next := min(entries[0].Index, d.disk.last()+1)
	for i := range entries {
		if index := entries[i].Index; index != next+uint64(i) {
			breach("Driver.Write: Entry.Index is %d, but the next entry of the log is %d; a snapshot from the leader needs Driver.Install first", index, next+uint64(i))
		}
	}
	d.checkStore("Driver.Write", next)
	d.cut(next - 1)
	entries = cloneEntries(entries)
	d.disk.Write(entries)
	d.noteChanges(entries)
}

// Install stores the snapshot of the MsgSnap that the Raft is handling. Call it if the Raft has
// accepted that snapshot, and before you write later entries.
func (d *Driver) Install() {
	m := d.arrived
	if m == nil {
		breach("Driver.Install: the Raft is not handling a MsgSnap; call Install in that Step, or in the Flush after it")
	}
	d.forgotten = max(d.forgotten, m.Index)
	if d.hasEntry(m.Index, m.LogTerm) {
		return // the state machine gets there with the entries of the log
	}
	d.checkStore("Driver.Install", m.Index)
	d.snapshot = snapshotIn(m)
	d.configs = []configuration{{m.Index, *m.Conf}}
	d.disk.install(m)
}

func snapshotIn(m *raft.Message) raft.SnapshotMeta {
	return raft.SnapshotMeta{Index: m.Index, Term: m.LogTerm, ConfState: *m.Conf, Size: m.Size}
}

// Send sends a message when all is durable that the Raft has stored up to the end of the next Flush.
// Within Adapter.Step, a vote or an acknowledgement must follow the calls that store what it promises.
// For a MsgSnap, the driver adds the data of the snapshot, and its configuration if Conf is nil.
func (d *Driver) Send(m raft.Message) {
	d.asker.note(&m)
	if d.prepare(&m) {
		d.sent = append(d.sent, m)
	}
}

// SendNow is Send, but appends, heartbeats and snapshots do not wait for the disk (thesis §10.2.1). The leader
// must then count its own copy of an entry only after WhenDurable has reported it.
func (d *Driver) SendNow(m raft.Message) {
	switch {
	case !isFromLeader(&m):
		d.Send(m)
	case d.prepare(&m):
		d.urgent = append(d.urgent, m)
	}
}

// WhenDurable calls done when all is durable that the Raft has stored so far. A Flush follows.
func (d *Driver) WhenDurable(done func()) {
	d.disk.saved = true
	d.waiters = append(d.waiters, durableWaiter{done: done})
}

// Confirm answers the call of ReadIndex that had this name.
func (d *Driver) Confirm(name, index uint64) {
	if i := slices.IndexFunc(d.openReads, func(r namedRead) bool { return r.name == name }); i >= 0 {
		d.answers = append(d.answers, raft.ReadState{Context: d.openReads[i].context, Index: index})
		d.openReads = slices.Delete(d.openReads, i, i+1)
	}
}

// Now returns the time of the server's clock in nanoseconds.
func (d *Driver) Now() int64 { return d.now }

// LeaderIsSilent reports whether the server has heard no leader for an election timeout. A Raft that
// refuses votes while its leader lives must be told so, because its followers get no ticks.
func (d *Driver) LeaderIsSilent() bool { return d.timer.Silent(d.now) }

// flush follows each call of the adapter. m is the message that it has handled, or nil.
func (d *Driver) flush(m *raft.Message) {
	s := d.flushAdapter()
	if d.isRemovedLeader(&s) {
		d.adapter.Tick() // its last heartbeats tell the others of the commitment
		d.live.Commit = max(d.live.Commit, d.flushAdapter().Commit)
		d.restart()
		s = d.flushAdapter()
	}
	if s.LastIndex > d.disk.last() {
		breach("Flush: State.LastIndex is %d, but Driver.Write and Driver.Install have stored the log only up to entry %d", s.LastIndex, d.disk.last())
	}
	d.cut(max(s.LastIndex, d.disk.offset))
	d.checkState(&s)
	d.disk.sent, d.sent = append(d.disk.sent, byReceiver(d.sent)...), d.sent[:0]
	d.disk.urgent, d.urgent = append(d.disk.urgent, byReceiver(d.urgent)...), d.urgent[:0]
	d.describe(s, m)
	st := d.disk.Status()
	d.timer.Observe(d.now, m, &st)
}

func (d *Driver) flushAdapter() State {
	s := d.adapter.Flush()
	d.checkSnapshots(&s)
	return s
}

// byReceiver sorts messages, so that a Raft which loops over a map of its peers is deterministic.
func byReceiver(messages []raft.Message) []raft.Message {
	slices.SortStableFunc(messages, func(a, b raft.Message) int { return cmp.Compare(a.To, b.To) })
	return messages
}

// describe derives the status of the core from the state of the Raft.
func (d *Driver) describe(s State, m *raft.Message) {
	st := &d.live
	switch {
	case s.Role == raft.StateLeader:
		st.Lead = d.cfg.ID
	case s.Role == raft.StateFollower && m != nil && m.Term == s.Term && isFromLeader(m) && !isBareHeartbeat(m):
		st.Lead = m.From
	case s.Role != st.Role || s.Term != st.Term:
		st.Lead = raft.None
	}
	if s.Role != st.Role || s.Term != st.Term {
		d.transfer = handover{}
		if d.disk.early(st) { // the checkers have not seen it lead, so its messages are lost
			d.disk.sent, d.disk.urgent = slices.DeleteFunc(d.disk.sent, func(m raft.Message) bool { return isFromLeader(&m) }), nil
		}
	}
	st.ID, st.Role, st.Term, st.Vote, st.Transferee = d.cfg.ID, s.Role, s.Term, s.Vote, d.transfer.to
	st.Commit, st.LastIndex, st.LastTerm = max(st.Commit, s.Commit), d.disk.last(), d.termAt(d.disk.last())
	inForce := d.inForce(&s)
	d.state, d.state.Members, st.ConfIndex = s, inForce.conf, inForce.index
	st.Learner = slices.Contains(inForce.conf.Learners, st.ID)
}

// cut forgets the entries after one.
func (d *Driver) cut(kept uint64) {
	if kept < d.disk.last() {
		d.disk.cut(kept)
		d.configs = slices.DeleteFunc(d.configs, func(c configuration) bool { return c.index > kept })
	}
}

// committed returns the last entry that the Raft or the disk knows to be committed.
func (d *Driver) committed() uint64 { return max(d.live.Commit, d.disk.state.Commit) }

// hasEntry reports whether the log has an entry, or the snapshot replaces it.
func (d *Driver) hasEntry(index, term uint64) bool {
	return index <= d.disk.offset || index <= d.disk.last() && d.termAt(index) == term
}

func (d *Driver) termAt(index uint64) uint64 {
	if index == d.disk.offset {
		return d.snapshot.Term
	}
	return d.disk.entry(index).Term
}

func cloneEntries(entries []raft.Entry) []raft.Entry {
	entries = slices.Clone(entries)
	for i := range entries {
		entries[i].Data = bytes.Clone(entries[i].Data)
	}
	return entries
}

// breach reports that an adapter has broken its contract.
func breach(format string, values ...any) { panic(Error(fmt.Sprintf(format, values...))) }
