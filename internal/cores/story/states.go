package story

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// shownState is the state of a server as the record has it. A server that is down keeps the log and the
// members that it was last seen with.
type shownState struct {
	outline
	terms, changes []uint64
	members        raft.ConfState
	clock          int64 // how far its clock was ahead when it was first seen
}

// outline is the part of a state that is read after every step. The rest changes only together with it.
type outline struct {
	text, status, role string
	raft               raft.Status
	durable            int64 // the last entry that the server knows to be on its disk; -1 if its core does not say
	snapshot, syncs    uint64
	ahead              int64 // of its clock, in ms
}

// RecordState writes the state of the server into the record, if there is one and the state has changed.
func (s *Story) RecordState(n *Server) {
	if !s.recording() {
		return
	}
	shown, log := &s.states[n.ID-1], s.log(n.Proc)
	now := s.outline(n, shown)
	now.snapshot = log.snapshot
	if now == shown.outline {
		return
	}
	st := &now.raft
	showsLog := n.Host.Running() && !st.Replacing
	if showsLog {
		shown.members = n.Host.Configuration()
	}
	if !s.record.Wants(record.States) {
		shown.outline = now
		s.record.Add(n.Proc, kind.State, now.text) // so that all events have the numbers of a whole record
		return
	}
	if showsLog {
		shown.terms = s.logTerms(n, st)
		shown.changes = slices.DeleteFunc(slices.Clone(log.changes), func(i uint64) bool { return i < st.FirstIndex || i > st.LastIndex })
	}
	shown.outline = now
	values := []any{"status", now.status, "role", now.role, "term", st.Term, "vote", sim.ProcID(st.Vote), "leader", sim.ProcID(st.Lead),
		"commit", st.Commit, "applied", st.Applied, "first", st.FirstIndex, "last", st.LastIndex, "terms", shown.terms, "snapshot", now.snapshot,
		"voters", procs(shown.members.Voters), "outgoing", procs(shown.members.Outgoing), "learners", procs(shown.members.Learners),
		"changes", shown.changes, "ahead", now.ahead, "syncs", now.syncs, "durable", now.durable}
	if now.durable < 0 {
		values = values[:len(values)-2]
	}
	s.record.Add(n.Proc, kind.State, now.text, values...)
}

func procs(ids []uint64) []sim.ProcID {
	list := make([]sim.ProcID, len(ids))
	for i, id := range ids {
		list[i] = sim.ProcID(id)
	}
	return list
}

func (s *Story) outline(n *Server, shown *shownState) outline {
	h, o, disk := n.Host, shown.outline, n.Disk.Stats()
	// A clock that drifts changes all the time, so it is read only in the server's own steps and after faults.
	ahead := h.LocalTime() - int64(s.run.Now())
	if step := s.record.Current(); o.status == "" {
		shown.clock, o.durable = ahead, -1
	} else if step == nil || step.Proc == "" || step.Proc == s.record.Name(n.Proc) {
		o.ahead = (ahead - shown.clock) / int64(time.Millisecond)
	}
	o.syncs = disk.Syncs - disk.Completed - disk.SyncsLost - disk.SyncsLanded
	o.role, o.raft.Lead, o.raft.Vote, o.raft.Applied = "", 0, 0, 0
	if h.Running() { // a server that recovers has no core yet
		o.raft = h.Status()
		if stable, known := h.Stable(); known {
			o.durable = int64(stable)
		}
		o.role = [...]string{raft.StateFollower: "follower", raft.StateLeader: "leader", raft.StateCandidate: "candidate", raft.StatePreCandidate: "asks"}[o.raft.Role]
	}
	switch {
	case h.Spare():
		o.status, o.text = "spare", "not a member"
	case h.DiskLost() || h.GivenUp():
		o.status, o.text = "gone", "lost for good"
	case !h.Up():
		o.status, o.text = "down", "down"
	case h.Paused():
		o.status, o.text = "paused", "paused"
	case !h.Running():
		o.status, o.text = "up", "recovers"
	case o.status != "up" || o.role != shown.role || o.raft.Term != shown.raft.Term:
		does := [...]string{
			raft.StateFollower: "follows in", raft.StateLeader: "leads", raft.StateCandidate: "stands for election in", raft.StatePreCandidate: "asks for pre-votes in",
		}[o.raft.Role]
		o.status, o.text = "up", fmt.Sprintf("%s term %d", does, o.raft.Term)
	}
	return o
}

// logTerms returns the terms of the log as pairs: the index from which a term holds, and the term. Terms
// never decrease along a log, so a binary search finds where each one begins.
func (s *Story) logTerms(n *Server, st *raft.Status) (pairs []uint64) {
	first := max(st.FirstIndex, 1)
	for last := st.LastIndex; last >= first; {
		term, low := s.termAt(n, last, st), first
		for high := last; low < high; {
			if middle := low + (high-low)/2; s.termAt(n, middle, st) >= term {
				high = middle
			} else {
				low = middle + 1
			}
		}
		pairs = append(pairs, term, low)
		last = low - 1
	}
	slices.Reverse(pairs)
	return pairs
}

// termAt returns the term of an entry. If the core does not show it, the story may have seen it.
func (s *Story) termAt(n *Server, index uint64, st *raft.Status) uint64 {
	if e, held, _ := n.Host.Entry(index); held {
		return e.Term
	}
	log := s.log(n.Proc)
	if e, ok := log.at(index); ok {
		return e.term
	}
	if index < log.first && len(log.entries) > 0 {
		return log.entries[0].term
	}
	return st.LastTerm
}
