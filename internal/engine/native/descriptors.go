package native

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/sockets"
)

// open is an open description with what the process knows about it.
type open struct {
	linux.Description
	file     *files.File // these three are the description, or nil
	socket   *sockets.Socket
	pollable linux.Pollable
	exact    eventSource // nil if pollable says all
	behind   *imageFile  // see listBehind

	path           string // of a file: as the process has named it
	flags          int
	numbers        []int   // its descriptors
	polled         int     // how many of them the runtime polls
	full           bool    // a goroutine may wait to write
	stale, changed bool    // it is in the list of that name
	connecting     bool    // a connect that blocks is under way
	isSyslog       bool    // it has asked for a connection to the system log
	isProbe        bool    // see takeNoTime
	blocked        []int64 // callers that wait for a change
	interests      []*interest
	holders        *holders // nil unless a child has inherited the description
	otherEnd       *open    // of a pipe or a socket pair
	isInIdleChild  bool
}

type descriptor struct {
	open        *open
	closeOnExec bool
	token       int64 // of the runtime's poller, or 0
}

func (p *Process) newOpen(d linux.Description, flags int) *open {
	o := &open{Description: d, flags: flags &^ linux.O_CLOEXEC}
	o.file, _ = d.(*files.File)
	o.socket, _ = d.(*sockets.Socket)
	o.exact, _ = d.(eventSource)
	if o.pollable, _ = d.(linux.Pollable); o.pollable != nil {
		o.pollable.Watch(func() { p.notice(o) })
	}
	return o
}

func (p *Process) open(fd int) *open {
	if fd < 0 || fd >= len(p.descriptors) {
		return nil
	}
	return p.descriptors[fd].open
}

// install gives a description the first free descriptor from a number on. Of the flags it knows O_CLOEXEC.
func (p *Process) install(o *open, fd, flags int) int64 {
	fd = p.freeDescriptor(fd)
	if fd >= p.maxDescriptors() {
		if len(o.numbers) == 0 {
			o.Close()
		}
		return failure(linux.EMFILE)
	}
	p.setDescriptor(o, fd, flags&linux.O_CLOEXEC != 0)
	return int64(fd)
}

func (p *Process) freeDescriptor(from int) int {
	for p.open(from) != nil {
		from++
	}
	return from
}

func (p *Process) setDescriptor(o *open, fd int, closeOnExec bool) {
	for fd >= len(p.descriptors) {
		p.descriptors = append(p.descriptors, descriptor{})
	}
	p.descriptors[fd] = descriptor{open: o, closeOnExec: closeOnExec}
	o.numbers = append(o.numbers, fd)
	p.touch(o)
}

// installPair installs two descriptions, and writes their descriptors to an address.
func (p *Process) installPair(a, b *open, at int64, flags int) int64 {
	first, second := p.install(a, 0, flags), p.install(b, 0, flags)
	if second < 0 {
		p.closeDescriptor(int(first))
		return second
	}
	a.otherEnd, b.otherEnd = b, a
	return p.putWords(at, first|second<<32)
}

func (p *Process) closeDescriptor(fd int) {
	o := p.open(fd)
	if o == nil {
		return
	}
	if p.descriptors[fd].token != 0 {
		o.polled--
	}
	if p.descriptors[fd] = (descriptor{}); fd < abi.SimHints && p.guest.header != nil {
		p.guest.header.Hints[fd] = abi.SimHint{}
	}
	o.numbers = slices.DeleteFunc(o.numbers, func(n int) bool { return n == fd })
	if o.file != nil {
		o.file.DescriptorClosed()
	}
	if p.touch(o); len(o.numbers) == 0 {
		p.leaveToOthers(o)
		for len(o.interests) > 0 {
			o.interests[0].remove()
		}
		if o.isInIdleChild {
			p.leaveToIdleChild(o)
		} else {
			o.release()
		}
	}
}

