package scenarios

import (
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/sim"
)

func builtin(t testing.TB) *Catalogue {
	t.Helper()
	cat, err := NewCatalogue(Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

func mustCase(t testing.TB, cat *Catalogue, name string, seed uint64) *Case {
	t.Helper()
	c, err := cat.Case(name, seed)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// few returns the number of cases of a sweep: all in its long form, else short.
func few(all, short uint64) uint64 { return uint64(testlevel.Size(int(short), int(all))) }

// A run, its record replayed over a calm base, and its record laid over its own noise, are the same
// run.
func TestRecordedRunIsTheRun(t *testing.T) {
	t.Parallel()
	cat := builtin(t)
	for _, name := range cat.Names(true) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := NewRunner(cat)
			for seed := uint64(1); seed <= few(8, 1); seed++ {
				c := mustCase(t, cat, name, seed)
				if !testlevel.Long() {
					c = shortCase(t, cat, name, seed)
				}
				sameAsItsRecord(t, cat, r, c)
			}
		})
	}
}

// In this run a blackout is drawn that would meet no server.
func TestRecordWithoutAnEmptyBlackout(t *testing.T) {
	t.Parallel()
	cat := unthemed(t)
	sameAsItsRecord(t, cat, NewRunner(cat), mustCase(t, cat, "mixed", 23))
}

func sameAsItsRecord(t *testing.T, cat *Catalogue, r *Runner, c *Case) {
	t.Helper()
	first := mustRun(t, r, c)
	own := *c
	own.Overrides = first.Recorded
	for _, again := range []struct {
		what string
		c    *Case
	}{
		{"the same case", c},
		{"record over calm", c.Explicit(first.Recorded)},
		{"record over its own noise", &own},
	} {
		res := mustRun(t, r, again.c)
		if res.run() != first.run() {
			t.Errorf("seed %d: %s: %+v, the first run had %+v", c.Seed, again.what, res.run(), first.run())
			d, _ := differences(t, cat, c, again.c)
			t.Logf("%v", d)
		}
		if again.what != "the same case" && res.Missed() > 0 {
			t.Errorf("seed %d: %s: %d of %d recorded keys found no subject", c.Seed, again.what, res.Missed(), len(res.Hits))
		}
	}
}

// differences returns the first step in which the runs of two cases differ.
func differences(t testing.TB, cat *Catalogue, a, b *Case) (sim.Difference, bool) {
	t.Helper()
	var trails [2]sim.Trail
	for i, c := range []*Case{a, b} {
		if _, err := NewRunner(cat).Run(c, RunOptions{Tracer: &trails[i]}); err != nil {
			t.Fatal(err)
		}
	}
	return sim.FirstDifference(&trails[0], &trails[1])
}

// One run in sixteen lasts 30 s and has 500 operations or more, with any faults. The others are
// short.
func TestLongRunsAskEnough(t *testing.T) {
	t.Parallel()
	cat := builtin(t)
	r := NewRunner(cat)
	long := uint64(0)
	const seeds = 400
	for seed := uint64(1); seed <= seeds; seed++ {
		c := mustCase(t, cat, "mixed", seed)
		if c.Options.Run.Window < 30*time.Second {
			if c.Options.Run.Window > 4200*time.Millisecond {
				t.Errorf("seed %d: a fault window of %v is neither short nor long", seed, c.Options.Run.Window)
			}
			continue
		}
		if long++; long > few(80, 5) {
			continue
		}
		res, err := r.Run(c, RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if n := res.Counts.Operations.Invoked; n < 500 {
			t.Errorf("seed %d: %d operations in %v", seed, n, c.Options.Run.Window)
		}
	}
	if long < seeds/24 || long > seeds/12 {
		t.Errorf("%d of %d runs are long", long, seeds)
	}
}
