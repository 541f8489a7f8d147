//go:build linux && amd64

package cluster

import (
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"raftsim/internal/servers/native"
	"raftsim/internal/sweep"
	"raftsim/scenarios"
	"raftsim/scenarios/likelihood"
	"raftsim/scenarios/shrink"
	runs "raftsim/scenarios/world"
	"raftsim/sim"
)

// watched is a system that keeps the workers of its worlds.
type watched struct {
	*System
	workers []*native.Worker
	plain   int // runs that were not similar ones
}

type watchedWorld struct {
	imageWorld
	system *watched
}

func (w watchedWorld) Run(v *sim.Vocabulary, c runs.Config) (*runs.Outcome, error) {
	if !c.Similar {
		w.system.plain++
	}
	return w.imageWorld.Run(v, c)
}

func (s *watched) NewWorld() scenarios.World {
	w := s.System.NewWorld().(imageWorld)
	s.workers = append(s.workers, w.worker)
	return watchedWorld{w, s}
}

func watch(t *testing.T, system *System) (*watched, *scenarios.Catalogue) {
	s, all := &watched{System: system}, system.Scenarios()
	for i := range all {
		all[i].Protocol = s
	}
	cat, err := scenarios.NewCatalogue(all...)
	if err != nil {
		t.Fatal(err)
	}
	return s, cat
}

func mustRun(t *testing.T, r *scenarios.Runner, c *scenarios.Case, o scenarios.RunOptions) *scenarios.Result {
	t.Helper()
	res, err := r.Run(c, o)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// compareVariants makes the mixed runs of seeds, and for each some variants that lack a part of its disturbances.
// It makes each of them from the start and from images. It takes more seeds until it has seen the wanted faults.
func compareVariants(t *testing.T, system *System, seeds, variants int, wanted ...string) {
	s, cat := watch(t, system)
	runner, sums, digests := scenarios.NewRunner(cat), make(map[string]uint64), make(map[uint64]bool)
	defer runner.Forget()
	for seed := uint64(0); seed < uint64(seeds) || slices.ContainsFunc(wanted, func(name string) bool { return sums[name] == 0 }); seed++ {
		c, err := cat.Case("mixed", seed+1)
		if err != nil || seed > 100 {
			t.Fatal(err, sums)
		}
		all := cat.ExplicitOperations(c, mustRun(t, runner, c, scenarios.RunOptions{Record: true, RecordCalm: true}).Recorded)
		for i := range variants {
			variant, n := *all, uint64(i)
			variant.Overrides = slices.DeleteFunc(slices.Clone(all.Overrides), func(d sim.Disturbance) bool {
				words := sim.KeyedWords(n, d.Key)
				return n > 0 && words.Between(0, int64(len(all.Overrides))) < 3
			})
			want := mustRun(t, runner, &variant, scenarios.RunOptions{})
			if got := mustRun(t, runner, &variant, scenarios.RunOptions{Similar: true}); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, variant %d from images:\n%+v\nfrom the start:\n%+v", seed+1, i, got, want)
			}
			digests[want.Digest] = true
			sums["kills"] += want.Counts.Crashes
			sums["power losses"] += want.Counts.PowerLosses
			for _, count := range want.Own {
				sums[count.Name] += count.Count
			}
		}
	}
	worker := s.workers[0]
	saved := worker.Savings()
	if t.Logf("%d different runs, %+v", len(digests), saved); saved.Resumed == 0 || len(digests) < seeds*variants/2 || !worker.FromImages(func() {}) {
		t.Error("too few runs are different, too few go on from images, or the worker has given them up")
	}
}

func TestRunsFromImagesEqualRunsFromTheStart(t *testing.T) {
	t.Run("program", func(t *testing.T) {
		compareVariants(t, systemOf(t, "mapped locks"), sweep.Size(3, 60), sweep.Size(6, 20), "kills", "power losses", "sigterms", "goroutine_pauses")
	})
	if !sweep.Long() {
		return
	}
	examples, _ := filepath.Glob("../../../scenarios/hosted/examples/*/" + FileName)
	if len(examples) < 4 {
		t.Fatalf("the examples are %v", examples)
	}
	for _, path := range examples {
		t.Run(filepath.Base(filepath.Dir(path)), func(t *testing.T) {
			f, err := Load(path)
			s := &System{file: f}
			if err == nil {
				err = s.Compile(t.Context())
			}
			if err != nil {
				t.Fatal(err)
			}
			compareVariants(t, s, 2, 8)
		})
	}
}

// Searches use images, and free them. Other runs never do, also with the same runner.
func TestOnlySearchesUseImages(t *testing.T) {
	s, cat := watch(t, systemOf(t, "no-sync"))
	runner := scenarios.NewRunner(cat)
	var failing *scenarios.Case
	for seed := uint64(1); failing == nil; seed++ {
		c, err := cat.Case("mixed", seed)
		if err != nil || seed > 200 {
			t.Fatal("no seed fails: ", err)
		}
		if mustRun(t, runner, c, scenarios.RunOptions{}).Signature != "" {
			failing = c
		}
	}
	if saved := s.workers[0].Savings(); saved != (native.Savings{}) {
		t.Errorf("plain runs: %+v", saved)
	}
	s.plain = 0
	_, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: failing, Workers: 1, Runs: 1})
	if s.plain == 0 {
		t.Error("shrink checks with images whether the run repeats")
	}
	if err == nil {
		_, err = likelihood.Measure(t.Context(), likelihood.Config{Catalogue: cat, Case: failing, Workers: 1, Points: 1, Runs: 2})
	}
	if err != nil || len(s.workers) != 3 {
		t.Fatal(err, len(s.workers))
	}
	for i, tool := range []string{"shrink", "likelihood"} {
		if w := s.workers[1+i]; w.Savings().Taped == 0 || w.Savings().Kept != 0 {
			t.Errorf("%s: %+v", tool, w.Savings())
		}
	}
}

func TestProgramThatIsNotDeterministicRunsFromTheStart(t *testing.T) {
	s, cat := watch(t, systemOf(t, "unsteady"))
	runner := scenarios.NewRunner(cat)
	for _, window := range []time.Duration{time.Second, 2 * time.Second} {
		file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s.System, window)))
		if err != nil {
			t.Fatal(err)
		}
		if res := mustRun(t, runner, file.Case, scenarios.RunOptions{Similar: true}); res.Verdict != scenarios.Pass {
			t.Errorf("got %+v", res)
		}
	}
	if s.workers[0].FromImages(func() {}) {
		t.Error("the worker still uses images")
	}
}
