package campaign

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"raftsim/internal/report/summary"
	"raftsim/scenarios"
)

// play lets one worker spend 900 seconds of a fake clock. Findings arrive with the seeds of the map, and take all the
// time that they get. It returns these times by harm.
func play(t *testing.T, run time.Duration, arrivals map[int]summary.Harm) map[summary.Harm][]time.Duration {
	s, got := share{whole: 900 * time.Second}, map[summary.Harm][]time.Duration{}
	var waiting []request
	for seed := 0; s.elapsed < s.whole; seed++ {
		s.elapsed += run
		if harm, fails := arrivals[seed]; fails {
			waiting = append(waiting, request{harm: harm, run: run, wanted: 108 * run})
			slices.SortStableFunc(waiting, func(a, b request) int { return cmp.Compare(a.harm, b.harm) })
		}
		if at, limit := s.choose(waiting); at >= 0 {
			r := waiting[at]
			took := min(limit, r.wanted)
			got[r.harm] = append(got[r.harm], took)
			s.spent += took
			s.elapsed += took
			waiting = slices.Delete(waiting, at, at+1)
		}
		if s.spent > s.whole/5 || s.spent > s.elapsed/4 {
			t.Fatalf("runs of %v: findings have taken %v of %v", run, s.spent, s.elapsed)
		}
	}
	return got
}

func TestEarlyMinorFindingsLeaveTimeForWorseOnes(t *testing.T) {
	for _, run := range []time.Duration{50 * time.Millisecond, 2 * time.Second, 7 * time.Second} {
		half := int(400 * time.Second / run)
		arrivals := map[int]summary.Harm{half: summary.WrongData, half + 1: summary.WrongData}
		for seed := range 40 {
			arrivals[seed] = summary.Exit
		}
		got, each := play(t, run, arrivals), min(108*run, time.Minute)
		if !slices.Equal(got[summary.WrongData], []time.Duration{each, each}) || len(got[summary.Exit]) == 0 {
			t.Errorf("runs of %v: the findings got %v", run, got)
		}
	}
}

func TestWorstHarmIsFirstWithItsShortestRun(t *testing.T) {
	const exit, loss = "CRASH/panic", "LIN/not-linearizable"
	for limit, want := range map[time.Duration]uint64{0: 0, time.Hour: 20} {
		c := newCollector(t.Context(), &team{cores: 1, begun: time.Now(), config: Config{Time: limit, costly: map[string]bool{"": true}}})
		for i, identity := range []string{exit, loss} {
			f := Finding{Run: Run{Identity: identity}}
			c.kinds[identity], c.summary.Findings = i, append(c.summary.Findings, f)
			c.large = append(c.large, Kept{Finding: f, Unconfirmed: true, Result: &scenarios.Result{Steps: 50}})
			for _, steps := range []uint64{50, 20, 30} {
				c.noteCost(found{Finding: f, result: &scenarios.Result{Steps: steps}})
			}
		}
		k, steps := c.searchAt(c.nextSearch()), uint64(0)
		if k.cheaper != nil {
			steps = k.cheaper.result.Steps
		}
		if k.Identity != loss || steps != want {
			t.Errorf("time %v: %s is first, with a run of %d steps", limit, k.Identity, steps)
		}
	}
}

func TestAFindingWithoutAnySearchIsFirst(t *testing.T) {
	c := newCollector(t.Context(), &team{cores: 1, begun: time.Now(), config: Config{Time: time.Hour, costly: map[string]bool{"": true}}})
	for identity, stage := range map[string]searchStage{"LIN/a": finished, "LIN/b": begun, "CRASH/panic": notBegun} {
		c.large = append(c.large, Kept{Finding: Finding{Run: Run{Identity: identity}}, stage: stage})
	}
	c.nextSearch()
	if c.large[0].stage != notBegun || c.large[1].stage != begun {
		t.Errorf("first %s, then %s", c.large[0].Identity, c.large[1].Identity)
	}
	early := share{whole: time.Hour, spent: time.Hour / shareParts / minorParts}
	if limit := early.limit(c.requestFor(c.large[1])); limit > 0 {
		t.Errorf("a second search gets %v of the time that is held back", limit)
	}
}
