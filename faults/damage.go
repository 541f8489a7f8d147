package faults

import (
	"strconv"

	"raftsim/sim"
)

// Damage of disks. A server may have promised data that its disk has lost. It must not vote or
// acknowledge as if it still had them. So damage is legal only while a quorum of every
// configuration stays undamaged. The options therefore fix before the run which servers may be
// damaged, and the engine damages less than half of the first members in any case. Random changes
// of the membership ask for more than twice as many voters. Explicit disturbances are exempt from this.

// Damage says which bytes of a disk are lost, and how. File is a number among the files that hold
// durable bytes, in the order of their names; after the last one comes the first again. Places are
// thousandths of a file, or of the data that is written.
type Damage struct {
	Kind DamageKind
	File uint32 // below 256: for rot and unreadable sectors
	// Below 1000: of the rot, of the unreadable sector, or of the sector that is not written.
	Place int64
	Bits  uint8 // for rot: the bits of the byte that change, at least one
	To    int64 // below 1000: where a misdirected sector goes
}

// DamageKind is a way in which bytes are lost.
type DamageKind uint8

const (
	// DamageRot changes bits of one byte.
	DamageRot DamageKind = iota + 1
	// DamageUnreadable makes reads of one sector fail until it is written again.
	DamageUnreadable
	// DamageLoseWrite makes the next sync leave out one sector and report success.
	DamageLoseWrite
	// DamageMisdirect makes the next sync write one sector in the place of another.
	DamageMisdirect
	// DamageWipe leaves an empty disk. The server refuses to start from it. An operator may bring
	// the server back as a new member after a membership without it.
	DamageWipe
)

// damageKinds returns the words for kinds, from DamageRot on. A wipe is a purpose of its own.
func damageKinds() []string { return []string{"rot", "unreadable", "lose-write", "misdirect"} }

// Exclusive bounds of files and places.
const (
	filesMax  = 1 << 8
	placesMax = 1000
)

// encode packs w into N of the value of a damage: kind, file, place, and bits or the other place.
func (w Damage) encode() int64 {
	more := w.To
	if w.Kind == DamageRot {
		more = int64(w.Bits)
	}
	return int64(w.Kind) | int64(w.File)<<8 | w.Place<<16 | more<<32
}

// decodeDamage unpacks N of the value of a damage.
func decodeDamage(n int64) Damage {
	w := Damage{Kind: DamageKind(n), File: uint32(n >> 8 & 0xff), Place: n >> 16 & 0xffff}
	if w.Kind == DamageRot {
		w.Bits = uint8(n >> 32)
	} else {
		w.To = n >> 32
	}
	return w
}

// WithDamagedFile returns the value of a damage with another Damage.File, which must be below 256.
func WithDamagedFile(v sim.Value, file uint32) sim.Value {
	damage := decodeDamage(v.N)
	damage.File = file
	v.N = damage.encode()
	return v
}

// damageable returns the servers that slots may damage: those that the knobs name and that are
// members at first, in the order of their ids, and less than half of the members.
func (e *Engine) damageable() (s Side) {
	voters, _ := e.world.Members()
	for _, id := range e.world.Servers() {
		if e.knobs.Damageable.Has(id) && voters.Has(id) && 2*(s.Len()+1) < voters.Len() {
			s |= SideOf(id)
		}
	}
	return s
}

// survivesDamage reports whether so many voters have a majority without the servers that slots may damage.
func (k *Knobs) survivesDamage(voters Side) bool {
	return k.Damageable == 0 || voters.Len() > 2*k.Damageable.Len()
}

// damage damages the disk of a server. With a length the server loses power before.
func (e *Engine) damage(d sim.Disturbance) bool {
	if d.Value.For > 0 {
		e.stop(d, true)
	}
	return e.world.Damage(subject(d), decodeDamage(d.Value.N))
}

// wipe empties the disk of a server, which loses power before.
func (e *Engine) wipe(d sim.Disturbance) bool {
	e.stop(d, true)
	return e.world.Damage(subject(d), Damage{Kind: DamageWipe})
}

// drawDamage draws which bytes are lost, and how: four words.
func drawDamage(w *sim.Words) Damage {
	kind, file, place, more := w.Below(8), uint32(w.Below(filesMax)), w.Between(0, placesMax-1), w.Next()
	switch kind {
	case 0:
		return Damage{Kind: DamageLoseWrite, Place: place}
	case 1:
		return Damage{Kind: DamageMisdirect, Place: place, To: (place + 1 + int64(more%(placesMax-1))) % placesMax}
	case 2, 3:
		return Damage{Kind: DamageUnreadable, File: file, Place: place}
	}
	if more>>32&1 == 0 {
		return Damage{Kind: DamageRot, File: file, Place: place, Bits: 1 << (more & 7)}
	}
	return Damage{Kind: DamageRot, File: file, Place: place, Bits: max(uint8(more), 1)}
}

// downtimeOrNone draws for how long the server of a damaged disk is without power: two words. One
// in three keeps its power. So does every server whose damage is in its next write.
func (k *Knobs) downtimeOrNone(w *sim.Words, what Damage) int64 {
	down, goesOn := k.downtime(w), w.Below(3) == 0
	if goesOn || what.Kind == DamageLoseWrite || what.Kind == DamageMisdirect {
		return 0
	}
	return down
}

// damageFormat is the value of a damage: "at 1.2s rot 3 250 1f" (file, place, bits), "at 1.2s
// unreadable 3 250", "at 1.2s lose-write 250", "at 1.2s misdirect 250 700". "for 300ms" follows the
// time if the server loses power for that long first.
type damageFormat struct{ kinds []string }

// Form implements sim.ValueFormat.
func (damageFormat) Form() string {
	return "at 1.2s rot 3 250 1f, at 1.2s unreadable 3 250, at 1.2s lose-write 250 or at 1.2s misdirect 250 700, optionally with \"for 300ms\" after the time (file, thousandths, bits in hex)"
}

// Append implements sim.ValueFormat.
func (f damageFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	dst = appendAt(dst, v)
	if v.For != 0 {
		dst = appendFor(dst, v)
	}
	w, word := decodeDamage(v.N), "unknown"
	if i := int(w.Kind) - int(DamageRot); i >= 0 && i < len(f.kinds) {
		word = f.kinds[i]
	}
	dst = append(append(dst, ' '), word...)
	if w.Kind == DamageRot || w.Kind == DamageUnreadable {
		dst = strconv.AppendUint(append(dst, ' '), uint64(w.File), 10)
	}
	dst = strconv.AppendInt(append(dst, ' '), w.Place, 10)
	switch w.Kind {
	case DamageRot:
		dst = strconv.AppendUint(append(dst, ' '), uint64(w.Bits), 16)
	case DamageMisdirect:
		dst = strconv.AppendInt(append(dst, ' '), w.To, 10)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f damageFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	v := sim.Value{At: p.at()}
	if len(p.words) > 0 && p.words[0] == "for" {
		v.For = p.length()
	}
	w := Damage{Kind: DamageRot + DamageKind(p.choice(f.kinds))}
	if w.Kind == DamageRot || w.Kind == DamageUnreadable {
		w.File = uint32(p.number(filesMax - 1))
	}
	w.Place = p.number(placesMax - 1)
	switch w.Kind {
	case DamageRot:
		bits, err := strconv.ParseUint(p.next(), 16, 8)
		p.bad = p.bad || err != nil || bits == 0
		w.Bits = uint8(bits)
	case DamageMisdirect:
		w.To = p.number(placesMax - 1)
		p.bad = p.bad || w.To == w.Place
	}
	v.N = w.encode()
	return p.end(text, f, v)
}
