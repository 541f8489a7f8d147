package watch

import (
	"errors"
	"fmt"

	"raftsim/checker"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// This file handles the start and end of processes, and the actions of an operator.

func (n *Server) processStarting(repaired bool) {
	c := &n.watcher.counts
	if n.host.Restarted() {
		c.Restarts++
	}
	if repaired {
		c.DamageWithdrawn++
	}
	n.counted, n.upkeep = server.Counters{}, upkeep{idle: n.disk.IdleSyncs()}
	n.kept = keptRequests{}
	n.beliefs = beliefs{incarnation: n.beliefs.incarnation, syncs: n.disk.Stats().Syncs}
	n.watcher.disks.processStarting(n)
}

func (n *Server) processEnding(how stage.DeathCause) {
	w := n.watcher
	if n.status.Role == raft.StateLeader {
		w.leaderDied(n, n.status.Term)
	}
	w.story.ProcessEnded(&n.told, how)
	counters := n.host.Counters()
	addServerCounts(&w.counts, counters)
	if how != stage.Panicked {
		n.judgeUpkeep(&counters)
	}
}

// judgeOpenFiles checks a server that has closed its files. A file that is still open was forgotten. A
// server that forgets files again and again cannot open any more after some time.
func (n *Server) judgeOpenFiles() {
	if open := n.disk.OpenFiles(); open > 0 && !n.disk.Frozen() {
		n.watcher.addFinding(checker.Bound, "files-left-open", n.id, fmt.Sprintf("n%d has closed its files, but %d are still open", n.id, open))
	}
}

func (n *Server) processEnded(how stage.DeathCause) {
	w := n.watcher
	w.judges.Crashed(n.id)
	n.status = raft.Status{}
	n.heard, n.refusal, n.transfer = heard{}, refusal{}, transfer{asked: sim.Never}
	n.overtaking, n.standing, n.duty = overtaking{}, standing{}, duty{}
	n.openReads, n.saved = n.openReads[:0], savedSnapshot{}
	n.accounts.open, n.snapshotAsked = false, false
	switch how {
	case stage.Removed: // it may return with its disk
	case stage.PowerLost:
		w.disks.powerLost(n)
		w.counts.PowerLosses++
		return
	case stage.Crashed:
		w.counts.Crashes++
	case stage.Panicked:
		w.counts.Panics++
	case stage.Halted:
		w.counts.Halts++
	}
	w.disks.processEnded(n)
}

func (n *Server) joinStarted(again bool) {
	w := n.watcher
	w.disks.diskWiped(n)
	if again {
		w.judges.Wiped(n.id)
		w.counts.Rejoined++
	}
	w.judges.Joined(n.id)
	w.disks.diskReady(n)
	w.disks.joined(n, n.host.JoinedAfter())
	w.counts.Joined++
}

func (n *Server) changeRequested(err error) {
	w := n.watcher
	w.counts.ChangesAsked++
	if err != nil {
		n.judgeRefusedChange(err)
	} else {
		n.judgeAcceptedChange()
	}
	switch {
	case err == nil:
		w.counts.ChangesBegun++
	case errors.Is(err, raft.ErrConfChangePending):
		w.counts.ChangesPending++
	case errors.Is(err, raft.ErrProposalDropped):
		n.judgeRefusal()
	}
	w.changeAnswered(n, err)
}
