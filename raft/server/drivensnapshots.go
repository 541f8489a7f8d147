package server

import (
	"slices"

	"raftsim/raft"
)

// This file checks the snapshots that a Raft names. Such a snapshot need not be the newest one, because a Raft may postpone a
// compaction, or finish a transfer. And a Raft may take a snapshot of its own, after any committed entry.

// snapshotNotes has what the driver needs for that.
type snapshotNotes struct {
	held         map[uint64]raft.SnapshotMeta // by index: those that the Raft has got, or has shown in State.Snapshot
	committed    []entrySpan                  // all that the log has had since the start, also before the driver's snapshot
	sent         []sentSnapshot               // since the last Flush
	isCompacting bool                         // Flush follows Compact
}

// entrySpan is a row of entries with one term and one configuration.
type entrySpan struct {
	first, last, term uint64
	configuration
}

type sentSnapshot struct {
	raft.SnapshotMeta
	hasConf bool
}

// noteSent takes a MsgSnap. Only the next Flush shows whether its entry is committed.
func (n *snapshotNotes) noteSent(m *raft.Message) {
	if hasNone := len(n.held) == 0 && m.Index == 0; hasNone {
		return
	}
	s := sentSnapshot{SnapshotMeta: raft.SnapshotMeta{Index: m.Index, Term: m.LogTerm}, hasConf: m.Conf != nil}
	if s.hasConf {
		s.ConfState = m.Conf.Clone()
	}
	n.sent = append(n.sent, s)
}

// find returns the right values for a snapshot that ends with an entry.
func (n *snapshotNotes) find(index uint64, mayBeNew bool) (raft.SnapshotMeta, bool) {
	if s, ok := n.held[index]; ok || !mayBeNew {
		return s, ok
	}
	for _, span := range slices.Backward(n.committed) {
		if span.first <= index && index <= span.last {
			return raft.SnapshotMeta{Index: index, Term: span.term, ConfState: span.conf}, true
		}
	}
	return raft.SnapshotMeta{}, false
}

// noteCommitted extends the spans up to an entry.
func (d *Driver) noteCommitted(commit uint64) {
	spans, noted := d.notes.committed, d.disk.offset
	if len(spans) > 0 {
		noted = max(noted, spans[len(spans)-1].last)
	}
	for index := noted + 1; index <= min(commit, d.disk.last()); index++ {
		next := entrySpan{index, index, d.termAt(index), *d.configAt(index)}
		if n := len(spans); n > 0 && spans[n-1].isFollowedBy(&next) {
			spans[n-1].last = index
		} else {
			spans = append(spans, next)
		}
	}
	d.notes.committed = spans
}

func (s *entrySpan) isFollowedBy(next *entrySpan) bool {
	return s.last+1 == next.first && s.term == next.term && s.index == next.index
}

// checkSnapshots takes the result of Flush.
func (d *Driver) checkSnapshots(s *State) {
	d.noteCommitted(max(s.Commit, d.committed()))
	isShown := s.Snapshot.Index > 0
	if isShown {
		d.checkKept(&s.Snapshot)
	}
	for _, sent := range d.notes.sent {
		right, ok := d.notes.find(sent.Index, !isShown)
		switch {
		case ok:
			d.compare("sends", "MsgSnap", &sent.SnapshotMeta, &right, sent.hasConf && isShown) // other adapters may leave Conf empty
		case isShown:
			d.accuse("SMS/snapshot-differs", "sends a snapshot that ends with entry %d (MsgSnap), but the one that it keeps ends with entry %d (State.Snapshot)", sent.Index, s.Snapshot.Index)
		default:
			d.accuseOfIndex("sends", "MsgSnap", sent.Index)
		}
	}
	d.notes.sent = d.notes.sent[:0]
}

func (d *Driver) checkKept(kept *raft.SnapshotMeta) {
	right, ok := d.notes.find(kept.Index, !d.notes.isCompacting)
	switch {
	case ok:
		d.compare("keeps", "State.Snapshot", kept, &right, true)
		d.notes.held[kept.Index], d.forgotten = right, max(d.forgotten, kept.Index)
	case d.notes.isCompacting:
		d.accuse("SMS/snapshot-differs", "keeps a snapshot that ends with entry %d (State.Snapshot), but Compact has given it that of entry %d", kept.Index, d.snapshot.Index)
	default:
		d.accuseOfIndex("keeps", "State.Snapshot", kept.Index)
	}
}

func (d *Driver) accuseOfIndex(verb, place string, index uint64) {
	d.accuse("SMS/snapshot-differs", "%s a snapshot that ends with entry %d (%s), but it has got no such snapshot, and has not had that entry committed in its log; its newest snapshot ends with entry %d",
		verb, index, place, d.forgotten)
}

// compare takes two snapshots that end with the same entry.
func (d *Driver) compare(verb, place string, s, right *raft.SnapshotMeta, needsMembers bool) {
	hasMembers := !s.ConfState.IsEmpty() || needsMembers && d.can.ChangesMembers()
	switch {
	case s.Term != right.Term:
		d.accuse("SMS/snapshot-differs", "%s the snapshot of entry %d with term %d (%s), but that entry is of term %d", verb, s.Index, s.Term, place, right.Term)
	case hasMembers && !hasSameMembers(&s.ConfState, &right.ConfState):
		d.accuse("CFG/committed-config-differs", "%s the snapshot of entry %d with the members %s (%s), but as of that entry they are %s",
			verb, s.Index, raft.DescribeConfState(nil, &s.ConfState), place, raft.DescribeConfState(nil, &right.ConfState))
	}
}
