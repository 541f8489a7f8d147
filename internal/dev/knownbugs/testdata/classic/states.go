//go:build states

package main

import "raftsim/scenarios/hosted/simclient/raftstate"

var watched *raftstate.Raft

func (s *server) watch() {
	var options []raftstate.Option
	if s.bug == bugSelfCount { // its author means to store later
		options = append(options, raftstate.StoresLater)
	}
	watched = raftstate.Watch(&s.mu, s.id(), s.state, options...)
}

func (s *server) state() raftstate.State {
	return raftstate.State{
		Term: s.term, Vote: s.vote, Leader: s.role == leader, Candidate: s.role == candidate, Commit: s.commit,
		SnapshotIndex: s.snapshot.Index, SnapshotTerm: s.snapshot.Term, LastIndex: s.lastIndex(), Voters: s.members(),
		Entry: func(i int) (int, any) { return s.entryAt(i).Term, &s.entries[i-s.snapshot.Index-1] },
	}
}

func reportStored() { watched.Stored() }

type storing func()

func reportStoring() storing { return watched.Storing() }

func (done storing) end() { done() }
