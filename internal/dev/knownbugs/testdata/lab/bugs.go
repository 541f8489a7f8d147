package main

import "flag"

// These are the values of the flag -bug.
const (
	bugWin       = "win"       // a candidate counts its votes in one critical section, and takes office in the next
	bugGrant     = "grant"     // a voter checks that its vote is free in one, and grants it in the next
	bugStart     = "start"     // a server checks that it leads in one, and appends with the current term in the next
	bugSend      = "send"      // the goroutine for an append does not check that its server still leads
	bugFollow    = "follow"    // a follower checks the term of an append in one, and stores its entries in the next
	bugSave      = "save"      // a leader encodes its state under the lock, and saves it after the Unlock
	bugBatch     = "batch"     // each batch of committed entries has its own goroutine
	bugSnapIndex = "snapindex" // a snapshot takes its data in one critical section, and its index in the next
	bugInstall   = "install"   // a received snapshot goes to the service in its own goroutine
)

var bug = flag.String("bug", "none", "the race to switch on")
