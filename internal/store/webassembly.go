package store

// A store of a WebAssembly program can get nights of real servers, or of the built-in Raft. Their scenarios have the same
// names, but their runs say nothing about that program.

import (
	"slices"

	"raftsim/internal/past/webassembly"
)

// lacksWebAssembly is the entry of Finding.Lacking for such nights.
const lacksWebAssembly = "the WebAssembly program, which raftsim no longer runs"

// RanWebAssembly reports whether the runs of a plan were those of a WebAssembly program.
func (p *PlanResult) RanWebAssembly() bool { return webassembly.HasCounted(p.Tally.Counters) }

// markWebAssembly sets Case.IsOfWebAssembly.
func (c *contents) markWebAssembly() {
	for i := range c.cases {
		k := &c.cases[i]
		k.IsOfWebAssembly = slices.ContainsFunc(c.plans, func(p *planFiles) bool { return p.Build == k.Build && p.RanWebAssembly() })
	}
}

// noteEngine takes a night that has shown the finding. Once another system has shown it, the runs of that system count.
func (t *track) noteEngine(c *contents, sights []sight) {
	for _, p := range c.plans {
		hasShown := slices.ContainsFunc(sights, func(s sight) bool { return s.build == p.Build })
		if hasShown && len(p.Tally.Counters) > 0 {
			t.IsOfWebAssembly = p.RanWebAssembly()
		}
	}
}
