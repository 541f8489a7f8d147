package etcdraft

import (
	"fmt"
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
	"raftsim/raft/server"
)

// Core adapts etcd's RawNode to the interface of raft/server. It uses etcd's asynchronous mode:
// etcd returns the data to write and the messages that wait for it. The server writes the data and
// reports back. All other messages leave at once, as etcd's documentation allows.
//
// etcd normally counts ticks and draws election timeouts from crypto/rand. Here a leader gets a
// tick whenever heartbeats are due, and steps down after ElectionTick of them without a quorum. The
// adapter tells the other servers when to campaign. This avoids a weakness of programs that give
// ticks to all servers. There, each new term restarts the election timeout. Without pre-vote, a
// candidate that cannot win can so keep the others from campaigning. The scenario bare has this
// weakness: see [Scenarios].
type Core struct {
	cfg       raft.Config
	raw       *etcd.RawNode
	store     *storage
	timer     server.Timer
	reads     readNames
	members   members
	snapshots snapshots
	leads     uint64 // the term that it leads, 0 for none
	bare      bool   // it runs in the scenario bare

	hs       raft.HardState // the newest hard state
	written  raft.HardState // the newest hard state that was handed out to be written
	last     raft.EntryID   // the last entry of the log
	handed   uint64         // the last entry that was handed out to be written
	ticket   uint64         // the last issued
	writing  []batch        // issued and not acknowledged, oldest first
	applying []*raftpb.Message
	halfDone *raftpb.Message // a request to write; its entries were handed out, and its commit index was not
}

// batch has the entries and messages that wait for a ticket.
type batch struct {
	ticket    uint64
	entries   []*raftpb.Entry
	responses []*raftpb.Message // messages of etcd to itself
}

// storage is the durable log, and the configuration of the start.
type storage struct {
	*etcd.MemoryStorage
	conf *raftpb.ConfState
}

// InitialState implements etcd.Storage.
func (s *storage) InitialState() (*raftpb.HardState, *raftpb.ConfState, error) {
	hs, _, err := s.MemoryStorage.InitialState()
	return hs, s.conf, err
}

// Abilities says what Core can do.
func Abilities() server.Abilities {
	return server.Abilities{
		ReadIndex: true, Transfer: true, Snapshots: true, SingleChanges: true, JointChanges: true, Learners: true,
		AppliedConfigurations: true, EarlyChanges: true,
		PreVote: true, CheckQuorum: true, FastCatchUp: true, AsyncWrites: true, Strict: true,
	}
}

// NewCore is a server.NewCore.
func NewCore(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	if initial.Lost != (raft.EntryID{}) {
		return nil, fmt.Errorf("a log that has lost entries: %w", raft.ErrUnsupported)
	}
	hs := initial.HardState
	hs.Commit = max(hs.Commit, initial.Applied) // the disk may know of a snapshot, but not of the commitments in it
	c := &Core{
		cfg: cfg, store: &storage{etcd.NewMemoryStorage(), toConfState(&initial.ConfState)}, timer: server.NewTimer(cfg, now, hs),
		hs: hs, written: hs, reads: newReadNames(cfg.ID, initial.Incarnation),
		last: raft.EntryID{Index: initial.Offset, Term: initial.OffsetTerm},
	}
	c.members.now = configuration{index: initial.Snapshot.Index, state: initial.ConfState}
	if before := (raft.SnapshotMeta{Index: initial.Offset, Term: initial.OffsetTerm, ConfState: initial.Snapshot.ConfState}); before.Index > 0 {
		must(c.store.ApplySnapshot(&raftpb.Snapshot{Metadata: metadata(&before)}))
	}
	for i := range initial.Entries {
		e := &initial.Entries[i]
		must(c.store.Append([]*raftpb.Entry{toEntry(e)}))
		c.last = raft.EntryID{Index: e.Index, Term: e.Term}
	}
	c.handed = c.last.Index
	if s := initial.Snapshot; s.Index > initial.Offset {
		_, err := c.store.CreateSnapshot(s.Index, toConfState(&s.ConfState), nil)
		must(err)
	}
	c.snapshots.last, c.snapshots.first = initial.Snapshot, raft.ConfState{Voters: initial.FirstVoters}
	must(c.store.SetHardState(&raftpb.HardState{Term: &hs.Term, Vote: &hs.Vote, Commit: &hs.Commit}))
	var err error
	c.raw, err = etcd.NewRawNode(newConfig(cfg, c.store, initial.Applied, true))
	return c, err
}

