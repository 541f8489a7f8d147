// Command powerloss tests whether the write-ahead log of the built-in Raft survives every power loss:
//
//	go run ./internal/dev/powerloss [--seed N] [--operations N]
//
// It records a workload, and opens the log in each state that a power loss may leave. Package logtest says which states these
// are, and what must hold in them. The exit code is 1 if the log does not survive one.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"

	"raftsim/internal/dev/powerloss/logtest"
)

// gcPercent is high, because each state is garbage at once, and little else is in memory.
const gcPercent = 800

func main() {
	var o logtest.Options
	flag.Uint64Var(&o.Seed, "seed", 1, "the `seed` of the workload")
	flag.IntVar(&o.Operations, "operations", 200, "the `number` of operations in the workload")
	flag.Parse()
	log.SetFlags(0)
	if flag.NArg() > 0 || o.Operations < 1 {
		log.Print("powerloss: the command takes no arguments, and --operations must be at least 1")
		os.Exit(2)
	}
	debug.SetGCPercent(gcPercent)
	r, err := logtest.Enumerate(o)
	fmt.Printf("%d operations, %d power losses, %d different states of the disk, and %d more after a second loss during recovery\n",
		r.Operations, r.Points, r.States, r.Nested)
	if err != nil {
		log.Fatal("not survived: ", err)
	}
	fmt.Println("all survived")
}
