package cluster

import (
	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios"
	"raftsim/sim"
)

// trialMark is the RunOptions.Subjects of a run with workload.Config.Trial. A line of the case would let seed files ask for such a run.
type trialMark struct{ trial *workload.Trial }

func (trialMark) Asked(sim.Key, sim.Time, uint64) {}

// mostTrials bounds the runs of TryJudge. It makes further ones only while the result would make a campaign inconclusive: one
// history may give a judge no reason to object.
const mostTrials = 10

// TryJudge shows false histories of runs without faults to the judge of the model own. The cache keeps a trial that the
// judge has passed.
func (s *System) TryJudge(run func(*scenarios.Case, scenarios.RunOptions) (*scenarios.Result, error)) (all evidence.Counts) {
	trial := workload.NewTrial(s.File.Plan)
	if trial == nil {
		return all
	}
	entry := programs.EntryOf[evidence.Counts](s.Set, "trial")
	if earlier := entry.Load(); earlier != nil {
		return *earlier
	}
	for seed := uint64(1); seed <= mostTrials; seed++ {
		c := nemesis.CalmCase(s.File, seed)
		c.Seed, c.Options.Workload.Application = seed, s.Name()
		_, err := run(c, scenarios.RunOptions{Subjects: trialMark{trial}})
		all = trial.Counts()
		if err != nil || all.Falsified.Sum() == 0 { // the campaign meets that error itself, or the cluster does not serve
			break
		}
		if all.Objected > 0 && len(all.IgnoredReads) == 0 {
			entry.Save(&all)
			break
		}
	}
	return all
}
