package simtest

import (
	"context"
	"sync/atomic"

	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// earlyResult has the result of a failing run before its experiments, which a time limit may end.
type earlyResult struct {
	atomic.Pointer[scenarios.Result]
}

// watching returns a catalogue whose runs store that result.
func (e *earlyResult) watching(cat *scenarios.Catalogue) *scenarios.Catalogue {
	return cat.Supervised(func(c *scenarios.Case, res *scenarios.Result) contract.Trials {
		e.Store(res)
		return new(further.Owner).Begin(context.Background(), c.Scenario, further.All)
	})
}

// lines returns a line for each violation.
func (e *earlyResult) lines() (text string) {
	if res := e.Load(); res != nil {
		for _, v := range res.Violations {
			text += campaign.ViolationLine(v) + "\n"
		}
	}
	return text
}
