package campaign

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/scenarios"
)

// Broken counts the runs that broke a rule. A run has only one signature but may have broken
// several rules. All of them are counted here.
type Broken struct {
	Signature string
	Runs      uint64 // number of runs that broke it
	FirstRun  uint64 // number of the first of these runs in the campaign, from 1
	Scenario  string // of that run
	Seed      uint64
}

// note adds the broken rules of the last run to the summary. It ends the campaign if one of them is
// in Config.StopAt.
func (c *collector) note(run Run, res *scenarios.Result) {
	s := c.summary
	for i, v := range res.Violations {
		signature := v.Signature()
		if slices.ContainsFunc(res.Violations[:i], func(o checker.Violation) bool { return o.Signature() == signature }) {
			continue
		}
		at := slices.IndexFunc(s.Broken, func(b Broken) bool { return b.Signature == signature })
		if at < 0 {
			at = len(s.Broken)
			s.Broken = append(s.Broken, Broken{Signature: signature, FirstRun: s.Runs, Scenario: run.Scenario, Seed: run.Seed})
		}
		s.Broken[at].Runs++
		if stopsAt(c.team.config.StopAt, signature) {
			s.Stopped = true
			c.team.stop.Store(true)
			c.team.stopped.Store(true)
		}
	}
}

// endsAtOnce reports whether Config.StopAt has ended a campaign without shrinking. It then begins no more work on the
// findings of a scenario of real servers.
func (t *team) endsAtOnce(scenario string) bool {
	shrinks := t.config.Shrink > 0 || t.config.ShrinkRuns > 0
	return t.stopped.Load() && !shrinks && t.config.costly[scenario]
}

// stopsAt reports whether one of the properties and rules of Config.StopAt covers a signature.
func stopsAt(rules []string, signature string) bool {
	return slices.Contains(rules, "violation") || slices.ContainsFunc(rules, func(name string) bool { return names.IsAbout(checker.CurrentSignature(name), signature) })
}

// StoppedBy returns the rule that has ended a campaign with this Config.StopAt, or nil. Another rule may name that run.
func (s *Summary) StoppedBy(stopAt []string) *Broken {
	if at := slices.IndexFunc(s.Broken, func(b Broken) bool { return stopsAt(stopAt, b.Signature) }); s.Stopped && at >= 0 {
		return &s.Broken[at]
	}
	return nil
}
