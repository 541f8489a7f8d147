package files

import (
	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
)

// Read implements linux.Description.
func (f *File) Read(p []byte) (int, linux.Errno) {
	count, errno := f.ReadAt(p, f.offset)
	f.offset += int64(count)
	return count, errno
}

// ReadAt is pread(2). If it can read some bytes, it reports no error.
func (f *File) ReadAt(p []byte, off int64) (int, linux.Errno) {
	switch {
	case off < 0:
		return 0, linux.EINVAL
	case !f.may(linux.O_RDONLY):
		return 0, linux.EBADF
	case off+int64(len(p)) < 0:
		return 0, linux.EINVAL
	case f.inode.isDirectory():
		return 0, linux.EISDIR
	}
	count, err := f.inode.data.ReadAt(p, off)
	if err != nil { // Linux reads whole pages
		count = max(0, int((off+int64(count))/BlockSize*BlockSize-off))
	}
	if count > 0 {
		f.notifyOfUse(inAccess)
	}
	return partly(count, err)
}

func partly(count int, err error) (int, linux.Errno) {
	if count > 0 {
		return count, 0
	}
	return 0, errnoOf(err)
}

// Write implements linux.Description. See also SyncWritten.
func (f *File) Write(p []byte) (int, linux.Errno) {
	count, errno := f.WriteAt(p, f.offset)
	if f.offset += int64(count); count > 0 && f.flags&linux.O_APPEND != 0 {
		f.offset = f.inode.data.Size()
	}
	return count, errno
}

// WriteAt is pwrite(2). With O_APPEND it appends, as Linux does. If it can write some bytes, it reports no error.
func (f *File) WriteAt(p []byte, off int64) (int, linux.Errno) {
	switch {
	case off < 0:
		return 0, linux.EINVAL
	case !f.may(linux.O_WRONLY):
		return 0, linux.EBADF
	case off+int64(len(p)) < 0:
		return 0, linux.EINVAL
	case len(p) == 0:
		return 0, 0
	case f.flags&linux.O_APPEND != 0:
		off = f.inode.data.Size()
	}
	if off >= maxSize {
		return 0, linux.EFBIG
	} else if !f.fs.survives(OpWrite) {
		return 0, linux.EIO
	}
	f.inode.writeBack()
	count, errno := f.fs.write(Write, f.inode, p[:min(int64(len(p)), maxSize-off)], off)
	f.wrote = disk.Span{From: off, To: off + int64(count)}
	return count, f.notifyOfWrite(errno)
}

// SureWrites returns how many writes to files with PlainWrites will take all their bytes, unless a fault ends the
// process. That holds until the next sync or event, for offsets below 1 TiB and 1 MiB in all.
func (fs *FS) SureWrites() int {
	if fs.large || fs.config.Disk.Short() {
		return 0
	}
	return 64 // even if each adds two sectors of the largest size, no file comes to disk.MaxFile
}

// PlainWrites reports whether the file may be written, its writes do not wait for the disk, and its position is
// far from the limit.
func (f *File) PlainWrites() bool {
	return f.may(linux.O_WRONLY) && !f.Synchronous() && f.offset < maxSize/2
}

func (fs *FS) write(verb Verb, n *inode, p []byte, off int64) (int, linux.Errno) {
	size, stored := n.data.Size(), n.data.Stored()
	count, err := n.data.WriteAt(p, off)
	if count > 0 {
		fs.changed(n, size, stored)
		fs.noteBytes(verb, n, min(off, size), off+int64(count), p[:count])
		for _, m := range n.mappings {
			m.mirror.Write(p[:count], off)
		}
	}
	return partly(count, err)
}

// tick is the longest step of the clock from which Linux takes the times of files, in nanoseconds.
const tick = 10_000_000

