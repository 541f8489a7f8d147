// Package disk is a simulated disk behind vfs.FS. It outlives the process that writes to it.
//
// A write acts at once on what processes read, and needs no event. A sync is one event, which comes
// later.
//
// # What a server must survive alone
//
//   - A sync takes time, and sometimes long (SlowSync, Stall). The syncs of a disk complete in the
//     order of their submission.
//   - The process dies (Crash). The operating system keeps what the process wrote. Syncs that it
//     submitted still become durable, but it never hears of them.
//   - The power fails (PowerLoss). Names and bytes are those of the last completed syncs, and fates
//     decide about the rest. A sync under way may have reached the disk (Landed). Changes of names
//     since the last sync survive or not, each name on its own, and a rename whole or not at all
//     (Names). Of each file, any set of the unsynced sectors survives, with the old or the new
//     size. Where the size grew and the data was lost, there are zeros, garbage, or bytes of
//     another file (Torn).
//   - A sync fails (SyncFails). The operating system forgets the bytes that it covered. They stay
//     readable, and the next sync succeeds without them, but a power loss takes them. So a server
//     that continues, or only syncs again, has lost data: it must write the bytes again. Changes of
//     names are not forgotten. They are in a journal, which a later sync writes.
//   - The disk is full (NoSpace, Full). A write stops early, or a file cannot be created. If only a
//     large file does not fit (Fill), the error may also come with the sync.
//   - Reads fail for a while (FailReads, FailReadsAt). The bytes are there afterwards. So a server
//     that takes them for lost gives up data.
//
// # What a cluster must survive
//
// No server can survive the following alone. A cluster survives it if a quorum is undamaged, and a
// damaged server must notice the damage.
//
//   - Bytes change (Rot), or cannot be read until they are written again (Unreadable).
//   - A write is acknowledged and never made (LostWrite), or made in another place (Misdirected).
//   - The disk comes back empty (Wipe).
//
// Damage is an overlay. The bytes below it stay as they were, and Repair removes it.
//
// # Outside the contract
//
// A lying sync completes and keeps nothing. It is there to show what happens then.
//
// # Trying everything
//
// Instead of a random loss, a test can try all of them. FreezeAfter stops a process before any one
// of its changes. TornValues, Subsets and LandedValues list what a power loss could leave.
//
// # Other file systems
//
// A Keeper has its own names, such as directories and links, and stores files with holes. It can let
// pages and sizes reach the disk without a sync (EarlyPages, EarlySize).
//
// # Simplifications
//
//   - A sector that was overwritten during a sync survives with the old content, that of the sync,
//     or the new content, and never in part.
//   - No read returns bytes from a wrong place only once.
//   - The cache of the operating system does not hide damage from a process. Bytes that wait for no
//     sync are read from the disk each time.
package disk

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/raft/vfs"
	"raftsim/sim"
)

// Options of a disk. The zero value is a perfect disk whose syncs complete at the instant they are
// submitted, after what was already queued for it.
type Options struct {
	EventKind   uint8         // kind of the events that tell the owner's process of completions
	SyncLatency time.Duration // of every sync of a file or of the names, from submission; not negative
	// SyncPerByte is the time that a sync takes per unsynced byte of the file. The disk writes the
	// bytes of one sync after the other, in the order of submission. SyncLatency begins after that.
	// So latencies overlap, as in a device that accepts several commands, and writes do not.
	SyncPerByte time.Duration
	LyingSync   bool // syncs complete, and make nothing durable: outside the contract
	SectorSize  int  // in bytes, a power of two from 16 to 65536; 0: SectorSize
}

// SectorSize is the default size of a sector, in bytes. A disk writes whole sectors. Real disks
// have sectors of 512 or 4096 bytes. With smaller ones, a power loss can tear a small file in more
// ways.
const SectorSize = 512

// Disk is the disk of one process. Writing and syncing allocate nothing once the buffers have
// grown.
type Disk struct {
	kernel  *sim.Kernel
	owner   sim.ProcID
	options Options
	sector  int64 // size in bytes

	view    names // what processes see
	durable names // names that survive any power loss
	journal journal
	files   []*node // all that can still be reached, in the order of creation
	spare   []*node

	life        uint64 // rises with every death of a process and every Reset; handles of earlier lives are dead
	incarnation uint32 // number of the current process, from 1 after Reset
	setup       bool   // Setup runs: syncs complete at once
	scratch     change // buffer for syncs in Setup
	kept        []bool // buffer for power losses
	old         []byte // buffer for lost writes

	pending      pendingTable
	lastDone     sim.Time // when the newest sync under way completes
	written      sim.Time // when the bytes of all syncs submitted so far are written, with SyncPerByte
	stalledUntil sim.Time

	trap       trap
	full       full
	readErrors []readError
	misled     misled // the next sync of a file, by LoseWrite and Misdirect

	changes changes // of what is durable
	idle    uint64  // see IdleSyncs
	syncing uint8   // whether syncs ask fates, see asksOfSyncs

	keeper   Keeper // nil: the disk keeps the names
	promises Promises
	made     uint64 // number of the last Sparse file

	stats         Stats
	report        func(Loss)           // see Watch
	reportSync    func(file string)    // see WatchFailedSyncs
	reportDurable func(changed []byte) // see WatchDurable
}

