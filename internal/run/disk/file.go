package disk

import (
	"errors"
	"io"
	"io/fs"

	"raftsim/raft/vfs"
)

// MaxFile bounds the size of a file, in bytes.
const MaxFile = 1 << 30

// ErrFileTooLarge refuses a write or a size beyond MaxFile.
var ErrFileTooLarge = errors.New("disk: file too large: at most 1 GiB")

// ErrUnreadable is returned by a read of an unreadable sector, with the bytes before it. Reads fail
// until these bytes are written again. So it matches vfs.ErrLost too.
var ErrUnreadable = errors.New("disk: sector cannot be read")

// unreadable is ErrUnreadable and vfs.ErrLost.
type unreadable struct{}

func (unreadable) Error() string        { return ErrUnreadable.Error() }
func (unreadable) Is(target error) bool { return target == ErrUnreadable || target == vfs.ErrLost }

type file struct {
	system *system
	name   string
	node   *node
	closed bool
}

func (f *file) check(op string, off int64) error {
	err := f.system.fault()
	switch {
	case err != nil:
	case f.closed:
		err = fs.ErrClosed
	case off < 0:
		err = fs.ErrInvalid
	default:
		return nil
	}
	return vfs.PathError(op, f.name, err)
}

// change counts a change of the file, or refuses it.
func (f *file) change(op string, off int64) error {
	if err := f.check(op, off); err != nil {
		return err
	}
	if err := f.system.disk.enter(); err != nil {
		return vfs.PathError(op, f.name, err)
	}
	return nil
}

// ReadAt implements vfs.File.
func (f *file) ReadAt(p []byte, off int64) (int, error) {
	if err := f.check("read", off); err != nil {
		return 0, err
	}
	if len(p) == 0 {
		return 0, nil
	}
	if off >= int64(len(f.node.view)) {
		return 0, io.EOF
	}
	n := copy(p, f.node.view[off:])
	if len(f.node.marks) > 0 {
		if sound := f.system.disk.damage(f.node, p[:n], off); sound < n {
			return sound, vfs.PathError("read", f.name, unreadable{})
		}
	}
	if len(f.system.disk.readErrors) > 0 {
		if got := f.system.disk.readable(f.node, off, n); got < n {
			return got, vfs.PathError("read", f.name, ErrReadFailed)
		}
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// WriteAt implements vfs.File.
func (f *file) WriteAt(p []byte, off int64) (int, error) {
	if err := f.change("write", off); err != nil {
		return 0, err
	}
	if off > MaxFile-int64(len(p)) {
		return 0, vfs.PathError("write", f.name, ErrFileTooLarge)
	}
	d, asked := f.system.disk, len(p)
	if d.full.on {
		p = p[:d.allot(f.node, asked)]
	}
	if len(p) > 0 {
		f.node.writeAt(p, off)
		if !d.setup {
			d.stats.BytesWritten += uint64(len(p))
		}
	}
	if len(p) < asked {
		return len(p), vfs.PathError("write", f.name, noSpace{})
	}
	return len(p), nil
}

// Truncate implements vfs.File. It takes no space.
func (f *file) Truncate(size int64) error {
	if err := f.change("truncate", size); err != nil {
		return err
	}
	if size > MaxFile {
		return vfs.PathError("truncate", f.name, ErrFileTooLarge)
	}
	f.node.truncate(size)
	return nil
}

// Size implements vfs.File.
func (f *file) Size() (int64, error) {
	if err := f.check("size", 0); err != nil {
		return 0, err
	}
	return int64(len(f.node.view)), nil
}

// Sync implements vfs.File. For a dead process it does nothing, because no process could receive
// the result.
func (f *file) Sync(t vfs.Ticket) {
	if f.system.life == f.system.disk.life {
		f.system.disk.submit(t, f.node, f.change("sync", 0))
	}
}

// Close implements vfs.File.
func (f *file) Close() error {
	if err := f.check("close", 0); err != nil {
		return err
	}
	f.closed = true
	f.node.opened--
	return nil
}
