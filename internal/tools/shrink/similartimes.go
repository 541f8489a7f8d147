package shrink

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/report/faultname"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The faults and operations of real servers have fixed times. But another seed or another build forms its cluster at another
// moment, and may have other timeouts. So similar runs move these times.

// formingProbe is the listener of a run of real servers that ends when the cluster has formed.
type formingProbe struct{ at time.Duration }

// Asked implements sim.SubjectListener.
func (*formingProbe) Asked(sim.Key, sim.Time, uint64) {}

// Formed gets the result.
func (p *formingProbe) Formed(at sim.Time) { p.at = time.Duration(at) }

// formingTime returns when the cluster of a case forms without its faults, or 0 if it does not.
func (s *similar) formingTime(worker int, from *scenarios.Case) time.Duration {
	const longestStart = 5 * time.Minute
	c, probe := *from, new(formingProbe)
	c.Overrides = slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return s.is(d, sim.ClassFault) })
	c.Options.Run.Window, c.Options.Run.EarlyEnd = c.Options.Run.Window+longestStart, true
	// The run with the faults reports the same error.
	_, _ = s.runners[worker].Run(&c, scenarios.RunOptions{NoDigest: true, NoRemarks: true, Stop: stopper{s.ctx}, Subjects: probe})
	return probe.at
}

// hasFixedTimes is false for Go tests, and for random faults, which wait for their cluster.
func (s *similar) hasFixedTimes() bool {
	return s.delays == nil && !s.from.Base.Noisy && slices.ContainsFunc(s.from.Overrides, s.hasTime)
}

func (s *similar) hasTime(d sim.Disturbance) bool {
	return s.timed(&d) && !d.Value.Calm() && !s.isHold(d) || s.is(d, sim.ClassOperation) && d.Value.At > 0
}

// measureStart sets the moment from which the times of the case count, as this build has it.
func (s *similar) measureStart() {
	if s.hasFixedTimes() {
		s.formed = s.formingTime(0, s.from)
	}
}

// recallStart takes that moment from the build with the bug. Older files lack it. Their first line then waits for the cluster.
func (s *similar) recallStart(formed time.Duration) {
	s.measureStart()
	if s.formed > 0 {
		first := time.Duration(max(s.moments(s.from)[0], 1))
		formed = cmp.Or(formed, min(s.formed, first))
		s.slower, s.formed = s.formed-formed, formed
	}
}

// followStart gives the lines of a run the same distance to the forming of its cluster as they have in the case.
func (s *similar) followStart(worker int, r *similarRun) {
	if s.formed == 0 || r.fromStart {
		return
	}
	if formed := s.formingTime(worker, r.made); formed > 0 {
		s.move(r, func(at int64) int64 { return max(at+int64(formed-s.formed), min(at, 1)) })
	}
}

// retimed returns a run whose lines keep their order, but not their distances. It finds a bug that an edit has only given a
// longer timeout, or a shorter time in which it can do harm.
func (s *similar) retimed(n int) *similarRun {
	percents := [...]int64{200, 25, 400, 6, 1000, 50, 150, 2, 12, 100}
	const longestGrowth = 30 * time.Second // of one gap
	r, words := s.draw(n*shiftCycle), sim.KnobWords(uint64(n), "retimed run")
	r.fromStart = n%len(percents) == len(percents)-1 // a bug may depend on a timer that begins with the process
	moments := s.moments(r.made)
	moved := make(map[int64]int64)
	last := min(int64(s.formed), moments[0])
	moved[last] = last
	for _, at := range moments {
		percent := percents[n%len(percents)]
		if n >= 2*len(percents) { // each gap has its own factor
			percent = percents[words.Below(uint64(len(percents)))]
		}
		gap := at - last
		moved[at] = moved[last] + min((gap*percent+99)/100, gap+int64(longestGrowth))
		last = at
	}
	s.move(r, func(at int64) int64 { return moved[at] })
	return r
}

// responseProbe is the listener of a run of real servers that gets the sorted times of its responses.
type responseProbe struct{ times []int64 }

// Asked implements sim.SubjectListener.
func (*responseProbe) Asked(sim.Key, sim.Time, uint64) {}

// Responded gets the result.
func (p *responseProbe) Responded(times []int64) { p.times = times }

// afterResponses returns a run whose faults come right after the last response before them. A small case can have a single
// write, and a wrong fix may leave only a millisecond in which a fault loses it.
func (s *similar) afterResponses(n int) *similarRun {
	r := s.draw(n * shiftCycle)
	r.followsResponses = true
	return r
}

