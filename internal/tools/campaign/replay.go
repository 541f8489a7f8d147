package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Outcome compares the run of a seed file with the recorded result.
type Outcome uint8

const (
	AsRecorded Outcome = iota // expected to pass, and passes
	Reproduced                // shows the expected violation
	PassesNow                 // a violation was expected, but the run passes
	Different                 // shows a violation of another rule
	// NotReached: no violation, but some recorded faults found no subject, so the run differs from
	// the recorded one.
	NotReached
	Undecided // no violation, but the run is inconclusive: see Result.Undecided; or a Go test of the failure did not run, or written faults tested nothing
	Moved     // the violation is not in this run, but in a similar one
	// Another: the run breaks the expected rule, but with another identity. The cause is another bug, or
	// a version of raftsim that marks the violation differently.
	Another
	// CannotTell: another build of real servers or Go tests passes, but that can be luck. See Replayed.Recheck.
	CannotTell
)

// String returns the outcome in words.
func (o Outcome) String() string {
	names := [...]string{
		AsRecorded: "passes, as recorded",
		Reproduced: "reproduced",
		PassesNow:  "passes now",
		Different:  "different violation",
		NotReached: "no longer reaches it",
		Undecided:  "undecided",
		Moved:      "moved",
		Another:    "the same rule, but another finding",
		CannotTell: "cannot tell",
	}
	if int(o) < len(names) {
		return names[o]
	}
	return fmt.Sprintf("outcome %d", uint8(o))
}

// Replayed is the result of replaying a seed file.
type Replayed struct {
	// Outcome: without a recorded result: Different for any violation, and PassesNow if there is
	// none.
	Outcome    Outcome
	Unstated   bool // the file has no recorded result to compare with
	Result     *scenarios.Result
	SameDigest bool     // the digest is the recorded one; false if Unstated
	Faults     int      // number of overrides that are faults
	Missed     int      // number of faults that found no subject
	Choices    int      // number of other overrides: operations of clients and election timeouts
	Unasked    int      // number of choices that were not needed, because the run took another path
	Lost       []string // the lines of the faults that found no subject, at most ten
	// Idle has the lines of the other faults that changed nothing, such as the crash of a server that was
	// down. They do not count for Outcome: a recorded run may have such faults. If RunOptions.Subjects
	// was set, it has only the faults that can never have an effect.
	Idle []string
	// Similar is set by Recheck, or nil.
	Similar *shrink.Comparison
	// Gone has the functions in which the file has faults, and which the program no longer has.
	Gone []string

	ownRunFails bool   // before Recheck
	doubt       string // why a run without a violation is undecided: the result of absentTest or untested
	futile      string // why a fault can have no effect; see scenarios.Description.Futile
}

// effects says for each timed fault whether it has changed anything.
type effects map[sim.Key]bool

// Asked implements sim.SubjectListener.
func (effects) Asked(sim.Key, sim.Time, uint64) {}

// TookEffect implements sim.EffectListener.
func (e effects) TookEffect(k sim.Key, yes bool) { e[k] = yes }

// String returns the outcome in words. It does not mention a comparison if the file has no recorded
// result.
func (r *Replayed) String() string {
	switch {
	case r.Unstated && r.Outcome == Different:
		return "violation"
	case r.Unstated && r.Outcome == PassesNow:
		return "passes"
	}
	return r.Outcome.String()
}

// Summary is String with the shares of similar runs, or the number of faults that found no subject, if the run passes.
func (r *Replayed) Summary() string {
	missed := fmt.Sprintf("%d of %s had no effect", r.Missed, evidence.Counted(r.Faults, "fault"))
	switch {
	case r.Similar != nil && (r.Outcome == PassesNow || r.Outcome == CannotTell):
		return fmt.Sprintf("%v (%v)", r, r.Similar)
	case r.Outcome == Undecided && r.doubt != "":
		return r.String() + ": " + r.doubt
	case r.Outcome == NotReached && r.Result.Verdict == scenarios.Inconclusive:
		return r.String() + ": undecided, and " + missed
	case r.Outcome == NotReached:
		return r.String() + ": passes, but " + missed
	case r.Missed > 0 && r.Result.Verdict != scenarios.Violation:
		return r.String() + "; " + missed
	case r.futile != "" && r.Result.Verdict != scenarios.Violation:
		return r.String() + "; a fault had no effect: " + r.futile
	}
	return r.String()
}

