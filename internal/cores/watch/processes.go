package watch

import (
	"errors"
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// This file handles the start and end of processes, and the actions of an operator.

func (n *Server) processStarting(repaired bool) {
	c := &n.watcher.Tally
	if n.Host.Restarted() {
		c.Restarts++
	}
	if repaired {
		c.DamageWithdrawn++
	}
	n.counted, n.upkeep = server.Counters{}, upkeep{idle: n.Disk.IdleSyncs()}
	n.kept = keptRequests{}
	n.beliefs.ProcessStarting()
	n.watcher.disks.ProcessStarting(&n.Node)
}

func (n *Server) processEnding(how stage.DeathCause) {
	w := n.watcher
	if n.Status.Role == raft.StateLeader {
		w.situations.LeaderDied(&n.Node, n.Status.Term)
	}
	w.Story.ProcessEnded(&n.Told, how)
	counters := n.Host.Counters()
	addServerCounts(&w.Tally, counters)
	if how != stage.Panicked {
		n.judgeUpkeep(&counters)
	}
}

// judgeOpenFiles checks a server that has closed its files. A file that is still open was forgotten. A
// server that forgets files again and again cannot open any more after some time.
func (n *Server) judgeOpenFiles() {
	if open := n.Disk.OpenFiles(); open > 0 && !n.Disk.Frozen() {
		n.watcher.AddFinding(checker.Bound, "files-left-open", n.ID, fmt.Sprintf("n%d has closed its files, but %d are still open", n.ID, open))
	}
}

func (n *Server) processEnded(how stage.DeathCause) {
	w := n.watcher
	w.Checker.Crashed(n.ID)
	n.Status = raft.Status{}
	n.Heard, n.refusal, n.transfer = facts.Heard{}, refusal{}, transfer{asked: sim.Never}
	n.overtaking, n.standing, n.duty = overtaking{}, standing{}, duty{}
	n.openReads, n.saved = n.openReads[:0], savedSnapshot{}
	n.accounts.ProcessEnded()
	n.IsAskedForSnapshot = false
	switch how {
	case stage.Removed: // it may return with its disk
	case stage.PowerLost:
		w.disks.PowerLost(&n.Node)
		w.Tally.PowerLosses++
		return
	case stage.Crashed:
		w.Tally.Crashes++
	case stage.Panicked:
		w.Tally.Panics++
	case stage.Halted:
		w.Tally.Halts++
	}
	w.disks.ProcessEnded(&n.Node)
}

func (n *Server) joinStarted(again bool) {
	w := n.watcher
	w.disks.DiskWiped(&n.Node)
	if again {
		w.Checker.Wiped(n.ID)
		w.Tally.Rejoined++
	}
	w.Checker.Joined(n.ID)
	w.disks.DiskReady(&n.Node)
	w.disks.Joined(&n.Node, n.Host.JoinedAfter())
	w.Tally.Joined++
}

func (n *Server) changeRequested(err error) {
	w := n.watcher
	w.Tally.ChangesAsked++
	if err != nil {
		n.judgeRefusedChange(err)
	} else {
		n.judgeAcceptedChange()
	}
	switch {
	case err == nil:
		w.Tally.ChangesBegun++
	case errors.Is(err, raft.ErrConfChangePending):
		w.Tally.ChangesPending++
	case errors.Is(err, raft.ErrProposalDropped):
		n.judgeRefusal()
	}
	w.situations.ChangeAnswered(&n.Node, err)
}
