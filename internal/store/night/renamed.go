package night

// This file keeps a known entry valid after its functions were renamed. A stored case is the evidence that it is the same bug.

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/store"
	"raftsim/scenarios"
	"raftsim/scenarios/campaign"
)

// withPrograms is a protocol that knows the functions of its servers.
type withPrograms interface {
	ServerPrograms() []names.Program
}

// Gone returns the functions of an entry that the servers of a catalogue lack.
func Gone(cat *scenarios.Catalogue, e names.Entry) []string {
	for _, s := range cat.Scenarios() {
		if servers, ok := s.Protocol.(withPrograms); ok {
			return e.Gone(servers.ServerPrograms())
		}
	}
	return nil
}

// followRenames changes the entries whose finding a stored case shows under new names. All shards come to the same result.
func (s *Shard) followRenames() {
	cases, _ := s.store.Cases("") // Replay reports the files that cannot be read
	cases = slices.DeleteFunc(cases, func(c store.Case) bool { return !names.HasCallers(c.Identity) })
	shown := map[string][]checker.Violation{} // by ID of the case
	for i, e := range s.config.Known.Entries() {
		gone := Gone(s.config.Catalogue, e.Named())
		for _, c := range cases {
			hasFollowed := c.Known == e.Place && !s.isListed(c.Identity) // an earlier night has stored it under the new name
			if len(gone) == 0 || c.Identity != e.Finding && !hasFollowed {
				continue
			}
			if _, isReplayed := shown[c.ID]; !isReplayed {
				shown[c.ID] = s.violationsOf(c)
			}
			if s.follow(i, e, gone, shown[c.ID]) {
				break
			}
		}
	}
}

func (s *Shard) isListed(identity string) bool {
	return slices.ContainsFunc(s.plan.Known, func(e store.Entry) bool { return e.Finding == identity })
}

// violationsOf returns nil if the case cannot run.
func (s *Shard) violationsOf(c store.Case) []checker.Violation {
	file, err := s.read(&c)
	if err != nil {
		return nil
	}
	replayed, err := s.run(file)
	if err != nil {
		return nil
	}
	return replayed.Result.Violations
}

// follow changes the entry at a position, and reports whether one of the violations is its finding under new names.
func (s *Shard) follow(at int, e campaign.KnownEntry, gone []string, violations []checker.Violation) bool {
	for _, v := range violations {
		changed, change := e.Named().Renamed(gone, v)
		if change == "" {
			continue
		}
		s.plan.Known[at] = EntryOf(s.config.Known.Rename(at, changed))
		s.plan.Known[at].Renamed = change
		s.noteEarlier(changed.Finding, e.Finding)
		return true
	}
	return false
}

// noteListedName takes a finding that the entry at a place covers, or "". The caller holds s.counting.
func (s *Shard) noteListedName(identity, place string) {
	for _, e := range s.plan.Known {
		if e.Place == place && e.Stacks != "" {
			s.noteEarlier(identity, e.Finding)
		}
	}
}

// noteEarlier keeps the store from calling a finding fixed while it shows under another name.
func (s *Shard) noteEarlier(identity, earlier string) {
	if identity != earlier {
		s.tally.Add(&store.Tally{Earlier: map[string][]string{identity: {earlier}}})
	}
}

// Renamed returns the entries that followRenames has changed.
func (s *Shard) Renamed() []store.Entry {
	return slices.DeleteFunc(slices.Clone(s.plan.Known), func(e store.Entry) bool { return e.Renamed == "" })
}
