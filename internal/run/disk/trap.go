package disk

import (
	"errors"
	"math"

	"raftsim/sim"
)

// ErrFrozen is returned by every operation of a process that was frozen. The host must then end the
// process with Crash or PowerLoss.
var ErrFrozen = errors.New("disk: frozen: the process is to be ended")

// trap stops a process before one of its changes. The zero value has not asked the fate yet.
type trap struct {
	asked  bool
	frozen bool
	fated  uint64 // number of the change before which the fate freezes it, 0 for none
	armed  uint64 // the same by FreezeAfter
	next   uint64 // number of the change that needs a look
}

// FreezeAfter stops the current process before its n-th change from now, counting from 1. That
// change and every later operation, reads too, return ErrFrozen and have no effect. Changes are
// Create, Remove, Rename, WriteAt, Truncate, Sync and SyncDir. Syncs that were submitted before
// still complete. If n is 0, an earlier call is cancelled. A fault of purpose Freeze may stop the
// process earlier.
func (d *Disk) FreezeAfter(n uint64) {
	d.trap.armed, d.trap.next = 0, 0
	if n > 0 {
		d.trap.armed = d.stats.Operations + min(n, math.MaxUint64-d.stats.Operations)
	}
}

// Frozen reports whether the current process was stopped.
func (d *Disk) Frozen() bool { return d.trap.frozen }

// Operations returns the number of changes that processes have asked for since Reset, including
// refused ones.
func (d *Disk) Operations() uint64 { return d.stats.Operations }

// enter counts a change, and refuses it if the process stops before it.
func (d *Disk) enter() error {
	if d.setup {
		return nil
	}
	d.stats.Operations++
	if d.stats.Operations < d.trap.next {
		return nil
	}
	return d.spring()
}

// spring asks for the fate of the process at its first change, and stops the process if it is time
// for that.
func (d *Disk) spring() error {
	t := &d.trap
	if fates := d.kernel.Fates(); !t.asked && fates.Active(Freeze) {
		k := sim.MakeKey(Freeze, sim.Subject{A: d.owner, Epoch: uint64(d.incarnation)})
		if v := fates.Ask(k, d.kernel.Now(), 0); !v.Calm() {
			t.fated = d.stats.Operations + uint64(v.N) - 1
		}
	}
	t.asked, t.next = true, math.MaxUint64
	for _, at := range [...]uint64{t.fated, t.armed} {
		if at > 0 {
			t.next = min(t.next, at)
		}
	}
	if d.stats.Operations < t.next {
		return nil
	}
	t.frozen = true
	d.stats.Freezes++
	return ErrFrozen
}
