package scenarios

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// operationsOf returns the lines of a client's operations.
func operationsOf(v *sim.Vocabulary, all []sim.Disturbance, client string) (lines []string) {
	for _, d := range all {
		if line := v.Line(d); d.Key.Purpose() == workload.PurposeOperation && strings.HasPrefix(line, "op "+client+" ") {
			lines = append(lines, line)
		}
	}
	return lines
}

// A case with listed operations is the run it was made of. Deleting the line of an operation
// deletes the operation; without the key, as in files of earlier versions, another operation takes
// its place.
func TestDeletedOperations(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := builtin(t)
	for _, name := range []string{"calm", "mixed", "locks", "register", "epaxos", "sdpaxos", "routing"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := NewRunner(cat)
			v, err := cat.Vocabulary(name)
			if err != nil {
				t.Fatal(err)
			}
			run := func(c *Case) *Result {
				t.Helper()
				res, err := r.Run(c, RunOptions{Record: true, RecordCalm: true, CheckOnce: true})
				if err != nil {
					t.Fatal(err)
				}
				if res.Verdict == Violation {
					t.Errorf("%v", res.Violations[0])
				}
				return res
			}
			tried := 0
			for seed := uint64(0); seed < few(4, 2) || tried < 2 && seed < 10; seed++ {
				c := mustCase(t, cat, name, seed)
				c.Options.Run.Window, c.Options.Workload.Interval = time.Second, 0
				if strings.HasSuffix(name, "paxos") { // most of their runs lose so many messages that clients do little
					c.Options.Network.Lost, c.Options.Faults = sim.Ratio{}, faults.Knobs{}
				}
				if seed == 0 { // no operation is drawn
					c.Base = Base{}
				}
				original := run(c)
				listed := cat.ExplicitOperations(c, original.Recorded)
				if again := run(listed); again.Digest != original.Digest || again.Steps != original.Steps || again.Missed() > 0 {
					t.Errorf("seed %d: listed, it is another run: digest %x, want %x; %d missed", seed, again.Digest, original.Digest, again.Missed())
				}
				all := operationsOf(v, original.Recorded, "c1")
				if len(all) < 3 { // its first operations take all the time
					continue
				}
				tried++
				without := func(gone []string) *Case {
					c := *listed
					c.Overrides = slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return slices.Contains(gone, v.Line(d)) })
					return &c
				}
				for _, gone := range [][]string{all[:1], all[1:2], all[len(all)-1:], all} {
					for _, line := range operationsOf(v, run(without(gone)).Recorded, "c1") {
						if !slices.Contains(all, line) || slices.Contains(gone, line) {
							t.Errorf("seed %d: without %q, c1 does %s", seed, gone, line)
						}
					}
				}
				earlier := without(all[:1])
				earlier.ListedOperations = false
				if left := operationsOf(v, run(earlier).Recorded, "c1"); !strings.HasPrefix(left[0], "op c1 t0 = ") {
					t.Errorf("seed %d: a file of an earlier version has nothing in the place of %q: %q", seed, all[0], left)
				}
			}
			if tried < 2 {
				t.Errorf("c1 did enough in %d runs only", tried)
			}
		})
	}
}

// The key stands only in files that need it, so that earlier programs can read all others.
func TestListedOperationsInFiles(t *testing.T) {
	cat := builtin(t)
	v, err := cat.Vocabulary("mixed")
	if err != nil {
		t.Fatal(err)
	}
	c := mustCase(t, cat, "mixed", 1)
	for _, listed := range []bool{false, true} {
		c.ListedOperations = listed
		text, err := (&SeedFile{Case: c}).Format(v)
		if err != nil {
			t.Fatal(err)
		}
		back, err := cat.ParseSeedFile("f", text)
		if err != nil || back.Case.ListedOperations != listed || strings.Contains(string(text), "\noperations = \"listed\"\n") != listed {
			t.Errorf("listed %v: read as %+v, %v", listed, back, err)
		}
	}
	text := strings.Replace(sampleFile, "\nmasks", "\noperations = \"all\"\nmasks", 1)
	if _, err := cat.ParseSeedFile("f", []byte(text)); err == nil || err.Error() != `f:9: operations "all": must be "listed", or delete the line` {
		t.Errorf("another word: %v", err)
	}
}

// A file as the first version 1 wrote it, with everything spelled out: it opens whole, loses
// nothing when it is written again, and operations without a line are done.
func TestSeedFileOfFirstVersion(t *testing.T) {
	text, err := os.ReadFile("testdata/version-1.seed")
	if err != nil {
		t.Fatal(err)
	}
	cat := builtin(t)
	f, err := cat.ParseSeedFile("version-1.seed", text)
	if err != nil {
		t.Fatal(err)
	}
	if f.Case.ListedOperations || f.Case.Base.Noisy || len(f.Case.Overrides) != 19 || f.Expect.Digest != 0x5c48a995a3146cd7 {
		t.Errorf("%+v, %+v", f.Case, f.Expect)
	}
	v, err := cat.Vocabulary(f.Case.Scenario)
	if err != nil {
		t.Fatal(err)
	}
	again, err := f.Format(v)
	for line := range strings.Lines(string(text)) {
		if err != nil || !strings.Contains(string(again), line) {
			t.Errorf("written again it lacks %q (%v)", line, err)
		}
	}
	f.Case.Overrides = slices.DeleteFunc(f.Case.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == workload.PurposeOperation })
	drawn := mustRun(t, NewRunner(cat), f.Case)
	f.Case.ListedOperations = true
	if none := mustRun(t, NewRunner(cat), f.Case); drawn.Counts.Operations.Invoked <= none.Counts.Operations.Invoked {
		t.Errorf("without lines %d operations, and %d if only listed ones are done", drawn.Counts.Operations.Invoked, none.Counts.Operations.Invoked)
	}
}
