// Package builtincmd has the command measure, which only runs the built-in protocols.
package builtincmd

import "raftsim/internal/cli/console"

// app is the state of one command.
type app struct{ *console.Console }
