package native

// A call that blocks is made again after each change of what it waits for, at its timeout, and for a signal. This file
// keeps its progress between these attempts.

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/linux/sockets"
)

const (
	noTimeout = -1
	// timerSlack delays timeouts and timers. The guest rounds its clock, and must not see them end early.
	timerSlack = 2000

	interrupted = -int64(linux.EINTR)
	restartable = -abi.SimRestart
	wouldBlock  = -int64(linux.EAGAIN)
)

// blockedCall is a call that has not returned.
type blockedCall struct {
	caller   int64
	number   int64
	thread   *thread // nil for a call from Go
	in       *open   // what it waits for
	until    int64   // its timeout, or never
	timedOut bool
	sent     int64  // bytes, or requests of io_submit
	received []byte // with MSG_WAITALL

	restarts    bool   // SA_RESTART repeats it
	isStopped   bool   // its next attempt ends it; see stops.go
	onWallClock bool   // a step of that clock moves until
	cancel      func() // ends its wait for a file lock, or nil
}

// progress returns what earlier attempts of a call have left, or nil.
func (p *Process) progress(c *call) *blockedCall {
	for i := range p.blockedCalls {
		if p.blockedCalls[i].caller == c.Caller {
			return &p.blockedCalls[i]
		}
	}
	return nil
}

// waitFor lets a call wait for a change of o. It returns later, interrupted, or atTimeout. Only the first timeout counts.
func (p *Process) waitFor(c *call, o *open, timeout, atTimeout int64) int64 {
	if timeout == 0 && p.progress(c) == nil {
		return atTimeout
	}
	if p.progress(c) == nil {
		until := int64(never)
		if timeout > 0 {
			until = p.now + timeout + timerSlack
		}
		p.blockedCalls = append(p.blockedCalls, blockedCall{caller: c.Caller, number: c.Number, thread: p.thread, until: until})
	}
	b := p.progress(c)
	switch {
	case b.until <= p.now:
		return atTimeout
	case p.hasSignal(p.thread):
		return interrupted
	}
	b.in = o
	o.blocked = append(o.blocked, c.Caller)
	return later
}

// timeLeft returns the rest of a call's timeout.
func (p *Process) timeLeft(c *call, timeout int64) int64 {
	if b := p.progress(c); b != nil {
		return max(b.until-timerSlack-p.now, 0)
	}
	return timeout
}

// unblock starts the next attempt of a call, unless that is under way.
func (p *Process) unblock(b *blockedCall) {
	if i := slices.Index(b.in.blocked, b.caller); i >= 0 {
		b.in.blocked = slices.Delete(b.in.blocked, i, i+1)
		p.wake(b.caller, abi.SimRetry, 0)
	}
}

func (p *Process) timeOutCalls() {
	for i := range p.blockedCalls {
		if b := &p.blockedCalls[i]; b.until <= p.now {
			b.timedOut = true
			p.unblock(b)
		}
	}
}

// nextTimeout returns when a blocked call or a timer needs a turn.
func (p *Process) nextTimeout() int64 {
	at := int64(never)
	for i := range p.blockedCalls {
		if b := &p.blockedCalls[i]; !b.timedOut {
			at = min(at, b.until)
		}
	}
	for _, t := range p.timers {
		if t.expirations == 0 { // further ones wake no thread, and can be counted later
			at = min(at, p.firesAt(t))
		}
	}
	return at
}

// beginCall and endCall surround each attempt of a call.
func (p *Process) beginCall(c *call) {
	if c.Number == sysConnect {
		p.noteSyslog(c)
	}
	if p.config.Threads != nil {
		p.watchThread(c)
	}
	if p.last.refusal.name != "" {
		p.followRefusal(c)
	}
	if c.Predicted == 0 {
		p.thread = p.callingThread()
		p.fireTimers()
		if b := p.progress(c); b != nil && b.cancel != nil {
			b.cancel()
		}
	}
}

func (p *Process) endCall(c *call, result int64) {
	if result != later && p.progress(c) != nil {
		p.blockedCalls = slices.DeleteFunc(p.blockedCalls, func(b blockedCall) bool { return b.caller == c.Caller })
	}
	if result < 0 && !p.isProbeOfGo(c) {
		p.noteRefusal(c, linux.Errno(-result))
	}
	if p.thread != nil {
		p.signalHeader().Signalled = p.hasSignal(p.thread)
		p.thread = nil
	}
}