// changed notes a change of a file that had this size and these stored bytes.
func (fs *FS) changed(n *inode, size, stored int64) {
	if fs.config.Now()/tick != n.modified/tick {
		n.touched = fs.changes
	}
	n.dirty, n.modified, n.changed = true, fs.config.Now(), fs.config.Now()
	now := n.data.Size()
	fs.large = fs.large || now > maxSize/2 || n.data.Stored() > disk.MaxFile/2
	if now != size || n.data.Stored() != stored {
		n.touched, n.grown = fs.changes, fs.changes
	}
	for i := 0; now != size && i < len(n.mappings); i++ {
		n.mappings[i].mirror.Resize(now)
	}
}

// Truncate is ftruncate(2).
func (f *File) Truncate(size int64) linux.Errno {
	if size >= 0 && !f.usable() {
		return linux.EBADF
	} else if size < 0 || !f.may(linux.O_WRONLY) {
		return linux.EINVAL
	}
	return f.fs.truncate(f.inode, f.slot, size)
}

func (fs *FS) truncate(n *inode, s slot, size int64) linux.Errno {
	if size > maxSize {
		return linux.EFBIG
	} else if !fs.survives(OpResize) {
		return linux.EIO
	}
	errno := fs.resize(n, size)
	if errno == 0 {
		n.notifyAt(s, inModify)
	}
	return errno
}

func (fs *FS) resize(n *inode, size int64) linux.Errno {
	fs.load(n)
	n.writeBack()
	old, stored := n.data.Size(), n.data.Stored()
	if size < old {
		fs.noteDiscard(n)
	}
	if err := n.data.Truncate(size); err != nil {
		return errnoOf(err)
	}
	fs.changed(n, old, stored)
	fs.noteBytes(Resize, n, old, size, nil)
	return 0
}

// These are the modes of fallocate(2) that Allocate has.
const (
	keepSize  = 1
	punchHole = 2
	zeroRange = 16
)

// Allocate is fallocate(2). Modes that move bytes give EOPNOTSUPP.
func (f *File) Allocate(mode int, off, length int64) linux.Errno {
	return f.notifyOfWrite(f.allocate(mode, off, length))
}

func (f *File) allocate(mode int, off, length int64) linux.Errno {
	fs, n, end := f.fs, f.inode, off+length
	switch {
	case !f.usable():
		return linux.EBADF
	case off < 0 || length <= 0:
		return linux.EINVAL
	case mode&^keepSize != 0 && mode&^keepSize != zeroRange && mode != punchHole|keepSize:
		return linux.EOPNOTSUPP
	case !f.may(linux.O_WRONLY):
		return linux.EBADF
	case end < 0 || end > maxSize:
		return linux.EFBIG
	case !fs.survives(OpResize):
		return linux.EIO
	}
	size := n.data.Size()
	if mode&punchHole == 0 && end > size {
		if err := n.data.Reserve(end - max(off, size)); err != nil {
			return errnoOf(err)
		}
	}
	if mode&^keepSize != 0 {
		n.writeBack()
		errno := fs.eachPart(n, off, end, func(part []byte, at int64) linux.Errno {
			clear(part)
			return fs.writeAll(Write, n, part, at)
		})
		if errno != 0 {
			return errno
		}
	}
	if mode&keepSize == 0 && end > size {
		return fs.resize(n, end)
	}
	if n.dirty && end < size {
		n.data.WriteBack(end) // ext4 lets the size on the disk grow as far as the range
	}
	return 0
}

func (fs *FS) writeAll(verb Verb, n *inode, p []byte, off int64) linux.Errno {
	count, errno := fs.write(verb, n, p, off)
	if errno == 0 && count < len(p) {
		return linux.ENOSPC
	}
	return errno
}

// eachPart calls f for the parts of a range that are in no hole, each with a buffer of its length.
func (fs *FS) eachPart(n *inode, off, end int64, f func(buffer []byte, off int64) linux.Errno) linux.Errno {
	for {
		from, to := n.data.Data(off)
		if off = min(to, end, from+bufferSize); from >= off {
			return 0
		}
		if errno := f(fs.scratch()[:off-from], from); errno != 0 {
			return errno
		}
	}
}

const bufferSize = 16 * BlockSize

func (fs *FS) scratch() []byte {
	if fs.buffer == nil {
		fs.buffer = make([]byte, bufferSize)
	}
	return fs.buffer
}
