package sockets

import (
	"net/netip"

	"raftsim/internal/engine/linux"
	"raftsim/sim"
)

// Socket is a TCP, UDP or Unix socket. It implements linux.Pollable.
type Socket struct {
	watcher
	protocol     protocol // the struct of which this one is a part
	stack        *Stack
	family, kind int
	inode        uint64
	mode         uint32 // its permissions
	options      [optionsEnd]int32
	err          linux.Errno // is reported once

	shutRead, shutWrite bool
	listening           bool
	backlog             int       // as on Linux, one more connection than this may wait for Accept
	waiting             []*Socket // connections that Accept has not returned
	received            queue     // what the program has not read

	// These are for TCP and UDP.
	local, peer netip.AddrPort
	bound       bool // the socket holds the port of local
	// What the program has chosen with Bind outlasts a connection.
	keepsAddress, keepsPort bool
}

// protocol has the calls in which the kinds of sockets differ.
type protocol interface {
	bind(a Address) linux.Errno
	listen() linux.Errno
	connect(a Address) linux.Errno
	shutdown(read, write bool) linux.Errno
	send(p []byte, to Address) (int, linux.Errno)
	receive(p []byte, peek bool) (n int, from Address, cut bool, err linux.Errno)
	ready() (read, write bool)
	addresses() (local, peer Address, connected bool)
	close()
}

// watcher has the function of linux.Pollable.Watch.
type watcher struct{ changed func() }

// Watch implements linux.Pollable. Of the calls of this package, changed may only use Ready, Peek and Room.
func (w *watcher) Watch(changed func()) { w.changed = changed }

func (w *watcher) notify() {
	if w.changed != nil {
		w.changed()
	}
}

const (
	protocolTCP = 6
	protocolUDP = 17
	// longestBacklog is the default of somaxconn.
	longestBacklog = 4096
	permissions    = 0o7777
)

// Socket is socket(2). It ignores SOCK_NONBLOCK and SOCK_CLOEXEC.
func (s *Stack) Socket(family, kind, protocol int) (*Socket, linux.Errno) {
	kind &^= linux.O_NONBLOCK | linux.O_CLOEXEC
	isIP := family == AF_INET || family == AF_INET6
	switch {
	case kind>>4 != 0:
		return nil, linux.EINVAL
	case !isIP && family != AF_UNIX:
		return nil, linux.EAFNOSUPPORT
	case kind != SOCK_STREAM && kind != SOCK_DGRAM && (kind != SOCK_SEQPACKET || family != AF_UNIX):
		return nil, linux.ESOCKTNOSUPPORT
	case family == AF_UNIX && (protocol == 0 || protocol == AF_UNIX):
		return &s.newUnix(kind).Socket, 0
	case isIP && kind == SOCK_STREAM && (protocol == 0 || protocol == protocolTCP):
		return &s.newTCP(family).Socket, 0
	case isIP && kind == SOCK_DGRAM && (protocol == 0 || protocol == protocolUDP):
		u := new(udp)
		u.Socket = s.newSocket(u, family, kind)
		return &u.Socket, 0
	}
	return nil, linux.EPROTONOSUPPORT
}

func (s *Stack) newSocket(p protocol, family, kind int) Socket {
	s.inodes++
	return Socket{
		protocol: p, stack: s, family: family, kind: kind, inode: s.inodes, mode: 0o777, options: defaults(family, kind),
		local: netip.AddrPortFrom(wildcard(family), 0),
	}
}

// Bind is bind(2).
func (k *Socket) Bind(a Address) linux.Errno { return k.protocol.bind(a) }

// Listen is listen(2).
func (k *Socket) Listen(backlog int) linux.Errno {
	err := k.protocol.listen()
	if err == 0 {
		k.listening, k.backlog = true, int(min(uint(backlog), longestBacklog))
	}
	return err
}

// Accept is accept(2).
func (k *Socket) Accept() (*Socket, linux.Errno) {
	switch {
	case k.kind == SOCK_DGRAM:
		return nil, linux.EOPNOTSUPP
	case !k.listening:
		return nil, linux.EINVAL
	case len(k.waiting) == 0:
		return nil, linux.EAGAIN
	}
	first := k.waiting[0]
	k.waiting = without(k.waiting, first)
	return first, 0
}

// Connect is connect(2). For TCP it returns EINPROGRESS, also within a machine. When the socket is ready for a
// write, the option SO_ERROR has the result.
func (k *Socket) Connect(a Address) linux.Errno { return k.protocol.connect(a) }

// Shutdown is shutdown(2).
func (k *Socket) Shutdown(how int) linux.Errno {
	if how < SHUT_RD || how > SHUT_RDWR {
		return linux.EINVAL
	}
	err := k.protocol.shutdown(how != SHUT_WR, how != SHUT_RD)
	k.notify()
	return err
}

// shut ends directions of the socket.
func (k *Socket) shut(read, write bool) {
	k.shutRead, k.shutWrite = k.shutRead || read, k.shutWrite || write
}

// Local is getsockname(2).
func (k *Socket) Local() Address {
	local, _, _ := k.protocol.addresses()
	return local
}

// Peer is getpeername(2).
func (k *Socket) Peer() (Address, linux.Errno) {
	if _, peer, connected := k.protocol.addresses(); connected {
		return peer, 0
	}
	return Address{}, linux.ENOTCONN
}

