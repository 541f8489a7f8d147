package gotest

import (
	"fmt"

	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// scope has the places of one process in one test. A child is known by the test that has started it, and by its number
// among the children of that test. So its keys do not depend on the other tests.
type scope struct {
	test       string           // "" before the first one; for a child, with its number
	process    string           // "" for the tests, or like " of child 2 (server)"
	sites      map[uint64]*site // by Place.Path
	followed   []followed
	countdowns map[int64]countdown // by native.Passage.Counter; only for a trace
}

// begin gives a process new places, and returns the seed of its random numbers.
func (s *scheduler) begin(child *native.Child, test, process string) uint64 {
	s.scopes[child] = &scope{test: test, process: process, sites: map[uint64]*site{}, countdowns: map[int64]countdown{}}
	words := sim.KnobWords(s.world.seed+s.world.restarts.repetitions, test)
	return words.Next()
}

// startAgain forgets the processes of the last start.
func (s *scheduler) startAgain() { s.scopes = map[*native.Child]*scope{nil: {}} }

// BeginsTest implements native.Scheduler. A child has tests if the program of the tests has started itself.
func (s *scheduler) BeginsTest(child *native.Child) uint64 {
	if old := s.scopes[child]; child != nil {
		return s.begin(child, old.test+"+", old.process)
	}
	s.children = 0
	j := s.world.output
	j.watch.tests = append(j.watch.tests, j.begun)
	if s.world.long != nil {
		return s.beginLongTest(j.begun)
	}
	return s.begin(nil, j.begun, "")
}

// StartsChild implements native.Scheduler.
func (s *scheduler) StartsChild(child *native.Child) uint64 {
	s.children++
	return s.begin(child, fmt.Sprint(s.scopes[nil].test, " ", s.children), fmt.Sprintf(" of child %d (%s)", s.children, child.Program))
}

// OutlivesPanics implements native.Scheduler.
func (s *scheduler) OutlivesPanics() bool {
	return s.world.output.rechecks || s.world.restarts.phase == phaseControl
}
