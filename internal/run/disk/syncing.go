package disk

import (
	"time"

	"raftsim/sim"
)

// syncFate has the answers of the fates about one sync.
type syncFate struct {
	delay  time.Duration
	fails  bool
	misled misled
}

// SpareSyncs lets all further syncs be calm, whatever the fates say.
func (d *Disk) SpareSyncs() { d.syncing = asksNothing }

// asksOfSyncs reports whether any fate of a sync can differ from calm. It looks only once, because
// the result does not change during a run.
func (d *Disk) asksOfSyncs(fates *sim.Fates) bool {
	if d.syncing == asksUnknown {
		d.syncing = asksNothing
		for _, p := range [...]sim.Purpose{SlowSync, SyncFails, NoSpace, LostWrite, Misdirected} {
			if fates.Active(p) {
				d.syncing = asksSome
			}
		}
	}
	return d.syncing == asksSome
}

const (
	asksUnknown uint8 = iota
	asksNothing
	asksSome
)

// askSync asks for the fates of the sync that is being submitted, and whether the disk is full
// after it.
func (d *Disk) askSync() (f syncFate) {
	fates, now := d.kernel.Fates(), d.kernel.Now()
	if !d.asksOfSyncs(fates) {
		return f
	}
	k := sim.MakeKey(SlowSync, sim.Subject{A: d.owner}).WithOrdinal(uint32(min(d.stats.Syncs, sim.MaxKeyOrdinal+1)))
	if fates.Active(SlowSync) {
		if v := fates.Ask(k, now, 0); !v.Calm() {
			d.stats.SlowSyncs++
			f.delay = time.Duration(v.For)
		}
	}
	if fates.Active(SyncFails) && !fates.Ask(k.WithPurpose(SyncFails), now, 0).Calm() {
		d.stats.SyncsFailed++
		f.fails = true
	}
	if fates.Active(NoSpace) {
		if v := fates.Ask(k.WithPurpose(NoSpace), now, 0); !v.Calm() {
			d.Full(v.N, now.Add(time.Duration(v.For)))
		}
	}
	if fates.Active(LostWrite) {
		if v := fates.Ask(k.WithPurpose(LostWrite), now, 0); !v.Calm() {
			f.misled = misled{lost: true, from: v.N}
		}
	}
	if fates.Active(Misdirected) {
		if v := fates.Ask(k.WithPurpose(Misdirected), now, 0); !v.Calm() {
			f.misled = misled{lost: true, astray: true, from: v.N / 1000, to: v.N % 1000}
		}
	}
	return f
}

// completionTime returns when a sync of this size completes that is submitted now. It does not
// complete before earlier syncs, or before the end of a stall.
func (d *Disk) completionTime(bytes int, delay time.Duration) sim.Time {
	written := d.kernel.Now()
	if d.options.SyncPerByte > 0 {
		written = max(written, d.written).Add(time.Duration(bytes) * d.options.SyncPerByte)
		d.written = written
	}
	at := written.Add(d.options.SyncLatency + delay)
	if at < d.stalledUntil {
		d.stats.StalledSyncs++
	}
	return max(at, d.lastDone, d.stalledUntil)
}

// LastSyncEnds returns the time that the last submitted sync got for its completion. It may lie in the past, and a later
// Stall may delay it. After a crash or a power loss, it is 0.
func (d *Disk) LastSyncEnds() sim.Time { return d.lastDone }

// Stall delays all syncs, those under way included, until a time. They still complete in order. A
// stall continues through crashes and power losses. A stall that would end before the current one
// has no effect.
func (d *Disk) Stall(until sim.Time) {
	if until <= max(d.stalledUntil, d.kernel.Now()) {
		return
	}
	d.stalledUntil = until
	d.stats.Stalls++
	// A sync that is due exactly at that time must move too if an earlier one moves there.
	// Otherwise it would complete first.
	moved := false
	for number := d.pending.done + 1; number <= d.pending.submitted; number++ {
		slot := d.pending.find(number)
		p := &d.pending.slots[slot]
		if p.due > until || p.due == until && !moved {
			break
		}
		if p.due < until {
			d.stats.StalledSyncs++
		}
		// The queued event cannot be removed. It arrives first, and has no effect.
		p.void++
		moved = true
		p.due = until
		d.kernel.Schedule(sim.Event{At: until, To: d.owner, Kind: d.options.EventKind, Payload: slot})
	}
}
