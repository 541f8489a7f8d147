package shrink

// A run that deposes a dozen leaders mostly needs only the last few terms. But each deletion changes who wins the later
// elections, so the earlier terms cannot go one by one. The lines "depose" name no server, and so they can move to the start.

import (
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	mostTerms = 5
	termRuns  = 40 // these runs are short
)

// onlyLastTerms tries the last terms alone, with several seeds for the processes.
func (s *search) onlyLastTerms() {
	depose := s.vocabulary.Lookup("depose")
	if depose == nil {
		return
	}
	for try := range termRuns {
		var starts []sim.Time
		for _, d := range s.best.Overrides {
			if at, did := s.course.began(d); did && d.Key.Purpose() == depose.Purpose {
				starts = append(starts, at)
			}
		}
		keep := 2 + try%(mostTerms-1)
		if s.over() || len(starts) <= readableFaults {
			return
		}
		if keep < len(starts) && s.try(s.withoutTime(starts[0], starts[len(starts)-keep], int64(try))) {
			s.cutAtViolation()
		}
	}
}

// withoutTime returns the best case without the lines that begin within a time. The later ones move up, and the seeds of the
// processes change by the given number.
func (s *search) withoutTime(from, to sim.Time, reseed int64) *scenarios.Case {
	c, schedule := s.pinned(), s.vocabulary.Lookup("schedule")
	lines := c.Overrides
	c.Overrides = nil
	c.Options.Run.Window -= time.Duration(to-from) - 2*c.Options.Faults.Timeout // an election may take longer
	for _, d := range lines {
		at, _ := s.course.began(d)
		switch {
		case d.Key.Purpose() == schedule.Purpose:
			d.Value.N += reseed
		case at < from, !s.is(d, sim.ClassFault) && !s.is(d, sim.ClassOperation):
		case at < to:
			continue
		case d.Value.At > 0:
			d.Value.At = int64(at - (to - from))
		}
		c.Overrides = append(c.Overrides, d)
	}
	return c
}
