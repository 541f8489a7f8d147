package judge

import (
	"fmt"
	"math"
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// search looks for an order of the operations on a value in which each client's reads keep their order. An operation comes
// before the writes that begin after its answer. All written values differ, except that of a delete.
//
// A lane has operations that take their places one after the other. A client has one for its reads and one for its answered
// writes. A write with an unknown outcome has its own, unless it is spare: no operation names its value, or it is a
// delete. Spare writes that do the same share a lane, because the earliest one can stand for any other.
type search struct {
	lanes    [][]*history.Operation
	laneOf   map[string]int
	answered int                // lanes of clients; they come first
	spares   int                // position of the first lane of spare writes; they come last
	named    map[string]bool    // values that a read saw, or that a cas expected
	needs    map[string][]place // by value: the answered operations that saw it

	lenient bool               // a spare write may take effect many times
	tried   map[string][][]int // by the state and the other lanes: how many spare writes of each lane were used
	left    int64              // steps
}

type place struct{ lane, at int }

// newSearch returns the search for the writes among ops, and the reads of changes.
func newSearch(ops []*history.Operation, changes []change, steps uint64) *search {
	s := &search{laneOf: map[string]int{}, named: map[string]bool{}, needs: map[string][]place{}, left: int64(min(steps, math.MaxInt64))}
	for _, c := range changes {
		s.named[c.read.Seen] = true
		s.needs[c.read.Seen] = append(s.needs[c.read.Seen], s.add(c.read, "reads of "+c.read.Client))
	}
	var open []*history.Operation
	for _, o := range ops {
		s.named[o.Attempt().Expect.Text] = true
		if o.Verb.Does != workplan.Reads && o.Outcome == history.Unknown {
			open = append(open, o)
		} else if o.Did {
			s.needs[o.Old] = append(s.needs[o.Old], s.add(o, o.Client))
		} else if o.Verb.Does != workplan.Reads {
			s.add(o, o.Client)
		}
	}
	delete(s.needs, "") // a delete can bring that back
	delete(s.named, "")
	s.answered = len(s.lanes)
	for _, o := range open {
		if s.named[o.Written()] {
			s.add(o, o.Value)
		}
	}
	s.spares = len(s.lanes)
	for _, o := range open {
		if !s.named[o.Written()] {
			s.add(o, o.Name+" "+o.Attempt().Expect.Text)
		}
	}
	return s
}

func (s *search) add(o *history.Operation, name string) place {
	lane, known := s.laneOf[name]
	if !known {
		lane = len(s.lanes)
		s.laneOf[name], s.lanes = lane, append(s.lanes, nil)
	}
	s.lanes[lane] = append(s.lanes[lane], o)
	return place{lane: lane, at: len(s.lanes[lane]) - 1}
}

// verdict is lenient at first: that search has far fewer states, and refuses nearly all wrong histories.
func (s *search) verdict() checker.Verdict {
	for _, lenient := range []bool{true, false} {
		s.lenient, s.tried = lenient, map[string][][]int{}
		if found := s.from(make([]int, len(s.lanes)), ""); !found && s.left < 0 {
			return checker.Inconclusive
		} else if !found {
			return checker.NotLinearizable
		}
	}
	return checker.Linearizable
}

// from reports whether an order goes on from a value. at says how many operations of each lane have their place.
func (s *search) from(at []int, value string) bool {
	deadline := s.placeReads(at, value)
	if deadline == math.MaxInt64 {
		return true
	}
	s.left -= int64(len(at))
	if s.left < 0 || s.hasTried(at, value) {
		return false
	}
	for i, lane := range s.lanes {
		if at[i] == len(lane) {
			continue
		}
		o := lane[at[i]]
		if o.IsRead() || o.Refused() || o.Call > deadline || o.Verb.Does == workplan.Swaps && o.Old != value {
			continue
		}
		next := slices.Clone(at)
		if i < s.spares || !s.lenient {
			next[i]++
		}
		needed := slices.ContainsFunc(s.needs[value], func(p place) bool { return p.at >= next[p.lane] })
		if !needed && s.from(next, o.Written()) {
			return true
		}
	}
	return false
}

// placeReads places each read and each refused cas that fits the value: no later place is better. It returns the first answer
// of the operations that are left.
func (s *search) placeReads(at []int, value string) (deadline int64) {
	for last := int64(history.Beginning); ; last = deadline {
		deadline = math.MaxInt64
		for i, lane := range s.lanes[:s.answered] {
			for ; at[i] < len(lane); at[i]++ {
				o := lane[at[i]]
				if fits := o.IsRead() && o.Seen == value || o.Refused() && o.Old != value && o.Call < last; !fits {
					deadline = min(deadline, o.Return)
					break
				}
			}
		}
		if deadline == last {
			return deadline
		}
	}
}

// hasTried reports whether the search was in this state before, with no more spare writes of any lane. If not, it remembers the state.
func (s *search) hasTried(at []int, value string) bool {
	if value != "" && !s.named[value] {
		value = "any other"
	}
	state, used := fmt.Sprint(at[:s.spares], value), at[s.spares:]
	for _, earlier := range s.tried[state] {
		s.left--
		if slices.EqualFunc(earlier, used, func(then, now int) bool { return then <= now }) {
			return true
		}
	}
	s.tried[state] = append(s.tried[state], used)
	return false
}
