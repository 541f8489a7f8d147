package scenarios

import (
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

// RunObserver hears of each run of a catalogue. It must be safe for concurrent use.
type RunObserver interface {
	// BeginRun is called before a run.
	BeginRun()
	// BeginRemarkRun is called before the further run that a remark needs, see RunOptions.NoRemarks. If it returns
	// false, that run and its remark are left out.
	BeginRemarkRun() bool
}

// halter is a RunObserver that can stop runs. Beside gets RunOptions.Stop, and returns its replacement.
type halter interface{ Beside(sim.Stopper) sim.Stopper }

// shaper is a RunObserver that changes the configuration of each run, and its outcome.
type shaper interface {
	Configure(*contract.Config)
	Conclude(*contract.Outcome)
}

// timer is a RunObserver that measures what runs and their trials cost.
type timer interface{ Start() contract.Stopwatch }

// Observed returns a catalogue with the same scenarios, whose runs have o as their only observer.
func (c *Catalogue) Observed(o RunObserver) *Catalogue {
	observed := *c
	observed.observer = o
	return &observed
}

// Supervisor gets the result so far of a failing run of real servers, before the further runs that look for its cause. It must
// be safe for concurrent use.
type Supervisor func(*Case, *Result) contract.Trials

// Supervised returns a catalogue with the same scenarios, whose runs have s as their only supervisor.
func (c *Catalogue) Supervised(s Supervisor) *Catalogue {
	supervised := *c
	supervised.supervisor = s
	return &supervised
}
