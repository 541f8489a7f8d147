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
	bugConfState bug = "confstate" // a restart forgets the members of its snapshot, so the next snapshot has none
	bugDeadline  bug = "deadline"  // a snapshot of any size has two seconds for its transfer
	bugMsgLimit  bug = "msglimit"  // a server drops each message above 4 MiB
	bugNoReport  bug = "noreport"  // the leader never learns whether a snapshot was sent

	// Storage
	bugIndexFirst bug = "indexfirst" // the state machine writes its applied index before the values
	bugSendFirst  bug = "sendfirst"  // messages leave before their entries and votes are on the disk
	bugVoteSync   bug = "votesync"   // a new term or vote alone is not synced

	// Requests
	bugReadNoWait bug = "readnowait" // a read does not wait until the server has applied its read index
	bugReuseID    bug = "reuseid"    // each start gives its requests the same ids
)

var bugs = []bug{bugNone, bugConfState, bugDeadline, bugMsgLimit, bugNoReport, bugIndexFirst, bugSendFirst, bugVoteSync, bugReadNoWait, bugReuseID}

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
