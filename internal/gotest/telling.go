package gotest

// The record and the story of a run name each delay, and what other goroutines do meanwhile.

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
	seen      map[use]bool
}

// use is a place with one of its locks or channels.
type use struct {
	place  *native.Place
	object uint64
}

// tell tells of the delay of the current passage. It reports whether the process shall follow it.
func (s *scheduler) tell(d sim.Disturbance) bool {
	w, p := s.world, s.passage
	if w.config.Narrator != nil {
		w.tell("!", s.wordsOf(d))
	}
	if w.stage.Events == nil || len(s.followed) == native.MostFollowed {
		return false
	}
	s.followed = append(s.followed, followed{line: w.stage.Vocabulary.Line(d), pkg: p.Place.Package, seen: map[use]bool{}})
	if p.Place.Operation != native.Unlocked {
		s.Follows(p, len(s.followed)-1, true)
	}
	return true
}

// followsOrder reports whether the run has a record and no delays; see order.go.
func (s *scheduler) followsOrder() bool {
	return s.world.stage.Events != nil && s.plan == (plan{}) && len(s.given) == 0
}

func (s *scheduler) noteOrder(p native.Passage) {
	j := s.world.output
	if j.order == nil && s.followsOrder() {
		j.order = newOrder(s.world.stage.Events)
	}
	j.order.note(p, s.process)
}

// wordsOf is a record.Writer.Words for the delay of the current passage.
func (s *scheduler) wordsOf(d sim.Disturbance) string {
	p, length := s.passage, sentences.Roughly(time.Duration(d.Value.For))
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

func wordsOfPassage(p native.Passage, process string) string {
	return goroutineOf(p, process) + " " + p.Place.Operation.Verb() + " in " + wordsOfPlace(p.Place)
}

func goroutineOf(p native.Passage, process string) string {
	if runsTest(p) {
		return fmt.Sprintf("goroutine %d%s (the test)", p.Goroutine, process)
	}
	return fmt.Sprintf("goroutine %d%s", p.Goroutine, process)
}

func runsTest(p native.Passage) bool { return strings.HasPrefix(p.Function(), "testing.") }

// Follows implements native.Scheduler. The record gets the first use of each place with each object.
func (s *scheduler) Follows(p native.Passage, delay int, own bool) {
	s.scope = s.scopes[p.Child]
	f, key := &s.followed[delay], use{place: p.Place, object: p.Object}
	if !isOwn(p.Place) || f.seen[key] && !own {
		return
	}
	f.seen[key] = f.seen[key] || !own
	s.world.stage.Events.Add(machine, kind.Passes, wordsOfPassage(p, s.process),
		"line", f.line, "place", p.Place.Name, "object", p.Object, "own", own, "near", p.Place.Package == f.pkg, "wakes", p.Place.Operation == native.Wakes, "mark", -1)
}
