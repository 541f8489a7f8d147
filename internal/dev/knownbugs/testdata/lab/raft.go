package main

import (
	"encoding/json"
	"errors"
	"log"
	"math/rand"
	"os"
	"slices"
	"sync"
	"time"
)

const timeout = 300 * time.Millisecond

const follower, candidate, leader = 0, 1, 2

type entry struct {
	Term         int
	Op, Key, Val string `json:",omitempty"`
}

type snapshot struct {
	Index, Term int
	Data        map[string]string
}

// durable is the content of the file.
type durable struct {
	Term int
	Vote string
	Snap snapshot
	Log  []entry // after Snap
}

// applied is an entry or a snapshot for the service.
type applied struct {
	index int
	entry entry
	snap  *snapshot
}

type args struct {
	Kind, From                string
	Term, Index, Last, Commit int       // Last is the term at Index
	Entries                   []entry   `json:",omitempty"`
	Snap                      *snapshot `json:",omitempty"`
}

type reply struct {
	Term, Next int
	OK         bool
}

type raft struct {
	me      string
	peers   []string
	applyCh chan applied
	diskMu  sync.Mutex

	mu sync.Mutex
	durable
	wake                      *sync.Cond
	role, commit, lastApplied int
	deadline                  time.Time
	next, match               map[string]int
}

func (rf *raft) last() int { return rf.Snap.Index + len(rf.Log) }

func (rf *raft) termAt(i int) int {
	if i == rf.Snap.Index {
		return rf.Snap.Term
	}
	return rf.Log[i-rf.Snap.Index-1].Term
}

func (rf *raft) persist() { rf.save(must(json.Marshal(rf.durable))) }

func (rf *raft) save(state []byte) {
	rf.diskMu.Lock()
	defer rf.diskMu.Unlock()
	os.Remove("state.new")
	f := must(os.Create("state.new"))
	must(f.Write(state))
	check(f.Sync())
	check(f.Close())
	check(os.Rename("state.new", "state"))
	folder := must(os.Open("."))
	check(folder.Sync())
	folder.Close()
}

func (rf *raft) begin() {
	if state, err := os.ReadFile("state"); !errors.Is(err, os.ErrNotExist) {
		check(err)
		check(json.Unmarshal(state, &rf.durable))
	}
	rf.persist()
	rf.wake, rf.commit = sync.NewCond(&rf.mu), rf.Snap.Index
	rf.resetTimer()
	go rf.ticker()
	go rf.applier()
}

func (rf *raft) resetTimer() {
	rf.deadline = time.Now().Add(timeout + time.Duration(rand.Int63n(int64(timeout))))
}

func (rf *raft) getState() (term int, leads bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.role == leader
}

func (rf *raft) observe(term int) {
	if term > rf.Term {
		if rf.role == leader {
			rf.resetTimer()
		}
		rf.Term, rf.Vote, rf.role = term, "", follower
		rf.persist()
		log.Println("following in term", term)
	}
}

func (rf *raft) ticker() {
	for {
		time.Sleep(time.Duration(80+rand.Intn(40)) * time.Millisecond)
		rf.mu.Lock()
		if rf.role == leader {
			rf.broadcast()
		} else if time.Now().After(rf.deadline) {
			rf.campaign()
		}
		rf.mu.Unlock()
	}
}

