package campaign

import (
	"sync/atomic"

	"raftsim/internal/run/further"
	"raftsim/scenarios"
)

// Purpose says why a campaign makes a run.
type Purpose uint8

// These are all purposes.
const (
	ForSeeds Purpose = iota
	ForChecks
	ForConfirming
	ForExt4 // and the other further runs for remarks: without bulk writes, and without time jumps
	ForPinning
	ForSimilar // with the short runs that measure when their cluster forms
	ForShrinking
	ForStore
	purposes
)

func (p Purpose) String() string {
	return [purposes]string{
		ForSeeds: "new seeds", ForChecks: "checks of the setup", ForConfirming: "confirming", ForExt4: "changed cases",
		ForPinning: "pinning", ForSimilar: "similar runs", ForShrinking: "shrinking", ForStore: "store",
	}[p]
}

// RunCounts has a number of runs for each Purpose.
type RunCounts [purposes]uint64

// runCounter counts the runs of a campaign of real servers.
type runCounter [purposes]atomic.Uint64

func (c *runCounter) counts() (all RunCounts) {
	if c != nil {
		for p := range all {
			all[p] = c[p].Load()
		}
	}
	return all
}

// observer is the scenarios.RunObserver of one purpose.
type observer struct {
	further.Halt
	onRun      func() // may be nil
	counter    *runCounter
	purpose    Purpose
	hasRemarks bool
}

func (o observer) BeginRun() {
	o.counter[o.purpose].Add(1)
	if o.onRun != nil {
		o.onRun()
	}
}

func (o observer) BeginRemarkRun() bool {
	if o.hasRemarks {
		o.counter[ForExt4].Add(1)
	}
	return o.hasRemarks
}

// catalogueFor returns the catalogue for the runs of a purpose. Only the run that confirms a finding is repeated with changes,
// unless a known entry may depend on that result.
func (c *Config) catalogueFor(p Purpose) *scenarios.Catalogue {
	if c.counter == nil {
		return c.Catalogue
	}
	meetsKnown := p == ForSeeds || p == ForShrinking || p == ForStore
	hasRemarks := p == ForConfirming || meetsKnown && c.Known.readsDetails()
	return c.Catalogue.Observed(observer{Halt: c.halt, onRun: c.onRun, counter: c.counter, purpose: p, hasRemarks: hasRemarks})
}

// WithoutRemarks returns a catalogue whose runs are like those with scenarios.RunOptions.NoRemarks.
func WithoutRemarks(cat *scenarios.Catalogue) *scenarios.Catalogue {
	return cat.Observed(observer{counter: new(runCounter)})
}

// runningJournal is a Journal that makes runs.
type runningJournal interface {
	// UseCatalogue gets the catalogue for these runs, before any other call.
	UseCatalogue(*scenarios.Catalogue)
}
