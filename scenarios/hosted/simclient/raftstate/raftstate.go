// Package raftstate lets a Raft with goroutines report its state, so that the simulator checks Raft's rules at each step.
//
// The constructor calls Watch, and the code that writes to the disk calls Stored:
//
//	rf.watch = raftstate.Watch(&rf.mu, rf.me, func() raftstate.State {
//		return raftstate.State{
//			Term: rf.term, Vote: rf.vote, Leader: rf.role == leader, Candidate: rf.role == candidate,
//			Commit: rf.commit, LastIndex: len(rf.log) - 1,
//			Entry: func(i int) (int, interface{}) { return rf.log[i].Term, rf.log[i].Command },
//		}
//	})
//
// The simulator then takes the state before each Unlock of that lock. This takes no virtual time, and lets no other goroutine run.
// A test that makes its own servers also calls NewCluster and Crash. Outside the simulator, all functions do nothing.
//
// The package needs Go 1.15. A copy works too, if it keeps the name of this file.
package raftstate

import (
	"fmt"
	"sync"
)

// State is the state of a server. The first entry of a log has the index 1. An ID is a number or a string.
type State struct {
	Term int
	// Vote is the ID of a server. Without a vote, it is nil, "", negative, or the value that it has in term 0.
	Vote              interface{}
	Leader, Candidate bool
	Commit            int
	// These are of the entry before the log, which a snapshot has replaced. They are 0 without a snapshot.
	SnapshotIndex, SnapshotTerm int
	LastIndex                   int
	// Entry gets the indexes after SnapshotIndex, up to LastIndex. The exported fields of a command must be equal on all
	// servers, and must not change. If they may differ, return nil as the command.
	Entry func(index int) (term int, command interface{})
	// Voters is for a Raft that changes its members, or has members that do not vote. It is a slice of IDs, or a map with
	// IDs as its keys. In a joint configuration, OldVoters has the other half.
	Voters, OldVoters interface{}
}

// Option describes a Raft for Watch.
type Option func(*Raft)

// StoresLater is the option for a Raft that may release its lock before it has stored a change, and responds only after that.
func StoresLater(r *Raft) { r.storesLater = true }

// Group is the option for servers that have several Rafts, or that form several clusters. Rafts with the same name form a cluster.
func Group(name string) Option { return func(r *Raft) { r.group = name } }

// Part is a part of the state that a write covers.
type Part int

// Log includes the snapshot.
const (
	TermAndVote Part = 1 << iota
	Log
)

// Raft reports the state of one instance of a server. Its methods do nothing if it is nil.
type Raft struct {
	read        func() State
	number      int
	id, group   string
	storesLater bool

	log      logCopy
	head     []byte // the last report without its entries
	buffer   message
	writes   int
	owesStep bool // the last report was not of an Unlock
	isInRead bool
	isBroken bool
}

// Watch begins the reports of a server. Call it after the server has loaded its stored state, and before it starts its goroutines.
//
// lock is a *sync.Mutex or a *sync.RWMutex, or embeds one. It is held while read runs, so read must not take it. If a Raft
// has another lock or none, pass nil and call Report. Watch returns nil outside the simulator.
func Watch(lock sync.Locker, id interface{}, read func() State, options ...Option) *Raft {
	if simulator == nil {
		return nil
	}
	r := &Raft{read: read, number: simulator.SimNumber()}
	for _, option := range options {
		option(r)
	}
	simulator.SimAside(func() {
		r.id = nameOf(id)
		start := r.begin(isStart).text(r.id).text(r.group).flag(r.storesLater)
		watched, canWatch := lock.(interface{ SimWatch(func()) })
		if canWatch {
			watched.SimWatch(r.reportStep)
		} else if lock != nil {
			r.giveUp(fmt.Sprintf("the lock is a %T: it must be a *sync.Mutex or a *sync.RWMutex. For another lock, pass nil, and call Report in its Unlock", lock))
		}
		r.report(start, true)
	})
	return r
}

// Stored says that the current state is on the disk. Call it after each write, with the lock held. If a Raft stores the parts
// of its state in different writes, name the part.
func (r *Raft) Stored(parts ...Part) {
	if r != nil {
		simulator.SimAside(func() { r.reportWrite(0, parts) })
	}
}

// Storing is Stored for a Raft that goes on during the write. Call it with the lock held, when the Raft copies the state that it
// will write. Call done after the write, and before the response that has waited for it. done does not need the lock.
func (r *Raft) Storing(parts ...Part) (done func()) {
	if r == nil {
		return func() {}
	}
	r.writes++
	write := r.writes
	simulator.SimAside(func() { r.reportWrite(write, parts) })
	return func() { send(isStored, r.number, func(m message) message { return m.number(write) }) }
}

// Report takes the place of Unlock if Watch has got no lock. Call it at the end of each step.
func (r *Raft) Report() {
	if r != nil {
		simulator.SimAside(r.reportStep)
	}
}

// Cluster is a group of servers in a test.
type Cluster struct{ number int }

// NewCluster begins a cluster in a test. It gets each Raft that this goroutine constructs from now on, or a goroutine that it
// starts later. The simulator does not check a Raft that has no cluster. Real servers do not call this function.
func NewCluster(servers int) Cluster {
	if simulator == nil {
		return Cluster{}
	}
	c := Cluster{simulator.SimNumber()}
	c.Use()
	send(isCluster, 0, func(m message) message { return m.number(servers) })
	return c
}

// Use makes c the cluster of this goroutine again. Only a test that has several clusters at once needs it, before it starts
// or crashes a server.
func (c Cluster) Use() {
	if simulator != nil {
		simulator.SimUse(c.number)
	}
}

// Crash says that the test crashes a server of the goroutine's cluster. Call it before the test copies the disk of that server, or
// stops it. The old instance may go on running, but breaks no rule any more. That holds for its Rafts in all groups.
func Crash(id interface{}) { send(isCrash, 0, func(m message) message { return m.text(nameOf(id)) }) }

// Wipe is Crash for a server whose next instance gets an empty or a corrupted disk.
func Wipe(id interface{}) { send(isWipe, 0, func(m message) message { return m.text(nameOf(id)) }) }
