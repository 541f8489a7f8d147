// Package goraft is a small Raft with goroutines, a mutex and one bug, for docs/raft/raft-with-goroutines.md.
package goraft

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"raftsim/scenarios/hosted/simclient/raftstate"
)

const (
	heartbeat = 50 * time.Millisecond
	timeout   = 200 * time.Millisecond // each election timer is up to twice as long
	noVote    = -1
)

type role int

const (
	follower role = iota
	candidate
	leader
)

// Entry is a command in the log.
type Entry struct{ Term, Command int }

// Durable is the state that outlasts a crash. The entry at index 0 is not a command.
type Durable struct {
	Term, Vote int
	Log        []Entry
}

// Host is the network and the disk of a server. A call returns false if its request or its reply is lost.
type Host interface {
	RequestVote(to int, request VoteRequest) (Reply, bool)
	AppendEntries(to int, request AppendRequest) (Reply, bool)
	Load() (Durable, bool)
	Save(Durable)
}

// Reply is the response to both kinds of requests.
type Reply struct {
	Term    int
	Success bool
}

// Raft is one server.
type Raft struct {
	id, servers int
	host        Host
	watch       *raftstate.Raft

	mu          sync.Mutex
	term, vote  int
	log         []Entry
	role        role
	commit      int
	deadline    time.Time // of the election timer
	next, match []int     // by server, while it leads
	isStopped   bool
}

// Start starts the server id, from 0, with the state on its disk.
func Start(id, servers int, host Host) *Raft {
	rf := &Raft{id: id, servers: servers, host: host, vote: noVote, log: make([]Entry, 1)}
	if saved, ok := host.Load(); ok {
		rf.term, rf.vote, rf.log = saved.Term, saved.Vote, slices.Clone(saved.Log)
	}
	rf.resetTimer()
	rf.watch = raftstate.Watch(&rf.mu, id, func() raftstate.State {
		return raftstate.State{
			Term: rf.term, Vote: rf.vote, Leader: rf.role == leader, Candidate: rf.role == candidate,
			Commit: rf.commit, LastIndex: len(rf.log) - 1,
			Entry: func(i int) (int, any) { return rf.log[i].Term, rf.log[i].Command },
		}
	})
	go func() {
		for rf.tick() {
			time.Sleep(heartbeat/2 + rand.N(heartbeat/2))
		}
	}()
	return rf
}

// Stop ends the timers of the server.
func (rf *Raft) Stop() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.isStopped = true
}

// Propose appends a command if the server leads. That command may still be lost.
func (rf *Raft) Propose(command int) (leads bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role == leader {
		rf.log = append(rf.log, Entry{Term: rf.term, Command: command})
		rf.persist()
		rf.broadcast()
	}
	return rf.role == leader
}

// Committed returns the entries that the server knows as committed.
func (rf *Raft) Committed() []Entry {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return slices.Clone(rf.log[1 : rf.commit+1])
}

func (rf *Raft) tick() (goesOn bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	switch {
	case rf.isStopped:
		return false
	case rf.role == leader:
		rf.broadcast()
	case time.Now().After(rf.deadline):
		rf.campaign()
	}
	return true
}

// The callers of these methods hold the lock.

func (rf *Raft) persist() {
	rf.host.Save(Durable{Term: rf.term, Vote: rf.vote, Log: slices.Clone(rf.log)})
	rf.watch.Stored()
}

func (rf *Raft) resetTimer() { rf.deadline = time.Now().Add(timeout + rand.N(timeout)) }

func (rf *Raft) becomeFollower(term int) {
	if rf.role == leader {
		rf.resetTimer()
	}
	rf.term, rf.vote, rf.role = term, noVote, follower
	rf.persist()
}

func (rf *Raft) last() (index, term int) { return len(rf.log) - 1, rf.log[len(rf.log)-1].Term }
