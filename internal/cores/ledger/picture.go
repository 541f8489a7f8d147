package ledger

import (
	"encoding/binary"
	"slices"

	"raftsim/checker"
)

// picture is the state of one disk as reported to the judge.
type picture struct {
	outcome
	node    uint64
	known   bool   // the judge knows this disk
	changes uint64 // the disk's DurableChanges when it was last decoded

	damaged bool // the current process has found damage
	scarred bool // the disk was damaged, so missing data is not the server's fault
	// life, snapshot and sound say which files the process found when it started on a damaged disk:
	// segments of incarnations up to life, and snapshots up to index snapshot, of which those up to
	// sound are undamaged.
	life, snapshot, sound uint64

	opened  checker.DiskImage // the state that the current process read at its start
	reading Reading
	read    bool  // opened is known
	mark    place // the greatest mark in the headers that it read then
	// owed: the newest entry that a server has recovered as lost; until the log is as new, the disk
	// must mention it.
	owed identity

	other  []known              // reused: the files after a change of names
	values []checker.ImageEntry // reused: the entries of a record
}

func (p *picture) forget() {
	p.outcome.clear()
	p.known, p.read, p.damaged, p.scarred, p.owed = false, false, false, false, identity{}
}

// repay clears owed if the guaranteed log is as new as the lost entry.
func (p *picture) repay() {
	if p.owed != (identity{}) && !lastOf(&p.disk).older(p.owed) {
		p.owed = identity{}
	}
}

// find records which files a starting process finds.
func (p *picture) find(d Disk) {
	p.life, p.sound, p.snapshot = 0, 0, 0
	if p.read {
		p.sound = p.opened.SnapshotIndex
	}
	for i := range d.ViewFiles() {
		name, _, _ := d.ViewFile(i)
		if _, life, ok := parseName(name, ".log"); ok {
			p.life = max(p.life, life)
		} else if index, _, ok := parseName(name, ".snap"); ok {
			p.snapshot = max(p.snapshot, index)
		}
	}
}

// found reports whether the process found a file at its start, and did not write it itself. The
// process may have written again the snapshot that it continues from.
func (p *picture) found(name string) bool {
	if _, life, ok := parseName(name, ".log"); ok {
		return life <= p.life
	}
	index, _, ok := parseName(name, ".snap")
	return ok && index > p.sound && index <= p.snapshot
}

// follow reports the new data of a regular picture. It returns false if only a complete decoding
// can tell. The picture then still has the state that was last reported.
func (l *Ledger) follow(p *picture, d Disk) bool {
	before := p.changes
	p.changes = d.DurableChanges()
	if p.changes == before {
		return true
	}
	files := p.table
	if p.cursor < d.DurableFiles() && d.OtherChanges(p.cursor) <= before {
		// This is the usual case: only the last segment has grown.
		f := &files[p.cursor]
		_, bytes := d.DurableFile(p.cursor)
		return len(bytes) >= f.size && l.records(p, f, bytes)
	}
	from := d.ChangedFrom(before)
	if d.DurableFiles() != len(files) {
		return l.renamed(p, d, from)
	}
	grown := false
	for i := from; i < len(files); i++ {
		f := &files[i]
		name, bytes := d.DurableFile(i)
		switch {
		case name != f.name:
			return l.renamed(p, d, i)
		case len(bytes) == f.size:
		case f.kind == kindOther || f.log.dead:
			f.size = len(bytes)
		case f.kind == kindSnapshot || i < p.cursor || len(bytes) < f.size:
			return false
		default:
			grown = true
		}
	}
	return !grown || l.advance(p, d)
}

// advance continues to read at the cursor.
func (l *Ledger) advance(p *picture, d Disk) bool {
	files := p.table
	for {
		_, bytes := d.DurableFile(p.cursor)
		if !l.records(p, &files[p.cursor], bytes) {
			return false
		}
		next, empty := -1, true
		for i := p.cursor + 1; i < len(files); i++ {
			if files[i].kind != kindSegment || files[i].log.dead {
				continue
			}
			_, later := d.DurableFile(i)
			if next < 0 {
				next = i
			}
			empty = empty && len(later) == 0
		}
		if empty {
			return true
		}
		if !l.enter(p, next, d) {
			return false
		}
	}
}

// records reads the new records in the file at the cursor.
func (l *Ledger) records(p *picture, f *known, bytes []byte) bool {
	for p.offset < uint64(len(bytes)) {
		if !l.record(p, &f.log, bytes) {
			return false
		}
	}
	f.size = len(bytes)
	return true
}

// enter moves the cursor to the next segment.
func (l *Ledger) enter(p *picture, next int, d Disk) bool {
	before, k := &p.table[p.cursor].log, &p.table[next].log
	_, bytes := d.DurableFile(next)
	h := &k.header
	k.valid = l.reader.header(bytes, k)
	if !k.valid || h.carried != 0 || h.id != p.node || !h.names(before) || h.prevEnd != p.offset || h.prevSum != p.sum || !l.cut(p, h.last, true) {
		return false
	}
	k.low = h.last
	p.cursor, p.offset, p.sum = next, uint64(h.length), h.sum
	l.promise(p, &h.hard)
	return true
}

