//go:build amd64 || arm64

package native

import "golang.org/x/sys/unix"

// memoryFile is the real descriptor of a sparse file in memory.
type memoryFile int

func newMemoryFile() (memoryFile, error) {
	fd, err := unix.MemfdCreate("guest", unix.MFD_CLOEXEC|unix.MFD_ALLOW_SEALING)
	return memoryFile(fd), err
}

func (f memoryFile) close()                  { unix.Close(int(f)) }
func (f memoryFile) resize(size int64) error { return unix.Ftruncate(int(f), size) }

// seal makes the file read-only.
func (f memoryFile) seal() error {
	_, err := unix.FcntlInt(uintptr(f), unix.F_ADD_SEALS, unix.F_SEAL_FUTURE_WRITE)
	return err
}

func (f memoryFile) writeAt(p []byte, off int64) error {
	for len(p) > 0 {
		n, err := unix.Pwrite(int(f), p, off)
		if err != nil {
			return err
		}
		p, off = p[n:], off+int64(n)
	}
	return nil
}

func (f memoryFile) readAt(p []byte, off int64) error {
	_, err := unix.Pread(int(f), p, off)
	return err
}

// nextData returns the first offset from off on that is in no hole, or sharedSize.
func (f memoryFile) nextData(off int64) int64 {
	switch next, err := unix.Seek(int(f), off, unix.SEEK_DATA); err {
	case nil:
		return next
	case unix.ENXIO:
		return sharedSize
	}
	return off
}

func (f memoryFile) erase(off, length int64) error {
	return unix.Fallocate(int(f), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, off, length)
}
