package native

import (
	"cmp"
	"io"
	"math"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/system"
)

// These are arguments of the calls whose names end with "at".
const (
	atWorkingDirectory = -100
	atNoFollow         = 0x100
	atRemoveDirectory  = 0x200
	atFollow           = 0x400
	atEmptyPath        = 0x1000
)

// place is a path with the directory at which it begins.
type place struct {
	dir  *files.File
	path string
}

func (p *Process) place(fd int, path []byte) (place, linux.Errno) {
	at := place{p.directory, string(path)}
	switch o := p.open(fd); {
	case len(path) >= 4096:
		return at, linux.ENAMETOOLONG
	case fd == atWorkingDirectory || strings.HasPrefix(at.path, "/"):
	case o == nil:
		return at, linux.EBADF
	case o.file != nil:
		at.dir = o.file
	default:
		switch d := o.Description.(type) {
		case *listing:
			at.path = d.path + "/" + at.path
		case *imageFile:
			at.path = d.Path + "/" + at.path
		default:
			return at, linux.ENOTDIR
		}
	}
	p.unpack(at)
	return p.resolve(at, false)
}

// exclusive has the flags with which open(2) only makes a new file.
const exclusive = linux.O_CREAT | linux.O_EXCL

func (p *Process) openAt(c *call, at place) int64 {
	flags := c.int(2)
	follows := flags&linux.O_NOFOLLOW == 0 && flags&exclusive != exclusive
	if follows {
		at = p.followMounted(at)
	}
	at, errno := p.resolve(at, follows)
	if errno != 0 {
		return failure(errno)
	}
	if n := p.inImage(at.path); n != nil {
		return p.openInImage(n, flags)
	}
	if flags&linux.O_CREAT != 0 && p.refusesChange(at) != 0 {
		return failure(linux.EROFS)
	}
	if o := p.standardStream(at.path); o != nil {
		return p.install(o, 0, flags)
	}
	if d := p.special(at.path); d != nil {
		return p.install(p.newOpen(d, flags), 0, flags)
	}
	f, errno := p.config.Files.Open(at.dir, at.path, flags, uint32(c.Args[3]))
	if errno != 0 {
		if flags&linux.O_CREAT == 0 {
			p.noteMissed(at, errno)
			p.noteFailedOpen(at.path, errno)
		}
		return failure(errno)
	}
	p.noteOpen(f, flags)
	o := p.newOpen(f, flags)
	o.path = at.path
	return p.install(o, 0, flags)
}

func (p *Process) statOf(at place, follow bool) (linux.Stat, linux.Errno) {
	if follow {
		at = p.followMounted(at)
	} else if p.mountedLink(at.path) != "" {
		return linux.Stat{Mode: linux.ModeLink | 0o777, Links: 1}, 0
	}
	at, errno := p.resolve(at, follow)
	if errno != 0 {
		return linux.Stat{}, errno
	}
	if n := p.inImage(at.path); n != nil {
		return n.Stat(), 0
	}
	if o := p.standardStream(at.path); o != nil {
		return o.Stat(), 0
	}
	if d := p.special(at.path); d != nil {
		defer d.Close()
		return d.Stat(), 0
	}
	s, errno := p.config.Files.Stat(at.dir, at.path, follow)
	if errno == linux.ENOENT && at.path == p.programPath() {
		return linux.Stat{Mode: linux.ModeFile | 0o755, Links: 1}, 0
	}
	p.noteMissed(at, errno)
	return s, errno
}

func (p *Process) statAt(c *call) int64 {
	if o := p.open(c.int(0)); o != nil && len(c.in[0]) == 0 && c.Args[3]&atEmptyPath != 0 {
		return p.putStat(c.Args[2], o.Stat())
	}
	at, errno := p.place(c.int(0), c.in[0])
	if errno != 0 {
		return failure(errno)
	}
	s, errno := p.statOf(at, c.Args[3]&atNoFollow == 0)
	if errno != 0 {
		return failure(errno)
	}
	return p.putStat(c.Args[2], s)
}