func (p *Process) close(c *call) int64 {
	if b := p.progress(c); b != nil {
		return p.linger(c, b.in)
	}
	o := p.open(c.int(0))
	if o == nil {
		return failure(linux.EBADF)
	}
	if o.isProbe {
		p.takeNoTime(c)
	}
	p.closeDescriptor(c.int(0))
	return p.linger(c, o)
}

// linger lets close wait as SO_LINGER says. The descriptor is already free, and the call succeeds however the wait ends.
func (p *Process) linger(c *call, o *open) int64 {
	if o.socket == nil || !o.socket.IsLingering() || c.Caller == 0 {
		return 0
	}
	if p.waitFor(c, o, int64(o.socket.Linger()), 0) != later {
		o.socket.Watch(nil)
		return 0
	}
	o.socket.Watch(func() { p.retry(o) })
	p.progress(c).restarts = true
	return later
}

// duplicateTo is dup2(2) and dup3(2).
func (p *Process) duplicateTo(c *call, o *open) int64 {
	switch to := c.int(1); {
	case to < 0 || to >= p.maxDescriptors():
		return failure(linux.EBADF)
	case to != c.int(0):
		p.closeDescriptor(to)
		return p.install(o, to, c.int(2))
	case c.Number == sysDup3:
		return failure(linux.EINVAL)
	}
	return c.Args[1]
}

func (p *Process) pipe(c *call) int64 {
	read, write := p.config.Sockets.Pipe()
	flags := c.int(1) & linux.O_NONBLOCK
	return p.installPair(p.newOpen(read, linux.O_RDONLY|flags), p.newOpen(write, linux.O_WRONLY|flags), c.Args[0], c.int(1))
}

func (p *Process) fcntl(c *call, o *open) int64 {
	const (
		duplicate, duplicateCloseOnExec = 0, 1030
		getDescriptor, setDescriptor    = 1, 2
		getFlags, setFlags              = 3, 4
		setPipeSize, getPipeSize        = 1031, 1032
		async                           = 0o20000
		settable                        = linux.O_APPEND | linux.O_NONBLOCK | linux.O_DIRECT
	)
	d := &p.descriptors[c.int(0)]
	switch command := c.int(1); command {
	case duplicate, duplicateCloseOnExec:
		if c.int(2) < 0 || c.int(2) >= p.maxDescriptors() {
			return failure(linux.EINVAL)
		}
		return p.install(o, c.int(2), min(command, 1)*linux.O_CLOEXEC)
	case getDescriptor:
		if d.closeOnExec {
			return 1
		}
	case setDescriptor:
		d.closeOnExec = c.Args[2]&1 != 0
	case getFlags:
		return o.statusFlags()
	case setPipeSize, getPipeSize:
		return pipeSize(o, command == setPipeSize && c.int(2) > sockets.PipeCapacity)
	case setFlags:
		if c.int(2)&async != 0 {
			return p.lackPart(c, "with O_ASYNC")
		}
		o.setFlags(o.flags&^settable | c.int(2)&settable)
	default:
		return p.lock(c, o)
	}
	return 0
}

// statusFlags is F_GETFL.
func (o *open) statusFlags() int64 {
	return int64(o.flags &^ (linux.O_CREAT | linux.O_EXCL | linux.O_TRUNC))
}

func (p *Process) putInt(at int64, n int) {
	p.put(at, le.AppendUint32(p.buffer(4)[:0], uint32(n)))
}

func (p *Process) read(c *call, o *open) int64 {
	b := p.buffer(c.Args[2])
	if c.Predicted != 0 { // the guest has the bytes already
		if c.Result > 0 {
			o.Read(b[:min(c.Result, int64(len(b)))])
		}
		return c.Result
	}
	if p.parksRead(c, o) {
		return later
	}
	n := p.readInto(c, o, b, -1)
	p.put(c.Args[1], b[:max(n, 0)])
	return n
}

