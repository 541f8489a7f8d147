package shrink

// This file has the one rule that decides whether a bug of real servers or Go tests is fixed.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/fisher"
	"raftsim/internal/run/disk"
	"raftsim/scenarios"
	"raftsim/sim"
)

// These are numbers of similar runs.
const (
	// CountedRuns is the default of Config.Runs for CountSimilar.
	CountedRuns = 20
	// enoughFailed ends a count: with so many of CountedRuns, checkedRuns can show a fix.
	enoughFailed = 5
	// With fewer failures than usableFailed, a fix needs a hundred times as many runs as were counted.
	usableFailed = 2
	// checkedRuns is what Recheck makes even if fewer would do, because another build may only make a bug rarer.
	checkedRuns = 60
	// variedRuns is the number of retimed runs of real servers.
	variedRuns = 40
	// searchedRuns look for the finding of a case for which no number of runs can show a fix.
	searchedRuns = 100
	// triesPerRun leaves room for runs without evidence.
	triesPerRun = 4
	// runsPerUndecided is the default of a campaign.
	runsPerUndecided = 100
)

// mostLuck is the highest chance with which a bug that is as frequent as before counts as fixed.
const mostLuck = 0.01

// CountSimilar counts how many similar runs of a case show its finding. Call it with a build that has the bug, and keep the
// result for Recheck, as scenarios.Expect.Similar does. It makes Config.Runs runs, but stops when five have failed. By default
// it goes on for up to 100 runs until two have failed. When ctx is done, it returns the share until then with the error.
func CountSimilar(ctx context.Context, c Config) (share scenarios.Share, err error) {
	return CountSimilarFrom(ctx, c, 0)
}

// CountSimilarFrom is CountSimilar for a case from another build, in which its cluster formed at a time. 0 means this build.
func CountSimilarFrom(ctx context.Context, c Config, formed time.Duration) (share scenarios.Share, err error) {
	s, err := newSimilar(ctx, &c)
	if err != nil {
		return share, err
	}
	s.formed = formed
	if formed == 0 {
		s.measureStart()
	}
	share.Formed = s.formed
	tested := s.promises()
	err = s.each(new(int), int(min(cmp.Or(c.Runs, searchedRuns), math.MaxInt32)), s.draw, func(r *similarRun) bool {
		share.Runs++
		if r.shown != nil {
			if share.Failed == 0 {
				tested.Work = r.evidence.Demands()
			}
			tested.Work = tested.Work.Shared(r.evidence.Demands())
			share.Tested, share.Met = tested, tested.Work.Facts()
			share.Failed++
		}
		isUsable := c.Runs == 0 && share.Runs >= CountedRuns && share.Failed >= usableFailed
		return share.Failed < enoughFailed && !isUsable
	})
	return share, err
}

// promises returns the subject of the runs, and the promises on which their finding depends.
func (s *similar) promises() *evidence.Tested {
	scenario, _ := s.config.Catalogue.Lookup(s.from.Scenario) // newSimilar has found it
	return scenario.Tested(s.config.Identity).PromisesOf(s.config.Signature)
}

// Answer says whether a build has the bug of a case.
type Answer uint8

const (
	CannotTell Answer = iota // no similar run shows the finding, but that can be luck, or another violation may have taken its place
	StillThere               // a similar run shows it
	Fixed                    // so many similar runs pass that luck is unlikely
)

// Comparison has the similar runs of a case on two builds.
type Comparison struct {
	Before scenarios.Share // zero if they were never counted
	// Now has only the runs that show the finding, or pass with the work of Before.Tested. The others could hide it, and are Unclear.
	Now     scenarios.Share
	Unclear int
	// Undecided counts the inconclusive runs among those. As in a campaign, a pass allows one in a hundred. Why is about the first.
	Undecided int
	Why       string
	// Hidden counts those among them with a known violation that could hide the finding.
	Hidden int
	// OtherStart says that a fault of the case hits a server while it starts, and that this build starts at another speed.
	OtherStart bool
	// OtherValues says that the programs are the same, and that their variables or flags are not.
	OtherValues bool
	// Unchanged says that the programs have the same source as before, so only raftsim or Go can have moved the runs.
	Unchanged bool
	// Weaker names the subject or the promises of Before.Tested that these runs lack. Promises is the text of their own.
	Weaker   []string
	Promises string
	// Lacked has the work that a passing run has lacked.
	Lacked evidence.Work
	// Idle has the faults of the case that have struck in no run, if these are more than a tenth. The runs then test too little.
	// A stall of a server's goroutine always counts, because its race may have moved to another place.
	Idle []sim.Disturbance
	// Fresh has the runs that look further away: new random delays for Go tests, and other distances between the faults and
	// operations of real servers. They cannot show a fix.
	Fresh scenarios.Share
	// Found is the case of the run that shows the finding, or nil.
	Found *Result
	// Other is the case of the first run with another violation that is not known, or nil. An edit can rename a finding.
	Other *Result
	// Known has the violations that Config.Known has taken from the runs.
	Known []checker.Violation

	cutShort bool // not all runs have ended
	tried    *tries
}

