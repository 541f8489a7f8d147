package disk

import (
	"raftsim/sim"
)

// Crash ends the process. The data that it wrote stays readable, and syncs under way continue.
func (d *Disk) Crash() {
	d.die()
	d.stats.Crashes++
	d.sweep()
	d.decay()
}

// PowerLoss ends the process and removes everything that is not durable, except what faults let
// survive. It asks first about the syncs under way (Landed), then about the changes of names
// (Names), then about each file (Torn). It costs O(size of the files).
func (d *Disk) PowerLoss() {
	if d.Watched() {
		d.comparePowerLoss(nil, d.report)
	} else {
		d.losePower()
	}
}

func (d *Disk) losePower() {
	d.die()
	d.stats.PowerLosses++
	d.changes.note(nil)
	d.expose()
	d.land()
	d.loseNames()
	var exposed uint32
	for _, n := range d.files {
		if n.exposed {
			if d.durable.holds(n) && n.changed() {
				d.loseTail(n, exposed)
			}
			exposed++
		}
	}
	d.changes.note(nil)
	d.view = d.view.copyOf(d.durable)
	d.stats.SyncsLost += d.pending.lose()
	d.lastDone, d.written = 0, 0
	d.sweep()
	for _, n := range d.files {
		n.revert()
	}
	d.decay()
}

// Wipe ends the process and empties the disk: names, bytes, damage and syncs under way.
func (d *Disk) Wipe() {
	if d.Watched() {
		d.report(d.wipeLoss())
	}
	d.die()
	d.stats.Wipes++
	d.stats.SyncsLost += d.pending.lose()
	d.lastDone, d.written = 0, 0
	d.empty()
	if d.keeper != nil {
		d.keeper.Wiped()
	}
}

func (d *Disk) die() {
	for _, n := range d.files {
		n.opened = 0
	}
	d.life++
	d.incarnation++
	d.trap = trap{}
	d.misled = misled{}
}

// lossKey returns the key of a question about the current power loss.
func (d *Disk) lossKey(p sim.Purpose, ordinal uint32) sim.Key {
	return sim.MakeKey(p, sim.Subject{A: d.owner, Epoch: d.stats.PowerLosses, Ordinal: ordinal})
}

// land completes as many syncs under way as the fate says, the oldest first. No process hears of
// them.
func (d *Disk) land() {
	count := d.pending.submitted - d.pending.done
	fates := d.kernel.Fates()
	if count == 0 || !fates.Active(Landed) {
		return
	}
	fate := subset(fates.Ask(d.lossKey(Landed, 0), d.kernel.Now(), count).N)
	for range fate.prefix(int64(count)) {
		p := d.pending.oldest()
		d.take(p)
		p.lost = true
		d.pending.done++
		d.stats.SyncsLanded++
	}
}

// loseNames makes durable the changes of names that the fate lets survive.
func (d *Disk) loseNames() {
	if d.keeper != nil {
		d.loseKeptNames()
		return
	}
	changes := d.journal.changes
	if len(changes) == 0 {
		return
	}
	d.askNames(len(changes), func(later, earlier int) bool { return changes[later].buildsOn(&changes[earlier]) })
	for i := range changes {
		if d.kept[i] {
			d.durable, _ = d.durable.apply(&changes[i])
		}
	}
	d.journal.drop(len(changes))
}

// askNames sets d.kept: which of count changes of names survive.
func (d *Disk) askNames(count int, buildsOn func(later, earlier int) bool) {
	var fate subset
	if fates := d.kernel.Fates(); fates.Active(Names) {
		fate = subset(fates.Ask(d.lossKey(Names, 0), d.kernel.Now(), uint64(count)).N)
	}
	d.kept = surviving(d.kept[:0], count, fate, buildsOn)
	for _, kept := range d.kept {
		if kept {
			d.stats.NamesKept++
		} else {
			d.stats.NamesLost++
		}
	}
}

func (d *Disk) loseTail(n *node, ordinal uint32) {
	bytes, sectors := n.countUnsynced(d.sector)
	var value sim.Value
	if fates := d.kernel.Fates(); fates.Active(Torn) {
		value = fates.Ask(d.lossKey(Torn, ordinal), d.kernel.Now(), uint64(bytes))
	}
	l := tornLoss(value)
	if d.keeper != nil {
		d.keepPromises(n, &l, value.Calm())
		bytes, sectors = n.countUnsynced(d.sector)
	}
	if l.residue.fill == fillStale {
		l.donor = d.donor(n, l.residue.pattern)
	}
	left := n.lose(&l, d.sector, bytes, sectors)
	d.stats.BytesKept += uint64(left.kept)
	d.stats.BytesLost += uint64(bytes - left.kept)
	d.stats.BytesFilled += uint64(left.filled)
	for _, c := range [...]struct {
		so    bool
		count *uint64
	}{{left.torn, &d.stats.TornSectors}, {left.hole, &d.stats.Holes}, {left.apart, &d.stats.SizesApart}} {
		if c.so {
			*c.count++
		}
	}
}

// donor returns the durable bytes of another file, which the pattern selects. It returns nil if no
// other file has any.
func (d *Disk) donor(n *node, pattern uint64) []byte {
	count := uint64(0)
	for _, other := range d.files {
		if other != n && len(other.durable) > 0 {
			count++
		}
	}
	if count == 0 {
		return nil
	}
	pick := pattern % count
	for _, other := range d.files {
		if other != n && len(other.durable) > 0 {
			if pick == 0 {
				return other.durable
			}
			pick--
		}
	}
	panic("disk: the files that could leave stale bytes were counted wrongly")
}

// expose marks the files that a power loss could change: they have unsynced bytes or a sync under
// way. It runs before the power loss changes anything. So the numbers of these files do not depend
// on what becomes of syncs and names.
func (d *Disk) expose() {
	d.touch()
	for _, n := range d.files {
		n.exposed = n.touched && n.changed()
	}
	for i := range d.pending.slots {
		if p := &d.pending.slots[i]; p.writes() {
			p.change.node.exposed = true
		}
	}
}

// touch marks the files that have a name, or had or get one in the journal, or that a sync under
// way will write. Open handles do not count.
func (d *Disk) touch() {
	for _, n := range d.files {
		n.touched = false
	}
	for i := range d.view {
		d.view[i].node.touched = true
	}
	for i := range d.durable {
		d.durable[i].node.touched = true
	}
	for i := range d.journal.changes {
		d.journal.changes[i].node.touched = true
	}
	for i := range d.pending.slots {
		if p := &d.pending.slots[i]; p.writes() {
			p.change.node.touched = true
		}
	}
}

// sweep removes the files that nothing can reach, and keeps their memory.
func (d *Disk) sweep() {
	d.touch()
	left := d.files[:0]
	for _, n := range d.files {
		if n.touched || n.opened > 0 {
			left = append(left, n)
		} else {
			d.spare = append(d.spare, n)
		}
	}
	clear(d.files[len(left):])
	d.files = left
}
