package explain

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"raftsim/sim"
)

// statement identifies the log lines that one statement of a program writes on one server.
func (e *Event) statement() [2]string {
	if !e.Log || len(e.Procs) == 0 {
		return [2]string{}
	}
	return [2]string{e.Procs[0], e.same}
}

// withoutEnds leaves out that a process ends, if the disturbance before it has said so.
func withoutEnds(events []Event) (all []Event) {
	for _, e := range events {
		i := len(all) - 1
		for e.end && i >= 0 && all[i].At == e.At && !(all[i].Disturbance && slices.Contains(all[i].Procs, e.Procs[0])) {
			i--
		}
		if e.end && i >= 0 && all[i].At == e.At {
			all[i].life = true
		} else {
			all = append(all, e)
		}
	}
	return all
}

// takeWithLogs chooses the events of a program that writes log lines. The lines say why its servers act, so
// they get most rows: first those around the moments that the violation is about, then rare ones.
func (c *choice) takeWithLogs() {
	c.findUsual()
	handled := make(map[operationID]int) // of each operation, the last attempt counts
	c.take(2*maxRowsSubject, func(e *Event) bool {
		if e.server && e.of.number > 0 {
			handled[e.of]++
		}
		return e.server && e.of.number > 0 && handled[e.of] <= 2
	})
	var moments []int
	for i := len(c.events) - 1; i >= 0; i-- {
		if e := &c.events[i]; c.chosen[i] && (e.Breaks || e.Contradicted || e.of.number > 0) {
			moments = append(moments, i)
		}
	}
	c.take(maxRowsStruck, c.rare)
	c.take(maxRowsStruck, func(e *Event) bool { return e.life })
	c.take(maxRowsStruck/2, func(e *Event) bool { return e.mark > 0 })
	for _, i := range moments {
		switch e := &c.events[i]; {
		case e.Breaks:
			c.takeNear(i, -1, 4)
		case e.of.number > 0:
			c.takeNear(i, -1, 1)
		default:
			c.takeNear(i, -1, 2)
		}
		c.takeNear(i, +1, 1)
	}
	// What a server knew when it ended, and what it knows when it starts again.
	for i, lives := len(c.events)-1, 0; i >= 0 && lives < 6; i-- {
		if e := &c.events[i]; c.chosen[i] && e.life {
			c.takeNear(i, -1, 2)
			if c.takeNear(i, +1, 2); c.usual != nil && lives < 2 {
				c.takeNear(i, +1, 4)
			}
			lives++
		}
	}
	c.take(maxRowsStruck/2, func(e *Event) bool {
		return e.server && e.mark == 0 && !e.Log && !e.Disturbance && !e.operation && !e.life
	})
	c.takeRare(moments)
	last := &c.events[len(c.events)-1] // if the program writes little, what its server did last has to do
	c.take(maxRowsStruck/2, func(e *Event) bool { return e.server && !e.Log && !e.Disturbance && slices.Equal(e.Procs, last.Procs) })
}

// findUsual notes the shapes that say little in a program with levels: those that it writes before the first disturbance,
// such as the lines of each start.
func (c *choice) findUsual() {
	first := slices.IndexFunc(c.events, func(e Event) bool { return e.Disturbance && e.At > 0 })
	if first < 0 || !slices.ContainsFunc(c.events, func(e Event) bool { return e.Log && e.mark < 0 }) {
		return
	}
	c.usual = make(map[string]bool)
	for _, e := range c.events[:first] {
		c.usual[e.same] = e.Log
	}
}

// takeNear chooses the log lines of different shapes that the servers of an event write last before it
// (direction -1), or first after it (+1). It stays within one life of a server.
func (c *choice) takeNear(at, direction, most int) {
	const reach = 12 // lines of a server
	for _, proc := range c.events[at].Procs {
		var shapes []string
		for i, seen := at+direction, 0; i >= 0 && i < len(c.events) && len(shapes) < most && seen < reach; i += direction {
			e := &c.events[i]
			if !slices.Contains(e.Procs, proc) {
				continue
			}
			if e.life {
				break
			}
			if e.Log && !c.usual[e.same] {
				if seen++; !slices.Contains(shapes, e.same) {
					shapes = append(shapes, e.same)
					c.add(i)
				}
			}
		}
	}
}

// takeRare fills the other rows with the log lines that say most. A line says much if its shape is rare, if
// it is one of the last of its statement before one of the moments, and if that moment is near. moments are
// positions, in descending order.
func (c *choice) takeRare(moments []int) {
	const mostCost = 8 // a line that costs more is routine, unless it is the last one of its statement
	count := make(map[string]int)
	for i := range c.events {
		if e := &c.events[i]; e.Log {
			count[e.same]++
		}
	}
	type candidate struct{ at, cost int }
	var all []candidate
	several := len(moments) > 1
	later, moment := make(map[[2]string]int), sim.Never // lines of a statement up to the next moment
	for i := len(c.events) - 1; i >= 0; i-- {
		e := &c.events[i]
		if len(moments) > 0 && moments[0] == i {
			if e.of.number == 0 || !e.server {
				clear(later)
			}
			moments, moment = moments[1:], e.At
		}
		if !e.Log {
			continue
		}
		rank := later[e.statement()]
		later[e.statement()]++
		if moment == sim.Never {
			moment = e.At
		}
		distance := bits.Len64(uint64((moment - e.At) / sim.Time(500*time.Millisecond)))
		if len(moments) == 0 && several { // before all that the violation is about
			distance *= 2
		}
		cost := bits.Len(uint(count[e.same])) + rank + distance
		if c.usual[e.same] {
			cost += 2
		}
		switch {
		case e.subject && rank < mostCost:
			all = append(all, candidate{i, min(cost, 3+rank)})
		case cost <= mostCost || rank == 0:
			all = append(all, candidate{i, cost})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(a.cost, b.cost) })
	// One action of a server can write many lines. Those of other actions come first.
	type action struct {
		proc string
		at   sim.Time
	}
	taken := make(map[action]int)
	for _, most := range [...]int{3, len(all)} {
		for _, one := range all {
			e := &c.events[one.at]
			if a := (action{e.statement()[0], e.At}); !c.chosen[one.at] && (taken[a] < most || e.subject || c.usual == nil) {
				taken[a]++
				c.add(one.at)
			}
		}
	}
}
