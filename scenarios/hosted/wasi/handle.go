package wasi

import "path"

// handle is an entry of the process's table of descriptors.
type handle struct {
	open        Descriptor // nil for output and root
	output      bool       // standard input, output or error
	root        bool       // the directory that paths are relative to
	path        string
	position    int64
	appends     bool
	nonblock    bool
	synchronous bool    // see flagsSync
	entries     []Entry // of a directory that is being read
	entriesSet  bool
}

// The flags of a descriptor, as in WASI.
const (
	flagAppend   = 1
	flagNonblock = 4
	// With flagsSync, which are O_DSYNC and O_SYNC, a write must be durable when it returns. A system call
	// cannot wait. So package overlay leaves out these flags, and syncs after each write. While a file has
	// them, writes fail.
	flagsSync = 2 | 16
)

func (h *handle) setFlags(flags uint64) {
	h.appends, h.nonblock, h.synchronous = flags&flagAppend != 0, flags&flagNonblock != 0, flags&flagsSync != 0
}

func (h *handle) flags() (flags byte) {
	if h.appends {
		flags |= flagAppend
	}
	if h.nonblock {
		flags |= flagNonblock
	}
	if h.synchronous {
		flags |= flagsSync
	}
	return flags
}

// newTable returns the descriptors that a process finds open.
func newTable() []*handle {
	return []*handle{{output: true}, {output: true}, {output: true}, {root: true}}
}

func (h *handle) info() Info {
	switch {
	case h.output:
		return Info{Kind: KindDevice}
	case h.root:
		return Info{Kind: KindDirectory}
	}
	return h.open.Info()
}

// file returns the open file, or the error of a call that needs one.
func (h *handle) file() (File, Errno) {
	if h == nil {
		return nil, ErrBadFile
	}
	if f, ok := h.open.(File); ok {
		return f, 0
	}
	if h.info().Kind == KindDirectory {
		return nil, ErrIsDir
	}
	return nil, ErrInvalid
}

// handle returns the entry with this number, or nil.
func (i *Instance) handle(fd uint64) *handle {
	if fd >= uint64(len(i.descriptors)) {
		return nil
	}
	return i.descriptors[fd]
}

// add gives a handle the lowest free number.
func (i *Instance) add(h *handle) uint32 {
	for fd, used := range i.descriptors {
		if used == nil {
			i.descriptors[fd] = h
			return uint32(fd)
		}
	}
	i.descriptors = append(i.descriptors, h)
	return uint32(len(i.descriptors) - 1)
}

// resolve returns the clean path that a call names, relative to the root.
func (i *Instance) resolve(fd uint64, name string) string {
	if base := i.handle(fd); base != nil && !base.root {
		name = path.Join(base.path, name)
	}
	if name = path.Clean("/" + name)[1:]; name == "" {
		return "."
	}
	return name
}
