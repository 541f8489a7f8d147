package watch

import (
	"raftsim/internal/cores/story"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

func newStory(run Run, c *Config) *story.Story {
	return story.New(run, story.Config{
		Narrator: c.Narrator, Events: c.Events, Slots: c.Slots, Noisy: c.Noisy, Vocabulary: c.Vocabulary, Application: c.Application,
		ElectionPurpose: c.ElectionPurpose, ElectionTimeout: c.Raft.ElectionTimeout, LeaseReads: c.Raft.LeaseReads,
	})
}

// WrapForStory is story.Story.Wrap.
func (w *Watcher) WrapForStory(s workload.Session, t sim.Tracer) (workload.Session, sim.Tracer) {
	if w == nil {
		return s, t
	}
	return w.story.Wrap(s, t)
}

// Tell is story.Story.Tell.
func (w *Watcher) Tell(kind, text string, values ...any) {
	if w != nil {
		w.story.Tell(kind, text, values...)
	}
}

// RecordViolations writes the new violations that the judges of package checker have found into the record,
// if there is one. Package stage writes the others. Hosts call it after each step.
func (w *Watcher) RecordViolations() {
	if w != nil {
		w.story.RecordViolations(&w.judges.Findings)
	}
}

// RecordState writes a changed state of the server into the record, if there is one. Hosts call it after each step.
func (n *Server) RecordState() {
	if n != nil {
		n.watcher.story.RecordState(&n.told)
	}
}

// RecordWaits writes into the record what the server waits for. Hosts call it at a standstill.
func (n *Server) RecordWaits() {
	if n != nil {
		n.watcher.story.RecordWaits(&n.told, n.watcher.judges.LedgerEnd())
	}
}
