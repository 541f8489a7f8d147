package shrink

import (
	"slices"

	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// longerDelay puts one message that is later in the place of several late ones: a message that
// overtakes others after two short delays may do so after one long delay.
func (s *search) longerDelay() {
	isLate := func(d *sim.Disturbance) bool { return d.Key.Purpose() == network.PurposeLate }
	late := slices.DeleteFunc(slices.Clone(s.best.Overrides), func(d sim.Disturbance) bool { return !isLate(&d) })
	if len(late) < 2 {
		return
	}
	halves := [...]int64{3, 4, 6, 8} // delays, in halves of the delay
	s.first(len(late)*len(halves), func(i int) *scenarios.Case {
		d := late[i/len(halves)]
		c := s.without(func(_ int, o *sim.Disturbance) bool { return isLate(o) && o.Key != d.Key })
		at := slices.IndexFunc(c.Overrides, func(o sim.Disturbance) bool { return o.Key == d.Key })
		c.Overrides[at].Value.For = d.Value.For * halves[i%len(halves)] / 2
		return c
	})
}
