// Package old runs former releases of etcd's Raft in this project's simulator, to show the defects that
// they had. docs/evidence/findings.md lists them.
//
// A file such as v3.5.36.mod stands for each release, and replaces go.mod:
//
//	go run -modfile=v3.5.36.mod ./simrun campaign --seeds 1-100
//
// The releases have other import paths. Package library has the same names for all of them. Its folders
// are modules, and each file for a release chooses one.
package old

import (
	"fmt"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios/etcdraft/old/library"
)

// Core adapts a RawNode to the interface of raft/server. A RawNode has one Ready at a time: the next one
// comes after the write of the one before (Advance). So a leader sends nothing while its disk writes.
// Releases before v3.6 have no other mode.
//
// Logs are never compacted, so there are no snapshots. The timer of raft/server times the elections, as
// in package etcdraft.
type Core struct {
	server.Basic
	cfg   raft.Config
	raw   *library.RawNode
	store *storage
	timer server.Timer
	reads reads
	members
	now   int64
	leads uint64 // the term that it leads, 0 for none

	hs      raft.HardState // as the last Ready had it
	written raft.HardState // the newest hard state that was handed out to be written
	last    raft.EntryID   // the last entry of the log
	handed  uint64         // the last entry that was handed out to be written
	applied uint64
	own     []raft.Entry   // of this leader, not handed out yet
	ticket  uint64         // the last issued
	writing *library.Ready // issued and not acknowledged
	held    []raft.Message // appends that arrived during the write
}

// storage is the log in memory, and the configuration of the start.
type storage struct {
	*library.MemoryStorage
	conf library.ConfState
}

// InitialState implements library.Storage.
func (s *storage) InitialState() (library.HardState, library.ConfState, error) {
	hs, _, err := s.MemoryStorage.InitialState()
	return hs, s.conf, err
}

// NewCore is a server.NewCore.
func NewCore(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	if initial.Offset != 0 || initial.Lost != (raft.EntryID{}) {
		return nil, fmt.Errorf("a log that does not begin with entry 1, or has lost entries: %w", raft.ErrUnsupported)
	}
	hs := initial.HardState
	c := &Core{
		cfg: cfg, now: now, store: &storage{library.NewMemoryStorage(), toConfState(&initial.ConfState)},
		timer: server.NewTimer(cfg, now, hs), reads: newReads(cfg.ID, initial.Incarnation), members: newMembers(&initial),
		hs: hs, written: hs, applied: initial.Applied,
	}
	for i := range initial.Entries {
		e := &initial.Entries[i]
		must(c.store.Append([]library.Entry{toEntry(e)}))
		c.last = raft.EntryID{Index: e.Index, Term: e.Term}
	}
	c.handed = c.last.Index
	must(c.store.SetHardState(library.HardState{Term: hs.Term, Vote: hs.Vote, Commit: hs.Commit}))
	var err error
	c.raw, err = library.NewRawNode(cfg, c.store, initial.Applied, silent{})
	return c, err
}

// observe updates the timer after an event. m is the message that was handled, or nil for other
// events.
func (c *Core) observe(now int64, m *raft.Message) {
	c.now = max(c.now, now)
	st := c.Status()
	c.reads.follow(st.Lead)
	switch {
	case st.Role != raft.StateLeader:
		c.leads = 0
	case c.leads != st.Term:
		c.leads, c.pending, c.own = st.Term, c.last.Index, nil
		c.appended(raft.Entry{}, st.Term) // a new leader begins with an empty entry
		st.LastIndex, st.LastTerm = c.last.Index, c.last.Term
	}
	c.timer.Observe(c.now, m, &st)
}

// appended notes an entry that etcd's leader has put into its log.
func (c *Core) appended(e raft.Entry, term uint64) {
	e.Index, e.Term = c.last.Index+1, term
	c.last = raft.EntryID{Index: e.Index, Term: e.Term}
	c.own = append(c.own, e)
}

// Entry returns an entry that this server appended as the leader and has not handed out yet. The judges
// ask for it.
func (c *Core) Entry(index uint64) (raft.Entry, bool) {
	for _, e := range c.own {
		if e.Index == index {
			return e, true
		}
	}
	return raft.Entry{}, false
}

// Step implements server.Core. A RawNode does not say where its log ends. So appends wait for the end of
// a write: then the next Ready has their entries at once. Only the entries wait. The server learns at once
// that the sender leads.
func (c *Core) Step(now int64, m *raft.Message) error {
	if m.Type == raft.MsgApp && len(m.Entries) > 0 && c.writing != nil {
		c.held = append(c.held, copyOf(m))
		if st := c.Status(); m.Term < st.Term || m.Term == st.Term && m.From == st.Lead {
			c.observe(now, m)
			return nil
		}
		empty := *m // a leader may send the same append without entries
		empty.Entries, m = nil, &empty
	}
	e, err := toEtcd(m)
	if err != nil {
		return err
	}
	if (m.Type == raft.MsgVote || m.Type == raft.MsgPreVote) && c.leads == 0 && c.timer.Silent(now) {
		e.Context = []byte(transfer) // without ticks, etcd does not notice that the leader is silent
	}
	err = c.raw.Step(e)
	c.observe(now, m)
	return err
}

// Tick implements server.Core.
func (c *Core) Tick(now int64) {
	c.now = max(c.now, now)
	c.askAgain()
	switch {
	case !c.timer.Due(now):
	case c.leads != 0:
		c.raw.Tick()
		c.observe(now, nil)
	default:
		c.Campaign(now)
	}
}

