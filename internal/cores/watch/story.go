package watch

import (
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// WrapForStory is story.Story.Wrap.
func (w *Watcher) WrapForStory(s workload.Session, t sim.Tracer) (workload.Session, sim.Tracer) {
	if w == nil {
		return s, t
	}
	return w.Story.Wrap(s, t)
}

// Tell is story.Story.Tell.
func (w *Watcher) Tell(kind, text string, values ...any) {
	if w != nil {
		w.Story.Tell(kind, text, values...)
	}
}

// RecordViolations writes the new violations that the judges of package checker have found into the record,
// if there is one. Package stage writes the others. Hosts call it after each step.
func (w *Watcher) RecordViolations() {
	if w != nil {
		w.Story.RecordViolations(&w.Checker.Findings)
	}
}

// RecordState writes a changed state of the server into the record, if there is one. Hosts call it after each step.
func (n *Server) RecordState() {
	if n != nil {
		n.watcher.Story.RecordState(&n.Told)
	}
}
