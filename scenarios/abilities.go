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

// declaration returns SeedFile.Abilities and SeedFile.Undeclared for the core of a scenario.
func (s *Scenario) declaration() (abilities, undeclared []string) {
	promises := server.Abilities{}.Undeclared()
	can := server.AllAbilities()
	switch {
	case s.Abilities != nil:
		can = *s.Abilities
	case s.NewCore == nil:
		return nil, nil
	}
	can.LeaderReads = can.LeaderReads || can.ReadIndex // so a core that goes on to ReadIndex drops nothing
	for name, isSet := range fieldtags.Switches(can) {
		if isSet && !slices.Contains(promises, name) {
			abilities = append(abilities, name)
		}
	}
	if abilities == nil {
		abilities = []string{evidence.NoAbilities}
	}
	return abilities, can.Undeclared()
}

// unknownAbility returns the first word of a list that names no ability.
func unknownAbility(words []string) (word string, found bool) {
	known := []string{evidence.NoAbilities}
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
