package cluster

// This file counts the crashes that meet a snapshot. A server has begun one if its Raft library says so, if snapshot code opens a
// file for writing, or if it has no such library and makes a rare call that discards data in a burst.

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
)

// nearSnapshot says whether a crash of a process would meet a snapshot.
type nearSnapshot struct {
	isWriting    bool // by the reports of its library
	calls        int  // of the disk that are still to come just after the last sign of a snapshot
	isInRareCall bool // see nemesis.AtMoment
}

func (n *node) seeSnapshot() {
	n.life.snapshot.calls = nemesis.CallsAfterSnapshot
	n.world.counts.hadSnapshot = true
	n.world.setups.snapshots++
}

func (n *node) seeSnapshotStep(step kind.SnapshotStep) {
	if step == kind.SnapshotBegins || step == kind.SnapshotTaken {
		n.life.snapshot.isWriting = step == kind.SnapshotBegins
		n.seeSnapshot()
	}
}

// seeSnapshotCode takes the callers of an open for writing. Most servers also open their snapshots at the start.
func (n *node) seeSnapshotCode(calls *native.Stack) {
	if n.up() && (n.life.ready || n.life.stopping) && slices.ContainsFunc(calls.Functions(), clusterfile.IsSnapshotCode) {
		if n.life.snapshot.calls == 0 && !n.world.switches.HadFrequentSnapshots() {
			n.world.nemesis.TakesSnapshot(n.Proc)
		}
		n.seeSnapshot()
	}
}

// seeDiskCall follows nemesis.AtMoment.
func (n *node) seeDiskCall(m nemesis.Moment, isRare bool) {
	s := &n.life.snapshot
	s.isInRareCall = isRare
	begins := isRare && n.world.nemesis.BeginsSnapshot(m) && n.mayHideSnapshot()
	if isRare && s.calls > 0 || begins {
		n.seeSnapshot()
	} else if s.calls > 0 {
		s.calls--
	}
}

// seeDiscard is a files.Config.Discards. A snapshot lets a server drop older data, and a new log file does not.
func (n *node) seeDiscard() {
	n.world.setups.snapshots++
	if !n.up() || !n.life.snapshot.isInRareCall {
		return
	}
	n.world.nemesis.Discards(n.Proc)
	if n.mayHideSnapshot() {
		n.seeSnapshot()
	}
}

// mayHideSnapshot reports whether a snapshot is likely now, and no library would report it.
func (n *node) mayHideSnapshot() bool {
	return n.world.workload.Bulk.Bursts() && !reportsSnapshots(n.world.programs.LibrariesOf(n.role))
}

// countSnapshotCrash comes before the end of a process.
func (n *node) countSnapshotCrash() {
	w, s := n.world, n.life.snapshot
	if _, cause := hardestCrash(w.file); n.Death == cause && (s.isWriting || s.calls > 0) {
		w.counts.snapshotCrashes++
	}
}

// hardestCrash returns "" if the file permits no crash.
func hardestCrash(f *clusterfile.File) (name string, cause stage.DeathCause) {
	switch {
	case nemesis.Permits(f, faults.PurposePower):
		return "power loss", stage.PowerLost
	case nemesis.Permits(f, faults.PurposeCrash):
		return "kill", stage.Crashed
	}
	return "", stage.Alive
}

func (w *world) addSnapshotCrashes(c *evidence.Counts) {
	if name, _ := hardestCrash(w.file); name != "" && w.counts.hadSnapshot && c.WithFaults > 0 {
		c.Snapshots.Crashes.Add(name, w.counts.snapshotCrashes)
	}
}
