package main

import (
	"log"
	"maps"
	"net/http"
	"slices"
)

const opGet, opPut, opDelete, opCAS = "get", "put", "delete", "cas"

type snapshot struct {
	Index, Term int
	Data        map[string]string
	Members     []string `json:",omitempty"` // nil before the first change
}

// commitUpTo applies entries, and responds to their requests.
func (s *server) commitUpTo(index int) {
	for s.commit < index {
		s.commit++
		e := s.entryAt(s.commit)
		r := s.apply(e)
		if w, ok := s.writes[s.commit]; ok {
			if w.term != e.Term && s.bug != bugIndex {
				r = leadershipLost
			}
			w.done <- r
			delete(s.writes, s.commit)
		}
	}
	if s.commit-s.snapshot.Index >= s.snapshotEvery {
		s.takeSnapshot()
	}
}

func (s *server) apply(e entry) response {
	switch {
	case e.Op == opCAS && s.data[e.Key] != e.Old:
		return differs
	case e.Op == opCAS, e.Op == opPut:
		s.data[e.Key] = e.Val
	case e.Op == opDelete:
		delete(s.data, e.Key)
	}
	return s.applyToQueues(e)
}

func (s *server) lookUp(key string) response {
	if value, ok := s.data[key]; ok {
		return response{http.StatusOK, value}
	}
	return missing
}

func (s *server) takeSnapshot() {
	snap := snapshot{Index: s.commit, Term: s.termAt(s.commit), Data: maps.Clone(s.data)}
	s.spoilQueues(snap.Data)
	if s.bug != bugSnapMembers {
		snap.Members = s.lastChange(s.commit)
	}
	s.entries = slices.Clone(s.after(s.commit))
	s.snapshot = snap
	s.rewrite()
	log.Println("took a snapshot at", s.commit)
}

func (s *server) install(snap snapshot) {
	isOld := snap.Index <= s.commit || s.hasEntry(snap.Index, snap.Term)
	if isOld && s.bug != bugOldSnap {
		s.commitUpTo(snap.Index)
		return
	}
	if s.bug != bugMerge {
		clear(s.data)
	}
	maps.Copy(s.data, snap.Data)
	s.snapshot, s.entries, s.commit = snap, nil, snap.Index
	s.rewrite()
	log.Println("installed a snapshot at", s.commit)
}
