package scenarios

import (
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/dev/testlevel"
	"raftsim/sim"
)

// digests has the digest of a run after each step.
type digests []uint64

func (d *digests) Step(_ uint64, _ sim.Event, _ []byte, digest uint64) { *d = append(*d, digest) }

// Runs of all scenarios have the same course with all watchers, with some, and without any.
// Only all watchers together end a run early. Watchers that are left out make the others find nothing new.
func TestWatchersChangeNoRun(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := builtin(t)
	names := cat.Names(true)
	runs := int(few(200, 14))
	r := NewRunner(cat)
	for i := range runs {
		name, seed := names[i%len(names)], uint64(1000+i/len(names))
		c := mustCase(t, cat, name, seed)
		var course digests
		all, err := r.Run(c, RunOptions{Tracer: &course})
		if err != nil {
			t.Fatal(err)
		}
		selections := []facts.Selection{
			{NoRequests: true}, {NoPromises: true}, {NoReactions: true}, {NoStates: true}, {NoDisks: true}, {NoAnswers: true},
			{NoRequests: true, NoPromises: true, NoStates: true, NoDisks: true, NoAnswers: true},
			{NoPromises: true, NoStates: true, NoDisks: true, NoAnswers: true},
			{NoRequests: true, NoStates: true, NoAnswers: true}, facts.SelectionFor("LIN/not-linearizable"), facts.SelectionFor("LIVE/quorum-without-answer"), facts.SelectionFor("LIN/read-behind-commit"),
		}
		for _, selection := range []facts.Selection{{None: true}, selections[i%len(selections)]} {
			var its digests
			res, err := r.Run(c, RunOptions{Watch: selection, Tracer: &its})
			if err != nil {
				t.Fatal(err)
			}
			goesOn := c.Options.Run.EarlyEnd && len(its) > len(course) && slices.Equal(its[:len(course)], course)
			if !goesOn && (res.Digest != all.Digest || res.Steps != all.Steps) {
				t.Errorf("%s, seed %d: digest %x after %d steps with watchers %+v, %x after %d with all",
					name, seed, res.Digest, res.Steps, selection, all.Digest, all.Steps)
			}
			for _, v := range res.Violations {
				if !slices.ContainsFunc(all.Violations, func(o checker.Violation) bool { return o.Signature() == v.Signature() }) {
					t.Errorf("%s, seed %d: only watchers %+v find %v", name, seed, selection, v)
				}
			}
		}
	}
}

// A run that is to end with a violation ends in its step, and finds the same until then.
func TestRunsEndAtAViolation(t *testing.T) {
	cat := builtin(t)
	r := NewRunner(cat)
	c := mustCase(t, cat, "canary", 1)
	whole, err := r.Run(c, RunOptions{})
	if err != nil || whole.Verdict != Violation {
		t.Fatal(whole, err)
	}
	first, _ := whole.Primary()
	for _, selection := range []facts.Selection{{}, facts.SelectionFor(whole.Signature)} {
		res, err := r.Run(c, RunOptions{Until: whole.Signature, Watch: selection})
		if err != nil {
			t.Fatal(err)
		}
		if at, _ := res.Primary(); at != first || res.Steps != first.Step {
			t.Errorf("the run ended at step %d with %v, not at %v", res.Steps, at, first)
		}
	}
	res, err := r.Run(c, RunOptions{Until: "LM/no-such-rule"})
	if err != nil || res.Digest != whole.Digest || !slices.Equal(res.Violations, whole.Violations) {
		t.Errorf("a rule that is not broken ended the run: %v, %v", res, err)
	}
	if res, err := r.Run(c, RunOptions{Watch: facts.Selection{None: true}}); err != nil || len(res.Violations) > 0 || !res.Exemptions.Has(checker.ExemptSelectedJudges) {
		t.Errorf("without judges: %v, %v", res, err)
	}
}
