// Package showcmd has the commands that show the record of a run: explain, view and export.
package showcmd

import (
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/target"
)

// app is the state of one command.
type app struct {
	*console.Console
	*target.Target
}
