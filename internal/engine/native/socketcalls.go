package native

import (
	"cmp"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
)

// These are flags of send(2) and recv(2).
const (
	msgUrgent     = 1
	msgDontWait   = 0x40
	msgWaitAll    = 0x100
	msgErrorQueue = 0x2000
	msgNoSignal   = 0x4000
	msgMore       = 0x8000
	msgFastOpen   = 0x20000000
)

// socketFlags returns the flags of a new socket. SOCK_NONBLOCK and SOCK_CLOEXEC have the numbers of open(2).
func socketFlags(flags int) int { return linux.O_RDWR | flags&linux.O_NONBLOCK }

func (p *Process) socket(c *call) int64 {
	if c.int(0) == afNetlink && c.int(2) == 0 {
		r := &routes{address: p.config.Sockets.Address()}
		return p.install(p.newOpen(r, socketFlags(c.int(1))), 0, c.int(1))
	}
	s, errno := p.config.Sockets.Socket(c.int(0), c.int(1), c.int(2))
	if errno != 0 {
		return failure(errno)
	}
	o := p.newOpen(s, socketFlags(c.int(1)))
	o.isProbe = c.int(0) == sockets.AF_INET6 && c.int(2) != 0 // the other sockets of package net name no protocol
	return p.install(o, 0, c.int(1))
}

// takeNoTime gives back the time of a call that package net makes only on a machine with IPv6: it binds and closes two
// sockets as a probe, and sets IPV6_V6ONLY. So a seed has the same times in the revisions with and without IPv6.
func (p *Process) takeNoTime(c *call) {
	if c.Predicted == 0 {
		p.now = max(p.began, p.now-p.guest.header.CallCost)
	}
}

func (p *Process) setOption(c *call, o *open) int64 {
	errno := o.socket.SetOption(c.int(1), c.int(2), c.in[0])
	if errno == 0 && sockets.IsOnlyIPv6(c.int(1), c.int(2)) {
		p.takeNoTime(c)
	}
	return failure(errno)
}

func (p *Process) socketPair(c *call) int64 {
	a, b, errno := p.config.Sockets.Pair(c.int(0), c.int(1), c.int(2))
	if errno != 0 {
		return failure(errno)
	}
	flags := socketFlags(c.int(1))
	return p.installPair(p.newOpen(a, flags), p.newOpen(b, flags), c.Args[3], c.int(1))
}

func (p *Process) bind(c *call, o *open) int64 {
	a, errno := sockets.ParseAddress(c.in[0])
	if errno == 0 {
		errno = o.socket.Bind(a)
	}
	if errno == 0 && o.isProbe {
		p.takeNoTime(c)
	}
	return failure(errno)
}

func (p *Process) connect(c *call, o *open) int64 {
	a, errno := sockets.ParseAddress(c.in[0])
	if errno != 0 {
		return failure(errno)
	}
	again := o.connecting
	errno = o.socket.Connect(a)
	o.connecting = (errno == linux.EINPROGRESS || errno == linux.EALREADY) && o.flags&linux.O_NONBLOCK == 0
	switch o.full = true; {
	case o.connecting:
		if _, write := o.socket.Ready(); write { // on loopback the answer is there already
			return p.connect(c, o)
		}
		if result := p.block(c, o, sockets.Sending, wouldBlock); result != wouldBlock {
			return result
		}
		errno = linux.EINPROGRESS // at the timeout
	case errno == linux.EAGAIN && o.blocks(): // the listener of a Unix socket is full
		return p.waitToTransfer(c, &p.anything, o.timeout(sockets.Sending))
	case again && errno == linux.EISCONN:
		errno = 0
	}
	return p.block(c, o, sockets.Sending, failure(errno))
}

// accept is accept(2) and accept4(2).
func (p *Process) accept(c *call, o *open) int64 {
	s, errno := o.socket.Accept()
	if errno != 0 {
		// After a shutdown, block returns 0.
		return cmp.Or(p.block(c, o, sockets.Receiving, failure(errno)), failure(linux.EINVAL))
	}
	if !s.IsTCP() {
		p.retry(&p.anything) // see connect
	}
	p.hasAccepted = true
	p.putAddress(c.Args[1], c.Args[2], c.in[0], s.Accepted())
	return p.install(p.newOpen(s, socketFlags(c.int(3))), 0, c.int(3))
}

