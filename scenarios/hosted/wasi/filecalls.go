package wasi

import (
	"encoding/binary"

	"raftsim/internal/engine/linux"
)

func fdClose(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	i.descriptors[a[0]] = nil
	if h.open != nil {
		h.open.Close()
	}
	return 0
}

func fdStatGet(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	out, ok := i.memory.Read(uint32(a[1]), 24)
	if !ok {
		return ErrInvalid
	}
	clear(out)
	out[0], out[2] = byte(h.info().Kind), h.flags()
	binary.LittleEndian.PutUint64(out[8:], 1<<32-1) // all rights
	binary.LittleEndian.PutUint64(out[16:], 1<<32-1)
	return 0
}

func fdStatSetFlags(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	h.setFlags(a[1])
	return 0
}

func (i *Instance) writeInfo(at uint64, f Info) Errno {
	out, ok := i.memory.Read(uint32(at), 64)
	if !ok {
		return ErrInvalid
	}
	clear(out)
	binary.LittleEndian.PutUint64(out[8:], f.Inode)
	out[16] = byte(f.Kind)
	binary.LittleEndian.PutUint64(out[24:], 1) // links
	binary.LittleEndian.PutUint64(out[32:], uint64(f.Size))
	for _, time := range []int{40, 48, 56} {
		binary.LittleEndian.PutUint64(out[time:], uint64(f.Modified+Epoch))
	}
	return 0
}

func fdFilestatGet(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	return i.writeInfo(a[1], h.info())
}

func pathFilestatGet(i *Instance, a []uint64) Errno {
	stat := i.system.Stat
	if a[1]&lookupFollows == 0 {
		stat = i.system.Lstat
	}
	info, err := stat(i.path(a[0], a[2], a[3]))
	if err != 0 {
		return err
	}
	return i.writeInfo(a[4], info)
}

func fdFilestatSetSize(i *Instance, a []uint64) Errno {
	f, err := i.handle(a[0]).file()
	if err != 0 {
		return err
	}
	return f.Truncate(int64(a[1]))
}

func fdRead(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	read := func([]byte) (int, Errno) { return 0, 0 }
	if f, err := h.file(); err == 0 {
		read = advancing(f.ReadAt, &h.position)
	} else if err == ErrIsDir {
		return err
	} else if h.open != nil {
		read = h.open.Read
	}
	n, err := i.vectors(a[1], a[2], read)
	i.memory.WriteUint32Le(uint32(a[3]), n)
	return err
}

func fdWrite(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	write := func(p []byte) (int, Errno) { i.system.Output(p); return len(p), 0 }
	if f, err := h.file(); err == 0 {
		if h.synchronous {
			return ErrUnsupport
		}
		if h.appends {
			h.position = f.Info().Size
		}
		write = advancing(f.WriteAt, &h.position)
	} else if err == ErrIsDir {
		return err
	} else if h.open != nil {
		write = h.open.Write
	}
	n, err := i.vectors(a[1], a[2], write)
	i.memory.WriteUint32Le(uint32(a[3]), n)
	return err
}

func fdPread(i *Instance, a []uint64) Errno {
	f, err := i.handle(a[0]).file()
	if err != 0 {
		return err
	}
	at := int64(a[3])
	n, err := i.vectors(a[1], a[2], advancing(f.ReadAt, &at))
	i.memory.WriteUint32Le(uint32(a[4]), n)
	return err
}

func fdPwrite(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	f, err := h.file()
	if err != 0 {
		return err
	}
	if h.synchronous {
		return ErrUnsupport
	}
	at := int64(a[3])
	n, err := i.vectors(a[1], a[2], advancing(f.WriteAt, &at))
	i.memory.WriteUint32Le(uint32(a[4]), n)
	return err
}

func fdSeek(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil || h.output {
		return ErrBadFile
	}
	to := int64(a[1])
	switch a[2] {
	case 0:
	case 1:
		to += h.position
	case 2:
		to += h.info().Size
	default:
		return ErrInvalid
	}
	if to < 0 {
		return ErrInvalid
	}
	h.position, h.entriesSet = to, false
	i.memory.WriteUint64Le(uint32(a[3]), uint64(h.position))
	return 0
}

