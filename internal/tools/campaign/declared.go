package campaign

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/sim"
)

// declaresLess is for a file whose run no longer fails. That shows a fix only if the case also passes with all that its core
// had declared in server.Abilities. declaresLess says why it does not, or returns "".
//
// A promise only adds rules, so a second run can check it. Each other field changes the run, and needs the core's help.
func declaresLess(cat *scenarios.Catalogue, f *scenarios.SeedFile, stop sim.Stopper, hang time.Duration) (string, error) {
	s, err := cat.Lookup(f.Case.Scenario)
	if err != nil || s.Protocol != nil {
		return "", err
	}
	signature := checker.CurrentSignature(f.Expect.Signature)
	var promises, abilities []string
	recorded := evidence.OfAbilities(f.Abilities, f.Undeclared)
	for _, demand := range s.Tested("").PromisesOf(signature).WeakerThan(recorded.PromisesOf(signature)) {
		if name := strings.TrimPrefix(demand, evidence.OfCore); slices.Contains(server.Abilities{}.Undeclared(), name) {
			promises = append(promises, name)
		} else {
			abilities = append(abilities, name)
		}
	}
	if len(abilities) > 0 {
		return fmt.Sprintf("the run shows no fix, because it tests less than the recorded one, whose server.Abilities had %s. "+
			`Declare that again; if the failure does not need it, correct the file's line "# abilities:"`, strings.Join(abilities, ", ")), nil
	}
	if len(promises) == 0 {
		return "", nil
	}
	res, err := Guarded(cat, f.Case, scenarios.RunOptions{Promises: promises, Stop: stop}, hang)
	if err != nil || res.Verdict != scenarios.Violation || !broke(res, f.Expect.Signature) {
		return "", err
	}
	return fmt.Sprintf("the rule no longer applies, and nothing is fixed: the run still breaks %s if server.Abilities declares %s. "+
		"Declare what your Raft has, or delete the file", sim.Printable(f.Expect.Signature), strings.Join(promises, ", ")), nil
}
