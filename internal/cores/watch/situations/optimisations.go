package situations

import (
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
)

// CountAppend counts an append that contains entries.
func (t *Tracker) CountAppend(n *facts.Node, m *raft.Message) {
	c := &t.Tally.Practice
	if len(m.Entries) > 1 {
		c.Batched++
	}
	slots := len(t.Nodes)
	if to := int(m.To); to >= 1 && to <= slots {
		known := &t.acknowledged[int(n.ID-1)*slots+to-1]
		switch answered := known.term == m.Term && m.Index <= known.index; {
		case known.term == m.Term && !answered:
			c.Pipelined++
		case answered && t.Config.Raft.DisablePipeline:
			c.InTurn++
		}
	}
	if stable, known := n.Host.Stable(); known && stable < m.Entries[len(m.Entries)-1].Index {
		c.BeforeSync++
	}
}
