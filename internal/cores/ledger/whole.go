package ledger

import (
	"math"
	"slices"

	"raftsim/checker"
)

// file is a file to decode.
type file struct {
	name  string
	bytes []byte
	// unreadable is the end of the last part that cannot be read, or 0. Unreadable parts are zeros
	// in bytes.
	unreadable uint64
}

// outcome is the state that a server recovers from a disk, and the position at which reading ended.
type outcome struct {
	disk    checker.DiskImage
	refusal string // why no server may recover from the disk, which is then empty
	// beginsAfter: index after which the log begins, if no snapshot covers the part before;
	// otherwise 0.
	beginsAfter uint64
	lost        identity // the newest entry that the disk mentions but the log does not have

	table []known
	// regular means that a log which is only appended to continues at offset of the segment
	// table[cursor], after the record with checksum sum.
	regular bool
	cursor  int
	offset  uint64
	sum     uint32
}

func (o *outcome) clear() {
	*o = outcome{disk: checker.DiskImage{Entries: o.disk.Entries[:0]}, table: o.table[:0]}
}

// known has the facts about a file.
type known struct {
	name string
	size int
	kind kind
	of   identity // the last entry of a snapshot
	log  segment
}

type kind uint8

const (
	kindOther kind = iota // a temporary file or an unknown one
	kindSegment
	kindSnapshot
)

// segment has the facts about one file of the log.
type segment struct {
	number, life uint64 // from the name
	seed         uint32 // see reader.seed
	valid        bool   // the header is valid
	dead         bool   // not part of the log
	header       header
	low          identity // the lowest entry after which a record of the segment begins
}

// parse sets k from the name of the file.
func (k *known) parse(r *reader, member uint64, name string) {
	*k = known{name: name}
	if number, life, ok := parseName(name, ".log"); ok {
		k.kind, k.log = kindSegment, segment{number: number, life: life, seed: r.seed(member, number, life)}
	} else if index, term, ok := parseName(name, ".snap"); ok {
		k.kind, k.of = kindSnapshot, identity{index, term}
	}
}

// after reports whether s comes after the segment with this number and incarnation.
func (s *segment) after(number, life uint64) bool {
	return s.number > number || s.number == number && s.life > life
}

// names reports whether h names s as the segment before it.
func (h *header) names(s *segment) bool {
	return h.flags&flagAnew == 0 && h.prevSegment == s.number && h.prevLife == s.life
}

// These are the reasons to refuse a disk.
const (
	refusedEmpty      = "no valid header"
	refusedMember     = "a segment is another member's"
	refusedType       = "an entry has an unknown type"
	refusedTerm       = "the term is older than the snapshot or the log"
	refusedNothing    = "the beginning of the log is missing, and there is no snapshot"
	refusedUnreadable = "something after the apparent end of the log cannot be read"
)

// decode recovers the member's state from its files, which must be sorted by name. Cost: O(size of
// the files).
func (r *reader) decode(member uint64, files []file, o *outcome) {
	r.stats.Wholes++
	o.clear()
	snapshot, damaged := identity{}, identity{}
	for i := range files {
		o.table = append(o.table, known{})
		k := &o.table[i]
		k.parse(r, member, files[i].name)
		k.size = len(files[i].bytes)
		if k.kind == kindSegment {
			k.log.valid = r.header(files[i].bytes, &k.log)
			k.log.low = k.log.header.last
		}
	}
	for i := len(files) - 1; i >= 0; i-- {
		switch k := &o.table[i]; {
		case k.kind != kindSnapshot || !snapshot.older(k.of):
		case r.snapshot(files[i].bytes, member, k.of):
			snapshot = k.of
		case damaged.older(k.of):
			damaged = k.of
		}
	}
	bury(o.table)
	if o.refusal = strangers(o.table, member); o.refusal != "" {
		return
	}
	w := &r.walk
	w.begin(r, files, o.table, snapshot, damaged)
	w.read()
	w.finish(o)
	w.files, w.table = nil, nil
}

