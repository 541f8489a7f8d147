package watch

import (
	"slices"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
	"raftsim/sim"
)

// newLeadingRun returns a run in which server 1 leads term 1 and has committed an entry of it.
func newLeadingRun() (*Watcher, *factstest.CalmRun, *Server) {
	w, run := newCalmRun()
	for _, n := range w.servers {
		n.Host, n.owed.due = &factstest.LeadingHost{Conf: raft.ConfState{Voters: []uint64{1, 2, 3}}}, sim.Never
	}
	n := w.servers[0]
	n.Status = raft.Status{Role: raft.StateLeader, Term: 1, Commit: 5}
	n.owes().committed = 0
	return w, run, n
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
			n.Status.Term++
		}, nil},
		{"a read without a majority", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			w.servers[1].Health.Damaged, w.servers[2].Health.Damaged = true, true
		}, nil},
		{"a read with a majority", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			w.servers[1].Health.Damaged = true
		}, []string{read}},
		{"a read with a slow disk", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			n.Writes = append(n.Writes, facts.Write{})
		}, nil},
		{"a read after a wrong clock", func(w *Watcher, n *Server) {
			n.readTaken(2, 7)
			w.HasBrokenClocks = true
		}, nil},
		{"a proposal", func(_ *Watcher, n *Server) { n.proposalAnswered(6, nil) }, []string{proposal}},
		{"a proposal while one follower is in a later term", func(w *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			w.Config.Abilities.Strict, w.servers[1].Status.Term = false, 2
		}, []string{proposal}},
		{"a proposal while both are", func(w *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			w.Config.Abilities.Strict, w.servers[1].Status.Term, w.servers[2].Status.Term = false, 2, 2
		}, nil},
		{"a proposal while both are, and must respond", func(w *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			w.Config.Abilities.Strict, w.servers[1].Status.Term, w.servers[2].Status.Term = true, 2, 2
		}, []string{proposal}},
		{"a committed proposal", func(_ *Watcher, n *Server) {
			n.proposalAnswered(6, nil)
			n.Status.Commit = 6
		}, nil},
	} {
		w, run, n := newLeadingRun()
		tc.do(w, n)
		for range 2 * owedCommitTimeouts {
			run.Time = run.Time.Add(time.Second + 1)
			n.judgeOwed()
			if at := run.Time; slices.Contains(factstest.Signatures(&w.Cluster), read) && at <= sim.Time(owedReadTimeouts*time.Second) {
				t.Errorf("%s: reported at %v", tc.name, at)
			}
		}
		if got := factstest.Signatures(&w.Cluster); !slices.Equal(got, tc.want) {
			t.Errorf("%s: found %v, want %v", tc.name, got, tc.want)
		}
	}
}

// A follower that accepts more entries is progress.
func TestCatchingUpIsProgress(t *testing.T) {
	w, run, n := newLeadingRun()
	n.proposalAnswered(6, nil)
	for range 5 * owedCommitTimeouts {
		run.Time = run.Time.Add(time.Second)
		n.followerMoved()
		n.judgeOwed()
	}
	if got := factstest.Signatures(&w.Cluster); len(got) > 0 {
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
		host := n.Host.(*factstest.LeadingHost)
		host.AppliedIndex, host.Last = tc.applied, tc.last
		n.proposalAnswered(0, tc.err)
		if got := w.Config.Findings.All(); len(got) != tc.want || tc.want > 0 && got[0].Property != checker.Liveness {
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
		run.Time = run.Time.Add(time.Second)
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
