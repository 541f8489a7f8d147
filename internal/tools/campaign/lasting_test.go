package campaign

import (
	"slices"
	"sync/atomic"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/scenarios"
	"raftsim/sim"
)

// reseeded is the register, described like real servers. A function says which runs fail.
type reseeded struct {
	scenarios.Protocol
	fails func(scenarios.Task) bool
}

func (r reseeded) Describe() scenarios.Description {
	d := r.Protocol.(scenarios.Describer).Describe()
	d.Chaotic = true
	return d
}

func (r reseeded) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return r.Protocol.NewVocabulary(append(extra, sim.Spec{
		Purpose: 85, Name: "schedule", Class: sim.ClassTiming, Fields: sim.FieldA | sim.FieldEpoch, Value: sim.CountFormat{}, Doc: "a seed",
	})...)
}

func (r reseeded) NewWorld() scenarios.World { return reseededWorld{r.Protocol.NewWorld(), r.fails} }

type reseededWorld struct {
	scenarios.World
	fails func(scenarios.Task) bool
}

func (w reseededWorld) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	o, err := w.World.Run(v, c)
	if err == nil && w.fails(c) {
		o.Violations = append(o.Violations, checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Detail: "planted"})
	}
	return o, err
}

// reseededConfig returns a campaign of one seed.
func reseededConfig(t *testing.T, fails func(scenarios.Task) bool) Config {
	t.Helper()
	all := scenarios.Builtin()
	register := all[slices.IndexFunc(all, func(s scenarios.Scenario) bool { return s.Name == "register" })]
	register.Protocol = reseeded{register.Protocol, fails}
	cat, err := scenarios.NewCatalogue(register)
	if err != nil {
		t.Fatal(err)
	}
	return Config{Catalogue: cat, Scenarios: []string{"register"}, Seeds: Range{First: 1, Last: 1}, Workers: 1, Out: t.TempDir()}
}

// keptOf returns the finding of that campaign.
func keptOf(t *testing.T, shrinkRuns uint64, fails func(scenarios.Task) bool) Kept {
	t.Helper()
	c := reseededConfig(t, fails)
	c.ShrinkRuns = shrinkRuns
	s, err := Do(t.Context(), c)
	if err != nil || len(s.Kept) != 1 || s.Kept[0].Problem != nil {
		t.Fatalf("%v, %+v", err, s)
	}
	return s.Kept[0]
}

func TestFileKeepsItsNoiseIfLinesLoseTheFinding(t *testing.T) {
	if k := keptOf(t, 0, func(scenarios.Task) bool { return true }); k.Written.Case.Base.Noisy {
		t.Error("the file has no lines")
	}
	if k := keptOf(t, 0, func(c scenarios.Task) bool { return c.Noisy }); !k.Written.Case.Base.Noisy {
		t.Error("the file has lost its finding")
	}
}

func TestSimilarRunsAreWithinTheLimitOfASearch(t *testing.T) {
	var similar atomic.Int64
	k := keptOf(t, 20, func(c scenarios.Task) bool {
		if slices.ContainsFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == 85 }) {
			similar.Add(1)
			return false
		}
		return true
	})
	if r := k.Shrunk; r.Runs > 16 || r.Similar != (scenarios.Share{Runs: 4}) || similar.Load() != FewSimilar+4 {
		t.Errorf("%d runs of the search, and %d similar ones with the share %v", r.Runs, similar.Load(), r.Similar)
	}
}
