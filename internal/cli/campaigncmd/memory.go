package campaigncmd

import (
	"os"
	"runtime"
	"runtime/debug"
)

const (
	// ballastBytes is the size of a block that a campaign allocates and never touches. Most runs keep only a few megabytes, so
	// the garbage collector would start every few runs.
	ballastBytes = 32 << 20
	// gcPercent is for the other runs: the disks of real servers can have hundreds of megabytes, and Go's default would double them.
	gcPercent = 50
)

// tuneCollector sets up the garbage collector for a campaign. The variable GOGC overrules gcPercent.
func tuneCollector() (undo func()) {
	if os.Getenv("GOGC") != "" {
		ballast := make([]byte, ballastBytes)
		return func() { runtime.KeepAlive(ballast) }
	}
	ballast := make([]byte, 100/gcPercent*ballastBytes) // so that small runs have as much room between two collections
	before := debug.SetGCPercent(gcPercent)
	return func() {
		debug.SetGCPercent(before)
		runtime.KeepAlive(ballast)
	}
}
