// Package ledger reads the disks of servers for the judges. It knows the file format from the
// documentation of package raft/storage, and shares no code with it, so that a mistake there cannot
// hide itself.
//
// It looks at guaranteed bytes: those that completed syncs cover, in files whose names are covered
// too. A power loss leaves at least these. After each sync, the package tells a [Judge] what a
// server would recover if the power failed now and took everything else. So the judge notices
// before any crash that a committed entry is not on the disks of a quorum, or that a vote is sent
// before it is on disk.
//
// What counts as guaranteed:
//
//   - A sync that fails, or that lies, guarantees nothing. A server that goes on after one has
//     promised more than its disk holds.
//   - After a power loss, all that is left is guaranteed, even if it was never synced (PowerLost).
//   - Damage does not change what is guaranteed while a process lives, because the process was
//     right to count on the bytes. The next process finds the damage and goes on from what is left.
//     From its start (Opening), the damaged bytes are what is guaranteed. The judge hears of the
//     damage when a process dies (PowerLost, Died), because the server is not to blame for what it
//     then forgets. Only damage that the disk itself did counts. Bytes may also be wrong because
//     the server wrote them so.
//   - If a server could recover nothing from a disk, the judge hears of an empty disk, and Refusal
//     has the reason.
//
// There are two ways to the same result, and tests compare them. One decodes the whole disk, as the
// format describes recovery. The other reads only what was appended since the last look. It costs
// O(new bytes) and usually allocates nothing. If something else than appending has happened, the
// first way takes over.
//
// The second way does not see bytes that are written over guaranteed ones in a file that keeps its
// length. The log never does that, and the next full decoding would show it.
package ledger

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// Judge gets the observations. checker.Cluster implements it and documents the methods.
type Judge interface {
	DiskEntry(node, index, term, hash uint64)
	DiskTruncated(node, last uint64)
	DiskSnapshot(node, index, term uint64)
	DiskCompacted(node, index uint64)
	DiskHardState(node, term, vote, commit uint64)
	ObserveDisk(node uint64, image *checker.DiskImage)
	RecoveredImage(node uint64, image *checker.DiskImage)
	Damaged(node uint64)
}

// Disk is a disk to decode. Files are sorted by name. The ledger only reads the bytes, and does not
// keep them.
type Disk interface {
	// DurableFiles and DurableFile return the names that survive any power loss, and the bytes of
	// each file that survive.
	DurableFiles() int
	DurableFile(i int) (name string, bytes []byte)
	// DurableChanges counts the changes of these names and bytes. OtherChanges returns an upper
	// bound on that count at the last change of anything except the bytes of file i.
	DurableChanges() uint64
	OtherChanges(i int) uint64
	// ChangedFrom returns the position of the first file whose name or bytes may have changed since
	// DurableChanges was before.
	ChangedFrom(before uint64) int
	// DamagedFile is DurableFile with the damage that a process would read.
	DamagedFile(i int) (name string, bytes []byte)
	// ViewFiles and ViewFile return the names and bytes that a process reads, including damage. If
	// a part of the file cannot be read, unreadable is the end of the last such block of 512 bytes.
	// These blocks are zeros.
	ViewFiles() int
	ViewFile(i int) (name string, bytes []byte, unreadable int64)
	// Damaged reports whether the disk damaged its durable bytes in a way that a single server
	// cannot survive.
	Damaged() bool
}

// Stats counts the decoded parts since Reset.
type Stats struct {
	Syncs     uint64 // syncs after which a disk was decoded
	Wholes    uint64 // disks that were decoded completely, including views
	Records   uint64 // complete records, not counting headers of segments
	Entries   uint64
	Snapshots uint64 // valid ones
	Bytes     uint64 // bytes of headers, records and snapshots, including damaged ones
}

// Ledger keeps a picture of every disk. Judge must be set. Otherwise the zero value is ready to
// use. It decodes each disk completely the first time.
type Ledger struct {
	Judge Judge

	reader reader
	nodes  []*picture // by id, from 0; nil for unknown ids
	fresh  outcome    // result of the last complete decoding
	files  []file     // scratch
	syncs  uint64
}

