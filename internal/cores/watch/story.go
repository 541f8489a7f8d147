package watch

import (
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// story turns the actions of servers, clients and disturbances into lines, or into the events of
// a record. Its event methods are called together with those of the judges. They may be called on nil, and then do nothing.
type story struct {
	watcher *Watcher
	out     contract.Narrator
	events  contract.EventNarrator // out, if it is one
	record  *record.Writer         // takes the clauses as events; nil if there is a Narrator
	next    sim.Tracer             // the tracer of the run, if it has one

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
	answered      bool         // the server has answered the message that it is handling
	choices       map[operation]string
	refusals      map[voteQuestion]string // why the voter may refuse, in the words of its line
}

// turn is a process that handles something at a point in time.
type turn struct {
	at   sim.Time
	proc sim.ProcID
}

// operation identifies an operation of a client.
type operation struct{ client, seq uint64 }

// newStory returns the story of a run, nil without a Narrator and without Events.
func newStory(w *Watcher, c *Config) *story {
	if c.Narrator == nil && c.Events == nil {
		return nil
	}
	events, _ := c.Narrator.(contract.EventNarrator)
	s := &story{
		events: events, watcher: w, out: c.Narrator, next: c.Tracer, logs: make([]shownLog, c.Slots), choices: make(map[operation]string),
		refusals: make(map[voteQuestion]string), received: make([]received, c.Slots),
	}
	if c.Narrator == nil {
		s.record, s.states = c.Events, make([]shownState, c.Slots)
		s.record.AfterStep(s.addGathered)
	}
	return s
}

// finish writes the last state of all logs.
func (s *story) finish() {
	if s == nil || s.record != nil {
		return
	}
	s.drawPending = false
	s.remark(fact{}, "the end")
	s.draw()
}
