// Package builtincmd has the commands that only test the built-in protocols: mutants, powerloss and measure.
package builtincmd

import "raftsim/internal/cli/console"

// app is the state of one command.
type app struct{ *console.Console }