// record reads the record at the cursor.
func (l *Ledger) record(p *picture, k *segment, bytes []byte) bool {
	r := &l.reader
	var h head
	if !r.head(bytes, p.offset, k.seed, &h) || h.chain != p.sum {
		return false
	}
	le := binary.LittleEndian
	p.values = p.values[:0]
	at := p.offset + uint64(h.length)
	for table := h.table; len(table) > 0; table = table[rowBytes:] {
		length := le.Uint32(table[9:])
		data, ok := r.datum(bytes, at, length, le.Uint32(table[13:]), k.seed)
		if !ok {
			return false
		}
		hash, ok := contentHash(table[8], data)
		if !ok {
			return false
		}
		p.values = append(p.values, checker.ImageEntry{Term: le.Uint64(table), Hash: hash})
		at += uint64(length)
	}
	if !l.cut(p, h.prev, h.count == 0) {
		return false
	}
	if h.prev.index < k.low.index {
		k.low = h.prev
	}
	index := h.prev.index
	for i := range p.values {
		index++
		l.Judge.DiskEntry(p.node, index, p.values[i].Term, p.values[i].Hash)
	}
	p.disk.Entries = append(p.disk.Entries, p.values...)
	r.stats.Records++
	r.stats.Entries += uint64(len(p.values))
	p.offset, p.sum = h.end(p.offset), h.sum
	l.promise(p, &h.hard)
	return true
}

// cut truncates the log after this entry. tell says whether to report that to the judge. It is not
// needed if an entry follows. cut returns false if the entry is not in the log, or is below the
// snapshot.
func (l *Ledger) cut(p *picture, last identity, tell bool) bool {
	img := &p.disk
	if lastOf(img) == last {
		return true
	}
	if last.index < img.SnapshotIndex || !holds(img, last) {
		return false
	}
	img.Entries = img.Entries[:last.index-img.Offset]
	if tell {
		l.Judge.DiskTruncated(p.node, last.index)
	}
	return true
}

func (l *Ledger) promise(p *picture, h *hardState) {
	img := &p.disk
	img.Term, img.Vote, img.Commit = h.term, h.vote, max(h.commit, img.SnapshotIndex)
	l.Judge.DiskHardState(p.node, img.Term, img.Vote, img.Commit)
}

// renamed handles changes of file names from a position on: new snapshots and segments, and removed
// segments at the beginning.
func (l *Ledger) renamed(p *picture, d Disk, from int) bool {
	shorter, ok := l.match(p, d, from)
	if !ok {
		return false
	}
	img := &p.disk
	files := p.table
	before := identity{img.SnapshotIndex, img.SnapshotTerm}
	newest := before
	for i := from; i < len(files); i++ {
		if k := &files[i]; k.kind == kindSnapshot && k.size < 0 {
			_, bytes := d.DurableFile(i)
			k.size = len(bytes)
			if l.reader.snapshot(bytes, p.node, k.of) && newest.older(k.of) {
				newest = k.of
			}
		}
	}
	if newest != before {
		img.SnapshotIndex, img.SnapshotTerm = newest.index, newest.term
		img.Commit = max(img.Commit, newest.index)
		l.Judge.DiskSnapshot(p.node, newest.index, newest.term)
		if !holds(img, newest) {
			return false
		}
	}
	if !shorter {
		return l.advance(p, d)
	}
	low := files[p.cursor].log.low
	for i := range files[:p.cursor] {
		if k := &files[i]; k.kind == kindSegment && !k.log.dead && k.log.low.index < low.index {
			low = k.log.low
		}
	}
	if low.index > img.SnapshotIndex {
		return false
	}
	if low.index > img.Offset {
		l.Judge.DiskCompacted(p.node, low.index)
		if !holds(img, low) {
			return false
		}
		img.Entries = slices.Delete(img.Entries, 0, int(low.index-img.Offset))
		img.Offset, img.OffsetTerm = low.index, low.term
	}
	return l.advance(p, d)
}

// match updates the table of files after names have changed from a position on. New snapshots get a
// negative size. shorter is true if segments were removed. ok is false if the change is not one
// that a continuing log makes.
func (l *Ledger) match(p *picture, d Disk, from int) (shorter, ok bool) {
	old, cursor := p.table, -1
	p.other = p.other[:0] // replaces the part of old that begins with the first different file
	files := d.DurableFiles()
	same := min(from, files, len(old))
	for ; same < min(files, len(old)); same++ {
		if name, _ := d.DurableFile(same); name != old[same].name {
			break
		}
	}
	live := false // a segment of the log is still there
	for i := 0; i < same && !live; i++ {
		live = old[i].kind == kindSegment && !old[i].log.dead
	}
	if p.cursor < same {
		cursor = p.cursor
	}
	at := same // position in old
	for i := same; i < files; i++ {
		name, _ := d.DurableFile(i)
		for ; at < len(old) && old[at].name < name; at++ {
			if !p.dispensable(at, live) {
				return false, false
			}
			shorter = shorter || old[at].kind == kindSegment
		}
		if at < len(old) && old[at].name == name {
			k := &old[at]
			if at == p.cursor {
				cursor = i
			}
			live = live || k.kind == kindSegment && !k.log.dead
			p.other = append(p.other, *k)
			at++
			continue
		}
		p.other = append(p.other, known{})
		k := &p.other[i-same]
		k.parse(&l.reader, p.node, name)
		if k.kind == kindSnapshot {
			k.size = -1
		}
		if last := &old[p.cursor].log; k.kind == kindSegment && !k.log.after(last.number, last.life) {
			return false, false
		}
	}
	for ; at < len(old); at++ {
		if !p.dispensable(at, live) {
			return false, false
		}
		shorter = shorter || old[at].kind == kindSegment
	}
	p.table, p.cursor = append(old[:same], p.other...), cursor
	return shorter, true
}

// dispensable reports whether the picture stays valid if this file is removed. live means that an
// earlier segment is still there.
func (p *picture) dispensable(i int, live bool) bool {
	switch k := &p.table[i]; k.kind {
	case kindSegment:
		return k.log.dead || i < p.cursor && !live
	case kindSnapshot:
		return k.of != identity{p.disk.SnapshotIndex, p.disk.SnapshotTerm}
	}
	return true
}
