package main

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/check/names"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// firstRace returns the first seed of the profile races that fails, without experiments.
func firstRace(t *testing.T, server *subject) (*scenarios.Case, *trial) {
	for _, drawn := range casesOf(server, "races", 30) {
		drawn.Options.Run.EarlyEnd = true
		if hit := must(server.run(drawn, scenarios.RunOptions{Record: true, NoRemarks: true})); len(hit.violations) > 0 {
			return drawn, hit
		}
	}
	t.Fatal("no seed shows the race")
	return nil, nil
}

// withCauses makes a run with its experiments.
func withCauses(server *subject, c *scenarios.Case) *scenarios.Result {
	return must(campaign.Guarded(server.catalogue, c, scenarios.RunOptions{NoRemarks: true}, hang))
}

func TestSearchFindsRacesAndTheirCasesRepeat(t *testing.T) {
	enterRoot(t)
	bugs := []string{"races/close"}
	if testlevel.WithRepeats() {
		bugs = append(bugs, "races/office", "lab/snapindex", "lab/start")
	}
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) {
			server := openBug(t, bug)
			drawn, hit := firstRace(t, server)
			explicit := drawn.Explicit(hit.result.Recorded)
			if again := must(server.runRecorded(explicit)); again.digest != hit.digest || !hasEvent(again, "has a goroutine that is held") {
				t.Errorf("seed %d has the digest %x, and its explicit case %x", drawn.Seed, hit.digest, again.digest)
			}
			suite, _, _ := strings.Cut(bug, "/")
			if r := must(openBug(t, suite+"/none").run(drawn, scenarios.RunOptions{NoRemarks: true})).result; r.Verdict != scenarios.Pass {
				t.Errorf("seed %d without the race: %v %v", drawn.Seed, r.Verdict, r.Violations)
			}
		})
	}
}

func TestRaceIsNamedAndShrinksToOneRound(t *testing.T) {
	enterRoot(t)
	server := openBug(t, "lab/snapindex")
	drawn, hit := firstRace(t, server)
	v, _ := withCauses(server, drawn).Primary()
	const name = names.RuleRace + ": a race in main.(*service).takeSnapshot"
	if names.Of(v) != name || !strings.Contains(v.Race.Position, "main.go:") || !strings.Contains(v.Race.Meanwhile, "acknowledged") {
		t.Errorf("the finding is %s, with %+v", names.Of(v), v.Race)
	}
	for _, finding := range []string{name, v.Identity()} {
		if !(names.Entry{Finding: finding, Version: names.Version}).Covers(v) {
			t.Errorf("an entry for %s does not cover it", finding)
		}
	}
	if (names.Entry{Finding: names.RuleRace + ": a race in main.other", Version: names.Version}).Covers(v) {
		t.Error("the entry for another race covers it")
	}
	small := must(shrink.Do(t.Context(), shrink.Config{Catalogue: server.catalogue, Case: drawn.Explicit(hit.result.Recorded), Runs: 40, Workers: 1}))
	vocabulary := must(server.catalogue.Vocabulary(scenario))
	faults := slices.DeleteFunc(slices.Clone(small.Case.Overrides), func(d sim.Disturbance) bool { return vocabulary.Class(d) != sim.ClassFault })
	if len(faults) != 2 {
		t.Errorf("the small case has %d faults, want a round and a hold", len(faults))
	}
}

// An edit can give a gap another hash, and leave its race as it is.
func TestHoldThatCatchesNothingShowsNoFix(t *testing.T) {
	enterRoot(t)
	racy, correct := openBug(t, "lab/start"), openBug(t, "lab/none")
	f := must(campaign.Read(racy.catalogue, "internal/dev/knownbugs/testdata/cases/lab/start.seed"))
	recheck := func(server *subject) *shrink.Comparison {
		search := shrink.Config{Catalogue: server.catalogue, Case: f.Case, Signature: "LIN/not-linearizable", Runs: 2, Workers: 1}
		return must(shrink.Recheck(t.Context(), search, scenarios.Share{Failed: 5, Runs: 5}))
	}
	if now := recheck(correct); now.Now.Runs != 2 || now.Idle != nil {
		t.Errorf("after a fix that keeps the gap: %v, with the idle lines %v", now, now.Idle)
	}
	hold := &f.Case.Overrides[slices.IndexFunc(f.Case.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == nemesis.PurposeHold })]
	hold.Key, hold.Value.Text = hold.Key.WithOrdinal(1), "main.(*raft).renamed (raft.go:182)"
	if now := recheck(racy); len(now.Idle) != 1 {
		t.Errorf("with another hash: %v, with the idle lines %v", now, now.Idle)
	}
	if r := must(campaign.Replay(racy.catalogue, f, scenarios.RunOptions{}, campaign.DefaultHang)); len(r.Idle) != 1 || len(r.Gone) != 1 {
		t.Errorf("with another hash, replay has the idle lines %q, and misses the functions %q", r.Idle, r.Gone)
	}
	f.Case.Overrides = slices.DeleteFunc(f.Case.Overrides, func(d sim.Disturbance) bool { return nemesis.IsRace(d.Key.Purpose()) })
	if r := must(campaign.Replay(racy.catalogue, f, scenarios.RunOptions{}, campaign.DefaultHang)); !strings.Contains(r.Summary(), "no round for this hold") {
		t.Errorf("without its round, replay says: %s", r.Summary())
	}
}

