package native

import (
	"slices"

	"raftsim/internal/engine/linux"
)

// These are the operations and events of epoll_ctl(2).
const (
	epollAdd, epollDelete, epollModify = 1, 2, 3
	epollIn, epollOut                  = linux.POLLIN, linux.POLLOUT
	epollAlways                        = linux.POLLERR | linux.POLLHUP
	epollOnce, epollEdge               = 1 << 30, 1 << 31
)

// runtimePoller is the descriptor that the runtime passes to epoll_ctl. It never calls epoll_wait.
const runtimePoller = -1

// epoll is a set that the program has made itself.
type epoll struct {
	device
	interests []*interest
}

// interest is a member of a set.
type interest struct {
	set, member *open
	process     *Process // of set; another one may have the member
	fd          int
	events      uint32
	data        uint64
	fresh       bool // the member has changed since the last report
}

func (i *interest) ready() uint32 {
	if i.events&epollEdge != 0 && !i.fresh {
		return 0
	}
	return i.member.readiness() & i.events
}

// eventSource is a description that knows its events of poll(2), with errors and hangups.
type eventSource interface{ Events() uint32 }

func (console) Events() uint32 { return epollOut }

// readiness returns the events that hold. Files are always readable and writable.
func (o *open) readiness() (events uint32) {
	if o.exact != nil {
		const toNormal = linux.POLLRDNORM / epollIn // and from epollOut to POLLWRNORM
		events = o.exact.Events()
		return events | events&(epollIn|epollOut)*toNormal
	}
	read, write := true, true
	if o.pollable != nil {
		read, write = o.pollable.Ready()
	}
	if read {
		events |= epollIn
	}
	if write {
		events |= epollOut
	}
	return events
}

func (i *interest) remove() {
	same := func(other *interest) bool { return other == i }
	e := i.set.Description.(*epoll)
	e.interests, i.member.interests = slices.DeleteFunc(e.interests, same), slices.DeleteFunc(i.member.interests, same)
}

func (e *epoll) Ready() (read, write bool) {
	return slices.ContainsFunc(e.interests, func(i *interest) bool { return i.ready() != 0 }), false
}

// Watch needs no function, because Process.notice goes from a member to its sets.
func (e *epoll) Watch(func()) {}

func (e *epoll) Close() {
	for len(e.interests) > 0 {
		e.interests[0].remove()
	}
}

func (p *Process) epollCreate(c *call) int64 {
	return p.install(p.newOpen(new(epoll), linux.O_RDWR), 0, c.int(0))
}

func (p *Process) epollControl(c *call) int64 {
	operation, fd, event := c.int(1), c.int(2), c.in[0]
	member := p.open(fd)
	switch {
	case member == nil:
		return failure(linux.EBADF)
	case p.thread != nil && member.exact != nil && (operation == epollDelete || len(event) > 0): // also the console
		return p.changeSet(p.open(c.int(0)), member, c)
	case member.pollable == nil:
		return failure(linux.EPERM)
	case operation != epollDelete && len(event) == 0:
		return failure(linux.EFAULT)
	case c.int(0) != runtimePoller || p.thread != nil:
		return p.changeSet(p.open(c.int(0)), member, c)
	}
	d := &p.descriptors[fd]
	if d.token != 0 {
		if operation == epollAdd {
			return failure(linux.EEXIST)
		}
		d.token = 0
		member.polled--
	}
	if operation != epollDelete {
		d.token, member.full = int64(le.Uint64(event[arch.epollEvent-8:])), true
		member.polled++
		p.notice(member)
	}
	return 0
}

func (p *Process) changeSet(set, member *open, c *call) int64 {
	if set == nil {
		return failure(linux.EBADF)
	}
	e, ok := set.Description.(*epoll)
	if !ok || set == member {
		return failure(linux.EINVAL)
	}
	if set.isIn(member) {
		return failure(linux.ELOOP)
	}
	at := slices.IndexFunc(e.interests, func(i *interest) bool { return i.member.is(member) && i.fd == c.int(2) })
	switch operation := c.int(1); {
	case operation == epollAdd && at >= 0:
		return failure(linux.EEXIST)
	case operation == epollAdd:
		i := &interest{set: set, member: member, process: p, fd: c.int(2)}
		at, e.interests, member.interests = len(e.interests), append(e.interests, i), append(member.interests, i)
	case at < 0:
		return failure(linux.ENOENT)
	case operation == epollDelete:
		e.interests[at].remove()
		return 0
	case operation != epollModify:
		return failure(linux.EINVAL)
	}
	i := e.interests[at]
	i.events, i.data, i.fresh = le.Uint32(c.in[0])|epollAlways, le.Uint64(c.in[0][arch.epollEvent-8:]), true
	p.noticeAll(set)
	return 0
}

