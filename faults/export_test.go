package faults

import "raftsim/sim"

// BreaksClocks reports whether d breaks the bound on the errors of clocks, in parts per million, on
// which lease reads rely.
func BreaksClocks(d sim.Disturbance, bound int64) bool {
	k := kindOf(d.Key.Purpose())
	if k.family != clocks || d.Value.Calm() {
		return false
	}
	return k.scope != ofStart || d.Value.N > bound || d.Value.N < -bound
}

// Total returns the sum over all purposes.
func (c *Counts) Total() (sum uint64) {
	for _, n := range c.of {
		sum += n
	}
	return sum
}

// DamagedBy returns the servers whose disks ds damage.
func DamagedBy(ds []sim.Disturbance) (s Side) {
	for _, d := range ds {
		if kindOf(d.Key.Purpose()).scope == ofDamaged && !d.Value.Calm() {
			s |= SideOf(subject(d))
		}
	}
	return s
}
