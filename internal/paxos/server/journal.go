package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"strconv"

	"raftsim/raft/vfs"
)

// A file is a sequence of frames: a length, a checksum, and records. Its first frame is a checkpoint, which has
// the whole state. So the state of a disk is that of the newest file with a whole first frame, up to the first
// frame that is not whole. Each checksum also covers the name of the file and the frames before it, because a
// power loss may leave old blocks in a file.
//
// A server begins a new file at each start. That makes data durable which was only in the memory of the operating
// system. It removes the older files when the new one and its name are durable. One sync is under way at a time,
// and the records that come meanwhile form the next frame.

const (
	frameHeader = 8
	firstNumber = 1_000_000_001 // all names have the same length, so their order is that of the numbers
	maxUnsaved  = 4096          // bytes of records that wait in memory although no message waits for them
)

// journal is the files of a server.
type journal struct {
	fs        vfs.FS
	fileBytes int64
	file      vfs.File // nil until the first checkpoint
	number    uint64
	old       []string
	at        Position
	limit     int64 // the size at which the next file begins

	batch []byte // the next frame, which begins with room for its header
	// These count the records that messages wait for: all, those of the last frame, and the durable ones.
	saved, written, durable uint64
	ticket                  vfs.Ticket // of the last sync
	syncing                 bool
	contents, records       []byte // reused at starts
}

// Position is a place between two frames of a file.
type Position struct {
	Offset   int
	checksum uint32
}

// Beginning returns the position before the first frame of a file.
func Beginning(name string) Position {
	var p Position
	for i := range len(name) {
		p.checksum = p.checksum*31 + uint32(name[i])
	}
	return p
}

// Next returns the records of the frame at p, and moves p after it. It returns false if the frame is not whole.
func (p *Position) Next(file []byte) (records []byte, ok bool) {
	if len(file)-p.Offset < frameHeader {
		return nil, false
	}
	rest := file[p.Offset:]
	length := binary.LittleEndian.Uint32(rest)
	if length == 0 || uint64(length) > uint64(len(rest)-frameHeader) {
		return nil, false
	}
	records = rest[frameHeader:][:length]
	sum := crc32.Update(p.checksum, crc32.IEEETable, records)
	if sum != binary.LittleEndian.Uint32(rest[4:]) {
		return nil, false
	}
	p.Offset, p.checksum = p.Offset+frameHeader+len(records), sum
	return records, true
}

// open returns the records on the disk. The first checkpoint counts as a record that all messages wait for.
func (j *journal) open(fs vfs.FS, fileBytes int64) ([]byte, error) {
	*j = journal{
		fs: fs, fileBytes: fileBytes, number: firstNumber - 1, saved: 1,
		batch: append(j.batch[:0], make([]byte, frameHeader)...), contents: j.contents, records: j.records[:0],
	}
	var err error
	if j.old, err = fs.List(); err != nil {
		return nil, err
	}
	for _, name := range slices.Backward(j.old) {
		number, err := strconv.ParseUint(name, 10, 64)
		if err != nil {
			return nil, fmt.Errorf("%s is not a file of a server", name)
		}
		j.number = max(j.number, number)
		if err := j.read(name); err != nil || len(j.records) > 0 {
			return j.records, err
		}
	}
	return nil, nil
}

func (j *journal) read(name string) error {
	f, err := j.fs.Open(name)
	if err != nil {
		return err
	}
	size, err := f.Size()
	if err != nil {
		return err
	}
	j.contents = slices.Grow(j.contents[:0], int(size))[:size]
	if n, err := f.ReadAt(j.contents, 0); err != nil && !(errors.Is(err, io.EOF) && int64(n) == size) {
		return err
	}
	at := Beginning(name)
	for records, ok := at.Next(j.contents); ok; records, ok = at.Next(j.contents) {
		j.records = append(j.records, records...)
	}
	return f.Close()
}

// write writes the next frame and syncs it, unless a sync is under way or the records can wait.
func (s *Server) write() {
	j := &s.disk
	if j.syncing || j.written == j.saved && len(j.batch) < maxUnsaved {
		return
	}
	begins := j.file == nil || int64(j.at.Offset) >= j.limit
	if begins {
		if !s.check(j.create()) {
			return
		}
		j.batch = s.Replica.AppendCheckpoint(j.batch[:frameHeader])
		j.limit = int64(len(j.batch)) + max(j.fileBytes, int64(len(j.batch)))
	}
	records := j.batch[frameHeader:]
	j.at.checksum = crc32.Update(j.at.checksum, crc32.IEEETable, records)
	binary.LittleEndian.PutUint32(j.batch, uint32(len(records)))
	binary.LittleEndian.PutUint32(j.batch[4:], j.at.checksum)
	if _, err := j.file.WriteAt(j.batch, int64(j.at.Offset)); !s.check(err) || !s.pass(MomentWritten) {
		return
	}
	j.at.Offset += len(j.batch)
	j.batch, j.written, j.syncing = j.batch[:frameHeader], j.saved, true
	j.ticket++
	j.file.Sync(j.ticket)
	if s.pass(MomentSubmitted) && begins {
		j.ticket++
		j.fs.SyncDir(j.ticket)
		s.pass(MomentBegun)
	}
}

func (j *journal) create() (err error) {
	if j.file != nil {
		j.old = append(j.old, strconv.FormatUint(j.number, 10))
		if err := j.file.Close(); err != nil {
			return err
		}
	}
	j.number++
	name := strconv.FormatUint(j.number, 10)
	j.at = Beginning(name)
	j.file, err = j.fs.Create(name)
	return err
}

func (s *Server) synced(done vfs.Completion) {
	j := &s.disk
	if !s.check(done.Err) || done.Ticket != j.ticket || !s.pass(MomentSynced) {
		return
	}
	j.durable, j.syncing = j.written, false
	if len(j.old) == 0 {
		return
	}
	for _, name := range j.old {
		if !s.check(j.fs.Remove(name)) {
			return
		}
	}
	j.old = j.old[:0]
	s.pass(MomentRemoved)
}

// check halts the process after an error of the disk. Another sync would not say what is durable.
func (s *Server) check(err error) bool {
	if err != nil {
		s.dead = true
		s.host.Halt(err)
	}
	return err == nil
}