// followResponses moves the faults of such a run.
func (s *similar) followResponses(worker int, r *similarRun) {
	probe := new(responseProbe)
	// The run with the moved faults reports the same error.
	_, _ = s.runners[worker].Run(r.made, scenarios.RunOptions{NoDigest: true, NoRemarks: true, Stop: stopper{s.ctx}, Subjects: probe})
	moments, moved := s.moments(r.made), map[int64]int64{}
	for _, d := range r.made.Overrides {
		responses, _ := slices.BinarySearch(probe.times, d.Value.At)
		if !s.is(d, sim.ClassFault) || !s.hasTime(d) || responses == 0 {
			continue
		}
		response, position := probe.times[responses-1], slices.Index(moments, d.Value.At)
		if position > 0 && moments[position-1] <= response { // the lines keep their order
			moved[d.Value.At] = response + int64(time.Microsecond)
		}
	}
	s.move(r, func(at int64) int64 { return cmp.Or(moved[at], at) })
}

// Clients see the forming only every 100 ms. A change of the start beyond clearlyOtherStart is more than that.
const otherStart, clearlyOtherStart = 50 * time.Millisecond, 150 * time.Millisecond

// withOtherStarts returns a run for a build that starts more slowly or quickly. Each restart moves all later lines again. A line
// within a start moves by a part of the difference, because the change can lie before or behind it.
func (s *similar) withOtherStarts(n int) *similarRun {
	r, words := s.draw(n*shiftCycle), sim.KnobWords(uint64(n), "other starts")
	r.fromStart = true
	whole := int64(s.slower)
	part := [...]int64{whole, 0, whole * words.Between(0, 100) / 100, whole * int64(n) / variedRuns}[n%4]
	starts := s.starts()
	s.move(r, func(at int64) int64 {
		moved := at
		for _, start := range starts {
			if since := at - start; since >= int64(s.formed) {
				moved += whole
			} else if since > 0 {
				moved += max(part, -since)
			}
		}
		return max(moved, min(at, 1))
	})
	return r
}

// starts returns the times at which servers of the case start.
func (s *similar) starts() []int64 {
	all := []int64{0}
	for _, d := range s.from.Overrides {
		fault, _ := faultname.Split(s.vocabulary.Spec(d.Key.Purpose()).Label)
		if s.hasTime(d) && slices.Contains([]string{"kill", "power", "sigterm", "upgrade"}, fault) {
			all = append(all, d.Value.At+d.Value.For)
		}
	}
	return all
}

// missesStart returns Comparison.OtherStart.
func (s *similar) missesStart() bool {
	starts := s.starts()
	isInStart := func(d sim.Disturbance) bool {
		began := func(start int64) bool {
			length := int64(s.formed)
			if start > 0 { // a restart also has data to recover
				length += length / 2
			}
			return start <= d.Value.At && d.Value.At < start+length
		}
		return s.is(d, sim.ClassFault) && s.hasTime(d) && slices.ContainsFunc(starts, began)
	}
	return s.slower.Abs() > clearlyOtherStart && slices.ContainsFunc(s.from.Overrides, isInStart)
}

// moments returns the sorted times at which a line begins or ends, and the end of the faults.
func (s *similar) moments(c *scenarios.Case) []int64 {
	all := []int64{int64(c.Options.Run.Window)}
	for _, d := range c.Overrides {
		if s.hasTime(d) {
			all = append(all, d.Value.At, d.Value.At+d.Value.For)
		}
	}
	slices.Sort(all)
	return all
}

// move changes the moments of a run, unless that gives an invalid case.
func (s *similar) move(r *similarRun, to func(at int64) int64) {
	c := *r.made
	c.Overrides = slices.Clone(c.Overrides)
	for i, d := range c.Overrides {
		if !s.hasTime(d) {
			continue
		}
		begin, end := to(d.Value.At), to(d.Value.At+d.Value.For)
		d.Value.At, d.Value.For = begin, max(end-begin, min(d.Value.For, 1))
		if s.vocabulary.CheckValue(d) == nil {
			c.Overrides[i] = d
		}
	}
	run, faults := &c.Options.Run, &c.Options.Faults
	run.Window = time.Duration(to(int64(run.Window)))
	if faults.Window > 0 {
		faults.Window, faults.MeetAt = run.Window, min(faults.MeetAt, run.Window/2)
	}
	if s.config.Catalogue.Check(&c) == nil {
		r.made = &c
	}
}
