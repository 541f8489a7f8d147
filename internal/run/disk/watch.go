package disk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/sim"
)

// Cause says why a disk has lost data.
type Cause uint8

const (
	ByPowerLoss Cause = iota
	ByCorruption
	ByWipe
)

// Never is the time of something that has not happened.
const Never sim.Time = -1

// Loss describes the change of one name. For a wipe it describes all files together.
type Loss struct {
	Cause    Cause
	File     string // "" for a wipe, and for a removed file
	Files    int    // that a wipe has taken
	Text     string // a sentence with the machine as its subject
	Had, Has int    // the sizes before and after; -1 if the name does not exist
	Damaged  int    // the number of bytes that differ below both sizes
	Reverted bool   // these bytes are not torn: the whole file is what was durable before the power loss
	// Undone is the change of a directory that is lost, as a call and its paths: "rename" with two, or "unlink" with one.
	// "name" stands for any call that has given File its name. It is nil if only contents are lost.
	Undone []string
	// WrittenAs is the path to which the first lost bytes were written, if a rename has changed it since. See NoteRename.
	WrittenAs string

	// The other fields follow the file, if it survives with another name.
	Before, After []byte // the contents without holes; valid during the call
	Lost          Span   // from the first to the last byte that is gone or changed
	Times
}

// Times says how the lost bytes of a Sparse file were written. Each time may be Never.
type Times struct {
	FirstWrite, LastWrite sim.Time // of lost bytes
	Mapped                bool     // some were stored in a mapping, at an unknown time
	Synced                sim.Time // the beginning of the file's last sync that took effect
	SyncFailed            sim.Time // the beginning of the last failed sync, if that followed a lost write
	Syncing               bool     // a sync of the file was under way
}

// Watch makes the disk report each loss, until Reset. That does not change the run. The disk then remembers the
// time of each write, and copies all files at a power loss.
func (d *Disk) Watch(report func(Loss)) { d.report = report }

// WatchFailedSyncs makes the disk name the file of each sync that SyncFails strikes, until Reset.
func (d *Disk) WatchFailedSyncs(report func(file string)) { d.reportSync = report }

// WatchDurable makes the disk report the bytes that each sync of a file makes durable, until Reset. The changed ranges follow each
// other without gaps. The bytes are valid only during the call.
func (d *Disk) WatchDurable(report func(changed []byte)) { d.reportDurable = report }

// noteFailedSync takes nil for a sync of names.
func (d *Disk) noteFailedSync(n *node) {
	switch {
	case d.reportSync == nil:
	case n == nil:
		d.reportSync("a directory")
	default:
		d.reportSync(cmp.Or(d.listing().nameOf(n, nil), "a removed file"))
	}
}

// Watched reports whether Watch is in effect.
func (d *Disk) Watched() bool { return d.report != nil }

// past is the history of a file on a watched disk.
type past struct {
	writes         []pastWrite // the oldest first
	synced, failed sim.Time
}

type pastWrite struct {
	extent // in the file with its holes
	at     sim.Time
	mapped bool
	path   string // of the file at that time; "" if the disk has seen no rename since
}

// NoteRename must come before a keeper renames a file or a directory. A watched disk then remembers to which paths the
// earlier writes went.
func (d *Disk) NoteRename() {
	if !d.Watched() {
		return
	}
	for _, e := range d.listing() {
		writes := e.node.past.writes
		for i := len(writes) - 1; i >= 0 && writes[i].path == ""; i-- {
			writes[i].path = e.name
		}
	}
}

// pathAt returns pastWrite.path of the first write at a time.
func (p *past) pathAt(t sim.Time) string {
	if i := slices.IndexFunc(p.writes, func(w pastWrite) bool { return w.at == t }); i >= 0 {
		return p.writes[i].path
	}
	return ""
}

// NoteMapped says that the last write came from a mapping.
func (f Sparse) NoteMapped() {
	if writes := f.node.past.writes; len(writes) > 0 {
		writes[len(writes)-1].mapped = true
	}
}

// truncate forgets the writes from size on.
func (p *past) truncate(size int64) {
	left := p.writes[:0]
	for _, w := range p.writes {
		if w.from < size {
			w.to = min(w.to, size)
			left = append(left, w)
		}
	}
	p.writes = left
}

// forget cuts the lost part out of each unsynced write, so that a later loss does not name it again. That part
// reaches from the first lost byte to the last, or else a write could fall into thousands of pieces.
func (p *past) forget(lost extents) {
	var left []pastWrite
	for _, w := range p.writes {
		first, end := lost.overlapping(w.extent)
		if isDurable := w.at <= p.synced && w.at > p.failed; isDurable || first == end {
			left = append(left, w)
			continue
		}
		for _, rest := range (extents{}).add(w.from, lost[first].from).add(lost[end-1].to, w.to) {
			left = append(left, pastWrite{extent: rest, at: w.at, mapped: w.mapped, path: w.path})
		}
	}
	p.writes, p.failed = left, Never
}

// timesOf looks for the newest write of each lost byte.
func (p *past) timesOf(lost extents) Times {
	t := Times{FirstWrite: Never, LastWrite: Never, Synced: p.synced, SyncFailed: Never}
	lost = slices.Clone(lost)
	for _, w := range slices.Backward(p.writes) {
		first, end := lost.overlapping(w.extent)
		if first == end {
			continue
		}
		rest := extents{}.add(lost[first].from, w.from).add(w.to, lost[end-1].to)
		lost = slices.Replace(lost, first, end, rest...)
		if w.mapped {
			t.Mapped = true
		} else {
			t.FirstWrite, t.LastWrite = w.at, max(t.LastWrite, w.at)
		}
		if w.at <= p.failed {
			t.SyncFailed = p.failed
		}
	}
	return t
}

// corrupt is node.mark for a fault. how says what a process finds there.
func (d *Disk) corrupt(n *node, r extent, shown []byte, how string) {
	if !d.Watched() {
		n.mark(r.from, r.to, shown)
		return
	}
	stored := int64(len(n.durable))
	before := n.appendShown(nil, 0, stored)
	n.mark(r.from, r.to, shown)
	after := slices.Clone(before)
	clear(after[r.from:r.to])
	copy(after[r.from:r.to], shown)
	size, lost := int(n.unpacked(stored)), extent{n.unpacked(r.from+1) - 1, n.unpacked(r.to)}
	l := Loss{
		Cause: ByCorruption, File: d.listing().nameOf(n, nil), Had: size, Has: size, Damaged: int(r.to - r.from),
		Before: before, After: after, Lost: Span{From: lost.from, To: lost.to}, Times: n.past.timesOf(extents{lost}),
	}
	l.SyncFailed = Never // these bytes were durable
	l.Text = fmt.Sprintf("has %s of %s corrupted, from offset %d of %d on: %s",
		bytesText(l.Damaged), cmp.Or(l.File, "a removed file"), lost.from, size, how)
	d.report(l)
}

// wipeLoss describes a wipe before it happens. It leaves out the files of Setup that no process has changed.
func (d *Disk) wipeLoss() Loss {
	l := Loss{Cause: ByWipe, Has: -1}
	for _, e := range d.listing() {
		if n := e.node; !n.spared && !strings.HasSuffix(e.name, "/") {
			l.Files++
			l.Had += int(n.unpacked(int64(len(n.view))))
			l.Before = append(append(l.Before, n.view...), 0)
		}
	}
	files := fmt.Sprint(l.Files, " files")
	if l.Files == 1 {
		files = "1 file"
	}
	l.Text = "has its disk wiped: it loses " + files + sizeText(l.Had)
	return l
}
