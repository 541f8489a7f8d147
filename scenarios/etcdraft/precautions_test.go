package etcdraft

import (
	"errors"
	"slices"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// These tests check that the adapter takes no precautions that could hide a defect of the library.

// newMember returns n1 of a new cluster.
func newMember(t *testing.T, newCore server.NewCore, voters ...uint64) *Core {
	t.Helper()
	cfg := raft.Config{ID: 1, ElectionTimeout: time.Second, HeartbeatInterval: time.Second / 10, DisablePreVote: true}
	core, err := newCore(cfg.WithDefaults(), 0, raft.InitialState{ConfState: raft.ConfState{Voters: voters}})
	if err != nil {
		t.Fatal(err)
	}
	return core.(*Core)
}

func TestRequestsForVotesDoNotWaitForTheDisk(t *testing.T) {
	core := newMember(t, NewCore, 1, 2, 3)
	core.Campaign(0)
	if rd := core.Ready(); rd.Ticket == 0 || len(rd.Messages) != 2 || len(rd.Dependent) != 0 {
		t.Errorf("got %+v, want a write and two requests that leave at once", rd)
	}
}

func TestLibraryReadsOnlyDurableEntries(t *testing.T) {
	core := newMember(t, NewCore, 1, 2, 3)
	must(core.Step(0, &raft.Message{Type: raft.MsgApp, From: 2, To: 1, Term: 1, Entries: []raft.Entry{{Index: 1, Term: 1}}}))
	rd := core.Ready()
	before, _ := core.store.LastIndex()
	core.Advance(0, rd.Ticket)
	if after, _ := core.store.LastIndex(); before != 0 || after != 1 {
		t.Errorf("the storage ends at entry %d during the write and at %d after it, want 0 and 1", before, after)
	}
}

func TestCommitIndexIsWrittenAfterAChange(t *testing.T) {
	core := newMember(t, NewCore, 1, 2, 3)
	change := raft.ConfChange{
		Changes: []raft.ConfChangeSingle{{Type: raft.ConfChangeRemove, ID: 3}}, Result: raft.ConfState{Voters: []uint64{1, 2}},
	}
	entries := []raft.Entry{{Index: 1, Term: 1}, {Index: 2, Term: 1, Type: raft.EntryConfChange, Data: raft.AppendConfChange(nil, &change)}}
	must(core.Step(0, &raft.Message{Type: raft.MsgApp, From: 2, To: 1, Term: 1, Commit: 1, Entries: entries}))
	if rd := core.Ready(); len(rd.Entries) != 2 || rd.HardState.Commit != 0 || len(rd.Dependent) != 0 {
		t.Errorf("first Ready: got %+v, want the entries, the old commit index and no answer", rd)
	}
	if !core.HasReady() {
		t.Fatal("there is no second Ready")
	}
	if rd := core.Ready(); rd.Ticket != 2 || rd.HardState.Commit != 1 || len(rd.Dependent) != 1 {
		t.Errorf("second Ready: got %+v, want a write of the commit index, and the answer", rd)
	}
}

func TestAppendIsTakenWhileASnapshotIsWritten(t *testing.T) {
	core := newMember(t, NewCore, 1, 2, 3)
	must(core.Step(0, &raft.Message{
		Type: raft.MsgSnap, From: 2, To: 1, Term: 1, Index: 5, LogTerm: 1, Size: 1, Data: []byte{1}, Conf: &raft.ConfState{Voters: []uint64{1, 2, 3}},
	}))
	core.Advance(0, core.Ready().Ticket) // the term and the piece
	install := core.Ready()
	if install.Snapshot == nil {
		t.Fatalf("got %+v, want a snapshot", install)
	}
	must(core.Step(0, &raft.Message{Type: raft.MsgApp, From: 2, To: 1, Term: 1, Index: 5, LogTerm: 1, Entries: []raft.Entry{{Index: 6, Term: 1}}}))
	core.Advance(0, install.Ticket)
	if rd := core.Ready(); len(rd.Entries) != 1 {
		t.Errorf("got %+v, want entry 6", rd)
	}
}

// The library itself refuses a second change, and appends an empty entry in its place.
func TestBareCorePassesOnASecondChange(t *testing.T) {
	core := newMember(t, newBareCore, 1)
	core.Campaign(0)
	for core.HasReady() {
		core.Advance(0, core.Ready().Ticket)
	}
	core.Applied(0, 1)
	for i, want := range []error{nil, raft.ErrConfChangePending} {
		change := raft.ConfChange{Changes: []raft.ConfChangeSingle{{Type: raft.ConfChangeAddLearner, ID: uint64(2 + i)}}}
		if _, _, err := core.ProposeConfChange(0, &change); !errors.Is(err, want) {
			t.Fatalf("change %d: got %v, want %v", i+1, err, want)
		}
	}
	var kinds []raft.EntryType
	for _, e := range core.Ready().Entries {
		kinds = append(kinds, e.Type)
	}
	if !slices.Equal(kinds, []raft.EntryType{raft.EntryConfChange, raft.EntryNormal}) {
		t.Errorf("the new entries have the types %v, want a change and an empty entry", kinds)
	}
}

// Each case passes with the precautions of the adapter, and stands still without them.
func TestBareCoreShowsWhatPrecautionsPrevent(t *testing.T) {
	cat := catalogue(t)
	for _, name := range []string{"seeds/timer-reset-by-a-refused-candidate", "found/snapshot-without-its-receiver"} {
		file, err := campaign.Read(cat, "testdata/"+name+".seed")
		if err != nil {
			t.Fatal(err)
		}
		for scenario, want := range map[string]string{"mixed": "", "bare": "LIVE/no-progress"} {
			file.Case.Scenario = scenario
			res, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			if res.Signature != want {
				t.Errorf("%s in %s: broke %q, want %q", name, scenario, res.Signature, want)
			}
		}
	}
}
