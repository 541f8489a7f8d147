package watch

import "raftsim/internal/cores/watch/facts/factstest"

// newCalmRun returns the watcher of a run in which three servers work.
func newCalmRun() (*Watcher, *factstest.CalmRun) {
	w, run := new(Watcher), new(factstest.CalmRun)
	w.Reset(run, factstest.Config())
	for range w.Config.Servers {
		w.AddServer(factstest.RunningHost{}, nil)
	}
	return w, run
}
