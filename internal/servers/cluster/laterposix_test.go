//go:build linux && amd64

package cluster

import "testing"

// The server renames its log at each start, and never syncs the folder.
func TestPOSIXAfterTheStart(t *testing.T) {
	const line, restart, loss = "later-posix = yes", "crash-at n1 #0 = at 500ms for 10ms", "power-at n1 #0 = at 1400ms for 200ms"
	s := systemOf(t, "no-folder-sync", "#faults", "[disk]\nmodel = 'ext4-then-posix'")
	play(t, s, line, loss).ends(t, "", "")
	play(t, s, restart, loss).ends(t, "", "")
	play(t, s, line, restart, loss).ends(t, "LIN/not-linearizable", needsPOSIX)
	play(t, systemOf(t, "no-folder-sync"), loss).ends(t, "LIN/not-linearizable", needsPOSIX)
	play(t, systemOf(t, "no-folder-sync", "#faults", "[disk]\nmodel = 'ext4'"), line, restart, loss).ends(t, "", "")
}

const needsPOSIX = "needs the disk model posix: with ext4 it does not break this rule"
