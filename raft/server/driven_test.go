package server

import (
	"testing"
	"time"

	"raftsim/raft"
)

// follower is an adapter whose Raft only enters terms.
type follower struct {
	Adapter
	term, last uint64
}

func (f *follower) Step(m raft.Message)       { f.term = max(f.term, m.Term) }
func (f *follower) Flush() State              { return State{Term: f.term, LastIndex: f.last} }
func (f *follower) Compact(raft.SnapshotMeta) { panic("this Raft knows of no commitment") }

// startFollower starts server 1 of three, which has applied these entries.
func startFollower(t *testing.T, entries ...raft.Entry) Core {
	t.Helper()
	last := uint64(len(entries))
	cfg := raft.Config{ID: 1, ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond}
	newCore := Drive(func(*Driver, Start) Adapter { return &follower{last: last} }, Abilities{Snapshots: true})
	core, err := newCore(cfg, 0, raft.InitialState{ConfState: raft.ConfState{Voters: []uint64{1, 2, 3}}, Entries: entries, Applied: last})
	if err != nil {
		t.Fatal(err)
	}
	return core
}

// A heartbeat without a term delays the election only if it is from the leader that the server knows.
func TestHeartbeatsWithoutTerm(t *testing.T) {
	core := startFollower(t)
	for i, tc := range []struct {
		message raft.Message
		lead    uint64
		delays  bool
	}{
		{raft.Message{Type: raft.MsgHeartbeat, From: 2}, raft.None, false},
		{raft.Message{Type: raft.MsgApp, From: 2, Term: 1}, 2, true},
		{raft.Message{Type: raft.MsgHeartbeat, From: 2}, 2, true},
		{raft.Message{Type: raft.MsgHeartbeat, From: 3}, 2, false},
	} {
		before := core.Deadline()
		if err := core.Step(int64(i+1)*int64(time.Second), &tc.message); err != nil {
			t.Fatal(err)
		}
		if lead, delays := core.Status().Lead, core.Deadline() > before; lead != tc.lead || delays != tc.delays {
			t.Errorf("message %d: leader %d, delays %v; want %d, %v", i, lead, delays, tc.lead, tc.delays)
		}
	}
}

// A removed server cannot depose a leader, but a server without a leader hears of its term.
func TestVoteForRemovedServer(t *testing.T) {
	core := startFollower(t)
	if err := core.Step(int64(time.Second), &raft.Message{Type: raft.MsgApp, From: 2, Term: 1}); err != nil {
		t.Fatal(err)
	}
	request := raft.Message{Type: raft.MsgVote, From: 4, Term: 5}
	if err := core.Step(int64(2*time.Second)-1, &request); err == nil {
		t.Error("the Raft got the request while it had a leader")
	}
	if err := core.Step(int64(2*time.Second), &request); err != nil {
		t.Errorf("the Raft did not get the request although its leader was silent: %v", err)
	}
}

// The log on the disk gets shorter even if the Raft has forgotten that the entries are committed.
func TestSnapshotBeyondCommitOfRaft(t *testing.T) {
	core := startFollower(t, raft.Entry{Index: 1}, raft.Entry{Index: 2})
	core.Snapshotted(0, raft.SnapshotMeta{Index: 2, ConfState: raft.ConfState{Voters: []uint64{1, 2, 3}}})
	if first := core.Status().FirstIndex; first != 3 {
		t.Errorf("the log begins with entry %d, want 3", first)
	}
}

// hasty is an adapter whose Raft leads, and from its second tick on takes a snapshot after each further entry.
type hasty struct {
	follower
	driver *Driver
	log    [1]raft.Entry
}

func (h *hasty) Flush() State {
	return State{Role: raft.StateLeader, Term: 1, Commit: h.last, LastIndex: h.last}
}
func (h *hasty) Compact(raft.SnapshotMeta) {}

func (h *hasty) Tick() {
	h.last++
	h.log[0] = raft.Entry{Index: h.last, Term: 1}
	h.driver.Write(h.log[:])
	m := raft.Message{Type: raft.MsgSnap, From: 1, To: 2, Term: 1, Index: h.last, LogTerm: 1}
	if h.last == 1 {
		m.Type, m.Index, m.LogTerm, m.Entries = raft.MsgApp, 0, 0, h.log[:]
	}
	h.driver.Send(m)
}

func TestLeaderWhoseSnapshotsAreAheadOfTheirData(t *testing.T) {
	members := raft.ConfState{Voters: []uint64{1, 2, 3}}
	cfg := raft.Config{ID: 1, ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond}
	core, err := Drive(func(d *Driver, _ Start) Adapter { return &hasty{driver: d} }, Abilities{Snapshots: true})(cfg, 0,
		raft.InitialState{HardState: raft.HardState{Term: 1}, ConfState: members})
	if err != nil {
		t.Fatal(err)
	}
	tick := func(want raft.MessageType, wantsSnapshot bool) {
		t.Helper()
		core.Tick(core.Deadline())
		rd := core.Ready()
		if len(rd.Dependent) != 1 || rd.Dependent[0].Type != want || rd.WantsSnapshot != wantsSnapshot {
			t.Fatalf("%+v, want one %v", rd, want)
		}
		if m := rd.Dependent[0]; want == raft.MsgApp && m.Entries[0].Index != 1 {
			t.Errorf("the append has changed with the Raft's log: %+v", m)
		}
	}
	tick(raft.MsgApp, false)
	tick(raft.MsgApp, true)
	tick(raft.MsgApp, true)
	core.Snapshotted(0, raft.SnapshotMeta{Index: 2, Term: 1, ConfState: members})
	tick(raft.MsgSnap, true)
	tick(raft.MsgApp, true)
}
