//go:build !js

// Command simrun runs Go servers and Raft cores in virtual time, disturbs them, judges them, and writes each
// failure to a file that replays it.
package main

import (
	"os"

	"raftsim/internal/cli/enginecmd"
)

func main() { os.Exit(enginecmd.Main(os.Args[1:], os.Stdout, os.Stderr)) }
