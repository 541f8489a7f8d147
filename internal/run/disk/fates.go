package disk

import (
	"math"

	"raftsim/sim"
)

// Purposes of a disk. Field A of every subject is the owner of the disk. The disk asks about a
// purpose at a power loss, when a sync is submitted, or at the first change of a process. Only a
// Keeper makes it ask per write.
const (
	// Torn decides which unsynced bytes of a file survive a power loss. Epoch is the number of the
	// power loss on this disk, from 1. Ordinal is the position of the file among the files with
	// something to lose, in the order of their creation, from 0. With the calm value, all unsynced
	// bytes are lost.
	Torn sim.Purpose = 48 + iota
	// SlowSync decides how much longer than usual a sync takes. Ordinal is the number of the sync
	// on this disk, from 0.
	SlowSync
	// Names decides which unsynced changes of names survive a power loss. Epoch is the number of
	// the power loss.
	Names
	// Landed decides how many of the syncs under way at a power loss have reached the disk. Epoch
	// is the number of the power loss.
	Landed
	// SyncFails decides whether a sync fails. Ordinal is as for SlowSync.
	SyncFails
	// NoSpace decides whether the disk gets full after a sync is submitted. Ordinal is as for
	// SlowSync.
	NoSpace
	// LostWrite names a sector that a sync reports as written but does not write. Ordinal is as for
	// SlowSync.
	LostWrite
	// Misdirected names a sector that a sync writes over another sector. Ordinal is as for
	// SlowSync.
	Misdirected
	// Rot names bits of the disk that have changed when the next process starts. Epoch is the
	// number of that process, from 2.
	Rot
	// Unreadable names a sector that the next process cannot read. Epoch is as for Rot.
	Unreadable
	// Freeze names the change before which a process is stopped. Epoch is the number of the
	// process, from 1.
	Freeze
	// EarlySize and EarlyPages decide what Sparse.WriteBack writes. Epoch is the number of the file, from 1.
	// Ordinal counts the questions about this file, from 0.
	EarlySize
	EarlyPages

	purposesEnd
)

// Owns reports whether p is one of the purposes of disks.
func Owns(p sim.Purpose) bool { return p >= Torn && p < purposesEnd }

// Specs declares the purposes of disks, except those of WriteBackSpecs.
func Specs() []sim.Spec {
	const (
		owner    = sim.FieldA
		numbered = owner | sim.FieldOrdinal
		dated    = owner | sim.FieldEpoch
	)
	thousandths := numberFormat{most: 999, form: "250 (thousandths, 1 to 999)"}
	operation := numberFormat{most: math.MaxInt64, form: "a number from 1"}
	specs := []sim.Spec{
		{Purpose: Torn, Name: "torn", Fields: dated | numbered, Value: TornFormat{},
			Doc: "which unsynced bytes of a file survive a power loss"},
		{Purpose: SlowSync, Name: "slow-sync", Fields: numbered, Value: sim.DelayFormat{},
			Doc: "a sync takes this much longer"},
		{Purpose: Names, Name: "names", Fields: dated, Value: NamesFormat{},
			Doc: "which unsynced creations, renames and removals survive a power loss"},
		{Purpose: Landed, Name: "landed", Fields: dated, Value: LandedFormat{},
			Doc: "how many of the syncs under way at a power loss had reached the disk"},
		{Purpose: SyncFails, Name: "sync-fails", Fields: numbered, Value: sim.FlagFormat{},
			Doc: "a sync fails, and the system forgets the data that it covered"},
		{Purpose: NoSpace, Name: "no-space", Fields: numbered, Value: SpaceFormat{},
			Doc: "the disk is full after this many more bytes, for a while"},
		{Purpose: LostWrite, Name: "lost-write", Fields: numbered, Value: thousandths,
			Doc: "a sync succeeds without writing one of its sectors"},
		{Purpose: Misdirected, Name: "misdirected", Fields: numbered, Value: MisdirectedFormat{},
			Doc: "a sync writes a sector to the place of another one in the file"},
		{Purpose: Rot, Name: "rot", Fields: dated, Value: RotFormat{},
			Doc: "these bits have changed when a process restarts"},
		{Purpose: Unreadable, Name: "unreadable", Fields: dated, Value: thousandths,
			Doc: "this sector cannot be read when a process restarts"},
		{Purpose: Freeze, Name: "freeze", Fields: dated, Value: operation,
			Doc: "a process is stopped before this change of its disk"},
	}
	for i := range specs {
		specs[i].Fault = true
	}
	return specs
}
