package watch

import (
	"raftsim/internal/cores/watch/facts"
	"raftsim/sim"
)

// ServerTracer is a Tracer that looks at the servers themselves. Step is called before the servers
// handle the event, so they show the state after the step before. The tracer must change nothing.
type ServerTracer interface {
	sim.Tracer
	// AddServer is called for each server before the run begins, in the order of their ids.
	AddServer(run facts.Run, id sim.ProcID, host facts.Host, disk facts.Disk)
}
