package cluster

import (
	"bytes"
	"os"
	"slices"

	"raftsim/checker"
	"raftsim/internal/evidence"
	"raftsim/scenarios"
	"raftsim/sim"
)

// trialMark is the RunOptions.Subjects of a run with workload.Config.Trial. A line of the case would let seed files ask for such a run.
type trialMark struct{}

func (trialMark) Asked(sim.Key, sim.Time, uint64) {}

// mostTrials bounds the runs of TryJudge. A seed draws only some operations, and a judge may look at only one.
const mostTrials = 10

// TryJudge shows false histories of runs without faults to the judge of the model own. A judge that objects needs one run.
func (s *System) TryJudge(run func(*scenarios.Case, scenarios.RunOptions) (*scenarios.Result, error)) (all evidence.Counts) {
	for seed := uint64(1); s.file.plan.HasOwnModel() && seed <= mostTrials && all.Objected+all.OtherChecks == 0; seed++ {
		c := s.file.makeCalm(seed)
		c.Seed, c.Options.Workload.Application = seed, s.Name()
		res, err := run(c, scenarios.RunOptions{Subjects: trialMark{}})
		if err != nil { // a false answer may have crashed the judge; the campaign meets any other error itself
			return evidence.Counts{}
		}
		all.Add(&evidence.Counts{Falsified: res.Evidence.Falsified, Objected: res.Evidence.Objected})
		if len(all.Falsified) == 0 { // the cluster does not serve
			break
		}
		all.OtherChecks = evidence.One(all.Objected == 0 && (res.Exemptions.Has(checker.ExemptLeftOutByJudge) || s.file.inspector() != nil || s.asserts()))
	}
	return all
}

// asserts reports whether a program has assertions. One that holds sends no message, but the linker keeps only the
// names of functions that are called.
func (s *System) asserts() bool {
	return slices.ContainsFunc(s.file.roles, func(r *role) bool {
		program, _ := os.ReadFile(s.binaries[r][0].Path) // it has just run
		return slices.ContainsFunc([]string{"simclient.Assert", "simclient.Agree", "antithesis-sdk-go/assert."}, func(name string) bool {
			return bytes.Contains(program, []byte(name))
		})
	})
}
