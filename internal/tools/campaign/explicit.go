package campaign

import (
	"time"

	"raftsim/scenarios"
)

// Explicit runs c and returns its case with all disturbances as overrides over a calm base, and the
// recorded result. In this case an operation is deleted by deleting its override
// (scenarios.Case.ListedOperations). Explicit checks that both cases have the same run. If not, it
// returns a *DivergedError.
func Explicit(cat *scenarios.Catalogue, c *scenarios.Case, hang time.Duration) (*scenarios.Case, *scenarios.Result, error) {
	recorded, err := Guarded(cat, c, scenarios.RunOptions{Record: true, RecordCalm: true, CheckOnce: true}, hang)
	if err != nil {
		return nil, nil, err
	}
	explicit := cat.ExplicitOperations(c, recorded.Recorded)
	again, err := Record(cat, explicit, hang)
	if err != nil {
		return nil, nil, err
	}
	return explicit, again, compare(cat, [2]*scenarios.Case{c, explicit}, recorded, again, hang)
}
