package gotest

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/summary"
	"raftsim/scenarios"
	runs "raftsim/scenarios/world"
	"raftsim/sim"
)

// Experiments divide the delays by these. Short delays can still add up to a sleep, so they count only after a search for one.
const shortDivisor, tinyDivisor = 10, 100

// DelayLevel is 0 for a seed without delays, 1 for one with short delays, and otherwise 2.
func (s *System) DelayLevel(seed uint64) int {
	switch longest := planOf(seed, s.Flags.MaxDelay).longest; {
	case longest == 0:
		return 0
	case longest <= usualDelay/shortDivisor:
		return 1
	}
	return 2
}

// Diagnose finds the class of the first violation in the run of a seed. alone is the case with only the test of that
// violation, unless that is known to lose it.
func (s *System) Diagnose(c *scenarios.Case, res *scenarios.Result, stop sim.Stopper) (d summary.Diagnosis, alone *scenarios.Case) {
	v := res.Violations[0]
	e := s.newExperiment(v, slices.Concat(res.Violations, res.Known), stop)
	if v.Rule != ruleFailed {
		return summary.Diagnosis{Class: summary.Crash, Test: TestOf(v)}, e.narrowed(c)
	}
	t, alone := e.reproduce(c, func(*trace) bool { return true })
	d, isOpen := e.classify(t)
	switch {
	case d.Class == summary.Order && e.failsInOtherSeeds(*cmp.Or(alone, c)):
		d = summary.Diagnosis{Class: summary.Always, Reason: "no seed passes; does the test pass under go test?"}
	case d.Class == summary.Timing && s.Flags.exemptsTiming(): // the run itself has found no such evidence
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "only without the other tests, " + d.Reason}
	case isOpen && (s.DelayLevel(c.Seed) <= 1 || e.failsWithin(t, e.divisor(shortDivisor))):
		d = summary.Diagnosis{Class: summary.Order, Reason: "it fails with delays of at most 1ms, and no wait of the test explains it"}
	}
	if errors.As(e.err, new(*sim.StoppedError)) {
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "an interrupt or --hang has ended the experiments"}
	} else if e.err != nil {
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "an experiment has no result: " + sim.Printable(e.err.Error())}
	}
	d.Test = TestOf(v)
	return d, alone
}

// divisor adapts one for the usual delays to longer ones.
func (e *experiment) divisor(usual time.Duration) time.Duration {
	return max(usual, usual*e.world.system.Flags.MaxDelay/usualDelay)
}

// classify makes the experiments that decide about the class Timing. isOpen says that they have found no explanation.
func (e *experiment) classify(t *trace) (d summary.Diagnosis, isOpen bool) {
	switch {
	case !e.fails(t):
		return summary.Diagnosis{Class: summary.Unsettled, Reason: "the failure is not in the first pass through its test"}, false
	case len(t.delays) == 0, e.world.system.Flags.AllowTiming && e.fails(e.runWith(nil, trace{})): // otherwise seeds show that
		return summary.Diagnosis{Class: summary.Order, Reason: "it fails without a delay"}, false
	case e.failsWithin(t, e.divisor(tinyDivisor)):
		return summary.Diagnosis{Class: summary.Order, Reason: "it fails with delays of at most 100µs"}, false
	}
	w, t := e.decisiveWait(t)
	if t == nil {
		const reason = "it may be a race that needs a long delay: no sleep or timeout of the test explains it"
		return summary.Diagnosis{Class: summary.Unsettled, Reason: reason}, true
	}
	place := sim.Printable(wordsOfPlace(w.place))
	words := "the timeout in " + place
	if w.isSleep() {
		words = "the sleep in " + place
	}
	switch {
	case !w.isInTestCode(e.world.system.Package.Name):
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "delays outlast " + words + ", which is not test code"}
	case !t.isOutlasted(w):
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "the test sees unfinished work after " + words + ", but the delays are shorter"}
	default:
		d = summary.Diagnosis{Class: summary.Timing, Wait: place, Reason: "delays outlast " + words}
	}
	return d, false
}

// failsInOtherSeeds reports whether the test passes in none of the next seeds, and has the failure in most.
func (e *experiment) failsInOtherSeeds(c scenarios.Case) bool {
	const seeds, mostMisses = 7, 2
	misses := 0
	for range seeds {
		c.Base.Seed++
		t := e.run(&c, trace{})
		if !e.fails(t) {
			misses++
		}
		if t.passed || misses > mostMisses {
			return false
		}
	}
	return true
}

// exemptsTiming is false if a failure keeps the later tests or specs from running.
func (f *Flags) exemptsTiming() bool {
	failsFast := func(arg string) bool {
		return strings.Contains(strings.ToLower(strings.ReplaceAll(arg, "-", "")), ".failfast")
	}
	return f.AllowTiming && !f.FailFast && !slices.ContainsFunc(f.Args, failsFast)
}

// exemptTiming removes the failures of the class Timing from an outcome. One assertion can fail for several reasons, so each
// run needs its own evidence.
func (w *world) exemptTiming(o *runs.Outcome) error {
	c, all := w.currentCase(), slices.Clone(o.Violations)
	for i, v := range all {
		if v.Rule != ruleFailed || timesIn(all[:i], v) > 0 {
			continue
		}
		e := w.system.newExperiment(v, all, w.config.Bounds.Stop)
		t, _ := e.reproduce(c, func(alone *trace) bool {
			failure, _ := e.failureIn(alone)
			isOther := func(d passage) bool { return int64(d.At) < failure.At && !w.delays.injected[d.line.Key] }
			return !slices.ContainsFunc(alone.delays, isOther)
		})
		d, _ := e.classify(t)
		if e.err != nil {
			return e.err
		}
		if d.Class == summary.Timing {
			o.Violations = slices.DeleteFunc(o.Violations, func(other checker.Violation) bool { return isSameFinding(other, v) })
			o.Exemptions.Add(checker.ExemptTiming)
			if name := c.Scenario + " " + joined(TestOf(v), d.Wait); o.Evidence.Timing.Of(name) == 0 {
				o.Evidence.Timing.Add(name, 1)
			}
		}
	}
	return nil
}

func (w *world) currentCase() *scenarios.Case {
	c := makeCase(w.config.Seed)
	c.Scenario, c.Base.Noisy = w.system.Scenario().Name, w.config.Noisy
	c.Options.Workload.Application = w.system.Name()
	c.Masks, c.Overrides = w.config.Masks, w.config.Overrides
	c.Options.Run.Runtime, c.Options.Run.Revision = w.config.Runtime, w.config.Revision
	return c
}
