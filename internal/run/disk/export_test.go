package disk

import (
	"fmt"
	"math"
	"time"

	"raftsim/sim"
)

// ViewBytes returns the bytes that a process reads in a file, without damage. It returns false if
// the file does not exist. The bytes belong to the disk, as those of DurableBytes do.
func (d *Disk) ViewBytes(name string) ([]byte, bool) { return d.view.bytes(name, (*node).viewBytes) }

// DrawTornPrefix draws a value of Torn for a file system that does not reorder writes. Everything
// survives in a quarter of the draws, a prefix of whole sectors in a quarter, and a prefix that may
// end within a sector in half. A draw takes two words.
func DrawTornPrefix(w *sim.Words) sim.Value {
	family, n := w.Below(4), w.Between(1, 999)
	switch family {
	case 0:
		return KeepAll()
	case 1:
		return KeepSectors(n)
	}
	return KeepBytes(n)
}

// DrawFreeze returns a function that draws the change before which Freeze stops a process, from 1
// to most. Each power of two in this range is equally likely, so early changes are likelier. A draw
// takes two words.
func DrawFreeze(most int64) func(*sim.Words) sim.Value {
	if most < 1 || most > math.MaxInt64/2 {
		panic(fmt.Sprintf("disk: freezes within %d changes", most))
	}
	draw := drawLength("freezes", 1, time.Duration(most))
	return func(w *sim.Words) sim.Value { return sim.Value{N: draw(w)} }
}

// SpaceFor returns the value of NoSpace with which the disk is full after this many more bytes, for
// this time from now on.
func SpaceFor(bytes int64, length time.Duration) sim.Value {
	if bytes < 0 || length <= 0 {
		panic(fmt.Sprintf("disk: space for %d bytes for %v", bytes, length))
	}
	return sim.Value{N: bytes, For: int64(length)}
}
