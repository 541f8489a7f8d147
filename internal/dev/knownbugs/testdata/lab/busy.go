package main

import (
	"flag"
	"sync"
	"time"
)

func init() {
	flag.BoolFunc("busy", "take a lock so often that most turns of the process end there", func(string) error {
		go keepBusy()
		return nil
	})
}

func keepBusy() {
	const pause, locks = 3 * time.Millisecond, 45_000
	var mu sync.Mutex
	for range time.Tick(pause) {
		for range locks {
			mu.Lock()
			mu.Unlock()
		}
	}
}
