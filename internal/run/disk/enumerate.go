package disk

import "raftsim/sim"

// TornValues returns the values of Torn that keep each subset of a few unsynced sectors, with the old size and with the
// new one. The first value is calm. Sectors that survive in part, and fills other than zeros, do not occur.
func TornValues(sectors int) []sim.Value {
	values := []sim.Value{{}}
	for _, v := range Subsets(sectors) {
		if !v.Calm() {
			values = append(values, WithSizeOld(v))
		}
		if v != KeepAll() {
			v = WithSizeNew(v)
		}
		values = append(values, v)
	}
	return values
}

// LandedValues returns the values of Landed for every number of syncs under way, from none to all.
func LandedValues(syncs int64) (values []sim.Value) {
	for landed := range syncs + 1 {
		values = append(values, LandedValue(landed, syncs))
	}
	return values
}

// Subsets returns the values that keep each subset of a few sectors, or changes of names.
func Subsets(count int) []sim.Value {
	values := []sim.Value{{}}
	for mask := uint64(1); mask < 1<<count-1; mask++ {
		values = append(values, KeepMask(mask))
	}
	return append(values, KeepAll())
}