func (p *Process) putStat(at int64, s linux.Stat) int64 {
	third, fourth, fifth := arch.modeAndOwner(s)
	words := [...]int64{1 + int64(s.Volume), int64(s.Inode), third, fourth, fifth, 0, s.Size, files.BlockSize,
		(s.Size + files.BlockSize - 1) / files.BlockSize * (files.BlockSize / 512),
		s.Accessed / 1e9, s.Accessed % 1e9, s.Modified / 1e9, s.Modified % 1e9, s.Changed / 1e9, s.Changed % 1e9, 0, 0, 0}
	return p.putWords(at, words[:arch.statWords]...)
}

// exists answers the calls that only need a path to exist.
func (p *Process) exists(_ *call, at place) int64 {
	_, errno := p.statOf(at, true)
	return failure(errno)
}

// access is faccessat(2) and faccessat2(2). Root may do anything, but run only a file that somebody may run.
func (p *Process) access(c *call, at place) int64 {
	const run, write = 1, 2
	s, errno := p.statOf(at, c.Args[3]&atNoFollow == 0)
	if errno == 0 && c.Args[2]&run != 0 && s.Mode&linux.ModeType != linux.ModeDirectory && s.Mode&0o111 == 0 {
		errno = linux.EACCES
	}
	if errno == 0 && c.Args[2]&write != 0 {
		errno = p.changeFile(at, c.Args[3]&atNoFollow == 0, func(place) linux.Errno { return 0 })
	}
	// The disk does not find devices and the files of the kernel.
	if errno == 0 && p.config.Files.Access(at.dir, at.path, c.Args[3]&atNoFollow == 0, uint32(c.Args[2])) == linux.EACCES {
		errno = linux.EACCES
	}
	return failure(errno)
}

func (p *Process) changeOwner(c *call, at place) int64 {
	s, errno := p.statOf(at, c.Args[4]&atNoFollow == 0)
	if errno != 0 {
		return failure(errno)
	}
	return p.changeIDs(c, []int64{int64(s.Owner), c.Args[2], c.Args[3]})
}

func (p *Process) statfs(c *call) int64 {
	s := p.config.Files.Statfs()
	return p.putWords(c.Args[1], s.Type, files.BlockSize, int64(s.Blocks), int64(s.Free), int64(s.Free),
		1<<20, 1<<19, 0, files.MaxName, files.BlockSize, 0, 0, 0, 0, 0)
}

func (p *Process) statfsAt(c *call, at place) int64 {
	p.unpack(at)
	if failed := p.exists(c, at); failed != 0 {
		return failed
	}
	if kind := mountedType(at.path); kind != 0 {
		return p.putWords(c.Args[1], kind, files.BlockSize, 0, 0, 0, 0, 0, 0, files.MaxName, files.BlockSize, 0, 0, 0, 0, 0)
	}
	return p.statfs(c)
}

func (p *Process) mkdir(c *call, at place) int64 {
	if errno := p.refusesName(at); errno != 0 {
		return failure(errno)
	}
	return failure(p.config.Files.Mkdir(at.dir, at.path, uint32(c.Args[2])))
}

func (p *Process) unlink(c *call, at place) int64 {
	if errno := p.refusesChange(at); errno != 0 {
		return failure(errno)
	}
	if c.Args[2]&atRemoveDirectory != 0 && p.isMountPoint(at) {
		return failure(linux.EBUSY)
	}
	return failure(p.config.Files.Remove(at.dir, at.path, c.Args[2]&atRemoveDirectory != 0))
}

