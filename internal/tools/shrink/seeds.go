package shrink

import (
	"context"

	"raftsim/internal/cores/watch/facts"
	"raftsim/scenarios"
)

// Bounds of Smallest: so many failing runs are shrunk, the first one included, and so many more
// seeds are tried for them.
const (
	failures = 5
	tried    = 100
)

// Smallest is Do for the run of a seed, and for the next runs that fail in the same way: some runs
// shrink to a much smaller case than others. caseOf makes the case of a seed. Smallest stops early
// at a case that is easy to understand.
func Smallest(ctx context.Context, c Config, seed uint64, caseOf func(seed uint64) (*scenarios.Case, error)) (*Result, error) {
	best, err := Do(ctx, c)
	if err != nil {
		return nil, err
	}
	if system, _ := c.Catalogue.Describe(c.Case.Scenario); methodFor(&system).costly {
		return best, nil
	}
	improved := c.Improved
	c.Signature, c.Identity, c.Improved = best.Signature, best.Identity, nil
	runner := scenarios.NewRunner(c.Catalogue)
	for n, found := uint64(1), 1; n <= tried && found < failures && !best.After.easy() && ctx.Err() == nil; n++ {
		if c.Case, err = caseOf(seed + n); err != nil {
			continue
		}
		fails := func(w facts.Selection) bool {
			res, err := runner.Run(c.Case, scenarios.RunOptions{Watch: w, Until: c.Signature, NoDigest: true, Stop: stopper{ctx}})
			return err == nil && c.counting(res).Identity() == c.Identity
		}
		if !fails(facts.SelectionFor(c.Signature)) || !fails(facts.Selection{}) {
			continue
		}
		found++
		if other, err := Do(ctx, c); err == nil && other.After.compare(best.After) < 0 {
			other.Before = best.Before
			if best = other; improved != nil {
				improved(best)
			}
		}
	}
	return best, nil
}

// easy reports whether a case needs next to nothing.
func (s Size) easy() bool { return s.disturbances() <= 2 && s.Operations <= 3 }
