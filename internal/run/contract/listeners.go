package contract

import (
	"raftsim/raft/client"
	"raftsim/sim"
)

// Narrator receives a run as text for people. One line has the actions of a server or a client at
// one point in virtual time. A picture of all logs follows where the logs matter. Telling does not
// affect the run, and costs nothing without a Narrator.
type Narrator interface {
	// Tell receives a line without its line end. The line is reused after the call.
	Tell(line []byte)
}

// EventNarrator is a Narrator that also receives each event by itself. The lines of Tell are for
// people: they join events of several processes, and break long ones.
type EventNarrator interface {
	Narrator
	// Event receives the actions of one process at one point in virtual time. Process 0 is the run
	// itself. The text is reused after the call.
	Event(at sim.Time, proc sim.ProcID, text []byte)
}

// Meter receives every operation of a client when it is over, and the counters of all clients at
// the end. It takes no part in the run.
type Meter interface {
	Operation(o Metered)
	Ended(clients client.Counters)
}

// Metered is an operation. It lasts from the moment at which its client is ready to send it until
// its answer.
type Metered struct {
	Client, Seq uint64
	Choice      int64 // the application's number for the operation
	From, To    sim.Time
	Unknown     bool // the client gave it up at To
}
