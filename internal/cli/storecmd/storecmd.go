// Package storecmd has the commands for the store of a campaign: report, merge and prune.
package storecmd

import (
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/target"
)

// app is the state of one command.
type app struct {
	*console.Console
	*target.Target
}
