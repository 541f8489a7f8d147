package watch

import (
	"fmt"

	"raftsim/raft"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// This file writes states into traces, so that two runs can be compared entry by entry. It computes
// nothing unless the tracer asks for states.

// traceEntry reports the state of the server after it has applied an entry.
func (n *Server) traceEntry(e *raft.Entry, outcomes []statemachine.Outcome, hash uint64) {
	var input, answers sim.Digest
	input.Bytes(e.Data)
	s := sim.State{By: sim.ByEntry, Entry: e.Index, Input: input.Sum(), Hash: hash}
	line := fmt.Appendf(nil, "n%d applied entry %d: state %016x", n.ID, e.Index, hash)
	answered := 0
	for i := range outcomes {
		if o := &outcomes[i]; o.Status == statemachine.StatusApplied && o.Kind == statemachine.EnvelopeCommand {
			answers.Bytes(o.Result)
			answered++
		}
	}
	if answered > 0 {
		s.Answers = answers.Sum()
		line = fmt.Appendf(line, ", answers %016x", s.Answers)
	}
	n.trace(s, line)
}

// traceRestored reports the state of the server after it has restored a snapshot.
func (n *Server) traceRestored(index, hash uint64) {
	if n.watcher.states != nil {
		n.trace(sim.State{By: sim.BySnapshot, Entry: index, Hash: hash}, fmt.Appendf(nil, "n%d restored the snapshot of entry %d: state %016x", n.ID, index, hash))
	}
}

// traceEnd reports what the server and its disk hold at the end of a run.
func (n *Server) traceEnd() {
	if n.watcher.states == nil {
		return
	}
	var disk sim.Digest
	n.Disk.Fold(&disk)
	s := sim.State{By: sim.AtEnd, Input: disk.Sum()}
	if n.Host.Up() {
		s.Entry, s.Hash = n.Host.Applied()
	}
	n.trace(s, fmt.Appendf(nil, "n%d ends after entry %d: state %016x, disk %016x", n.ID, s.Entry, s.Hash, s.Input))
}

func (n *Server) trace(s sim.State, line []byte) {
	s.At, s.Proc = n.watcher.Run.Now(), n.Proc
	n.watcher.states.State(s, line)
}
