package night

import (
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// BenchmarkStore measures all that a store adds to a campaign without findings: its start, one run, and one
// checkpoint with all built-in scenarios. A campaign that resumes after its last run
// saves two checkpoints, and makes no run.
func BenchmarkStore(b *testing.B) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(b, err)
	c := campaign.Config{Catalogue: cat, Scenarios: cat.Names(false), Seeds: campaign.Range{First: 1, Last: 1}, Workers: 1}
	open := func() *Shard {
		s, err := Open(b.Context(), &c, Options{Dir: b.TempDir(), Now: time.Unix(1e9, 0), Every: time.Hour})
		must(b, err)
		b.Cleanup(func() { s.Close() })
		return s
	}
	b.Run("start", func(b *testing.B) {
		for b.Loop() {
			open()
		}
	})
	s := open()
	_, err = campaign.Do(b.Context(), c)
	must(b, err)
	b.Run("run", func(b *testing.B) {
		for b.Loop() {
			s.Count(campaign.Run{Scenario: "calm"}, nil, nil)
		}
	})
	s.state, err = unpack(s.last.State)
	must(b, err)
	b.Run("two checkpoints", func(b *testing.B) {
		for b.Loop() {
			_, err := campaign.Do(b.Context(), c)
			must(b, err)
		}
	})
}
