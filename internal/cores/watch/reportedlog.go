package watch

import "raftsim/raft"

// reportUnwritten tells the judges about entries that a leader has not handed out to be written
// yet. They are in its log, are in force if they change the membership, and may be sent.
func (n *Server) reportUnwritten(st *raft.Status) {
	for n.Reported.Last < st.LastIndex {
		e, held, _ := n.Host.Entry(n.Reported.Last + 1)
		if !held {
			return
		}
		n.reportAhead(&e)
	}
}

// reportLastOwnEntries is called before the judges learn of a new status. A leader may append entries and
// step down in one call. These entries continue its log in its own term, and the judges must see them while it
// leads. handed are the entries of the Ready, if there is one.
func (n *Server) reportLastOwnEntries(st *raft.Status, handed []raft.Entry) {
	led := n.Status.Term
	if n.Status.Role != raft.StateLeader || st.Role == raft.StateLeader && st.Term == led {
		return
	}
	for i := range handed {
		if e := &handed[i]; e.Index == n.Reported.Last+1 && e.Term == led {
			n.reportAhead(e)
		}
	}
	for n.Reported.Last < st.LastIndex {
		e, held, _ := n.Host.Entry(n.Reported.Last + 1)
		if !held || e.Term != led {
			return
		}
		n.reportAhead(&e)
	}
}

// reportAhead reports a leader's entry before the judges see it in a write.
func (n *Server) reportAhead(e *raft.Entry) {
	n.entryAppended(e)
	n.Reported.Last = e.Index
	n.Reported.AddUnwritten(e.Index, e.Term)
}

// entryAppended is called when the log has a new entry.
func (n *Server) entryAppended(e *raft.Entry) {
	n.reportEntry(e)
	n.Reported.NewestTerm = max(n.Reported.NewestTerm, e.Term)
	n.watcher.Story.EntryAppended(&n.Told, e)
	if !n.watcher.Config.NoSituations && n.Status.Role == raft.StateLeader && e.Term == n.Status.Term {
		n.watcher.situations.ProposalAppended(&n.Node, e)
	}
}

func (n *Server) reportEntry(e *raft.Entry) {
	if e.Type == raft.EntryConfChange {
		n.watcher.Checker.AppendedConfiguration(n.ID, e.Index, e.Term, e.Data)
	} else {
		n.watcher.Checker.Appended(n.ID, e.Index, e.Term, e.Data)
	}
}
