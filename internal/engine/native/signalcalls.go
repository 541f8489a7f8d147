package native

import (
	"slices"

	"raftsim/internal/engine/linux"
)

// byLanguage makes the handler of a call that differs between C code and Go code.
func byLanguage(inC, inGo handler) handler {
	return func(p *Process, c *call) int64 {
		if p.thread != nil {
			return inC(p, c)
		}
		return inGo(p, c)
	}
}

// onThread makes the handler of a call that needs a thread of C. Goroutines have no signal masks.
func onThread(serve handler) handler {
	return byLanguage(serve, func(p *Process, c *call) int64 { return p.lackPart(c, "from Go code") })
}

// lackPart ends a process that uses a missing part of a call.
func (p *Process) lackPart(c *call, part string) int64 {
	return p.lack(SystemCall, nameOf(c.Number)+" "+part)
}

// setAction is rt_sigaction(2). The guest has checked the signal, and passes the handler and the flags.
func (p *Process) setAction(c *call) int64 {
	const ignore = 1
	s := Signal(c.int(0))
	p.handled &^= setOf(s)
	p.ignored &^= setOf(s)
	if action := c.Args[1]; action == ignore {
		p.ignored |= setOf(s)
	} else if action != 0 {
		p.handled |= setOf(s)
	}
	if s == sigChild {
		p.childFlags = c.Args[2]
	}
	p.dropSignals(func(other pendingSignal) bool { return other.signal == s && p.ignores(s) })
	return 0
}

// changeMask is rt_sigprocmask(2).
func (p *Process) changeMask(c *call) int64 {
	old := p.thread.mask
	if len(c.in[0]) > 0 {
		set := signalSet(word(c.in[0], 0))
		masks := [...]signalSet{old | set, old &^ set, set} // SIG_BLOCK, SIG_UNBLOCK, SIG_SETMASK
		if uint(c.int(0)) >= uint(len(masks)) {
			return failure(linux.EINVAL)
		}
		p.setMask(masks[c.int(0)])
	}
	return p.putWords(c.Args[2], int64(old))
}

// keepMaskEmpty is rt_sigprocmask(2) for Go code. Goroutines share one thread, so they cannot block signals.
func (p *Process) keepMaskEmpty(c *call) int64 {
	const unblock, last = 1, 2
	switch {
	case len(c.in[0]) == 0:
	case uint(c.int(0)) > last:
		return failure(linux.EINVAL)
	case c.int(0) != unblock && signalSet(word(c.in[0], 0))&^unblockable != 0:
		return p.refuse(c, linux.ENOSYS)
	}
	return p.putWords(c.Args[2], 0)
}

// withMask makes the handler of a call that waits with the mask to which an argument points.
func withMask(argument int, serve handler) handler {
	return func(p *Process, c *call) int64 {
		t, at := p.thread, c.Args[argument]
		if t == nil {
			return serve(p, c)
		}
		if c.Number == sysPselect {
			at = p.fetchWord(at)
		}
		if at != 0 && !t.hasCallMask {
			t.usualMask, t.hasCallMask = t.mask, true
			p.setMask(signalSet(p.fetchWord(at)))
		}
		result := serve(p, c)
		if polls := c.Number == sysPpoll || c.Number == sysPselect; polls && result == 0 && t.hasCallMask && p.hasSignal(t) {
			return interrupted // also with a timeout of 0
		}
		if result != later && result != interrupted {
			p.dropCallMask()
		}
		return result
	}
}

func (p *Process) fetchWord(at int64) int64 { return word(p.fetch(at, 8), 0) }

func (p *Process) pause(c *call) int64 { return p.waitFor(c, &p.nothing, noTimeout, 0) }

// listPending is rt_sigpending(2).
func (p *Process) listPending(c *call) int64 {
	var set signalSet
	for _, s := range p.pending {
		if s.target == nil || s.target == p.thread {
			set |= setOf(s.signal)
		}
	}
	return p.putWords(c.Args[0], int64(set&p.thread.mask))
}

// awaitSignal is rt_sigtimedwait(2).
func (p *Process) awaitSignal(c *call) (result int64) {
	timeout, errno := timeoutIn(c.in[0], nanoseconds)
	if errno != 0 {
		return failure(errno)
	}
	set := signalSet(p.fetchWord(c.Args[0])) &^ unblockable
	p.thread.awaited = 0
	if i := p.firstPending(set); i >= 0 {
		result = p.putSignal(c.Args[1], p.dequeue(i))
	} else if result = p.waitFor(c, &p.nothing, timeout, wouldBlock); result == later {
		p.thread.awaited = set
	}
	p.routeSignals()
	return result
}

