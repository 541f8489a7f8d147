package cluster

import (
	runs "raftsim/scenarios/world"
	"raftsim/sim"
)

// imageWorld is a world that makes similar runs from the tapes and images of its worker.
type imageWorld struct{ *world }

// Run implements scenarios.World.
func (w imageWorld) Run(v *sim.Vocabulary, c runs.Config) (o *runs.Outcome, err error) {
	if s := w.system.stop; s != nil {
		defer s.over.Store(true)
	}
	// A run from images may have to be made again, and listeners would hear it twice.
	heard := c.Tracer != nil || c.Events != nil || c.Narrator != nil || c.Subjects != nil
	if c.Similar && !heard && w.worker.FromImages(func() { o, err = w.world.Run(v, c) }) {
		return o, err
	}
	return w.world.Run(v, c)
}

// Forget is for scenarios.Runner.Forget.
func (w imageWorld) Forget() { w.worker.Forget() }