func fdSync(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	if s, ok := h.open.(interface{ Sync() Errno }); ok {
		return s.Sync()
	}
	return ErrInvalid
}

// rootDescriptor is the number of the directory that a process finds open.
const rootDescriptor = 3

func fdPrestatGet(i *Instance, a []uint64) Errno {
	if a[0] != rootDescriptor {
		return ErrBadFile
	}
	i.memory.WriteUint64Le(uint32(a[1]), uint64(len("/"))<<32)
	return 0
}

func fdPrestatDirName(i *Instance, a []uint64) Errno {
	i.memory.WriteString(uint32(a[1]), "/")
	return 0
}

func fdReaddir(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	d, ok := h.open.(DirectoryReader)
	if !ok {
		return ErrNotDir
	}
	if a[3] == 0 || !h.entriesSet {
		h.entries, h.entriesSet = d.Entries(), true
	}
	out, ok := i.memory.Read(uint32(a[1]), uint32(a[2]))
	if !ok {
		return ErrInvalid
	}
	used := 0
	for n := a[3]; n < uint64(len(h.entries)) && used < len(out); n++ {
		e := &h.entries[n]
		var head [24]byte
		binary.LittleEndian.PutUint64(head[:], n+1)
		binary.LittleEndian.PutUint64(head[8:], e.Inode)
		binary.LittleEndian.PutUint32(head[16:], uint32(len(e.Name)))
		head[20] = byte(e.Kind)
		used += copy(out[used:], head[:])
		used += copy(out[used:], e.Name)
	}
	i.memory.WriteUint32Le(uint32(a[4]), uint32(used))
	return 0
}

// These are a flag of paths and two rights of descriptors, as in WASI.
const (
	lookupFollows = 1 // a symbolic link at the end
	rightRead     = 1 << 1
	rightWrite    = 1 << 6
)

func pathOpen(i *Instance, a []uint64) Errno {
	name, flags := i.path(a[0], a[2], a[3]), Flags(a[4]).linux()
	if a[1]&lookupFollows == 0 {
		flags |= linux.O_NOFOLLOW
	}
	switch a[5] & (rightRead | rightWrite) {
	case rightWrite:
		flags |= linux.O_WRONLY
	case rightRead | rightWrite:
		flags |= linux.O_RDWR
	}
	open, err := i.system.OpenFile(name, flags)
	if err != 0 {
		return err
	}
	h := &handle{open: open, path: name}
	h.setFlags(a[7])
	i.memory.WriteUint32Le(uint32(a[8]), i.add(h))
	return 0
}

func sockAccept(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	l, ok := h.open.(Listener)
	if !ok {
		return ErrInvalid
	}
	stream, err := l.Accept()
	if err != 0 {
		return err
	}
	i.memory.WriteUint32Le(uint32(a[2]), i.add(&handle{open: stream, nonblock: true}))
	return 0
}

func sockShutdown(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	if s, ok := h.open.(interface{ CloseWrite() }); ok && a[1]&2 != 0 {
		s.CloseWrite()
	}
	return 0
}

func simControl(i *Instance, a []uint64) Errno {
	h := i.handle(a[0])
	if h == nil {
		return ErrBadFile
	}
	result, err := control(h.open, int(a[1]), int64(a[2]))
	i.memory.WriteUint64Le(uint32(a[3]), uint64(result))
	return err
}

func control(d Descriptor, call int, argument int64) (int64, Errno) {
	if c, ok := d.(controller); ok {
		return c.Control(call, argument)
	}
	return 0, ErrUnsupport
}

// advancing returns a read or write that begins at a position, and moves it.
func advancing(transfer func([]byte, int64) (int, Errno), position *int64) func([]byte) (int, Errno) {
	return func(p []byte) (int, Errno) {
		n, err := transfer(p, *position)
		*position += int64(n)
		return n, err
	}
}
