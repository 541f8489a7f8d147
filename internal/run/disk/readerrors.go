package disk

import (
	"errors"
	"slices"

	"raftsim/raft/vfs"
	"raftsim/sim"
)

// ErrReadFailed is returned by reads while the disk cannot be read. The bytes are still there, and
// a later read returns them. So it does not match vfs.ErrLost.
var ErrReadFailed = errors.New("disk: read failed; it may succeed later")

// readError is a part of the disk that cannot be read until a time.
type readError struct {
	until    sim.Time
	node     *node // nil: every file, and the list of names
	from, to int64
}

// FailReads makes all reads fail until a time. Bytes that wait for a sync come from memory, so they
// can still be read. The time 0 ends all read errors, also those of FailReadsAt.
func (d *Disk) FailReads(until sim.Time) {
	if until == 0 {
		d.readErrors = d.readErrors[:0]
		return
	}
	d.addReadError(readError{until: until, to: endOfFile})
}

// FailReadsAt makes the reads of one sector fail until a time. File and place are numbered as for
// Unreadable. It reports whether there is such a sector.
func (d *Disk) FailReadsAt(file uint32, thousandth int64, until sim.Time) bool {
	n := d.durableFile(file, thousandth)
	if n == nil {
		return false
	}
	from := place(thousandth, (int64(len(n.durable))+d.sector-1)/d.sector) * d.sector
	d.addReadError(readError{until: until, node: n, from: from, to: from + d.sector})
	return true
}

func (d *Disk) addReadError(e readError) {
	left := slices.DeleteFunc(d.readErrors, func(old readError) bool { return old.until <= d.kernel.Now() })
	d.readErrors = append(left, e)
}

// forgetReadErrors makes a file readable. It is called when the file's memory is used for another
// one.
func (d *Disk) forgetReadErrors(n *node) {
	for i := range d.readErrors {
		if d.readErrors[i].node == n {
			d.readErrors[i].until = 0
		}
	}
}

// readable returns how many of count bytes at off can be read.
func (d *Disk) readable(n *node, off int64, count int) int {
	end := off + int64(count)
	for i := range d.readErrors {
		e := &d.readErrors[i]
		if e.until <= d.kernel.Now() || e.node != nil && e.node != n {
			continue
		}
		for at := max(off, e.from); at < min(end, e.to); at++ {
			if !d.inMemory(n, at) {
				end = at
			}
		}
	}
	if end < off+int64(count) {
		d.stats.ReadErrors++
	}
	return int(end - off)
}

// readNames refuses to read the names while the whole disk cannot be read.
func (d *Disk) readNames(op, name string) error {
	for i := range d.readErrors {
		if e := &d.readErrors[i]; e.node == nil && e.until > d.kernel.Now() && !d.setup {
			d.stats.ReadErrors++
			return vfs.PathError(op, name, ErrReadFailed)
		}
	}
	return nil
}