// RunsFor returns a Config.Runs with which Recheck can come to a verdict, if any number can.
func RunsFor(before scenarios.Share) uint64 {
	needed := (&Comparison{Before: before}).Needed()
	if needed == 0 {
		return searchedRuns
	}
	return uint64(triesPerRun * max(needed, checkedRuns))
}

// Recheck makes the similar runs of a case whose own run has lost its finding. before is the result of CountSimilar for that
// case. Recheck stops at the first run that shows the finding, or when 60 runs and as many as the share needs have passed. It
// makes at most Config.Runs runs, and none if that is 0. Config.Known lets runs with other known violations count as passed.
//
// Up to 80 runs for Comparison.Fresh follow, at most Config.Runs of each kind. The runs in Config.Progress count too.
func Recheck(ctx context.Context, c Config, before scenarios.Share) (*Comparison, error) {
	t := c.tries()
	now := &Comparison{Before: before, Unclear: t.Unclear, Undecided: t.Undecided, Hidden: t.Hidden, tried: t}
	now.Now.Runs, now.Fresh.Runs = t.Passed, t.further()
	if c.Runs == 0 {
		return now, nil
	}
	s, err := newSimilar(ctx, &c)
	if err != nil {
		return nil, err
	}
	s.recallStart(before.Formed)
	now.OtherStart = s.missesStart()
	promises := s.promises()
	now.Promises = promises.DemandsText()
	if !now.HasUnknownPromises() {
		now.Weaker = promises.WeakerThan(now.before())
	}
	err = s.compare(now)
	if err == nil && now.Found == nil {
		err = s.lookFurther(now)
	}
	t.Passed, t.Unclear, t.Undecided, t.Hidden = now.Now.Runs, now.Unclear, now.Undecided, now.Hidden
	now.cutShort, t.HadOther = err != nil, t.HadOther || now.Other != nil
	if errors.Is(err, errPaused) {
		return now, nil
	}
	return now, err
}

func (c *Comparison) before() *evidence.Tested { return cmp.Or(c.Before.Tested, new(evidence.Tested)) }

// HasUnknownPromises reports whether the share is from an older file, which does not record its subject and its promises.
func (c *Comparison) HasUnknownPromises() bool { return c.Promises != "" && c.before().Demands == nil }

// compare makes the runs that CountSimilar has made with the other build.
func (s *similar) compare(now *Comparison) error {
	t, needed, most := now.tried, now.Needed(), int(min(s.config.Runs, math.MaxInt32))
	t.Struck = cmp.Or(t.Struck, new(big.Int))
	if t.IsCompared {
		most = t.Made
	}
	err := s.each(&t.Made, most, s.draw, func(r *similarRun) bool {
		s.keepViolation(now, r)
		switch lacked := r.evidence.Lacks(now.before().Work, s.config.Signature); {
		case now.Found != nil:
			now.Now.Failed, now.Now.Runs = 1, now.Now.Runs+1
			return false
		case r.undecided != "":
			now.Unclear++
			now.Undecided++
			now.Why = cmp.Or(now.Why, r.undecided)
		case !r.passes || r.shown != nil:
			now.Unclear++
		case slices.ContainsFunc(r.known, s.mayHide):
			now.Unclear++
			now.Hidden++
		case lacked != nil:
			now.Unclear++
			now.Lacked = now.Lacked.Joined(lacked)
		default:
			now.Now.Runs++
			t.AskedDisks = slices.Compact(slices.Sorted(slices.Values(append(t.AskedDisks, r.askedDisks...))))
			for i, origin := range r.origins {
				if origin >= 0 && r.hits[i] > 0 {
					t.Struck.SetBit(t.Struck, origin, 1)
				}
			}
		}
		cannotPass := now.Other != nil || t.HadOther || now.Now.Runs == 0 || uint64(now.Undecided*runsPerUndecided) > s.config.Runs
		isHopeless := now.Now.Runs+now.Unclear >= checkedRuns && cannotPass
		isEnough := now.Now.Runs >= max(needed, checkedRuns) && !now.IsUndecided()
		return needed == 0 || !isHopeless && !isEnough
	})
	t.IsCompared = err == nil
	if now.Found == nil && now.Now.Runs > 0 {
		struck := make([]bool, len(s.from.Overrides))
		for i, d := range s.from.Overrides {
			lacksSubject := slices.Contains(ofUnsynced(), d.Key.Purpose()) && !slices.Contains(t.AskedDisks, d.Key.Purpose())
			struck[i] = t.Struck.Bit(i) == 1 || s.delays == nil && lacksSubject
		}
		now.Idle = s.idle(struck)
	}
	return err
}

// ofUnsynced returns the faults that say which unsynced changes survive a power loss. A fix that syncs all leaves them no subject.
func ofUnsynced() []sim.Purpose { return []sim.Purpose{disk.Torn, disk.Names} }

// mayHide reports whether a run with a known violation can lack the finding although its bug is there. Without progress, no
// client reads the data, and one crash can come before another.
func (s *similar) mayHide(known checker.Violation) bool {
	isCrash := strings.HasPrefix(s.config.Signature, "CRASH/")
	return known.Property == checker.Liveness || known.Property == checker.Crash && isCrash
}

