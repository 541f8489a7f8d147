package stage

import (
	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// FailReads makes a disk, or one sector of it, unreadable until a time. It returns false if there
// is no such sector.
func FailReads(d *disk.Disk, what faults.ReadErrors, until sim.Time) bool {
	if what.Sector {
		return d.FailReadsAt(what.File, what.Place, until)
	}
	d.FailReads(until)
	return true
}
