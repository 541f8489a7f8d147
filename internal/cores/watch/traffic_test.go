package watch

import (
	"testing"
	"time"

	"raftsim/raft"
)

// A leader sends each follower the data of an entry once. Only simple cores may send it again with
// each new entry.
func TestEntriesAreSentOnce(t *testing.T) {
	for limited, want := range map[bool]int{true: 1, false: 0} {
		w, _ := newCalmRun()
		w.Config.Limited = limited
		n := w.servers[0]
		n.sent = traffic{bytes: needCopies*100 + 1, needed: 100}
		n.judgeBytes()
		if found := w.Config.Findings.All(); len(found) != want {
			t.Errorf("limited %v: found %v, want %d", limited, found, want)
		}
	}
}

// A follower needs an entry that it has not acknowledged when the count begins, or when it gets an older snapshot.
func TestEntriesThatAFollowerStillNeeds(t *testing.T) {
	const entry = 9
	send := func(n *Server) {
		n.judgeReplication(&raft.Message{Type: raft.MsgApp, To: 2, Term: 2, Index: entry - 1, Entries: []raft.Entry{{Index: entry, Term: 2, Data: []byte("x")}}})
	}
	snapshot := func(n *Server) {
		n.judgeReplication(&raft.Message{Type: raft.MsgSnap, To: 2, Term: 2, Index: entry - 1})
	}
	acknowledge := func(n *Server) {
		n.followerAnswered(&raft.Message{Type: raft.MsgAppResp, From: 2, Term: 2, Index: entry})
	}
	beginCount := func(n *Server) {
		n.watcher.calm = calm{}
		n.watcher.judgeTraffic(n, 0)
	}
	type steps = []func(*Server)
	for name, tc := range map[string]struct {
		steps steps
		want  int
	}{
		"under way when the count begins": {steps{send, beginCount, send}, 0},
		"and sent three more times":       {steps{send, beginCount, send, send, send}, 1},
		"acknowledged before the count":   {steps{send, acknowledge, beginCount, send}, 1},
		"once after each snapshot":        {steps{send, snapshot, send, snapshot, send}, 0},
		"four times after a snapshot":     {steps{send, snapshot, send, send, send, send}, 1},
		"acknowledged before snapshots":   {steps{send, acknowledge, snapshot, send, snapshot, send}, 1},
	} {
		w, _ := newCalmRun()
		w.Config.Limited, w.Config.Raft.HeartbeatInterval = true, time.Second
		n := w.servers[0]
		n.Status = raft.Status{ID: 1, Role: raft.StateLeader, Term: 2, FirstIndex: entry + 2}
		n.forgetFollowers()
		for _, step := range tc.steps {
			step(n)
		}
		n.judgeBytes()
		if found := w.Config.Findings.All(); len(found) != tc.want {
			t.Errorf("%s: found %v, want %d", name, found, tc.want)
		}
	}
}
