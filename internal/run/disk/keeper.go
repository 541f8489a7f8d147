package disk

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/raft/vfs"
	"raftsim/sim"
)

// Keeper is a file system that keeps its own names, such as directories and links. It stores the content
// of its files on a disk, as Sparse files. The disk still asks all fates, except Freeze, and tells the
// keeper what becomes of its names.
type Keeper interface {
	// List calls add for each path that a process sees. That of a directory ends with a slash.
	List(add func(path string, f Sparse))
	// Synced says that the oldest sync under way has had its effect. It may have landed in a power loss.
	Synced(t vfs.Ticket)
	// Unsynced returns the number of changes of names that may or may not survive a power loss.
	Unsynced() int
	// BuildsOn reports whether one of these changes survives only with an earlier one.
	BuildsOn(later, earlier int) bool
	// PowerLost says which of these changes survive.
	PowerLost(kept []bool)
	// Wiped says that all files are gone.
	Wiped()
}

// Promises are what a file system promises beyond the contract of the disk.
type Promises struct {
	WholeSectors bool // a power loss never leaves a part of a sector
	OwnBytes     bool // lost data reads as zeros: not as garbage, nor as bytes that a truncation removed
	InPlace      bool // a write below the size of a file takes no space
}

// Keep gives an empty disk to a keeper, until Reset. Nobody may use FS meanwhile.
func (d *Disk) Keep(k Keeper, p Promises) { d.keeper, d.promises = k, p }

// NewSparse returns an empty file, which exists until Remove. It fails with ErrNoSpace if the disk is full.
func (d *Disk) NewSparse() (Sparse, error) {
	if d.noRoom("") != nil {
		return Sparse{}, ErrNoSpace
	}
	if len(d.files) > len(d.view)+goneMax {
		d.sweep()
	}
	d.made++
	n := d.newNode()
	n.name, n.spared = fmt.Sprintf("%012d", d.made), d.setup
	n.number, n.writeBacks = d.made, 0
	d.view, d.durable = append(d.view, nameEntry{n.name, n}), append(d.durable, nameEntry{n.name, n})
	d.changes.note(nil)
	return Sparse{d, n}, nil
}

// Remove frees a file. The keeper calls it when not even a power loss can bring a name of the file back.
func (f Sparse) Remove() {
	d, c := f.disk, nameChange{from: f.node.name}
	d.view, _ = d.view.apply(&c)
	d.durable, _ = d.durable.apply(&c)
	d.changes.note(nil)
}

// SyncNames begins a sync that writes no file. The keeper learns from Synced when its names are durable.
func (d *Disk) SyncNames(t vfs.Ticket) { d.submit(t, nil, nil) }

// listing returns a copy of the names that a program sees, in ascending order.
func (d *Disk) listing() names {
	if d.keeper == nil {
		return slices.Clone(d.view)
	}
	var all names
	d.keeper.List(func(path string, f Sparse) { all = append(all, nameEntry{path, f.node}) })
	slices.SortFunc(all, func(a, b nameEntry) int { return strings.Compare(a.name, b.name) })
	return all
}

// foldKept adds the paths of a keeper to a digest, and where the bytes of their files lie.
func (d *Disk) foldKept(digest *sim.Digest) {
	for _, e := range d.listing() {
		digest.Bytes([]byte(e.name))
		digest.Bytes([]byte(e.node.name))
		for _, r := range e.node.stored {
			digest.Word(uint64(r.from))
			digest.Word(uint64(r.to))
		}
	}
}

// loseKeptNames tells the keeper which of its changes of names survive a power loss.
func (d *Disk) loseKeptNames() {
	count := d.keeper.Unsynced()
	d.kept = d.kept[:0]
	if count > 0 {
		d.askNames(count, d.keeper.BuildsOn)
	}
	d.keeper.PowerLost(d.kept)
}

// keepPromises adapts the loss of a keeper's file, before it happens.
//
// An unsynced truncation may survive without the writes after it: then a file that was rewritten is empty.
// With OwnBytes, these writes go to new sectors. So they never mix with the bytes that were cut off.
func (d *Disk) keepPromises(n *node, l *loss, calm bool) {
	if f, thousandths := l.subset.parts(); f == familyBytes && d.promises.WholeSectors {
		l.subset, _ = makeSubset(familyFirst, thousandths)
	}
	if d.promises.OwnBytes {
		l.residue.fill = fillZeros
	}
	cut := n.low
	for i := range d.pending.slots {
		if p := &d.pending.slots[i]; p.writes() && p.change.node == n {
			cut = min(cut, p.change.low)
		}
	}
	switch size := l.residue.size; {
	case cut >= int64(len(n.durable)):
	case !calm && size == sizeFits, size == sizeNew && d.promises.OwnBytes:
		n.durable = n.durable[:cut]
		n.unmark(cut, endOfFile)
	case d.promises.OwnBytes:
		n.view = append(n.view[:cut], n.durable[cut:]...)
	}
}
