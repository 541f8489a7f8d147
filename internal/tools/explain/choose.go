package explain

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/sim"
)

// These are the largest number of rows in a diagram, and the largest numbers for certain events. If
// there are more, the newest ones are shown.
const (
	maxRows         = 40 // with more events, only some are shown
	maxRowsNewest   = 12 // of any kind
	maxRowsSubject  = 8  // about the entries and operations that the violation names
	maxRowsStruck   = 8  // disturbances
	maxRowsMarked   = 14 // elections, restarts and the like
	maxLosses       = 2  // names that one power loss takes or brings back; each file with other bytes has a row
	maxJoinDistance = sim.Time(20 * time.Millisecond)
)

// row is an event in the diagram, and how many events are left out before it.
type row struct {
	Event
	skipped int
	alike   int // log lines of its server and shape that are left out since the last one that is shown
}

// maxRepeatDistance is the number of events in which a repetition is looked for. A liveness rule is
// about what happens again and again: then it is looked for everywhere.
const maxRepeatDistance = 8

// join makes one event of those that say the same of several processes, one right after the other,
// and of those that a process repeats within the given number of events.
func join(events []Event, distance int, whole bool) (all []Event) {
	type action struct{ proc, text string }
	seen := make(map[action]int) // its position in all, plus 1
	all = make([]Event, 0, len(events))
	for _, event := range events {
		alone := event.Contradicted || event.Breaks
		if event.life && distance == maxRepeatDistance {
			clear(seen) // the actions of a new life are news
		}
		if n := len(all); event.name && !whole && n >= maxLosses && !slices.ContainsFunc(all[n-maxLosses:], func(e Event) bool { return !e.name || !slices.Equal(e.Procs, event.Procs) }) {
			all[n-1].files++
			continue
		}
		var key action
		if len(event.Procs) == 1 && !alone && !event.Disturbance {
			key = action{event.Procs[0], event.Text}
		}
		if at := seen[key]; at > 0 && len(all)-at < distance && len(all[at-1].Procs) == 1 {
			all[at-1].Times++
			all[at-1].until = event.At
			continue
		}
		if n := len(all) - 1; n >= 0 && event.Text == all[n].Text && event.From == all[n].From && event.Disturbance == all[n].Disturbance && event.Log == all[n].Log &&
			event.At <= all[n].At+maxJoinDistance && !alone && !all[n].Contradicted && event.server && all[n].server && !event.loss && all[n].Times == 0 &&
			!slices.Contains(all[n].Procs, event.Procs[0]) {
			all[n].Procs = append(slices.Clone(all[n].Procs), event.Procs...)
			continue
		}
		if all = append(all, event); key.proc != "" {
			seen[key] = len(all)
		}
	}
	return all
}

func hasLogs(events []Event) bool {
	return slices.ContainsFunc(events, func(e Event) bool { return e.Log })
}

// choice is the events of a diagram, while they are chosen.
type choice struct {
	events []Event
	chosen []bool
	left   int            // rows
	struck map[string]int // the disturbances by name
}

// take chooses the newest events that fit.
func (c *choice) take(most int, fits func(*Event) bool) {
	for i := len(c.events) - 1; i >= 0 && most > 0; i-- {
		if !c.chosen[i] && fits(&c.events[i]) {
			c.add(i)
			most--
		}
	}
}

// takeFrom chooses the first events from a position on that fit.
func (c *choice) takeFrom(from, most int, fits func(*Event) bool) {
	for i := from; i < len(c.events) && most > 0; i++ {
		if fits(&c.events[i]) {
			c.add(i)
			most--
		}
	}
}

func (c *choice) add(i int) {
	if c.left > 0 && !c.chosen[i] {
		c.chosen[i] = true
		c.left--
	}
}

// rare reports whether an event is a disturbance that is worth a row. Where one kind strikes all the
// time, no single one says much.
func (c *choice) rare(e *Event) bool { return e.Disturbance && c.struck[e.fault] <= maxRowsStruck }

