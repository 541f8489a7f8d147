package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

func openBug(t *testing.T, name string) *subject {
	s := must(selectSuites([]string{name}))[0]
	return must(s.open(t.Context(), s.bugs[0]))
}

// casesOf returns the cases of the first seeds with a profile.
func casesOf(s *subject, profile string, count int) (all []*scenarios.Case) {
	for seed := uint64(1); len(all) < count; seed++ {
		if baseProfile(s.system.Profile(seed)) == profile {
			all = append(all, must(s.catalogue.Case(scenario, seed)))
		}
	}
	return all
}

func TestEachSetupShowsItsMistake(t *testing.T) {
	enterRoot(t)
	mistakes := []struct{ bug, correct, profile, setup, event string }{
		{"classic/localread", "classic/none", "old-leader", "ask-old-leader", "gets the packets of the other servers only later"},
		{"classic/oldterm", "classic/none", "winners", "elect", "is chosen to win"},
		{"reported/selfcount", "classic/none", "winners", "take-holders", "has its response while the value"},
		{"classic/oldsnap", "classic/none", "winners", "take-holders", "no longer has a synced copy of a value that a client has seen"},
		{"reported/leaseread", "leases/none", "old-leader", "ask-old-leader", "gets nothing from the leader"},
	}
	if !testlevel.WithRepeats() {
		mistakes = mistakes[:3] // one for each setup
	}
	for _, c := range mistakes {
		t.Run(c.bug, func(t *testing.T) {
			server := openBug(t, c.bug)
			for _, drawn := range casesOf(server, c.profile, 40) {
				hit := must(server.run(drawn, scenarios.RunOptions{Record: true, NoRemarks: true}))
				if len(hit.violations) == 0 || hit.result.Evidence.SetupsCompleted.Of(c.setup) == 0 {
					continue
				}
				explicit := drawn.Explicit(hit.result.Recorded)
				again := must(server.runRecorded(explicit))
				if again.digest != hit.digest {
					t.Errorf("seed %d has the digest %x, and its explicit case %x", drawn.Seed, hit.digest, again.digest)
				}
				if !hasEvent(again, c.event) {
					t.Errorf("no event of seed %d has %q", drawn.Seed, c.event)
				}
				r := must(openBug(t, c.correct).run(explicit, scenarios.RunOptions{NoRemarks: true})).result
				if r.Verdict != scenarios.Pass {
					t.Errorf("seed %d without the bug: %v %v", drawn.Seed, r.Verdict, r.Violations)
				}
				return
			}
			t.Error("no seed shows the bug")
		})
	}
}

func hasEvent(r *trial, text string) bool {
	for i := range r.record.Events {
		if strings.Contains(r.record.Events[i].Text, text) {
			return true
		}
	}
	return false
}

func TestSetupsSpareACorrectLease(t *testing.T) {
	enterRoot(t)
	server := openBug(t, "leases/none")
	for profile, setup := range map[string]string{"old-leader": "ask-old-leader", "winners": "elect"} {
		for _, c := range casesOf(server, profile, 8) {
			r := must(server.run(c, scenarios.RunOptions{NoRemarks: true})).result
			if r.Verdict != scenarios.Pass || r.Evidence.SetupsCompleted.Of(setup) == 0 {
				t.Errorf("seed %d: %v %v, with the setups %v", c.Seed, r.Verdict, r.Violations, r.Evidence.SetupsCompleted)
			}
		}
	}
}

func classicWith(t *testing.T, bug string, change func(*clusterfile.File)) *subject {
	file := must(allSuites()[0].load(t.Context(), bug))
	change(file)
	return must(buildSubject(t.Context(), file, "-bug="+bug))
}

func TestSetupsObeyMaxDown(t *testing.T) {
	enterRoot(t)
	seeds := 4
	if testlevel.WithRepeats() {
		seeds = 12
	}
	for limit, want := range map[int64]int{0: 2, 1: 1} {
		server, most := classicWith(t, "selfcount", func(f *clusterfile.File) { f.MaxDown = limit }), 0
		for _, c := range casesOf(server, "winners", seeds) {
			down := map[string]bool{}
			for _, e := range must(server.runRecorded(c)).record.Events {
				if e.Kind == kind.Ended {
					down[fmt.Sprint(e.Proc)] = true
				} else if e.Kind == "ready" {
					delete(down, fmt.Sprint(e.Proc))
				}
				most = max(most, len(down))
			}
		}
		if min(most, 2) != want {
			t.Errorf("with max_down = %d, %d servers were down at once", limit, most)
		}
	}
}

func TestSetupsSpareServers(t *testing.T) {
	enterRoot(t)
	server := classicWith(t, noBug, func(f *clusterfile.File) {
		f.Servers[0].Except = []string{"power", "kill", "sigterm", "pause", "suspend", "clock", "slow-disk"}
	})
	seeds := 2
	if testlevel.WithRepeats() {
		seeds = 6
	}
	for _, c := range slices.Concat(casesOf(server, "winners", seeds), casesOf(server, "old-leader", seeds)) {
		r, faults := must(server.runRecorded(c)), must(server.run(c, scenarios.RunOptions{})).result.Evidence.Faults
		isHit := func(e record.Event) bool {
			return e.Kind == kind.Paused || e.Str("how") == "power" || e.Str("how") == "crash"
		}
		if at := slices.IndexFunc(r.record.Events, isHit); at >= 0 || faults.Of("clock")+faults.Of("slow-disk") > 0 {
			t.Errorf("seed %d has the faults %v", c.Seed, faults)
		}
	}
}

