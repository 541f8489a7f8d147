package shrink

import (
	"context"
	"slices"
	"sync"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/cores/watch/facts"
	"raftsim/scenarios"
	"raftsim/sim"
)

// first tries up to n candidates in order and makes the first one that still shows the bug the best
// case. A candidate that is nil, or that cannot be run, does not show it. Workers run several at a
// time; the result is as if they had run one after the other.
func (s *search) first(n int, candidate func(i int) *scenarios.Case) (index int, ok bool) {
	return s.firstOf(n, func(i int) (*scenarios.Case, bool) { return candidate(i), true })
}

// firstOf is first for candidates that may end before the nth. It asks for them in their order.
func (s *search) firstOf(n int, candidate func(i int) (c *scenarios.Case, there bool)) (index int, ok bool) {
	if limit := s.config.Runs; limit > 0 {
		n = int(min(uint64(n), limit-min(limit, s.runs)))
	}
	for begin := 0; begin < n && s.ctx.Err() == nil && !s.spentAll(); begin += len(s.runners) {
		wave := make([]*scenarios.Case, 0, len(s.runners))
		for i := begin; i < min(n, begin+len(s.runners)); i++ {
			c, there := candidate(i)
			if !there {
				n = i
				break
			}
			wave = append(wave, c)
		}
		if len(wave) == 0 {
			break
		}
		shows := make([]bool, len(wave))
		var done sync.WaitGroup
		for i, c := range wave[1:] {
			done.Go(func() { shows[i+1] = s.shows(i+1, c) })
		}
		shows[0] = s.shows(0, wave[0])
		done.Wait()
		for at := range wave {
			if s.spentAll() {
				break
			}
			if !s.checksCases || s.trials[at].cost > 0 {
				s.runs++
			}
			if s.config.Tried != nil {
				s.config.Tried(s.runs)
			}
			s.spent += s.trials[at].cost
			if shows[at] {
				s.take(wave[at], s.trials[at])
				return begin + at, true
			}
		}
	}
	return 0, false
}

// trial is what a worker has learned from its last candidate.
type trial struct {
	cost       uint64            // steps of all its runs
	steps      uint64            // of its last run
	deliveries uint64            // of that run
	hits       []uint32          // of that run, by line
	course     *course           // of that run, if the system is chaotic
	asked      asked             // in that run, if the system has delays
	violation  checker.Violation // that it has shown
}

// take makes a candidate that has shown the bug the best case. If many of its lines have found no
// subject, it tries the case without them at once.
func (s *search) take(c *scenarios.Case, t trial) {
	if s.counting {
		s.deliveries = t.deliveries
	}
	s.course, s.taken = t.course, t
	if s.follows {
		s.failed = s.course.renamed(s.failed)
	}
	if s.reach = t.steps; s.best == c {
		return
	}
	s.best = c
	s.tell()
	if s.costly || s.counting || s.anyBefore || len(t.hits) != len(c.Overrides) {
		return
	}
	used := s.without(func(i int, d *sim.Disturbance) bool { return t.hits[i] == 0 && !s.is(*d, sim.ClassOperation) })
	if used != nil && !c.Base.Noisy && len(c.Overrides)-len(used.Overrides) > fewDisturbances {
		s.first(1, func(int) *scenarios.Case { return used })
	}
}

// tell tells Config.Improved of the best case.
func (s *search) tell() {
	if s.config.Improved != nil {
		s.config.Improved(s.result(false))
	}
}

// unheard makes a part of the search in which the best case may be larger than the one before.
// Config.Improved does not hear of it.
func (s *search) unheard(part func()) {
	improved := s.config.Improved
	s.config.Improved = nil
	part()
	s.config.Improved = improved
}

// shows reports whether the run of a case shows the bug. Most candidates do not, so the first run
// has only the judges that can see the violation. A second run has all of them, to find out whether
// another rule is broken before.
func (s *search) shows(worker int, c *scenarios.Case) (yes bool) {
	s.trials[worker] = trial{}
	if c == nil || s.config.Catalogue.Check(c) != nil || s.checksCases && !s.opens(c) {
		return false
	}
	breaks := s.breaks(worker, c, s.few) && (s.few == facts.Selection{} || s.breaks(worker, c, facts.Selection{}))
	return breaks && (s.config.Accepts == nil || s.config.Accepts(c))
}

