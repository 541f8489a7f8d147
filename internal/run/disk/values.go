package disk

import (
	"fmt"
	"math"

	"raftsim/sim"
)

// Values of Torn and Names. Thousandths go from 1 to 999.

// KeepAll returns the value with which everything survives.
func KeepAll() sim.Value { return sim.Value{N: int64(subsetAll)} }

// KeepBytes returns the value of Torn that keeps a prefix of the unsynced bytes. The length of the
// prefix is given in thousandths of these bytes.
func KeepBytes(thousandths int64) sim.Value { return keep(familyBytes, thousandths) }

// KeepSectors returns the value that keeps a prefix of the unsynced sectors or changes of names.
// The length of the prefix is given in thousandths of their number.
func KeepSectors(thousandths int64) sim.Value { return keep(familyFirst, thousandths) }

// KeepHole returns the value that loses one sector or change of names and keeps all others. Its
// position is given in thousandths of their number.
func KeepHole(thousandths int64) sim.Value { return keep(familyHole, thousandths) }

// KeepSurvivor returns the value that keeps one sector or change of names and loses all others. Its
// position is given in thousandths of their number.
func KeepSurvivor(thousandths int64) sim.Value { return keep(familySurvivor, thousandths) }

// KeepMask returns the value that keeps the sectors or changes of names whose bits are set in mask.
// Bit 0 stands for the first one. The mask must be from 1 to 2^60 - 1.
func KeepMask(mask uint64) sim.Value { return keep(familyMask, int64(mask)) }

// KeepRandom returns the value that keeps a random subset, each sector or change of names with
// probability 1/2. The pattern seeds the choice. It must be from 1 to 2^63 - 1.
func KeepRandom(pattern uint64) sim.Value { return keep(familyRandom, int64(pattern)) }

func keep(f family, n int64) sim.Value {
	s, ok := makeSubset(f, n)
	if !ok {
		panic(fmt.Sprintf("disk: %d does not say what to keep", n))
	}
	return sim.Value{N: int64(s)}
}

// residue is the second part of a value of Torn, packed into At. It says what becomes of the size,
// and what replaces lost data.
type residue struct {
	size    sizeRule
	fill    fillRule
	pattern uint64 // of the fill, 32 bits
}

type sizeRule uint8

const (
	sizeFits sizeRule = iota // grown as far as surviving sectors reach; smaller only if everything survived
	sizeOld                  // the durable one: surviving data beyond it is lost
	sizeNew                  // the one the process saw, whatever survived below it
	sizeRules
)

type fillRule uint8

const (
	fillZeros fillRule = iota
	fillGarbage
	fillStale // the bytes of another file at the same place
	fillRules
)

func (r residue) pack() int64 { return int64(r.size) | int64(r.fill)<<4 | int64(r.pattern)<<8 }

func unpackResidue(at int64) (residue, bool) {
	r := residue{size: sizeRule(at & 15), fill: fillRule(at >> 4 & 15), pattern: uint64(at) >> 8}
	return r, r.size < sizeRules && r.fill < fillRules && r.pattern <= math.MaxUint32
}

// WithSizeOld returns a value of Torn with which the size stays the durable one.
func WithSizeOld(v sim.Value) sim.Value { return withResidue(v, residue{size: sizeOld}) }

// WithSizeNew returns a value of Torn with which the size is the unsynced one. Lost data after the
// durable size becomes zeros.
func WithSizeNew(v sim.Value) sim.Value { return withResidue(v, residue{size: sizeNew}) }

// WithGarbage returns a value of Torn that leaves garbage where data beyond the durable size was
// lost.
func WithGarbage(v sim.Value, pattern uint32) sim.Value {
	r, _ := unpackResidue(v.At)
	return withResidue(v, residue{size: r.size, fill: fillGarbage, pattern: uint64(pattern)})
}

// WithStale returns a value of Torn that leaves bytes of another file where data after the durable
// size was lost, as if that file had used the sectors before.
func WithStale(v sim.Value, pattern uint32) sim.Value {
	r, _ := unpackResidue(v.At)
	return withResidue(v, residue{size: r.size, fill: fillStale, pattern: uint64(pattern)})
}

func withResidue(v sim.Value, r residue) sim.Value {
	v.At = r.pack()
	if !legalTorn(v) {
		panic(fmt.Sprintf("disk: a power loss cannot leave %+v", v))
	}
	return v
}

// legalTorn reports whether v is valid. Each result has only one valid value.
func legalTorn(v sim.Value) bool {
	r, ok := unpackResidue(v.At)
	f, _ := subset(v.N).parts()
	switch {
	case !ok || f == familyIllegal || v.For != 0:
		return false
	case v.Calm():
		return true
	case r.fill == fillZeros && r.pattern != 0, r.size == sizeOld && r.fill != fillZeros:
		return false // with the old size, no lost data can be filled
	case f == familyNone:
		return r.size == sizeNew
	case f == familyAll:
		return r.size != sizeNew && r.fill == fillZeros
	}
	return true
}

// Thousandths returns the value of LostWrite and Unreadable that names a sector, from 1 to 999.
func Thousandths(n int64) sim.Value {
	checkThousandths(n)
	return sim.Value{N: n}
}

// MisdirectedTo returns the value of Misdirected that writes one of the written sectors (from) over
// a sector of the file (to).
func MisdirectedTo(from, to int64) sim.Value {
	checkThousandths(from)
	checkThousandths(to)
	return sim.Value{N: from*1000 + to}
}

// RotAt returns the value of Rot that changes bits at this many thousandths of all durable bytes.
func RotAt(thousandths int64, bits uint64) sim.Value {
	checkThousandths(thousandths)
	return sim.Value{N: thousandths, At: int64(max(bits, 1))}
}

// LandedValue returns the value of Landed with which this many of count syncs under way land.
// landed is from 0 to count, and count is below 999.
func LandedValue(landed, count int64) sim.Value {
	switch {
	case landed == 0:
		return sim.Value{}
	case landed == count:
		return KeepAll()
	}
	return KeepSectors((landed*1000 + count) / (count + 1))
}

func checkThousandths(n int64) {
	if n < 1 || n > 999 {
		panic(fmt.Sprintf("disk: %d thousandths, but must be 1 to 999", n))
	}
}
