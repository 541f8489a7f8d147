package disk

import (
	"errors"
	"fmt"
	"slices"

	"raftsim/raft/vfs"
	"raftsim/sim"
)

// ErrSyncFailed is the error with which a failed sync completes. The bytes that the sync covered
// stay readable, but no later sync makes them durable.
var ErrSyncFailed = errors.New("disk: sync failed")

// pendingTable has the syncs under way. A sync keeps its slot until its event arrives, even if a
// power loss has taken the sync. So the number of a slot never means two syncs.
type pendingTable struct {
	slots     []pendingSync
	free      []uint32
	submitted uint64 // number of syncs ever submitted
	done      uint64 // number of the last one that completed or was lost
}

type pendingSync struct {
	taken       bool
	lost        bool   // a power loss took it, or it landed in one: its event has no effect
	void        uint32 // queued events without effect, because a stall has delayed the sync
	number      uint64 // from 1, in the order of submission
	began, due  sim.Time
	ticket      vfs.Ticket
	incarnation uint32
	err         error  // reported to the process
	effect      effect // on what is durable
	change      change // of a file
	misled      misled
	names       uint64 // number of the last change of names that it covers
}

type effect uint8

const (
	effectNone  effect = iota
	effectFile         // the change becomes durable
	effectNames        // the changes of names become durable
)

// writes reports whether p will still make bytes of a file durable.
func (p *pendingSync) writes() bool { return p.taken && !p.lost && p.effect == effectFile }

// isSyncing reports whether a sync under way will write n.
func (d *Disk) isSyncing(n *node) bool {
	return slices.ContainsFunc(d.pending.slots, func(p pendingSync) bool { return p.writes() && p.change.node == n })
}

func (t *pendingTable) reset() {
	t.free = t.free[:0]
	for i := len(t.slots) - 1; i >= 0; i-- {
		t.slots[i].release()
		t.free = append(t.free, uint32(i))
	}
	t.submitted, t.done = 0, 0
}

// take returns a free slot for a new sync, which gets the next number. The pointer is valid until
// the next call.
func (t *pendingTable) take() (uint32, *pendingSync) {
	if len(t.free) == 0 {
		t.slots = append(t.slots, pendingSync{})
		t.free = append(t.free, uint32(len(t.slots)-1))
	}
	slot := t.free[len(t.free)-1]
	t.free = t.free[:len(t.free)-1]
	t.submitted++
	p := &t.slots[slot]
	p.taken, p.number = true, t.submitted
	return slot, p
}

// release empties a slot and keeps its buffers.
func (p *pendingSync) release() {
	*p = pendingSync{change: change{ranges: p.change.ranges[:0], data: p.change.data[:0]}}
}

func (t *pendingTable) lookup(slot uint32) *pendingSync {
	if int64(slot) >= int64(len(t.slots)) || !t.slots[slot].taken {
		panic(fmt.Sprintf("disk: completion of sync %d, which is not under way", slot))
	}
	return &t.slots[slot]
}

// find returns the slot of the sync under way with this number.
func (t *pendingTable) find(number uint64) uint32 {
	for i := range t.slots {
		if p := &t.slots[i]; p.taken && !p.lost && p.number == number {
			return uint32(i)
		}
	}
	panic(fmt.Sprintf("disk: sync number %d is not under way", number))
}

func (t *pendingTable) oldest() *pendingSync { return &t.slots[t.find(t.done+1)] }

// lose marks all syncs under way as lost and returns how many there were.
func (t *pendingTable) lose() (count uint64) {
	for i := range t.slots {
		if p := &t.slots[i]; p.taken && !p.lost {
			p.lost = true
			count++
		}
	}
	t.done = t.submitted
	return count
}

