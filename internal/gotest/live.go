package gotest

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/status"
	"raftsim/internal/run/variables"
	"raftsim/scenarios"
)

// live tells the user and the caller what a run does, while it lasts. It never changes the run.
type live struct {
	task     *status.Task
	listener scenarios.TestListener // nil unless the run is one of a campaign's seeds
	where    string
	running  []string
	mask     *variables.Mask // a subtest can have any name
}

func (w *world) newLive() live {
	name := w.system.Package.Name
	l := live{where: name + ", again for a check", mask: w.system.mask}
	if work, ok := w.config.Bounds.Stop.(interface{ Count(doing string, most int) }); ok {
		work.Count("looking for the class of its failure", 0)
	}
	if listener, ok := w.config.Bounds.Stop.(scenarios.TestListener); ok {
		l.listener, l.where = listener, fmt.Sprintf("%s, seed %d", name, w.config.Seed)
	}
	l.task = w.system.Status.Begin(name, l.where)
	return l
}

// follow takes the tests that run now.
func (l *live) follow(running []string) {
	if slices.Equal(l.running, running) {
		return
	}
	l.running = append(l.running[:0], running...)
	if l.listener != nil {
		masked := slices.Clone(running)
		l.mask.Fields(&masked)
		l.listener.Running(masked)
	}
	if len(running) == 0 {
		l.task.Set(l.where)
		return
	}
	shown := strings.Join(innermost(running, running), ", ")
	l.mask.Fields(&shown)
	l.task.Set(shortened(shown, mostNameBytes) + " of " + l.where)
}

const mostNameBytes = 200

func (l *live) failed(v checker.Violation) {
	if l.listener != nil {
		l.mask.Fields(&v)
		l.listener.Failed(v)
	}
}

// MayNeed returns the tests that a run has left out, except those that come after a test.
func (s *System) MayNeed(test, without string) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(without), func(other string) bool {
		_, isLater := s.ended.Load(test + " " + other)
		return isLater && s.Flags.Shuffle != drawnShuffle
	}), " ")
}

// failing tells of a failure that the judge adds only at the next line of output, which can come minutes later.
func (l *live) failing(j *judge) {
	f := failure{rule: ruleFailed}
	switch m := j.message; {
	case l.listener == nil:
		return
	case m != nil && m.isGuessed() && !j.hasRace:
		f.test, f.text = m.test, strings.Join(strings.Fields(strings.Join(m.next, " ")), " ")
		f.message = withoutTrace(m.next)
	case j.bare != nil:
		f.test, f.text = j.bare.test, "it fails"
	default:
		return
	}
	f.cause = causeOf(f, j.world.system.Package.Name)
	f.text = shortened(f.text, mostBytes)
	v := f.violation()
	v.Message = f.shown()
	l.failed(v)
}