// Replay runs the case of a seed file.
func Replay(cat *scenarios.Catalogue, f *scenarios.SeedFile, o scenarios.RunOptions, hang time.Duration) (*Replayed, error) {
	return new(Known).Replay(cat, f, o, hang)
}

// Replay is the function Replay, but known violations do not count. The finding that the file records always does.
// If f is from an older release, that finding gets the name that it has in the run.
//
// If only the recorded lines of a file show its finding, and no longer its random faults, they become the case of f.
// The file of a run that did not end gives a *HangError if its random faults or its recorded lines hang.
func (k *Known) Replay(cat *scenarios.Catalogue, f *scenarios.SeedFile, o scenarios.RunOptions, hang time.Duration) (*Replayed, error) {
	isOfHang := len(f.Recorded) > 0 && f.Expect.Verdict == scenarios.Unstated
	if !MayNeedLines(f) && !isOfHang {
		return k.replay(cat, f, o, hang)
	}
	listed := *f
	listed.Case, listed.Recorded = f.Explicit(), nil
	unwatched := o
	isWatched := o.Tracer != nil || o.Narrator != nil || o.Until != "" // the user must see only one run
	if isWatched {
		unwatched = scenarios.RunOptions{Stop: o.Stop}
	}
	r, err := k.replay(cat, f, unwatched, hang)
	if err == nil && isOfHang {
		if _, err := k.replay(cat, &listed, unwatched, hang); errors.As(err, new(*HangError)) {
			return nil, err
		}
	} else if err == nil && r.Outcome != Reproduced {
		other, err := k.replay(cat, &listed, unwatched, hang)
		if err == nil && other.Outcome == Reproduced {
			*f, r = listed, other
		}
	}
	if err != nil || !isWatched {
		return r, err
	}
	return k.replay(cat, f, o, hang)
}

// MayNeedLines reports whether Replay can give a file its recorded lines as its case.
func MayNeedLines(f *scenarios.SeedFile) bool {
	return len(f.Recorded) > 0 && f.Expect.Verdict == scenarios.Violation
}

func (k *Known) replay(cat *scenarios.Catalogue, f *scenarios.SeedFile, o scenarios.RunOptions, hang time.Duration) (*Replayed, error) {
	took := make(effects)
	o.CheckOnce = true
	if o.Subjects == nil {
		o.Subjects = took
	}
	res, err := Guarded(cat, f.Case, o, hang)
	if err != nil {
		return nil, err
	}
	v, err := cat.Vocabulary(f.Case.Scenario)
	if err != nil {
		return nil, err
	}
	Rename(f, res.Violations)
	if outcome(f.Expect, res, 0) != Reproduced && !MayShow(f, res.Violations) {
		k.Accept(f.Case.Scenario, res, time.Now())
	}
	if res.EndedEarly && len(res.Known) > 0 && len(res.Violations) == 0 { // the rest of the run may have one that counts
		whole, c := *f, *f.Case
		whole.Case, c.Options.Run.EarlyEnd = &c, false
		defer func() { f.Expect = whole.Expect }()
		return k.replay(cat, &whole, scenarios.RunOptions{Stop: o.Stop}, hang)
	}
	unstated := f.Expect.Verdict == scenarios.Unstated
	r := &Replayed{Result: res, Unstated: unstated, SameDigest: !unstated && res.Digest == f.Expect.Digest}
	system, _ := cat.Describe(f.Case.Scenario) // it has made a run
	futile := 0
	for i, d := range f.Case.Overrides {
		remark := ""
		if system.Futile != nil && system.Futile(f.Case, d) != "" {
			r.futile = system.Futile(f.Case, d)
			futile += int(min(res.Hits[i], 1)) // the others are missed
			remark, took[d.Key] = " // "+r.futile, false
		}
		all, none := &r.Choices, &r.Unasked
		if v.Spec(d.Key.Purpose()).Fault {
			all, none = &r.Faults, &r.Missed
		}
		*all++
		if res.Hits[i] == 0 {
			*none++
			if none == &r.Missed && len(r.Lost) < 10 {
				r.Lost = append(r.Lost, v.Line(d)+remark)
			}
		} else if yes, known := took[d.Key]; known && !yes && all == &r.Faults {
			r.Idle = append(r.Idle, v.Line(d)+remark)
		}
	}
	r.Outcome, r.Gone = outcome(f.Expect, res, r.Missed), goneFunctions(cat, f.Case, res.Hits, took)
	if res.Verdict != scenarios.Violation && system.Traits.RunsTests {
		r.doubt = absentTest(f, res.Evidence.Passed)
	}
	if r.doubt == "" && unstated && r.Outcome == PassesNow {
		r.doubt = r.untested(system.Traits, futile)
	}
	doubt, isOtherCore := DoubtOfCore(cat, f)
	if isOtherCore && res.Verdict != scenarios.Violation {
		r.doubt = doubt
	} else if !unstated && r.Outcome == PassesNow && !shrink.Reseeds(cat, f.Case.Scenario) {
		r.doubt = r.allIdle()
	}
	if !isOtherCore && res.Verdict != scenarios.Violation && f.Expect.Verdict != scenarios.Pass {
		lapsed, err := declaresLess(cat, f, o.Stop, hang)
		if err != nil {
			return nil, err
		}
		r.doubt = cmp.Or(lapsed, r.doubt)
	}
	if r.doubt != "" {
		r.Outcome = Undecided
	}
	return r, nil
}