// fewestWatchers returns the watchers that the violation needs. If they do not see it in the run of
// the best case, it needs all of them.
func (s *search) fewestWatchers() facts.Selection {
	if s.costly {
		return facts.Selection{}
	}
	few := facts.SelectionFor(s.signature)
	if !few.NoDisks && !few.NoPromises {
		// Most servers that promise too early do so by their own account, too.
		reported := few
		if reported.NoDisks = true; s.breaks(0, s.best, reported) {
			return reported
		}
	}
	if s.breaks(0, s.best, few) {
		return few
	}
	return facts.Selection{}
}

// breaks reports whether the run of a case breaks the rule, and none before that the original run
// did not break before it. The run ends there. In a chaotic system, the case gets the counts of that run: see follow.go.
func (s *search) breaks(worker int, c *scenarios.Case, w facts.Selection) (yes bool) {
	defer func() {
		if recover() != nil { // of the application or the harness: a case in which they fail shows nothing
			s.runners[worker].Forget()
			s.runners[worker] = scenarios.NewRunner(s.config.Catalogue)
			yes = false
		}
	}()
	bounded := *c
	bounded.Options.Run.MaxSteps = min(c.Options.Run.MaxSteps, 2*s.steps+1000)
	if s.rough && !s.follows {
		bounded.Options.Run.MaxSteps = min(bounded.Options.Run.MaxSteps, s.reach*3/2+1000)
	}
	options := scenarios.RunOptions{Watch: w, Until: s.until, NoDigest: true, Similar: !s.checking, Stop: stopper{s.ctx}}
	var seen *course
	if s.follows {
		seen = s.newCourse(c)
		options.Subjects, options.Tracer = seen, seen
	}
	var order asked
	if s.delays != nil {
		options.Subjects = &order
	}
	res, err := s.runners[worker].Run(&bounded, options)
	if err != nil {
		return false
	}
	t := &s.trials[worker]
	*t = trial{cost: t.cost + res.Steps, steps: res.Steps, deliveries: res.Counts.Network.Delivered, hits: res.Hits, course: seen, asked: order}
	if n := t.deliveries; s.counting && (n > s.deliveries || n == s.deliveries && !s.ties) {
		return false
	}
	at := s.find(res)
	if at >= 0 {
		t.violation = res.Violations[at]
	}
	if seen != nil {
		seen.violation = t.violation
		c.Overrides = seen.recounted(c.Overrides)
	}
	return at >= 0 && (s.anyBefore || !slices.ContainsFunc(res.Violations[:at], s.foreign))
}

// foreign reports whether a violation that comes before the wanted one is a sign of another bug.
func (s *search) foreign(v checker.Violation) bool {
	return !slices.Contains(s.earlier, v.Signature()) && !slices.Contains(s.names, v.Identity())
}

// stopper ends runs when a context is done.
type stopper struct{ context.Context }

// Stopped implements sim.Stopper.
func (s stopper) Stopped() bool { return s.Err() != nil }

// find returns the position of the first violation that has the rule and the identity and is not known, or -1.
func (s *search) find(res *scenarios.Result) int {
	all := res.Violations
	if !names.IsOfTrials(s.config.Identity) { // otherwise an entry for the symptom would seem to cover it, because tries name no cause
		all = s.config.counting(res).Violations
	}
	for _, v := range all {
		hasRule := v.Signature() == s.signature || names.IsOfTrials(s.identity)
		if hasRule && !v.MissingSync.InTrial && (s.identity == "" || v.HasIdentity(s.identity)) {
			return slices.Index(res.Violations, v)
		}
	}
	return -1
}

// counting returns a result without its known violations. It does not change res.
func (c *Config) counting(res *scenarios.Result) *scenarios.Result {
	if c.Known == nil {
		return res
	}
	rest := *res
	c.Known(&rest)
	return &rest
}

// rulesBefore returns the rules that were broken before violation at.
func rulesBefore(res *scenarios.Result, at int) (rules []string) {
	for _, v := range res.Violations[:at] {
		if signature := v.Signature(); !slices.Contains(rules, signature) {
			rules = append(rules, signature)
		}
	}
	return rules
}