// sendSignal is kill(2), tkill(2), tgkill(2), and their forms with a siginfo_t.
func (p *Process) sendSignal(c *call) int64 {
	const kill, tkill = 62, 200
	pid := int64(c.int(0))
	isOwnGroup := c.Number == kill && (pid == 0 || pid == -p.pid())
	switch {
	case c.Number != tkill && p.HasForked():
		return p.config.member.sendToAny(c)
	case c.Number != tkill && pid != p.pid() && !isOwnGroup:
		return failure(linux.ESRCH)
	}
	return p.signalProcess(p, c)
}

// mostPending bounds the queued signals of a process.
const mostPending = 4096

// signalProcess is sendSignal for one receiver.
func (p *Process) signalProcess(to *Process, c *call) int64 {
	const kill, queue, tkill, queueForThread = 62, 129, 200, 297
	s, args := pendingSignal{code: sentByKill, sender: p.asSender()}, c.Args[:]
	if c.Number != tkill {
		args = args[1:]
	}
	if c.Number != kill && c.Number != queue {
		s.code, s.target = sentByTkill, to.threadWithID(int64(int32(args[0])))
		if s.target == nil {
			return failure(linux.ESRCH)
		}
		args = args[1:]
	}
	if c.Number == queue || c.Number == queueForThread {
		info := p.fetch(args[1], 32)
		s.code, s.sender, s.value = int32(word(info, 1)), word(info, 2), word(info, 3)
	}
	switch s.signal = Signal(int32(args[0])); {
	case s.signal < 0 || s.signal > lastSignal:
		return failure(linux.EINVAL)
	case s.signal >= firstRealTime && len(to.pending) >= mostPending:
		return wouldBlock
	case s.signal != 0:
		if s.signal == sigAbort && to == p && p.abort == nil {
			p.noteAbort()
		}
		to.deliver(s)
	}
	return 0
}

// signalFile is a signalfd.
type signalFile struct {
	readOnlyEvents
	process *Process
	set     signalSet
}

// readOnlyEvents is what a signalfd and a timerfd share.
type readOnlyEvents struct {
	device
	changed func()
}

func (e *readOnlyEvents) Watch(changed func())          { e.changed = changed }
func (*readOnlyEvents) Write([]byte) (int, linux.Errno) { return 0, linux.EINVAL }

func (p *Process) newSignalFile(set signalSet, flags int) *open {
	f := &signalFile{process: p, set: set}
	p.signalFiles = append(p.signalFiles, f)
	return p.newOpen(f, flags)
}

func (p *Process) signalfd(c *call) int64 {
	set, flags := signalSet(p.fetchWord(c.Args[1]))&^unblockable, c.int(3)
	if c.int(0) == -1 {
		return p.install(p.newSignalFile(set, socketFlags(flags)), 0, flags)
	}
	o := p.open(c.int(0))
	if o == nil {
		return failure(linux.EBADF)
	}
	f, ok := o.Description.(*signalFile)
	if !ok {
		return failure(linux.EINVAL)
	}
	f.set = set
	f.changed()
	return int64(c.int(0))
}

func (f *signalFile) Ready() (read, write bool) { return f.process.firstPending(f.set) >= 0, false }

func (f *signalFile) Close() {
	f.process.signalFiles = slices.DeleteFunc(f.process.signalFiles, func(other *signalFile) bool { return other == f })
}

func (f *signalFile) Read(b []byte) (n int, _ linux.Errno) {
	const size, code, sender, timerID, overruns, status, number, pointer = 128, 8, 12, 24, 32, 40, 44, 48 // struct signalfd_siginfo
	if len(b) < size {
		return 0, linux.EINVAL
	}
	for p := f.process; n+size <= len(b) && p.firstPending(f.set) >= 0; n += size {
		s, info := p.dequeue(p.firstPending(f.set)), b[n:n+size]
		clear(info)
		le.PutUint32(info, uint32(s.signal))
		le.PutUint32(info[code:], uint32(s.code))
		le.PutUint32(info[number:], uint32(s.value))
		le.PutUint64(info[pointer:], uint64(s.value))
		if s.code == sentByTimer {
			le.PutUint32(info[timerID:], uint32(s.sender))
			le.PutUint32(info[overruns:], uint32(s.sender>>32))
		} else {
			le.PutUint64(info[sender:], uint64(s.sender))
		}
		if s.signal == sigChild && s.code > 0 {
			le.PutUint32(info[status:], uint32(s.value))
		}
	}
	if n == 0 {
		return 0, linux.EAGAIN
	}
	return n, 0
}
