package cluster

import "raftsim/internal/run/kind"

// snapshotStep takes a report of the server's Raft library. index is 0 if it is unknown.
func (n *node) snapshotStep(step kind.SnapshotStep, index uint64) {
	n.countSnapshot(step, index)
	n.seeSnapshotStep(step)
	n.world.holds.SnapshotStep(n.Proc, step)
	if step == kind.SnapshotBegins || step == kind.SnapshotTaken {
		n.world.workload.Bulk.KeepRecent()
	}
	n.world.queue(n.world.nemesis.SnapshotStep(n.Proc, step))
}
