package gotest

// The record of a run names each delay, and what other goroutines do meanwhile. A story can have thousands of delays for each
// line of output, so it names them only on request.

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/native"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// followed is a delay whose overtakers the record gets.
type followed struct {
	line, pkg string
	goroutine uint64 // 0 for a new one, until its first passage
	isOver    bool
	own       int // how many visits of that goroutine the record has
	seen      map[use]bool
}

// These bound the visits in a record for one delay.
const mostOwn, mostOthers = 32, 4000

// use is a place with one of its objects, and the case that it has taken.
type use struct {
	place  *native.Place
	object uint64
	chosen int
}

// tell tells of the delay of the current passage. It reports whether the process shall follow it.
func (s *scheduler) tell(d sim.Disturbance) bool {
	w, p := s.world, s.passage
	switch {
	case w.config.Narrator == nil:
	case w.system.TellsDelays:
		w.tell("!", s.wordsOf(d))
	case !s.hasToldOfDelays:
		s.hasToldOfDelays = true
		w.tell("!", "the first goroutine is delayed or yields; -v shows each delay and yield")
	}
	if w.stage.Events == nil || len(s.followed) == native.MostFollowed {
		return false
	}
	f := followed{line: w.stage.Vocabulary.Line(d), pkg: p.Place.Package, seen: map[use]bool{}}
	if p.Place.Operation != native.Starts {
		f.goroutine = p.Goroutine
		s.observer.tellVisit(&f, s.observer.visitOf(p), true) // the run may end during the delay
	}
	s.followed = append(s.followed, f)
	return true
}

// wordsOf is a record.Writer.Words for the delay of the current passage.
func (s *scheduler) wordsOf(d sim.Disturbance) string {
	p, length := s.passage, sentences.Roughly(time.Duration(d.Value.For))
	if IsYield(d) {
		return fmt.Sprintf("%s yields %s, in %s", goroutineOf(p, s.process), p.Place.Operation.When(), wordsOfPlace(p.Place))
	}
	if p.Place.Operation == native.Starts {
		return fmt.Sprintf("a new goroutine%s waits %s before it begins; goroutine %d has started it in %s", s.process, length, p.Goroutine, wordsOfPlace(p.Place))
	}
	return fmt.Sprintf("%s waits %s %s, in %s", goroutineOf(p, s.process), length, p.Place.Operation.When(), wordsOfPlace(p.Place))
}

// wrapper matches the functions that the compiler makes for go and defer statements.
var wrapper = regexp.MustCompile(`\.(go|defer)wrap\d+`)

func nameOf(p *native.Place) string {
	name, caller, _ := strings.Cut(p.Name, ", called by ")
	if wrapper.MatchString(caller) {
		return name
	}
	return wrapper.ReplaceAllString(p.Name, "")
}

// wordsOfPlace prefers the user's caller to that in a library.
func wordsOfPlace(p *native.Place) string {
	module := dump.BeforeVersion(p.Package)
	if name, _, _ := strings.Cut(p.Name, ", called by "); p.Caller != "" {
		return module + wrapper.ReplaceAllString(name+", called by "+p.Caller, "")
	}
	return module + nameOf(p)
}

func goroutineOf(p native.Passage, process string) string {
	if runsTest(p) {
		return fmt.Sprintf("goroutine %d%s (the test)", p.Goroutine, process)
	}
	return fmt.Sprintf("goroutine %d%s", p.Goroutine, process)
}

func runsTest(p native.Passage) bool { return strings.HasPrefix(p.Function(), "testing.") }

// Follows implements native.Scheduler. Only this tells of the end of a sleep, and which goroutine has begun late.
func (s *scheduler) Follows(p native.Passage, delay int, own bool) {
	f := &s.scopes[p.Child].followed[delay]
	if own && f.goroutine == 0 {
		f.goroutine, f.isOver = p.Goroutine, true
	}
	if p.Place.Operation == native.Wakes {
		s.observer.tellVisit(f, s.observer.visitOf(p), own)
	}
}

// noteOvertaking gives a visit to the delays that last, and to those of its own goroutine.
func (o *observer) noteOvertaking(v *visit) {
	all := o.scopes[v.Child].followed
	for i := range all {
		switch f := &all[i]; {
		case f.goroutine == v.Goroutine:
			f.isOver = true
			o.tellVisit(f, v, true)
		case !f.isOver:
			o.tellVisit(f, v, false)
		}
	}
}

// tellVisit writes an event for each object of a visit. Of the other goroutines, the record gets only the first use of its kind.
func (o *observer) tellVisit(f *followed, v *visit, own bool) {
	isFull := own && f.own == mostOwn || !own && len(f.seen) >= mostOthers
	if isFull || !showsOrder(v.Place) {
		return
	}
	if own {
		f.own++
	}
	for _, a := range o.accessesOf(v) {
		key := use{place: v.Place, object: a.object, chosen: v.chosen}
		if f.seen[key] && !own {
			continue
		}
		f.seen[key] = f.seen[key] || !own
		o.world.stage.Events.Add(machine, kind.Passes, o.wordsOfVisit(v), "line", f.line, "place", v.Place.Name, "object", a.object, "reads", !a.changes,
			"passages", o.order().begun(), "own", own, "near", v.Place.Package == f.pkg, "wakes", v.Place.Operation == native.Wakes, "incidental", v.isIncidental(), "mark", -1)
	}
}
