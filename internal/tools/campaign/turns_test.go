package campaign

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"raftsim/scenarios"
)

func TestWeightsOrderTheRuns(t *testing.T) {
	of := func(name string, weight int) scenarios.Scenario {
		return scenarios.Scenario{Name: name, Make: scenarios.MakeMixed, Weight: weight}
	}
	cat, err := scenarios.NewCatalogue(of("a", 2), of("b", 0), of("c", 6))
	if err != nil {
		t.Fatal(err)
	}
	const even = "b5 a5 c5 b6 a6 c6 b7 a7 c7"
	named := []string{"b", "a", "c"}
	open := Range{5, math.MaxUint64}
	for _, c := range []struct {
		Config
		want string
	}{
		{Config{Seeds: open, Time: time.Second}, "a5 b5 c5 b6 c6 c7 a6 b7 c8"},
		{Config{Seeds: open, Time: time.Second, Shard: Shard{2, 2}}, "a6 b6 c6 b8 c8 c10 a8 b10 c12"},
		{Config{Seeds: open, Time: time.Second, Scenarios: named}, "b5 a5 c5 b6 c6 c7 b7 a6 c8"},
		{Config{Seeds: Range{5, 7}}, "a5 b5 c5 b6 c6 c7 a6 b7 a7"},
		{Config{Seeds: Range{5, 10}, Shard: Shard{2, 2}}, "a6 b6 c6 b8 c8 c10 a8 b10 a10"},
		{Config{Seeds: open, Scenarios: named}, even},
		{Config{Seeds: Range{5, 100}, Time: time.Second, Scenarios: named}, even},
	} {
		c.Catalogue = cat
		if c.Scenarios == nil {
			c.Scenarios = cat.Names(false)
		}
		team := &team{config: c.Config, turns: c.round()}
		var runs []string
		for i := range uint64(9) {
			k, seed := team.at(i)
			runs = append(runs, fmt.Sprint(c.Scenarios[k], seed))
		}
		if got := strings.Join(runs, " "); got != c.want {
			t.Errorf("seeds %v, time %v: %s, want %s", c.Seeds, c.Time, got, c.want)
		}
	}
	if _, err := scenarios.NewCatalogue(of("a", -1)); err == nil || !strings.Contains(err.Error(), "0 to 1000") {
		t.Errorf("a negative weight: %v", err)
	}
}
