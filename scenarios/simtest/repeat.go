package simtest

import (
	"fmt"
	"strings"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// repeater is a protocol with code that is not Go, as in package campaign.
type repeater interface {
	NeedsRepeat(*scenarios.Result) bool
	Repeated(*scenarios.Result)
}

// checkRepeat runs a case again if its build needs that. It returns an error if the runs differ.
func checkRepeat(cat *scenarios.Catalogue, c *scenarios.Case, res *scenarios.Result, l limit) error {
	s, err := cat.Lookup(c.Scenario)
	if err != nil {
		return err
	}
	system, ok := s.Protocol.(repeater)
	if !ok || !system.NeedsRepeat(res) {
		return nil
	}
	_, diverged, err := campaign.Confirm(cat, c, res, l.next())
	if diverged != nil {
		return fmt.Errorf("%w\n  %s", diverged, strings.Join(diverged.Explain(), "\n  "))
	}
	if err == nil {
		system.Repeated(res)
	}
	return err
}