// renameOrLink is renameat(2), renameat2(2) and linkat(2).
func (p *Process) renameOrLink(c *call, from place) int64 {
	to, errno := p.place(c.int(2), c.in[1])
	switch errno = cmp.Or(errno, p.refusesChange(from), p.refusesChange(to)); {
	case errno != 0:
		return failure(errno)
	case c.Number == sysLinkat:
		return failure(p.config.Files.Link(from.dir, from.path, to.dir, to.path, c.Args[4]&atFollow != 0))
	case p.isMountPoint(from) || p.isMountPoint(to):
		return failure(linux.EBUSY)
	}
	return failure(p.config.Files.Rename(from.dir, from.path, to.dir, to.path, c.int(4)))
}

func (p *Process) symlink(c *call) int64 {
	at, errno := p.place(c.int(1), c.in[1])
	if errno = cmp.Or(errno, p.refusesName(at)); errno == 0 {
		errno = p.config.Files.Symlink(string(c.in[0]), at.dir, at.path)
	}
	return failure(errno)
}

func (p *Process) readlink(c *call, at place) int64 {
	target, errno := p.config.Files.Readlink(at.dir, at.path)
	if link := p.mountedLink(at.path); link != "" {
		target, errno = link, 0
	} else if n := p.inImage(at.path); n != nil && n.Target != "" {
		target, errno = n.Target, 0
	} else if errno == linux.ENOENT && p.binary.image != nil && p.exists(c, at) == 0 {
		errno = linux.EINVAL // realpath(3) asks about each part of a path, also in /proc
	}
	if errno != 0 {
		return failure(errno)
	}
	b := p.buffer(c.Args[3])
	return p.put(c.Args[2], b[:copy(b, target)])
}

// chmodOpen is fchmod(2).
func (p *Process) chmodOpen(c *call, o *open) int64 {
	switch d := o.Description.(type) {
	case *imageFile:
		return failure(linux.EROFS)
	case interface{ Chmod(uint32) linux.Errno }:
		return failure(d.Chmod(uint32(c.Args[1])))
	}
	return p.refuse(c, linux.EPERM)
}

// chmod is fchmodat(2) and fchmodat2(2).
func (p *Process) chmod(c *call, at place) int64 {
	if c.Args[3]&atNoFollow != 0 {
		if s, _ := p.statOf(at, false); s.Mode&linux.ModeType == linux.ModeLink {
			return failure(linux.EOPNOTSUPP)
		}
	}
	return failure(p.changeFile(at, true, func(at place) linux.Errno {
		return p.config.Files.Chmod(at.dir, at.path, uint32(c.Args[2]))
	}))
}

func (p *Process) truncate(c *call, at place) int64 {
	return failure(p.changeFile(at, true, func(at place) linux.Errno {
		return p.config.Files.Truncate(at.dir, at.path, c.Args[1])
	}))
}

// setTimes is utimensat(2).
func (p *Process) setTimes(c *call) int64 {
	accessed, badAccessed := p.fileTime(c.in[1], 0)
	modified, badModified := p.fileTime(c.in[1], 1)
	times, follow := files.Times{Accessed: accessed, Modified: modified}, c.Args[3]&atNoFollow == 0
	at, errno := p.place(c.int(0), c.in[0])
	errno = cmp.Or(errno, badAccessed, badModified)
	switch {
	case errno != 0, accessed == files.Omit && modified == files.Omit:
	case c.Args[1] == 0:
		errno = at.dir.SetTimes(times)
	default:
		errno = p.changeFile(at, follow, func(at place) linux.Errno { return p.config.Files.SetTimes(at.dir, at.path, follow, times) })
	}
	return failure(errno)
}

// fileTime reads one of the two times of utimensat(2). Without times, both are now.
func (p *Process) fileTime(times []byte, which int) (int64, linux.Errno) {
	const now, omit = 1<<30 - 1, 1<<30 - 2
	if len(times) == 0 || word(times, 2*which+1) == now {
		return p.now + p.wall, 0
	}
	switch seconds, fraction := word(times, 2*which), word(times, 2*which+1); {
	case fraction == omit:
		return files.Omit, 0
	case fraction < 0 || fraction >= 1e9:
		return 0, linux.EINVAL
	default:
		return seconds*1e9 + fraction, 0
	}
}