// submit starts a sync of file n, or of the names if n is nil. If err is set, the sync only reports
// this error.
func (d *Disk) submit(t vfs.Ticket, n *node, err error) {
	if d.setup {
		if err == nil {
			d.syncNow(n)
		}
		return
	}
	var f syncFate
	if err == nil {
		f = d.askSync()
	}
	if f.fails {
		d.noteFailedSync(n)
	}
	slot, p := d.pending.take()
	p.ticket, p.incarnation, p.err = t, d.incarnation, err
	p.began = d.kernel.Now()
	switch {
	case err != nil:
	case f.fails && n != nil:
		n.capture(&p.change) // the system forgets it
		p.err, n.forgot = ErrSyncFailed, true
		n.past.failed = p.began
	case n != nil && n.unfitted:
		n.capture(&p.change)
		n.unfitted, n.forgot = false, true
		n.past.failed = p.began
		p.err = noSpace{}
		d.stats.NoSpace++
	case f.fails: // a later sync writes the changes of names
		p.err = ErrSyncFailed
	case d.options.LyingSync:
	case n != nil:
		p.effect, p.misled = effectFile, f.misled
		if n.capture(&p.change); len(p.change.ranges) == 0 && p.change.low >= p.change.size {
			d.idle++
		}
		if !p.misled.lost {
			p.misled = d.misled
			d.misled = misled{}
		}
	default:
		p.effect, p.names = effectNames, d.journal.last()
	}
	at := d.completionTime(len(p.change.data), f.delay)
	p.due, d.lastDone = at, at
	d.kernel.Schedule(sim.Event{At: at, To: d.owner, Kind: d.options.EventKind, Payload: slot})
	d.stats.Syncs++
}

// syncNow makes file n durable at once, or the names if n is nil. Setup uses it.
func (d *Disk) syncNow(n *node) {
	if n == nil {
		d.commitNames(d.journal.last())
		return
	}
	d.changes.note(n)
	n.past.synced = d.kernel.Now()
	n.capture(&d.scratch)
	d.scratch.apply()
}

// Completion is what the event of a sync reports.
type Completion struct {
	vfs.Completion
	Incarnation uint32 // of the process that submitted the sync; if Disk.Incarnation differs, it is dead
}

// Pending returns what Complete will return for the event with this payload, and changes nothing.
// It panics if no such event is under way.
func (d *Disk) Pending(payload uint32) (c Completion, ok bool) {
	p := d.pending.lookup(payload)
	return p.completion(), !p.lost && p.void == 0
}

// Complete makes durable what a sync covers. Call it when the event of the sync arrives, even if
// the process that submitted the sync is dead. ok is false if the event has no effect, because a
// power loss took the sync or a stall has delayed it. Complete panics if no such event is under
// way, or if an older sync has not completed.
func (d *Disk) Complete(payload uint32) (c Completion, ok bool) {
	p := d.pending.lookup(payload)
	if p.void > 0 {
		p.void--
		return p.completion(), false
	}
	c, ok = p.completion(), !p.lost
	if ok {
		if p.number != d.pending.done+1 {
			panic(fmt.Sprintf("disk: sync %d of process %d completes after sync %d", p.number, d.owner, d.pending.done))
		}
		d.pending.done++
		d.stats.Completed++
		d.take(p)
		// take does not sweep, because a power loss calls it while the files have numbers.
		if p.effect == effectNames && len(d.files) > len(d.view)+goneMax {
			d.sweep()
		}
	}
	p.release()
	d.pending.free = append(d.pending.free, payload)
	return c, ok
}

// goneMax bounds the files without a name that are kept while a process lives. Some are kept,
// because a power loss can leave their bytes in another file.
const goneMax = 16

// take makes durable what a sync covers.
func (d *Disk) take(p *pendingSync) {
	switch p.effect {
	case effectFile:
		d.changes.note(p.change.node)
		p.change.node.past.synced = p.began
		if p.misled.lost {
			d.applyMisled(&p.change, p.misled)
		} else {
			p.change.apply()
		}
		if d.reportDurable != nil {
			d.reportDurable(p.change.data)
		}
	case effectNames:
		d.commitNames(p.names)
	}
	if d.keeper != nil && p.effect != effectNone {
		d.keeper.Synced(p.ticket)
	}
}

func (p *pendingSync) completion() Completion {
	return Completion{vfs.Completion{Ticket: p.ticket, Err: p.err}, p.incarnation}
}
