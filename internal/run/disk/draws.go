package disk

import (
	"fmt"
	"time"

	"raftsim/sim"
)

// The Draw functions draw random faults. Each takes a fixed number of words from the random stream.

// DrawTorn draws a value of Torn. In 20 draws, on average, everything survives in 3, a prefix of
// the bytes in 5, a prefix of the sectors in 3, all sectors but one in 2, a single sector in 2, a
// random subset in 3, and only the new size in 2.
//
// If data and size can differ, the new size survives regardless of the data in 3 of 8 draws, and
// the old size in 1 of 8. Lost data below the size reads as zeros in half of the draws, and
// otherwise as garbage or as bytes of another file. A draw takes five words.
func DrawTorn(w *sim.Words) sim.Value {
	pick, n, size, fill, pattern := w.Below(20), w.Between(1, 999), w.Below(8), w.Below(4), w.Next()
	var v sim.Value
	switch {
	case pick < 3:
		v = KeepAll()
	case pick < 8:
		v = KeepBytes(n)
	case pick < 11:
		v = KeepSectors(n)
	case pick < 13:
		v = KeepHole(n)
	case pick < 15:
		v = KeepSurvivor(n)
	case pick < 18:
		v = KeepRandom(1 + pattern>>40)
	default:
		size = 0 // the only data left is the size
	}
	all := v == KeepAll()
	switch {
	case size < 3 && !all:
		v = WithSizeNew(v)
	case size == 3:
		return WithSizeOld(v)
	}
	if !all && fill == 0 {
		return WithGarbage(v, uint32(pattern)&0xffff)
	} else if !all && fill == 1 {
		return WithStale(v, uint32(pattern)&0xffff)
	}
	return v
}

// DrawNames draws a value of Names. In 8 draws, on average, all changes survive in 2, a prefix in
// 2, all but one in 1, a single one in 1, and a random subset in 2. A draw takes three words.
func DrawNames(w *sim.Words) sim.Value {
	pick, n, pattern := w.Below(8), w.Between(1, 999), w.Next()
	switch {
	case pick < 2:
		return KeepAll()
	case pick < 4:
		return KeepSectors(n)
	case pick < 5:
		return KeepHole(n)
	case pick < 6:
		return KeepSurvivor(n)
	}
	return KeepRandom(1 + pattern>>40)
}

// DrawLanded draws a value of Landed: all syncs in half of the draws, otherwise any number of them.
// A draw takes two words.
func DrawLanded(w *sim.Words) sim.Value {
	all, n := w.Below(2) == 0, w.Between(1, 999)
	if all {
		return KeepAll()
	}
	return KeepSectors(n)
}

// DrawSlowSync returns a function that draws delays for SlowSync from least to most. Each power of
// two in this range is equally likely. least must be positive, and must not exceed most. A draw
// takes two words.
func DrawSlowSync(least, most time.Duration) func(*sim.Words) sim.Value {
	draw := drawLength("slow syncs", least, most)
	return func(w *sim.Words) sim.Value { return sim.Value{For: draw(w)} }
}

// DrawSyncFails returns the value with which a sync fails. It takes no words.
func DrawSyncFails(*sim.Words) sim.Value { return sim.Value{N: 1} }

// DrawSpace returns a function that draws values of NoSpace. The disk is full at once in a quarter
// of the draws, and otherwise after at most the given number of bytes. It stays full for a time
// from least to most, drawn as in DrawSlowSync. A draw takes four words.
func DrawSpace(bytes int64, least, most time.Duration) func(*sim.Words) sim.Value {
	draw := drawLength("no space", least, most)
	return func(w *sim.Words) sim.Value {
		v := sim.Value{N: w.Between(0, bytes)}
		if w.Below(4) == 0 {
			v.N = 0
		}
		v.For = draw(w)
		return v
	}
}

// DrawLostWrite draws the sector that LostWrite loses. It takes one word.
func DrawLostWrite(w *sim.Words) sim.Value { return Thousandths(w.Between(1, 999)) }

// DrawUnreadable draws the sector that Unreadable damages. It takes one word.
func DrawUnreadable(w *sim.Words) sim.Value { return Thousandths(w.Between(1, 999)) }

// DrawMisdirected draws the two sectors of Misdirected. It takes two words.
func DrawMisdirected(w *sim.Words) sim.Value {
	from, to := w.Between(1, 999), w.Between(1, 999)
	return MisdirectedTo(from, to)
}

// DrawRot draws a place and the bits that Rot changes there: a single bit in half of the draws,
// otherwise any bits of a 64-bit word. It takes three words.
func DrawRot(w *sim.Words) sim.Value {
	at, one, bits := w.Between(1, 999), w.Below(16), w.Next()
	if one < 8 {
		bits = 1 << one
	}
	return RotAt(at, max(bits, 1))
}

// drawLength returns a draw from least to most, each power of two equally likely, of two words.
func drawLength(what string, least, most time.Duration) func(*sim.Words) int64 {
	if least <= 0 || most < least {
		panic(fmt.Sprintf("disk: %s from %v to %v", what, least, most))
	}
	octaves := uint64(1)
	for d := most / 2; d >= least; d /= 2 {
		octaves++
	}
	return func(w *sim.Words) int64 {
		low := int64(least) << w.Below(octaves)
		return w.Between(low, min(2*low-1, int64(most)))
	}
}
