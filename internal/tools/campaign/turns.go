package campaign

import (
	"cmp"
	"math"
	"slices"

	"raftsim/scenarios"
)

// turn is one run of a round: a scenario, and which of its runs in the round it is.
type turn struct {
	scenario int
	nth, of  uint64
}

// round returns the runs that a campaign makes again and again. If only the time ends the campaign, or if it has all
// default scenarios, a scenario has as many as its weight says. Otherwise it has one. Each scenario has its first
// run before any has a second one.
func (c *Config) round() (turns []turn) {
	byWeight := c.Time > 0 && c.Seeds.Last == math.MaxUint64 || c.hasDefaultScenarios()
	weights, common := make([]uint64, len(c.Scenarios)), uint64(0)
	for i, name := range c.Scenarios {
		weights[i] = scenarios.UsualWeight
		if byWeight {
			if s, err := c.Catalogue.Lookup(name); err == nil { // the first run reports the error
				weights[i] = uint64(cmp.Or(s.Weight, scenarios.UsualWeight))
			}
		}
		common = gcd(common, weights[i])
	}
	for nth := range slices.Max(weights) / common {
		for i, weight := range weights {
			if nth < weight/common {
				turns = append(turns, turn{i, nth, weight / common})
			}
		}
	}
	return turns
}

func (c *Config) hasDefaultScenarios() bool {
	return c.Catalogue != nil && slices.Equal(c.Scenarios, c.Catalogue.Names(false))
}

// least returns the number of runs that begin even if the time is over. Each package of Go tests needs one.
func (c *Config) least() uint64 {
	if c.Catalogue.Traits(c.Scenarios[0]).RunsTests {
		return uint64(len(c.Scenarios))
	}
	return 1
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// runAt returns what is known about run i before it is made.
func (t *team) runAt(i uint64) Run {
	scenario, seed := t.at(i)
	name := t.config.Scenarios[scenario]
	return Run{Scenario: name, Seed: seed, Steering: t.config.SteeringOf(name, seed, t.today)}
}

// at returns the scenario and the seed of run i. Each scenario takes its seeds in their order, and loses its turns
// when it has run all of them.
func (t *team) at(i uint64) (scenario int, seed uint64) {
	seeds, _ := t.config.Shard.seeds(t.config.Seeds)
	seeds = cmp.Or(seeds, math.MaxUint64) // 0 stands for 2^64
	round := t.roundOf(i, seeds)
	left := i - t.runsBefore(round, seeds)
	for _, u := range t.turns {
		nth := round*u.of + u.nth
		if nth >= seeds {
			continue
		}
		if left == 0 {
			return u.scenario, t.config.Shard.seed(t.config.Seeds, nth)
		}
		left--
	}
	panic("campaign: a run after the last one")
}

// roundOf returns the round of run i, by a binary search. Each round has at least one run.
func (t *team) roundOf(i, seeds uint64) uint64 {
	low, high := uint64(0), i
	for low < high {
		if middle := high - (high-low)/2; t.runsBefore(middle, seeds) <= i {
			low = middle
		} else {
			high = middle - 1
		}
	}
	return low
}

// runsBefore returns the number of runs in so many rounds, if each scenario has so many seeds. It stops at the largest number.
func (t *team) runsBefore(rounds, seeds uint64) (runs uint64) {
	for _, first := range t.turns[:len(t.config.Scenarios)] {
		own := seeds
		if rounds <= seeds/first.of {
			own = rounds * first.of
		}
		runs += min(own, math.MaxUint64-runs)
	}
	return runs
}
