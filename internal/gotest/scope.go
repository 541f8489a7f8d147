package gotest

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/native"
)

// Scope returns how much runs can show with the flags, in the form of store.Scope. Tests can disturb each other, so each
// choice of tests counts as less than all, also if it has the one that failed. Nothing says what a tag, a variable
// or an argument does, so these must stay the same.
func (s *System) Scope() map[string]int64 {
	f := &s.Flags
	scope := map[string]int64{"-max-delay": int64(f.MaxDelay), "-timeout": -int64(cmp.Or(f.Timeout, noTimeout))}
	if f.Run != "" {
		scope["-run "+f.Run] = -1
	}
	if f.Skip != "" {
		scope["-skip "+f.Skip] = -1
	}
	for name, isOn := range map[string]bool{"-race": f.Race, "--leaks": f.Leaks, "-shuffle " + f.Shuffle: cmp.Or(f.Shuffle, noShuffle) != noShuffle} {
		if isOn {
			scope[name] = 1
		}
	}
	if f.Parallel != 0 && f.Parallel != usualParallel {
		scope["-parallel"] = int64(f.Parallel - usualParallel)
	}
	if f.CPU != 0 && f.CPU != usualCPU {
		scope["-cpu"] = int64(f.CPU - usualCPU)
	}
	if f.ClockTakesTime { // it makes some tests pass
		scope["--clock-takes-time"] = -1
	}
	if f.User { // each of the two users has failures that the other cannot show
		scope["--user"], scope["tests as root"] = 1, -1
	}
	if f.Cgo { // each of the two builds has files that the other lacks
		scope["--cgo"], scope["tests without cgo"] = 1, -1
	}
	if f.memoryLimit() != native.UsualMemory { // more memory hides a leak
		scope["--memory"] = native.UsualMemory - f.memoryLimit()
	}
	if f.AllowTiming {
		scope["--allow-timing"] = -1
	}
	if f.Short {
		scope["-short"] = -1
	}
	scope[fmt.Sprintf("tags, variables and arguments (%08x)", hashOf(slices.Concat(f.BuildTags(), f.Env, f.Args)))] = 1
	return scope
}
