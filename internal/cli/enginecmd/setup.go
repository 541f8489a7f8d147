package enginecmd

import (
	"os"
	"path/filepath"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/cache"
	"raftsim/internal/servers/advice"
	"raftsim/internal/servers/cluster"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// clusterSetup implements subject.Setup. Without a cache, each campaign repeats the check.
type clusterSetup struct {
	system    *cluster.System
	unchecked bool // a campaign makes no run before its own, for example because that would add to the coverage
}

func (s clusterSetup) Advice(r *record.Record) []string { return advice.On(r, s.system.Set) }

func (clusterSetup) Doubts(res *scenarios.Result) bool {
	operations := res.Counts.Operations
	return res.Verdict == scenarios.Violation || operations.Abandoned*advice.ManyErrors > operations.Completed ||
		res.Exemptions.Has(checker.ExemptOnlyErrors) || res.Evidence.WatchedLeader > res.Evidence.HadLeader
}

func (s clusterSetup) Control() *scenarios.Case {
	if s.unchecked {
		return nil
	}
	return s.system.ControlCase()
}

func (s clusterSetup) ControlResult(run func() (*scenarios.Result, error)) (*scenarios.Result, error) {
	return s.system.ControlResult(run)
}

func (clusterSetup) JudgeControl(res *scenarios.Result) evidence.Control {
	return cluster.JudgeControl(res)
}

func (s clusterSetup) NeedsCheck() bool {
	_, err := os.Stat(s.passedFile())
	return err != nil && !s.unchecked
}

func (s clusterSetup) Passed() { _ = os.WriteFile(s.passedFile(), nil, 0o644) }

// passedFile returns the file in the user's cache that exists if the build has passed, or "".
func (s clusterSetup) passedFile() string {
	const prefix = "setup-"
	root, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	folder, err := cache.Use(filepath.Join(root, "raftsim"), prefix, prefix+s.system.Describe().Build)
	if err != nil {
		return ""
	}
	return filepath.Join(folder, "passed")
}
