package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

func enterRoot(t *testing.T) {
	testlevel.Costly(t, "it builds the servers of the benchmark")
	if err := native.Supported(); err != nil {
		testlevel.Lacks(t, err.Error())
	}
	t.Chdir("../../..")
}

func TestEachPlantedBugDoesHarm(t *testing.T) {
	enterRoot(t)
	for _, s := range append(raftSuites(), must(selectSuites([]string{"queue"}))...) {
		if len(s.bugs) == 1 {
			continue // the case of leaseread tests the suite leases
		}
		t.Run(s.name, func(t *testing.T) {
			runners := make(map[string]caseRunner) // by cluster file
			for _, bug := range s.bugs[1:] {
				if runners[s.fileOf(bug)] == nil {
					runners[s.fileOf(bug)] = newCaseRunner(t, must(s.load(t.Context(), bug)))
				}
				t.Run(bug, func(t *testing.T) {
					run, name := runners[s.fileOf(bug)], filepath.Join(benchData, "cases", s.name, bug+".seed")
					if r := run(name, bug); len(r.Violations) == 0 {
						t.Error("the case does not show the bug")
					} else {
						t.Log(r.Violations[0].Identity())
					}
					if r := run(name, noBug); r.Verdict != scenarios.Pass {
						t.Errorf("without the bug: %v %v", r.Verdict, r.Violations)
					}
				})
			}
		})
	}
}

// caseRunner runs a seed file with a bug. It builds the server only once, because a build costs more than all runs.
type caseRunner func(name, bug string) *scenarios.Result

func newCaseRunner(t *testing.T, file *clusterfile.File) caseRunner {
	server := must(buildSubject(t.Context(), file))
	role, args := file.Roles[0], file.Roles[0].Args
	return func(name, bug string) *scenarios.Result {
		role.Args = append(args, "-bug="+bug)
		return must(server.run(must(campaign.Read(server.catalogue, name)).Case, scenarios.RunOptions{NoRemarks: true})).result
	}
}

// Each of these cases names its own cluster file and thresholds, and has the released library, as with simrun replay.
// The short form has one mistake of each application.
func TestEachMistakeOfAnApplicationDoesHarm(t *testing.T) {
	enterRoot(t)
	for _, s := range must(selectSuites([]string{"hkv", "ekv"})) {
		for _, bug := range testlevel.Cases(1, s.bugs[1:]) {
			name := filepath.Join(benchData, "cases", s.name, bug+".seed")
			files, flags := programs.TakeFlag(flagsIn(name), programs.FlagCluster)
			args, _ := programs.TakeFlag(flags, programs.FlagServerArg)
			verdictWith := func(args []string) scenarios.Verdict {
				server := must(buildSubject(t.Context(), must(programs.LoadFile(files[0])), args...))
				return must(server.run(must(campaign.Read(server.catalogue, name)).Case, scenarios.RunOptions{NoRemarks: true})).result.Verdict
			}
			with := verdictWith(args)
			without := verdictWith(slices.DeleteFunc(args, func(arg string) bool { return arg == "-bug="+bug }))
			if with != scenarios.Violation || without != scenarios.Pass {
				t.Errorf("%s: %v with the mistake, and %v without it", name, with, without)
			}
		}
	}
}

func TestAFollowerNeedsALargeSnapshot(t *testing.T) {
	enterRoot(t)
	run := newCaseRunner(t, must(programs.LoadFile(filepath.Join(benchData, "ekv", "advised.toml"))))
	for _, c := range []struct{ seedFile, bug, signature string }{
		{"deadline", "deadline", "LIVE/no-final-reads"},
		{"msglimit", "msglimit", "LIVE/no-final-reads"},
		{"deadline", noBug, ""},
	} {
		r := run(filepath.Join(benchData, "cases", "ekv", c.seedFile+".seed"), c.bug)
		if r.Signature != c.signature || c.signature == "" && r.Verdict != scenarios.Pass {
			t.Errorf("%+v: %v %v", c, r.Verdict, r.Violations)
		}
	}
}

func TestLibraryFixPreventsAStaleRead(t *testing.T) {
	enterRoot(t)
	s, name := must(selectSuites([]string{"hkv"}))[0], filepath.Join(benchData, "cases", "hkv", "H3.seed")
	released := newCaseRunner(t, must(programs.LoadFile(s.fileOf(noBug))))(name, noBug)
	if len(released.Violations) == 0 || !strings.HasPrefix(released.Violations[0].Identity(), "LIN/not-linearizable") {
		t.Errorf("without the fix: %v %v, want a stale read", released.Verdict, released.Violations)
	}
	if fixed := newCaseRunner(t, must(s.load(t.Context(), noBug)))(name, noBug); fixed.Verdict != scenarios.Pass {
		t.Errorf("with the fix: %v %v", fixed.Verdict, fixed.Violations)
	}
}

func TestBenchGuardsCounts(t *testing.T) {
	enterRoot(t)
	counts := filepath.Join(t.TempDir(), "counts.txt")
	line := "bench none --seeds 1 --counts " + counts
	command(t, 0, line+" --rewrite")
	command(t, 0, line)
	must(0, os.WriteFile(counts, []byte("classic-none: 1 of 1 runs fail with --seeds 1\n"), 0o644))
	command(t, 1, line, "FAIL  classic-none: 0 of 1 runs fail", "has 1 of 1")
}

func TestBenchRefusesBadInput(t *testing.T) {
	command(t, 2, "bench members/vote", "must name a suite or a planted bug")
	command(t, 2, "bench --seeds 5-", "have an end")
	command(t, 2, "bench --save", "needs --store")
	command(t, 2, "bench --rewrite", "needs --counts")
	command(t, 2, "bench --counts nowhere", "--rewrite writes the file")
}

func TestScores(t *testing.T) {
	var out strings.Builder
	table := newScores("classic", &out)
	for store, labels := range map[string]map[uint64][]string{"old": {}, "new": {7: {"LIN/a"}, 9: {"DUR/b"}}} {
		h := allSuites()[0].hunt(store, "vote")
		h.FirstSeed, h.Runs, h.Labels = 1, 3, labels
		h.Made = []madeRun{{Seed: 2, Profile: "plain", CPU: 30}, {Seed: 7, Profile: "plain", CPU: 30}, {Seed: 9, Profile: "sweep", CPU: 60}}
		table.writeRow(store, h)
	}
	table.writeSums()
	for _, want := range []string{
		"new 3 2 1.00 ± 0.71 7 plain 1/2, sweep 1/1", "classic: 1 of 2 found in 4.0 CPU minutes",
		"plain 4 120 0.008 1 1 0 sweep 2 120 0.008 1 1 0",
	} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("want %q in %s", want, &out)
		}
	}
}
