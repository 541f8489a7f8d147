package storage

import (
	"fmt"
	"hash/crc32"

	"raftsim/raft"
	"raftsim/raft/vfs"
)

// InternalTickets is the first ticket that the log uses for its own syncs. The caller must use
// smaller ones.
const InternalTickets vfs.Ticket = 1 << 62

const defaultSegmentBytes = 64 << 20

// Options are the settings of a log.
type Options struct {
	// SegmentBytes is the size at which the log begins a new segment. A single record may make a
	// segment larger. 0 means 64 MiB, and any positive number is valid.
	SegmentBytes int64
	// Memory is reused by Open. If it is nil, Open allocates new memory.
	Memory *Memory
}

// Log writes to the disk of one member. Open creates it. The host must pass every completion of a
// sync to Completed, in order.
//
// After a failed write, the content of the file is unknown. Then every later Append returns that
// error, and the server must stop and recover from the disk. The same holds after a failed sync.
type Log struct {
	fs          vfs.FS
	id          uint64
	incarnation uint64
	table       *crc32.Table
	bytes       int64 // SegmentBytes

	segments []segment // in ascending order; the log writes to the last one
	file     vfs.File  // of the last segment
	sum      summer    // of the last segment
	end      int64     // offset of the next record
	chain    uint32    // sum of the last record
	unsynced bool      // file has bytes that no submitted sync covers

	full     []vfs.File // earlier segments with bytes that no submitted sync covers
	newNames bool       // there are segment names that no submitted sync covers
	mark     position   // everything before this position is durable
	buf      []byte
	waiting  queue
	ticket   vfs.Ticket // the next internal one
	phase    phase
	failed   error
	opening  opening

	hs    raft.HardState
	terms terms
	lost  raft.EntryID

	conf   []byte // configuration of the bootstrap, encoded
	joined uint64 // the index that Join was given

	snaps     []snapFile // complete snapshots, in ascending order
	saved     raft.EntryID
	saving    saving
	receiving receiving
	reading   reading
}

// segment is one file of the log.
type segment struct {
	number, incarnation uint64
	last                raft.EntryID // last entry of the log when the segment was begun
	headed              bool         // the header is valid
	durable             bool         // the header and the name are durable
}

type phase uint8

const (
	phaseOpening phase = iota // waits for the sync of Open
	phaseOpen
	phaseInstalling // waits for the sync of InstallSnapshot
)

// Append writes a batch: the hard state (nil: unchanged) and entries. The first entry replaces the
// one at its index and all later ones. Without both, Append writes nothing. The batch is durable
// when a later Sync has completed.
//
// Append makes one call of WriteAt. It allocates only to grow its buffer and to begin a segment. It
// panics before the ticket of Open or InstallSnapshot has completed.
//
// ErrOrder and ErrTooLarge refuse the batch and leave the log unchanged.
func (l *Log) Append(hs *raft.HardState, entries []raft.Entry) error {
	if l.failed != nil {
		return l.failed
	}
	l.mustBeOpen("Append")
	if hs == nil {
		if len(entries) == 0 {
			return nil
		}
		hs = &l.hs
	}
	prev, last, err := l.check(hs.Term, entries)
	if err != nil {
		return err
	}
	state := *hs
	state.Commit = min(state.Commit, last)
	size, ok := recordSize(entries)
	if !ok {
		return fmt.Errorf("%w: %d entries after %d", ErrTooLarge, len(entries), prev.Index)
	}
	if l.end > l.bytes-size && l.end > l.headerLength() {
		return l.appendToNew(state, prev, entries)
	}
	h := &head{at: l.end, chain: l.chain, hs: state, prev: prev, mark: l.mark}
	buf, sum := appendRecord(l.buf[:0], &l.sum, h, entries)
	l.buf = buf
	if _, err := l.file.WriteAt(buf, l.end); err != nil {
		return l.fail(fmt.Errorf("storage: append at offset %d of %q: %w", l.end, l.currentName(), err))
	}
	l.appended(sum, state, entries)
	return nil
}

// appended updates the state of the log after the record in buf was written at end.
func (l *Log) appended(sum uint32, hs raft.HardState, entries []raft.Entry) {
	l.end += int64(len(l.buf))
	l.chain, l.hs, l.unsynced = sum, hs, true
	for i := range entries {
		l.terms.put(entries[i].Index, entries[i].Term)
	}
	l.refind()
}

// refind clears lost if the log is as new as before the damage.
func (l *Log) refind() {
	if l.lost != (raft.EntryID{}) && !l.lost.NewerThan(l.terms.lastID()) {
		l.lost = raft.EntryID{}
	}
}

// check returns the identity of the entry before the batch, and the last index after it. It refuses
// a batch that Open would later refuse to read.
func (l *Log) check(term uint64, entries []raft.Entry) (prev raft.EntryID, last uint64, err error) {
	prev = l.terms.lastID()
	if len(entries) > 0 {
		first := entries[0].Index
		known := false
		if first > 0 {
			prev, known = l.terms.id(first - 1)
		}
		if !known {
			return prev, 0, fmt.Errorf("%w: entry %d does not fit a log of the entries %d to %d", ErrOrder, first, l.terms.base.Index+1, l.terms.last)
		}
	}
	id := prev
	for i := range entries {
		e := &entries[i]
		if e.Index != id.Index+1 || e.Term < id.Term || e.Term == 0 || e.Type > raft.EntryConfChange {
			return prev, 0, fmt.Errorf("%w: entry %d of term %d and type %d follows entry %d of term %d",
				ErrOrder, e.Index, e.Term, e.Type, id.Index, id.Term)
		}
		id = raft.EntryID{Index: e.Index, Term: e.Term}
	}
	if term < id.Term {
		return prev, 0, fmt.Errorf("%w: term %d beside entry %d of term %d", ErrOrder, term, id.Index, id.Term)
	}
	return prev, id.Index, nil
}

