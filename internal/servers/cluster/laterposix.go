package cluster

// Many servers do not sync the folders that they make at their first start. With the model posix, that one finding hides
// all others. So with the model ext4-then-posix, one mixed run in four has a line that makes the names of each
// server durable once it has started, and gives it the model posix from then on.

import "raftsim/internal/engine/linux/files"

// changeToPOSIX is called after each turn. A server has started if it is ready, has run for a timeout, and the cluster serves.
func (n *node) changeToPOSIX() {
	w := n.world
	if w.laterPOSIX && n.files.Model() == files.Ext4 && n.life.ready && w.workload.Serves() && (n.runsSteps() || n.life.watch.HasSettled()) {
		n.files.SetModel(files.POSIX)
	}
}
