package gotest

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/variables"
)

// Tested implements evidence.System. A case brings its own flags, so they only limit the search. Tests can disturb each other, so each
// choice of tests counts as less than all, also if it has the one that failed. Nothing says what a tag, a variable
// or an argument does, so these must stay the same.
func (s *System) Tested(string) *evidence.Tested {
	f := &s.Flags
	t := new(evidence.Tested)
	t.AddSearch(evidence.DemandDelay, int64(f.MaxDelay))
	t.AddSearch(evidence.DemandTimeout, -int64(cmp.Or(f.Timeout, noTimeout)))
	if f.Run != "" {
		t.AddSearch(evidence.DemandRun+f.Run, -1)
	}
	if f.Skip != "" {
		t.AddSearch(evidence.DemandSkip+f.Skip, -1)
	}
	for name, isOn := range map[string]bool{"-race": f.Race, evidence.DemandLeaks: f.Leaks, "-shuffle " + f.Shuffle: cmp.Or(f.Shuffle, noShuffle) != noShuffle} {
		if isOn {
			t.AddSearch(name, 1)
		}
	}
	if f.Parallel != 0 && f.Parallel != usualParallel {
		t.AddSearch("-parallel", int64(f.Parallel-usualParallel))
	}
	if f.CPU != 0 && f.CPU != usualCPU {
		t.AddSearch("-cpu", int64(f.CPU-usualCPU))
	}
	if f.ClockTakesTime { // it makes some tests pass
		t.AddSearch("--clock-takes-time", -1)
	}
	if f.User { // each of the two users has failures that the other cannot show
		t.AddSearch("--user", 1)
		t.AddSearch("tests as root", -1)
	}
	if f.Cgo { // each of the two builds has files that the other lacks
		t.AddSearch("--cgo", 1)
		t.AddSearch("tests without cgo", -1)
	}
	if f.memoryLimit() != native.UsualMemory { // more memory hides a leak
		t.AddSearch("--memory", native.UsualMemory-f.memoryLimit())
	}
	if f.AllowTiming {
		t.AddSearch("--allow-timing", -1)
	}
	if f.Short {
		t.AddSearch("-short", -1)
	}
	values := f.withValues()
	inputs := slices.Concat(f.BuildTags(), values.Env, values.Args)
	for _, name := range variables.Names(f.Run, f.Skip) { // the demands above have only their placeholders
		inputs = append(inputs, variables.Value(name))
	}
	t.AddSearch(fmt.Sprintf("tags, variables and arguments (%08x)", hashOf(inputs)), 1)
	return t
}