// Reset forgets all disks and keeps the memory.
func (l *Ledger) Reset() {
	for _, p := range l.nodes {
		if p != nil {
			p.forget()
		}
	}
	l.syncs = 0
	l.reader.stats = Stats{}
}

// Stats returns the counters.
func (l *Ledger) Stats() Stats {
	s := l.reader.stats
	s.Syncs = l.syncs
	return s
}

// Synced decodes a disk after a sync has completed or failed, even if the process that submitted it
// has crashed. Call it before any action that waited for the sync. Cost: O(new bytes), or O(names)
// if nothing is new.
func (l *Ledger) Synced(node uint64, d Disk) {
	l.syncs++
	p := l.picture(node)
	// The damaged data has been written again, perhaps with the same name.
	sound := p.damaged && !d.Damaged()
	if sound {
		p.damaged = false
	}
	if sound || !p.regular || !l.follow(p, d) {
		l.whole(p, d, false)
	}
	p.repay() // a snapshot of an older term may replace these entries before the next start
}

// PowerLost decodes a disk after a power loss. Call it before the next process starts. Cost: O(size
// of the disk).
func (l *Ledger) PowerLost(node uint64, d Disk) {
	l.whole(l.picture(node), d, true)
	l.Died(node, d)
}

// Died handles the end of a process for any reason. Call it before the next process starts. It
// tells the judge if the next process may find damage.
func (l *Ledger) Died(node uint64, d Disk) {
	l.picture(node).read = false
	if d.Damaged() {
		l.picture(node).scarred = true
		l.Judge.Damaged(node)
	}
}

// Wiped forgets a disk that was emptied. The caller tells the judge.
func (l *Ledger) Wiped(node uint64) { l.picture(node).forget() }

// Reading has the facts that a process can know about its disk when it starts.
type Reading struct {
	// Refusal is the reason why no server may recover from the disk, or "".
	Refusal string
	// Lost is the newest entry that the disk mentions but does not have, or zero.
	Lost raft.EntryID
	// Forgotten is an entry that an earlier process has reported as lost, if the disk no longer
	// mentions it although it was not damaged again.
	Forgotten raft.EntryID
}

// Opening decodes the disk that a starting process is about to read. Recovered uses the result.
// From now on the damage counts as part of the disk. Cost: O(size of the disk).
func (l *Ledger) Opening(node uint64, d Disk) Reading {
	p := l.picture(node)
	p.repay()
	l.view(p, d)
	p.read = true
	if p.reading.Refusal == "" && p.told().older(p.owed) {
		p.reading.Forgotten = raft.EntryID{Index: p.owed.index, Term: p.owed.term}
	}
	if was := p.damaged; was || d.Damaged() {
		p.damaged, p.scarred = d.Damaged(), true
		p.find(d)
		l.whole(p, d, false)
	}
	return p.reading
}

// Untold reports whether damage has removed guaranteed data without a trace on the disk (package
// raft/storage, "What cannot be told"). Then no server is to blame for the consequences. Call it
// before Opening. Cost: O(size of the disk).
func (l *Ledger) Untold(node uint64, d Disk) bool {
	if !d.Damaged() {
		return false
	}
	p := l.picture(node)
	l.view(p, d)
	damaged := p.reading
	told, term, vote := p.told(), p.opened.Term, p.opened.Vote
	l.files = l.files[:0]
	for i := range d.DurableFiles() {
		name, bytes := d.DurableFile(i)
		l.files = append(l.files, file{name: name, bytes: bytes})
	}
	l.read(p)
	if damaged.Refusal != "" || p.reading.Refusal != "" {
		return false
	}
	return told.older(p.told()) || term < p.opened.Term || term == p.opened.Term && vote != p.opened.Vote && p.opened.Vote != 0
}

// told returns the newest entry that the starting process can know about.
func (p *picture) told() identity {
	return newest(lastOf(&p.opened), identity{p.reading.Lost.Index, p.reading.Lost.Term})
}

