package campaign

import (
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/scenarios"
)

// options returns what the runs of a scenario set. Config.Set comes last, so it wins. A campaign that waits for
// certain rules needs whole runs.
func (c *Config) options(scenario string) []string {
	if s, err := c.Catalogue.Lookup(scenario); err == nil && len(c.StopAt) == 0 {
		if system, ok := s.Protocol.(scenarios.Describer); ok && system.Describe().EndsEarly {
			return append([]string{"run.early_end=true"}, c.Set...)
		}
	}
	return c.Set
}

// endedAtKnown reports whether a known violation has ended a run, whose rest may have a new one.
func (t *team) endedAtKnown(scenario string, res *scenarios.Result) bool {
	if !res.EndedEarly {
		return false
	}
	accepted := *res
	t.config.Known.Accept(scenario, &accepted, t.today)
	return slices.Contains(accepted.Known, res.Violations[0])
}

// knownIn has the violations of a run that may be known. It goes on after one, so the campaign need not make it again.
type knownIn struct {
	team *team
	run  Run
}

// Has implements contract.ViolationSet.
func (k knownIn) Has(v checker.Violation) bool {
	t, scenario := k.team, k.run.Scenario
	mayHaveListedCause := k.run.Steering == "" && len(t.config.Known.causes(scenario, t.today)) > 0
	return mayHaveListedCause || t.endedAtKnown(scenario, &scenarios.Result{EndedEarly: true, InOrder: true, Violations: []checker.Violation{v}})
}

// CaseOfRun is Case for a run of a campaign. With its result, the case also ends where that run did. res may be nil.
func CaseOfRun(cat *scenarios.Catalogue, run Run, set []string, res *scenarios.Result) (*scenarios.Case, error) {
	c, err := Case(cat, run.Scenario, run.Seed, run.Options(set))
	if err == nil && res != nil && res.InOrder {
		c.Options.Run.EarlyEnd = res.EndedEarly
	}
	if selector := selectorOf(cat, run.Scenario); err == nil && selector != nil {
		selector.SelectTests(c, "", strings.Fields(run.Without))
	}
	return c, err
}
