package shrink

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
	"raftsim/sim"
)

// cutTail ends the run soon after the violation, and drops the lines that come into effect later.
func (s *search) cutTail() {
	broken, asked := s.brokenAt()
	late := func(window time.Duration) func(int, *sim.Disturbance) bool {
		return func(_ int, d *sim.Disturbance) bool {
			if s.timed(d) {
				return d.Value.At > int64(window)
			}
			_, yes := asked[d.Key]
			return !yes
		}
	}
	s.first(1, func(int) *scenarios.Case { return s.without(late(s.best.Options.Run.Window)) })
	shorter := func(window time.Duration) (ok bool) {
		_, ok = s.first(1, func(int) *scenarios.Case {
			c := s.without(late(window))
			if c == nil {
				copied := *s.best
				c = &copied
			}
			c.Options.Run.Window = window
			return c
		})
		return ok
	}
	for _, unit := range [...]time.Duration{time.Second, 100 * time.Millisecond} {
		if window := broken.Truncate(unit) + unit; window < s.best.Options.Run.Window {
			shorter(window)
		}
	}
	// Some rules are judged only after the window. Then a shorter one may do.
	for broken > s.best.Options.Run.Window && s.best.Options.Run.Window > 200*time.Millisecond && !s.over() {
		if !shorter((s.best.Options.Run.Window / 2).Round(10 * time.Millisecond)) {
			break
		}
	}
}

// brokenAt returns when the best case breaks the rule, and what the run asked about until then.
func (s *search) brokenAt() (time.Duration, times) {
	asked := make(times)
	res, err := s.runners[0].Run(s.best, scenarios.RunOptions{Until: s.until, Subjects: asked, Stop: stopper{s.ctx}})
	if err != nil {
		return s.best.Options.Run.Window, asked
	}
	s.reach = res.Steps
	if at := s.find(res); at >= 0 && res.Violations[at].At > 0 {
		return time.Duration(res.Violations[at].At), asked
	}
	return time.Duration(res.Virtual), asked // answers are judged at the end
}

// unusual returns the options of the best case that do not have their defaults, but for those that
// say how large or how long it is, and how its programs are built.
func (s *search) unusual() []scenarios.Difference {
	return slices.DeleteFunc(s.best.Options.Differences(), func(d scenarios.Difference) bool {
		return slices.Contains([]string{"cluster.nodes", "workload.clients", "workload.keys", "workload.application", "run.window"}, d.Key) || seedflags.IsImplied(d.Key)
	})
}

// calmOptions gives options their defaults. Numbers of processes and keys are not among them: fewer
// are better.
func (s *search) calmOptions() {
	differences := s.unusual()
	// What shapes noise means nothing over a calm base, but for what shapes it together with
	// something else.
	slices.SortStableFunc(differences, func(a, b scenarios.Difference) int {
		return boolean(strings.HasPrefix(b.Key, "faults.")) - boolean(strings.HasPrefix(a.Key, "faults."))
	})
	reduce(s, differences, func(gone []scenarios.Difference) *scenarios.Case {
		c := *s.best
		for _, d := range gone {
			c.Options.Reset(d.Key)
		}
		return &c
	})
}

func boolean(b bool) int { return int(evidence.One(b)) }

// simplifyValues rounds times and lengths to one digit where the bug allows it, else to two or
// three: all at once, then one by one.
func (s *search) simplifyValues() {
	fields := [...]func(*sim.Value) *int64{
		func(v *sim.Value) *int64 { return &v.For }, func(v *sim.Value) *int64 { return &v.At },
	}
	with := func(change func(i int, d *sim.Disturbance)) *scenarios.Case {
		c := *s.best
		c.Overrides = slices.Clone(s.best.Overrides)
		for i := range c.Overrides {
			d := &c.Overrides[i]
			if change(i, d); s.vocabulary.CheckValue(*d) != nil {
				return nil
			}
		}
		if slices.Equal(c.Overrides, s.best.Overrides) {
			return nil
		}
		return &c
	}
	s.first(1, func(int) *scenarios.Case {
		return with(func(_ int, d *sim.Disturbance) {
			for _, field := range fields {
				if simpler := rounded(*field(&d.Value)); len(simpler) > 0 {
					*field(&d.Value) = simpler[0]
				}
			}
		})
	})
	for i := range s.best.Overrides {
		for _, field := range fields {
			if s.over() || i >= len(s.best.Overrides) { // see take
				return
			}
			simpler := rounded(*field(&s.best.Overrides[i].Value))
			s.first(len(simpler), func(n int) *scenarios.Case {
				return with(func(k int, d *sim.Disturbance) {
					if k == i {
						*field(&d.Value) = simpler[n]
					}
				})
			})
		}
	}
}

// rounded returns durations near ns with one digit, two and three, the simplest first; none if ns
// has one digit.
func rounded(ns int64) (all []int64) {
	unit := int64(1)
	for ns/10 >= unit {
		unit *= 10
	}
	for range 3 {
		if unit <= 1 || ns%unit == 0 {
			break
		}
		all = append(all, ns/unit*unit, (ns/unit+1)*unit)
		unit /= 10
	}
	return all
}
