// Package behaviour says what the simulator does in a case of real servers or Go tests. A stored case must keep its finding when the
// simulator or the search changes, so each case has a version: the option run.behaviour. Older seed files have three other
// numbers and some lines in its place. [Of] maps all of them to named fields, and no other code compares these numbers.
//
// A change of the faults that seeds choose gets a field, which the newest version turns on. Any other change gets one only if a
// stored case loses its finding without it. If a release already writes the newest version, raise [Newest] first.
package behaviour

import (
	"fmt"

	"raftsim/sim"
)

// Newest is the version of new cases.
const Newest = 10

// NewestSearch is the last version that has changed which faults the seeds of real servers get.
const NewestSearch = 10

// Each version from 1 on has these values of the older numbers, unless the case names others.
const (
	LastRuntime  = 2
	LastRevision = 2
	LastSearch   = 3
)

// Overlay counts the changes of runtime 2 that gave unchanged programs another hash. Raise it with each release that has one.
const Overlay = 1

// These are the purposes of the older lines, such as "triggers = yes", in the vocabulary of real servers.
const (
	PurposeTriggers   sim.Purpose = 99
	PurposeFormed     sim.Purpose = 105
	PurposeDrawnClock sim.Purpose = 109
	PurposeSearch     sim.Purpose = 110
)

// Keys has all that a case says about its behaviour.
type Keys struct {
	Version, Runtime, Revision int               // the options of the table run
	Lines                      []sim.Disturbance // the overrides of a case of real servers
	IsCalm                     bool              // the scenario is calm, which keeps the first search
}

// Behaviour has the changes that a case gets.
type Behaviour struct {
	Version int // only to give it to another case

	// The programs and their machines.
	Runtime1         bool // the programs have the first overlay of Go's runtime
	OwnGodebug       bool // a release has its own GODEBUG defaults
	RevisedSockets   bool // the kernel has socket files, ranges of msync, and all of sockets.Config.Revised
	WholeMachine     bool // routes, /proc, /sys, new process ids and new boot ids need no line of the case
	DrawnClock       bool // the wall clocks begin at a random nanosecond
	TestsHavePath    bool // Go tests have a PATH
	FewTestFlags     bool // Go tests get no flags that only have their defaults
	MapsCache        bool // the fault read-error does not fail mmap
	EvenPorts        bool // a drawn port for UDP can be even
	AIO              bool // the kernel has asynchronous I/O
	DirectWritesWait bool // a sync can overtake an asynchronous write with O_DIRECT
	KnowsPackages    bool // the build says which packages are not of the standard library; older cases guess that from their paths
	SnapshotHooks    bool // the known Raft libraries report their snapshots
	ExactSyncs       bool // see native.Config
	CopiesStrings    bool // see native.Config
	Capabilities     bool // see native.Config
	ReservesMuch     bool // see native.Config
	RefusesCalls     bool // a call fails if the simulator lacks its effect; see native.Config.IgnoresCalls
	EnvOfContainer   bool // a binary has a PATH, and no variable twice
	KnowsUnlisted    bool // a vendored package counts even if vendor/modules.txt lacks it

	// The course of a run.
	ConfirmsRemoval bool // the operator wipes a disk only after a confirmed removal
	ChecksAddition  bool // the operator checks its first add with the request find
	Triggers        bool // rare events trigger operations, operations trigger faults, and a run waits for a server that has just started
	Formed          bool // faults begin when the cluster has formed, and the run ends a timeout after its last response
	CleanLines      bool // the keys ready, leads and formed, and the search, see log lines without their colours
	Rereads         bool // a client whose final reads miss a write waits, and reads again
	WritesToReread  bool // before that, it makes one write
	WatchesOweReads bool // if writes have no positions, a watch must catch up with those of reads
	LastDelete      bool // a feed that may skip changes must show a delete at the end
	EndsAtOnce      bool // a run can end after any turn of a process, and not only at a look of the referee
	EndsHangs       bool // without -timeout, a Go test that hangs beside other goroutines fails after ten minutes
	FaultsEndWork   bool // the work of a process that a fault has ended does not count as endless
	ReadErrorsEnd   bool // the read errors of disks end with the faults

	// The search.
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

// Of returns the behaviour of a case.
func Of(k Keys) Behaviour {
	line := func(p sim.Purpose) int64 {
		for _, d := range k.Lines {
			if d.Key.Purpose() == p {
				return d.Value.N
			}
		}
		return 0
	}
	search := line(PurposeSearch)
	if search == 0 && k.Version >= 1 && !k.IsCalm {
		search = LastSearch
	}
	return Behaviour{
		Version:          k.Version,
		Runtime1:         k.Runtime < 2,
		OwnGodebug:       k.Revision >= 1,
		ConfirmsRemoval:  k.Revision >= 1,
		ChecksAddition:   k.Revision >= 2,
		RevisedSockets:   k.Revision >= 2,
		TestsHavePath:    k.Revision >= 2,
		FewTestFlags:     k.Revision >= 2,
		Elections:        search >= 2,
		FamiliesInTurn:   search >= 2,
		EarlyUpgrades:    search >= 2,
		SureFaults:       search >= 2,
		BroadSweep:       search >= 2,
		StallsFollower:   search == 2,
		Triggers:         k.Version >= 1 || line(PurposeTriggers) != 0,
		Formed:           line(PurposeFormed) != 0, // no version implies it, because a small case may have no acknowledged write
		EndsAtOnce:       k.Version >= 1 && line(PurposeFormed) != 0 || line(PurposeTriggers) != 0,
		DrawnClock:       k.Version >= 1 || line(PurposeDrawnClock) != 0,
		MapsCache:        k.Version >= 2,
		CleanLines:       k.Version >= 2,
		Rereads:          k.Version >= 2,
		Setups:           k.Version >= 8,
		Outages:          k.Version >= 10,
		Races:            k.Version >= 10,
		RareHistories:    k.Version >= 10,
		HarshProcesses:   k.Version >= 10,
		RefusesCalls:     k.Version >= 10,
		Capabilities:     k.Version >= 9,
		EnvOfContainer:   k.Version >= 9,
		FaultsEndWork:    k.Version >= 9,
		ReservesMuch:     k.Version >= 9,
		EndsHangs:        k.Version >= 9,
		SplitsWrites:     k.Version >= 7,
		CopiesStrings:    k.Version >= 6,
		AimsAtDiscards:   k.Version >= 6,
		ExactSyncs:       k.Version >= 5,
		KnowsUnlisted:    k.Version >= 5,
		ReadErrorsEnd:    k.Version >= 5,
		AimsInBursts:     k.Version >= 5,
		DirectWritesWait: k.Version >= 4,
		LastDelete:       k.Version >= 4,
		WritesToReread:   k.Version >= 3,
		EvenPorts:        k.Version >= 3,
		AIO:              k.Version >= 3,
		KnowsPackages:    k.Version >= 3,
		Yields:           k.Version >= 3 && k.Runtime >= 2,
		WatchesOweReads:  k.Version >= 3,
		SnapshotHooks:    k.Version >= 2,
		WritePoints:      k.Version >= 2,
		WritePointsInC:   k.Version >= 3,
		Snapshots:        k.Version >= 2,
		WholeMachine:     k.Version >= 1,
	}
}

// Implied returns the keys of a case that names only its version.
func Implied(version int) Keys {
	if version == 0 {
		return Keys{}
	}
	return Keys{Version: version, Runtime: LastRuntime, Revision: LastRevision}
}

// Current returns the behaviour of a case that names only the newest version.
func Current() Behaviour { return Of(Implied(Newest)) }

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
