package scenarios

// Traits is the part of a [Description] that says how campaigns and replays treat the runs of a system.
type Traits struct {
	// RunsTests says that each scenario is a package of Go tests, without servers or clients. A campaign then runs each
	// scenario at least once, and a replay passes only if the tests of its finding have passed.
	RunsTests bool
	// ReadsEnvironment says that the runs get values which no seed file has.
	ReadsEnvironment bool
	// ExplainsHangs says that a run which is stopped for taking too long reports where it was. The caller waits for that.
	ExplainsHangs bool
	// NeedsMostFaults says that a seed file written by hand passes only if nine in ten of its faults take effect.
	// Otherwise one fault is enough.
	NeedsMostFaults bool
}

// Traits returns the traits of a scenario, at less cost than Describe. An unknown scenario has the zero value.
func (c *Catalogue) Traits(scenario string) Traits {
	s, err := c.Lookup(scenario)
	if err != nil {
		return Traits{}
	}
	return stated(s.protocol()).Traits
}

// Traits is [Catalogue.Traits] for the catalogue of the runner.
func (r *Runner) Traits(scenario string) Traits { return r.catalogue.Traits(scenario) }
