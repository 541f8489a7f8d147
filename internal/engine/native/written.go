package native

// This file reads the stack of each write to the disk, for Config.Written. That takes no virtual time, and is not in the digest.

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

// noteWrite makes the handler of a call that one of diskWrites can make.
func noteWrite(serve handler) handler {
	return func(p *Process, c *call) int64 {
		p.last.writing = nil
		if p.wantsStackOf(c) {
			p.last.writing = p.stackOf(c)
			for _, step := range placesOf(p.binary).writersOn(p.binary, p.last.writing) {
				if known := p.config.Written[step.writer]; !slices.Contains(known, step.callee) {
					p.config.Written[step.writer] = append(known, step.callee)
				}
			}
		}
		return serve(p, c)
	}
}

// wantsStackOf reports whether Config.Written or Config.OpensToWrite has a use for the stack of a call.
func (p *Process) wantsStackOf(c *call) bool {
	if p.config.Written == nil || c.Caller == 0 {
		return false
	}
	opensToWrite := c.Number == sysOpenat && c.int(2)&(linux.O_WRONLY|linux.O_RDWR) != 0
	return opensToWrite || p.config.AllWritten == nil || !p.config.AllWritten()
}

// stackOf returns the return addresses of the goroutine of a call, as words. The next result overwrites them. If the call is
// predicted, it must be a sync, whose goroutine is parked.
func (p *Process) stackOf(c *call) []byte {
	const atLow, atHigh, atParkedFrame = 0, 1, 12 // the words stack.lo, stack.hi and sched.bp of g in Go 1.26 and 1.27
	const recordSize = 16                         // the frame pointer of the caller, and the return address
	g := p.look(c.Caller, 8*(atParkedFrame+1))
	low, high, first := word(g, atLow), word(g, atHigh), p.guest.header.Frame
	if c.Predicted != 0 {
		first = word(g, atParkedFrame)
	}
	if first < low || first >= high {
		return nil
	}
	stack, addresses := p.look(first, high-first), p.last.addresses[:0]
	for below, at := int64(-1), int64(0); below < at && at <= int64(len(stack))-recordSize; {
		addresses = append(addresses, stack[at+8:at+recordSize]...)
		below, at = at, word(stack[at:], 0)-first
	}
	p.last.addresses = addresses
	return addresses
}

// look is peek without a switch, where the real kernel allows that. It is only for memory that maps no file.
func (p *Process) look(at, n int64) []byte {
	if b := p.guest.header.Fetched[:min(n, abi.SimMaxIO)]; p.state != ended && p.guest.read(b, at) {
		return b
	}
	return p.peek(at, n)
}

// writeStep is a function on the stack of a write, and the function that it has called, as Writer names them.
type writeStep struct{ writer, callee string }

// writersOn returns the writers on a stack. It returns nil if the stack is not that of a write.
func (ps *places) writersOn(b *Binary, stack []byte) []writeStep {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil && ps.read(b) != nil {
		return nil
	}
	steps, ok := ps.stacks[string(stack)]
	if ok {
		return steps
	}
	var addresses []uint64
	for address := range slices.Chunk(stack, 8) {
		addresses = append(addresses, le.Uint64(address))
	}
	var callee string
	for _, f := range ps.aboveWrite(slices.Concat(ps.symbols.Frames(addresses)...)) {
		name := ps.writerName(f)
		if name != "" {
			steps = append(steps, writeStep{writer: name, callee: cmp.Or(callee, f.Callee())})
		}
		callee = cmp.Or(name, f.Function)
	}
	ps.stacks[string(stack)] = steps
	return steps
}
