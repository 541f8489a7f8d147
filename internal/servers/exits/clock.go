package exits

import (
	"time"

	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// diskTrouble has the last errors that a disk has given to a process. The program may give up within
// faults.timeout after one. Pauses and stalls do not use up that time.
type diskTrouble struct {
	seen                  disk.Stats
	syncErrors            uint64
	awake                 int64    // the time that the process has had
	last                  sim.Time // its last turn, or the end of its last pause or stall
	fullUntil, errorUntil int64    // on the scale of awake
}

// LookAtDisk follows each turn.
func (w *Watch) LookAtDisk() {
	t, s, syncErrors := &w.trouble, w.config.Machine.Disk.Stats(), w.config.Files.SyncErrors()
	until := w.limit()
	if s.NoSpace > t.seen.NoSpace {
		t.fullUntil = until
	}
	if s.ReadErrors > t.seen.ReadErrors || syncErrors > t.syncErrors {
		t.errorUntil = until
	}
	t.seen, t.syncErrors = s, syncErrors
}

// limit returns until when an error of this instant explains an exit.
func (w *Watch) limit() int64 { return w.Awake() + int64(w.config.Timeout) }

// extend lets the errors that explain an exit now do so for longer.
func (t *diskTrouble) extend(by int64) {
	for _, until := range [...]*int64{&t.fullUntil, &t.errorUntil} {
		if t.awake < *until {
			*until += by
		}
	}
}

// Awake returns the time that the process has had.
func (w *Watch) Awake() int64 {
	t := &w.trouble
	if now := w.run.Kernel.Now(); now > t.last && !w.state().Held {
		t.awake, t.last = t.awake+int64(now-t.last), now
	}
	return t.awake
}

// HasSettled reports whether the process has had a timeout.
func (w *Watch) HasSettled() bool { return w.Awake() >= w.settles }

// Skip leaves out the time of a stall that begins now.
func (w *Watch) Skip(length time.Duration) {
	w.Awake()
	w.trouble.last = max(w.trouble.last, w.run.Kernel.Now().Add(length))
}

// Wake leaves out the time of a pause or a suspension that ends now.
func (w *Watch) Wake() { w.trouble.last = max(w.trouble.last, w.run.Kernel.Now()) }
