package main

import (
	"fmt"
	"os"
	"sync"
	"time"

	"raftsim/scenarios/hosted/guest"
)

// bug is empty for the correct program. TestModes plants each one beside an exemption.
var bug = os.Getenv("BUG")

// startBugs has the bugs that strike at a time after the start.
func startBugs(s *server) {
	switch {
	case bug == "second-leader" && guest.ID() == 1:
		s.load()
		guest.Serve(s.handle)
	case bug == "never-starts":
		time.Sleep(time.Hour)
	case bug == "stands-still":
		time.AfterFunc(time.Second, s.mutex.Lock)
	case bug == "other-server-exits" && guest.ID() == 1:
		time.AfterFunc(500*time.Millisecond, func() { check(fmt.Errorf("n3 has no space left on device")) })
	case bug == "leader-exits" && guest.ID() == guest.Servers():
		time.AfterFunc(2500*time.Millisecond, func() { check(os.ErrDeadlineExceeded) })
	case bug == "refuses-its-log":
		if text, _ := os.ReadFile("/log"); len(text) > 0 {
			check(fmt.Errorf("the last write had no space left on device"))
		}
	}
}

// applyTicks applies the same entry on all servers every 100 ms. The last server syncs a file before each.
func applyTicks() {
	f, err := os.Create("/ticks")
	check(err)
	for index := uint64(1); ; index++ {
		time.Sleep(100 * time.Millisecond)
		entry := index
		switch {
		case guest.ID() == guest.Servers():
			fmt.Fprintln(f, entry)
			check(f.Sync())
		case guest.ID() == 1 && index > 20 && bug == "follower-stops":
			return
		case guest.ID() == 1 && index > 10 && bug == "skips-entry":
			entry++
		}
		guest.Applied(1, index, fmt.Append(nil, entry))
	}
}

// failOnFullDisk has the bugs in the handling of a refused write.
func failOnFullDisk(err error) {
	var failures map[error]bool
	var unlocked sync.Mutex
	switch bug {
	case "nil-map":
		fmt.Println(err)
		failures[err] = true
	case "nil-map-in-panic":
		defer func() { failures[err] = true }()
		panic(err)
	case "nil-map-with-error":
		defer func() { panic(fmt.Errorf("%v after %w", recover(), err)) }()
		failures[err] = true
	case "nil-map-recovered":
		defer func() { check(fmt.Errorf("%v after %w", recover(), err)) }()
		failures[err] = true
	case "unlock":
		fmt.Println(err)
		unlocked.Unlock()
	case "unlock-in-panic":
		defer unlocked.Unlock()
		panic(err.Error())
	case "own-panic":
		fmt.Println("panic:", err)
		panic("an entry is lost")
	case "exits-late":
		time.Sleep(time.Second + time.Millisecond)
	}
}