func newConfig(cfg raft.Config, store *storage, applied uint64, async bool) *etcd.Config {
	return &etcd.Config{
		ID: cfg.ID, Storage: store, Applied: applied, AsyncStorageWrites: async,
		ElectionTick: max(2, int(cfg.ElectionTimeout/cfg.HeartbeatInterval)), HeartbeatTick: 1,
		MaxSizePerMsg: uint64(cfg.MaxBytesPerMessage), MaxInflightMsgs: cfg.MaxInflight,
		MaxInflightBytes:          uint64(max(cfg.MaxInflightBytes, cfg.MaxBytesPerMessage)),
		MaxUncommittedEntriesSize: uint64(cfg.MaxUncommittedBytes), MaxCommittedSizePerReady: uint64(cfg.MaxCommittedBytes),
		CheckQuorum: !cfg.DisableCheckQuorum, PreVote: !cfg.DisablePreVote, Logger: silent{},
		StepDownOnRemoval: true, // without it, a group is stuck when its leader is removed
	}
}

// observe updates the timer after an event. m is the message that was handled, or nil for other
// events.
func (c *Core) observe(now int64, m *raft.Message) {
	st := c.Status()
	switch {
	case st.Role != raft.StateLeader:
		c.leads, c.snapshots.sending = 0, nil
	case c.leads != st.Term:
		c.leads, c.members.pending = st.Term, c.last.Index
		c.appended(st.Term) // a new leader begins with an empty entry
		st.LastIndex, st.LastTerm = c.last.Index, c.last.Term
	}
	c.timer.Observe(now, m, &st)
}

// appended notes an entry that etcd's leader has put into its log.
func (c *Core) appended(term uint64) { c.last = raft.EntryID{Index: c.last.Index + 1, Term: term} }

// Step implements server.Core.
func (c *Core) Step(now int64, m *raft.Message) error {
	switch {
	case c.snapshots.installing != 0 && m.Type == raft.MsgSnap:
		return nil // the log is being replaced
	case m.Type == raft.MsgSnap:
		err := c.pieceArrived(m)
		c.observe(now, m)
		return err
	case m.Type == raft.MsgSnapResp:
		c.pieceAnswered(m)
		return nil
	}
	e, err := toEtcd(m)
	if err != nil {
		return err
	}
	if (m.Type == raft.MsgVote || m.Type == raft.MsgPreVote) && c.timer.Silent(now) {
		_ = c.raw.ForgetLeader() // without ticks, etcd does not notice that the leader is silent
	}
	term := c.raw.BasicStatus().GetTerm()
	err = c.raw.Step(e)
	if st := c.Status(); c.bare && st.Term != term {
		c.timer = server.NewTimer(c.cfg, now, raft.HardState{Term: st.Term}) // as etcd's own timer does
	}
	c.observe(now, m)
	return err
}

// Tick implements server.Core.
func (c *Core) Tick(now int64) {
	switch {
	case !c.timer.Due(now):
	case c.Status().Role == raft.StateLeader:
		c.raw.Tick()
		c.repeatPieces()
		c.observe(now, nil)
	default:
		c.Campaign(now)
	}
}

// Deadline implements server.Core.
func (c *Core) Deadline() int64 { return c.timer.Deadline() }

// Campaign implements server.Core.
func (c *Core) Campaign(now int64) {
	_ = c.raw.Campaign() // fails if the server may not campaign
	c.observe(now, nil)
}

// Propose implements server.Core. etcd limits the bytes of uncommitted entries but not their
// number, so Propose does that. etcd does not return the index of the new entry, but it is the next
// one.
func (c *Core) Propose(_ int64, data []byte) (index, term uint64, err error) {
	st := c.Status()
	if st.Role != raft.StateLeader {
		return 0, 0, raft.ErrNotLeader
	}
	if c.last.Index-st.Commit >= uint64(c.cfg.MaxUncommitted) || c.raw.Propose(append([]byte(nil), data...)) != nil {
		return 0, 0, raft.ErrProposalDropped
	}
	c.appended(st.Term)
	return c.last.Index, st.Term, nil
}

// HasReady implements server.Core.
func (c *Core) HasReady() bool {
	s := &c.snapshots
	if s.installing != 0 {
		return false
	}
	return c.halfDone != nil || c.raw.HasReady() || len(s.chunks)+len(s.messages) > 0 || s.complete != nil && len(c.writing) == 0
}

// Ready implements server.Core.
func (c *Core) Ready() *raft.Ready {
	if c.halfDone != nil {
		return c.writeCommit()
	}
	c.install()
	s := &c.snapshots
	rd, from := &raft.Ready{Chunks: s.chunks, Messages: s.messages}, c.raw.Ready()
	s.chunks, s.messages = nil, nil
	for _, r := range from.ReadStates {
		if answer, ok := c.reads.answered(r); ok {
			rd.Reads = append(rd.Reads, answer)
		}
	}
	if hs := from.HardState; !etcd.IsEmptyHardState(hs) {
		c.hs = raft.HardState{Term: hs.GetTerm(), Vote: hs.GetVote(), Commit: hs.GetCommit()}
	}
	for _, m := range from.Messages {
		switch m.GetTo() {
		case etcd.LocalAppendThread:
			c.write(rd, m)
		case etcd.LocalApplyThread:
			for _, e := range m.GetEntries() {
				entry := fromEntry(e)
				rd.Committed = append(rd.Committed, entry)
				if entry.Type == raft.EntryConfChange {
					c.members.handOut(&entry)
				}
			}
			c.applying = append(c.applying, m)
		default:
			if m.GetType() == raftpb.MsgSnap {
				rd.Messages = append(rd.Messages, c.sendSnapshot(m.GetTo(), m.GetTerm()))
			} else {
				rd.Messages = append(rd.Messages, fromEtcd(m))
			}
		}
	}
	return rd
}

