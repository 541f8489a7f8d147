package watch

import "raftsim/raft"

// reportedLog is the part of a server's log that the judges have been told about.
type reportedLog struct {
	last, commit, conf uint64
	newestTerm         uint64 // of the entries that the log has had since the start
	// While the server led, entries up to unwritten were reported before they were handed out to be
	// written. unwrittenTerms holds their terms in order.
	unwritten      uint64
	unwrittenTerms []termRange
}

// termRange stands for entries of one term, from first up to the next range.
type termRange struct{ first, term uint64 }

// addUnwritten adds an entry that the leader has not handed out to be written yet.
func (t *reportedLog) addUnwritten(index, term uint64) {
	if index != t.unwritten+1 {
		t.unwrittenTerms = t.unwrittenTerms[:0]
	}
	if n := len(t.unwrittenTerms); n == 0 || t.unwrittenTerms[n-1].term != term {
		t.unwrittenTerms = append(t.unwrittenTerms, termRange{index, term})
	}
	t.unwritten = index
}

// unwrittenTerm returns the term of an entry that addUnwritten has added, 0 if there is no such
// entry.
func (t *reportedLog) unwrittenTerm(index uint64) uint64 {
	for i := len(t.unwrittenTerms) - 1; i >= 0; i-- {
		if r := &t.unwrittenTerms[i]; r.first <= index {
			return r.term
		}
	}
	return 0
}

// truncated is called when the entries from index on are replaced or removed. If the reported
// configuration is among them, the next one must be reported again.
func (t *reportedLog) truncated(index uint64) {
	if index <= t.conf {
		t.conf = noConfiguration
	}
}

// noConfiguration is an index that no configuration has, so the next configuration is reported.
const noConfiguration = ^uint64(0)

// hasEntry reports whether the server's log has this entry.
func (n *Server) hasEntry(index, term uint64) bool {
	e, held, _ := n.host.Entry(index)
	return held && e.Term == term
}

// reportUnwritten tells the judges about entries that a leader has not handed out to be written
// yet. They are in its log, are in force if they change the membership, and may be sent.
func (n *Server) reportUnwritten(st *raft.Status) {
	for n.reported.last < st.LastIndex {
		e, held, _ := n.host.Entry(n.reported.last + 1)
		if !held {
			return
		}
		n.entryAppended(&e)
		n.reported.last = e.Index
		n.reported.addUnwritten(e.Index, e.Term)
	}
}

// entryAppended is called when the log has a new entry.
func (n *Server) entryAppended(e *raft.Entry) {
	n.reportEntry(e)
	n.reported.newestTerm = max(n.reported.newestTerm, e.Term)
	n.watcher.story.EntryAppended(&n.told, e)
	if !n.watcher.config.NoSituations && n.status.Role == raft.StateLeader && e.Term == n.status.Term {
		n.watcher.proposalAppended(n, e)
	}
}

func (n *Server) reportEntry(e *raft.Entry) {
	if e.Type == raft.EntryConfChange {
		n.watcher.judges.AppendedConfiguration(n.id, e.Index, e.Term, e.Data)
	} else {
		n.watcher.judges.Appended(n.id, e.Index, e.Term, e.Data)
	}
}
