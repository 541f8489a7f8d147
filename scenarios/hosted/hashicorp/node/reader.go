package main

import (
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/guest"
)

// reader answers reads from the state of the leader, without an entry in the log. It does what Consul
// does for consistent reads: after an election, the leader applies all earlier entries. Before each read,
// a majority confirms that it still leads.
type reader struct {
	raft    *raft.Raft
	machine *machine
	term    atomic.Uint64 // in which this server leads and has applied all earlier entries
}

// barrierPause is the time between two attempts of a leader to pass its barrier.
const barrierPause = 100 * time.Millisecond

// begin makes the leader of a term ready for reads. The library refuses the barrier during a transfer of leadership, which
// can fail and leave this server in office.
func (r *reader) begin(term uint64) {
	for r.raft.Barrier(0).Error() != nil {
		if r.raft.State() != raft.Leader || r.raft.CurrentTerm() != term {
			return
		}
		time.Sleep(barrierPause)
	}
	r.term.Store(term)
}

func (r *reader) read(command []byte) ([]byte, error) {
	term := r.term.Load()
	if term != r.raft.CurrentTerm() || r.raft.VerifyLeader().Error() != nil || term != r.raft.CurrentTerm() {
		return nil, guest.ErrRefused
	}
	return r.machine.Map.Apply(command), nil
}
