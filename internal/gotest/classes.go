package gotest

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/contract"
	"raftsim/scenarios"
	"raftsim/sim"
)

// These divide the usual delays. Short delays can still add up to a sleep, so only tiny ones show the class Order.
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
	if isOfRaft(v) {
		return summary.Diagnosis{Class: summary.Rule, Test: v.Test}, e.narrowed(c)
	}
	if v.Limitations != "" && !v.Harm.Costly { // without the other tests, a run shows whose they are
		t, alone := e.reproduce(c, trace{}, func(*trace) bool { return true })
		if refusal := e.refusalIn(t.result); refusal != "" && e.failsInOtherSeeds(*cmp.Or(alone, c)) {
			return summary.Diagnosis{Class: summary.Limit, Test: v.Test, Reason: refusal}, alone
		}
		e.base = nil
	}
	if v.Rule != ruleFailed {
		return summary.Diagnosis{Class: summary.Crash, Test: v.Test, IsCutShort: errors.As(e.err, new(*sim.StoppedError))}, e.narrowed(c)
	}
	t, alone := e.reproduce(c, trace{hearsAll: true}, func(*trace) bool { return true })
	d = e.conclude(e.classify(t), cmp.Or(alone, c))
	if refusal := e.refusalIn(t.result); refusal != "" && d.Class == summary.Always { // in the whole run, an earlier test has asked
		d.Class, d.Reason = summary.Limit, refusal
	}
	return d, alone
}

// DiagnoseBriefly is Diagnose for a failed assertion, with only the experiments that shorten its delays.
func (s *System) DiagnoseBriefly(c *scenarios.Case, res *scenarios.Result, stop sim.Stopper) summary.Diagnosis {
	e := s.newExperiment(res.Violations[0], slices.Concat(res.Violations, res.Known), stop)
	t, alone := e.reproduce(c, trace{}, func(*trace) bool { return true })
	return e.conclude(e.classifyByTinyDelays(t), cmp.Or(alone, c))
}

// conclude completes the diagnosis of a case.
func (e *experiment) conclude(d summary.Diagnosis, c *scenarios.Case) summary.Diagnosis {
	switch {
	case d.Class == summary.Order && e.failsInOtherSeeds(*c):
		d = summary.Diagnosis{Class: summary.Always, Reason: "no seed passes"}
		if e.failure.Limitations == "" {
			d.Reason += "; does the test pass under go test?"
		}
	case d.Class == summary.Timing && e.world.system.Flags.exemptsTiming(): // the run itself has found no such evidence
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "only without the other tests, " + d.Reason}
	}
	if errors.As(e.err, new(*sim.StoppedError)) {
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "an interrupt or --hang has ended the experiments", IsCutShort: true}
	} else if e.err != nil {
		d = summary.Diagnosis{Class: summary.Unsettled, Reason: "an experiment has no result: " + sim.Printable(e.err.Error())}
	}
	d.Test = e.failure.Test
	return d
}

// classify makes the experiments with one failing run, the cheapest ones first.
func (e *experiment) classify(t *trace) summary.Diagnosis {
	if d := e.classifyByTinyDelays(t); d.Class != 0 {
		return d
	}
	if w, followed := e.decisiveWait(t); followed != nil {
		return e.classifyByWait(followed, w)
	}
	return e.classifyByLastDelay(t)
}

// classifyByTinyDelays returns the zero value if the failure needs longer delays.
func (e *experiment) classifyByTinyDelays(t *trace) summary.Diagnosis {
	switch flags := &e.world.system.Flags; {
	case !e.fails(t):
		return summary.Diagnosis{Class: summary.Unsettled, Reason: "the test did not fail in this way when it ran again for the experiments"}
	case len(t.delays) == 0, flags.AllowTiming && e.fails(e.runWith(nil, trace{})): // otherwise seeds show that
		return summary.Diagnosis{Class: summary.Order, Reason: summary.WithoutDelay}
	case e.failsWithin(t, max(tinyDivisor, tinyDivisor*flags.MaxDelay/usualDelay)):
		return summary.Diagnosis{Class: summary.Order, Reason: "it also fails with delays of at most 100µs"}
	}
	return summary.Diagnosis{}
}

// classifyByWait is for a wait that decides about the failure.
func (e *experiment) classifyByWait(t *trace, w wait) summary.Diagnosis {
	switch isOfTest := w.isInTestCode(e.world.system); {
	case !isOfTest && t.testWaitsIn(e.world.system, w.place.Callers().Own.Package, w.to):
		return summary.Diagnosis{Class: summary.Unsettled, Reason: "delays outlast " + w.String() + "; that module may be a helper or the tested code"}
	case !isOfTest:
		return summary.Diagnosis{Class: summary.Clock, Reason: "delays outlast " + w.String()}
	case !t.isOutlasted(w):
		return summary.Diagnosis{Class: summary.Unsettled, Reason: "the test sees unfinished work after " + w.String() + ", but the delays are shorter"}
	}
	return summary.Diagnosis{Class: summary.Timing, Wait: sim.Printable(wordsOfPlace(w.place)), Reason: "delays outlast " + w.String()}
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
func (w *world) exemptTiming(o *contract.Outcome) error {
	c, all := w.currentCase(), slices.Clone(o.Violations)
	for i, v := range all {
		isOnlyShown := w.config.NoCauses && v.HasIdentity(w.config.Until) // its seed file says that it counts
		if v.Rule != ruleFailed || timesIn(all[:i], v) > 0 || isOnlyShown {
			continue
		}
		e := w.system.newExperiment(v, all, w.config.Bounds.Stop)
		t, _ := e.reproduce(c, trace{hearsAll: true}, func(alone *trace) bool {
			failure, _ := e.failureIn(alone)
			isOther := func(d passage) bool { return int64(d.At) < failure.At && !w.delays.injected[d.line.Key] }
			return !slices.ContainsFunc(alone.delays, isOther)
		})
		d := e.classify(t)
		if e.err != nil {
			return e.err
		}
		if d.Class == summary.Timing {
			o.Violations = slices.DeleteFunc(o.Violations, func(other checker.Violation) bool { return isSameFinding(other, v) })
			o.Exemptions.Add(checker.ExemptTiming)
			if name := c.Scenario + " " + joined(v.Test, d.Wait); o.Evidence.Timing.Of(name) == 0 {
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
	return c
}
