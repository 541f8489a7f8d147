package workload

import (
	"fmt"
	"slices"
	"time"

	"raftsim/raft/client"
	"raftsim/sim"
)

// The program of a client may end at any time, and start again with the same id. The new start has
// only its configuration: it numbers its operations from 1 again, and has no session. The outcome of
// the operations that were under way is unknown, and their requests and replies may still arrive.

// PurposeRestart is the fault that restarts a client some time after it has begun operation k.
const PurposeRestart sim.Purpose = 95

// RestartSpec declares PurposeRestart.
func RestartSpec() sim.Spec {
	return sim.Spec{
		Purpose: PurposeRestart, Name: "restart-client", Fields: sim.FieldA | sim.FieldEpoch, Value: sim.DelayFormat{}, Fault: true,
		Doc: "a client restarts with the same id, this long after it has begun the operation with this t",
		Words: func(v *sim.Vocabulary, d sim.Disturbance) string {
			return fmt.Sprintf("%s begins an operation, and restarts with the same id %v later", v.AppendProc(nil, d.Key.Subject().A), time.Duration(d.Value.For))
		},
	}
}

// Operation returns the number that the history has for the number in a request, a reply or an
// entry. The history counts the operations of all starts of a client. Each start sends that count
// in the lower half of its numbers, in place of a random value.
func Operation(seq uint64) uint64 { return seq % client.GenerationSize }

// starts has the state of a client that outlasts a restart.
type starts struct {
	config   client.Config
	next     sim.Time        // when the client restarts; Never if no restart is planned
	pending  []uint64        // numbers of the operations under way
	counters client.Counters // of the earlier starts
	seen     uint64          // the highest log index in a result
	floor    uint64          // seen at the last restart
	opening  uint64          // the number in the last request for a session
}

// planRestart asks whether the client restarts after the beginning of the chosen operation.
func (c *Client) planRestart() {
	fates, now := c.kernel.Fates(), c.kernel.Now()
	if c.final || c.starts.next != sim.Never || !fates.Active(PurposeRestart) {
		return
	}
	key := sim.MakeKey(PurposeRestart, sim.Subject{A: c.proc, Epoch: c.chosen})
	if v := fates.Ask(key, now, 0); !v.Calm() {
		c.starts.next = now.Add(time.Duration(v.For))
	}
}

// restart replaces the client by a new one with the same configuration.
func (c *Client) restart() {
	s := &c.starts
	s.next = sim.Never
	s.floor = s.seen
	s.counters = c.Counters()
	s.counters.Abandoned += uint64(len(s.pending))
	c.core.restart(s.config)
	c.conduct.restart(s.config)
	c.home.restart()
	c.attempts.restart()
	c.tenure.restart()
	c.waits.Answered = c.kernel.Now() // the new start must find the servers again
	for len(s.pending) > 0 {
		c.gaveUp(s.pending[0], client.ReasonTimeout)
	}
}

// ended notes that an operation is over.
func (s *starts) ended(seq uint64) {
	s.pending = slices.DeleteFunc(s.pending, func(other uint64) bool { return other == seq })
}

// carryFloor makes a read demand the state that earlier starts have seen. A real start has seen
// nothing, but the checkers compare all reads of one id.
func (s *starts) carryFloor(r *client.Request) {
	if r.Read == client.ReadSequential || r.Read == client.ReadStale && s.config.Monotonic {
		r.Index = max(r.Index, s.floor)
	}
}

// renumbers notes a request, and reports whether it repeats an opening with another number.
func (s *starts) renumbers(r *client.Request) bool {
	if r.Kind != client.KindOpen {
		return false
	}
	before := s.opening
	s.opening = r.Seq
	return r.Attempt > 1 && r.Seq != before
}