func (o *open) blocks() bool { return o.flags&linux.O_NONBLOCK == 0 && o.pollable != nil }

// block turns EAGAIN into a wait if the description blocks.
func (p *Process) block(c *call, o *open, direction sockets.Direction, result int64) int64 {
	if result != wouldBlock || !o.blocks() {
		return result
	}
	if direction == sockets.Receiving && o.readiness()&linux.POLLRDHUP != 0 {
		return 0
	}
	if o.leadsToIdleChild() {
		return p.needChild("waits at a pipe or socket for")
	}
	return p.waitToTransfer(c, o, o.timeout(direction))
}

func (p *Process) waitToTransfer(c *call, o *open, timeout int64) int64 {
	result := p.waitFor(c, o, timeout, wouldBlock)
	if result == interrupted && timeout == noTimeout {
		return restartable
	}
	if result == later {
		p.progress(c).restarts = timeout == noTimeout
	}
	return result
}

// awaitLock is await for a file lock. A signal interrupts a thread of C, so that thread asks again when it has the lock.
func (p *Process) awaitLock(c *call, f *files.File, take func(done func(linux.Errno)) linux.Errno) int64 {
	if p.thread == nil {
		return p.await(c, 0, take)
	}
	granted := new(open)
	if errno := take(func(linux.Errno) { p.retry(granted) }); errno != linux.Later {
		return failure(errno)
	}
	cancel, result := f.LastWait(), p.waitToTransfer(c, granted, noTimeout)
	if result == later {
		p.progress(c).cancel = cancel
	} else {
		cancel()
	}
	return result
}

func (o *open) timeout(direction sockets.Direction) int64 {
	if o.socket != nil {
		if length, isSet := o.socket.Timeout(direction); isSet {
			return int64(length)
		}
	}
	return noTimeout
}

// isStream reports whether o is a pipe, or a socket without message bounds.
func (o *open) isStream() bool {
	if o.socket != nil {
		return o.socket.IsStream()
	}
	return o.pollable != nil && o.Stat().Mode&linux.ModeType == linux.ModePipe
}

// writeAll is a write to a stream that blocks. Only an error, a timeout or a signal cuts it short.
func (p *Process) writeAll(c *call, o *open, b []byte) int64 {
	const piece = 1 << 20
	sent, total := int64(0), int64(len(b))
	if c.Number == sysWrite || c.Number == sysSendto {
		total = c.Args[2] // b has at most abi.SimMaxIO
	}
	if earlier := p.progress(c); earlier != nil {
		sent = earlier.sent
		if earlier.isStopped {
			return sent
		}
	}
	for sent < total {
		if sent > 0 && o.socket != nil && o.readiness()&linux.POLLERR != 0 {
			break // the next call reports the error
		}
		rest := b[min(sent, int64(len(b))):]
		if len(rest) == 0 {
			rest = p.fetch(c.Args[1]+sent, min(total-sent, piece))
		}
		switch n := p.block(c, o, sockets.Sending, outcome(o.Write(rest))); {
		case n == later:
			p.progress(c).sent = sent
			return later
		case n >= 0:
			sent += n
		case sent == 0:
			return n
		default:
			return sent
		}
	}
	return sent
}

func (p *Process) writesAll(o *open, b []byte) bool {
	return o.blocks() && len(b) > 0 && o.isStream()
}

// receiveAll is a read with MSG_WAITALL from a stream that blocks.
func (p *Process) receiveAll(c *call, o *open, b []byte, flags int) int64 {
	peeks, got := flags&sockets.MSG_PEEK != 0, 0
	if earlier := p.progress(c); earlier != nil && !peeks {
		got = copy(b, earlier.received)
		if earlier.isStopped {
			return int64(got)
		}
	}
	for got < len(b) {
		n := wouldBlock
		if got == 0 || !peeks && o.socket.Unread() > 0 { // an error after some bytes is for the next call
			count, _, _, errno := o.socket.ReceiveFrom(b[got:], flags)
			n = outcome(count, errno)
		}
		switch n = p.block(c, o, sockets.Receiving, n); {
		case n == later:
			kept := p.progress(c)
			kept.received = append(kept.received[:0], b[:got]...)
			return later
		case n > 0:
			got += int(n)
		case got == 0:
			return n
		default:
			return int64(got)
		}
	}
	return int64(got)
}