// withOldTimes turns a struct utimbuf or two struct timeval into the times of utimensat(2).
func withOldTimes(serve handler) handler {
	return func(p *Process, c *call) int64 {
		newer, each := *c, len(c.in[1])/2
		newer.in[1] = nil
		for at := 0; at < len(c.in[1]); at += each {
			var timeval [16]byte
			copy(timeval[:], c.in[1][at:at+each])
			fraction := word(timeval[:], 1)
			if fraction < 0 || fraction >= 1e6 {
				return failure(linux.EINVAL)
			}
			newer.in[1] = le.AppendUint64(append(newer.in[1], timeval[:8]...), uint64(fraction*microseconds))
		}
		return serve(p, &newer)
	}
}

func (p *Process) newNotifier(c *call) int64 {
	return p.install(p.newOpen(p.config.Files.NewNotifier(), c.int(0)&linux.O_NONBLOCK), 0, c.int(0))
}

func (p *Process) addWatch(c *call, n *files.Notifier) int64 {
	at, errno := p.place(atWorkingDirectory, c.in[0])
	if errno != 0 {
		return failure(errno)
	}
	if end, _ := p.resolve(at, true); p.inImage(end.path) != nil {
		const allEvents, opensAndReads = 0xfff, 0x31 // IN_ACCESS, IN_CLOSE_NOWRITE, IN_OPEN
		if events := c.Args[2] & allEvents; events&^opensAndReads == 0 {
			return failure(linux.EOPNOTSUPP)
		}
		return math.MaxInt32 // a watch without events, because the file never changes
	}
	return outcome(n.Add(at.dir, at.path, uint32(c.Args[2])))
}

func (p *Process) changeDirectory(_ *call, at place) int64 {
	p.unpack(at)
	at, errno := p.resolve(at, true)
	if errno != 0 {
		return failure(errno)
	}
	if n := p.inImage(at.path); n != nil {
		if n.Type() != linux.ModeDirectory {
			return failure(linux.ENOTDIR)
		}
		p.imageDirectory = n.Path
		return 0
	}
	dir, errno := p.config.Files.Enter(at.dir, at.path)
	if errno == 0 {
		p.directory.Close()
		p.directory, p.imageDirectory = dir, ""
	}
	return failure(errno)
}

func (p *Process) workingDirectory(c *call) int64 {
	path, errno := p.workingPath()
	switch {
	case errno != 0:
		return failure(errno)
	case int64(len(path)) >= c.Args[1]:
		return failure(linux.ERANGE)
	}
	return p.put(c.Args[0], append([]byte(path), 0))
}

func (p *Process) readDirectory(c *call, o *open) int64 {
	f, ok := o.Description.(interface {
		ReadDir(take func(files.Entry) bool) linux.Errno
	})
	if !ok {
		return failure(linux.ENOTDIR)
	}
	const head = 19
	b, used, refused := p.buffer(c.Args[2]), 0, false
	take := func(e files.Entry) bool {
		size := (head + len(e.Name) + 8) &^ 7
		if refused = used+size > len(b); refused {
			return false
		}
		entry := b[used : used+size]
		clear(entry)
		le.PutUint64(entry, e.Inode)
		le.PutUint64(entry[8:], uint64(e.Next))
		le.PutUint16(entry[16:], uint16(size))
		typeAt, nameAt := head-1, head
		if c.Number == sysGetdents {
			typeAt, nameAt = size-1, head-1
		}
		entry[typeAt] = byte(e.Type >> 12)
		copy(entry[nameAt:], e.Name)
		used += size
		return true
	}
	errno := f.ReadDir(take)
	if errno == 0 && !refused {
		errno = p.listBehind(o, take)
	}
	if refused && used == 0 {
		errno = linux.EINVAL
	}
	return outcome(p.put(c.Args[1], b[:used]), errno)
}

