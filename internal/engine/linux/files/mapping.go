package files

import (
	"bytes"
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
)

// Mirror is memory that shows a file. It begins empty.
type Mirror interface {
	// Resize sets the size. Added bytes are zeros, also if they were cut off before.
	Resize(size int64)
	// Write changes bytes below the size.
	Write(p []byte, off int64)
}

// Mapping is a file that is mapped into memory. It outlives the File.
type Mapping struct {
	file   *File
	mirror Mirror
	closed bool
}

// Map is the file's part of mmap(2). It copies the file into m, except for its holes, and keeps m current
// until Close. m may be nil, if another Mapping feeds the same memory. writable stands for MAP_SHARED with
// PROT_WRITE. If a part of the file cannot be read, Map returns EIO; Linux would send SIGBUS at the access.
func (f *File) Map(m Mirror, writable bool) (*Mapping, linux.Errno) {
	n := f.inode
	switch {
	case !f.usable():
		return nil, linux.EBADF
	case !f.may(linux.O_RDONLY) || writable && !f.may(linux.O_WRONLY):
		return nil, linux.EACCES
	case n.isDirectory():
		return nil, linux.ENODEV
	}
	mapping := &Mapping{file: f, mirror: m}
	if m != nil {
		m.Resize(n.data.Size())
		errno := f.fs.eachPart(n, 0, maxSize, func(part []byte, off int64) linux.Errno {
			count, err := n.data.ReadCached(part, off) // on Linux, mmap reads nothing, so a temporary error does not fail it
			m.Write(part[:count], off)
			return errnoOf(err)
		})
		if errno != 0 {
			return nil, errno
		}
		n.mappings = append(n.mappings, mapping)
	}
	f.users++
	return mapping, 0
}

// Copy returns another mapping of the same description, without a mirror.
func (m *Mapping) Copy() *Mapping {
	m.file.users++
	return &Mapping{file: m.file}
}

// MayStore reports whether the file was opened for writing.
func (m *Mapping) MayStore() bool { return m.file.may(linux.O_WRONLY) }

func (m *Mapping) open() bool { return !m.closed && m.file.life == m.file.fs.life }

// Store takes the memory of a writable mapping at an offset, and writes the blocks that differ from the file.
// It ignores bytes after the end. The process made these changes earlier, so no fault strikes here.
func (m *Mapping) Store(p []byte, off int64) linux.Errno {
	if !m.open() {
		return linux.EBADF
	}
	fs, n := m.file.fs, m.file.inode
	for end := min(off+int64(len(p)), n.data.Size()); off < end; {
		old := fs.scratch()[:min(end-off, BlockSize-off%BlockSize)]
		part := p[:len(old)]
		if _, err := n.data.ReadAt(old, off); err != nil || !bytes.Equal(old, part) {
			n.writeBack()
			if errno := fs.writeAll(Store, n, part, off); errno != 0 {
				return errno
			}
			n.data.NoteMapped()
		}
		p, off = p[len(part):], off+int64(len(part))
	}
	return 0
}

// Sync is msync(2) with MS_SYNC, for some spans of the file, or for all of it with nil. It returns Later.
func (m *Mapping) Sync(spans []disk.Span, done func(linux.Errno)) linux.Errno {
	if !m.open() {
		return linux.EBADF
	}
	return m.file.fs.sync(m.file.inode, true, done, spans...)
}

// Close ends the mapping.
func (m *Mapping) Close() {
	if m.open() {
		n := m.file.inode
		m.closed, n.mappings = true, slices.DeleteFunc(n.mappings, func(other *Mapping) bool { return other == m })
		m.file.unused()
	}
}
