package gotest

// Many bugs of a Raft need a goroutine that stands still for a whole election. Such delays make the timeouts of tests expire
// on correct code too, but no correct Raft breaks one of Raft's rules. So a run whose tests have reported their states ends
// with further starts that have such delays.
//
// The outcome of the run is complete before these starts. They can add violations of Raft's rules, and nothing else: their
// tests neither fail nor pass. Their delays are ordinary lines, with places of their own. A case without noise has these
// starts only if it has such a line.

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

const (
	againWithLongDelays = "=== AGAIN with delays as long as an election timeout; only Raft's rules count"
	afterLongDelays     = "; with long delays"
	// longPlace is a bit of the id of each place in these starts. hashOf leaves it free.
	longPlace = 1 << 32
	// A test may never end with long delays. So these starts get a multiple of the steps before them, and some more.
	longStepsFactor, moreLongSteps = 3, 10_000
)

// isLong reports whether a key is that of a delay or a yield in these starts.
func isLong(k sim.Key) bool { return k.Purpose() == purposeDelay && k.Subject().Epoch&longPlace != 0 }

// timeouts has the times for which the servers of a top-level test have stayed in a term before they stood for election.
type timeouts struct {
	withoutLeader []time.Duration // each is about one election timeout
	withLeader    []time.Duration // heartbeats have made these longer
}

// noteCandidacy is reported.Config.Stood.
func (w *world) noteCandidacy(test string, waited time.Duration, hadLeader bool) {
	const mostSamples = 100
	if test == "" || w.long != nil {
		return
	}
	t := w.timeouts[topLevel(test)]
	switch {
	case waited <= usualDelay: // some Rafts stand at once after their start
	case hadLeader && len(t.withLeader) < mostSamples:
		t.withLeader = append(t.withLeader, waited)
	case !hadLeader && len(t.withoutLeader) < mostSamples:
		t.withoutLeader = append(t.withoutLeader, waited)
	}
	w.timeouts[topLevel(test)] = t
}

// longestDelay is 1.5 to 3 election timeouts, or 0 if these are unknown. It is rounded, so it rarely changes with the run.
func (t timeouts) longestDelay() time.Duration {
	var timeout time.Duration
	switch {
	case len(t.withoutLeader) > 0:
		timeout = slices.Sorted(slices.Values(t.withoutLeader))[(len(t.withoutLeader)-1)/2]
	case len(t.withLeader) > 0:
		timeout = slices.Min(t.withLeader)
	default:
		return 0
	}
	milliseconds := min(timeout, LongestDelay).Milliseconds()
	return min(time.Millisecond<<bits.Len64(uint64(milliseconds*3/2)), LongestDelay)
}

// longPlanOf draws the plan of a test in these starts. With denser delays, a cluster would never have a leader.
func longPlanOf(seed uint64, test string, longest time.Duration) plan {
	plans := [...]plan{{passages: 32}, {passages: 64}, {passages: 128}, {passages: 512}, {places: 1}, {places: 2}}
	words := sim.KnobWords(seed, "long delays in "+test)
	p := plans[words.Below(uint64(len(plans)))]
	p.longest = longest
	return p
}

// longStarts is the state of these starts.
type longStarts struct {
	outcome  *contract.Outcome // of the starts before them
	agenda   *agenda           // likewise
	findings int               // likewise
	left     map[string]bool   // the top-level tests that have not begun
	lastStep uint64
}

// againOrLonger is native.Alone.Again.
func (w *world) againOrLonger(exit native.Exit) []string {
	if w.long != nil {
		return w.nextLongStart(exit)
	}
	if args := w.again(exit); args != nil || !w.wantsLongDelays() {
		return args
	}
	left := map[string]bool{}
	for test, t := range w.timeouts {
		p := w.agenda.tests[test]
		hasPassed := p != nil && p.ended && !p.failed
		if hasPassed && (t.longestDelay() > 0 || !w.config.Noisy) {
			left[test] = true
		}
	}
	args := w.argumentsForOnly(left)
	if args == nil {
		return nil
	}
	steps := w.stage.Kernel.Steps()
	w.long = &longStarts{
		outcome: w.outcome(), agenda: w.agenda, findings: len(w.stage.Findings.All()), left: left,
		lastStep: steps + longStepsFactor*steps + moreLongSteps,
	}
	w.agenda, w.restarts = newAgenda(false), newRestarts()
	w.agenda.starts = w.long.agenda.starts
	w.startAgain(againWithLongDelays)
	return args
}