func newest(a, b identity) identity {
	if a.older(b) {
		return b
	}
	return a
}

// view decodes the files that a process reads.
func (l *Ledger) view(p *picture, d Disk) {
	l.files = l.files[:0]
	for i := range d.ViewFiles() {
		name, bytes, unreadable := d.ViewFile(i)
		if _, _, snapshot := parseName(name, ".snap"); snapshot && unreadable > 0 {
			bytes = nil // a snapshot with an unreadable part is damaged
		}
		l.files = append(l.files, file{name, bytes, uint64(unreadable)})
	}
	l.read(p)
}

// read decodes files like a process that reads them.
func (l *Ledger) read(p *picture) {
	o := &l.fresh
	l.reader.decode(p.node, l.files, o)
	l.release()
	if p.mark = (place{}); o.refusal == "" {
		p.mark = markOf(o.table[:o.cursor+1]) // the log ends there
	}
	p.opened, o.disk = o.disk, p.opened
	p.reading = Reading{Refusal: o.refusal, Lost: raft.EntryID{Index: o.lost.index, Term: o.lost.term}}
}

// Recovered compares the state that a server recovered, as it told the judge, with the ledger's
// decoding of the same bytes: those at the start of its process (Opening). These may be more than
// the guaranteed bytes. A server that relies on them before its syncs complete is found by its
// messages.
//
// Without Opening, for a single process on an undamaged disk, Recovered decodes the current bytes.
// They have the same log, even if the process has already truncated torn data and begun a new file.
func (l *Ledger) Recovered(node uint64, d Disk) {
	p := l.picture(node)
	if !p.known {
		l.whole(p, d, false)
	}
	if !p.read {
		if d.Damaged() {
			return
		}
		l.view(p, d)
	}
	p.read = false
	p.owed = newest(p.owed, identity{p.reading.Lost.Index, p.reading.Lost.Term})
	l.Judge.RecoveredImage(node, &p.opened)
}

// Image returns the state of the disk that was last reported to the judge. The ledger owns it, and
// it is valid until the next call.
func (l *Ledger) Image(node uint64) *checker.DiskImage { return &l.picture(node).disk }

// Refusal returns the reason why no server may recover from the guaranteed part of the disk, or "".
func (l *Ledger) Refusal(node uint64) string { return l.picture(node).refusal }

func (l *Ledger) picture(node uint64) *picture {
	if node < uint64(len(l.nodes)) && l.nodes[node] != nil {
		return l.nodes[node]
	}
	if node >= checker.MaxNodes {
		panic(fmt.Sprintf("ledger: node id %d is not below %d", node, uint64(checker.MaxNodes)))
	}
	for uint64(len(l.nodes)) <= node {
		l.nodes = append(l.nodes, nil)
	}
	l.nodes[node] = &picture{node: node}
	return l.nodes[node]
}

// whole decodes the guaranteed part of a disk completely. It tells the judge if the result is new,
// or if always is set.
func (l *Ledger) whole(p *picture, d Disk, always bool) {
	o := &l.fresh
	p.changes = d.DurableChanges()
	l.decode(p, d, o)
	news := always || !p.known || !sameImage(&p.disk, &o.disk)
	p.known = true
	p.outcome, l.fresh = l.fresh, p.outcome
	if news && p.beginsAfter != 0 && !p.scarred {
		l.Judge.DiskCompacted(p.node, p.beginsAfter)
	}
	if news {
		l.Judge.ObserveDisk(p.node, &p.disk)
	}
}

// decode decodes the guaranteed part of the disk.
func (l *Ledger) decode(p *picture, d Disk, o *outcome) {
	l.files = l.files[:0]
	for i := range d.DurableFiles() {
		name, bytes := d.DurableFile(i)
		if p.damaged && p.found(name) {
			name, bytes = d.DamagedFile(i)
		}
		l.files = append(l.files, file{name: name, bytes: bytes})
	}
	l.reader.decode(p.node, l.files, o)
	l.release()
}

// release drops the references to the bytes of disks.
func (l *Ledger) release() { clear(l.files) }
