//go:build linux && amd64

package cluster

import (
	"context"
	"errors"
	"slices"
	"testing"

	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

func identities(res *scenarios.Result) (all []string) {
	for _, v := range res.Violations {
		all = append(all, v.Identity())
	}
	return all
}

// The judge sees its violations last, and reports the later one first. That one names the first operation, too.
func TestEarliestViolationLeads(t *testing.T) {
	r := play(t, systemOf(t, "later:assert=holds", `args = ["client"]`, `args = ["client", "judge-names-two"]`))
	want := []string{"LIN/own-judge: early", "CRASH/assertion-holds: holds", "LIN/own-judge: late"}
	if got := identities(r.Result); !slices.Equal(got, want) || r.Identity() != want[0] || r.record.Findings[0].Identity() != want[0] {
		t.Errorf("%s leads %q, want %q", r.Identity(), got, want)
	}
	play(t, systemOf(t, "later:assert=holds", `args = ["client"]`, `args = ["client", "judge-names-last"]`)).ends(t, "CRASH/assertion-holds", "")
}

// countedSystem counts its runs.
type countedSystem struct {
	*System
	runs *int
}

func (s countedSystem) NewWorld() scenarios.World { return countedWorld{s.System.NewWorld(), s.runs} }

type countedWorld struct {
	scenarios.World
	runs *int
}

func (w countedWorld) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	*w.runs++
	return w.World.Run(v, c)
}

func TestRunWithKnownViolationIsMadeOnce(t *testing.T) {
	s := countedSystem{systemOf(t, "later:assert=first"), new(int)}
	calm, known := s.Scenarios()[0], new(campaign.Known)
	calm.Protocol = s
	cat, err := scenarios.NewCatalogue(calm)
	if err = errors.Join(err, known.Ignore("CRASH/assertion-first", "the test")); err != nil {
		t.Fatal(err)
	}
	config := campaign.Config{Catalogue: cat, Scenarios: []string{"calm"}, Seeds: campaign.Range{First: 1, Last: 1}, Workers: 1, Known: known}
	if _, err := campaign.Do(t.Context(), config); err != nil || *s.runs != 1 {
		t.Errorf("%d runs: %v", *s.runs, err)
	}
}

// n1 fails one assertion after 750 ms, and another one 600 ms later. The window has 2 s.
func TestCampaignsEndRunsEarly(t *testing.T) {
	const first, second = "CRASH/assertion-first: first", "CRASH/assertion-second: second"
	cat := catalogueOf(t, systemOf(t, "later:assert=first later:wait=600ms later:assert=second"))
	for _, c := range []struct {
		known string
		set   []string
		want  []string
		early bool
	}{
		{want: []string{first}, early: true},
		{known: "CRASH/assertion-second", want: []string{first}, early: true},
		{known: "CRASH/assertion-first", want: []string{second}},
		{set: []string{"run.early_end=false"}, want: []string{first, second}},
	} {
		config := campaign.Config{Catalogue: cat, Scenarios: []string{"calm"}, Seeds: campaign.Range{First: 1, Last: 1}, Workers: 1, Set: c.set, Out: t.TempDir(), Known: new(campaign.Known)}
		if c.known != "" {
			if err := config.Known.Ignore(c.known, "the test"); err != nil {
				t.Fatal(err)
			}
		}
		s, err := campaign.Do(context.Background(), config)
		if err != nil || len(s.Kept) != 1 || s.Kept[0].Problem != nil {
			t.Fatalf("%+v: %v, %+v", c, err, s.Kept)
		}
		kept := s.Kept[0]
		if got := identities(kept.Result); !slices.Equal(got, c.want) || kept.Result.EndedEarly != c.early {
			t.Errorf("%+v: %q, ended at %v", c, got, kept.Result.Virtual)
		}
		file, err := campaign.Read(cat, kept.File)
		if err != nil {
			t.Fatal(err)
		}
		again, err := campaign.Replay(cat, file, scenarios.RunOptions{}, 0)
		if err != nil || !again.SameDigest || again.Outcome != campaign.Reproduced || again.Result.Digest != kept.Digest {
			t.Errorf("%+v: the replay gives %v, %v", c, again, err)
		}
	}
}
