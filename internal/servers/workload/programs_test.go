//go:build linux && amd64

package workload_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/counters"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// runnerOf compiles a cluster, and returns a function that runs a seed of one of its scenarios. The
// violations in the known.toml of an example do not count.
func runnerOf(t *testing.T, folder string, serverArgs ...string) func(scenario string, seed uint64) *scenarios.Result {
	t.Helper()
	return runnerWith(t, scenarios.RunOptions{}, folder, serverArgs...)
}

// runnerWith is runnerOf with options for each run.
func runnerWith(t *testing.T, options scenarios.RunOptions, folder string, serverArgs ...string) func(scenario string, seed uint64) *scenarios.Result {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	file, err := programs.LoadFile(folder)
	check(err)
	set, err := programs.New(file, serverArgs...)
	check(err)
	system := cluster.NewSystem(set)
	check(system.Compile(t.Context()))
	cat, err := scenarios.NewCatalogue(system.Scenarios()...)
	check(err)
	var known campaign.Known
	if list := filepath.Join(filepath.Dir(folder), "known.toml"); filepath.Base(folder) == clusterfile.FileName {
		if _, err := os.Stat(list); err == nil {
			check(known.ReadKnown(cat, list))
		}
	}
	runner := scenarios.NewRunner(cat)
	return func(scenario string, seed uint64) *scenarios.Result {
		t.Helper()
		c, err := cat.Case(scenario, seed)
		check(err)
		result, err := runner.Run(c, options)
		check(err)
		known.Accept(scenario, result, time.Time{})
		return result
	}
}

// Real programs reach the workload through package simclient and through the Antithesis SDK.
func TestPrograms(t *testing.T) {
	for mistake, signature := range map[string]string{
		"none": "", "repeat": "LIN/own-judge", "assertion": "CRASH/assertion-tickets-are-left", "antithesis": "CRASH/assertion-the-roll-has-paper",
	} {
		r := runnerOf(t, "testdata/tickets", mistake)("calm", 1)
		reached := slices.ContainsFunc(r.Own, func(c counters.OwnCount) bool { return c.Name == "milestone_tenth_ticket" && c.Count == 1 })
		if r.Signature != signature || r.Verdict == scenarios.Inconclusive || !reached {
			t.Errorf("mistake %s: violations %v, undecided %q, milestone reached: %v", mistake, r.Violations, r.Undecided, reached)
		}
		if v, _ := r.Primary(); mistake == "repeat" && !strings.Contains(v.Detail, "take k0 -> 9 ") {
			t.Errorf("the violation does not name the repeated ticket: %v", v)
		}
	}
}

// To compile an example takes minutes. So the short form only reads the files.
func TestExamples(t *testing.T) {
	files, _ := filepath.Glob("../../../scenarios/hosted/examples/*/" + clusterfile.FileName)
	if len(files) == 0 {
		t.Fatal("there are no examples")
	}
	for _, file := range files {
		t.Run(filepath.Base(filepath.Dir(file)), func(t *testing.T) {
			f, err := programs.LoadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if !testlevel.Night() || f.Servers[0].Builds[0].Binary != "" { // the stage packages of .ci/nightly installs and runs those
				return
			}
			run := runnerOf(t, file)
			if r := run("calm", 1); r.Verdict != scenarios.Pass {
				t.Errorf("without faults: violations %v, undecided %q", r.Violations, r.Undecided)
			}
			if first, second := run("mixed", 1), run("mixed", 1); first.Digest != second.Digest {
				t.Errorf("one case has the digests %x and %x", first.Digest, second.Digest)
			}
			if strings.Contains(file, "etcd") {
				findLoss(t, file)
			}
		})
	}
}

// findLoss looks for a write that etcd loses without syncs. The experiment for syncs would give that failure another name.
func findLoss(t *testing.T, file string) {
	run := runnerWith(t, scenarios.RunOptions{NoCauses: true}, file, "--unsafe-no-fsync")
	for seed := range uint64(400) {
		if run("mixed", seed+1).Signature == "LIN/own-judge" {
			return
		}
	}
	t.Error("with --unsafe-no-fsync, no run loses a write")
}

func TestAssertionsThatNoRunMeets(t *testing.T) {
	var got []string
	for _, c := range runnerOf(t, "testdata/tickets", "none")("calm", 1).Own {
		if c.Group == "assertions" {
			got = append(got, fmt.Sprint(c.Name, " ", c.Count))
		}
	}
	if want := []string{"assertion a ticket comes twice 0", "assertion the first ticket is taken 0", "assertion the roll has paper 1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// replicasWith is runnerOf for a variant of testdata/replicas, and a promise about reads.
func replicasWith(t *testing.T, variant, reads string) func(scenario string, seed uint64) *scenarios.Result {
	t.Helper()
	source, err := filepath.Abs("testdata/replicas")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(source, clusterfile.FileName))
	if err != nil {
		t.Fatal(err)
	}
	changed := strings.NewReplacer(`package = "."`, fmt.Sprintf("package = \".\"\ndir = %q", source), `"stale"`, `"`+reads+`"`).Replace(string(text))
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, clusterfile.FileName), []byte(changed), 0o644); err != nil {
		t.Fatal(err)
	}
	return runnerOf(t, folder, variant)
}

func TestProgramsThatKeepAWeakerPromise(t *testing.T) {
	for _, promise := range []string{"stale", "monotonic"} {
		run := replicasWith(t, promise, promise)
		for seed := range uint64(testlevel.Size(10, 200)) {
			if r := run("mixed", seed+1); r.Verdict != scenarios.Pass {
				t.Errorf("%s, seed %d: violations %v, undecided %q", promise, seed+1, r.Violations, r.Undecided)
			}
		}
	}
}

func TestProgramsThatBreakTheirPromise(t *testing.T) {
	for _, c := range []struct{ variant, reads, signature, advice string }{
		{"unsynced", "stale", "DUR/write-lost", ""},
		{"unsynced", "monotonic", "DUR/write-lost", ""},
		{"skips", "stale", "SMS/servers-disagree", ""},
		{"invents", "stale", "SESS/stale-read-of-no-state", ""},
		{"stale", "monotonic", "SESS/read-went-back", "stale reads"},
		{"monotonic", "linearizable", "LIN/not-linearizable", "monotonic reads"},
	} {
		run, isShown := replicasWith(t, c.variant, c.reads), false
		for seed := uint64(1); seed <= 100 && !isShown; seed++ {
			for _, v := range run("mixed", seed).Violations {
				if v.Signature() != c.signature {
					continue
				}
				// A response that lost data can explain gets no advice, see TestNoWeakerReadsForWhatMayBeALoss.
				_, advice, _ := strings.Cut(v.Detail, "weaker guarantee of ")
				if advice != c.advice && advice != "" {
					t.Errorf("%+v: %v", c, v)
				}
				isShown = isShown || advice == c.advice
			}
		}
		if !isShown {
			t.Errorf("%+v: no run breaks the rule with this advice", c)
		}
	}
}
