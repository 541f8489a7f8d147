package night

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/report/faultname"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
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
	v, err := s.config.Catalogue.Vocabulary(c.made.Scenario)
	if err != nil || !searched || c.made.Base.Noisy || !c.Shrunk && !found.After.Readable() {
		return nil
	}
	return needsOf(v, c.made.Overrides)
}

// Lacks implements campaign.CaseJournal.
func (s *Shard) Lacks(run campaign.Run, recorded *scenarios.Result) bool {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	v, err := s.config.Catalogue.Vocabulary(run.Scenario)
	return err == nil && s.lacks(sim.Printable(run.Identity), needsOf(v, recorded.Recorded))
}

// lacks reports whether a finding has small cases, and each of them needs something that is not in has. has may be nil.
func (s *Shard) lacks(identity string, has *store.Needs) bool {
	small := slices.DeleteFunc(s.store.CasesOf(identity), func(c store.Case) bool { return c.Needs == nil })
	return has != nil && len(small) > 0 && !slices.ContainsFunc(small, func(c store.Case) bool { return has.Includes(c.Needs) })
}