// isIn reports whether o is a member of a set, or of a set within that.
func (o *open) isIn(set *open) bool {
	return slices.ContainsFunc(o.interests, func(i *interest) bool { return i.set == set || i.set.isIn(set) })
}

func (p *Process) epollWait(c *call, set *open) int64 {
	const fields = 4 + 8 // the events and the data; padding lies between them
	size := arch.epollEvent
	e, ok := set.Description.(*epoll)
	if !ok || c.int(2) <= 0 {
		return failure(linux.EINVAL)
	}
	out := p.buffer(int64(c.int(2)) * int64(size))[:0]
	next := 0
	for at, i := range e.interests {
		if events := i.ready(); events != 0 && len(out)/size < c.int(2) {
			next = at + 1
			out = append(le.AppendUint32(out, events), make([]byte, size-fields)...)
			out = le.AppendUint64(out, i.data)
			if i.fresh = false; i.events&epollOnce != 0 {
				i.events = 0
			}
		}
	}
	if len(out)/size == c.int(2) { // the other members come first next time
		e.interests = append(e.interests[next:], e.interests[:next]...)
	}
	p.put(c.Args[1], out)
	return p.pollResult(c, set, int64(len(out)/size), int64(c.int(3))*1e6)
}

// pollResult returns the number of ready descriptors, or lets the caller wait for a change of o. A negative
// timeout never ends. A call that is made again keeps its first timeout.
func (p *Process) pollResult(c *call, o *open, ready, timeout int64) int64 {
	if ready > 0 {
		return ready
	}
	return p.waitFor(c, o, timeout, 0)
}

// poll is poll(2) and ppoll(2). Its events have the numbers of those of epoll.
func (p *Process) poll(c *call) int64 {
	const size, notOpen = 8, 0x20
	timeout := int64(c.int(2)) * 1e6
	if len(c.in[0]) > 0 {
		timeout = min(word(c.in[0], 0), 1<<32)*1e9 + word(c.in[0], 1)
	} else if c.Number != sysPoll {
		timeout = -1
	}
	if uint64(c.Args[1]) > uint64(p.maxDescriptors()) {
		return failure(linux.EINVAL)
	}
	list, ready := p.fetch(c.Args[0], c.Args[1]*size), int64(0)
	for entry := range slices.Chunk(list, size) {
		fd, events := int(int32(le.Uint32(entry))), uint32(le.Uint16(entry[4:]))
		switch o := p.open(fd); {
		case fd < 0:
			events = 0
		case o == nil:
			events = notOpen
		default:
			events = (events | epollAlways) & o.readiness()
		}
		le.PutUint16(entry[6:], uint16(events))
		if events != 0 {
			ready++
		}
	}
	p.put(c.Args[0], list)
	return p.pollResult(c, &p.anything, ready, timeout)
}

// counter is an eventfd.
type counter struct {
	device
	value     uint64
	semaphore bool
	changed   func()
}

func (p *Process) eventfd(c *call) int64 {
	e := &counter{value: uint64(uint32(c.Args[0])), semaphore: c.Args[1]&1 != 0}
	return p.install(p.newOpen(e, linux.O_RDWR|c.int(1)&linux.O_NONBLOCK), 0, c.int(1))
}

func (e *counter) Ready() (read, write bool) { return e.value > 0, e.value < 1<<64-2 }
func (e *counter) Watch(changed func())      { e.changed = changed }

func (e *counter) Read(b []byte) (int, linux.Errno) {
	taken := e.value
	switch {
	case len(b) < 8:
		return 0, linux.EINVAL
	case taken == 0:
		return 0, linux.EAGAIN
	case e.semaphore:
		taken = 1
	}
	e.value -= taken
	le.PutUint64(b, taken)
	e.changed()
	return 8, 0
}

func (e *counter) Write(b []byte) (int, linux.Errno) {
	switch {
	case len(b) < 8 || le.Uint64(b) == 1<<64-1:
		return 0, linux.EINVAL
	case le.Uint64(b) > 1<<64-2-e.value:
		return 0, linux.EAGAIN
	}
	e.value += le.Uint64(b)
	e.changed()
	return 8, 0
}