// IsUndecided reports whether too many runs were inconclusive.
func (c *Comparison) IsUndecided() bool { return c.Undecided*runsPerUndecided > c.Now.Runs+c.Unclear }

// lookFurther makes the runs of Comparison.Fresh.
func (s *similar) lookFurther(now *Comparison) error {
	t := now.tried
	switch {
	case s.delays != nil && !s.from.Base.Noisy:
		return s.lookAt(now, &t.Fresh, checkedRuns, s.fresh)
	case !s.hasFixedTimes():
		return nil
	case s.slower.Abs() > otherStart:
		if err := s.lookAt(now, &t.OtherStarts, variedRuns, s.withOtherStarts); err != nil || now.Found != nil {
			return err
		}
	}
	if err := s.lookAt(now, &t.Retimed, variedRuns, s.retimed); err != nil || now.Found != nil {
		return err
	}
	const closeRuns = 3
	return s.lookAt(now, &t.AfterResponses, closeRuns, s.afterResponses)
}

func (s *similar) lookAt(now *Comparison, next *int, runs uint64, draw func(int) *similarRun) error {
	return s.each(next, int(min(s.config.Runs, runs)), draw, func(r *similarRun) bool {
		s.keepViolation(now, r)
		now.Fresh.Runs++
		if now.Found != nil {
			now.Fresh.Failed = 1
		}
		return now.Found == nil
	})
}

// keepViolation sets Found or Other, if a run has such a violation.
func (s *similar) keepViolation(now *Comparison, r *similarRun) {
	now.Known = append(now.Known, r.known...)
	runs := now.Now.Runs + now.Unclear + now.Fresh.Runs + 1
	if r.shown != nil {
		if found := s.found(r, r.shown, runs); s.config.Accepts == nil || s.config.Accepts(found.Case) {
			now.Found = found
			return
		}
	}
	if r.other != nil && now.Other == nil {
		now.Other = s.found(r, r.other, runs)
	}
}

// idle returns Comparison.Idle. The delays of one function stand for each other. A seed yields at every place, so yields say
// where the bug is only after shrinking has left few.
func (s *similar) idle(struck []bool) (idle []sim.Disturbance) {
	const fewYields = 8
	isYield := func(d sim.Disturbance) bool { return s.delays != nil && s.is(d, sim.ClassFault) && d.Value.For == 0 }
	hasManyYields := len(s.from.Overrides)-len(slices.DeleteFunc(slices.Clone(s.from.Overrides), isYield)) > fewYields
	faults, delayed := 0, map[uint64]bool{}
	for i, d := range s.from.Overrides {
		delayed[d.Alias] = delayed[d.Alias] || struck[i] && s.delays != nil && d.Alias != 0
		if s.is(d, sim.ClassFault) && !(hasManyYields && isYield(d)) {
			if faults++; !struck[i] {
				idle = append(idle, d)
			}
		}
	}
	if idle = slices.DeleteFunc(idle, func(d sim.Disturbance) bool { return delayed[d.Alias] }); 10*len(idle) <= faults {
		return slices.DeleteFunc(idle, func(d sim.Disturbance) bool {
			return !slices.Contains([]string{"goroutine", nameOfHolds}, s.vocabulary.Spec(d.Key.Purpose()).Name)
		})
	}
	return idle
}

// Answer applies the rule.
func (c *Comparison) Answer() Answer {
	switch needed := c.Needed(); {
	case c.Now.Failed > 0 || c.Fresh.Failed > 0:
		return StillThere
	case c.Other != nil, c.tried != nil && c.tried.HadOther, c.IsUndecided(), c.OtherStart, !c.MayShowFix(), len(c.Idle) > 0, c.cutShort:
	case needed > 0 && c.Now.Runs >= needed:
		return Fixed
	}
	return CannotTell
}

// MayShowFix reports whether the programs may have changed, and the runs demand as much as those that have failed.
func (c *Comparison) MayShowFix() bool { return !c.Unchanged && !c.OtherValues && len(c.Weaker) == 0 }

// Needed returns how many similar runs must pass to show a fix, or 0 if no number does.
//
// If both builds fail equally often, each failure is as likely in one run as in any other. The chance that all of them were
// among the runs before must be below 1 % (Fisher's exact test).
func (c *Comparison) Needed() int {
	if c.Before.Failed == 0 {
		return 0
	}
	const rounding = 1 - 1e-9 // a chance of exactly 1 % is too high on each machine
	more := 1
	for fisher.Chance(uint64(c.Before.Failed), uint64(c.Before.Runs), 0, uint64(more)) >= mostLuck*rounding {
		more++
	}
	return more
}

// String returns a text like "before: 7 of 20 similar runs; now: 0 of 60".
func (c *Comparison) String() string {
	if c.Before.Runs == 0 {
		return fmt.Sprintf("before: not measured; now: %v similar runs", c.Now)
	}
	return fmt.Sprintf("before: %v similar runs; now: %v", c.Before, c.Now)
}