// readInto reads at an offset, or from the position if that is -1.
func (p *Process) readInto(c *call, o *open, b []byte, offset int64) int64 {
	switch f, inImage := o.Description.(*imageFile); {
	case inImage && offset >= 0:
		return outcome(f.readAt(b, offset))
	case o.file != nil:
		if p.store(o.file); offset >= 0 {
			return outcome(o.file.ReadAt(b, offset))
		}
	case offset >= 0 && o.pollable != nil:
		return failure(linux.ESPIPE)
	}
	return p.block(c, o, sockets.Receiving, outcome(o.Read(b)))
}

func (p *Process) readAt(c *call, o *open) int64 {
	if c.Args[3] < 0 {
		return failure(linux.EINVAL)
	}
	b := p.buffer(c.Args[2])
	n := p.readInto(c, o, b, c.Args[3])
	p.put(c.Args[1], b[:max(n, 0)])
	return n
}

// readVector is readv(2).
func (p *Process) readVector(c *call, o *open) int64 { return p.readParts(c, o, -1) }

// readVectorAt is preadv(2).
func (p *Process) readVectorAt(c *call, o *open) int64 {
	if c.Args[3] < 0 {
		return failure(linux.EINVAL)
	}
	return p.readParts(c, o, c.Args[3])
}

func (p *Process) readParts(c *call, o *open, offset int64) int64 {
	parts, b := p.vector(c.Args[1], c.Args[2])
	n := p.readInto(c, o, b, offset)
	p.scatter(parts, b[:max(n, 0)])
	return n
}

// vector fetches iovecs, and returns them with a buffer of their length.
func (p *Process) vector(at, count int64) (parts [][2]int64, buffer []byte) {
	raw, total := p.fetch(at, 16*min(count, 1024)), int64(0)
	for i := range len(raw) / 16 {
		n := min(max(word(raw, 2*i+1), 0), abi.SimMaxIO-total)
		parts, total = append(parts, [2]int64{word(raw, 2*i), n}), total+n
	}
	return parts, p.scratchOf(total)
}

func (p *Process) scratchOf(length int64) []byte {
	p.scratch = slices.Grow(p.scratch[:0], int(length))
	return p.scratch[:length]
}

func (p *Process) scatter(parts [][2]int64, b []byte) {
	for _, part := range parts {
		b = b[p.put(part[0], b[:min(part[1], int64(len(b)))]):]
	}
}

// write is write(2) and writev(2).
func (p *Process) write(c *call, o *open) int64 {
	// Only the runtime writes to descriptor 2 without a caller. A program may have led that descriptor into a file,
	// and its panic must still show.
	if _, shown := o.Description.(console); !shown && c.Caller == 0 && c.int(0) == 2 {
		_, _ = console{output: p.config.Output}.Write(c.in[0])
	}
	if c.Predicted == 0 && p.writesAll(o, c.in[0]) {
		return p.signalBrokenPipe(o, p.writeAll(c, o, c.in[0]))
	}
	return p.signalBrokenPipe(o, p.written(c, o, outcome(o.Write(c.in[0]))))
}

// writeAt is pwrite(2) and pwritev(2).
func (p *Process) writeAt(c *call, o *open) int64 {
	switch {
	case o.file != nil:
		return p.written(c, o, outcome(o.file.WriteAt(c.in[0], c.Args[3])))
	case o.pollable != nil:
		return failure(linux.ESPIPE)
	}
	return outcome(o.Write(c.in[0]))
}

// written makes a write wait if it has to: for room, or for the disk.
func (p *Process) written(c *call, o *open, n int64) int64 {
	p.noteWritten(c, o, c.in[0])
	isSynchronous := o.file != nil && o.flags&linux.O_DSYNC != 0
	if isSynchronous && n > 0 && p.state != ended {
		return p.await(c, n, func(done func(linux.Errno)) linux.Errno { return p.syncWritten(o.file, o.flags, done) })
	}
	o.full = o.full || n < int64(len(c.in[0])) || n < 0
	return p.block(c, o, sockets.Sending, n)
}

func (p *Process) noteWritten(c *call, o *open, b []byte) {
	if o.file != nil && c.Caller != 0 && p.config.FileWritten != nil && p.state != ended {
		p.config.FileWritten(o.path, b)
	}
}
