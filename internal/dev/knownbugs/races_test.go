package main

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/check/names"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/scenarios/shrink"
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

func TestSearchFindsRacesAndTheirCasesRepeat(t *testing.T) {
	enterRoot(t)
	for _, bug := range []string{"races/office", "races/close", "lab/snapindex", "lab/start"} {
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
	v, _ := must(server.run(drawn, scenarios.RunOptions{})).result.Primary()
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

// The bug merge is no race. Holds are in the run, but must not get the blame.
func TestFailureThatNeedsNoHoldIsNoRace(t *testing.T) {
	enterRoot(t)
	server := openBug(t, "classic/merge")
	drawn, _ := firstRace(t, server)
	for _, v := range must(server.run(drawn, scenarios.RunOptions{})).result.Violations {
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