// goneFunctions returns Replayed.Gone.
func goneFunctions(cat *scenarios.Catalogue, c *scenarios.Case, hits []uint32, took effects) (names []string) {
	system, _ := cat.Describe(c.Scenario) // it has made a run
	asked := map[string]bool{"": true}    // by the name of a place; each question reads the programs
	for i, d := range c.Overrides {
		hasEffect, isKnown := took[d.Key]
		isIdle := hits[i] == 0 || isKnown && !hasEffect
		if isIdle && system.Lacks != nil && !asked[d.Value.Text] {
			asked[d.Value.Text] = true
			if name := system.Lacks(d); name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// MoveTo makes r the replay of a file whose finding has moved to another run.
func (r *Replayed) MoveTo(res *scenarios.Result) {
	r.Result, r.Missed, r.Lost, r.Idle = res, 0, nil, nil
	if r.SimilarRun() == nil { // otherwise Recheck has set the outcome
		r.Outcome = Moved
	}
}

func outcome(want scenarios.Expect, res *scenarios.Result, missed int) Outcome {
	switch {
	case want.Cause != "" && has(res, want.Cause): // perhaps with another symptom
		return Reproduced
	case res.Verdict == scenarios.Violation && broke(res, want.Signature):
		if !has(res, want.Identity) {
			return Another
		}
		return Reproduced
	case res.Verdict == scenarios.Violation:
		return Different
	// Also for a file that is expected to pass, because it tests less than it should.
	case missed > 0 && want.Verdict != scenarios.Unstated:
		return NotReached
	case res.Verdict == scenarios.Inconclusive:
		return Undecided
	case want.Verdict == scenarios.Pass:
		return AsRecorded
	}
	return PassesNow
}

// broke reports whether a run broke the rule that a seed file names. This need not be the run's
// first rule: a file that was written with a known violation names the next one.
func broke(res *scenarios.Result, signature string) bool {
	isFirst := checker.SameSignature(signature, sim.Printable(res.Signature))
	return isFirst || slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return names.Breaks(v, signature) })
}

// has reports whether a run has the finding that a seed file names. It is true if the file names none.
func has(res *scenarios.Result, identity string) bool {
	return identity == "" || slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return names.Has(v, identity) })
}

// Read reads a seed file. Its errors name the file, and the line if possible.
func Read(cat *scenarios.Catalogue, path string) (*scenarios.SeedFile, error) {
	data, err := recordfile.ReadSeedFile(path)
	if err != nil {
		return nil, err
	}
	return cat.ParseSeedFile(path, data)
}
