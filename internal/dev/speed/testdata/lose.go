package main

import (
	"flag"
	"os"
	"path/filepath"
	"time"
)

var loseAfter = flag.Duration("lose-after", 0, "keep deleting all keys after this time; 0 for never")

// init plants a bug in the server of init cluster. It shows only at the end of a run of any length.
func init() {
	began := time.Now()
	go func() {
		for range time.Tick(50 * time.Millisecond) {
			if *loseAfter > 0 && time.Since(began) > *loseAfter {
				keys, _ := filepath.Glob("k*")
				for _, key := range keys {
					os.Remove(key)
				}
			}
		}
	}()
}
