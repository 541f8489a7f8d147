package server

import (
	"testing"

	"raftsim/raft"
)

// A Raft that applies configurations restarts with the commit index of the disk. Other logs keep their bytes.
func TestBlockingStoresTheCommitOfAChange(t *testing.T) {
	live := raft.Status{Term: 1}
	b := NewBlocking(&raft.InitialState{}, func() raft.Status { return live })
	write := func(kind raft.EntryType) *raft.Ready {
		live.LastIndex++
		b.Write([]raft.Entry{{Index: live.LastIndex, Term: 1, Type: kind}})
		return b.Ready()
	}
	b.Save(1, 0)
	write(raft.EntryNormal)
	live.Commit = 1
	if rd := write(raft.EntryNormal); rd.HardStateChanged || rd.HardState.Commit != 0 {
		t.Errorf("without a change: %+v", rd)
	}
	write(raft.EntryConfChange)
	live.Commit = 3
	if !b.HasReady() {
		t.Fatal("the commitment of a change causes no write")
	}
	if rd := b.Ready(); rd.Ticket == 0 || !rd.HardStateChanged || rd.HardState != (raft.HardState{Term: 1, Commit: 3}) {
		t.Errorf("after the commitment of a change: %+v", rd)
	}
	b.Save(2, 0)
	if rd := b.Ready(); rd.HardState != (raft.HardState{Term: 2, Commit: 3}) {
		t.Errorf("in the next term: %+v", rd)
	}
}
