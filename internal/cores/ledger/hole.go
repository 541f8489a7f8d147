package ledger

import "bytes"

// bad judges a place without the expected header or record, at offset of table[i]. It returns true
// for a hole: the data was durable and is damaged, and reading continues after it. It returns false
// for a torn write at the end of the log.
//
// The place is a hole in two cases. A mark in another header or record may show that this place was
// durable when the mark was written. Or a later segment may form a valid log together with the
// snapshot, without the data before it. Otherwise it is torn.
func (w *walk) bad(i int, offset uint64) bool {
	here := place{w.table[i].log.number, offset}
	for j := w.next(-1); j >= 0; j = w.next(j) {
		s := &w.table[j].log
		if s.valid && (here.before(s.header.mark) || j > i && s.header.last.index <= w.snapshot.index) || w.marked(j, here) {
			w.holed = true
			return true
		}
	}
	if w.hidden(i, offset) {
		w.refusal = refusedUnreadable
	}
	return false
}

// hidden reports whether a part after a place cannot be read. A server that truncated the log here
// might cut off durable entries.
func (w *walk) hidden(i int, offset uint64) bool {
	if w.files[i].unreadable > offset {
		return true
	}
	for j := w.next(i); j >= 0; j = w.next(j) {
		if w.files[j].unreadable > 0 {
			return true
		}
	}
	return false
}

// marked reports whether the head of a record in a segment shows that a place was durable.
func (w *walk) marked(i int, here place) bool {
	var h head
	for from, ok := w.findHead(i, 0, &h); ok; from, ok = w.findHead(i, from+1, &h) {
		if here.before(h.mark) {
			return true
		}
	}
	return false
}

// findHead returns the offset of the first valid head in the valid part of a segment, from an offset
// on.
func (w *walk) findHead(i int, from uint64, h *head) (offset uint64, ok bool) {
	content := w.files[i].bytes
	for end := min(w.limit(i), uint64(len(content))); from < end; from++ {
		next := bytes.Index(content[from:], []byte(recordMagic))
		if next < 0 {
			break
		}
		if from += uint64(next); from < end && w.reader.head(content, from, w.table[i].log.seed, h) {
			return from, true
		}
	}
	return 0, false
}
