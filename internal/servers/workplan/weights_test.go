package workplan

import (
	"slices"
	"testing"
	"time"
)

func TestNarrowedRunsHaveExactlyTheirOperations(t *testing.T) {
	p := planOf(t, operated())
	if err := p.Narrow([]string{"move", "delete"}); err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(50) {
		var drawn []Verb
		for at, weight := range p.DrawWeights(seed, false) {
			if weight > 0 {
				drawn = append(drawn, p.Verbs[at])
			}
		}
		if got := verbNames(drawn); got != "cas, delete, move, put" {
			t.Fatalf("seed %d has %s", seed, got)
		}
	}
}

func TestNarrowingLeavesOutOptionalOperations(t *testing.T) {
	operations := map[string]int{"get": 1, "put": 1, Scan: 1, PutBoth: 1, GetPut: 1, Watch: 1, Next: 1}
	p := planOf(t, Settings{Model: "kv", Positions: OfStore, Operations: operations, Always: []string{Scan}})
	if err := p.Narrow([]string{GetPut}); err != nil {
		t.Fatal(err)
	}
	drawn := slices.DeleteFunc(slices.Clone(p.Verbs), func(v Verb) bool { return v.Weight == 0 })
	if got := verbNames(drawn); got != "get-put, put, scan" {
		t.Errorf("the runs have %s", got)
	}
}

func TestWideSeedsFeedLightOperations(t *testing.T) {
	p := planOf(t, Settings{Model: "kv", Operations: map[string]int{"get": 100, "put": 100, "delete": 1}})
	for seed := range uint64(50) {
		if weights := p.DrawWeights(seed, true); slices.Max(weights) > 4 {
			t.Errorf("seed %d: %s", seed, p.DrawnWeights(seed, true))
		}
	}
}

// operated has an operator as c2.
func operated() Settings {
	return Settings{Model: "kv", Always: []string{"cas"}, Clients: []ClientSettings{
		{Count: 1}, {Count: 1, Operations: []string{"move"}, Final: []string{"settle"}, Pause: time.Second},
	}}
}

func planOf(t *testing.T, s Settings) *Plan {
	t.Helper()
	p, err := s.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return p
}
