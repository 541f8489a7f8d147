// Package behaviour says how a case of real servers or Go tests chooses its faults, and which runtime its programs have. New cases all
// have the same behaviour. Package internal/past/versions derives that of a stored case from its option run.behaviour.
//
// A stored case is its lines and its finding: its steps and its digest hold only for the build that wrote it. So the kernel, the
// clients and the checks change without a field here. The search does too, because a seed file with random faults also lists them
// as lines. Only files up to version 9 lack those lines, and the fields keep their faults.
package behaviour

import (
	"fmt"

	"raftsim/sim"
)

// Newest is the version of new cases.
const Newest = 10

// Each version from 1 on has these values of the older numbers, unless the case names others.
const (
	LastRuntime  = 2
	LastRevision = 2
	LastSearch   = 3
)

// Overlay counts the changes of runtime 2 that gave unchanged programs another hash. Raise it with each release that has one.
const Overlay = 1

// PurposeFormed is that of the line "formed = yes" in the vocabulary of real servers.
const PurposeFormed sim.Purpose = 105

// Behaviour has what a case gets.
type Behaviour struct {
	Version int // only to give it to another case

	Runtime1     bool // the programs have the first overlay of Go's runtime
	OuterGodebug bool // a release lacks its own GODEBUG defaults; three cases of the examples need that
	FixedClock   bool // the wall clocks begin at one time in each run; nine cases of the examples need that
	Formed       bool // faults begin when the cluster has formed, and the run ends a timeout after its last response

	// The search.
	Triggers       bool // rare events trigger operations, operations trigger faults, and a run waits for a server that has just started
	Elections      bool // some seeds have the profile elections
	StallsFollower bool // that profile also pauses a goroutine of a follower
	FamiliesInTurn bool // successive seeds take turns with the rare families of faults
	EarlyUpgrades  bool // most seeds upgrade the servers, and do so early
	SureFaults     bool // half of the seeds of any server get the faults of nemesis/surefaults.go
	BroadSweep     bool // the profile sweep tells kinds of files apart, kills servers, and can hit all at one crash point
	WritePoints    bool // a write to a file is a crash point
	WritePointsInC bool // so is a write through the C library
	Yields         bool // goroutines of Go tests yield at the first passages of each place
	Snapshots      bool // seeds have bulk writes and time jumps, and aim at snapshots and at forwarded requests
	AimsInBursts   bool // in a long history, the faults outlast a slow snapshot, and a single server crashes at its second snapshot
	AimsAtDiscards bool // without a known library, only a call that discards data ends a snapshot
	SplitsWrites   bool // some seeds let the parts of a write arrive one after the other
	Setups         bool // a table has the shares of the profiles, and seeds have setups, busy clients and shorter bursts
	Outages        bool // seeds keep minorities out, faults aim at a leader also without the key leads, and the final reads wait for the replicas
	Races          bool // some seeds hold goroutines in gaps, and the profiles have today's shares
	RareHistories  bool // fewer seeds have a long history, and the work of each run with a burst has a limit
	HarshProcesses bool // seeds let process ids return, pauses interrupt calls, and crash points kill a single child
}

// Current returns the behaviour of a case that names only the newest version.
func Current() Behaviour {
	return Behaviour{
		Version: Newest, Triggers: true, Elections: true, FamiliesInTurn: true, EarlyUpgrades: true, SureFaults: true, BroadSweep: true,
		WritePoints: true, WritePointsInC: true, Yields: true, Snapshots: true, AimsInBursts: true, AimsAtDiscards: true,
		SplitsWrites: true, Setups: true, Outages: true, Races: true, RareHistories: true, HarshProcesses: true,
	}
}

// IsOption reports whether an option selects the behaviour. Tools that simplify a case must leave it alone.
func IsOption(key string) bool {
	return key == "run.behaviour" || key == "run.runtime" || key == "run.revision"
}

// Check returns an error if this program lacks a version of a case. last is the highest that it has.
func Check(version, last int64) error {
	if version < 0 || version > last {
		return fmt.Errorf("%d: must be 0 to %d; a higher one needs a newer simrun", version, last)
	}
	return nil
}
