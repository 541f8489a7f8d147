package night

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/faultname"
	"raftsim/internal/store"
	"raftsim/sim"
)

// A search that did not finish has left parts that the bug does not need. Up to these sizes, they are few.
const (
	smallFaults     = 3
	smallOperations = 20
)

// needsOf returns the kinds of faults and the verbs of operations among some disturbances.
func needsOf(v *sim.Vocabulary, disturbances []sim.Disturbance) *store.Needs {
	n := new(store.Needs)
	for _, d := range disturbances {
		switch spec := v.Spec(d.Key.Purpose()); {
		case d.Value.Calm():
		case v.Class(d) == sim.ClassFault:
			fault, _ := faultname.Split(cmp.Or(spec.Label, spec.Name))
			n.Faults = append(n.Faults, fault)
		case v.Class(d) == sim.ClassOperation:
			verb, _, _ := strings.Cut(string(spec.Value.Append(nil, d.Value)), " ")
			n.Operations = append(n.Operations, sim.Printable(verb))
		}
	}
	n.Faults = slices.Compact(slices.Sorted(slices.Values(n.Faults)))
	n.Operations = slices.Compact(slices.Sorted(slices.Values(n.Operations)))
	return n
}

// needs returns what a case needs, or nil if the case is not small.
func (s *Shard) needs(c *liveCase) *store.Needs {
	found, searched := c.search()
	few := found.After.Faults <= smallFaults && found.After.Operations <= smallOperations
	v, err := s.config.Catalogue.Vocabulary(c.made.Scenario)
	if err != nil || !searched || c.made.Base.Noisy || !c.Shrunk && !few {
		return nil
	}
	return needsOf(v, c.made.Overrides)
}
