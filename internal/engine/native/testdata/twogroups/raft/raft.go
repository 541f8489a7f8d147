// Package raft is the least that looks like hashicorp/raft.
package raft

import "sync/atomic"

type FSMSnapshot interface{}

type SnapshotSink interface {
	Create(uint64)
	InstallSnapshot()
}

type raftState struct{ currentTerm uint64 }

func (r *raftState) setCurrentTerm(term uint64) { atomic.StoreUint64(&r.currentTerm, term) }

type Raft struct {
	raftState
	snapshots, trans SnapshotSink
}

var req struct{ index, LastLogIndex uint64 }

//go:noinline
func NewRaft() *Raft { return new(Raft) }

func (r *Raft) Enter(term uint64)      { r.setCurrentTerm(term) }
func (r *Raft) VerifyLeader()          { r.setLastSnapshot(1) }
func (r *Raft) setLastSnapshot(uint64) {}
func (r *Raft) takeSnapshot()          { r.snapshots.Create(req.index); r.setLastSnapshot(1) }
func (r *Raft) sendLatestSnapshot()    { r.trans.InstallSnapshot() }
func (r *Raft) installSnapshot()       { r.snapshots.Create(1); r.setLastSnapshot(1) }
func (r *Raft) restoreSnapshot()       { r.setLastSnapshot(1) }
