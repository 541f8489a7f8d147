package hashicorp

import (
	"testing"
	"time"

	"raftsim/scenarios"
	"raftsim/scenarios/hosted"
	"raftsim/scenarios/hosted/build"
	"raftsim/scenarios/hosted/internal/machinecode"
	"raftsim/sim"
)

// released is the map on the released library. All tests share it.
var released *hosted.Program

func runner(tb testing.TB, env ...string) (*scenarios.Catalogue, *scenarios.Runner) {
	tb.Helper()
	if released == nil {
		released = compile(tb)
	}
	p := *released
	p.Env = env
	return runnerOf(tb, &p)
}

// compile builds the map with further arguments of `go build`. Without them, it shares its machine code
// with simrun-hosted.
func compile(tb testing.TB, arguments ...string) *hosted.Program {
	tb.Helper()
	code, err := build.Program("node", false, arguments...)
	if err != nil {
		tb.Fatal(err)
	}
	folder := ""
	if len(arguments) == 0 {
		folder = machinecode.Folder(code)
	}
	p, err := hosted.NewProgram("node", code, folder)
	if err != nil {
		tb.Fatal(err)
	}
	return p
}

func runnerOf(tb testing.TB, p *hosted.Program) (*scenarios.Catalogue, *scenarios.Runner) {
	tb.Helper()
	p.Env = append(p.Env, "SIM_DISK=lenient") // with posix, the library can lose a finished snapshot
	cat, err := scenarios.NewCatalogue(hosted.Scenarios(p)...)
	if err != nil {
		tb.Fatal(err)
	}
	return cat, scenarios.NewRunner(cat)
}

func run(t *testing.T, cat *scenarios.Catalogue, r *scenarios.Runner, seed uint64) *scenarios.Result {
	t.Helper()
	c, err := cat.Case("mixed", seed)
	if err != nil {
		t.Fatal(err)
	}
	return replay(t, r, c)
}

// The unmodified library keeps its promises under all faults, and a seed always gives the same run.
func TestLibraryKeepsItsPromises(t *testing.T) {
	cat, r := runner(t)
	for seed := uint64(3); seed < 6; seed++ {
		res := run(t, cat, r, seed)
		if res.Verdict != scenarios.Pass || res.Counts.Operations.Completed < 50 {
			t.Errorf("seed %d: %v after %d operations: %v", seed, res.Verdict, res.Counts.Operations.Completed, res.Violations)
		}
		if again := run(t, cat, r, seed); again.Digest != res.Digest {
			t.Errorf("seed %d: digest %x, then %x", seed, res.Digest, again.Digest)
		}
	}
}

// A run that is the same as the one before up to a disturbance goes on from its record. It is the same as
// without a record.
func TestRunsGoOnFromRecords(t *testing.T) {
	cat, r := runner(t)
	v, err := cat.Vocabulary("calm")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"isolate n1 #0 = at 5s for 1s both", "isolate n1 #0 = at 6s for 1s both", "crash-at n2 #0 = at 6s for 500ms", "power-at n3 #0 = at 2s for 1s"} {
		d, err := v.ParseLine(line)
		if err != nil {
			t.Fatal(err)
		}
		c := steady(t, cat, 50*time.Millisecond)
		c.Options.Run.Window = 8 * time.Second
		c.Overrides = append(c.Overrides, d)
		sim.SortDisturbances(c.Overrides)
		got, err := r.Run(c, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		want, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if got.Digest != want.Digest || got.Verdict != scenarios.Pass {
			t.Errorf("%s: %v with digest %x, without a record %x: %v", line, got.Verdict, got.Digest, want.Digest, got.Violations)
		}
	}
}

// A log store that does not sync loses committed entries, and the judges notice.
func TestMissingSyncIsFound(t *testing.T) {
	cat, r := runner(t, "NO_SYNC=1")
	for seed := uint64(12); seed < 32; seed++ {
		if res := run(t, cat, r, seed); res.Verdict == scenarios.Violation {
			t.Logf("seed %d: %s", seed, res.Signature)
			return
		}
	}
	t.Error("20 seeds found nothing")
}
