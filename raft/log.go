package raft

import "fmt"

// raftLog is the log of a server, with several indexes into it:
//
//	offset <= applied <= applying <= commit          offset <= stable <= handed <= last
//	applying <= stable
//
// While a snapshot is being installed, applied and stable may be below offset. The snapshot has
// already replaced the log, but it is not on disk and not in the state machine yet.
//
// Each slot of the array is written once. An append grows the array, and truncate gives up the
// capacity after the cut. So a slice of the log stays valid as long as it is in use, and messages
// and Readies contain slices instead of copies.
type raftLog struct {
	id         uint64 // for panics only
	offset     uint64 // the index before entries[0]
	offsetTerm uint64
	entries    []Entry
	slab       slab
	settled    uint64 // min(commit, stable), and at least offset
	unsettled  uint64 // size of the data in the entries after settled

	commit   uint64 // known to be committed
	applying uint64 // last entry in any Ready.Committed
	applied  uint64 // last entry that the host has reported as applied
	handed   uint64 // last entry in any Ready.Entries
	stable   uint64 // last durable entry
}

func (l *raftLog) lastIndex() uint64 { return l.offset + uint64(len(l.entries)) }

func (l *raftLog) lastTerm() uint64 {
	if n := len(l.entries); n > 0 {
		return l.entries[n-1].Term
	}
	return l.offsetTerm
}

// term returns the term of the entry at index. ok is false if the log does not have it.
func (l *raftLog) term(index uint64) (term uint64, ok bool) {
	switch {
	case index == l.offset:
		return l.offsetTerm, true
	case index > l.offset && index-l.offset <= uint64(len(l.entries)):
		return l.entries[index-l.offset-1].Term, true
	}
	return 0, false
}

// matches reports whether the log has the entry (index, term). (0, 0) is the beginning of every
// log.
func (l *raftLog) matches(index, term uint64) bool {
	own, ok := l.term(index)
	return ok && own == term
}

// slice returns the entries from index from to index to, without a copy. It returns nil if from is
// greater than to.
func (l *raftLog) slice(from, to uint64) []Entry {
	if from > to {
		return nil
	}
	if from <= l.offset || to > l.lastIndex() {
		panic(fmt.Sprintf("raft: n%d sliced entries %d to %d of a log that has %d to %d",
			l.id, from, to, l.offset+1, l.lastIndex()))
	}
	a, b := from-l.offset-1, to-l.offset
	return l.entries[a:b:b]
}

// upToDate reports whether a log that ends with (lastIndex, lastTerm) is at least as new as this
// one (paper §5.4.1).
func (l *raftLog) upToDate(lastIndex, lastTerm uint64) bool {
	own := l.lastTerm()
	return lastTerm > own || lastTerm == own && lastIndex >= l.lastIndex()
}

// appendOwn appends an entry that a leader has made. It copies the data.
func (l *raftLog) appendOwn(term uint64, data []byte) uint64 {
	index := l.lastIndex() + 1
	l.unsettled += uint64(len(data))
	l.entries = append(l.entries, Entry{Term: term, Index: index, Type: EntryNormal, Data: l.slab.copy(data)})
	return index
}

// follow adds entries from a leader, which follow an entry in the log. It skips entries that the
// log already has, so that an old append cannot shorten the log. From the first different entry on,
// it replaces the rest (paper §5.3, R02). It returns the index of the first removed entry, or 0. It
// copies the data.
func (l *raftLog) follow(entries []Entry) (truncated uint64) {
	for i := range entries {
		e := &entries[i]
		term, ok := l.term(e.Index)
		if ok && term == e.Term {
			continue
		}
		if ok {
			truncated = e.Index
			l.truncate(e.Index, e.Term)
		}
		l.appendCopies(entries[i:])
		return truncated
	}
	return 0
}

// truncate removes the entries from index on, because an entry of this term replaces the first of
// them.
func (l *raftLog) truncate(index, term uint64) {
	if index <= l.commit {
		own, _ := l.term(index)
		panic(fmt.Sprintf("raft: n%d would truncate committed entry %d (commit %d): it has term %d, the leader's has term %d",
			l.id, index, l.commit, own, term))
	}
	keep := index - l.offset - 1
	l.unsettled -= dataBytes(l.entries[keep:])
	// Without capacity, the next append uses a new array, and slices of the removed entries stay
	// valid.
	l.entries = l.entries[:keep:keep]
	l.handed = min(l.handed, index-1)
	l.stable = min(l.stable, index-1)
}

func (l *raftLog) appendCopies(entries []Entry) {
	if next := l.lastIndex() + 1; entries[0].Index != next {
		panic(fmt.Sprintf("raft: n%d would append entry %d where %d is next", l.id, entries[0].Index, next))
	}
	size := 0
	for i := range entries {
		size += len(entries[i].Data)
	}
	l.unsettled += uint64(size)
	l.slab.reserve(size)
	for i := range entries {
		l.entries = append(l.entries, entries[i])
		l.entries[len(l.entries)-1].Data = l.slab.copy(entries[i].Data)
	}
}

// conflictByTerm returns the last entry at or before index whose term is at most the given one. It
// shortens the search for the point where two logs agree: every later entry up to index has a
// larger term than the other log can have there, so it cannot match. It costs O(skipped entries).
func (l *raftLog) conflictByTerm(index, term uint64) (at, atTerm uint64) {
	index = min(index, l.lastIndex())
	for index > l.offset {
		own := l.entries[index-l.offset-1].Term
		if own <= term {
			return index, own
		}
		index--
	}
	return index, l.offsetTerm
}

// commitTo raises the commit index, which never decreases (R06).
func (l *raftLog) commitTo(index uint64) bool {
	if index <= l.commit {
		return false
	}
	if last := l.lastIndex(); index > last {
		panic(fmt.Sprintf("raft: n%d is told that entry %d is committed, but its log ends at %d: entries it acknowledged are lost",
			l.id, index, last))
	}
	l.commit = index
	l.settle()
	return true
}

// stableTo raises the index of the last durable entry.
func (l *raftLog) stableTo(index uint64) bool {
	if index <= l.stable {
		return false
	}
	l.stable = index
	l.settle()
	return true
}

// settle updates settled. A cut of the log never lowers it.
func (l *raftLog) settle() {
	if to := min(l.commit, l.stable); to > l.settled {
		l.unsettled -= dataBytes(l.slice(l.settled+1, to))
		l.settled = to
	}
}

// appliable returns the last entry that may be applied. It must be committed, and durable on this
// server.
func (l *raftLog) appliable() uint64 { return min(l.commit, l.stable) }

// slab allocates the copies of small data from larger blocks, so that an entry does not cost an
// allocation of its own. A block is freed with the last entry in it.
type slab struct{ free []byte }

const slabSize = 4096

// reserve ensures that the next n bytes come from one block.
func (s *slab) reserve(n int) {
	if n > len(s.free) {
		s.free = make([]byte, max(n, slabSize))
	}
}

// copy returns a copy of data that is never overwritten, or nil for empty data.
func (s *slab) copy(data []byte) []byte {
	n := len(data)
	if n == 0 {
		return nil
	}
	s.reserve(n)
	c := s.free[:n:n]
	s.free = s.free[n:]
	copy(c, data)
	return c
}
