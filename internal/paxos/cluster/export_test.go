package cluster

import (
	"raftsim/internal/paxos"
	"raftsim/raft/vfs"
)

// Replace gives a server another core.
func (w *World) Replace(server int, core paxos.Protocol) {
	w.nodes = resize(w.nodes, max(len(w.nodes), server))
	w.nodes[server-1].core = core
}

// FS returns the file system of a running server.
func (w *World) FS(server int) vfs.FS { return w.nodes[server-1].Disk.FS() }
