package watch

import (
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/contract"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// operation identifies an operation of a client.
type operation struct{ client, seq uint64 }

// meteredSession is a session that reports its operations to a meter.
type meteredSession struct {
	workload.Session
	now   func() sim.Time
	meter contract.Meter
	open  map[operation]contract.Metered
}

// MeterSession returns a session that reports its operations to m and otherwise behaves like s. It
// returns s if m is nil.
func MeterSession(s workload.Session, m contract.Meter, now func() sim.Time) workload.Session {
	if m == nil {
		return s
	}
	return &meteredSession{Session: s, now: now, meter: m, open: make(map[operation]contract.Metered)}
}

// Invoke implements workload.Session.
func (s *meteredSession) Invoke(id, seq uint64, choice int64, step uint64, dst []byte) ([]byte, error) {
	s.open[operation{id, seq}] = contract.Metered{Client: id, Seq: seq, Choice: choice, From: s.now()}
	return s.Session.Invoke(id, seq, choice, step, dst)
}

// Complete implements workload.Session.
func (s *meteredSession) Complete(id, seq, step, index uint64, result []byte) error {
	s.finish(operation{id, seq}, false)
	return s.Session.Complete(id, seq, step, index, result)
}

// Abandon implements workload.Session.
func (s *meteredSession) Abandon(id, seq, step uint64) {
	s.finish(operation{id, seq}, true)
	s.Session.Abandon(id, seq, step)
}

func (s *meteredSession) finish(which operation, unknown bool) {
	o := s.open[which]
	delete(s.open, which)
	o.To, o.Unknown = s.now(), unknown
	s.meter.Operation(o)
}

// MeterClients gives a meter the counters of all clients at the end of a run.
func MeterClients[C facts.Client](m contract.Meter, clients []C) {
	if m == nil {
		return
	}
	var all client.Counters
	for _, cl := range clients {
		c := cl.Counters()
		all.Operations += c.Operations
		all.Completed += c.Completed
		all.Abandoned += c.Abandoned
		all.Attempts += c.Attempts
		all.Redirects += c.Redirects
		all.Busy += c.Busy
		all.Unavailable += c.Unavailable
		all.Timeouts += c.Timeouts
	}
	m.Ended(all)
}
