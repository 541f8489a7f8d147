package native

import (
	"io"
	"path"
	"runtime"
	"slices"
	"sync"

	"raftsim/internal/engine/image"
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
)

// imageFile is an open file or folder of an image.
type imageFile struct {
	*image.Node
	p    *Process // the first one of its machine
	at   int64
	held int // the operation of its last flock
}

// openInImage is open(2) for a node.
func (p *Process) openInImage(n *image.Node, flags int) int64 {
	isFolder, writes := n.Type() == linux.ModeDirectory, flags&(linux.O_ACCMODE|linux.O_TRUNC) != 0
	switch {
	case flags&exclusive == exclusive:
		return failure(linux.EEXIST)
	case flags&linux.O_DIRECTORY != 0 && !isFolder:
		return failure(linux.ENOTDIR)
	case flags&linux.O_PATH != 0:
	case n.Type() == linux.ModeLink:
		return failure(linux.ELOOP)
	case writes && isFolder:
		return failure(linux.EISDIR)
	case writes:
		return failure(linux.EROFS)
	}
	return p.install(p.newOpen(&imageFile{Node: n, p: p.first()}, flags), 0, flags)
}

func (*imageFile) Write([]byte) (int, linux.Errno) { return 0, linux.EBADF }
func (*imageFile) Close()                          {}

func (f *imageFile) Read(b []byte) (int, linux.Errno) {
	n, errno := f.readAt(b, f.at)
	f.at += int64(n)
	return n, errno
}

func (f *imageFile) readAt(b []byte, offset int64) (int, linux.Errno) {
	if f.Type() == linux.ModeDirectory {
		return 0, linux.EISDIR
	}
	if offset >= f.Size {
		return 0, 0
	}
	n, err := f.p.binary.image.Archive.ReadAt(b[:min(int64(len(b)), f.Size-offset)], f.Offset+offset)
	f.p.check(err)
	return n, 0
}

func (f *imageFile) seek(offset int64, whence int) int64 {
	from := [...]int64{io.SeekStart: 0, io.SeekCurrent: f.at, io.SeekEnd: f.Size}
	if uint(whence) > io.SeekEnd || from[whence]+offset < 0 {
		return failure(linux.EINVAL)
	}
	f.at = from[whence] + offset
	return f.at
}

// mapAt is mapFile.
func (f *imageFile) mapAt(m *mapping) int64 {
	switch {
	case f.Type() != linux.ModeFile:
		return failure(linux.ENODEV)
	case m.writable:
		return failure(linux.EACCES)
	case m.offset < 0 || m.offset%4096 != 0 || m.offset > mirrorSize:
		return failure(linux.EINVAL)
	case m.offset > mirrorSize-m.size:
		return failure(linux.ENOMEM)
	}
	memory, err := f.realCopy()
	if err == nil {
		err = f.p.Acting().guest.send(memory)
	}
	f.p.check(err)
	return m.offset
}

// realCopy returns a read-only file that ends where this one does. All processes share it.
func (f *imageFile) realCopy() (memoryFile, error) {
	owner := f.p.binary.image
	once, _ := owner.copies.LoadOrStore(f.Node, sync.OnceValues(func() (memoryFile, error) {
		memory, err := newMemoryFile()
		if err != nil {
			return 0, err
		}
		runtime.AddCleanup(owner, memoryFile.close, memory)
		return memory, memory.fill(io.NewSectionReader(owner.Archive, f.Offset, f.Size))
	}))
	return once.(func() (memoryFile, error))()
}

// fill gives the file its final content.
func (f memoryFile) fill(content *io.SectionReader) error {
	const piece = 1 << 18
	buffer := make([]byte, piece)
	for at := int64(0); at < content.Size(); at += piece {
		b := buffer[:min(piece, content.Size()-at)]
		if _, err := content.ReadAt(b, at); err != nil {
			return err
		}
		if err := f.writeAt(b, at); err != nil {
			return err
		}
	}
	return f.seal()
}

// lock sets or tests a record lock. Nobody can open the file for writing, so no locks conflict.
func (f *imageFile) lock(c *call, onlyTests bool) int64 {
	const forWriting, unlocked = 1, 2
	switch kind := le.Uint16(f.p.Acting().fetch(c.Args[2], 2)); {
	case kind > unlocked:
		return failure(linux.EINVAL)
	case onlyTests:
		f.p.Acting().put(c.Args[2], le.AppendUint16(nil, unlocked))
	case kind == forWriting:
		return failure(linux.EBADF)
	}
	return 0
}

// serve answers the calls that onFile passes to the disk.
func (f *imageFile) serve(c *call) int64 {
	switch nameOf(c.Number) {
	case "fchdir":
		return f.p.Acting().changeDirectory(c, place{f.p.Acting().directory, f.Path})
	case "flock":
		return f.flock(c)
	case "fsync", "fdatasync":
		return 0
	case "fallocate":
		return failure(linux.EBADF)
	}
	return failure(linux.EINVAL)
}

// flock is flock(2), but no call can wait for the lock.
func (f *imageFile) flock(c *call) int64 {
	const shared, sole, noWait, unlock = 1, 2, 4, 8
	wanted := c.int(1) &^ (noWait | unlock)
	conflicts := func(d descriptor) bool {
		if d.open == nil {
			return false
		}
		other, ok := d.open.Description.(*imageFile)
		return ok && other != f && other.Node == f.Node && min(wanted, other.held) >= shared && max(wanted, other.held) == sole
	}
	for p := range f.p.All {
		switch {
		case !slices.ContainsFunc(p.descriptors, conflicts):
		case c.int(1)&noWait != 0:
			return wouldBlock
		default:
			return p.Acting().lackPart(c, "that waits for a file of the key include")
		}
	}
	f.held = wanted
	return 0
}

// ReadDir is that of files.File.
func (f *imageFile) ReadDir(take func(files.Entry) bool) linux.Errno {
	if f.Type() != linux.ModeDirectory {
		return linux.ENOTDIR
	}
	for ; f.at < int64(len(dots)+len(f.Children)); f.at++ {
		e := files.Entry{Type: linux.ModeDirectory, Next: f.at + 1}
		if i := int(f.at) - len(dots); i < 0 {
			e.Name = dots[f.at]
			e.Inode = f.p.binary.image.Nodes[path.Join(f.Path, e.Name)].Stat().Inode
		} else if n := f.p.inImage(f.Children[i].Path); n != nil {
			e.Name, e.Inode, e.Type = path.Base(n.Path), n.Stat().Inode, n.Type()
		}
		if e.Name != "" && !take(e) {
			break
		}
	}
	return 0
}

var dots = [...]string{".", ".."}

// listBehind continues the listing of a folder of the disk with the names that only the image has there.
func (p *Process) listBehind(o *open, take func(files.Entry) bool) linux.Errno {
	if p.binary.image == nil || o.file == nil {
		return 0
	}
	if o.behind == nil {
		name, _ := o.file.Path()
		n := p.binary.image.Nodes[name]
		if n == nil || n.Type() != linux.ModeDirectory {
			return 0
		}
		o.behind = &imageFile{Node: n, p: p.first(), at: int64(len(dots))}
	}
	return o.behind.ReadDir(take)
}
