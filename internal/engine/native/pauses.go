package native

// An idle client asks its device for work, sleeps, and asks again. Each round would cost two switches. So the host parks the
// read of a reply that only says to sleep, and plays these rounds itself, at the virtual times that the guest would have.

import (
	"time"

	"raftsim/internal/engine/abi"
)

// pauser is a device whose reply can tell a process to sleep, and then to ask again with one write and one read.
type pauser interface {
	// Pause returns the time of such a reply that is still unread. It returns 0 if the process must read the reply at once.
	Pause() time.Duration
	// SetPause changes that time, and leaves the sleep to the process.
	SetPause(time.Duration)
	// AskAgain drops that reply, and takes the message that the process would write after its sleep.
	AskAgain()
}

// pausedRead is a parked read of a pauser.
type pausedRead struct {
	device pauser // nil if no read is parked
	open   *open
	call   abi.SimCall
	until  int64 // the end of the current sleep
}

const (
	tick       = 1000 // simTick of the runtime
	askingCost = 2 * callCost
)

// tickBefore is simTickBefore of the runtime.
func (p *Process) tickBefore(t int64) int64 { return t - (t+tick-int64(p.config.Phase))%tick }

// endOfSleep returns when a call of time.Sleep would return.
func (p *Process) endOfSleep(d time.Duration) int64 {
	return p.tickBefore(p.tickBefore(p.now)+int64(d)+tick/2) + tick
}

// knowsSleep reports whether endOfSleep is exact. A program with C has its own ways to sleep, which differ by microseconds.
func (p *Process) knowsSleep() bool { return p.isGoProgram() && !p.hasC() }

// waitsForTime reports whether the host has a timer for a call of another thread.
func (p *Process) waitsForTime() bool { return len(p.sleepers) > 0 || p.nextTimeout() != never }

// parksRead parks a read whose reply only says to sleep.
func (p *Process) parksRead(c *call, o *open) bool {
	device, isPauser := o.Description.(pauser)
	if !isPauser || p.paused.device != nil || device.Pause() == 0 {
		return false
	}
	if c.Caller == 0 || p.waitsForTime() {
		return false
	}
	p.paused = pausedRead{device: device, open: o, call: c.SimCall, until: p.endOfSleep(device.Pause())}
	return true
}

// playPause makes the turn of a process with a parked read. It returns false if the guest needs a usual turn.
func (p *Process) playPause(now int64) bool {
	now = max(now, p.now)
	p.collect()
	hasOtherWork := len(p.events)+len(p.pending) > 0 || p.waitsForTime() || p.deadline <= now+askingCost
	if hasOtherWork || now < p.paused.until {
		p.leaveSleepToGuest(now)
		return false
	}
	p.began, p.now = now, p.tickBefore(now)+askingCost
	p.paused.device.AskAgain()
	if pause := p.paused.device.Pause(); pause > 0 {
		p.paused.until = p.endOfSleep(pause)
		return true
	}
	p.endPausedRead()
	return p.knowsSleep()
}

// leaveSleepToGuest lets the guest sleep the rest of its pause, so that a signal can end it.
// That sleep ends at the same time.
func (p *Process) leaveSleepToGuest(now int64) {
	if p.knowsSleep() {
		now = p.now // the read returns before the clock of the guest moves
	}
	rest := p.paused.until - tick - p.tickBefore(now)
	p.paused.device.SetPause(time.Duration(max(rest, 1)))
	p.began = p.now
	p.endPausedRead()
}

// endPausedRead gives the guest a turn that begins with the return of that read. A thread of C makes the call again in its next turn.
func (p *Process) endPausedRead() {
	h, read := p.guest.header, p.paused
	p.paused, h.Replied = pausedRead{}, 0
	if !p.knowsSleep() {
		p.wake(read.call.Caller, abi.SimRetry, 0)
		return
	}
	b := p.buffer(read.call.Args[2])
	n := outcome(read.open.Read(b))
	reply := b[:max(n, 0)]
	p.put(read.call.Args[1], reply)
	p.config.Digest.Bytes(reply)
	p.touch(read.open)
	h.Events[0], h.Result = abi.SimEvent{Kind: abi.SimReturn, Data: read.call.Caller, Result: n}, 1
	p.state, p.yields = held, false
	p.serveTurn()
}
