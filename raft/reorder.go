package raft

import (
	"cmp"
	"slices"
)

// keepAfter is the number of early appends, beyond those that arrive in order, after which a follower keeps
// all of them. Up to there, a refusal repairs a loss sooner, and the leader repeats little.
const keepAfter = 16

// reorderBuffer has the entries behind a gap in the log, once many appends were too early. After each refusal,
// a leader sends its whole window again. If the network reorders that window too, it causes more refusals, and
// the messages multiply. So such a follower keeps the entries, and refuses only when the wait of overtaking ends.
//
// A leader never changes its entries within its term. So they stay valid for as long as that term lasts.
type reorderBuffer struct {
	from    agreed  // the term and the membership of the appends
	excess  int     // early appends less those that made the log longer. It stays at keepAfter once it gets there.
	reached uint64  // the last entry that an append has verified
	entries []Entry // copies, in ascending order, with gaps
	bytes   uint64  // size of their data
	newest  Message // the early append with the highest round, without its entries
}

// search returns the position of the first entry at or after index, and whether it is at index.
func (b *reorderBuffer) search(index uint64) (int, bool) {
	return slices.BinarySearchFunc(b.entries, index, func(e Entry, index uint64) int { return cmp.Compare(e.Index, index) })
}

// bufferEarly counts an early append, and reports whether the buffer has taken all its entries. The buffer
// has the size of a window, by this server's own limits.
func (r *Raft) bufferEarly(m *Message) bool {
	b := &r.reorder
	if b.excess < keepAfter {
		b.excess++
		return false
	}
	if m.Round >= b.newest.Round {
		b.newest = *m
		b.newest.Entries = nil
	}
	for _, e := range m.Entries {
		i, found := b.search(e.Index)
		if found {
			continue
		}
		bytes := b.bytes + uint64(len(e.Data))
		if len(b.entries)/r.cfg.MaxEntriesPerMessage >= r.cfg.MaxInflight || bytes > uint64(r.cfg.MaxInflightBytes) {
			return false
		}
		e.Data = slices.Clone(e.Data)
		b.entries = slices.Insert(b.entries, i, e)
		b.bytes = bytes
	}
	return true
}

// acceptBuffered follows the append m, which has verified the log up to last. It stores the buffered entries
// that continue from there without a gap. It returns the append to answer, and the last verified entry.
func (r *Raft) acceptBuffered(m *Message, last uint64) (*Message, uint64) {
	b := &r.reorder
	if b.from != r.agreed {
		*b = reorderBuffer{from: r.agreed}
	}
	if m.Quiet || m.Epoch != b.from.epoch || last <= b.reached {
		return m, last
	}
	b.reached = last
	if b.excess < keepAfter {
		b.excess = max(b.excess-1, 0)
		return m, last
	}
	first, _ := b.search(last + 1)
	end := first
	for end < len(b.entries) && b.entries[end].Index == last+1+uint64(end-first) {
		end++
	}
	if end > first {
		term, _ := r.log.term(last) // the log has this entry, so accept succeeds
		b.reached, _ = r.accept(&Message{Index: last, LogTerm: term, Entries: b.entries[first:end], Commit: max(m.Commit, b.newest.Commit)})
		m = &b.newest
	}
	b.bytes -= dataBytes(b.entries[:end])
	b.entries = slices.Delete(b.entries, 0, end)
	return m, b.reached
}
