package story

import (
	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/raft"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Config has the options of a run that its story depends on.
type Config struct {
	Narrator contract.Narrator // may be nil
	Events   *record.Writer    // may be nil; unused with a Narrator

	Slots           int // the most servers that the run can have
	Noisy           bool
	Vocabulary      *sim.Vocabulary
	Application     workload.Application
	ElectionPurpose sim.Purpose // of election timeouts, which a story does not mention
	LeaseReads      bool
}

// Run is what a story sees of a run besides its servers.
type Run interface {
	Now() sim.Time
	Blocked(from, to sim.ProcID) bool
	Effect(slot uint32) (sim.Disturbance, bool)
}

// Server is what a story sees of a server.
type Server struct {
	ID     uint64
	Proc   sim.ProcID
	Host   Host
	Disk   interface{ Stats() disk.Stats }
	Status *raft.Status // the last one that the checkers have seen
}

// Host is the part of facts.Host that a story uses.
type Host interface {
	Up() bool
	Running() bool
	Paused() bool
	Spare() bool
	Restarted() bool
	GivenUp() bool
	DiskLost() bool
	LocalTime() int64
	Status() raft.Status
	Configuration() raft.ConfState
	Entry(index uint64) (e raft.Entry, held, known bool)
	Stable() (index uint64, known bool)
}
