package watch

import (
	"slices"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/sim"
)

// leadingHost is a server of three voters. Its status is that of a leader with these indexes.
type leadingHost struct {
	runningHost
	conf          raft.ConfState
	applied, last uint64
}

func (h *leadingHost) Configuration() raft.ConfState { return h.conf }
func (h *leadingHost) ReadStatus(st *raft.Status) {
	*st = raft.Status{Role: raft.StateLeader, Term: 1, Commit: h.applied, Applied: h.applied, LastIndex: h.last}
}

// newLeadingRun returns a run in which server 1 leads term 1 and has committed an entry of it.
func newLeadingRun() (*Watcher, *calmRun, *Server) {
	w, run, _ := newWaitingRun()
	for _, n := range w.servers {
		n.host, n.owed.due = &leadingHost{conf: raft.ConfState{Voters: []uint64{1, 2, 3}}}, sim.Never
	}
	n := w.servers[0]
	n.status = raft.Status{Role: raft.StateLeader, Term: 1, Commit: 5}
	n.owes().committed = 0
	return w, run, n
}

func signatures(w *Watcher) (found []string) {
	for _, v := range w.findings.All() {
		found = append(found, v.Signature())
	}
	return found
}

// A leader owes the answer to a read for owedReadTimeouts election timeouts, and a commitment for
// owedCommitTimeouts. Both count only while it reaches a majority that works.
func TestOwedAnswers(t *testing.T) {
	const read, proposal = "LIVE/read-without-answer", "LIVE/proposal-without-commit"
	for _, tc := range []struct {
		name string
		do   func(w *Watcher, n *Server)
		want []string
	}{
		{"nothing is owed", func(*Watcher, *Server) {}, nil},
		{"a read", func(_ *Watcher, n *Server) { n.readTaken(2, 7) }, []string{read}},
		{"an answered read", func(_ *Watcher, n *Server) {
			n.readTaken(2, 7)
			n.readTaken(2, 7) // a copy
			n.readSettled(2, 7)
		}, nil},
		{"a read of another server", func(_ *Watcher, n *Server) {
			n.readTaken(2, 7)
			n.readSettled(3, 7)
		}, []string{read}},
		{"a read before the first commitment", func(_ *Watcher, n *Server) {
			n.readTaken(2, 7)
			n.owed.committed = sim.Never
		}, nil},
		{"a read in the term before", func(_ *Watcher, n *Server) {
			n.readTaken(2, 7)
			n.status.Term++
		}, nil},
		{"a read without a majority", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			w.servers[1].health.damaged, w.servers[2].health.damaged = true, true
		}, nil},
		{"a read with a majority", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			w.servers[1].health.damaged = true
		}, []string{read}},
		{"a read with a slow disk", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			n.writes = append(n.writes, write{})
		}, nil},
		{"a read after a wrong clock", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			w.clocksBroken = true
		}, nil},
		{"a proposal", func(_ *Watcher, n *Server) { n.proposalAnswered(6, nil) }, []string{proposal}},
		{"a proposal while one follower is in a later term", func(w *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			w.config.Abilities.Strict, w.servers[1].status.Term = false, 2
		}, []string{proposal}},
		{"a proposal while both are", func(w *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			w.config.Abilities.Strict, w.servers[1].status.Term, w.servers[2].status.Term = false, 2, 2
		}, nil},
		{"a proposal while both are, and must respond", func(w *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			w.config.Abilities.Strict, w.servers[1].status.Term, w.servers[2].status.Term = true, 2, 2
		}, []string{proposal}},
		{"a committed proposal", func(_ *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			n.status.Commit = 6
		}, nil},
	} {
		w, run, n := newLeadingRun()
		tc.do(w, n)
		for range 2 * owedCommitTimeouts {
			run.now = run.now.Add(time.Second + 1)
			n.judgeOwed()
			if at := run.now; slices.Contains(signatures(w), read) && at <= sim.Time(owedReadTimeouts*time.Second) {
				t.Errorf("%s: reported at %v", tc.name, at)
			}
		}
		if got := signatures(w); !slices.Equal(got, tc.want) {
			t.Errorf("%s: found %v, want %v", tc.name, got, tc.want)
		}
	}
}

// A follower that accepts more entries is progress.
func TestCatchingUpIsProgress(t *testing.T) {
	w, run, n := newLeadingRun()
	n.proposalAnswered(6, nil)
	for range 5 * owedCommitTimeouts {
		run.now = run.now.Add(time.Second)
		n.followerMoved()
		n.judgeOwed()
	}
	if got := signatures(w); len(got) > 0 {
		t.Errorf("found %v", got)
	}
}

// A leader may refuse a proposal as too much while entries wait.
func TestRefusals(t *testing.T) {
	for _, tc := range []struct {
		applied, last uint64
		err           error
		want          int
	}{
		{5, 6, raft.ErrProposalDropped, 0}, {6, 6, raft.ErrProposalDropped, 1}, {6, 6, raft.ErrTransferring, 0},
	} {
		w, _, n := newLeadingRun()
		host := n.host.(*leadingHost)
		host.applied, host.last = tc.applied, tc.last
		n.proposalAnswered(0, tc.err)
		if got := w.findings.All(); len(got) != tc.want || tc.want > 0 && got[0].Property != checker.Liveness {
			t.Errorf("applied %d of %d, %v: found %v", tc.applied, tc.last, tc.err, got)
		}
	}
}

// Judging what a leader owes allocates nothing in a run that reuses the memory of one before.
func TestOwedAnswersAllocateNothing(t *testing.T) {
	_, run, n := newLeadingRun()
	ask := func() {
		for context := range uint64(10) {
			n.readTaken(2, context)
		}
		run.now = run.now.Add(time.Second)
		n.judgeOwed()
		for context := range uint64(10) {
			n.readSettled(2, context)
		}
	}
	ask()
	if allocated := testing.AllocsPerRun(100, ask); allocated != 0 {
		t.Errorf("%v allocations", allocated)
	}
}
