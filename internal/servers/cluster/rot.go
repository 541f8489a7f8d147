package cluster

import (
	"cmp"
	"slices"

	"raftsim/faults"
	"raftsim/sim"
)

// kindDamaged is the event of a damaged file. Values: path.
const kindDamaged = "damaged"

// Damage implements faults.World.
func (w *world) Damage(id sim.ProcID, what faults.Damage) bool {
	if members := w.members(); len(w.memberships) > 0 && members.Has(id) && members.Len() < 3 {
		return false // an operator has left too few members for a majority to keep its data
	}
	switch n := w.node(id); what.Kind {
	case faults.DamageRot:
		return n.Disk.Rot(n.victim(what.File, "has changed bits in"), what.Place, uint64(what.Bits))
	case faults.DamageUnreadable:
		return n.Disk.Unreadable(n.victim(what.File, "has an unreadable sector in"), what.Place)
	case faults.DamageLoseWrite:
		n.Disk.LoseWrite(what.Place)
	case faults.DamageMisdirect:
		n.Disk.Misdirect(what.Place, what.To)
	}
	return true
}

// bySize is the first number of a file that stands for a share of all bytes. A server may have many small files, and
// its data in a few large ones.
const bySize = 128

// fileMatcher is the listener of a search for a smaller case. It keeps a damage in its file when other files come or go.
type fileMatcher interface {
	FileFor(line sim.Key, names []string, counted int) int
}

// victim returns the number that the disk has for the file of a damage, and notes its name.
func (n *node) victim(file uint32, words string) uint32 {
	var names []string
	var ends []int64
	var total int64
	n.Disk.Damageable(func(name string, bytes int64) {
		total += bytes
		names, ends = append(names, name), append(ends, total)
	})
	if total == 0 {
		return 0
	}
	at := int(file) % len(names)
	if file >= bySize {
		at, _ = slices.BinarySearch(ends, 1+total*int64(file-bySize)/bySize)
	}
	if search, follows := n.world.config.Subjects.(fileMatcher); follows && at < bySize {
		at = search.FileFor(n.world.striking, names[:min(len(names), bySize)], at)
	}
	n.world.note(n.Proc, kindDamaged, words+" "+cmp.Or(names[at], "a removed file"), "path", names[at], "mark", 1)
	return uint32(at)
}