func (w *world) wantsLongDelays() bool {
	isOver := w.stopped || w.err != nil || w.stage.Unfinished != nil || w.lacksTime()
	isForOneFailure := w.trace != nil || w.kept != nil && w.kept.found
	hasLines := slices.ContainsFunc(w.config.Overrides, func(d sim.Disturbance) bool { return isLong(d.Key) })
	return !isOver && !isForOneFailure && (hasLines || w.config.Noisy && w.flags.MaxDelay > 0)
}

// timedCaller is a sim.Stopper whose search has a limit of real time.
type timedCaller interface{ IsTimeOver() bool }

// lacksTime reports whether the run ends without further starts. It is false if another run must be the same: that of a seed
// file, or the one that checks a program with C.
func (w *world) lacksTime() bool {
	caller, isTimed := w.config.Bounds.Stop.(timedCaller)
	return isTimed && w.stage.Findings.Total() == 0 && caller.IsTimeOver() && !w.system.hasC()
}

// argumentsForOnly returns those of a start with only some of the tests that have begun, or nil if there can be no such start.
func (w *world) argumentsForOnly(tests map[string]bool) []string {
	others := slices.DeleteFunc(slices.Clone(w.begun), func(test string) bool { return tests[test] })
	args := w.arguments(patternOf(setOf(others), w.flags.Skip))
	if len(tests) == 0 || w.obstacle(args) != "" {
		return nil
	}
	return args
}

// nextLongStart runs the tests that an early end of the program has cut off.
func (w *world) nextLongStart(exit native.Exit) []string {
	if w.stopped || w.err != nil || w.stage.Unfinished != nil || w.stage.Ended() || w.lacksTime() {
		return nil
	}
	_, w.err = w.output.end(exit)
	w.agenda.starts++
	before := len(w.long.left)
	for _, test := range w.output.watch.tests {
		delete(w.long.left, test)
	}
	args := w.argumentsForOnly(w.long.left)
	if w.err != nil || args == nil || len(w.long.left) == before {
		return nil
	}
	w.startAgain(againWithLongDelays)
	return args
}

// limitLongStarts is called after each turn.
func (w *world) limitLongStarts() {
	if w.long != nil && w.stage.Kernel.Steps() >= w.long.lastStep {
		w.stage.End()
	}
}

// beginLongTest is scheduler.begin for a test in these starts.
func (s *scheduler) beginLongTest(test string) (seed uint64) {
	w := s.world
	s.plan, s.placeBits = plan{}, longPlace
	if longest := w.timeouts[test].longestDelay(); w.config.Noisy && longest > 0 {
		s.plan = longPlanOf(w.config.Seed, test, longest)
	}
	return s.begin(nil, fmt.Sprint(test, " with long delays"), "")
}

// finalOutcome returns the outcome of a run that has ended.
func (w *world) finalOutcome() *contract.Outcome {
	if w.long == nil {
		return w.outcome()
	}
	o, k := w.long.outcome, &w.stage.Kernel
	o.Steps, o.End, o.Unfinished, o.EndedEarly = k.Steps(), k.Now(), w.stage.Unfinished, w.states.endedEarly
	o.Evidence.States.WithLongDelays = 1
	for _, v := range w.stage.Findings.All()[w.long.findings:] {
		v.Tests = w.long.agenda.listed(w.before[v.Identity()])
		o.Violations = append(o.Violations, v)
		o.Digest = k.Digest().Sum() // that of the first start would stay the same after a fix
	}
	return o
}
