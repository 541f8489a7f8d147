package main

import (
	"fmt"
	"slices"
	"strings"
)

// bug is a mistake in the code around the library.
type bug string

const (
	bugNone bug = "none"

	// Snapshots
	bugLiveSnap bug = "livesnap" // Persist writes the state of its own time, not that of the call of Snapshot
	bugMerge    bug = "merge"    // Restore keeps the keys that the snapshot lacks

	// The state machine
	bugClock    bug = "clock"    // each server stores the time of its own clock
	bugPrecheck bug = "precheck" // the leader checks the condition of a write before the log

	// Requests
	bugLostRefused bug = "lostrefused" // a deposed leader says that a write in its log had no effect
	bugNoBarrier   bug = "nobarrier"   // a new leader reads before it has applied its log
	bugRetry       bug = "retry"       // a follower forwards a request again if the connection breaks

	// The start
	bugMemStable bug = "memstable" // a restart forgets the term and the vote
	bugWipeBoot  bug = "wipeboot"  // with an empty disk, the first server forms a cluster of its own
)

var bugs = []bug{bugNone, bugLiveSnap, bugMerge, bugClock, bugPrecheck, bugLostRefused, bugNoBarrier, bugRetry, bugMemStable, bugWipeBoot}

var planted []bug

// plant takes the flag -bug.
func plant(names string) error {
	for name := range strings.SplitSeq(names, "+") {
		if !slices.Contains(bugs, bug(name)) {
			return fmt.Errorf("must be among %v", bugs)
		}
		planted = append(planted, bug(name))
	}
	return nil
}

func has(b bug) bool { return slices.Contains(planted, b) }
