package wasi

import "raftsim/internal/engine/linux"

// fuller is what an instance uses of a System. A System may have all of these methods: then it has links and times
// of files, and OpenFile takes the place of Open.
type fuller interface {
	Now() int64
	Random(p []byte)
	Shuffled() bool
	Output(p []byte)
	Stat(path string) (Info, Errno)
	Mkdir(path string) Errno
	Remove(path string, directory bool) Errno
	Rename(from, to string) Errno

	OpenFile(path string, flags int) (Descriptor, Errno) // with the flags of linux/amd64
	Lstat(path string) (Info, Errno)
	Link(from, to string) Errno
	Symlink(target, path string) Errno
	Readlink(path string) (string, Errno)
	SetModified(path string, since1970 int64) Errno
}

// plain is a System without links, whose files keep their times.
type plain struct{ System }

func fullerOf(s System) fuller {
	if f, ok := s.(fuller); ok {
		return f
	}
	return plain{s}
}

// openFlags has the flags of Linux, in the order of the bits of Flags.
var openFlags = [...]int{linux.O_CREAT, linux.O_DIRECTORY, linux.O_EXCL, linux.O_TRUNC}

// linux returns the flags of linux/amd64 that open a path in this way, for reading.
func (f Flags) linux() (flags int) {
	for bit, flag := range openFlags {
		if f>>bit&1 != 0 {
			flags |= flag
		}
	}
	return flags
}

func (s plain) OpenFile(path string, flags int) (Descriptor, Errno) {
	var how Flags
	for bit, flag := range openFlags {
		if flags&flag != 0 {
			how |= 1 << bit
		}
	}
	return s.Open(path, how)
}

func (s plain) Lstat(path string) (Info, Errno) { return s.Stat(path) }
func (plain) Link(_, _ string) Errno            { return ErrUnsupport }
func (plain) Symlink(_, _ string) Errno         { return ErrUnsupport }
func (plain) Readlink(string) (string, Errno)   { return "", ErrInvalid }
func (plain) SetModified(string, int64) Errno   { return 0 }

func pathLink(i *Instance, a []uint64) Errno {
	return i.system.Link(i.path(a[0], a[2], a[3]), i.path(a[4], a[5], a[6]))
}

func pathSymlink(i *Instance, a []uint64) Errno {
	target, _ := i.memory.Read(uint32(a[0]), uint32(a[1]))
	return i.system.Symlink(string(target), i.path(a[2], a[3], a[4]))
}

func pathReadlink(i *Instance, a []uint64) Errno {
	out, ok := i.memory.Read(uint32(a[3]), uint32(a[4]))
	if !ok {
		return ErrInvalid
	}
	target, err := i.system.Readlink(i.path(a[0], a[1], a[2]))
	i.memory.WriteUint32Le(uint32(a[5]), uint32(copy(out, target)))
	return err
}

func pathFilestatSetTimes(i *Instance, a []uint64) Errno {
	return i.system.SetModified(i.path(a[0], a[2], a[3]), int64(a[5]))
}
