package scenarios

import (
	"raftsim/internal/run/seedflags"
	"raftsim/sim"
	"slices"
	"time"
)

// Case is everything that a run depends on, besides the code.
type Case struct {
	Scenario  string
	Seed      uint64 // the case was made from this seed; the random faults use Base.Seed
	Options   Options
	Base      Base
	Masks     []sim.Mask
	Overrides []sim.Disturbance
	// ListedOperations: until the final phase of the run, clients do only the operations that
	// Overrides names. Without it, an operation that is not named is drawn from the base, so a
	// deleted line is replaced by another operation.
	ListedOperations bool
}

// Base is the default for everything that no override sets: a calm world, or the random faults of a
// seed.
type Base struct {
	Noisy bool
	Seed  uint64
}

// Explicit returns c with all disturbances of its recorded run as overrides over a calm base. Its
// run has the same digest. To be able to delete operations, use ExplicitOperations.
func (c *Case) Explicit(recorded []sim.Disturbance) *Case {
	e := *c
	e.Base = Base{}
	e.Masks = nil
	e.Overrides = append([]sim.Disturbance(nil), recorded...)
	sim.SortDisturbances(e.Overrides)
	if c.Options.hasRealServers() {
		e.settleWindow()
	}
	return &e
}

// settleWindow adds the time that the window of a recorded run has waited for its cluster to the window.
func (c *Case) settleWindow() {
	at := slices.IndexFunc(c.Overrides, func(d sim.Disturbance) bool { return d.Key.Purpose() == seedflags.PurposeWindowWaited })
	if at < 0 {
		return
	}
	waited := time.Duration(c.Overrides[at].Value.For)
	c.Options.Run.Window += waited
	if c.Options.Faults.Window > 0 {
		c.Options.Faults.Window += waited
	}
	c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool {
		return d.Key.Purpose() == seedflags.PurposeWindowWaited || d.Key.Purpose() == seedflags.PurposeWindowWaits
	})
}

// ExplicitOperations is Explicit with ListedOperations, so that an operation is deleted by deleting
// its override. recorded must come from a run with RunOptions.RecordCalm. If the scenario's clients
// do not support listed operations, it is the same as Explicit.
func (cat *Catalogue) ExplicitOperations(c *Case, recorded []sim.Disturbance) *Case {
	e := c.Explicit(recorded)
	s, err := cat.Lookup(c.Scenario)
	e.ListedOperations = err == nil && s.listsOperations()
	return e
}
