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

// round returns the runs that a campaign makes again and again. If only the time ends the campaign, a scenario has
// as many as its weight says. Otherwise it must run each of its seeds, so it has one. Each scenario has its first
// run before any has a second one.
func (c *Config) round() (turns []turn) {
	weights, common := make([]uint64, len(c.Scenarios)), uint64(0)
	for i, name := range c.Scenarios {
		weights[i] = scenarios.UsualWeight
		if c.Time > 0 && c.Seeds.Last == math.MaxUint64 {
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

// at returns the scenario and the seed of run i. Each scenario takes its seeds in their order.
func (t *team) at(i uint64) (scenario int, seed uint64) {
	n := uint64(len(t.turns))
	u := t.turns[i%n]
	return u.scenario, t.config.Shard.seed(t.config.Seeds, i/n*u.of+u.nth)
}
