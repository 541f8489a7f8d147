package sockets

import (
	"slices"

	"raftsim/internal/engine/linux"
)

// This file has the Unix sockets that keep the bounds of messages: SOCK_DGRAM and SOCK_SEQPACKET.

// messageOverhead is how much the longest message is shorter than the sender's buffer.
const messageOverhead = 32

type message struct {
	size int
	from *unix
}

// hears reports whether u accepts datagrams of a sender.
func (u *unix) hears(from *unix) bool { return u.other == nil || u.other == from }

// choosePeer connects a datagram socket. A socket that had another peer drops what it has not read.
func (u *unix) choosePeer(peer *unix) linux.Errno {
	if peer != nil && !peer.hears(u) {
		return linux.EPERM
	}
	old := u.other
	if u.other = peer; old != nil && old != peer && u.unread() {
		if u.dropUnread(); old.other == u {
			old.err = linux.ECONNRESET
			old.notify()
		}
	}
	return 0
}

func (u *unix) sendMessage(p []byte, to Address) (int, linux.Errno) {
	receiver := u.other
	named := u.kind == SOCK_DGRAM && to.Family != AF_UNSPEC
	switch {
	case named && (to.Family != AF_UNIX || to.Path == ""):
		return 0, linux.EINVAL
	case len(p) > u.number(optionSendBuffer)-messageOverhead:
		return 0, linux.EMSGSIZE
	case u.kind == SOCK_SEQPACKET && receiver == nil:
		return 0, linux.ENOTCONN
	case u.err != 0 || u.shutWrite:
		return 0, u.takeError(linux.EPIPE)
	case named:
		var err linux.Errno
		if receiver, err = u.stack.findUnix(to.Path, u.kind); err != 0 {
			return 0, err
		}
	case receiver == nil:
		return 0, linux.ENOTCONN
	}
	switch {
	case receiver.closed && u.kind == SOCK_DGRAM:
		u.choosePeer(nil)
		return 0, linux.ECONNREFUSED
	case !receiver.hears(u):
		return 0, linux.EPERM
	case receiver.shutRead:
		return 0, linux.EPIPE
	case !receiver.takes(u):
		receiver.block(u)
		return 0, linux.EAGAIN
	}
	receiver.received.push(p)
	if receiver.messages = append(receiver.messages, message{size: len(p), from: u}); !receiver.takes(u) {
		receiver.block(u)
	}
	receiver.notify()
	return len(p), 0
}

func (u *unix) receiveMessage(p []byte, peek bool) (n int, from Address, cut bool, err linux.Errno) {
	switch {
	case u.kind == SOCK_SEQPACKET && u.other == nil:
		return 0, from, false, linux.ENOTCONN
	case u.err == 0 && len(u.messages) == 0 && u.kind == SOCK_SEQPACKET && u.shutRead:
		return 0, from, false, 0
	case u.err != 0 || len(u.messages) == 0:
		return 0, from, false, u.takeError(linux.EAGAIN)
	}
	first := u.messages[0]
	n = copy(p, u.received.bytes()[:first.size])
	if !peek {
		u.received.drop(first.size)
		u.messages = slices.Delete(u.messages, 0, 1)
		u.unblock()
	}
	return n, senderAt(first.from.name), n < first.size, 0
}

func (u *unix) dropUnread() {
	u.received, u.messages, u.small = queue{}, nil, nil
	u.dropEnclosures()
	u.unblock()
}

// block notes a sender that must hear when u has room again.
func (u *unix) block(from *unix) {
	if !slices.Contains(u.blocked, from) {
		u.blocked = append(u.blocked, from)
	}
}

func (u *unix) unblock() {
	for _, from := range u.blocked {
		from.notify()
	}
	u.blocked = u.blocked[:0]
}