// putAddress writes an address, and its length in the place that says how much room there is.
func (p *Process) putAddress(at, lengthAt int64, room []byte, a sockets.Address) {
	p.putSized(at, lengthAt, room, a.Append(p.buffer(128)[:0]))
}

func (p *Process) putSized(at, lengthAt int64, room, b []byte) {
	if len(room) >= 4 && at != 0 {
		p.put(at, b[:min(uint32(len(b)), le.Uint32(room))])
		p.putInt(lengthAt, len(b))
	}
}

func (p *Process) localAddress(c *call, o *open) int64 {
	p.putAddress(c.Args[1], c.Args[2], c.in[0], o.socket.Local())
	return 0
}

func (p *Process) peerAddress(c *call, o *open) int64 {
	a, errno := o.socket.Peer()
	if errno == 0 {
		p.putAddress(c.Args[1], c.Args[2], c.in[0], a)
	}
	return failure(errno)
}

func (p *Process) option(c *call, o *open) int64 {
	if len(c.in[0]) < 4 {
		return failure(linux.EFAULT)
	}
	b := p.buffer(int64(min(le.Uint32(c.in[0]), 4096)))
	clear(b)
	n, errno := o.socket.Option(c.int(1), c.int(2), b)
	if errno == 0 {
		p.putSized(c.Args[3], c.Args[4], c.in[0], b[:n])
	}
	return failure(errno)
}

func (p *Process) sendTo(c *call, o *open) int64 {
	return p.send(c, o, sockets.Envelope{}, c.in[0], c.in[1], c.int(3))
}

func (p *Process) send(c *call, o *open, envelope sockets.Envelope, b, address []byte, flags int) int64 {
	var to sockets.Address
	if len(address) > 0 {
		var errno linux.Errno
		if to, errno = sockets.ParseAddress(address); errno != 0 {
			return failure(errno)
		}
	}
	var n int64
	switch waits := flags&msgDontWait == 0; {
	case flags&msgUrgent != 0:
		return p.lackPart(c, "with MSG_OOB")
	case flags&msgFastOpen != 0: // as with tcp_fastopen = 0
		return failure(linux.EOPNOTSUPP)
	case flags&msgMore != 0 && o.socket.IsUDP(): // it would join datagrams
		return p.refuse(c, linux.EOPNOTSUPP)
	case waits && (len(address) == 0 || o.socket.IsTCP()) && p.writesAll(o, b):
		n = p.writeAll(c, o, b)
	default:
		n = outcome(o.socket.SendIn(envelope, b, to))
		o.full = o.full || n < int64(len(b))
		if waits {
			n = p.block(c, o, sockets.Sending, n)
		}
	}
	if flags&msgNoSignal != 0 {
		return n
	}
	return p.signalBrokenPipe(o, n)
}

// These are the words of struct msghdr.
const (
	messageName = iota
	messageNameLength
	messageVector
	messageVectorLength
	messageControl
	messageControlLength
	messageFlags
)

// sendMessage is sendmsg(2).
func (p *Process) sendMessage(c *call, o *open) int64 { return p.sendWith(c, o, c.int(2)) }

// receiveMessage is recvmsg(2).
func (p *Process) receiveMessage(c *call, o *open) int64 { return p.receiveWith(c, o, c.int(2)) }

// oneMessage makes sendmmsg(2) or recvmmsg(2) of a call for one message. Both may stop after the first.
func oneMessage(serve func(p *Process, c *call, o *open, flags int) int64) handler {
	const lengthAt = 56 // in struct mmsghdr
	return onSocket(func(p *Process, c *call, o *open) int64 {
		if c.int(2) == 0 {
			return 0
		}
		n := serve(p, c, o, c.int(3))
		if n < 0 {
			return n
		}
		p.putInt(c.Args[1]+lengthAt, int(n))
		return 1
	})
}

