package casegen

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"raftsim/checker"
	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/contract"
	"raftsim/scenarios"
	"raftsim/sim"
)

func builtin(t testing.TB) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// FuzzMixed finds nothing in a correct Raft.
func FuzzMixed(f *testing.F) { Fuzz(f, builtin(f), "mixed") }

// Any selection of faults, operations and options of a run is a case, and breaks no rule.
func TestDrawnCasesPass(t *testing.T) {
	cat := builtin(t)
	fixedseed.Check(t, testlevel.Size(15, 100), func(t *rapid.T) {
		c, err := Bytes(cat, "mixed", rapid.SliceOfN(rapid.Byte(), 2, 200).Draw(t, "data"))
		if err != nil {
			t.Fatal(err)
		}
		Run(t, cat, c)
	})
}

func TestRapidDrawsWholeRunsOfAllSeeds(t *testing.T) {
	cat, cases := builtin(t), testlevel.Size(25, 200)
	var large, whole int
	seeds := make(map[uint64]bool)
	fixedseed.Check(t, cases, func(t *rapid.T) {
		c := Rapid(t, cat, "mixed")
		if seeds[c.Seed] = true; c.Seed >= 1<<24 {
			large++
		}
		if all, err := recorded(cat, "mixed", c.Seed); err == nil && reflect.DeepEqual(c, all) {
			whole++
		}
	})
	if len(seeds) != cases || large < cases*9/10 || whole < cases*8/10 {
		t.Errorf("%d cases have %d seeds, %d large ones, and %d whole runs", cases, len(seeds), large, whole)
	}
}

func TestFuzzBeginsWithWholeRuns(t *testing.T) {
	cat := builtin(t)
	data, err := wholeRun(cat, "mixed", 1)
	if err != nil {
		t.Fatal(err)
	}
	whole, _ := recorded(cat, "mixed", 1)
	if c, err := Bytes(cat, "mixed", data); err != nil || !reflect.DeepEqual(c, whole) {
		t.Errorf("%d of %d overrides, %v", len(c.Overrides), len(whole.Overrides), err)
	}
}

// An input of the fuzzer from which Bytes draws a calm case still finds a bug that needs faults.
func TestFuzzMakesAWholeRun(t *testing.T) {
	t.Setenv("SIM_OUT", t.TempDir())
	cat := builtin(t)
	c, err := Bytes(cat, "canary", nil)
	if err != nil {
		t.Fatal(err)
	}
	Run(t, cat, c)
	if text := failureOf(t, func(r *recorder) { new(search).fuzz(r, cat, "canary", nil) }); !strings.Contains(text, ".seed") {
		t.Errorf("no violation: %q", text)
	}
}

func TestInconclusiveRunsDoNotPass(t *testing.T) {
	t.Setenv("SIM_OUT", t.TempDir())
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "endless", Make: func(seed uint64) *scenarios.Case {
		c := scenarios.Builtin()[0].Make(seed)
		c.Options.Run.MaxSteps = 1000
		return c
	}})
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("endless", 1)
	if err != nil {
		t.Fatal(err)
	}
	fuzzer := new(search)
	for _, tc := range []struct {
		name, want string
		test       func(*recorder)
	}{
		{"one run", ".seed", func(r *recorder) { Run(r, cat, c) }},
		{"rapid", ".seed", func(r *recorder) { fixedseed.Check(r, 20, func(t *rapid.T) { Run(t, cat, c) }) }},
		{"the first input of the fuzzer", "skipped: ", func(r *recorder) { fuzzer.fuzz(r, cat, "endless", nil) }},
		{"its second input", ".seed", func(r *recorder) { fuzzer.fuzz(r, cat, "endless", []byte{1}) }},
	} {
		if text := failureOf(t, tc.test); !strings.Contains(text, "the run is inconclusive: ") || !strings.Contains(text, tc.want) {
			t.Errorf("%s: %q is missing:\n%s", tc.name, tc.want, text)
		}
	}
}

func TestBytesKeepAllOrNothing(t *testing.T) {
	cat := builtin(t)
	whole, err := recorded(cat, "mixed", 3)
	if err != nil {
		t.Fatal(err)
	}
	all, err := Bytes(cat, "mixed", append([]byte{3, 0}, slices.Repeat([]byte{0xff}, 1000)...))
	if err != nil || len(all.Overrides) != len(whole.Overrides) || len(all.Options.Differences()) != len(whole.Options.Differences()) {
		t.Errorf("%d of %d overrides, %v", len(all.Overrides), len(whole.Overrides), err)
	}
	calm, err := Bytes(cat, "mixed", []byte{3})
	if err != nil || len(calm.Overrides) > 0 || len(calm.Options.Differences()) >= len(all.Options.Differences())/2 {
		t.Errorf("%d overrides, options %v, %v", len(calm.Overrides), calm.Options.Differences(), err)
	}
}

// recorder replaces a test, and records the failure of a property.
type recorder struct {
	testing.TB
	text string
}