// choose returns the rows of the diagram: all events if they are few or if all is set, else those
// that say most about the violation.
func (e *Explanation) choose(all bool) (rows []row) {
	distance, logs := maxRepeatDistance, e.real || hasLogs(e.Events)
	if e.Violation.Property == checker.Liveness && !logs {
		distance = len(e.Events)
	}
	events := e.Events
	if logs {
		events = withoutEnds(events)
	}
	isRefused := func(e Event) bool { return e.failed && e.fromServer && !e.Breaks && !e.Contradicted }
	if !all && slices.ContainsFunc(events, isRefused) { // the row of the server has its refusal
		events = slices.DeleteFunc(slices.Clone(events), isRefused)
	}
	if logs && !all && e.real {
		events = plainLines(events, &e.odd)
	}
	c := choice{events: join(events, distance, all), left: maxRows, struck: make(map[string]int)}
	c.chosen = make([]bool, len(c.events))
	for i := range c.events {
		c.struck[c.events[i].fault]++
	}
	if logs {
		c.left = len(c.events) // each sort of event has its own limit
	}
	switch {
	case all || !logs && len(c.events) <= c.left:
		for i := range c.chosen {
			c.chosen[i] = true
		}
	case logs:
		fewFaults, key := e.Shrunk || !e.real, e.Key
		if !fewFaults { // the newest of many faults say little
			key = nil
		}
		c.takeKey(key)
		if e.Violation.Property == checker.Linearizability && len(e.Operations) < 2 {
			// The judge does not say what the wrong answer contradicts, so any earlier answer may be that.
			c.take(2*maxRowsSubject, func(e *Event) bool { return e.operation && !e.failed && !e.server })
		}
		c.takeWithLogs(&e.odd, fewFaults)
	default:
		c.takeKey(e.Key)
		c.takeActions(&e.Violation)
	}
	skipped, alike := 0, make(map[[2]string]int)
	for i, event := range c.events {
		alone := skipped == 0 && (i+1 == len(c.events) || c.chosen[i+1]) // a line that leaves it out would be as long as the event
		if !c.chosen[i] && (logs || !alone || event.mark < 0 && event.operation) {
			skipped++
			alike[event.statement()]++
			continue
		}
		rows = append(rows, row{Event: event, skipped: skipped})
		if event.Log {
			rows[len(rows)-1].alike = alike[event.statement()]
		}
		skipped, alike[event.statement()] = 0, 0
	}
	return rows
}

func (c *choice) takeKey(key []Event) {
	c.take(maxRows, func(e *Event) bool {
		return e.Breaks || e.Contradicted || slices.ContainsFunc(key, func(k Event) bool { return k.Number == e.Number && e.Number > 0 })
	})
}

// takeActions chooses the events of a system that says what its servers do.
func (c *choice) takeActions(v *checker.Violation) {
	c.take(maxRowsNewest, func(e *Event) bool {
		switch {
		case e.Disturbance:
			return c.rare(e)
		case aboutClients(v):
			return true
		}
		return (len(e.Procs) == 0 || e.server) && e.mark >= 0
	})
	subjects, marked := maxRowsSubject, maxRowsMarked
	switch v.Property {
	case checker.Linearizability: // the answers to the operations that it names are the whole story
		subjects *= 2
	case checker.Liveness: // the attempts that failed are the whole story
		marked *= 2
	}
	c.take(subjects, func(e *Event) bool { return e.subject })
	c.take(maxRowsStruck, c.rare)
	c.take(marked, func(e *Event) bool { return e.mark > 0 || e.life })
}

// aboutClients reports whether a rule is about what clients see.
func aboutClients(v *checker.Violation) bool {
	switch v.Property {
	case checker.Linearizability, checker.ExactlyOnce, checker.SessionOrder, checker.LockSafety, checker.Routing:
		return true
	case checker.Liveness:
		return v.Rule != "no-leader" && v.Rule != "silent-leader"
	}
	return false
}
