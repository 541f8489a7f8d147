package watch

import (
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// QuietBegan is called when the clients stop their steady writes.
func (w *Watcher) QuietBegan() {
	if w != nil {
		w.Tell(kind.Told, "the cluster becomes quiet: one write follows each election, and one the end of the faults", "mark", 1)
		w.progress.QuietUntil = sim.Never
	}
}

// QuietGoesOn is called once per election timeout, while the members of a quiet cluster catch up.
func (w *Watcher) QuietGoesOn() {
	if w != nil {
		w.progress.RecordApplied()
	}
}

// CatchUpIsDue is called in its place when their time is over.
func (w *Watcher) CatchUpIsDue() {
	if w != nil {
		w.progress.JudgeCatchUp()
	}
}

// QuietEnded is called when the clients may write again.
func (w *Watcher) QuietEnded() {
	if w != nil {
		w.Tell(kind.Told, "the clients may write again", "mark", 1)
		w.progress.QuietUntil = w.Run.Now()
	}
}
