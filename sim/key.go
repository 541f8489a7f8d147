package sim

import "fmt"

// ProcID identifies a process. Keys have room for ids below 4096. Server i is process i, client i
// is process 1024+i, and front i is process 2048+i. Other processes have ids from 3072 on.
type ProcID uint16

// Purpose is a question about a subject. "Lost", "doubled" and "late" are three purposes of a
// message. The number is part of every draw, so it must never change. Each package has its own
// range:
//
//	  1-15   network
//	 16-47   faults
//	 48-63   internal/run/disk
//	 64      options that a seed draws ([KnobWords])
//	 65-95   clients: scenarios/workload, internal/register
//	 96-111  Raft servers: internal/cores/world
//	112-127  faults, continued
//	128-255  purposes of users
type Purpose uint8

// Subject is the subject of a key. The [Spec] of a purpose says which fields it uses. The others
// are 0.
type Subject struct {
	A, B    ProcID // process ids, 12 bits each: sender and receiver, or the process and 0
	Kind    uint8  // kind of message or moment
	Epoch   uint64 // term, operation number
	Ordinal uint32 // 24 bits: number of earlier subjects with the same other fields, see Ordinals
}

// Key identifies one question about one subject, in two words. It contains no time: the fourth
// append from n1 to n2 in term 3 keeps its key when the code around it becomes faster or slower. A
// run asks about each key at most once.
type Key struct {
	Hi uint64 // purpose:8 | a:12 | b:12 | kind:8 | ordinal:24
	Lo uint64 // epoch
}

// Largest values of the fields of a key.
const (
	MaxKeyProc    = 1<<12 - 1
	MaxKeyOrdinal = 1<<24 - 1
)

// MakeKey packs a key. It panics if a process id or the ordinal is too large, because the truncated
// key would name another subject.
func MakeKey(p Purpose, s Subject) Key {
	if s.A > MaxKeyProc || s.B > MaxKeyProc || s.Ordinal > MaxKeyOrdinal {
		panic(fmt.Sprintf("sim: subject %+v does not fit a key (process ids to %d, ordinals to %d)", s, MaxKeyProc, MaxKeyOrdinal))
	}
	return Key{
		Hi: uint64(p)<<56 | uint64(s.A)<<44 | uint64(s.B)<<32 | uint64(s.Kind)<<24 | uint64(s.Ordinal),
		Lo: s.Epoch,
	}
}

// Purpose returns the purpose of k.
func (k Key) Purpose() Purpose { return Purpose(k.Hi >> 56) }

// WithPurpose returns the key for purpose p of the subject of k.
func (k Key) WithPurpose(p Purpose) Key {
	return Key{Hi: k.Hi&^(0xff<<56) | uint64(p)<<56, Lo: k.Lo}
}

// WithOrdinal returns k with ordinal n. It panics if n does not fit.
func (k Key) WithOrdinal(n uint32) Key {
	if n > MaxKeyOrdinal {
		panic(fmt.Sprintf("sim: ordinal %d does not fit a key (to %d)", n, MaxKeyOrdinal))
	}
	return Key{Hi: k.Hi&^MaxKeyOrdinal | uint64(n), Lo: k.Lo}
}

// Subject returns the subject of k.
func (k Key) Subject() Subject {
	return Subject{
		A:       ProcID(k.Hi >> 44 & MaxKeyProc),
		B:       ProcID(k.Hi >> 32 & MaxKeyProc),
		Kind:    uint8(k.Hi >> 24),
		Epoch:   k.Lo,
		Ordinal: uint32(k.Hi & MaxKeyOrdinal),
	}
}

// Compare defines a total order of keys: by purpose, subject ids, kind, ordinal, then epoch.
func (k Key) Compare(l Key) int {
	switch {
	case k.Hi < l.Hi:
		return -1
	case k.Hi > l.Hi:
		return 1
	case k.Lo < l.Lo:
		return -1
	case k.Lo > l.Lo:
		return 1
	}
	return 0
}

// Value is the effect of a disturbance. The zero value is calm. All purposes share this type, and
// unused fields are 0. A flag is N = 1, and a delay is For. A cut has its direction or set in N,
// its start in At and its length in For.
type Value struct {
	N   int64 // a count, a set or a choice
	At  int64 // start, in nanoseconds of virtual time
	For int64 // length, in nanoseconds
	// Text has names that only the program under test knows, such as those of the options of an operation.
	Text string
}

// Calm reports whether v has no effect.
func (v Value) Calm() bool { return v.N|v.At|v.For == 0 && v.Text == "" }

// Disturbance is a key and its value. Alias describes the content of the subject when it was
// recorded, such as an index or a rejection. No lookup uses it, so two disturbances with the same
// key are the same disturbance.
type Disturbance struct {
	Key   Key
	Value Value
	Alias uint64
}
