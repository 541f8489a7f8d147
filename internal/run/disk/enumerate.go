package disk

import "raftsim/sim"

// Exposed is a file that a power loss could change now.
type Exposed struct {
	Ordinal uint32 // of the key of Torn
	Sectors int    // unsynced ones
	Inside  int    // of these, the first ones, which have changes before the durable end
	Resized bool   // the size is unsynced too
}

// Exposed appends the files about which a power loss would ask Torn now, if no sync under way
// landed. names is the number of changes about which it would ask Names, and syncs the number of
// syncs about which it would ask Landed. Files without a durable name are left out. Cost: O(size of
// the files).
func (d *Disk) Exposed(dst []Exposed) (files []Exposed, names, syncs int) {
	d.expose()
	ordinal := uint32(0)
	for _, n := range d.files {
		if !n.exposed {
			continue
		}
		if d.durable.holds(n) {
			e := Exposed{Ordinal: ordinal, Resized: len(n.view) != len(n.durable)}
			size, old := int64(len(n.view)), int64(len(n.durable))
			for from := int64(0); from < size; from += d.sector {
				if n.unsyncedIn(from, min(from+d.sector, size), old) > 0 {
					e.Sectors++
				}
				if from < old && n.unsyncedIn(from, min(from+d.sector, size, old), old) > 0 {
					e.Inside++
				}
			}
			dst = append(dst, e)
		}
		ordinal++
	}
	return dst, len(d.journal.changes), int(d.pending.submitted - d.pending.done)
}

// allSubsets is the largest number of sectors, or changes of names, of which every subset is tried.
const allSubsets = 6

// TornValues appends values of Torn that try what a power loss can leave of a file. With up to six
// unsynced sectors, every possible result occurs exactly once. These are all subsets of the
// sectors. If the size is unsynced, they are all subsets with the new size, and with the old size
// all subsets of the sectors that have changes before it. With more sectors, it tries each prefix,
// each single loss and each single survivor. The first value is calm. Sectors that survive in part,
// and fills other than zeros, do not occur.
func TornValues(dst []sim.Value, e Exposed) []sim.Value {
	all := subsets(nil, e.Sectors)
	switch {
	case e.Sectors == 0 && !e.Resized:
		return append(dst, sim.Value{})
	case e.Sectors == 0 || !e.Resized:
		return append(dst, all...)
	case e.Sectors <= allSubsets:
		for mask := range 1 << e.Inside {
			v := sim.Value{}
			if mask > 0 {
				v = WithSizeOld(all[mask])
			}
			dst = append(dst, v)
		}
		for _, v := range all {
			if v != KeepAll() {
				v = WithSizeNew(v)
			}
			dst = append(dst, v)
		}
		return dst
	}
	dst = append(dst, sim.Value{})
	for _, v := range all {
		if !v.Calm() {
			dst = append(dst, WithSizeOld(v))
		}
		if v != KeepAll() {
			v = WithSizeNew(v)
		}
		dst = append(dst, v)
	}
	return dst
}

// NameValues appends values of Names that try what a power loss can leave of this many changes of
// names. It selects them as TornValues does.
func NameValues(dst []sim.Value, changes int) []sim.Value {
	return append(dst, subsets(nil, changes)...)
}

// LandedValues appends the values of Landed for every number of syncs under way, from none to all.
func LandedValues(dst []sim.Value, syncs int) []sim.Value {
	for i := range min(syncs, 998) + 1 {
		dst = append(dst, LandedValue(int64(i), int64(syncs)))
	}
	return dst
}

// subsets appends the values that keep some of count parts. With up to six parts, the value at
// position i keeps the parts whose bits are set in i.
func subsets(dst []sim.Value, count int) []sim.Value {
	dst = append(dst, sim.Value{})
	if count <= allSubsets {
		for mask := uint64(1); mask < 1<<count-1; mask++ {
			dst = append(dst, KeepMask(mask))
		}
		return append(dst, KeepAll()) // even if count is 0: the size may be unsynced
	}
	if count > 998 {
		for n := range int64(999) { // all thousandths
			dst = append(dst, KeepSectors(n+1), KeepHole(n+1), KeepSurvivor(n+1))
		}
		return append(dst, KeepAll())
	}
	for i := range count {
		if i > 0 {
			dst = append(dst, LandedValue(int64(i), int64(count)))
		}
		at := max(1, int64((i*1000+count-1)/count)) // the smallest number of thousandths that selects part i
		dst = append(dst, KeepHole(at), KeepSurvivor(at))
	}
	return append(dst, KeepAll())
}
