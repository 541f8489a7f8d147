package campaign

// Code that is not Go can ask the real processor, so its runs may not repeat. A campaign checks that once for each build.

import (
	"context"
	"errors"

	"raftsim/scenarios"
	"raftsim/sim"
)

// repeater is a protocol whose programs can have such code.
type repeater interface {
	// NeedsRepeat reports whether the build still needs the check for runs like this one.
	NeedsRepeat(*scenarios.Result) bool
	// Repeated records that the build has passed the check.
	Repeated(*scenarios.Result)
}

// kindOfRun names the runs of which a campaign repeats at most one.
type kindOfRun struct {
	scenario  string
	hadFaults bool
}

const causeInC = "code that is not Go asks the real processor, as RDRAND does, or reads memory that it has not initialized"

// checkRepeat runs the case of a result again, if its scenario needs that. It returns an error if the runs differ.
func (t *team) checkRepeat(ctx context.Context, r result) *RunError {
	k, seed := t.at(r.index)
	name := t.config.Scenarios[k]
	system := t.repeaters[k]
	cannotRepeat := system == nil || r.result == nil || r.isPreview
	if cannotRepeat || t.confirms(name, r.result) || !system.NeedsRepeat(r.result) {
		return nil
	}
	if _, isTaken := t.repeating.LoadOrStore(kindOfRun{name, r.result.Evidence.HadFaults()}, true); isTaken {
		return nil
	}
	switch err := t.repeat(ctx, t.runAt(r.index), r.result); {
	case err == nil:
		system.Repeated(r.result)
	case errors.As(err, new(*sim.StoppedError)):
	default:
		return &RunError{Scenario: name, Seed: seed, Err: err}
	}
	return nil
}

// repeatersOf returns the repeater of each scenario, or nil for one without.
func repeatersOf(c *Config) []repeater {
	all := make([]repeater, len(c.Scenarios))
	for i, name := range c.Scenarios {
		if s, err := c.Catalogue.Lookup(name); err == nil {
			all[i], _ = s.Protocol.(repeater)
		}
	}
	return all
}

// confirms reports whether the keeper repeats a run with the finding of this one anyway.
func (t *team) confirms(scenario string, res *scenarios.Result) bool {
	if t.config.isShared(scenario) {
		return false
	}
	return res.Verdict == scenarios.Violation && t.config.Out != "" && len(t.config.Known.Entries()) == 0
}

func (t *team) repeat(ctx context.Context, run Run, first *scenarios.Result) error {
	cat, hang := t.config.catalogueFor(ForChecks), t.config.Hang
	c, err := Case(cat, run.Scenario, run.Seed, run.Options(t.config.options(run.Scenario)))
	if err != nil {
		return err
	}
	options := scenarios.RunOptions{Stop: untilDone{ctx}, NoCauses: true}
	if len(first.Violations) > 0 { // known violations have decided when that run ended
		if first, err = Guarded(cat, c, options, hang); err != nil {
			return err
		}
	}
	second, err := Guarded(cat, c, options, hang)
	if err != nil || same(first, second) {
		return err
	}
	difference := Diverged(cat, c, first, second, hang)
	difference.Cause = causeInC
	return difference
}
