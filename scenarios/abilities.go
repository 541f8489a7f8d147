package scenarios

// This file records what a core declares in server.Abilities. A core that declares less gets runs that can show less.

import (
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/fieldtags"
	"raftsim/raft/server"
)

// These begin the lines of case.toml with SeedFile.Abilities and SeedFile.Undeclared.
const (
	abilitiesComment  = "# abilities:"
	undeclaredComment = "# undeclared:"
)

// noAbilities stands for an empty list, because a missing line says nothing.
const noAbilities = "none"

// declaration returns SeedFile.Abilities and SeedFile.Undeclared for the core of a scenario.
func (s *Scenario) declaration() (abilities, undeclared []string) {
	promises := server.Abilities{}.Undeclared()
	can := server.AllAbilities()
	switch {
	case s.Abilities != nil:
		can = *s.Abilities
	case s.isBasic:
		can = server.Abilities{}.Promising(promises...)
	case s.NewCore == nil:
		return nil, nil
	}
	can.LeaderReads = can.ReadsOnLeader() // so a core that goes on to ReadIndex drops nothing
	for name, isSet := range fieldtags.Switches(can) {
		if isSet && !slices.Contains(promises, name) {
			abilities = append(abilities, name)
		}
	}
	if abilities == nil {
		abilities = []string{noAbilities}
	}
	return abilities, can.Undeclared()
}

// unknownAbility returns the first word of a list that names no ability.
func unknownAbility(words []string) (word string, found bool) {
	known := []string{noAbilities}
	for name := range fieldtags.Switches(server.Abilities{}) {
		known = append(known, name)
	}
	for _, word := range words {
		if !slices.Contains(known, word) {
			return word, true
		}
	}
	return "", false
}

// Tested returns what the core of the recorded run has declared, as far as the file says that.
func (f *SeedFile) Tested() *evidence.Tested { return demandsOf(f.Abilities, f.Undeclared) }

// demandsOf takes the lists of a SeedFile. Each demand has the level 0 in a record from before it was kept, so such
// a record demands no ability and all promises.
func demandsOf(abilities, undeclared []string) *evidence.Tested {
	t := new(evidence.Tested)
	for _, name := range undeclared {
		t.AddPromise(evidence.Rules{"LIVE/", "BOUND/"}, evidence.OfCore+name, -1)
	}
	if abilities == nil {
		return t
	}
	excuses := server.Abilities{AppliedConfigurations: true, EarlyChanges: true} // they switch rules off
	for name, isExcuse := range fieldtags.Switches(excuses) {
		switch isSet := slices.Contains(abilities, name); {
		case isSet && !isExcuse:
			t.AddPromise(evidence.AllRules(), evidence.OfCore+name, 1)
		case isExcuse && !isSet:
			t.AddPromise(evidence.AllRules(), evidence.OfCore+name+" unset", 1)
		}
	}
	return t
}
