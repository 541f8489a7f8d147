// Command spins waits for other goroutines in loops over atomic values.
package main

import (
	"fmt"
	"os"
	"sync/atomic"
	"time"
)

func main() {
	var ready, locked atomic.Bool
	go ready.Store(true)
	for !ready.Load() {
	}
	locked.Store(true)
	time.AfterFunc(5*time.Millisecond, func() { locked.Store(false) })
	for !locked.CompareAndSwap(false, true) {
	}
	fmt.Println("both loops have ended")
	if len(os.Args) > 1 {
		for ready.Load() {
		}
	}
}