// bury marks the segments that are not part of the log. A valid header names the segment before it,
// so all segments between the two are dead. If the log begins anew with a segment, all earlier ones
// are dead. Cost: O(segments). The loop goes backwards, so it only needs the oldest segment that a
// later header continues.
func bury(all []known) {
	oldest, anew := segment{number: math.MaxUint64, life: math.MaxUint64}, false
	for i := len(all) - 1; i >= 0; i-- {
		if all[i].kind != kindSegment {
			continue
		}
		s := &all[i].log
		s.dead = anew || s.after(oldest.number, oldest.life)
		if h := &s.header; s.valid && h.flags&flagAnew != 0 {
			anew = true
		} else if s.valid && oldest.after(h.prevSegment, h.prevLife) {
			oldest.number, oldest.life = h.prevSegment, h.prevLife
		}
	}
}

// strangers returns a reason to refuse the disk if it has no valid header, or belongs to another
// member.
func strangers(all []known, member uint64) (refusal string) {
	refusal = refusedEmpty
	for i := range all {
		if s := &all[i].log; s.valid {
			if s.header.id != member {
				return refusedMember
			}
			refusal = ""
		}
	}
	return refusal
}

// finish determines the final state of the log.
func (w *walk) finish(o *outcome) {
	if o.refusal = w.refusal; o.refusal == "" && !w.headed {
		o.refusal = refusedEmpty
	}
	if o.refusal != "" {
		return
	}
	img := &o.disk
	img.Term, img.Vote = w.hard.term, w.hard.vote
	img.SnapshotIndex, img.SnapshotTerm = w.snapshot.index, w.snapshot.term
	chosen := len(w.stretches) - 1
	for chosen >= 0 && !w.stretches[chosen].holds(w.snapshot) {
		chosen--
	}
	newest := len(w.stretches) - 1
	if chosen < 0 && w.top().base.index > w.snapshot.index {
		o.beginsAfter = w.top().base.index
	}
	switch {
	case chosen >= 0:
		s := &w.stretches[chosen]
		img.Offset, img.OffsetTerm = s.base.index, s.base.term
		img.Entries = append(img.Entries[:0], s.entries...)
		img.Commit = min(s.commit, lastOf(img).index)
	case w.snapshot.index == 0:
		o.refusal = refusedNothing
	default:
		img.Offset, img.OffsetTerm = w.snapshot.index, w.snapshot.term
		img.Commit = w.snapshot.index
	}
	if o.refusal == "" && img.Term < max(img.SnapshotTerm, lastOf(img).term) {
		o.refusal = refusedTerm
	}
	if o.refusal != "" {
		o.disk = checker.DiskImage{Entries: img.Entries[:0]}
		return
	}
	img.Commit = max(img.Commit, w.snapshot.index)
	if chosen < 0 && w.replaced() {
		w.told = identity{}
	}
	o.lost = w.lost(lastOf(img))
	o.regular = chosen == newest && w.ended
	o.cursor, o.offset, o.sum = w.at, w.offset, w.sum
}

// lastOf returns the identity of the log's last entry.
func lastOf(img *checker.DiskImage) identity {
	if n := len(img.Entries); n > 0 {
		return identity{img.Offset + uint64(n), img.Entries[n-1].Term}
	}
	return identity{img.Offset, img.OffsetTerm}
}

// holds reports whether the log of img has this entry or begins after it.
func holds(img *checker.DiskImage, id identity) bool {
	if id.index < img.Offset || id.index-img.Offset > uint64(len(img.Entries)) {
		return false
	}
	if id.index == img.Offset {
		return id.term == img.OffsetTerm
	}
	return img.Entries[id.index-img.Offset-1].Term == id.term
}

func sameImage(a, b *checker.DiskImage) bool {
	return a.Term == b.Term && a.Vote == b.Vote && a.Commit == b.Commit &&
		a.SnapshotIndex == b.SnapshotIndex && a.SnapshotTerm == b.SnapshotTerm &&
		a.Offset == b.Offset && a.OffsetTerm == b.OffsetTerm && slices.Equal(a.Entries, b.Entries)
}
