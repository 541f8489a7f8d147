package store

import (
	"math"
	"testing"
)

func TestAKnownFindingThatGrowsIsNews(t *testing.T) {
	const symptom, cause = "LIN/not-linearizable: get saw an old value", "DUR/missing-sync: the write in main.put"
	accepted := func(c *Checkpoint) { c.Plan.Known[0].Rate = Fraction{Num: 56, Den: 60} }
	withCallers := func(c *Checkpoint) { c.Plan.Known[0].Callers = "5c1f0e" }
	unlisted := func(hits uint64) change {
		return func(c *Checkpoint) {
			c.Plan.Known = nil
			if hits > 0 {
				c.show(symptom, "calm", hits, "")
			}
		}
	}
	withSteeredRuns := func(c *Checkpoint) {
		c.Tally.Scenarios["calm"], c.Tally.Steered = Runs{Passed: 600}, map[string]Runs{Pair("calm", cause): {Passed: 540}}
	}
	type night struct {
		hits   uint64
		change change
	}
	for name, c := range map[string]struct {
		identity string
		nights   []night
		grows    bool
	}{
		"a new frequent bug":        {symptom, []night{{hits: 4}, {hits: 56}}, true},
		"the night after it":        {symptom, []night{{hits: 4}, {hits: 56}, {hits: 55}}, true},
		"after nights without it":   {symptom, []night{{hits: 1}, {}, {hits: 30}}, true},
		"listed, but never seen":    {symptom, []night{{}, {hits: 30}}, true},
		"listed with its bug":       {symptom, []night{{change: unlisted(0)}, {hits: 30}}, false},
		"listed after a red night":  {symptom, []night{{change: unlisted(0)}, {change: unlisted(30)}, {hits: 30}}, false},
		"listed with a second bug":  {symptom, []night{{change: unlisted(4)}, {hits: 56}}, true},
		"a slow rise":               {symptom, []night{{hits: 4}, {hits: 8}, {hits: 15}, {hits: 29}}, true},
		"after a partial fix":       {symptom, []night{{hits: 50}, {hits: 50}, {hits: 4}, {hits: 56}}, true},
		"in a core":                 {symptom, []night{{4, programs("")}, {56, programs("")}}, true},
		"with another test":         {symptom, []night{{hits: 4}, {56, func(c *Checkpoint) { c.Plan.Checks = map[string]Checks{"calm": {"TestB": "1"}} }}}, true},
		"chance":                    {symptom, []night{{hits: 4}, {hits: 12}}, false},
		"an accepted rate":          {symptom, []night{{hits: 4}, {hits: 56}, {hits: 55, change: accepted}}, false},
		"the same programs":         {symptom, []night{{4, programs("a")}, {56, programs("a")}}, false},
		"an upgrade of raftsim":     {symptom, []night{{hits: 4}, {56, func(c *Checkpoint) { c.Tally.Simulator = "v2" }}}, false},
		"other options":             {symptom, []night{{hits: 4}, {56, func(c *Checkpoint) { c.Plan.Set = []string{"a=b"} }}}, false},
		"more faults":               {symptom, []night{{hits: 4}, {56, func(c *Checkpoint) { c.Plan.Scopes = map[string]Scope{"calm": {"fault kill": 1}} }}}, false},
		"the fix of a known crash":  {symptom, []night{{4, cut(55)}, {hits: 50}}, false},
		"beside steered runs":       {cause, []night{{hits: 4}, {40, withSteeredRuns}}, true},
		"after steered runs":        {cause, []night{{30, withSteeredRuns}, {hits: 30}}, false},
		"a second path of one call": {cause, []night{{4, withCallers}, {56, withCallers}}, true},
	} {
		s := newStore(t)
		for i, n := range c.nights {
			point := checkpoint(i+1, 1, 1, 60)
			point.Plan.Known = []Entry{{Place: "known.toml:1", Finding: c.identity, Version: 2}}
			point.Plan.Build.Programs, point.Tally.Simulator = point.Plan.Build.Hash, "v1"
			if n.hits > 0 {
				point.show(c.identity, "calm", n.hits, "known.toml:1")
			}
			if n.change != nil {
				n.change(point)
			}
			must(t, s.Save(point))
		}
		if v := history(t, s).Verdict(); (v.Code == codeFinding) != c.grows {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

// The sum is over all results of two builds with the same rate.
func TestFalseAlarmsOfGrowthAreRare(t *testing.T) {
	const earlier, later = 200, 60
	binomial := func(n, k uint64, p float64) float64 {
		all, _ := math.Lgamma(float64(n + 1))
		taken, _ := math.Lgamma(float64(k + 1))
		left, _ := math.Lgamma(float64(n - k + 1))
		return math.Exp(all - taken - left + float64(k)*math.Log(p) + float64(n-k)*math.Log(1-p))
	}
	for _, rate := range []float64{0.005, 0.05, 0.2, 0.4} {
		alarms := 0.0
		for before := range uint64(earlier + 1) {
			for now := range uint64(later + 1) {
				if hasGrown(Fraction{Num: before, Den: earlier}, Fraction{Num: now, Den: later}) {
					alarms += binomial(earlier, before, rate) * binomial(later, now, rate)
				}
			}
		}
		if alarms == 0 || comparisons*alarms > falseAlarms {
			t.Errorf("rate %v: false alarms have the probability %v", rate, alarms)
		}
	}
}
