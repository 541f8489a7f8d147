package watch

import (
	"raftsim/raft"
)

// countAppend counts an append that contains entries.
func (n *Server) countAppend(m *raft.Message) {
	w := n.watcher
	c := &w.counts.Practice
	if len(m.Entries) > 1 {
		c.Batched++
	}
	slots := len(w.servers)
	if to := int(m.To); to >= 1 && to <= slots {
		known := &w.situations.acknowledged[int(n.id-1)*slots+to-1]
		switch answered := known.term == m.Term && m.Index <= known.index; {
		case known.term == m.Term && !answered:
			c.Pipelined++
		case answered && w.config.Raft.DisablePipeline:
			c.InTurn++
		}
	}
	if stable, known := n.host.Stable(); known && stable < m.Entries[len(m.Entries)-1].Index {
		c.BeforeSync++
	}
}
