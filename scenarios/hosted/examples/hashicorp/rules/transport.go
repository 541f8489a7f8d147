package rules

import (
	"io"

	"github.com/hashicorp/raft"
)

// transport shows the judge what the server sends and receives. Heartbeats arrive on their own path, as without it.
type transport struct {
	*raft.NetworkTransport
	judge    *Judge
	requests chan raft.RPC
}

func (t *transport) Consumer() <-chan raft.RPC { return t.requests }

func (t *transport) receive() {
	answers := make(chan raft.RPCResponse, 1)
	for r := range t.NetworkTransport.Consumer() {
		answered := t.judge.receives(r.Command)
		t.requests <- raft.RPC{Command: r.Command, Reader: r.Reader, RespChan: answers}
		a := <-answers
		answered(a.Response)
		r.RespChan <- a
	}
}

func (t *transport) RequestVote(id raft.ServerID, to raft.ServerAddress, r *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	err := t.NetworkTransport.RequestVote(id, to, r, a)
	if err == nil && a.Granted {
		t.judge.granted(r.Term, id)
	}
	return err
}

func (j *Judge) granted(term uint64, voter raft.ServerID) {
	j.locked(func() {
		if j.votes[term] == nil {
			j.votes[term] = map[raft.ServerID]bool{}
		}
		j.votes[term][voter] = true
	})
}

func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	// The library uses one answer for many requests, so the judge gets a flag of its own.
	accepted := false
	t.judge.sends(r.Term, id, lastIndex(r), &accepted)
	err := t.NetworkTransport.AppendEntries(id, to, r, a)
	accepted = err == nil && a.Success
	return err
}

func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, r *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	t.judge.sends(r.Term, id, r.LastLogIndex, &a.Success)
	return t.NetworkTransport.InstallSnapshot(id, to, r, a, data)
}

func (t *transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	return pipeline{inner, t.judge, id}, nil
}

type pipeline struct {
	raft.AppendPipeline
	judge *Judge
	to    raft.ServerID
}

func (p pipeline) AppendEntries(r *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.judge.sends(r.Term, p.to, lastIndex(r), &a.Success)
	return p.AppendPipeline.AppendEntries(r, a)
}

// lastIndex returns the index up to which a follower that accepts a request has the log of the leader.
func lastIndex(r *raft.AppendEntriesRequest) uint64 { return r.PrevLogEntry + uint64(len(r.Entries)) }
