package disk

import (
	"errors"

	"raftsim/raft/vfs"
	"raftsim/sim"
)

// ErrNoSpace is returned by a write or the creation of a file when the disk is full. It matches
// vfs.ErrNoSpace too.
var ErrNoSpace = errors.New("disk: no space left")

// noSpace is ErrNoSpace and vfs.ErrNoSpace.
type noSpace struct{}

func (noSpace) Error() string        { return ErrNoSpace.Error() }
func (noSpace) Is(target error) bool { return target == ErrNoSpace || target == vfs.ErrNoSpace }

// full is a shortage of space. It begins after left more bytes, and ends at until. Overwriting
// takes space too, as in file systems that never write in place.
type full struct {
	on    bool
	left  int64
	until sim.Time

	// Of Fill:
	returns bool // removed files give their space back
	late    bool // a write beyond the space succeeds, and the sync fails
}

// Full makes the disk full until a time, as soon as processes have written the given number of
// bytes. A time that has passed ends the shortage. If the disk is already full or filling up, the
// smaller number of bytes and the later time apply.
func (d *Disk) Full(bytes int64, until sim.Time) {
	if until <= d.kernel.Now() {
		d.full = full{}
		return
	}
	if d.full.on && d.kernel.Now() < d.full.until {
		bytes, until = min(bytes, d.full.left), max(until, d.full.until)
	}
	d.full = full{on: true, left: max(bytes, 0), until: until}
}

// Fill leaves space for the given number of bytes until a time. Removing a file gives back the
// space that it took since this call. If late is set, writes beyond the space succeed, and the next
// sync of their file fails with ErrNoSpace, as on systems that allocate space when they write the
// data out. Fill does nothing and returns false if the disk is full already.
func (d *Disk) Fill(bytes int64, until sim.Time, late bool) bool {
	if d.isFull() || until <= d.kernel.Now() {
		return false
	}
	for _, n := range d.files {
		n.taken = 0
	}
	d.full = full{on: true, left: max(bytes, 0), until: until, returns: true, late: late}
	return true
}

// Short reports whether Full or Fill limits the space now.
func (d *Disk) Short() bool { return d.full.on && d.kernel.Now() < d.full.until }

// giveBack frees the space that a removed file has taken.
func (d *Disk) giveBack(n *node) {
	if d.full.returns {
		d.full.left += n.taken
		n.taken = 0
	}
}

// isFull reports whether a shortage of space applies to the next write.
func (d *Disk) isFull() bool {
	if d.full.on && d.kernel.Now() >= d.full.until {
		d.full = full{}
	}
	return d.full.on && !d.setup
}

// allot returns how many of count bytes can be written to a file.
func (d *Disk) allot(n *node, count int) int {
	if !d.isFull() {
		return count
	}
	granted := int(min(int64(count), d.full.left))
	d.full.left -= int64(granted)
	n.taken += int64(granted)
	if granted < count && d.full.late {
		n.unfitted = true
		return count
	}
	if granted < count {
		d.stats.NoSpace++
		if granted > 0 {
			d.stats.ShortWrites++
		}
	}
	return granted
}

// noRoom refuses the creation of a file if no byte of space is left.
func (d *Disk) noRoom(name string) error {
	if !d.isFull() || d.full.left > 0 {
		return nil
	}
	d.stats.NoSpace++
	return vfs.PathError("create", name, noSpace{})
}
