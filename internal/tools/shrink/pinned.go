package shrink

import (
	"context"
	"errors"

	"raftsim/scenarios"
)

// Pinned runs a case of real servers or Go tests, and writes it down in the form that depends least on the program. The base
// is calm, so a new log line or a new place in the code draws no fault and no operation. Each operation has its time in place
// of a pause, so it does not wait for those before it. That form mostly has the same run, but the caller must check it.
func Pinned(ctx context.Context, cat *scenarios.Catalogue, c *scenarios.Case) (*scenarios.Case, error) {
	s, err := newSearch(ctx, &Config{Catalogue: cat, Case: c, Workers: 1})
	if err != nil {
		return nil, err
	}
	options := scenarios.RunOptions{Record: true, RecordCalm: true, NoDigest: true, NoRemarks: true, Stop: stopper{ctx}}
	if s.follows {
		s.course = s.newCourse(c)
		options.Subjects, options.Tracer = s.course, s.course
	}
	res, err := s.runners[0].Run(c, options)
	if err != nil {
		return nil, err
	}
	s.best = cat.ExplicitOperations(c, res.Recorded)
	if s.follows {
		s.best = s.pinned()
	}
	if !s.opens(s.best) {
		return nil, errors.New("a seed file cannot hold the lines of the run")
	}
	return s.best, nil
}
