package accounts

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// This file judges when a server takes snapshots, and which entries its log retains after them. A snapshot
// is due after exactly the entries or bytes that server.Config names.

// snapshotAccount has the facts about the snapshots of a process.
type snapshotAccount struct {
	possible           bool   // the state machine can make snapshots
	saving             bool   // one is being saved
	applies            bool   // entries were applied since the last look
	asked              bool   // an operator has asked for one since the last entry
	entries, bytes     uint64 // applied since the last snapshot
	refused, postponed uint64 // the counters of the server at the last look

	newest   uint64 // the last entry of the newest durable snapshot
	received uint64 // that of the last snapshot from a leader
	saved    uint64 // that of a snapshot that has become the newest in this event; 0: none
	first    uint64 // the first entry of the log after the last event
}

func (a *accounts) snapshotIsDue() bool {
	s, o := &a.snapshots, &a.options
	return o.SnapshotEntries > 0 && s.entries >= o.SnapshotEntries || o.SnapshotBytes > 0 && s.bytes >= o.SnapshotBytes
}

// noteFailedSnapshots learns of snapshots that the server has given up. After a full disk, the next one is
// due after an eighth of the distance. After a state that was too large, it is due after the whole distance.
func (n *Server) noteFailedSnapshots() {
	a := &n.accounts
	s, o := &a.snapshots, &a.options
	if !a.open || o.SnapshotEntries == 0 && o.SnapshotBytes == 0 {
		return
	}
	c := n.Host.Counters()
	if c.SnapshotsPostponed != s.postponed {
		s.postponed, s.saving = c.SnapshotsPostponed, false
		s.entries, s.bytes = max(s.entries, o.SnapshotEntries*7/8), max(s.bytes, o.SnapshotBytes*7/8)
	}
	if c.SnapshotsRefused != s.refused {
		s.refused, s.entries, s.bytes = c.SnapshotsRefused, 0, 0
	}
}

// countForSnapshot is called with each entry that the server applies.
func (n *Server) countForSnapshot(e *raft.Entry) {
	s := &n.accounts.snapshots
	if !s.applies && (s.saving || s.asked) {
		n.noteFailedSnapshots()
	}
	s.applies, s.asked = true, false
	s.entries++
	s.bytes += uint64(len(e.Data))
}

// SnapshotTaken is called when a server begins to save a snapshot of its state machine.
func (n *Server) SnapshotTaken(meta *raft.SnapshotMeta) {
	a := &n.accounts
	if !a.open {
		return
	}
	s, o := &a.snapshots, &a.options
	n.noteFailedSnapshots()
	if !n.IsAskedForSnapshot && !n.snapshotWanted && !a.snapshotIsDue() {
		n.Cluster.AddFinding(checker.Bound, "snapshot-too-early", n.ID, fmt.Sprintf(
			"n%d takes a snapshot up to entry %d, %d entries and %d bytes after the one before; SnapshotEntries is %d, and SnapshotBytes %d",
			n.ID, meta.Index, s.entries, s.bytes, o.SnapshotEntries, o.SnapshotBytes))
	}
	if o.MaxSnapshotBytes > 0 && meta.Size > uint64(o.MaxSnapshotBytes) {
		n.limitExceeded("MaxSnapshotBytes", o.MaxSnapshotBytes, fmt.Sprintf("takes a snapshot of %d bytes", meta.Size))
	}
	s.entries, s.bytes, s.saving, n.snapshotWanted = 0, 0, true, false
}

// judgeMissingSnapshot is called when a server may have applied a batch of entries.
func (n *Server) judgeMissingSnapshot() {
	a := &n.accounts
	s, o := &a.snapshots, &a.options
	if !s.applies {
		return
	}
	if s.applies = false; s.saving || !s.possible || a.installing || !a.snapshotIsDue() {
		return
	}
	if n.noteFailedSnapshots(); a.snapshotIsDue() {
		n.Cluster.AddFinding(checker.Bound, "snapshot-missing", n.ID, fmt.Sprintf(
			"n%d has applied %d entries and %d bytes since its last snapshot, and takes none; SnapshotEntries is %d, and SnapshotBytes %d",
			n.ID, s.entries, s.bytes, o.SnapshotEntries, o.SnapshotBytes))
		s.possible = false // once is enough
	}
}

// SnapshotDurable is called when a snapshot of the server is durable. No server could start from a snapshot
// without a configuration, so that one replaces nothing.
func (n *Server) SnapshotDurable(meta *raft.SnapshotMeta) {
	s := &n.accounts.snapshots
	if s.saving = false; meta.Index > s.newest && !meta.ConfState.IsEmpty() {
		s.newest, s.saved = meta.Index, meta.Index
	}
}

// snapshotLoaded is called when the snapshot of a leader has replaced the state.
func (n *Server) snapshotLoaded(index uint64) {
	n.noteFailedSnapshots()
	s := &n.accounts.snapshots
	s.newest, s.entries, s.bytes = max(s.newest, index), 0, 0
}

// judgeRetained checks the beginning of the log after each event. The log keeps RetainEntries entries before
// its newest snapshot. A leader also keeps all entries after a snapshot that it sends.
func (n *Server) judgeRetained() {
	a := &n.accounts
	s, retain := &a.snapshots, a.options.Raft.RetainEntries
	if s.saved == 0 && n.Status.FirstIndex <= s.first {
		return
	}
	st := n.FreshStatus()
	first := s.newest + 1 - min(s.newest, uint64(retain))
	if st.FirstIndex > max(s.first, first, s.received+1) && !st.Replacing {
		n.stoppedBelowLimit("retained entries", fmt.Sprintf("keeps only the entries from %d on after its snapshot up to entry %d", st.FirstIndex, s.newest))
	}
	for i := range a.windows {
		if w := &a.windows[i]; w.snapshot > 0 && w.term == st.Term {
			first = min(first, w.snapshot+1)
		}
	}
	if s.saved > 0 && st.FirstIndex < first {
		n.limitExceeded("RetainEntries", retain, fmt.Sprintf("keeps the entries from %d on after its snapshot up to entry %d", st.FirstIndex, s.saved))
	}
	s.saved, s.first = 0, st.FirstIndex
}

// SnapshotAsked is called when an operator asks the server for a snapshot.
func (n *Server) SnapshotAsked() { n.accounts.snapshots.asked = true }

// SnapshotWanted is called when the core asks for one.
func (n *Server) SnapshotWanted() { n.snapshotWanted, n.accounts.snapshots.asked = true, true }
