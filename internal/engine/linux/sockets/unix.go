package sockets

import (
	"encoding/binary"
	"fmt"
	"math"

	"raftsim/internal/engine/linux"
)

// Names is the file system, as Unix sockets see it.
type Names interface {
	// Create makes the file of a socket, and returns its inode. It returns EEXIST if the path exists.
	Create(path string, mode uint32) (inode uint64, err linux.Errno)
	// Find returns the inode of a path. It returns EACCES unless the caller may write to it.
	Find(path string) (inode uint64, err linux.Errno)
}

// UseNames makes Unix sockets leave files, as on Linux. Without it, a path is free again when its socket is closed.
func (s *Stack) UseNames(n Names) { s.names = n }

// Credentials identify a process. The zero value is no process.
type Credentials struct {
	PID  uint32
	User linux.User
}

// ActFor names the process that makes the next calls.
func (s *Stack) ActFor(c Credentials) { s.caller = c }

// peerCredentials returns the struct ucred of SO_PEERCRED.
func (k *Socket) peerCredentials() []byte {
	c := Credentials{User: math.MaxUint32}
	if u, ok := k.protocol.(*unix); ok && u.credentials.PID != 0 {
		c = u.credentials
	}
	le := binary.LittleEndian
	return le.AppendUint32(le.AppendUint32(le.AppendUint32(nil, c.PID), uint32(c.User)), uint32(c.User))
}

// unix is a Unix socket of any type. A write puts its bytes straight into the other end.
type unix struct {
	Socket
	name   string
	file   uint64 // the inode of name in Stack.names
	other  *unix  // stays when the other end is closed
	closed bool
	// credentials are those of the peer when it has connected or listened. A listener has its own.
	credentials Credentials

	enclosed []enclosed // the oldest first
	taken    int        // how many bytes it has read
	small    []int      // for each write below smallestWrite that is not read in full, the value of taken after it

	// These are for the types that keep the bounds of messages.
	messages []message // their bytes are in received
	blocked  []*unix   // senders that have found no room
}

func (s *Stack) newUnix(kind int) *unix {
	u := new(unix)
	u.Socket = s.newSocket(u, AF_UNIX, kind)
	return u
}

// Pair is socketpair(2).
func (s *Stack) Pair(family, kind, protocol int) (a, b *Socket, err linux.Errno) {
	if a, err = s.Socket(family, kind, protocol); err != 0 {
		return nil, nil, err
	}
	u, ok := a.protocol.(*unix)
	if !ok {
		return nil, nil, linux.EOPNOTSUPP
	}
	u.credentials = s.caller
	return a, &u.join().Socket, 0
}

// join makes the other end.
func (u *unix) join() *unix {
	u.other = u.stack.newUnix(u.kind)
	u.other.other, u.other.credentials = u, u.stack.caller
	return u.other
}

// inFiles reports whether a name is one of the file system.
func (s *Stack) inFiles(name string) bool { return s.names != nil && name[0] != 0 }

// findUnix returns the socket that has a name. Each type of socket has its own abstract names.
func (s *Stack) findUnix(name string, kind int) (*unix, linux.Errno) {
	var file uint64
	if s.inFiles(name) {
		var err linux.Errno
		if file, err = s.names.Find(name); err != 0 {
			return nil, err
		}
	}
	for i := len(s.named) - 1; i >= 0; i-- { // the newest first, because a file system may reuse an inode
		switch u := s.named[i]; {
		case u.file != file || file == 0 && u.name != name:
		case u.kind == kind:
			return u, 0
		case name[0] != 0:
			return nil, linux.EPROTOTYPE
		}
	}
	if name[0] != 0 && !s.inFiles(name) {
		return nil, linux.ENOENT
	}
	return nil, linux.ECONNREFUSED
}

func (u *unix) bind(a Address) linux.Errno {
	s, name := u.stack, a.Path
	switch {
	case a.Family != AF_UNIX:
		return linux.EINVAL
	case name == "" && u.name != "":
		return 0
	case name == "":
		name = fmt.Sprintf("\x00%05x", u.inode)
	}
	_, missing := s.findUnix(name, u.kind)
	exists := missing == 0 || missing == linux.EPROTOTYPE || s.inFiles(name) && missing == linux.ECONNREFUSED
	switch {
	case u.name != "" && (!exists || name[0] == 0):
		return linux.EINVAL
	case exists:
		return linux.EADDRINUSE
	case s.inFiles(name):
		file, err := s.names.Create(name, u.mode)
		if err == linux.EEXIST {
			return linux.EADDRINUSE
		} else if err != 0 {
			return err
		}
		u.file = file
	}
	u.name, s.named = name, append(s.named, u)
	return 0
}

func (u *unix) listen() linux.Errno {
	switch {
	case u.kind == SOCK_DGRAM:
		return linux.EOPNOTSUPP
	case u.name == "" || u.other != nil:
		return linux.EINVAL
	}
	u.credentials = u.stack.caller
	return 0
}

