package native

// This file has the contexts of the kernel's asynchronous I/O, and aiorequests.go has its requests.

import (
	"slices"

	"raftsim/internal/engine/linux"
)

const (
	// firstAIOContext is the lowest id. On Linux, an id is the address of a ring of events, and libraries look there first.
	// These ids lie in the guest's header. A library finds no magic number of a ring there, so it makes the system call.
	firstAIOContext = 0x48 << 40
	mostAIORequests = 1 << 16 // fs.aio-max-nr
)

// aioContext is the result of io_setup(2).
type aioContext struct {
	size      int // as the program has asked for it
	running   int // requests that wait for the disk
	events    []aioEvent
	waiters   open              // callers of io_getevents are blocked in it
	destroyed func(linux.Errno) // ends a call of io_destroy, or is nil
}

// aioEvent is a struct io_event.
type aioEvent struct{ data, request, result int64 }

// isFull allows for the ring of Linux, which is twice as large as the program asks for, and fills at least a page.
func (a *aioContext) isFull() bool {
	const eventsInPage = 127
	return a.running+len(a.events) >= max(2*a.size, eventsInPage)
}

// setUpAIO is io_setup(2).
func (p *Process) setUpAIO(c *call) int64 {
	size, idAt := c.int(0), c.Args[1]
	total := size
	for _, a := range p.aioContexts {
		if a != nil {
			total += a.size
		}
	}
	switch {
	case idAt == 0:
		return failure(linux.EFAULT)
	case size <= 0 || p.fetchWord(idAt) != 0:
		return failure(linux.EINVAL)
	case total > mostAIORequests:
		return wouldBlock
	}
	if !slices.Contains(p.aioContexts, nil) {
		p.aioContexts = append(p.aioContexts, nil)
	}
	free := slices.Index(p.aioContexts, nil)
	p.aioContexts[free] = &aioContext{size: size}
	return p.putWords(idAt, firstAIOContext+int64(free))
}

// onAIO makes a handler for a call whose first argument is a context.
func onAIO(serve func(*Process, *call, *aioContext) int64) handler {
	return func(p *Process, c *call) int64 {
		index := uint64(c.Args[0] - firstAIOContext)
		if index >= uint64(len(p.aioContexts)) || p.aioContexts[index] == nil {
			return failure(linux.EINVAL)
		}
		return serve(p, c, p.aioContexts[index])
	}
}

// destroyAIO is io_destroy(2), which waits for the running requests.
func (p *Process) destroyAIO(c *call, a *aioContext) int64 {
	p.aioContexts[c.Args[0]-firstAIOContext] = nil
	p.retry(&a.waiters)
	if a.running == 0 {
		return 0
	}
	return p.await(c, 0, func(done func(linux.Errno)) linux.Errno {
		a.destroyed = done
		return linux.Later
	})
}

// submitAIO is io_submit(2). If a place pauses the caller, its next attempt goes on with that request.
func (p *Process) submitAIO(c *call, a *aioContext) int64 {
	count, list := c.Args[1], c.Args[2]
	if count < 0 {
		return failure(linux.EINVAL)
	}
	if p.progress(c) == nil {
		p.blockedCalls = append(p.blockedCalls, blockedCall{caller: c.Caller, thread: p.thread, in: &p.nothing, until: never})
	}
	progress := p.progress(c)
	for ; progress.sent < count && p.survives(); progress.sent++ {
		result := p.submitRequest(c, a, p.fetchWord(list+8*progress.sent))
		if result == 0 {
			continue
		}
		if result == later || progress.sent == 0 {
			return result
		}
		break
	}
	return progress.sent
}

// survives reports whether the process has outlived the faults of its current call so far.
func (p *Process) survives() bool {
	return p.state != ended && (p.config.Alive == nil || p.config.Alive())
}

// completeAIO ends a running request.
func (p *Process) completeAIO(r *aioRequest, result int64) {
	a := r.context
	a.running--
	a.events = append(a.events, aioEvent{data: r.Data, request: r.at, result: result})
	p.retry(&a.waiters)
	if r.counter != nil {
		r.counter.Write(le.AppendUint64(nil, 1))
	}
	if a.running == 0 && a.destroyed != nil {
		a.destroyed(0)
	}
}

// takeAIOEvents is io_getevents(2). An error of the disk counts for the thread that takes its event.
func (p *Process) takeAIOEvents(c *call, a *aioContext) int64 {
	least, most, to := c.Args[1], c.Args[2], c.Args[3]
	timeout, errno := timeoutIn(c.in[0], nanoseconds)
	if errno != 0 || least < 0 || least > most {
		return failure(linux.EINVAL)
	}
	count := min(int64(len(a.events)), most)
	if count < least {
		result := p.waitFor(c, &a.waiters, timeout, 0)
		if result == later || count == 0 {
			return result
		}
	}
	if count > 0 && to == 0 {
		return failure(linux.EFAULT)
	}
	var words []int64
	for _, e := range a.events[:count] {
		words = append(words, e.data, e.request, e.result, 0)
		p.noteResult(c, e.result)
	}
	p.putWords(to, words...)
	a.events = a.events[count:]
	return count
}
