package campaign

// Seed files of commit 57fe1b96 and earlier do not name their Raft core. Only their part for people says which program wrote them.

import (
	"fmt"
	"strings"

	"raftsim/scenarios"
	"raftsim/sim"
)

// DoubtOfCore says why the passing run of a file may have had another Raft core than the recorded one, or returns "".
// isOther means that the file speaks for another core.
func DoubtOfCore(cat *scenarios.Catalogue, f *scenarios.SeedFile) (doubt string, isOther bool) {
	s, err := cat.Lookup(f.Case.Scenario)
	if err != nil || s.Protocol != nil {
		return "", false
	}
	if f.Core != "" && f.Core != "own" { // the reader has compared it
		return "", false
	}
	_, writer, _ := strings.Cut(f.Human, "\n"+writtenBy)
	writer, _, _ = strings.Cut(writer, "\n")
	isOfOtherModule, isBuiltin := strings.Contains(writer, ", raftsim "), cat.IsBuiltin(s.Name)
	switch {
	case f.Expect.Verdict != scenarios.Violation:
		return "", false
	case isOfOtherModule && isBuiltin && ReadBuild().Raftsim == "":
		return fmt.Sprintf(`a program of another module wrote this file, probably for its own Raft core: use %s, `+
			`or add the line "# core: built-in" to the section case.toml`, sim.Printable(f.Command())), true
	case isBuiltin && f.Command() == "simrun":
		return "", false
	}
	return "This file does not name its Raft core, so check that this program has the core that failed.", false
}
