package workload

import (
	"raftsim/internal/servers/history"
	"raftsim/sim"
)

// Cluster is the run in which the clients work. Its methods are called within a system call of a guest.
type Cluster interface {
	Status() Status
	Machine(id sim.ProcID) Machine
	FaultsSoFar() uint64
	// StruckFamilies returns the names of the families of faults that have had their time.
	StruckFamilies() []string
	// Excuses reports whether a server owes no answers. The run then has the exemption that says why.
	Excuses(server sim.ProcID) bool
	// WaitOfOperation says where the operation of a client waits, or returns "".
	WaitOfOperation(client sim.ProcID) string

	// Began follows the event that begins an operation.
	Began(client sim.ProcID, o *history.Operation)
	// Progressed takes each answer until Workload.Formed is true.
	Progressed(isFirst bool)
	// Reached takes each milestone.
	Reached(who sim.ProcID, milestone string)
}

// Status is the state of a run at one step.
type Status struct {
	FormedAt      sim.Time // sim.Never before the cluster has formed
	FaultsWait    bool     // for that
	HasWrongClock bool     // a fault has stopped or changed a clock
}

// Machine is the state of a server or a client at one step.
type Machine struct {
	IsUp     bool   // it has a process
	IsSynced bool   // all bytes on its disk are durable
	Sends    uint64 // its writes to other machines so far
}

// Nemesis knows the faults at which the clients aim their operations.
type Nemesis interface {
	// NextTurn returns the next one that is known. queued is the time of the first fault in the queue of the run.
	NextTurn(queued sim.Time) Turn
	Leaders() Leaders
}

// Turn is the time at which a fault strikes, or at which a server comes back from one.
type Turn struct {
	At     sim.Time   // sim.Never if no turn is known
	Server sim.ProcID // that comes back, or 0
}
