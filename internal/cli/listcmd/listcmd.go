// Package listcmd has the command list.
package listcmd

import (
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/target"
)

// app is the state of one command.
type app struct {
	*console.Console
	*target.Target
}
