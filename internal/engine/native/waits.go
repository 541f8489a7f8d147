package native

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

// later is the result of a call that goes on. The guest parks the calling goroutine, and an event wakes it. If
// the caller is the runtime or a raw call, the whole process waits.
const later = -abi.SimLater

func failure(errno linux.Errno) int64 { return -int64(errno) }

// outcome returns n, or the error if there is one.
func outcome[N int | int64](n N, errno linux.Errno) int64 {
	if errno != 0 {
		return failure(errno)
	}
	return int64(n)
}

// wake ends the wait of a caller.
func (p *Process) wake(caller, kind, result int64) {
	e := abi.SimEvent{Kind: kind, Data: caller, Result: result}
	if caller == 0 {
		p.release = e
	} else {
		p.events = append(p.events, e)
	}
}

// waiter is a call that the file system completes later.
type waiter struct {
	call   call // without its bytes
	result int64
	guest  *guest
	done   func(linux.Errno)
}

// await starts something that may return linux.Later. If it succeeds, the call has the given result.
func (p *Process) await(c *call, result int64, start func(done func(linux.Errno)) linux.Errno) int64 {
	if len(p.spare) == 0 {
		w := new(waiter)
		w.done = func(errno linux.Errno) {
			if w.guest == p.guest { // or else exec has ended the caller
				p.noteResult(&w.call, failure(errno))
				p.wake(w.call.Caller, abi.SimReturn, outcome(w.result, errno))
			}
			p.spare = append(p.spare, w)
		}
		p.spare = append(p.spare, w)
	}
	w := p.spare[len(p.spare)-1]
	p.spare = p.spare[:len(p.spare)-1]
	w.call, w.result, w.guest = call{SimCall: c.SimCall}, result, p.guest
	errno := start(w.done)
	if errno != linux.Later {
		p.spare = append(p.spare, w)
	}
	return outcome(result, errno)
}

// sleeper is a call that returns 0 at a time.
type sleeper struct {
	caller, until int64
	retries       bool // the caller then makes its call again
}

func (p *Process) wakeSleepers() {
	p.fireTimers()
	p.timeOutCalls()
	p.sleepers = slices.DeleteFunc(p.sleepers, func(s sleeper) bool {
		if s.until > p.now {
			return false
		}
		if s.retries {
			p.wake(s.caller, abi.SimRetry, 0)
		} else {
			p.wake(s.caller, abi.SimReturn, 0)
		}
		return true
	})
}

// sleep is nanosleep(2) for a struct timespec.
func (p *Process) sleep(c *call, length []byte) int64 {
	if len(length) < 16 {
		return failure(linux.EFAULT)
	}
	timeout, errno := timeoutIn(length, nanoseconds)
	if errno != 0 {
		return failure(errno)
	}
	until := p.now + timeout
	if c.Caller == 0 { // nothing else can run, so the clock may as well run ahead
		p.now = until
		return 0
	}
	p.sleepers = append(p.sleepers, sleeper{caller: c.Caller, until: until})
	return later
}

// notice is called whenever a description may have become ready.
func (p *Process) notice(o *open) {
	p.touch(o)
	if !o.changed {
		o.changed, p.changed = true, append(p.changed, o)
	}
	p.retry(o)
	p.retry(&p.anything)
	for _, i := range o.interests {
		i.fresh = true
		i.process.noticeAll(i.set)
	}
}

// noticeAll is notice in each process that has a description.
func (p *Process) noticeAll(o *open) {
	if o.holders != nil {
		o.holders.notice()
	} else {
		p.notice(o)
	}
}

// retry lets the callers that wait for a description make their calls again.
func (p *Process) retry(o *open) {
	for _, caller := range o.blocked {
		p.wake(caller, abi.SimRetry, 0)
	}
	o.blocked = o.blocked[:0]
}

// news returns the kind of event that the poller of the runtime needs to hear, or 0. That a description can
// be written is news only after a write has found it full.
func (o *open) news() (kind int64) {
	if o.polled == 0 {
		return 0
	}
	read, write := o.pollable.Ready()
	if read {
		kind += abi.SimRead
	}
	if write && o.full {
		kind += abi.SimWrite
	}
	return kind
}

func (o *open) hasNews() bool { return o.news() != 0 }

// collect turns changes of descriptions into events.
func (p *Process) collect() {
	for _, o := range p.changed {
		o.changed = false
		kind := o.news()
		if kind == 0 {
			continue
		}
		o.full = o.full && kind == abi.SimRead
		for _, fd := range o.numbers {
			if d := p.descriptors[fd]; d.token != 0 {
				p.events = append(p.events, abi.SimEvent{Kind: kind, Data: d.token})
			}
		}
	}
	p.changed = p.changed[:0]
}
