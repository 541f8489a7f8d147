package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft/client"
	"raftsim/raft/server"
)

// These judges look at the care that a server takes of its disk and of lost commands. They compare
// its counters with what it did.

// upkeep has the facts about one process.
type upkeep struct {
	told      uint64 // commands that it has reported as lost
	idle      uint64 // syncs without need by earlier processes on this disk
	compacted uint64 // its log may drop the entries up to here
	saved     uint64 // a snapshot up to here became durable in the current event; 0: none
}

// replyCounted counts the answers that report a command as lost.
func (u *upkeep) replyCounted(r *client.Reply) {
	if r.Status == client.ReplyDropped {
		u.told++
	}
}

// judgeUpkeep is called at the end of a process, and for running ones at the end of the run.
func (n *Server) judgeUpkeep(c *server.Counters) {
	w, u := n.watcher, &n.upkeep
	if w.Config.NoRequests || w.Config.NoDuties {
		return
	}
	n.beliefs.JudgeCounters(c)
	if c.Dropped != u.told && w.Config.Server.MaxWaiting >= facts.ManyWaiting {
		w.AddFinding(checker.Routing, "loss-not-reported", n.ID, fmt.Sprintf(
			"n%d knew of %d lost commands of its clients, and reported %d as lost", n.ID, c.Dropped, u.told))
	}
	if c.ChunksDropped > 0 && !n.Health.Damaged {
		w.AddFinding(checker.Bound, "snapshot-removed-too-early", n.ID, fmt.Sprintf(
			"n%d had to send %d parts of snapshots that it had removed", n.ID, c.ChunksDropped))
	}
	if idle := n.Disk.IdleSyncs(); idle > u.idle {
		w.AddFinding(checker.Bound, "sync-without-need", n.ID, fmt.Sprintf(
			"n%d has synced files %d times although it had not changed them since their last sync", n.ID, idle-u.idle))
		u.idle = idle
	}
}

// judgeCompacted is called when a snapshot has become durable in the current event. It checks that the
// server removes the entries which its core does not need any more.
func (n *Server) judgeCompacted() {
	u := &n.upkeep
	saved := u.saved
	u.saved = 0
	if !n.watcher.Config.Compacts {
		return
	}
	st := n.FreshStatus()
	if needless := st.FirstIndex - 1; needless > u.compacted && needless <= saved && !st.Replacing {
		n.watcher.AddFinding(checker.Bound, "log-not-compacted", n.ID, fmt.Sprintf(
			"n%d has a durable snapshot up to entry %d, and needs no entry up to %d, but keeps those from %d on", n.ID, saved, needless, u.compacted+1))
	}
}
