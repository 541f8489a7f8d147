package sockets

import (
	"net/netip"
	"slices"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/sim"
)

// tcp is a TCP socket. This file has the calls of the program.
type tcp struct {
	Socket
	connection
	call    callState
	orphan  bool // the program has closed the socket
	touched bool // it is in Stack.touched
}

// connection is what a socket forgets when it is disconnected.
type connection struct {
	state        state
	machine      sim.ProcID // of the peer
	dialled      bool
	dial, answer uint32 // see packet
	listener     *tcp   // with stateAnswering
	sender
	receiver
	timers
	harshness
}

// state is the state of a connection. stateOpen stands for all states of RFC 9293 from ESTABLISHED to LAST-ACK.
// The ends of the two streams tell them apart.
type state uint8

const (
	stateClosed state = iota // also of a listener
	stateDialling
	stateAnswering
	stateOpen
	stateTimeWait
)

// callState is what the program has been told about the connection. It lags behind state.
type callState uint8

const (
	callNone callState = iota
	callInProgress
	callConnected
	callGivenUp // the program has shut the socket down after a dial failed
)

func (s *Stack) newTCP(family int) *tcp {
	t := new(tcp)
	t.Socket = s.newSocket(t, family, SOCK_STREAM)
	return t
}

func (t *tcp) bind(a Address) linux.Errno {
	t.stack.expire()
	return t.stack.tcpPorts.bind(&t.Socket, a)
}

func (t *tcp) listen() linux.Errno {
	if t.call != callNone {
		return linux.EINVAL
	}
	t.stack.expire()
	if ps := &t.stack.tcpPorts; !t.listening && (!ps.ensure(&t.Socket) || ps.taken(&t.Socket, t.local)) {
		return linux.EADDRINUSE
	}
	return 0
}

func (t *tcp) connect(a Address) linux.Errno {
	switch {
	case t.call == callConnected || t.listening:
		return linux.EISCONN
	case t.call == callGivenUp:
		return linux.EINVAL
	case t.call == callNone:
		return t.startDial(a)
	case t.state == stateDialling:
		return linux.EALREADY
	case t.state == stateClosed:
		err := t.takeError(linux.ECONNABORTED)
		t.disconnect()
		return err
	}
	t.call = callConnected
	return 0
}

func (t *tcp) startDial(a Address) linux.Errno {
	s := t.stack
	source, to, err := t.route(t.local.Addr(), a)
	if err != 0 {
		s.noteOutside(to.Addr())
		return err
	}
	s.expire()
	if !t.bound && !s.tcpPorts.takeNext(&t.Socket, t.local.Addr()) {
		return linux.EADDRNOTAVAIL
	}
	local := netip.AddrPortFrom(source, t.local.Port())
	if old := s.connections[endpoints{local, to}]; old != nil {
		if old.state != stateTimeWait {
			return linux.EADDRNOTAVAIL
		}
		old.finish(0)
	}
	t.local, t.peer, t.call, t.err = local, to, callInProgress, 0
	t.begin(stateDialling, s.nextDial(to), 0)
	s.settle()
	return linux.EINPROGRESS
}

// disconnect makes the socket as it was before Connect or Listen.
func (t *tcp) disconnect() {
	if t.listening {
		for _, child := range t.waiting {
			child.protocol.(*tcp).abort(0)
		}
		t.waiting = nil
		for _, child := range slices.Clone(t.stack.active) {
			if child.listener == t {
				child.finish(0)
			}
		}
	}
	t.finish(0)
	t.connection, t.received, t.call = connection{}, queue{}, callNone
	t.listening, t.shutRead, t.shutWrite = false, false, false
	if t.peer = (netip.AddrPort{}); !t.keepsAddress {
		t.forgetAddress()
	}
}

func (t *tcp) shutdown(read, write bool) linux.Errno {
	defer t.stack.settle()
	switch {
	case t.listening:
		if read {
			t.disconnect()
		}
	case t.state == stateDialling:
		t.disconnect()
		t.err = linux.ECONNRESET
	case t.state == stateClosed:
		if t.call == callInProgress {
			t.call = callGivenUp
		}
		t.shut(read, write)
		return linux.ENOTCONN
	default:
		t.call = callConnected
		if t.shut(read, write); write {
			t.ending = true
			t.push()
		}
	}
	return 0
}

func (t *tcp) send(p []byte, _ Address) (int, linux.Errno) {
	switch {
	case t.err != 0 || t.state == stateClosed:
		return 0, t.takeError(linux.EPIPE)
	case t.state == stateDialling:
		return 0, linux.EAGAIN
	case t.shutWrite:
		return 0, linux.EPIPE
	case len(p) == 0:
		return 0, 0
	case t.room() == 0:
		t.noteWrite(len(p), 0)
		return 0, linux.EAGAIN
	}
	n := min(len(p), t.room())
	t.noteWrite(len(p), n)
	t.split(n)
	t.unconfirmed.push(p[:n])
	if t.arrived > 0 && t.stack.now() < t.dataAt.Add(ackDelay) {
		t.answers = true
	}
	t.push()
	t.stack.wrote(t.machine, n)
	return n, 0
}

func (t *tcp) receive(p []byte, peek bool) (n int, _ Address, _ bool, err linux.Errno) {
	switch {
	case t.listening:
		err = linux.ENOTCONN
	case t.received.size() > 0:
		n = t.received.read(p, peek)
		t.noteRead(n)
		if t.state == stateOpen {
			t.reopen()
			t.stack.settle()
		}
	case t.ended:
	case t.err != 0 || t.shutRead:
		err = t.takeError(0)
	case t.state == stateClosed:
		err = linux.ENOTCONN
	default:
		err = linux.EAGAIN
	}
	return n, Address{}, false, err
}

func (t *tcp) ready() (read, write bool) {
	switch {
	case t.listening:
		return len(t.waiting) > 0, false
	case t.state == stateClosed, t.shutRead && t.shutWrite: // POLLHUP
		return true, true
	}
	return t.received.size() > 0 || t.shutRead, t.state == stateOpen && (t.shutWrite || t.isWritable())
}

func (t *tcp) addresses() (local, peer Address, connected bool) {
	return t.address(t.local), t.address(t.peer), t.state == stateOpen
}

// Linger returns how long close may wait for the peer, by SO_LINGER.
func (k *Socket) Linger() time.Duration {
	if !k.on(optionLinger) {
		return 0
	}
	return k.seconds(optionLingerSeconds) // Linux takes a negative time for no limit
}

// IsLingering reports whether a closed socket has SO_LINGER, and the peer has not yet confirmed all that it has sent.
func (k *Socket) IsLingering() bool {
	t, isTCP := k.protocol.(*tcp)
	if !isTCP || !t.orphan || k.Linger() == 0 {
		return false
	}
	return t.state == stateOpen && !t.endConfirmed()
}

func (t *tcp) close() {
	t.orphan = true
	switch {
	case t.state != stateOpen:
		t.disconnect()
	case t.received.size() > 0, t.on(optionLinger) && !t.on(optionLingerSeconds):
		t.abort(0)
	default:
		if s := t.stack; s.config.Closes != nil && !t.ending {
			s.config.Closes(s.locate(t.peer.Addr()), s.IsOwnerEnding)
		}
		t.shut(true, true)
		t.ending, t.heardAt = true, t.stack.now()
		t.push()
	}
	t.stack.settle()
}
