package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// This judge demands that logs do not grow for ever: a server removes the entries that a durable
// snapshot replaces.

// savedSnapshot is the last snapshot that a process has saved.
type savedSnapshot struct {
	index uint64 // 0: there is none
	led   bool   // the server led then. A leader keeps entries for followers that need an older snapshot.
}

// retainedAfterRestart is the largest number of retained entries with which a server can restart, if
// it restarts with other options.
const retainedAfterRestart = 20

// judgeCompaction is called when a snapshot is durable, before the core knows that. The core knows
// the one before, so its log must not have the entries which that one replaces.
func (n *Server) judgeCompaction(meta *raft.SnapshotMeta) {
	if !n.watcher.Config.Compacts {
		return
	}
	st := n.FreshStatus()
	retained := uint64(max(n.watcher.Config.Raft.RetainEntries, retainedAfterRestart))
	if before := n.saved; before.index > 0 && !before.led && st.FirstIndex+retained <= before.index {
		n.watcher.AddFinding(checker.Bound, "log-not-compacted", n.ID, fmt.Sprintf(
			"n%d saved a snapshot up to entry %d, and then one up to %d, but its log still begins with entry %d", n.ID, before.index, meta.Index, st.FirstIndex))
	}
	n.saved = savedSnapshot{index: meta.Index, led: st.Role == raft.StateLeader}
	if meta.ConfState.IsEmpty() {
		n.saved = savedSnapshot{} // no server could start from it, so the log keeps its entries
	}
}
