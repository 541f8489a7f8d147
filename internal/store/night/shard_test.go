package night

import (
	"context"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// hosting is a protocol that runs a program of the user.
type hosting struct {
	scenarios.Protocol
	build string
}

func (h hosting) Describe() scenarios.Description {
	return scenarios.Description{Meters: true, Build: h.build}
}

func catalogue(t *testing.T, name, hosted string) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(t, err)
	s, err := cat.Lookup(name)
	must(t, err)
	own := *s
	if hosted != "" {
		own.Protocol = hosting{s.Protocol, hosted}
	}
	cat, err = scenarios.NewCatalogue(own)
	must(t, err)
	return cat
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEachPartOfTheSystemChangesTheBuild(t *testing.T) {
	seen := make(map[string]int)
	for i, c := range []struct {
		hosted string
		Options
	}{
		{}, {hosted: "1"}, {hosted: "2"},
		{Options: Options{Build: "a"}}, {Options: Options{Build: "b"}}, {hosted: "1", Options: Options{Build: "a"}},
	} {
		b, err := buildOf(catalogue(t, "register", c.hosted), &c.Options)
		must(t, err)
		again, err := buildOf(catalogue(t, "register", c.hosted), &c.Options)
		must(t, err)
		if other, twice := seen[b.Hash]; twice || again != b {
			t.Errorf("system %d: build %+v, then %+v; system %d has it too: %v", i, b, again, other, twice)
		}
		seen[b.Hash] = i
	}
}

// servers is a protocol with a cluster.toml.
type servers struct {
	hosting
	file, programs string
}

func (s servers) Programs() string       { return s.programs }
func (s servers) Configuration() string  { return s.file }
func (servers) Permits(sim.Purpose) bool { return false }

func TestAnotherClusterFileIsAnotherBuildOfTheSamePrograms(t *testing.T) {
	build := func(programs, file string) store.Build {
		s := catalogue(t, "register", programs+file).Scenarios()[0]
		s.Protocol = servers{s.Protocol.(hosting), file, programs}
		cat, err := scenarios.NewCatalogue(s)
		must(t, err)
		b, err := buildOf(cat, &Options{})
		must(t, err)
		return b
	}
	first, edited, mended := build("1", "a"), build("1", "b"), build("2", "a")
	if edited.Hash == first.Hash || edited.Programs != first.Programs || mended.Programs == first.Programs {
		t.Errorf("builds %#v, %#v and %#v", first, edited, mended)
	}
}

func TestARunWithAKnownCrashIsCutShort(t *testing.T) {
	var s Shard
	for _, property := range []checker.Property{checker.Crash, checker.Liveness, checker.Bound, checker.Linearizability} {
		known := campaign.Shown{Violation: checker.Violation{Property: property, Rule: "any"}, Known: "known.toml:1"}
		s.Count(campaign.Run{Verdict: scenarios.Pass}, []campaign.Shown{known}, nil)
	}
	s.Count(campaign.Run{Verdict: scenarios.Pass}, nil, nil)
	s.Count(campaign.Run{Verdict: scenarios.Pass, Exemptions: 1 << checker.ExemptMajorityLost}, nil, nil)
	if got := s.tally.Total(); got != (store.Runs{Passed: 6, CutShort: 4}) {
		t.Errorf("runs %+v", got)
	}
}

// play makes one run of the canary in a night, as the command line does. It returns the number of replays.
func play(ctx context.Context, t *testing.T, o Options) (s *Shard, replays int) {
	t.Helper()
	c := campaign.Config{Catalogue: catalogue(t, "canary", ""), Scenarios: []string{"canary"}, Seeds: campaign.Range{First: 1, Last: 1}, Out: t.TempDir()}
	o.Build, o.Now, o.Every = o.Night, time.Unix(1e9, 0), time.Hour
	o.Hints = func(string) campaign.Hints { return campaign.Hints{Program: "simrun"} }
	s, err := Open(ctx, &c, o)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	must(t, s.Replay(func(Replayed) { replays++ }))
	_, err = campaign.Do(ctx, c)
	if must(t, err); ctx.Err() == nil {
		must(t, s.Complete())
		for _, omission := range s.Omissions() {
			t.Error(omission)
		}
		must(t, s.End(0, ""))
	}
	return s, replays
}

func TestAFindingGetsOnePage(t *testing.T) {
	dir, pages := t.TempDir(), 0
	page := func(*scenarios.Case, []byte, string) ([]byte, error) { pages++; return []byte("<html>"), nil }
	for _, night := range []string{"1", "2"} {
		s, _ := play(t.Context(), t, Options{Dir: dir, Night: night, Page: page})
		h, err := s.store.History(store.Expect{})
		must(t, err)
		if f := h.Findings[0]; pages != 1 || f.Case.Page == "" {
			t.Errorf("night %s: %d pages, case %+v", night, pages, f.Case)
		}
	}
}

func TestInterruptedReplaysGoOn(t *testing.T) {
	dir := t.TempDir()
	play(t.Context(), t, Options{Dir: dir, Night: "1"})
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	_, first := play(interrupted, t, Options{Dir: dir, Night: "2"})
	if _, second := play(t.Context(), t, Options{Dir: dir, Night: "2"}); first != 0 || second != 1 {
		t.Errorf("%d replays, and then %d; want 0 and 1", first, second)
	}
}

func TestANewNightIsTheLastOne(t *testing.T) {
	dir := t.TempDir()
	for _, night := range []string{"9", "10", "1"} { // all begin in the same second
		s, _ := play(t.Context(), t, Options{Dir: dir, Night: night})
		if last := s.store.LastNight(); last != night {
			t.Errorf("after night %s, the last night is %s", night, last)
		}
	}
}