func (p *Process) sendWith(c *call, o *open, flags int) int64 {
	m := c.in[0]
	if len(m) == 0 {
		return failure(linux.EFAULT)
	}
	if o.leadsToIdleChild() { // the message may pass descriptors, which the sockets refuse
		return p.needChild(sendsWork)
	}
	control := p.fetch(word(m, messageControl), word(m, messageControlLength))
	if hasRights(control) && !p.isGoProgram() && o.socket.CanEnclose() && word(m, messageName) == 0 {
		return p.sendRights(c, o, control, flags)
	}
	envelope, errno := o.socket.EnvelopeIn(control)
	if errno == linux.EOPNOTSUPP && p.thread != nil {
		return p.lackPart(c, "with a control message such as SCM_RIGHTS")
	} else if errno != 0 {
		return failure(errno)
	}
	b := p.gather(m)
	var address []byte
	if at := word(m, messageName); at != 0 {
		address = p.fetch(at, int64(int32(word(m, messageNameLength))))
	}
	return p.send(c, o, envelope, b, address, flags)
}

// gather returns the bytes of a struct msghdr.
func (p *Process) gather(m []byte) []byte {
	return p.gatherParts(p.vector(word(m, messageVector), word(m, messageVectorLength)))
}

// gatherParts takes the results of vector.
func (p *Process) gatherParts(parts [][2]int64, b []byte) []byte {
	b = b[:0]
	for _, part := range parts {
		b = append(b, p.fetch(part[0], part[1])...)
	}
	return b
}

func (p *Process) receive(c *call, o *open, b []byte, flags int) (n int64, from sockets.Address, cut bool) {
	switch {
	case flags&msgUrgent != 0 && o.isStream(): // no urgent data has arrived
		return failure(linux.EINVAL), from, false
	case flags&msgErrorQueue != 0:
		return wouldBlock, from, false
	case flags&(msgWaitAll|msgDontWait) == msgWaitAll && o.blocks() && o.isStream():
		return p.receiveAll(c, o, b, flags), from, false
	}
	whole := o.socket.NextMessage()
	count, from, cut, errno := o.socket.ReceiveFrom(b, flags)
	if cut && flags&sockets.MSG_TRUNC != 0 {
		count = whole
	}
	if n = outcome(count, errno); flags&msgDontWait == 0 {
		n = p.block(c, o, sockets.Receiving, n)
	}
	return n, from, cut
}

func (p *Process) receiveFrom(c *call, o *open) int64 {
	b := p.buffer(c.Args[2])
	n, from, _ := p.receive(c, o, b, c.int(3))
	if n >= 0 {
		p.put(c.Args[1], b[:min(n, int64(len(b)))])
		p.putAddress(c.Args[4], c.Args[5], c.in[0], from)
	}
	return n
}

func (p *Process) receiveWith(c *call, o *open, flags int) int64 {
	m, at := c.in[0], c.Args[1]
	if len(m) == 0 {
		return failure(linux.EFAULT)
	}
	parts, b := p.vector(word(m, messageVector), word(m, messageVectorLength))
	n, from, cut := p.receive(c, o, b, flags)
	if n < 0 {
		return n
	}
	p.scatter(parts, b[:min(n, int64(len(b)))])
	p.putAddress(word(m, messageName), at+8*messageNameLength, m[8*messageNameLength:], from)
	result := p.putControl(o, m, at, flags)
	p.putInt(at+8*messageFlags, result)
	if cut {
		p.putInt(at+8*messageFlags, result|sockets.MSG_TRUNC)
	}
	return n
}

// putControl writes the control messages for the struct msghdr m, which has the address at. It returns their flags.
func (p *Process) putControl(o *open, m []byte, at int64, flags int) int {
	const mostBytes = 1 << 10
	room := p.buffer(min(word(m, messageControlLength), mostBytes))
	n, cut := o.socket.Control(room)
	if r, ok := o.socket.TakeEnclosure().(*rights); ok {
		n, cut = p.receiveRights(r, room, flags)
	}
	p.put(word(m, messageControl), room[:n])
	p.putWords(at+8*messageControlLength, int64(n))
	if cut {
		return sockets.MSG_CTRUNC
	}
	return 0
}