// appendToNew writes a batch to a new segment.
func (l *Log) appendToNew(hs raft.HardState, prev raft.EntryID, entries []raft.Entry) error {
	cur := l.segments[len(l.segments)-1]
	h := l.nextHeader(cur, l.mark, l.terms.lastID())
	file, name, err := l.create(&h)
	if err != nil {
		return err
	}
	l.sum.begin(l.id, l.incarnation, h.segment) // after an error below, the log takes no more entries
	buf := appendHeader(l.buf[:0], &h, l.table)
	r := head{at: int64(len(buf)), chain: h.sum, hs: hs, prev: prev, mark: l.mark}
	buf, last := appendRecord(buf, &l.sum, &r, entries)
	l.buf = buf
	if _, err := file.WriteAt(buf, 0); err != nil {
		_ = file.Close() // report the first error
		return l.fail(fmt.Errorf("storage: begin segment %q: %w", name, err))
	}
	if l.unsynced {
		l.full = append(l.full, l.file)
	} else if err := l.file.Close(); err != nil {
		return l.fail(fmt.Errorf("storage: close %q: %w", l.currentName(), err))
	}
	l.enter(file, &h)
	l.end = 0
	l.newNames = true
	l.appended(last, hs, entries)
	return nil
}

// nextHeader returns the header of the segment after cur. Its number is above that of any segment
// that this disk has ever had.
func (l *Log) nextHeader(cur segment, mark position, last raft.EntryID) header {
	return header{
		prevSum: l.chain, id: l.id, segment: cur.number + 1, incarnation: l.incarnation,
		prevSegment: cur.number, prevIncarnation: cur.incarnation, prevEnd: l.end,
		mark: mark, hs: l.hs, last: last, lost: l.lost, snap: l.saved, joined: l.joined, conf: l.conf,
	}
}

func (l *Log) create(h *header) (vfs.File, string, error) {
	name := SegmentName(h.segment, h.incarnation)
	file, err := l.fs.Create(name)
	if err != nil {
		return nil, name, l.fail(fmt.Errorf("storage: begin segment %q: %w", name, err))
	}
	return file, name, nil
}

// enter makes a new segment, whose header is written, the current one.
func (l *Log) enter(file vfs.File, h *header) {
	l.segments = append(l.segments, segment{number: h.segment, incarnation: h.incarnation, last: h.last, headed: true})
	l.file, l.end, l.chain = file, h.length, h.sum
}

// Sync submits syncs of everything that was appended. All of it is durable when t completes.
// Usually this is one sync of one file. After a failed Append or sync, Sync does nothing, and t
// never completes.
func (l *Log) Sync(t vfs.Ticket) {
	if l.failed != nil {
		return
	}
	l.mustBeOpen("Sync")
	if t >= InternalTickets {
		panic(fmt.Sprintf("storage: member %d: ticket %d of a sync is one of the log's own", l.id, t))
	}
	l.syncBefore()
	l.file.Sync(t)
	l.submitted(t)
}

// syncBefore submits syncs of the earlier segments, and of the names.
func (l *Log) syncBefore() {
	for i, f := range l.full {
		f.Sync(l.internal(stepNone))
		_ = f.Close() // does not cancel the sync, whose completion reports errors
		l.full[i] = nil
	}
	l.full = l.full[:0]
	if l.newNames {
		l.newNames = false
		l.fs.SyncDir(l.internal(stepNone))
	}
}

// submitted records that ticket t is the last sync of everything appended.
func (l *Log) submitted(t vfs.Ticket) {
	l.unsynced = false
	cur := &l.segments[len(l.segments)-1]
	l.waiting.push(pendingSync{ticket: t, step: stepLog, covers: position{cur.number, l.end}})
}

// HardState returns the hard state that was appended last. It may not be durable yet.
func (l *Log) HardState() raft.HardState { return l.hs }

// LastID returns the identity of the last entry. It may not be durable yet.
func (l *Log) LastID() raft.EntryID { return l.terms.lastID() }

// Close closes the files and does not sync them.
func (l *Log) Close() error {
	l.reading.close()
	l.receiving.close()
	var first error
	for _, f := range append(l.full, l.file) {
		if f == nil {
			continue
		}
		if err := f.Close(); err != nil && first == nil {
			first = err
		}
	}
	return first
}

func (l *Log) headerLength() int64 { return headerFixed + int64(len(l.conf)) }

func (l *Log) currentName() string {
	cur := l.segments[len(l.segments)-1]
	return SegmentName(cur.number, cur.incarnation)
}

func (l *Log) mustBeOpen(call string) {
	if l.phase != phaseOpen {
		panic(fmt.Sprintf("storage: member %d: %s before the sync of Open or InstallSnapshot has completed", l.id, call))
	}
}

func (l *Log) fail(err error) error {
	if l.failed == nil {
		l.failed = err
	}
	return l.failed
}
