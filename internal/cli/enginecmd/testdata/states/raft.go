// Package raft is a small Raft in the manner of a lab. It has a sync.RWMutex, a sync.Cond, and commands that pass gob.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"sync"
	"time"

	"mine/raftstate"
)

type Entry struct {
	Term    int
	Command interface{}
}

// Stable is what a server stores.
type Stable struct {
	Term, Vote int
	Log        []Entry // from the index 1
}

type Message struct {
	From, Term, Index, LogTerm, Commit int
	IsVote, IsReply, OK                bool
	Entries                            []Entry
}

type Raft struct {
	mu sync.RWMutex
	Stable
	me, commit            int
	isLeader, isCandidate bool
	isDead, storesLater   bool
	next                  [3]int
	heard                 time.Time
	changed               *sync.Cond
	send                  func(to int, m Message)
	save                  func(Stable)
	outbox                []func()
	watch                 *raftstate.Raft
}

func viaGob(from, to interface{}) {
	var wire bytes.Buffer
	if gob.NewEncoder(&wire).Encode(from) != nil || gob.NewDecoder(&wire).Decode(to) != nil {
		panic("gob")
	}
}

func Make(me int, stored Stable, storesLater bool, send func(int, Message), save func(Stable)) *Raft {
	r := &Raft{Stable: stored, me: me, storesLater: storesLater, send: send, save: save, heard: time.Now()}
	r.changed = sync.NewCond(&r.mu)
	var options []raftstate.Option
	if storesLater {
		options = append(options, raftstate.StoresLater)
	}
	r.watch = raftstate.Watch(&r.mu, me, func() raftstate.State {
		return raftstate.State{
			Term: r.Term, Vote: r.Vote, Leader: r.isLeader, Candidate: r.isCandidate, Commit: r.commit, LastIndex: len(r.Log),
			Entry: func(i int) (int, interface{}) { return r.Log[i-1].Term, r.Log[i-1].Command },
		}
	}, options...)
	go r.tick()
	go r.flush()
	return r
}

func (r *Raft) copyOfStable() Stable { return Stable{r.Term, r.Vote, append([]Entry(nil), r.Log...)} }

func (r *Raft) persist() {
	if !r.storesLater {
		r.save(r.copyOfStable())
		r.watch.Stored()
	}
}

// post sends a message after the state that it relies on is stored.
func (r *Raft) post(to int, m Message) {
	m.From, m.Term = r.me, r.Term
	r.outbox = append(r.outbox, func() { r.send(to, m) })
	r.changed.Signal()
}

func (r *Raft) flush() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for !r.isDead {
		outbox := r.outbox
		if r.outbox = nil; len(outbox) == 0 {
			r.changed.Wait()
			continue
		}
		if r.storesLater {
			state, done := r.copyOfStable(), r.watch.Storing()
			r.mu.Unlock()
			time.Sleep(5 * time.Millisecond)
			r.save(state)
			done()
			r.mu.Lock()
		}
		for _, send := range outbox {
			send()
		}
	}
}

func (r *Raft) termAt(index int) int {
	if index == 0 {
		return 0
	}
	return r.Log[index-1].Term
}

func (r *Raft) tick() {
	for isDead := false; !isDead; {
		time.Sleep(time.Duration(40+rand.Intn(40)) * time.Millisecond)
		r.mu.Lock()
		stands := !r.isLeader && time.Since(r.heard) > 150*time.Millisecond
		if stands {
			r.Term++
			r.Vote, r.isCandidate, r.heard = r.me, true, time.Now()
			r.persist()
		}
		for to, next := range r.next {
			if to != r.me && stands {
				r.post(to, Message{IsVote: true, Index: len(r.Log), LogTerm: r.termAt(len(r.Log))})
			} else if to != r.me && r.isLeader {
				r.post(to, Message{Index: next, LogTerm: r.termAt(next), Entries: r.copyOfStable().Log[next:], Commit: r.commit})
			}
		}
		isDead = r.isDead
		r.mu.Unlock()
	}
}

func (r *Raft) Step(m Message) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if m.Term > r.Term {
		r.Term, r.Vote, r.isLeader, r.isCandidate = m.Term, -1, false, false
		r.persist()
	}
	last := len(r.Log)
	switch {
	case m.Term < r.Term:
	case m.IsVote && !m.IsReply:
		isNewer := m.LogTerm > r.termAt(last) || m.LogTerm == r.termAt(last) && m.Index >= last
		if r.Vote < 0 && isNewer {
			r.Vote, r.heard = m.From, time.Now()
			r.persist() // of the vote
			r.post(m.From, Message{IsVote: true, IsReply: true})
		}
	case m.IsVote && r.isCandidate:
		r.isLeader, r.isCandidate, r.next = true, false, [3]int{last, last, last}
	case !m.IsReply:
		r.append(m)
	case !m.IsVote && r.isLeader:
		r.next[m.From] = m.Index
		if m.OK && m.Index > r.commit && r.termAt(m.Index) == r.Term {
			r.commit = m.Index
		}
	}
}

func (r *Raft) append(m Message) {
	r.isCandidate, r.heard = false, time.Now()
	if m.Index > len(r.Log) || r.termAt(m.Index) != m.LogTerm {
		r.post(m.From, Message{IsReply: true, Index: r.commit})
		return
	}
	for i, e := range m.Entries {
		if at := m.Index + i; at == len(r.Log) || r.Log[at].Term != e.Term {
			r.Log = append(r.Log[:at], m.Entries[i:]...)
			r.persist()
			break
		}
	}
	end := m.Index + len(m.Entries)
	if m.Commit > r.commit && m.Commit <= end {
		r.commit = m.Commit
	}
	r.post(m.From, Message{IsReply: true, OK: true, Index: end})
}

func (r *Raft) Start(command interface{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isLeader {
		r.Log = append(r.Log, Entry{r.Term, command})
		r.persist()
	}
}

func (r *Raft) Commit() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.commit
}

func (r *Raft) Kill() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isDead = true
	r.changed.Signal()
}
