package ledger

import "fmt"

// markOf returns the greatest mark in the valid headers of these segments.
func markOf(all []known) (greatest place) {
	for i := range all {
		if s := &all[i].log; all[i].kind == kindSegment && s.valid && !s.dead && greatest.before(s.header.mark) {
			greatest = s.header.mark
		}
	}
	return greatest
}

// begun returns the newest segment, with its header. Its name is the last one of all segments.
func (l *Ledger) begun(node uint64, d Disk) (newest known) {
	for i := d.DurableFiles() - 1; i >= 0; i-- {
		name, bytes := d.DurableFile(i)
		if newest.parse(&l.reader, node, name); newest.kind == kindSegment {
			newest.log.valid = l.reader.header(bytes, &newest.log)
			return newest
		}
	}
	return known{}
}

// MarkForgotten says how the segment with which a process has begun breaks the rule that it gets the
// greatest mark that the process has read, or "". Otherwise the next process could mistake damage for
// an unfinished write. Call it after Recovered.
func (l *Ledger) MarkForgotten(node uint64, d Disk) string {
	p := l.picture(node)
	newest := l.begun(node, d)
	h := &newest.log.header
	if !newest.log.valid || h.flags&flagAnew != 0 || !h.mark.before(p.mark) {
		return ""
	}
	return fmt.Sprintf("the mark in %s is offset %d of segment %d, but the process has read the mark at offset %d of segment %d",
		newest.name, h.mark.offset, h.mark.segment, p.mark.offset, p.mark.segment)
}