func (f *recorder) Helper()                         {}
func (f *recorder) Name() string                    { return "canary" }
func (f *recorder) Logf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) + "\n" }
func (f *recorder) Errorf(format string, args ...any) {
	f.text += fmt.Sprintf(format, args...) + "\n"
}
func (f *recorder) Fatalf(format string, args ...any) { f.Errorf(format, args...); runtime.Goexit() }
func (f *recorder) Skipf(format string, args ...any)  { f.Fatalf("skipped: "+format, args...) }
func (f *recorder) FailNow()                          { runtime.Goexit() }
func (f *recorder) Fail()                             {}
func (f *recorder) Failed() bool                      { return f.text != "" }

// failureOf returns what a test reports. rapid writes no file for it.
func failureOf(t *testing.T, test func(*recorder)) string {
	files := flag.Lookup("rapid.nofailfile")
	before := files.Value.String()
	defer func() { _ = files.Value.Set(before) }()
	if err := files.Value.Set("true"); err != nil {
		t.Fatal(err)
	}
	r, ended := &recorder{TB: t}, make(chan struct{})
	go func() {
		defer close(ended)
		test(r)
	}()
	<-ended
	return r.text
}

// rapid shrinks a run whose disks lie to a small one with the same finding. It leaves one seed file.
func TestRapidShrinksRuns(t *testing.T) {
	testlevel.Costly(t, "replays a failing run many times")
	dir := t.TempDir()
	t.Setenv("SIM_OUT", dir)
	cat := builtin(t)
	limit := flag.Lookup("rapid.shrinktime").Value // it is real time, and its default is too short for a busy machine
	defer limit.Set(limit.String())
	if err := limit.Set("5m"); err != nil {
		t.Fatal(err)
	}
	var last *scenarios.Case
	small := func() bool { return len(last.Overrides) <= 3 && len(unusual(last)) <= 3 }
	text := failureOf(t, func(r *recorder) {
		fixedseed.Check(r, 20, func(t *rapid.T) {
			last = Rapid(t, cat, "canary")
			// The short form ends with the first small failure. rapid would use all its time to look on.
			if !testlevel.Long() && small() && last.Options.Disk.LyingSync && record(t, cat, last).Verdict == scenarios.Violation {
				Run(r, cat, last)
			}
			Run(t, cat, last)
		})
	})
	want := ".seed"
	if testlevel.Long() {
		want = "ES/term-went-back"
	}
	if !strings.Contains(text, want) || !small() || !last.Options.Disk.LyingSync {
		t.Fatalf("seed %d, %d overrides, options %v\n%s", last.Seed, len(last.Overrides), unusual(last), text)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > testlevel.Size(2, 1) {
		t.Errorf("seed files: %v, %v", files, err)
	}
}

// twoBugs is a protocol whose runs break one rule, with another mark if their window is short.
type twoBugs struct{ scenarios.Protocol }

func (p twoBugs) NewWorld() scenarios.World { return p }

func (twoBugs) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	return &contract.Outcome{Violations: []checker.Violation{{Property: checker.Crash, Rule: "bug", Mark: fmt.Sprint(c.Window > time.Second)}}}, nil
}

func TestRapidKeepsTheFinding(t *testing.T) {
	t.Setenv("SIM_OUT", t.TempDir())
	register, _ := builtin(t).Lookup("register")
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "two", Protocol: twoBugs{register.Protocol}, Make: register.Make})
	if err != nil {
		t.Fatal(err)
	}
	var windows []time.Duration
	failureOf(t, func(r *recorder) {
		fixedseed.Check(r, 20, func(t *rapid.T) {
			c, _ := cat.Case("two", 1)
			c.Options.Run.Window = time.Duration(1+drawBits(t, 6)) * time.Second
			windows = append(windows, c.Options.Run.Window)
			Run(t, cat, c)
		})
	})
	if windows[0] == time.Second || !slices.Contains(windows, time.Second) || windows[len(windows)-1] == time.Second {
		t.Errorf("rapid must try the shortest window, and neither begin nor end with it: %v", windows)
	}
}

// counted is a protocol that counts its runs.
type counted struct {
	scenarios.Protocol
	runs *int
}

func (p counted) NewWorld() scenarios.World { return p }

func (p counted) Run(*sim.Vocabulary, scenarios.Task) (*contract.Outcome, error) {
	*p.runs++
	return new(contract.Outcome), nil
}

func TestWholeRunIsMadeOnce(t *testing.T) {
	register, _ := builtin(t).Lookup("register")
	runs := 0
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "counted", Protocol: counted{register.Protocol, &runs}, Make: register.Make})
	if err != nil {
		t.Fatal(err)
	}
	whole, err := Bytes(cat, "counted", append([]byte{1, 0}, slices.Repeat([]byte{0xff}, 100)...))
	if err != nil {
		t.Fatal(err)
	}
	changed := *whole
	changed.Options.Run.Window += time.Second
	for _, step := range []struct {
		name string
		c    *scenarios.Case
		runs int
	}{{"a changed case", &changed, 2}, {"the whole run", whole, 2}, {"the whole run again", whole, 3}} {
		if Run(t, cat, step.c); runs != step.runs {
			t.Errorf("%d runs after %s, want %d", runs, step.name, step.runs)
		}
	}
}
