package native

// This file decides which thread of C code gets a signal, and when. In a Go program with cgo, the runtime of Go takes
// the place of the default actions. overlay/chandlers.go.txt runs the handlers.

import (
	"cmp"
	"fmt"
	"slices"
	"unsafe"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

const (
	sigAbort      Signal = 6
	sigPipe       Signal = 13
	sigAlarm      Signal = 14
	firstRealTime Signal = 32 // these are queued; a lower signal is pending at most once
	lastSignal    Signal = 64
)

// signalSet is a sigset_t.
type signalSet uint64

const (
	unblockable      signalSet = (1<<9 | 1<<19) >> 1                  // SIGKILL, SIGSTOP
	ignoredByDefault signalSet = (1<<17 | 1<<18 | 1<<23 | 1<<28) >> 1 // SIGCHLD, SIGCONT, SIGURG, SIGWINCH
	stopping         signalSet = (1<<19 | 1<<20 | 1<<21 | 1<<22) >> 1 // SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU
)

func setOf(s Signal) signalSet          { return 1 << (s - 1) }
func (set signalSet) has(s Signal) bool { return set&setOf(s) != 0 }

// signalState is the part of a process that only C code uses.
type signalState struct {
	threads          []*thread // the oldest first
	thread           *thread   // which makes the current call; nil for a call from Go
	handled, ignored signalSet
	childFlags       int64           // of the action for SIGCHLD
	pending          []pendingSignal // the lowest signal first, and of those the oldest
	signalFiles      []*signalFile
	settings         map[int]int64 // of prctl
	abort            Abort
}

type thread struct {
	id        int64
	name      [16]byte
	mask      signalSet
	awaited   signalSet // in sigtimedwait
	usualMask signalSet // with hasCallMask
	// hasCallMask says that mask is the argument of a call such as ppoll.
	hasCallMask bool
}

func (t *thread) accepts(s Signal) bool { return !t.mask.has(s) || t.awaited.has(s) }

// These are the values of si_code.
const (
	sentByKill   = 0
	sentByTimer  = -2
	sentByTkill  = -6
	sentByKernel = 0x80
)

type pendingSignal struct {
	signal Signal
	code   int32
	sender int64 // si_pid and si_uid, or the id and the overruns of a timer
	value  int64
	timer  *timer  // which has sent it, or nil
	target *thread // nil if it is for the whole process
	taker  *thread // which was interrupted for it, or nil
}

func (p *Process) signalHeader() *abi.SimSignalHeader {
	return (*abi.SimSignalHeader)(unsafe.Pointer(p.guest.header))
}

func (p *Process) callingThread() *thread {
	id := p.signalHeader().Thread
	if id == 0 {
		return nil
	}
	t := p.threadWithID(id)
	if t == nil { // a main thread
		t = &thread{id: id}
		copy(t.name[:len(t.name)-1], p.name())
		p.threads = append(p.threads, t)
	}
	return t
}

func (p *Process) threadWithID(id int64) *thread {
	if i := slices.IndexFunc(p.threads, func(t *thread) bool { return t.id == id }); i >= 0 {
		return p.threads[i]
	}
	return nil
}

func (p *Process) beginThread(c *call) int64 {
	p.threads = append(p.threads, &thread{id: c.Args[0], name: p.thread.name, mask: p.thread.mask})
	return 0
}

func (p *Process) endThread(c *call) int64 {
	p.threads = slices.DeleteFunc(p.threads, func(t *thread) bool { return t == p.thread })
	if len(p.threads) == 0 && !p.isGoProgram() {
		return p.end(Exit{Code: c.int(0) & 255})
	}
	p.dropSignals(func(s pendingSignal) bool { return s.target == p.thread })
	return p.setMask(^signalSet(0))
}

func (p *Process) hasC() bool        { return p.code.goroutineAt != 0 }
func (p *Process) isGoProgram() bool { return p.binary.image == nil }

// raise sends a signal.
func (p *Process) raise(s pendingSignal) {
	isSame := func(other pendingSignal) bool { return other.signal == s.signal && other.target == s.target }
	isAwaited := slices.ContainsFunc(p.threads, func(t *thread) bool { return t.awaited.has(s.signal) }) ||
		slices.ContainsFunc(p.signalFiles, func(f *signalFile) bool { return f.set.has(s.signal) })
	isForC := !p.isGoProgram() || s.target != nil || isAwaited || (p.handled | p.ignored).has(s.signal)
	switch {
	case len(p.threads) == 0 || !isForC:
		s.leaveQueue()
		p.signalGo(s.signal)
	case s.signal < firstRealTime && s.code != sentByTimer && slices.ContainsFunc(p.pending, isSame):
		s.leaveQueue()
	default:
		p.pending = append(p.pending, s)
		slices.SortStableFunc(p.pending, func(a, b pendingSignal) int { return cmp.Compare(a.signal, b.signal) })
		p.routeSignals()
		for _, f := range p.signalFiles {
			f.changed()
		}
		if p.isGoProgram() && s.target == nil {
			p.events = append(p.events, abi.SimEvent{Kind: abi.SimInterrupt}) // perhaps no thread is in C
		}
	}
}

func (p *Process) signalGo(s Signal) {
	p.events = append(p.events, abi.SimEvent{Kind: abi.SimSignal, Data: int64(s)})
}

// leaveQueue lets the timer of a signal send the next one.
func (s *pendingSignal) leaveQueue() {
	if t := s.timer; t != nil {
		t.overruns, t.expirations = min(max(t.expirations-1, 0), 1<<31-1), 0
		if s.code == sentByTimer {
			s.sender = t.id | t.overruns<<32
		}
	}
}

func (p *Process) dropSignals(matches func(pendingSignal) bool) {
	p.pending = slices.DeleteFunc(p.pending, func(s pendingSignal) bool {
		drops := matches(s)
		if drops {
			s.leaveQueue()
		}
		return drops
	})
}

func (p *Process) ignores(s Signal) bool { return (p.ignored | ignoredByDefault&^p.handled).has(s) }

// routeSignals interrupts a thread for each pending signal that one accepts. It follows each change of a mask.
func (p *Process) routeSignals() {
	p.dropSignals(func(s pendingSignal) bool {
		t := p.takerOf(s)
		return t != nil && !t.awaited.has(s.signal) && p.ignores(s.signal)
	})
	for i, s := range p.pending {
		t := p.takerOf(s)
		p.pending[i].taker = t
		if t == nil || t == s.taker || t == p.thread {
			continue
		}
		if b := p.blockedCallOf(t); b != nil {
			p.unblock(b)
		} else {
			p.events = append(p.events, t.interruption())
		}
	}
}

func (t *thread) interruption() abi.SimEvent { return abi.SimEvent{Kind: abi.SimInterrupt, Data: t.id} }

// takerOf chooses the thread for a signal, or nil. As on Linux, the main thread comes first.
func (p *Process) takerOf(s pendingSignal) *thread {
	if s.taker != nil && s.taker.accepts(s.signal) {
		return s.taker
	}
	for _, t := range p.threads {
		isInC := !p.isGoProgram() || t == p.thread || p.blockedCallOf(t) != nil
		if t.accepts(s.signal) && (s.target == t || s.target == nil && isInC) {
			return t
		}
	}
	return nil
}

func (p *Process) blockedCallOf(t *thread) *blockedCall {
	if i := slices.IndexFunc(p.blockedCalls, func(b blockedCall) bool { return b.thread == t }); i >= 0 {
		return &p.blockedCalls[i]
	}
	return nil
}

func (p *Process) hasSignal(t *thread) bool {
	return t != nil && slices.ContainsFunc(p.pending, func(s pendingSignal) bool { return s.taker == t })
}

// firstPending returns the index of the next signal of a set that the calling thread may read, or -1.
func (p *Process) firstPending(set signalSet) int {
	return slices.IndexFunc(p.pending, func(s pendingSignal) bool {
		return set.has(s.signal) && (s.target == nil || s.target == p.thread)
	})
}

func (p *Process) dequeue(i int) pendingSignal {
	s := p.pending[i]
	p.pending = slices.Delete(p.pending, i, i+1)
	s.leaveQueue()
	return s
}

// takeSignal is abi.SimTakeSignal. It also carries out the default actions.
func (p *Process) takeSignal(c *call) int64 {
	t := p.thread
	p.events = slices.DeleteFunc(p.events, func(e abi.SimEvent) bool { return e == t.interruption() })
	p.routeSignals()
	for p.hasSignal(t) {
		s := p.dequeue(slices.IndexFunc(p.pending, func(s pendingSignal) bool { return s.taker == t }))
		switch {
		case p.handled.has(s.signal), p.isGoProgram() && s.signal == sigAbort: // for that, Go prints the stacks
			return p.putSignal(c.Args[0], s)
		case p.isGoProgram():
			p.signalGo(s.signal)
		case stopping.has(s.signal) && p.HasForked():
			p.config.member.stop(s.signal)
		case stopping.has(s.signal):
			return p.lack(SystemCall, fmt.Sprintf("kill with the stop signal %d", s.signal))
		default:
			return p.end(Exit{Signal: s.signal})
		}
	}
	p.dropCallMask()
	return 0
}

// putSignal writes a siginfo_t, and returns the signal.
func (p *Process) putSignal(at int64, s pendingSignal) int64 {
	info := [16]int64{int64(s.signal), int64(uint32(s.code)), s.sender, s.value}
	p.putWords(at, info[:]...)
	return int64(s.signal)
}

func (p *Process) beginHandler(c *call) int64 {
	t := p.thread
	afterwards := t.mask
	if t.hasCallMask {
		afterwards, t.hasCallMask = t.usualMask, false
	}
	p.putWords(c.Args[1], int64(afterwards))
	return p.setMask(t.mask | signalSet(c.Args[0]))
}

func (p *Process) endHandler(c *call) int64 { return p.setMask(signalSet(c.Args[0])) }

func (p *Process) setMask(mask signalSet) int64 {
	p.thread.mask = mask &^ unblockable
	p.routeSignals()
	return 0
}

func (p *Process) dropCallMask() {
	if t := p.thread; t.hasCallMask {
		t.hasCallMask = false
		p.setMask(t.usualMask)
	}
}

// signalBrokenPipe passes on the result of a write. For Go code, package os raises SIGPIPE.
func (p *Process) signalBrokenPipe(o *open, result int64) int64 {
	if result == failure(linux.EPIPE) && p.thread != nil && o.isStream() {
		p.raise(pendingSignal{signal: sigPipe, sender: p.asSender(), target: p.thread})
	}
	return result
}

func (p *Process) asSender() int64 { return p.pid() | int64(p.user())<<32 }
