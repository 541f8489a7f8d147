package main

import (
	"math/rand/v2"
	"time"
)

var (
	started = time.Now()
	heads   = rand.IntN(2) == 0
)

// showOneOfTwoBugs makes a request meet one of two bugs with the same identity. The seed decides which.
func showOneOfTwoBugs() {
	switch late := time.Since(started) > 500*time.Millisecond; {
	case late && has("two-panics") && heads:
		compact()
	case late && has("two-panics"):
		restore()
	case late && has("two-standstills") && heads:
		sendToNothing()
	case late && has("two-standstills"):
		waitForNothing()
	}
}

func compact() { readEntry() }

func restore() { readEntry() }

func readEntry() { checkIndex() }

func checkIndex() { panic("the index is out of range") }

func sendToNothing() { make(chan bool) <- true }

func waitForNothing() { <-make(chan bool) }
