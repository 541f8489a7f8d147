// Package story tells a run of Raft cores as lines for people, or as the events of a record. It checks nothing.
//
// A line looks like this:
//
//	0.302141  n1          appends 3/t1 (c1#2 put k0); sends 3/t1 to n2, n3 (cut off)  [situation]
//	0.304012  n2 n4       stores 3/t1
//
// It has the time in seconds, the process, and its actions in order. If several processes do the
// same one after the other, they share a line with the time of the first. Entries are named by
// index and term, and operations by client and number. The name of a write also stands for the
// value that it wrote. The situations that the line caused stand at its end, except
// everyday ones. A line with "!" is a disturbance that struck, as in the overrides of a case.
//
// A picture has one row per server:
//
//	             1 2 3 4
//	n1  t2  leads  1 1 2|2
//	n2  t1  down   1 1|1
//
// The row has the server's term and role, and the term of every entry in its log. Behind the bar
// are the entries that the server does not know to be committed.
package story

import (
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Story turns the actions of servers, clients and disturbances into lines, or into the events of
// a record. Its event methods are called together with those of the judges. They may be called on nil, and then do nothing.
type Story struct {
	run     Run
	config  Config
	servers []*Server // by id - 1
	out     contract.Narrator
	events  contract.EventNarrator // out, if it is one
	record  *record.Writer         // takes the clauses as events; nil if there is a Narrator

	at    sim.Time
	proc  sim.ProcID
	line  []byte
	sends gatheredSends
	// The last clause of the line, how often it came in a row, and where it ends.
	clause struct {
		text       string
		times, end int
	}
	// Entries that were just stored; last is 0 if there are none.
	stores       struct{ first, last uint64 }
	situations   []counters.Situation
	disturbances []string // disturbances that struck in the middle of the line
	held         struct { // the previous line, which other processes may still join
		at          sim.Time
		procs, text []byte
	}
	drawPending bool // a picture must follow the line
	buffer      []byte

	logs          []shownLog   // by server - 1
	states        []shownState // by server - 1, with record
	received      []received   // by server - 1
	violations    int          // of the judges of package checker that have their events
	saidCommitted uint64       // the line says that entries up to here are committed
	saidMany      bool         // these are several entries
	saidApplied   bool         // the line says that they are applied
	saidPreVote   bool         // the line says that the server asks for pre-votes
	saidLeads     bool         // the line says that a round of heartbeats has confirmed the leader
	leaseRead     operation    // the lease read that the line says the server received
	asked         turn         // in which a read was last requested, or a read index
	steppedDown   turn         // in which a leader last stepped down within its term
	choices       map[operation]string
}

// turn is a process that handles something at a point in time.
type turn struct {
	at   sim.Time
	proc sim.ProcID
}

// operation identifies an operation of a client.
type operation struct{ client, seq uint64 }

// New returns the story of a run, or nil without a Narrator and without Events.
func New(run Run, c Config) *Story {
	if c.Narrator == nil && c.Events == nil {
		return nil
	}
	events, _ := c.Narrator.(contract.EventNarrator)
	s := &Story{
		run: run, config: c, events: events, out: c.Narrator, logs: make([]shownLog, c.Slots), choices: make(map[operation]string),
		received: make([]received, c.Slots),
	}
	if c.Narrator == nil {
		s.record, s.states = c.Events, make([]shownState, c.Slots)
		s.record.AfterStep(s.addGathered)
	}
	return s
}

// AddServer takes the servers in the order of their ids.
func (s *Story) AddServer(n *Server) {
	if s != nil {
		s.servers = append(s.servers, n)
	}
}

// server returns nil if the process is not a server.
func (s *Story) server(proc sim.ProcID) *Server {
	if proc < 1 || int(proc) > len(s.servers) {
		return nil
	}
	return s.servers[proc-1]
}

// Wrap returns the session and the tracer that the run must use. They report to the story, and pass every call on. next may be nil.
func (s *Story) Wrap(own workload.Session, next sim.Tracer) (workload.Session, sim.Tracer) {
	switch {
	case s == nil:
		return own, next
	case s.record != nil: // package stage writes the disturbances
		return &session{own, s}, next
	}
	return &session{own, s}, tracer{s, next}
}

// Finish writes the last state of all logs.
func (s *Story) Finish() {
	if s == nil || s.record != nil {
		return
	}
	s.drawPending = false
	s.remark(fact{}, "the end")
	s.draw()
}