func (u *unix) connect(a Address) linux.Errno {
	if a.Family != AF_UNIX || a.Path == "" {
		return linux.EINVAL
	}
	l, err := u.stack.findUnix(a.Path, u.kind)
	switch {
	case err != 0:
		return err
	case u.kind == SOCK_DGRAM:
		return u.choosePeer(l)
	case !l.listening || l.shutRead:
		return linux.ECONNREFUSED
	case len(l.waiting) > l.backlog:
		return linux.EAGAIN
	case u.other != nil:
		return linux.EISCONN
	case u.listening:
		return linux.EINVAL
	}
	u.join().name = l.name
	u.credentials = l.credentials
	l.waiting = append(l.waiting, &u.other.Socket)
	l.notify()
	return 0
}

func (u *unix) shutdown(read, write bool) linux.Errno {
	if u.shut(read, write); u.other != nil && u.kind != SOCK_DGRAM {
		u.other.shut(write, read)
		u.other.notify()
	}
	return 0
}

// A write to a stream below smallestWrite bytes takes that much of the buffer besides its data. So a peer that does not read stops
// the sender after 278 writes of 100 bytes, as on Linux.
const smallestWrite = 668

// room returns how many more bytes u takes from a sender. As on Linux, the sender's buffer sets the limit.
func (u *unix) room(from *unix) int {
	return max(0, from.number(optionSendBuffer)-u.received.size()-len(u.messages)*datagramCost-len(u.small)*smallestWrite)
}

func (u *unix) takes(from *unix) bool { return u.room(from) > 0 }

// invites is POLLOUT for a sender. As on Linux, three quarters of a stream's buffer must be free. A message needs only some room.
func (u *unix) invites(from *unix) bool {
	if u.kind != SOCK_STREAM {
		return u.takes(from)
	}
	return u.room(from) >= from.number(optionSendBuffer)/4*3
}

func (u *unix) unread() bool { return u.received.size() > 0 || len(u.messages) > 0 }

func (u *unix) send(p []byte, to Address) (int, linux.Errno) {
	switch {
	case u.kind != SOCK_STREAM:
		return u.sendMessage(p, to)
	case to.Family != AF_UNSPEC && u.other != nil:
		return 0, linux.EISCONN
	case to.Family != AF_UNSPEC:
		return 0, linux.EOPNOTSUPP
	case u.other == nil:
		return 0, linux.ENOTCONN
	case u.shutWrite || len(p) > 0 && u.other.shutRead:
		return 0, linux.EPIPE
	case len(p) == 0:
		return 0, 0
	case !u.other.takes(u):
		return 0, linux.EAGAIN
	}
	n := min(len(p), u.other.room(u))
	if len(p) < smallestWrite {
		n = len(p)
		u.other.small = append(u.other.small, u.other.taken+u.other.received.size()+n)
	}
	u.other.received.push(p[:n])
	u.other.notify()
	return n, 0
}

func (u *unix) receiveBytes(p []byte, peek bool) (n int, from Address, _ bool, err linux.Errno) {
	switch {
	case u.kind != SOCK_STREAM:
		return u.receiveMessage(p, peek)
	case u.other == nil:
		err = linux.EINVAL
	case u.received.size() > 0:
		wasWritable := u.invites(u.other)
		n = u.received.read(p, peek)
		for !peek && len(u.small) > 0 && u.small[0] <= u.taken+n {
			u.small = u.small[1:]
		}
		if !wasWritable && u.invites(u.other) {
			u.other.notify()
		}
		from = senderAt(u.other.name)
	case u.err != 0 || u.shutRead:
		err = u.takeError(0)
	default:
		err = linux.EAGAIN
	}
	return n, from, false, err
}

func (u *unix) ready() (read, write bool) {
	switch {
	case u.listening:
		return len(u.waiting) > 0, false
	case u.kind == SOCK_DGRAM:
		return len(u.messages) > 0 || u.err != 0, u.other == nil || u.err != 0 || u.shutWrite || u.other.shutRead || u.other.takes(u)
	case u.other == nil:
		return true, true
	}
	return u.unread() || u.shutRead, u.shutWrite || u.other.shutRead || u.other.invites(u)
}

func (u *unix) addresses() (local, peer Address, connected bool) {
	if u.other != nil {
		peer = Address{Family: AF_UNIX, Path: u.other.name}
	}
	return Address{Family: AF_UNIX, Path: u.name}, peer, u.other != nil
}

func (u *unix) close() {
	u.stack.named = without(u.stack.named, u)
	for _, k := range u.waiting {
		child := k.protocol.(*unix)
		child.other.err = linux.ECONNRESET
		child.close()
	}
	if u.unread() && u.kind != SOCK_DGRAM {
		u.other.err = linux.ECONNRESET
	}
	u.closed, u.waiting = true, nil
	u.shutdown(true, true)
	u.dropUnread()
}

// senderAt returns the address that a receiver gets for a name.
func senderAt(name string) Address {
	if name == "" {
		return Address{}
	}
	return Address{Family: AF_UNIX, Path: name}
}
