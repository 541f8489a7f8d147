// Package judge checks the history of the clients of real servers, and names each wrong response by its harm. It drives no client.
//
// [Keys] checks single keys. [Queue], [Transactions], [Leases], [Positions] and [Watches] follow in this order. Each adds to one [Verdict],
// and leaves out what the earlier violations explain.
package judge

import (
	"cmp"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Config describes the run of a history.
type Config struct {
	Run      *stage.Run
	File     string // the name of the cluster.toml, for messages
	Keys     int
	Budget   uint64        // steps of the search for a legal order; 0 is recorded.DefaultSteps
	Recovery time.Duration // the time that the last phase may take
	Control  bool          // the run is a self-check

	Faults func() uint64                // returns the number of faults so far
	Gone   func(server sim.ProcID) bool // reports whether a server owes no answers
	// These may be nil.
	HasWrongClock func() bool      // reports whether a fault has stopped or changed a clock
	Repeat        func(*Diversion) // makes the run again, after it has ended
}

// Keys checks each key against the built-in model. The other checkers of this package build on it.
type Keys struct {
	*history.Log
	config        Config
	unchecked     string   // why a response could not be checked
	undecidedKeys []string // whose search for a legal order gave up during the run
	rereadAt      sim.Time // see ReadsAgainAt
}

// NewKeys returns the checker of a log. It sees the operations that the log gets later, too.
func NewKeys(log *history.Log, c Config) *Keys { return &Keys{Log: log, config: c} }

// with returns a copy for another view of the run.
func (run *Keys) with(log *history.Log) *Keys {
	other := *run
	other.Log = log
	return &other
}

// Doubt says why a response could not be checked. The run keeps the first reason.
func (run *Keys) Doubt(why string) { run.unchecked = cmp.Or(run.unchecked, why) }

// WhyUnchecked returns that reason, or "".
func (run *Keys) WhyUnchecked() string { return run.unchecked }

// ReadsAgainAt says that the clients repeat their final reads from a time on, so the earlier ones prove no loss.
func (run *Keys) ReadsAgainAt(at sim.Time) { run.rereadAt = at }

// Verdict is what the checks have found in a history so far.
type Verdict struct {
	workload.Judgement
	wrongKeys []string // whose operations have no legal order
}

func (run *Keys) budget() uint64 { return cmp.Or(run.config.Budget, recorded.DefaultSteps) }

// withNew adds the violations whose identities a list lacks.
func withNew(all []checker.Violation, more ...checker.Violation) []checker.Violation {
	for _, v := range more {
		if !slices.ContainsFunc(all, func(other checker.Violation) bool { return other.Identity() == v.Identity() }) {
			all = append(all, v)
		}
	}
	return all
}