// New returns an empty disk whose completions go to process owner.
func New(k *sim.Kernel, owner sim.ProcID, o Options) *Disk {
	d := &Disk{kernel: k, owner: owner}
	d.Reset(o)
	return d
}

// Reset empties the disk for another run, and keeps the memory of small files. Call it after the reset of the
// kernel, so that no event of the earlier run arrives.
func (d *Disk) Reset(o Options) {
	if o.SyncLatency < 0 || o.SyncPerByte < 0 {
		panic(fmt.Sprintf("disk: sync latency %v, or %v per byte, of process %d is negative", o.SyncLatency, o.SyncPerByte, d.owner))
	}
	o.SectorSize = cmp.Or(o.SectorSize, SectorSize)
	if s := o.SectorSize; s < 16 || s > 1<<16 || s&(s-1) != 0 {
		panic(fmt.Sprintf("disk: sectors of %d bytes of process %d: must be a power of two from 16 to 65536", s, d.owner))
	}
	d.options, d.sector = o, int64(o.SectorSize)
	d.empty()
	d.life++
	d.incarnation = 1
	d.pending.reset()
	d.dropLargeBuffers()
	d.lastDone, d.written, d.stalledUntil = 0, 0, 0
	d.trap, d.full, d.misled = trap{}, full{}, misled{}
	clear(d.readErrors)
	d.readErrors = d.readErrors[:0]
	d.syncing = asksUnknown
	d.keeper, d.promises, d.made = nil, Promises{}, 0
	d.stats, d.idle = Stats{}, 0
	d.report, d.reportSync, d.reportDurable = nil, nil, nil
}

// spareMax bounds the number of removed files whose memory is kept. A log that is never cut has
// thousands of files. In time, each would keep as much memory as the largest file.
const spareMax = 64

// spareBytesMax bounds each buffer that the next run gets. That run gives it to any file, so a database of many megabytes
// would leave one more large buffer in each run.
const spareBytesMax = 1 << 20

// dropLargeBuffers is for a disk without files and syncs.
func (d *Disk) dropLargeBuffers() {
	drop := func(buffer *[]byte) {
		if cap(*buffer) > spareBytesMax {
			*buffer = nil
		}
	}
	for _, n := range d.spare {
		drop(&n.view)
		drop(&n.durable)
	}
	for i := range d.pending.slots {
		drop(&d.pending.slots[i].change.data)
	}
}

// empty removes all files and names.
func (d *Disk) empty() {
	d.spare = append(d.spare, d.files...)
	if len(d.spare) > spareMax {
		clear(d.spare[spareMax:])
		d.spare = d.spare[:spareMax]
	}
	clear(d.files)
	d.files = d.files[:0]
	d.changes.note(nil)
	d.view, d.durable = d.view.clear(), d.durable.clear()
	d.journal.reset()
}

func (d *Disk) newNode() *node {
	var n *node
	if last := len(d.spare) - 1; last >= 0 {
		n = d.spare[last]
		d.spare[last] = nil
		d.spare = d.spare[:last]
		n.reset()
		d.forgetReadErrors(n)
	} else {
		n = new(node)
	}
	n.past = past{synced: Never, failed: Never}
	d.files = append(d.files, n)
	return n
}

// FS returns the file system for the current process. After the death of this process, all calls of
// the file system and its files return ErrDead and do nothing.
func (d *Disk) FS() vfs.FS { return &system{disk: d, life: d.life} }

// Incarnation returns the number of the current process, counted from 1 after Reset.
func (d *Disk) Incarnation() uint32 { return d.incarnation }

// OpenFiles returns how many files the live process has open. A file that it has opened twice counts
// twice.
func (d *Disk) OpenFiles() (open int) {
	for _, n := range d.files {
		open += n.opened
	}
	return open
}

// IdleSyncs returns how often a process has synced a file that it had not changed since the last sync
// of this file, since Reset.
func (d *Disk) IdleSyncs() uint64 { return d.idle }

// Stats returns the counts since Reset.
func (d *Disk) Stats() Stats { return d.stats }

// Setup runs fn before the run begins. Syncs in fn make data durable at once, without events,
// fates, counts or completions.
func (d *Disk) Setup(fn func(vfs.FS) error) error {
	d.setup = true
	err := fn(d.FS())
	d.setup = false
	return err
}

// Fold adds the final state to the digest: the durable names and bytes, those that a process sees,
// and the damage.
func (d *Disk) Fold(digest *sim.Digest) {
	d.durable.fold(digest, (*node).durableBytes)
	d.view.fold(digest, (*node).viewBytes)
	for i, n := range d.files {
		if len(n.marks) > 0 {
			digest.Word(uint64(i))
			n.foldMarks(digest)
		}
	}
	if d.keeper != nil {
		d.foldKept(digest)
	}
}

// DurableBytes returns the bytes of a file that survive any power loss, without damage. It returns
// false if the name may not survive. The bytes belong to the disk, and are valid until its next
// operation.
func (d *Disk) DurableBytes(name string) ([]byte, bool) {
	return d.durable.bytes(name, (*node).durableBytes)
}
