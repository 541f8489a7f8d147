package night

// This file keeps a known entry valid after its functions were renamed. A stored case is the evidence that it is the same bug.

import (
	"context"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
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

// Rename says that a known entry has followed an edit.
type Rename struct {
	position int    // in the list
	formerly string // its finding in the file
	change   string // see store.Entry.Renamed
}

// FollowRenames changes the known entries of c whose finding a case of a store shows under new names. Call it before any run
// uses them, and give the result to Open. All shards come to the same result.
func FollowRenames(ctx context.Context, c *campaign.Config, dir string) (all []Rename) {
	folder, err := store.Open(dir)
	if err != nil { // it is new, or Open reports that
		return nil
	}
	defer folder.Close()
	s := &Shard{config: *c, store: folder, ctx: ctx}
	cases, _ := folder.Cases("")
	entries := c.Known.Entries()
	for i, e := range entries {
		gone := Gone(c.Catalogue, e.Named())
		for _, stored := range cases {
			isListed := slices.ContainsFunc(entries, func(other campaign.KnownEntry) bool { return other.Finding == stored.Identity })
			hasFollowed := stored.Known == e.Place && !isListed // an earlier night has stored it under the new name
			if len(gone) == 0 || stored.Identity != e.Finding && !hasFollowed {
				continue
			}
			if changed, change := renamedIn(e.Named(), gone, s.violationsOf(stored)); change != "" {
				c.Known.Rename(i, changed)
				all = append(all, Rename{position: i, formerly: e.Finding, change: change})
				break
			}
		}
	}
	return all
}

// violationsOf returns nil if the case cannot run.
func (s *Shard) violationsOf(c store.Case) []checker.Violation {
	file, err := s.read(&c)
	if err != nil {
		return nil
	}
	replayed, err := s.run(file, c.Identity)
	if err != nil {
		return nil
	}
	return replayed.Result.Violations
}

// renamedIn is names.Entry.Renamed for the first violation that fits.
func renamedIn(e names.Entry, gone []string, violations []checker.Violation) (changed names.Entry, change string) {
	for _, v := range violations {
		if changed, change = e.Renamed(gone, v); change != "" {
			break
		}
	}
	return changed, change
}

// noteRenames puts Options.Renames into the plan and the tally.
func (s *Shard) noteRenames() {
	for _, r := range s.Renames {
		e := &s.plan.Known[r.position]
		e.Renamed = r.change
		s.noteEarlier(e.Finding, r.formerly)
	}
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

// Renamed returns the entries that FollowRenames has changed.
func (s *Shard) Renamed() []store.Entry {
	return slices.DeleteFunc(slices.Clone(s.plan.Known), func(e store.Entry) bool { return e.Renamed == "" })
}