// The turn of a busy server can end just before it reports a gap. Its phase may be over when the report comes.
func TestBusyServerOutlastsAPhase(t *testing.T) {
	enterRoot(t)
	const text = "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'calm'\nworkload.application = 'native'\nworkload.clients = 1\n" +
		"workload.keys = 1\nrun.window = '1s'\nrun.behaviour = 10\n-- overrides --\nformed = yes\nrace-write #1 = at 700ms k0 times 1\n"
	file := must(must(selectSuites([]string{"lab/none"}))[0].load(t.Context(), noBug))
	file.Work *= 100
	server := must(buildSubject(t.Context(), file, "-busy"))
	r := must(server.run(must(server.catalogue.ParseSeedFile("a.seed", []byte(text))).Case, scenarios.RunOptions{NoRemarks: true})).result
	if r.Verdict != scenarios.Pass || len(r.Evidence.Holds) == 0 {
		t.Errorf("%v with %d gaps: %v", r.Verdict, len(r.Evidence.Holds), r.Violations)
	}
}

// The bug noop is not a race. Holds are in the run, but must not get the blame.
func TestFailureThatNeedsNoHoldIsNoRace(t *testing.T) {
	enterRoot(t)
	server := openBug(t, "classic/noop")
	drawn, _ := firstRace(t, server)
	for _, v := range withCauses(server, drawn).Violations {
		if v.Race.Gap != "" {
			t.Errorf("seed %d blames %+v", drawn.Seed, v.Race)
		}
	}
}

func TestHoldsObeyExceptAndCount(t *testing.T) {
	enterRoot(t)
	isHold := func(e record.Event) bool { return e.Kind == kind.Held }
	usual := classicWith(t, noBug, func(*clusterfile.File) {})
	c := casesOf(usual, "races", 1)[0]
	r := must(usual.runRecorded(c))
	holds := must(usual.run(c, scenarios.RunOptions{})).result.Evidence.Holds
	if !slices.ContainsFunc(r.record.Events, isHold) || holds.Occurred() == 0 || holds.Occurred() == uint64(len(holds)) {
		t.Errorf("the evidence has %d of %d gaps", holds.Occurred(), len(holds))
	}
	spared := classicWith(t, noBug, func(f *clusterfile.File) { f.Servers[0].Except = []string{"goroutine"} })
	if slices.ContainsFunc(must(spared.runRecorded(c)).record.Events, isHold) {
		t.Error("a goroutine of a spared server is held")
	}
	without := classicWith(t, noBug, func(f *clusterfile.File) {
		f.Survives = slices.DeleteFunc(f.Survives, func(name string) bool { return name == "goroutine" })
	})
	if profile := without.system.Profile(c.Seed); baseProfile(profile) == "races" {
		t.Errorf("without the fault goroutine, seed %d has the profile %s", c.Seed, profile)
	}
}

// A hold must end before the rules about progress and shutdown look.
func TestHoldsAccuseNoCorrectServer(t *testing.T) {
	enterRoot(t)
	s := must(selectSuites([]string{"races/none"}))[0]
	file := must(s.load(t.Context(), noBug))
	file.Progress, file.Recovery = 5*file.Timeout, 10*file.Timeout
	server := must(buildSubject(t.Context(), file))
	for _, c := range casesOf(server, "races", 4) {
		if r := must(server.run(c, scenarios.RunOptions{})).result; r.Verdict != scenarios.Pass {
			t.Errorf("seed %d: %v %v", c.Seed, r.Verdict, r.Violations)
		}
	}
}
