package rules

import (
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"slices"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/simclient"
)

// Each rare change of a store is a milestone, so that faults can strike between two changes.

type logStore struct {
	raft.LogStore
	judge *Judge
}

// StoreLogs gets the entries of an append, or the new ones of a leader. Only a bootstrap uses StoreLog.
func (s logStore) StoreLogs(entries []*raft.Log) error {
	j, stored := s.judge, func() {}
	var r *raft.AppendEntriesRequest
	j.locked(func() { r, _ = j.serving.(*raft.AppendEntriesRequest) })
	if r == nil || !slices.Contains(r.Entries, entries[0]) {
		stored = j.appends(entries)
	}
	if err := s.LogStore.StoreLogs(entries); err != nil {
		return err
	}
	stored()
	for _, e := range entries {
		if e.Type == raft.LogConfiguration || e.Type == raft.LogNoop {
			simclient.Milestone("stores a " + e.Type.String())
		}
		j.agree(logsMatch, position{e.Index, e.Term}.String(), fmt.Sprintf("%v %08x", e.Type, crc32.ChecksumIEEE(e.Data)))
	}
	return nil
}

// DeleteRange may take what a snapshot covers, and what is not committed.
func (s logStore) DeleteRange(from, to uint64) error {
	j := s.judge
	<-j.started
	snapshot, commit := j.latestSnapshot().index, j.node.CommitIndex()
	j.assert(max(from, snapshot+1) > min(to, commit), keepsCommitted, "it deletes", from, "to", to, "with a snapshot up to", snapshot, "and the commit index", commit)
	err := s.LogStore.DeleteRange(from, to)
	if to > snapshot {
		simclient.Milestone("cuts the end of its log")
	}
	return err
}

// The keys of the library in its stable store.
const currentTerm, voteTerm, voteCandidate = "CurrentTerm", "LastVoteTerm", "LastVoteCand"

// stableStore checks the term and the vote. The library reads its vote before it grants one, and saves the term of
// a vote before the candidate.
type stableStore struct {
	raft.StableStore
	judge *Judge
	term  uint64                   // the highest one that was saved
	asked *raft.RequestVoteRequest // the last request for which the library has read its vote
}

// newStableStore checks the vote that a server finds at its start.
func newStableStore(inner raft.StableStore, j *Judge) *stableStore {
	s := &stableStore{StableStore: inner, judge: j}
	_, _ = s.Get([]byte(voteCandidate))
	return s
}

func (s *stableStore) SetUint64(key []byte, term uint64) error {
	if err := s.StableStore.SetUint64(key, term); err != nil {
		return err
	}
	switch j := s.judge; string(key) {
	case currentTerm:
		j.locked(func() {
			j.assert(term >= s.term, risingTerm, "it saves term", term, "after term", s.term)
			s.term = max(s.term, term)
		})
	case voteTerm:
		candidate := string(j.address)
		if s.asked != nil && s.asked.Term == term {
			candidate = string(s.asked.Addr)
		}
		// Without a candidate, the store has no vote yet, and the server may still choose another one.
		if stored, _ := s.StableStore.Get([]byte(voteCandidate)); isAddress(stored) {
			j.voted(savedVote, term, candidate)
		}
	}
	simclient.Milestone("saves " + string(key))
	return nil
}

func (s *stableStore) Set(key, value []byte) error {
	defer simclient.Milestone("saves " + string(key))
	return s.StableStore.Set(key, value)
}

func (s *stableStore) Get(key []byte) ([]byte, error) {
	value, err := s.StableStore.Get(key)
	if j := s.judge; string(key) == voteCandidate {
		j.locked(func() { s.asked, _ = j.serving.(*raft.RequestVoteRequest) })
		if term, err := s.GetUint64([]byte(voteTerm)); err == nil && isAddress(value) {
			j.voted(savedVote, term, string(value))
		}
	}
	return value, err
}

func isAddress(candidate []byte) bool {
	_, _, err := net.SplitHostPort(string(candidate))
	return err == nil
}

// snapshotStore tells the judge how far the snapshots reach.
type snapshotStore struct {
	raft.SnapshotStore
	judge *Judge
}

func (s snapshotStore) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	inner, err := s.SnapshotStore.Create(v, index, term, c, at, t)
	if err != nil {
		return nil, err
	}
	return sink{inner, s.judge, position{index, term}}, nil
}

func (s snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, data, err := s.SnapshotStore.Open(id)
	if err == nil {
		s.judge.hasSnapshot(position{meta.Index, meta.Term})
	}
	return meta, data, err
}

type sink struct {
	raft.SnapshotSink
	judge *Judge
	last  position
}

func (s sink) Close() error {
	err := s.SnapshotSink.Close()
	if err == nil {
		s.judge.hasSnapshot(s.last)
		simclient.Milestone("saves a snapshot")
	}
	return err
}

func (j *Judge) hasSnapshot(p position) {
	j.locked(func() {
		if p.index > j.snapshot.index {
			j.snapshot = p
		}
	})
}
