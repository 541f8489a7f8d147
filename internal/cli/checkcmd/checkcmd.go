// Package checkcmd has the command check, for histories that other programs have recorded.
package checkcmd

import "raftsim/internal/cli/console"

// app is the state of one command.
type app struct{ *console.Console }
