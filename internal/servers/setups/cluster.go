package setups

import (
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Cluster is the run in which a Director plays its setups.
type Cluster interface {
	Faults

	Status() Status
	Server(id sim.ProcID) Server
	Leader() sim.ProcID
	// HasLateServer reports whether a member has yet to get ready, and has no excuse.
	HasLateServer() bool
	// Asked returns the servers to which a client sends its operations.
	Asked(client sim.ProcID) []sim.ProcID
	// WorkSoFar returns what a further run must do to come as far.
	WorkSoFar() evidence.Work

	// KeepWindowOpen lets the faults go on for at least so long. A case without the line formed has a fixed window, whose end cuts a
	// setup short.
	KeepWindowOpen(length time.Duration)
	// ExcuseWork forgets how long the programs have worked without a response to a client.
	ExcuseWork()
	// PresumeReady is for servers that write the line of the key ready only at their first start. They have had all the time for it.
	PresumeReady()

	// ReportStandstill adds a violation, and records what each process waits for.
	ReportStandstill(checker.Violation)
	// WithholdVerdict makes the run inconclusive, unless it has a violation.
	WithholdVerdict(why string)
}

// Faults are those that setups inject. The first ones are as in faults.World.
type Faults interface {
	MayStop(server sim.ProcID) bool
	Crash(server sim.ProcID, down time.Duration)
	PowerLoss(server sim.ProcID, down time.Duration)
	Pause(server sim.ProcID)
	Resume(server sim.ProcID)
	Suspend(server sim.ProcID)
	Wake(server sim.ProcID)
	Block(from, to sim.ProcID)
	Unblock(from, to sim.ProcID)
	StallDisk(server sim.ProcID, length time.Duration)
	SetClockRate(server sim.ProcID, ppm int64)

	// SteerClock is SetClockRate, but also in a run with true clocks.
	SteerClock(server sim.ProcID, ppm int64)
	// Terminate sends SIGTERM, and returns the time until the kill.
	Terminate(server sim.ProcID, down time.Duration) (grace time.Duration)
	// Partition replaces the last partition. The empty side heals it.
	Partition(side faults.Side)
	// Lag holds back the data of one connection to each other server.
	Lag(server sim.ProcID, length time.Duration)
	// ResetPeers ends the connections to the other servers.
	ResetPeers(server sim.ProcID)
	// StopFaults ends the faults that are under way, and drops those that are still to come.
	StopFaults()
	Queue(timed []sim.Disturbance)
}

// Status is the state of a run at one step.
type Status struct {
	FaultsHaveEnded bool
	IsClosing       bool // only the checker of a client still runs
	IsUpgrading     bool
	Partition       faults.Side // the servers that are cut off
	LastFault       sim.Key     // of the timed ones
	Restarts        uint64
}

// Server is the state of a server at one step.
type Server struct {
	*stage.Machine
	Starts   uint64 // of its process
	IsUp     bool
	IsReady  bool
	IsSpared bool // it has lost a child, and gets time to stop by itself
}
