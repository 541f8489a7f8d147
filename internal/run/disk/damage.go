package disk

import (
	"bytes"
	"fmt"
	"slices"

	"raftsim/sim"
)

// Damage changes what reads of durable bytes return. A file is given by its number among the files
// with durable bytes and a durable name, in the order of their names. After the last file, the
// numbers begin again with the first. A place is given in thousandths of the bytes or sectors of the
// file, from 0 to 999. Damage lasts until the bytes are written and synced again, or until Repair.
// Bytes that wait for a sync are in memory, and are not damaged.

// Rot flips the bits of a file that are set in bits: up to 8 bytes, the lowest byte first. The
// place is given in thousandths of the file. If bits is 0, the lowest bit is flipped. Rot returns
// false if there is nothing to change.
func (d *Disk) Rot(file uint32, thousandth int64, bits uint64) bool {
	n := d.durableFile(file, thousandth)
	if n == nil {
		return false
	}
	d.rot(n, place(thousandth, int64(len(n.durable))), bits)
	return true
}

func (d *Disk) rot(n *node, from int64, bits uint64) {
	bits = max(bits, 1)
	var shown [8]byte
	count := int64(0)
	for from+count < int64(len(n.durable)) && bits>>(8*count) != 0 {
		shown[count] = n.shownByte(from+count) ^ byte(bits>>(8*count))
		count++
	}
	d.corrupt(n, extent{from, from + count}, shown[:count], "bits are flipped")
	d.stats.Rotted++
}

// Unreadable damages a sector, so that reads of it fail with ErrUnreadable. The place is given in
// thousandths of the file. Unreadable returns false if there is no such sector.
func (d *Disk) Unreadable(file uint32, thousandth int64) bool {
	n := d.durableFile(file, thousandth)
	if n == nil {
		return false
	}
	d.spoil(n, thousandth)
	return true
}

func (d *Disk) spoil(n *node, thousandth int64) {
	size := int64(len(n.durable))
	from := place(thousandth, (size+d.sector-1)/d.sector) * d.sector
	d.corrupt(n, extent{from, min(from+d.sector, size)}, nil, "reads fail")
	d.stats.Unreadable++
}

// LoseWrite makes the next sync of a file skip one of the sectors that it writes. The sector is
// given in thousandths of these sectors. Later reads return its old bytes. If the sync would not
// change the sector, nothing is lost.
func (d *Disk) LoseWrite(thousandth int64) {
	checkPlace(thousandth)
	d.misled = misled{lost: true, from: thousandth}
}

// Misdirect makes the next sync of a file write one sector over another one. from is given in
// thousandths of the sectors that the sync writes, to in thousandths of the sectors of the file. If
// both are the same sector, nothing is misdirected.
func (d *Disk) Misdirect(from, to int64) {
	checkPlace(from)
	checkPlace(to)
	d.misled = misled{lost: true, astray: true, from: from, to: to}
}

// Repair removes all damage: reads return the right bytes again.
func (d *Disk) Repair() {
	for _, n := range d.files {
		n.repair()
	}
}

// Damaged reports whether any byte of a durable file is damaged.
func (d *Disk) Damaged() bool {
	return slices.ContainsFunc(d.durable, func(e nameEntry) bool { return len(e.node.marks) > 0 })
}

// Damageable calls add for each file that Rot and Unreadable can strike, in the order of their numbers. The name is
// the one that a program sees. It is "" for a removed file that a power loss could bring back.
func (d *Disk) Damageable(add func(name string, bytes int64)) {
	seen := make(map[*node]string)
	for _, e := range d.listing() {
		seen[e.node] = e.name
	}
	for _, e := range d.durable {
		if bytes := e.node.damageable(); bytes > 0 {
			add(seen[e.node], bytes)
		}
	}
}

func checkPlace(thousandth int64) {
	if thousandth < 0 || thousandth > 999 {
		panic(fmt.Sprintf("disk: a place at %d thousandths, but must be 0 to 999", thousandth))
	}
}