// write turns a request to the append thread into a ticket, if there is anything to write: a commit index alone is a hint that needs no
// write of its own.
//
// etcd does not demand that entries and their commit index become durable together. That matters only for changes of the membership, since
// the commit index decides which of them is in effect after a restart. So there the commit index gets a second write.
func (c *Core) write(rd *raft.Ready, m *raftpb.Message) {
	entries, hs := m.GetEntries(), c.hs
	isChange := func(e *raftpb.Entry) bool { return e.GetType() == raftpb.EntryConfChangeV2 }
	switch {
	case !etcd.IsEmptySnap(m.GetSnapshot()):
		c.replace(rd, m.GetSnapshot())
	case hs.Commit != c.written.Commit && slices.ContainsFunc(entries, isChange):
		hs.Commit = c.written.Commit
		c.issue(rd, hs, entries)
		c.halfDone = m
		return
	case len(entries) > 0 || hs.Term != c.written.Term || hs.Vote != c.written.Vote:
		c.issue(rd, hs, entries)
	}
	c.respond(rd, m)
}

// issue hands out a hard state and entries to be written.
func (c *Core) issue(rd *raft.Ready, hs raft.HardState, entries []*raftpb.Entry) {
	c.ticket++
	c.writing = append(c.writing, batch{ticket: c.ticket, entries: entries})
	rd.Ticket, rd.HardStateChanged, rd.HardState, c.written = c.ticket, true, hs, hs
	for _, e := range entries {
		rd.Entries = append(rd.Entries, fromEntry(e))
		c.last = raft.EntryID{Index: e.GetIndex(), Term: e.GetTerm()}
		c.handed = c.last.Index
	}
}

// respond delivers the responses of a request to write when all writes so far are durable.
func (c *Core) respond(rd *raft.Ready, m *raftpb.Message) {
	for _, r := range m.GetResponses() {
		switch n := len(c.writing); {
		case r.GetTo() != c.cfg.ID:
			rd.Dependent = append(rd.Dependent, fromEtcd(r))
		case n > 0:
			c.writing[n-1].responses = append(c.writing[n-1].responses, r)
		default:
			_ = c.raw.Step(r)
			c.observe(0, nil) // the timer keeps its newest time
		}
	}
}

// Advance implements server.Core.
func (c *Core) Advance(now int64, ticket uint64) {
	done := 0
	for ; done < len(c.writing) && c.writing[done].ticket <= ticket; done++ {
		must(c.store.Append(c.writing[done].entries))
		for _, m := range c.writing[done].responses {
			_ = c.raw.Step(m)
		}
	}
	c.writing = append(c.writing[:0], c.writing[done:]...)
	if ticket >= c.snapshots.installing {
		c.snapshots.installing = 0
	}
	c.observe(now, nil)
}

// Applied implements server.Core.
func (c *Core) Applied(now int64, index uint64) {
	c.configure(index)
	done := 0
	for ; done < len(c.applying); done++ {
		entries := c.applying[done].GetEntries()
		last := entries[len(entries)-1].GetIndex()
		if last > index {
			break
		}
		if c.leavesJoint(last) {
			c.appended(c.raw.BasicStatus().GetTerm())
			c.members.pending = c.last.Index
		}
		for _, m := range c.applying[done].GetResponses() {
			_ = c.raw.Step(m)
		}
	}
	c.applying = append(c.applying[:0], c.applying[done:]...)
	c.observe(now, nil)
}

// Status implements server.Core.
func (c *Core) Status() raft.Status {
	st := c.raw.BasicStatus()
	first, _ := c.store.FirstIndex()
	return raft.Status{
		Transferee: st.LeadTransferee, ConfIndex: c.members.now.index, Learner: !c.members.now.state.IsVoter(c.cfg.ID),
		ID: st.ID, Term: st.HardState.GetTerm(), Vote: st.HardState.GetVote(), Lead: st.Lead, Role: roles[st.RaftState],
		Commit: st.HardState.GetCommit(), Applied: st.Applied, LastIndex: c.last.Index, LastTerm: c.last.Term, Handed: c.handed, FirstIndex: first,
	}
}

// must panics on an error. Storage in memory and a fixed set of voters cannot cause one.
func must(err error) {
	if err != nil {
		panic(fmt.Sprintf("etcdraft: impossible in this setting: %v", err))
	}
}
