// Command naive is simrun with the Raft of this folder, which has typical mistakes. See
// docs/raft/your-own-raft.md, which also explains how to put another Raft in its place.
package main

import (
	"raftsim/cmd/simrun/cli"
	"raftsim/scenarios"
)

func main() { cli.Run(scenarios.With(newCore, can)...) }
