package checker

import "raftsim/internal/run/kind"

// With returns e with one more operation. It leaves out an operation of client 0, one that e has, and one
// for which e has no room.
func (e Evidence) With(client, seq uint64) Evidence {
	for i := range e.Operations {
		if o := &e.Operations[i]; client != 0 && (o.Client == 0 || o.Client == client && o.Seq == seq) {
			o.Client, o.Seq = client, seq
			break
		}
	}
	return e
}

// The next functions name events of Raft servers.

func winOf(node, term uint64) Evidence { return Evidence{Kind: kind.Led, Node: node, Term: term} }

// voteOf names a vote. A server votes for itself when it stands for election.
func voteOf(node, term, candidate uint64) Evidence {
	if candidate == node {
		return Evidence{Kind: kind.Stood, Node: node, Term: term}
	}
	return Evidence{Kind: kind.Voted, Node: node, Term: term, Peer: candidate}
}

// termOf names the last event that shows that a server was in a term.
func termOf(node, term uint64) Evidence {
	const kinds = kind.Voted + " " + kind.Stood + " " + kind.Led + " " + kind.SteppedDown + " " + kind.Followed + " " + kind.EnteredTerm + " " + kind.Started
	return Evidence{Kind: kinds, Node: node, Term: term}
}

// entryOf names the making of an entry by a leader.
func entryOf(index, term uint64) Evidence {
	return Evidence{Kind: kind.Appended, Index: index, Term: term}
}

// configurationOf is entryOf for the entry of a configuration. It names nothing for the first one.
func (c *Cluster) configurationOf(id uint32) Evidence {
	if e := &c.entries.nodes[id]; e.index != 0 {
		return entryOf(uint64(e.index), e.term)
	}
	return Evidence{}
}

// copyOf names the event in which an entry came into the log of a server.
func copyOf(node, index uint64) Evidence {
	return Evidence{Kind: kind.Appended + " " + kind.Stored + " " + kind.Installed, Node: node, Index: index}
}

// knowledgeOf names the event in which a server found that an entry is committed.
func knowledgeOf(node, index uint64) Evidence {
	return Evidence{Kind: kind.Committed + " " + kind.Learned + " " + kind.Installed, Node: node, Index: index}
}

// commitmentOf names the event in which the first server committed an entry.
func (c *Cluster) commitmentOf(index uint64) Evidence {
	first, known := c.LedgerAt(index)
	if !known {
		return Evidence{}
	}
	return Evidence{Kind: kind.Committed, Node: first.Node, Index: index}
}