func (rf *raft) campaign() {
	rf.Term, rf.Vote, rf.role = rf.Term+1, rf.me, candidate
	rf.persist()
	rf.resetTimer()
	log.Println("starting an election in term", rf.Term)
	a, votes := args{Kind: "vote", From: rf.me, Term: rf.Term, Index: rf.last(), Last: rf.termAt(rf.last())}, 1
	for _, peer := range rf.peers {
		go func() {
			r, ok := call(peer, a)
			if !ok {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.observe(r.Term)
			if !r.OK || rf.Term != a.Term || rf.role != candidate {
				return
			}
			votes++
			if votes != (len(rf.peers)+1)/2+1 {
				return
			}
			if *bug == bugWin {
				rf.mu.Unlock()
				rf.mu.Lock()
			}
			rf.role, rf.next, rf.match = leader, map[string]int{}, map[string]int{}
			for _, p := range rf.peers {
				rf.next[p] = rf.last() + 1
			}
			log.Println("became leader in term", rf.Term)
			rf.broadcast()
		}()
	}
}

func (rf *raft) start(e entry) (index, term int, leads bool) {
	if *bug == bugStart {
		if _, leads := rf.getState(); !leads {
			return 0, 0, false
		}
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != leader && *bug != bugStart {
		return 0, 0, false
	}
	e.Term = rf.Term
	rf.Log = append(rf.Log, e)
	if *bug == bugSave {
		go rf.saveAndSend(must(json.Marshal(rf.durable)))
		return rf.last(), rf.Term, true
	}
	rf.persist()
	rf.broadcast()
	return rf.last(), rf.Term, true
}

func (rf *raft) saveAndSend(state []byte) {
	rf.save(state)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.broadcast()
}

func (rf *raft) broadcast() {
	for _, peer := range rf.peers {
		go rf.replicate(peer, rf.Term)
	}
}

func (rf *raft) replicate(peer string, term int) {
	rf.mu.Lock()
	isDeposed := rf.role != leader || rf.Term != term
	if isDeposed && *bug != bugSend {
		rf.mu.Unlock()
		return
	}
	a := args{Kind: "append", From: rf.me, Term: rf.Term, Index: min(rf.next[peer]-1, rf.last()), Commit: rf.commit}
	if snap := rf.Snap; a.Index < snap.Index {
		a.Kind, a.Snap, a.Index = "snapshot", &snap, snap.Index
	} else {
		a.Last, a.Entries = rf.termAt(a.Index), slices.Clone(rf.Log[a.Index-rf.Snap.Index:])
	}
	rf.mu.Unlock()
	r, ok := call(peer, a)
	if !ok {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(r.Term)
	if rf.role != leader || rf.Term != a.Term {
		return
	}
	if !r.OK {
		rf.next[peer] = max(r.Next, rf.match[peer]+1)
		go rf.replicate(peer, term)
		return
	}
	rf.match[peer] = max(rf.match[peer], a.Index+len(a.Entries))
	rf.next[peer] = rf.match[peer] + 1
	for i := rf.last(); i > rf.commit && rf.termAt(i) == rf.Term; i-- {
		copies := 1
		for _, p := range rf.peers {
			if rf.match[p] >= i {
				copies++
			}
		}
		if 2*copies > len(rf.peers)+1 {
			rf.commitTo(i)
		}
	}
}

func (rf *raft) commitTo(index int) {
	rf.commit = max(rf.commit, index)
	if *bug == bugBatch {
		go rf.deliver(rf.takeBatch())
	}
	rf.wake.Signal()
}

func (rf *raft) handle(a args) reply {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(a.Term)
	if a.Term < rf.Term {
		return reply{Term: rf.Term}
	}
	if a.Kind == "vote" {
		mine := rf.termAt(rf.last())
		if a.Last < mine || a.Last == mine && a.Index < rf.last() || rf.Vote != "" && rf.Vote != a.From {
			return reply{Term: rf.Term}
		}
		if *bug == bugGrant {
			rf.mu.Unlock()
			rf.mu.Lock()
		}
		rf.Vote = a.From
		rf.persist()
		rf.resetTimer()
		return reply{Term: rf.Term, OK: true}
	}
	rf.role = follower
	rf.resetTimer()
	if *bug == bugFollow {
		rf.mu.Unlock()
		rf.mu.Lock()
	}
	if a.Kind == "snapshot" {
		rf.install(*a.Snap)
		return reply{Term: a.Term, OK: true}
	}
	return rf.appendEntries(a)
}

func (rf *raft) appendEntries(a args) reply {
	if a.Index < rf.Snap.Index || a.Index > rf.last() || rf.termAt(a.Index) != a.Last {
		return reply{Term: rf.Term, Next: rf.commit + 1}
	}
	for i, e := range a.Entries {
		if at := a.Index + 1 + i; at > rf.last() || rf.termAt(at) != e.Term {
			rf.Log = append(rf.Log[:at-rf.Snap.Index-1], a.Entries[i:]...)
			rf.persist()
			break
		}
	}
	if rf.Term == a.Term {
		rf.commitTo(min(a.Commit, a.Index+len(a.Entries)))
	}
	return reply{Term: a.Term, OK: true}
}

func (rf *raft) install(snap snapshot) {
	if snap.Index <= rf.commit {
		return
	}
	if snap.Index <= rf.last() && rf.termAt(snap.Index) == snap.Term {
		rf.commitTo(snap.Index)
		return
	}
	rf.Snap, rf.Log, rf.commit = snap, nil, snap.Index
	rf.persist()
	log.Println("installed a snapshot at", snap.Index)
	if *bug == bugInstall {
		go rf.deliver(rf.takeBatch())
	}
	rf.commitTo(snap.Index)
}

func (rf *raft) takeBatch() (batch []applied) {
	if snap := rf.Snap; rf.lastApplied < snap.Index {
		batch, rf.lastApplied = append(batch, applied{index: snap.Index, snap: &snap}), snap.Index
	}
	for ; rf.lastApplied < rf.commit; rf.lastApplied++ {
		batch = append(batch, applied{index: rf.lastApplied + 1, entry: rf.Log[rf.lastApplied-rf.Snap.Index]})
	}
	return batch
}

func (rf *raft) deliver(batch []applied) {
	for _, m := range batch {
		rf.applyCh <- m
	}
}

func (rf *raft) applier() {
	for {
		rf.mu.Lock()
		for rf.lastApplied >= rf.commit {
			rf.wake.Wait()
		}
		batch := rf.takeBatch()
		rf.mu.Unlock()
		rf.deliver(batch)
	}
}

func (rf *raft) compact(index int, data map[string]string) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index <= rf.Snap.Index || index > rf.last() {
		return
	}
	rf.Snap, rf.Log = snapshot{Index: index, Term: rf.termAt(index), Data: data}, slices.Clone(rf.Log[index-rf.Snap.Index:])
	rf.persist()
	log.Println("took a snapshot at", index)
}
