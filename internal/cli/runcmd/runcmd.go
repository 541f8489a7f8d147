// Package runcmd has the commands that run one case: run, replay, shrink, bisect and likelihood.
package runcmd

import (
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/target"
	"raftsim/sim"
)

// app is the state of one command.
type app struct {
	*console.Console
	*target.Target
	several bool              // seed files are replayed
	broken  map[string]uint64 // by rule: how many of them break it
	stopped sim.Stopper       // of the command that has called this one; may be nil
}
