// Package racy is a small Raft with one race, for docs/tests/flaky-tests.md. It has no disk, and messages are calls.
package racy

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

const (
	latency   = time.Millisecond
	heartbeat = 20 * time.Millisecond
	timeout   = 200 * time.Millisecond
)

type entry struct{ term, command int }

// Server is a member of a cluster.
type Server struct {
	Applied chan int // gets the committed commands in their order

	id    int
	peers []*Server // with itself

	mu             sync.Mutex
	term, vote     int // vote is -1 for none
	leads          bool
	heard          time.Time
	log            []entry
	commit, handed int   // entries that are committed, and that were passed to Applied
	stored         []int // entries that each peer has, if it leads
}

// Start starts a cluster, which runs until stop is closed.
func Start(size int, stop chan struct{}) []*Server {
	all := make([]*Server, size)
	for id := range all {
		all[id] = &Server{Applied: make(chan int, 1000), id: id, peers: all, vote: -1, heard: time.Now()}
	}
	for _, s := range all {
		go s.tick(stop)
	}
	return all
}

func (s *Server) tick(stop chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-time.After(heartbeat):
		}
		s.mu.Lock()
		if s.leads {
			s.broadcast()
		} else if time.Since(s.heard) > timeout+rand.N(timeout) {
			s.campaign()
		}
		s.mu.Unlock()
	}
}

// Propose appends a command if the server leads.
func (s *Server) Propose(command int) (leads bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leads {
		s.log = append(s.log, entry{term: s.term, command: command})
		s.broadcast()
	}
	return s.leads
}

func (s *Server) see(term int) {
	if term > s.term {
		s.term, s.vote, s.leads = term, -1, false
	}
}

func lastTerm(log []entry) int {
	if len(log) == 0 {
		return 0
	}
	return log[len(log)-1].term
}

func (s *Server) campaign() {
	s.see(s.term + 1)
	s.vote, s.heard = s.id, time.Now()
	term, log, votes := s.term, slices.Clone(s.log), 1
	for _, peer := range s.peers {
		if peer == s {
			continue
		}
		go func() {
			time.Sleep(latency)
			granted := peer.requestVote(term, s.id, log)
			s.mu.Lock()
			defer s.mu.Unlock()
			if granted && s.term == term && !s.leads {
				if votes++; votes > len(s.peers)/2 {
					s.leads, s.stored = true, make([]int, len(s.peers))
				}
			}
		}()
	}
}

func (s *Server) requestVote(term, candidate int, log []entry) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.see(term)
	current := lastTerm(log) > lastTerm(s.log) || lastTerm(log) == lastTerm(s.log) && len(log) >= len(s.log)
	if term < s.term || s.vote != -1 || !current {
		return false
	}
	s.vote, s.heard = candidate, time.Now()
	return true
}

// broadcast sends the whole log to all servers.
func (s *Server) broadcast() {
	term, log, commit := s.term, slices.Clone(s.log), s.commit
	for _, peer := range s.peers {
		go func() {
			time.Sleep(latency)
			s.answered(peer.id, term, peer.appendEntries(term, log, commit), len(log))
		}()
	}
}

// appendEntries returns the term of the server.
func (s *Server) appendEntries(term int, log []entry, commit int) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.see(term); term < s.term {
		return s.term
	}
	if len(log) > len(s.log) || !slices.Equal(log, s.log[:len(log)]) {
		s.log = slices.Clone(log)
	}
	s.heard = time.Now()
	s.advance(commit)
	return s.term
}

func (s *Server) answered(peer, term, termOfPeer, entries int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.see(termOfPeer); s.term != term {
		return
	}
	s.stored[peer] = max(s.stored[peer], entries)
	if n := slices.Sorted(slices.Values(s.stored))[(len(s.peers)-1)/2]; n > 0 && s.log[n-1].term == term {
		s.advance(n)
	}
}

func (s *Server) advance(commit int) {
	if commit > s.commit {
		s.commit = commit
		go s.apply()
	}
}

// apply passes on the new committed commands.
func (s *Server) apply() {
	s.mu.Lock()
	entries := slices.Clone(s.log[s.handed:s.commit])
	s.handed = s.commit
	s.mu.Unlock() // before the sends
	for _, e := range entries {
		s.Applied <- e.command
	}
}