func (d *Disk) durableFile(file uint32, thousandth int64) *node {
	checkPlace(thousandth)
	count := uint32(0)
	for i := range d.durable {
		if d.durable[i].node.damageable() > 0 {
			count++
		}
	}
	if count == 0 {
		return nil
	}
	file %= count
	for i := range d.durable {
		if n := d.durable[i].node; n.damageable() > 0 {
			if file == 0 {
				return n
			}
			file--
		}
	}
	panic("disk: the files with durable bytes were counted wrongly")
}

// decay asks for the damage that the next process finds.
func (d *Disk) decay() {
	fates := d.kernel.Fates()
	key := sim.MakeKey(Rot, sim.Subject{A: d.owner, Epoch: uint64(d.incarnation)})
	if fates.Active(Rot) {
		if v := fates.Ask(key, d.kernel.Now(), 0); !v.Calm() {
			if n, off := d.durableByte(v.N); n != nil {
				d.rot(n, off, uint64(v.At))
			}
		}
	}
	if fates.Active(Unreadable) {
		if v := fates.Ask(key.WithPurpose(Unreadable), d.kernel.Now(), 0); !v.Calm() {
			if n, off := d.durableByte(v.N); n != nil {
				d.spoil(n, off*1000/int64(len(n.durable)))
			}
		}
	}
}

// durableByte returns the file and the offset of the byte at this many thousandths of all durable
// bytes, in the order of names. The file is nil if there are no durable bytes.
func (d *Disk) durableByte(thousandths int64) (*node, int64) {
	total := int64(0)
	for i := range d.durable {
		total += d.durable[i].node.damageable()
	}
	off := place(thousandths, total)
	for i := range d.durable {
		n := d.durable[i].node
		if off < n.damageable() {
			return n, off
		}
		off -= n.damageable()
	}
	return nil, 0
}

// misled is a wrong write by one sync. The sync leaves out one of its sectors (lost), and may write
// it to another place (astray). Places are in thousandths.
type misled struct {
	lost, astray bool
	from, to     int64
}

// applyMisled makes c durable, except for one sector, which it damages.
func (d *Disk) applyMisled(c *change, m misled) {
	n := c.node
	touched := c.sectors(d.sector)
	if touched == 0 {
		c.apply()
		return
	}
	from := c.sectorAt(place(m.from, touched), d.sector)
	to := min(from+d.sector, c.size)
	old := resize(n.appendShown(d.old[:0], from, min(to, max(from, c.low))), to-from)
	d.old = old
	c.apply()
	target := place(m.to, (c.size+d.sector-1)/d.sector) * d.sector
	if m.astray && target == from {
		return
	}
	lost := false
	for _, r := range c.ranges {
		a, b := max(from, r.from), min(to, r.to)
		if a < b && !bytes.Equal(old[a-from:b-from], n.durable[a:b]) {
			d.corrupt(n, extent{a, b}, old[a-from:b-from], "a sync has succeeded without writing there")
			lost = true
		}
	}
	switch {
	case m.astray:
		end := min(target+to-from, int64(len(n.durable)))
		d.corrupt(n, extent{target, end}, n.durable[from:from+end-target], "a sync has written another sector there")
		d.stats.Misdirected++
	case lost:
		d.stats.LostWrites++
	}
}

// sectors returns how many sectors c writes.
func (c *change) sectors(sector int64) (count int64) {
	next := int64(0)
	for _, r := range c.ranges {
		first := max(next, r.from/sector)
		next = (r.to-1)/sector + 1
		count += max(0, next-first)
	}
	return count
}

// sectorAt returns the offset of the i-th sector that c writes.
func (c *change) sectorAt(i, sector int64) int64 {
	next := int64(0)
	for _, r := range c.ranges {
		first := max(next, r.from/sector)
		next = (r.to-1)/sector + 1
		if count := next - first; i < count {
			return (first + i) * sector
		} else if count > 0 {
			i -= count
		}
	}
	panic("disk: the sectors of a sync were counted wrongly")
}