// Deadline implements server.Core.
func (c *Core) Deadline() int64 {
	if len(c.reads.asked) > 0 {
		return min(c.timer.Deadline(), c.reads.again)
	}
	return c.timer.Deadline()
}

// Campaign implements server.Core.
func (c *Core) Campaign(now int64) {
	if c.members.now.IsVoter(c.cfg.ID) { // before v3.4, only etcd's own timer checks this
		_ = c.raw.Campaign()
	}
	c.observe(now, nil)
}

// Propose implements server.Core. etcd does not return the index of the new entry, but it is the next one.
func (c *Core) Propose(_ int64, data []byte) (index, term uint64, err error) {
	st := c.Status()
	if st.Role != raft.StateLeader {
		return 0, 0, raft.ErrNotLeader
	}
	if st.Transferee != raft.None || !c.members.now.IsMember(c.cfg.ID) {
		return 0, 0, raft.ErrProposalDropped // before v3.4, etcd drops it and reports no error
	}
	data = append([]byte(nil), data...)
	if c.last.Index-st.Commit >= uint64(c.cfg.MaxUncommitted) || c.raw.Propose(data) != nil {
		return 0, 0, raft.ErrProposalDropped
	}
	c.appended(raft.Entry{Data: data}, st.Term)
	return c.last.Index, st.Term, nil
}

// HasReady implements server.Core.
func (c *Core) HasReady() bool {
	return len(c.reads.answers) > 0 || c.told != c.index || c.writing == nil && c.raw.HasReady()
}

// Ready implements server.Core. The documentation of etcd's Ready lets the host write entries and apply
// committed ones at the same time, as etcd itself does.
func (c *Core) Ready() *raft.Ready {
	c.told = c.index
	rd := &raft.Ready{}
	if c.writing == nil && c.raw.HasReady() {
		c.handOut(rd, c.raw.Ready())
	}
	rd.Reads, c.reads.answers = c.reads.answers, nil
	return rd
}

func (c *Core) handOut(rd *raft.Ready, from library.Ready) {
	for _, r := range from.ReadStates {
		c.answered(r.RequestCtx, r.Index)
	}
	if hs := from.HardState; hs.Term != 0 {
		c.hs = raft.HardState{Term: hs.Term, Vote: hs.Vote, Commit: hs.Commit}
	}
	for i := range from.CommittedEntries {
		e := fromEntry(&from.CommittedEntries[i])
		rd.Committed = append(rd.Committed, e)
		if e.Type == raft.EntryConfChange {
			c.made = append(c.made, configuration{e.Index, decode(&e).Result})
			c.configure(&e)
		}
	}
	state := c.hs.Term != c.written.Term || c.hs.Vote != c.written.Vote
	for i := range from.Messages {
		m := fromEtcd(&from.Messages[i])
		if state || len(from.Entries) > 0 && c.leads == 0 { // only a leader may send and write at the same time
			rd.Dependent = append(rd.Dependent, m)
		} else {
			rd.Messages = append(rd.Messages, m)
		}
	}
	if !state && len(from.Entries) == 0 {
		c.finish(&from)
		return
	}
	c.ticket++
	rd.Ticket, rd.HardStateChanged, rd.HardState, c.written = c.ticket, true, c.hs, c.hs
	for i := range from.Entries {
		rd.Entries = append(rd.Entries, fromEntry(&from.Entries[i]))
	}
	if n := len(rd.Entries); n > 0 {
		c.last = raft.EntryID{Index: rd.Entries[n-1].Index, Term: rd.Entries[n-1].Term}
		c.handed, c.own = c.last.Index, nil
	}
	c.writing = &from
}

// finish tells etcd that a Ready is written.
func (c *Core) finish(rd *library.Ready) {
	c.writing = nil
	must(c.store.Append(rd.Entries))
	for i := range rd.CommittedEntries {
		e := fromEntry(&rd.CommittedEntries[i])
		c.committed(&e)
		c.done = e.Index
	}
	c.raw.Advance(*rd)
	c.nextQuestion()
}

// Advance implements server.Core.
func (c *Core) Advance(now int64, ticket uint64) {
	if c.writing == nil || ticket < c.ticket {
		return
	}
	c.finish(c.writing)
	c.observe(now, nil)
	held := c.held
	c.held = nil
	for i := range held {
		_ = c.Step(now, &held[i])
	}
}

// Applied implements server.Core.
func (c *Core) Applied(_ int64, index uint64) { c.applied = index }

// Status implements server.Core.
func (c *Core) Status() raft.Status {
	hs, soft, transferee := library.Status(c.raw)
	if c.told != c.index {
		transferee = c.target // a removal ends a transfer, and the judges must see both together
	}
	roles := [...]raft.Role{raft.StateFollower, raft.StateCandidate, raft.StateLeader, raft.StatePreCandidate}
	return raft.Status{
		ID: c.cfg.ID, Term: hs.Term, Vote: hs.Vote, Lead: soft.Lead, Role: roles[soft.RaftState], Transferee: transferee,
		Commit:  c.hs.Commit, // etcd may know more, but says so with the next Ready
		Applied: c.applied, LastIndex: c.last.Index, LastTerm: c.last.Term, Handed: c.handed, FirstIndex: 1,
		ConfIndex: c.told, Learner: !c.members.now.IsVoter(c.cfg.ID),
	}
}

// must panics on an error. Storage in memory cannot cause one.
func must(err error) {
	if err != nil {
		panic(fmt.Sprintf("old: impossible in this setting: %v", err))
	}
}
