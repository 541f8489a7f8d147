package shrink

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/sim"
)

// course is when things happened in a run of a chaotic system.
type course struct {
	vocabulary *sim.Vocabulary
	asked      times
	triggered  times      // the operations whose pause a cue has ended
	struck     times      // the faults
	steps      []sim.Time // of each step
	violation  checker.Violation
	latest     map[sim.Key]anchor           // by series: that of its last subject
	anchors    map[sim.Key]anchor           // of the faults without a time of their own
	evidence   map[string][]sim.Disturbance // by identity: the operations that its first violation names
	bulk       sim.Purpose                  // of the faults that make further operations
	follower
}

// newCourse returns the empty course of a candidate.
func (s *search) newCourse(c *scenarios.Case) *course {
	earlier := s.course
	if s.keepCounts {
		earlier = nil
	}
	return &course{
		vocabulary: s.vocabulary, asked: make(times), triggered: make(times), struck: make(times), latest: map[sim.Key]anchor{}, anchors: map[sim.Key]anchor{},
		follower: newFollower(c.Overrides, earlier, c.Options.Faults.Timeout),
	}
}

// Asked implements sim.SubjectListener.
func (c *course) Asked(k sim.Key, at sim.Time, _ uint64) {
	c.asked[k] = at
	series := seriesOf(k)
	last, begun := c.latest[series]
	if !begun {
		last.at = -1
	}
	c.latest[series] = last.next(at)
}

// Triggered is called by a world in which a cue ends the pause of an operation.
func (c *course) Triggered(k sim.Key, at sim.Time) { c.triggered[k] = at }

// Evidence is called for each violation by a world that can write the operations which it names as lines.
func (c *course) Evidence(identity string, operations []sim.Disturbance, bulk sim.Purpose) {
	if c.evidence == nil {
		c.evidence, c.bulk = map[string][]sim.Disturbance{}, bulk
	}
	if c.evidence[identity] == nil {
		c.evidence[identity] = operations
	}
}

// Step implements sim.Tracer.
func (c *course) Step(_ uint64, ev sim.Event, _ []byte, _ uint64) { c.steps = append(c.steps, ev.At) }

// Disturbed implements sim.DisturbanceTracer.
func (c *course) Disturbed(at sim.Time, line []byte) {
	d, err := c.vocabulary.ParseLine(string(line))
	if err != nil {
		return
	}
	c.struck[d.Key] = at
	if !c.vocabulary.Spec(d.Key.Purpose()).Timed {
		c.anchors[d.Key] = c.latest[seriesOf(d.Key)]
	}
}

// began returns when a line took effect.
func (c *course) began(d sim.Disturbance) (at sim.Time, did bool) {
	if c.vocabulary.Class(d) == sim.ClassFault {
		at, did = c.struck[d.Key]
		return at, did
	}
	if at, did = c.triggered[d.Key]; did {
		return at, did
	}
	if at, did = c.asked[d.Key]; c.vocabulary.Class(d) == sim.ClassOperation {
		at = max(at.Add(time.Duration(d.Value.For)), sim.Time(d.Value.At))
	}
	return at, did
}

// brokenAt returns the time of the violation, or the end of the run.
func (c *course) brokenAt() sim.Time {
	if len(c.steps) == 0 {
		return 0
	}
	if step := c.violation.Step; step > 0 && step < uint64(len(c.steps)) {
		return c.steps[step]
	}
	return c.steps[len(c.steps)-1]
}

// pinned returns a case with the run of the best one, in which a deletion moves little. Operations have their times in
// place of pauses, so they do not wait for those before them. A fault that waits for a cue takes no much earlier one. Lines
// without an effect are gone, so they cannot get one.
func (s *search) pinned() *scenarios.Case {
	c := *s.best
	c.Overrides = nil
	for _, d := range s.best.Overrides {
		at, did := s.course.began(d)
		pin := d
		switch {
		case !did, s.is(d, sim.ClassOperation) && at >= sim.Time(c.Options.Run.Window):
			continue
		case s.is(d, sim.ClassOperation):
			pin.Value.At, pin.Value.For = int64(at), 0
		case s.timed(&d):
			pin.Value.At = max(d.Value.At, int64(s.course.asked[d.Key].Add(-lead)))
		}
		if s.vocabulary.CheckValue(pin) != nil {
			pin = d
		}
		c.Overrides = append(c.Overrides, pin)
	}
	return &c
}

// cutUnit divides the windows that cutAtViolation makes.
const cutUnit = 100 * time.Millisecond

// cut returns the best case with a window that ends just after a time, and without the lines that begin later.
func (s *search) cut(after sim.Time) *scenarios.Case {
	c := s.pinned()
	window := min(c.Options.Run.Window, time.Duration(after).Truncate(cutUnit)+cutUnit)
	c.Options.Run.Window = window
	c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool {
		at, _ := s.course.began(d)
		return at >= sim.Time(window) && (s.is(d, sim.ClassFault) || s.is(d, sim.ClassOperation))
	})
	return c
}

// lastActivity returns when the last operation has begun and the last fault has struck, or the violation if that is earlier.
func (s *search) lastActivity() (last sim.Time) {
	for _, d := range s.pinned().Overrides {
		if at, _ := s.course.began(d); s.is(d, sim.ClassFault) || s.is(d, sim.ClassOperation) {
			last = max(last, at)
		}
	}
	return min(last, s.course.brokenAt())
}

// cutAtViolation ends the faults soon after the violation, or after the last line before it.
func (s *search) cutAtViolation() {
	margin := s.best.Options.Faults.Timeout
	broken := s.course.brokenAt()
	s.try(s.cut(min(broken, s.lastActivity().Add(margin))), s.cut(broken), s.cut(broken.Add(margin)), s.pinned())
}

// wastesTime reports whether the best case goes on for long after its violation.
func (s *search) wastesTime() bool {
	return time.Duration(s.course.brokenAt()) < s.best.Options.Run.Window*2/3-s.best.Options.Faults.Timeout
}