func TestPassNamesTheSetupsThatItCouldNotTry(t *testing.T) {
	enterRoot(t)
	server := classicWith(t, noBug, func(f *clusterfile.File) {
		f.Survives = slices.DeleteFunc(f.Survives, func(name string) bool { return name == "partition" })
	})
	needs := must(server.run(casesOf(server, "old-leader", 1)[0], scenarios.RunOptions{})).result.Evidence.Needs
	if text := fmt.Sprint(needs); !strings.Contains(text, "the setups elect, hold-goroutine, take-holders permit partition under [faults]") {
		t.Errorf("the needs are %s", text)
	}
}

// The classic server takes a snapshot after ten entries.
func TestBurstIsShortIfFewWritesGiveManySnapshots(t *testing.T) {
	testlevel.Repeats(t, "TestALongHistoryIsFoundAndShrunk")
	enterRoot(t)
	server := openBug(t, "classic/none")
	r := must(server.run(casesOf(server, "long-history", 1)[0], scenarios.RunOptions{Record: true})).result
	v := must(server.catalogue.Vocabulary(scenario))
	var lines []string
	for _, d := range r.Recorded {
		if line := v.Line(d); strings.HasPrefix(line, "bulk ") {
			lines = append(lines, line)
		}
	}
	if text := strings.Join(lines, "\n"); r.Verdict != scenarios.Pass || !strings.Contains(text, " 800 writes") || strings.Contains(text, "12000") {
		t.Errorf("%v with\n%s", r.Verdict, text)
	}
}

func runWritten(t *testing.T, s *subject, options, lines string) *scenarios.Result {
	const text = "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'noise 1'\nworkload.clients = 3\nworkload.keys = 2\n" +
		"workload.application = 'native'\nrun.behaviour = 8\n%s\n-- overrides --\n%s\n"
	file := must(s.catalogue.ParseSeedFile("a.seed", fmt.Appendf(nil, text, options, lines)))
	return must(s.run(file.Case, scenarios.RunOptions{NoRemarks: true})).result
}

func TestSetupThatOutlastsAFixedWindowIsNamed(t *testing.T) {
	enterRoot(t)
	r := runWritten(t, openBug(t, "classic/none"), "cluster.nodes = 3\nrun.window = '1300ms'",
		"elect #1 = at 1s k0 times 1 lone-writes clocks\nelect #2 = at 1s k0 times 5 former clocks serve")
	if r.Evidence.Unfelt.Of("elect (the window ended before it)") == 0 {
		t.Errorf("the faults without an effect are %v", r.Evidence.Unfelt)
	}
}

// A correct server never gives take-holders its moment, so its runs lack the faults of the failing one.
func TestRunAfterAFixMeetsTheDemandsOfTakeHolders(t *testing.T) {
	enterRoot(t)
	const options, line = "cluster.nodes = 3\nrun.window = '3s'\ndisk.sync_latency = '20ms'", "take-holders = from 1s"
	before, after := runWritten(t, openBug(t, "classic/earlyack"), options, line), runWritten(t, openBug(t, "classic/none"), options, line)
	demands := before.Evidence.Demands()
	if len(before.Violations) == 0 || !demands.Has("followed-value") {
		t.Fatalf("with the bug: %v, and the demands %v", before.Verdict, demands)
	}
	if lacks := after.Evidence.Lacks(demands, before.Violations[0].Signature()); after.Verdict != scenarios.Pass || lacks != nil {
		t.Errorf("without the bug: %v, and it lacks %v", after.Verdict, lacks)
	}
}

func TestFigure8OfTheManual(t *testing.T) {
	enterRoot(t)
	lines := []string{"setting batch = 1"}
	for line := range strings.Lines(string(must(os.ReadFile("docs/reference/fault-lines.md")))) {
		if strings.HasPrefix(line, "    elect #") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	for bug, want := range map[string]scenarios.Verdict{"classic/oldterm": scenarios.Violation, "classic/none": scenarios.Pass} {
		if r := runWritten(t, openBug(t, bug), "cluster.nodes = 3\nrun.window = '5s'", strings.Join(lines, "\n")); r.Verdict != want {
			t.Errorf("%s: %v, want %v", bug, r.Verdict, want)
		}
	}
}

// The server of the second kind logs that it leads at each start.
func TestSetupIgnoresTheLeaderOfAnotherRaftCluster(t *testing.T) {
	enterRoot(t)
	server := must(buildSubject(t.Context(), must(programs.LoadFile(filepath.Join(benchData, "classic", "two-kinds.toml")))))
	r := runWritten(t, server, "cluster.nodes = 4\nrun.window = '5s'", "ask-old-leader #1 = at 1s k0 times 1\ncrash-at n4 #0 = at 1010ms for 20ms")
	if r.Verdict != scenarios.Pass || r.Evidence.SetupsCompleted.Of("ask-old-leader") != 1 {
		t.Errorf("%v %v, with the setups %v", r.Verdict, r.Violations, r.Evidence.SetupsCompleted)
	}
}

func TestSetupsGoOnIfOnlyTheFirstStartLogsReady(t *testing.T) {
	enterRoot(t)
	server := classicWith(t, noBug, func(f *clusterfile.File) {
		f.Roles[0].ReadyLog, f.Work, f.Recovery = "recovered entries up to 0", 100*time.Millisecond, 2*time.Minute
	})
	r := must(server.run(casesOf(server, "winners", 1)[0], scenarios.RunOptions{NoRemarks: true})).result
	if e := &r.Evidence; r.Verdict != scenarios.Pass || e.SetupsCompleted.Of("elect") != e.SetupsBegun.Of("elect") {
		t.Errorf("%v %v, with %v of the setups %v", r.Verdict, r.Violations, e.SetupsCompleted, e.SetupsBegun)
	}
}