func (p *Process) seek(c *call, o *open) int64 {
	if f, ok := o.Description.(*imageFile); ok {
		return f.seek(c.Args[1], c.int(2))
	}
	if o.file != nil {
		if c.int(2) == io.SeekStart {
			o.behind = nil
		}
		return outcome(o.file.SeekTo(c.Args[1], c.int(2)))
	}
	if t, ok := o.Description.(*text); ok && c.int(2) == 0 && c.Args[1] >= 0 {
		t.at = int(min(c.Args[1], int64(len(t.content))))
		return c.Args[1]
	}
	if o.Stat().Mode&linux.ModeType == linux.ModeDevice {
		return 0
	}
	return failure(linux.ESPIPE)
}

// sync is fsync(2) and fdatasync(2).
func (p *Process) sync(c *call, f *files.File) int64 {
	if p.store(f); p.state == ended {
		return 0
	}
	return p.await(c, 0, func(done func(linux.Errno)) linux.Errno { return f.Sync(c.Number == sysFdatasync, done) })
}

// advise answers a call that only gives advice about a file, or starts to write it.
func (p *Process) advise(c *call) int64 {
	switch o := p.open(c.int(0)); {
	case o == nil:
		return failure(linux.EBADF)
	case o.Stat().Mode&linux.ModeType == linux.ModePipe:
		return failure(linux.ESPIPE)
	}
	return 0
}

func (p *Process) syncAll(c *call) int64 {
	if p.storeAll(); p.state == ended {
		return 0
	}
	return p.await(c, 0, p.config.Files.Sync)
}

// syncFileSystem is syncfs(2). Pipes, sockets, the files of an image and those in memory are not on the disk.
func (p *Process) syncFileSystem(c *call, o *open) int64 {
	switch {
	case o.flags&linux.O_PATH != 0:
		return failure(linux.EBADF)
	case o.file == nil, withinAny(o.path, system.InMemory()...):
		return 0
	}
	p.storeAll()
	if p.state == ended {
		return 0
	}
	return p.await(c, 0, p.config.Files.SyncAndReport)
}

func (p *Process) flock(c *call, f *files.File) int64 {
	return p.awaitLock(c, f, func(done func(linux.Errno)) linux.Errno { return f.Flock(c.int(1), done) })
}

// lock is the part of fcntl(2) for record locks.
func (p *Process) lock(c *call, o *open) int64 {
	const get, set, setAndWait, ofDescription, unlocked = 5, 6, 7, 31, 2
	command := c.int(1)
	l := files.Lock{Description: command > setAndWait}
	if l.Description {
		command -= ofDescription
	}
	isLock := get <= command && command <= setAndWait
	if f, ok := o.Description.(*imageFile); ok && isLock {
		return f.lock(c, command == get)
	}
	if !isLock || o.file == nil {
		return failure(linux.EINVAL)
	}
	raw := p.fetch(c.Args[2], 32)
	l.Type, l.Whence, l.Start, l.Length = int16(le.Uint16(raw)), int16(le.Uint16(raw[2:])), word(raw, 1), word(raw, 2)
	switch command {
	case set:
		return failure(o.file.SetLock(l, nil))
	case setAndWait:
		return p.awaitLock(c, o.file, func(done func(linux.Errno)) linux.Errno { return o.file.SetLock(l, done) })
	}
	l, errno := o.file.GetLock(l)
	owner := word(raw, 3)
	if l.Type != unlocked {
		if owner = p.pid(); !p.isGoProgram() {
			owner = o.file.OwnerOf(l)
		}
		if l.Description {
			owner = 1<<32 - 1
		}
	}
	if errno == 0 {
		p.putWords(c.Args[2], int64(l.Type)|int64(l.Whence)<<16, l.Start, l.Length, owner)
	}
	return failure(errno)
}
