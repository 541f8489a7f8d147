package runcmd

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/abandon"
	"raftsim/internal/run/contract"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

const faultsOfTheCase = 200

// slow is a system like real servers, whose runs take the time of a fake clock. It fails unless a case lacks more than three
// faults, and each failure asks for 80 trials.
type slow struct {
	scenarios.Protocol
	run   time.Duration
	hangs chan struct{} // a run that would pass waits for it, unless it is nil
}

func (slow) Describe() scenarios.Description {
	return scenarios.Description{Chaotic: true}
}
func (s slow) NewWorld() scenarios.World { return s }

func (s slow) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return s.Protocol.NewVocabulary(append(extra, sim.Spec{
		Purpose: 85, Name: "schedule", Class: sim.ClassTiming, Fields: sim.FieldA | sim.FieldEpoch, Value: sim.CountFormat{}, Doc: "a seed",
	})...)
}

func (s slow) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	if stop := c.Bounds.Stop; stop != nil && stop.Stopped() {
		return nil, new(sim.StoppedError)
	}
	time.Sleep(s.run)
	o := &contract.Outcome{Steps: 1, Recorded: c.Overrides, Hits: slices.Repeat([]uint32{1}, len(c.Overrides))}
	if tracer, ok := c.Tracer.(sim.DisturbanceTracer); ok {
		for _, d := range c.Overrides {
			tracer.Disturbed(sim.Time(d.Value.At), []byte(v.Line(d)))
		}
	}
	if len(c.Overrides) < faultsOfTheCase-3 {
		if s.hangs != nil {
			<-s.hangs
		}
		return o, nil
	}
	o.Violations = []checker.Violation{{Property: checker.Crash, Rule: "leak", Detail: "planted", At: int64(time.Hour)}}
	if c.Until == "" && !c.NoDigest && c.BeginTrials != nil {
		trials := c.BeginTrials(o)
		defer trials.End()
		for n := 0; n < 80 && trials.Next("looking for a missing sync", 80); n++ {
			time.Sleep(s.run)
		}
	}
	return o, nil
}

// shrinkSlow returns the time of the command, its output and error, and whether it has written a file.
func shrinkSlow(ctx context.Context, t *testing.T, system slow, limit time.Duration) (took time.Duration, text string, hasFile bool) {
	all := scenarios.Builtin()
	register := all[slices.IndexFunc(all, func(s scenarios.Scenario) bool { return s.Name == "register" })]
	system.Protocol = register.Protocol
	register.Protocol = system
	cat, err := scenarios.NewCatalogue(register)
	if err != nil {
		t.Fatal(err)
	}
	seed := "-- case.toml --\nversion = 1\nscenario = \"register\"\nseed = \"1\"\nbase = \"calm\"\n[workload]\napplication = \"register\"\n-- overrides --\n"
	for i := range faultsOfTheCase {
		seed += fmt.Sprintf("blackout #%d = at %dms for 1ms side n1\n", i, 10*i+10)
	}
	file, err := cat.ParseSeedFile("a.seed", []byte(seed))
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	con := console.New("simrun", &out, new(strings.Builder))
	con.SetQuiet(true)
	a := &app{Console: con, Target: target.New(con, cat, target.Program{})}
	f := &shrinkFlags{out: filepath.Join(t.TempDir(), "small.seed"), time: limit, workers: 1, fewest: usage.FewestDisturbances}
	begun := time.Now()
	err = a.shrinkFile(ctx, "a.seed", file, shrink.Disturbances, f)
	_, absent := os.Stat(f.out)
	return time.Since(begun), fmt.Sprint(&out, err), absent == nil
}

func TestShrinkKeepsItsTime(t *testing.T) {
	const limit = 90 * time.Second
	for run, want := range map[time.Duration]string{
		time.Second: "similar runs fail", 7 * time.Second: "cut short by --time", 15 * time.Second: "cut short by --time", 30 * time.Second: "is too short",
	} {
		synctest.Test(t, func(t *testing.T) {
			took, text, hasFile := shrinkSlow(t.Context(), t, slow{run: run}, limit)
			if took > limit+limit/10+run || !strings.Contains(text, want) || hasFile == (want == "is too short") {
				t.Errorf("runs of %v: it took %v; file %v:\n%s", run, took, hasFile, text)
			}
		})
	}
}

func TestShrinkAdvisesATimeThatIsEnough(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		system := slow{run: 3600 * time.Millisecond}
		if _, text, _ := shrinkSlow(t.Context(), t, system, 10*time.Second); !strings.Contains(text, "give --time 40s or more") {
			t.Error(text)
		}
		if _, text, hasFile := shrinkSlow(t.Context(), t, system, 40*time.Second); !hasFile {
			t.Error(text)
		}
	})
}

func TestAnInterruptEndsASearchWhoseRunDoesNotStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const interrupt, run = time.Hour, time.Second
		ctx, cancel := context.WithTimeout(t.Context(), interrupt)
		defer cancel()
		system := slow{run: run, hangs: make(chan struct{})}
		took, text, _ := shrinkSlow(ctx, t, system, 0)
		if took > interrupt+abandon.Grace+closingRuns*run || !strings.Contains(text, "interrupt") {
			t.Errorf("it took %v:\n%s", took, text)
		}
		close(system.hangs)
		time.Sleep(time.Hour) // the bubble waits for its goroutines
	})
}