// Accepted returns the address that accept(2) reports for k. Unlike Peer, it works after a reset.
func (k *Socket) Accepted() Address {
	_, peer, _ := k.protocol.addresses()
	return peer
}

// Read implements linux.Description.
func (k *Socket) Read(p []byte) (int, linux.Errno) {
	if len(p) == 0 {
		return 0, 0
	}
	n, _, _, err := k.protocol.receive(p, false)
	return n, err
}

// ReceiveFrom is recvmsg(2). Of the flags it knows MSG_PEEK. cut says that the datagram was longer than p.
func (k *Socket) ReceiveFrom(p []byte, flags int) (n int, from Address, cut bool, err linux.Errno) {
	return k.protocol.receive(p, flags&MSG_PEEK != 0)
}

// Write implements linux.Description.
func (k *Socket) Write(p []byte) (int, linux.Errno) { return k.protocol.send(p, Address{}) }

// SendTo is sendto(2). to may be the zero value.
func (k *Socket) SendTo(p []byte, to Address) (int, linux.Errno) { return k.protocol.send(p, to) }

// Ready implements linux.Pollable. For a listener, read says whether Accept has a connection.
func (k *Socket) Ready() (read, write bool) { return k.protocol.ready() }

// Events returns the events of poll(2). Unlike Ready, it tells data from errors and hangups.
func (k *Socket) Events() (events uint32) {
	hasData, isUnconnected := k.received.size() > 0 || len(k.waiting) > 0, false
	switch s := k.protocol.(type) {
	case *tcp:
		isUnconnected = s.state == stateClosed
	case *unix:
		hasData, isUnconnected = hasData || s.unread(), s.other == nil && k.kind != SOCK_DGRAM
	}
	_, write := k.Ready()
	return eventIf(hasData, linux.POLLIN) | eventIf(write, linux.POLLOUT) | eventIf(k.err != 0, linux.POLLERR) |
		eventIf(k.shutRead, linux.POLLIN|linux.POLLRDHUP) |
		eventIf(k.shutRead && k.shutWrite || isUnconnected && !k.listening, linux.POLLHUP)
}

func eventIf(holds bool, event uint32) uint32 {
	if holds {
		return event
	}
	return 0
}

// IsStream reports whether k has the type SOCK_STREAM.
func (k *Socket) IsStream() bool { return k.kind == SOCK_STREAM }

// Unread is FIONREAD: the size of the next datagram, or all that a connection has received.
func (k *Socket) Unread() int {
	if k.kind == SOCK_DGRAM {
		return k.NextMessage()
	}
	return k.received.size()
}

// NextMessage returns the size of the next message, or 0.
func (k *Socket) NextMessage() int {
	if u, ok := k.protocol.(*udp); ok && u.datagrams > 0 {
		return u.firstSize()
	}
	if u, ok := k.protocol.(*unix); ok && len(u.messages) > 0 {
		return u.messages[0].size
	}
	return 0
}

// Unsent is SIOCOUTQ: how many bytes the peer has not taken.
func (k *Socket) Unsent() int {
	if t, ok := k.protocol.(*tcp); ok {
		return t.unconfirmed.size()
	}
	if u, ok := k.protocol.(*unix); ok && u.other != nil {
		return u.other.received.size()
	}
	return 0
}

// Stat implements linux.Description.
func (k *Socket) Stat() linux.Stat {
	return linux.Stat{Volume: linux.PipesAndSockets, Inode: k.inode, Mode: linux.ModeSocket | k.mode, Links: 1}
}

// Chmod is fchmod(2). A later Bind of a Unix socket gives these permissions to its file.
func (k *Socket) Chmod(mode uint32) linux.Errno {
	k.mode = mode & permissions
	return 0
}

// Close implements linux.Description.
func (k *Socket) Close() {
	k.changed = nil
	k.protocol.close()
}

// IsListening reports whether the socket accepts connections.
func (k *Socket) IsListening() bool { return k.listening }

// IsTCP reports whether k has the options of TCP.
func (k *Socket) IsTCP() bool { return k.hasLevel(levelTCP) }

// IsUDP reports whether k sends datagrams over IP.
func (k *Socket) IsUDP() bool { return k.kind == SOCK_DGRAM && k.family != AF_UNIX }

// Peek returns the bytes that reads will return next, until the next call or event of the stack. It returns nil
// unless k is a stream. If wait is true, a read after those bytes returns EAGAIN, whatever the process reads and
// writes before it. So wait is false if the other end is on this machine.
func (k *Socket) Peek() (received []byte, wait bool) {
	if k.kind != SOCK_STREAM {
		return nil, false
	}
	return k.received.bytes(), k.remote() != nil && !k.shutRead
}

// Room returns how many bytes writes will take in full, until the next event of the stack. It returns 0 unless k
// is a TCP connection with another machine.
func (k *Socket) Room() int {
	if t := k.remote(); t != nil && !k.shutWrite {
		return t.room()
	}
	return 0
}

// remote returns k's open connection with another machine, or nil.
func (k *Socket) remote() *tcp {
	if t, ok := k.protocol.(*tcp); ok && t.state == stateOpen && t.err == 0 && !k.stack.is(t.machine) {
		return t
	}
	return nil
}

func (s *Stack) is(machine sim.ProcID) bool { return machine == s.config.Proc }

// takeError returns the pending error and clears it. Without one it returns otherwise.
func (k *Socket) takeError(otherwise linux.Errno) linux.Errno {
	err := k.err
	if k.err = 0; err == 0 {
		return otherwise
	}
	return err
}
