package stage

import (
	"fmt"

	"raftsim/faults"
	"raftsim/sim"
)

// Process ids: server i is process i, client i is process ClientBase + i.
const (
	ClientBase  sim.ProcID = 1024
	RefereeProc sim.ProcID = 4000

	FrontBase sim.ProcID = 2048 // first id of fronts and other processes
)

// Kinds of events. Kinds that only one protocol has begin at FirstProtocolEvent.
const (
	EventMessage uint8 = iota + 1
	EventTimer
	EventSync
	EventRestart        // a server starts again; the payload is the number of the restart
	EventLastOperations // a client begins its last operations
	EventHeal           // a fault ends; the payload is its slot
	EventFaultsEnd      // all faults end
	EventDeadline       // the protocol checks what must be true by now
	FirstProtocolEvent
)

// flagRedelivered marks an event that a paused machine missed and that is delivered again.
const flagRedelivered = 1

// ProcNames returns the names of servers and clients: n1, n2, ... and c1, c2, ...
func ProcNames() []sim.ProcName {
	return []sim.ProcName{
		{Prefix: "n", Base: 0, First: 1, Last: ClientBase - 1},
		{Prefix: "c", Base: ClientBase, First: ClientBase + 1, Last: FrontBase - 1},
	}
}

// NameOf returns the name of a process in reports: n1 for a server, c1 for a client, and f1 for a
// frontend or another process between them.
func NameOf(id sim.ProcID) string {
	switch {
	case id > FrontBase:
		return fmt.Sprintf("f%d", id-FrontBase)
	case id > ClientBase:
		return fmt.Sprintf("c%d", id-ClientBase)
	}
	return fmt.Sprintf("n%d", id)
}

// Present returns the servers and clients of a run as a side of package faults.
func Present(servers, clients int) (side faults.Side) {
	for i := range servers {
		side |= faults.SideOf(sim.ProcID(i + 1))
	}
	for i := range clients {
		side |= faults.SideOf(ClientBase + sim.ProcID(i+1))
	}
	return side
}

// MomentWeights returns the weights of n moments at which a server may crash: 10 for the moments in
// hurt, where a crash is most likely to find an error, and 1 for all others.
func MomentWeights[M ~uint8](n int, hurt ...M) []uint32 {
	weights := make([]uint32, n)
	for i := range weights {
		weights[i] = 1
	}
	for _, m := range hurt {
		weights[m] = 10
	}
	return weights
}
