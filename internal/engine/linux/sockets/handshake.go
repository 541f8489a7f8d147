package sockets

import (
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/sim"
)

// This file has the beginning and the end of a TCP connection.

// receiveSegment gives a segment to its connection, or answers it with a reset.
func (s *Stack) receiveSegment(p *packet) {
	t := s.connections[endpoints{p.to, p.from}]
	switch {
	case p.kind == packetConnect:
		s.receiveConnect(t, p)
	case t != nil && t.dial == p.dial && t.dialled == (p.flags&flagDialler == 0) && (t.answer == p.answer || t.state == stateDialling):
		t.handle(p)
	case p.kind != packetReset:
		s.refuse(p, packetReset)
	}
}

// receiveConnect takes a SYN. old is the connection that has its addresses, or nil.
func (s *Stack) receiveConnect(old *tcp, p *packet) {
	switch {
	case old == nil:
	case old.dialled && old.state != stateTimeWait:
		s.refuse(p, packetReset)
		return
	case old.dialled || p.dial > old.dial: // the peer has forgotten the old connection
		old.finish(linux.ECONNRESET)
	default:
		if p.dial == old.dial && old.state == stateAnswering {
			old.signal(packetAccept)
		}
		return
	}
	k := s.tcpPorts.receiver(p)
	if k == nil {
		s.refuse(p, packetReset)
		return
	}
	listener := k.protocol.(*tcp)
	if listener.full() { // the peer will try again
		return
	}
	t := s.newTCP(listener.family)
	t.options, t.peer, t.call, t.listener, t.limit = listener.options, p.from, callConnected, listener, uint64(p.window)
	t.shutRead, t.shutWrite, t.ending = listener.shutRead, listener.shutWrite, listener.shutWrite // of a shutdown before Listen
	s.tcpPorts.add(&t.Socket, p.to)
	s.answers++
	t.begin(stateAnswering, p.dial, s.answers)
}

// full reports whether a listener has no room for another connection.
func (t *tcp) full() bool { return len(t.waiting) > t.backlog }

// begin enters a connection into the tables, and sends its SYN or SYN-ACK.
func (t *tcp) begin(first state, dial, answer uint32) {
	s := t.stack
	t.state, t.dialled, t.dial, t.answer, t.machine = first, first == stateDialling, dial, answer, s.locate(t.peer.Addr())
	s.connections[endpoints{t.local, t.peer}] = t
	s.active = append(s.active, t)
	t.sizeSendBuffer()
	t.startTimer(firstTimeout)
	t.greet()
}

func (t *tcp) greet() {
	if t.dialled {
		t.signal(packetConnect)
	} else {
		t.signal(packetAccept)
	}
}

// handle takes a segment of this connection.
func (t *tcp) handle(p *packet) {
	t.touch()
	switch {
	case p.kind == packetReset:
		t.finish(t.resetError())
		return
	case t.state == stateTimeWait:
		if p.kind != packetAck {
			t.signal(packetAck)
		}
		return
	case t.state == stateDialling:
		t.answer = p.answer
		t.establish()
		t.notify()
	case t.state == stateAnswering && !t.enqueue():
		return
	}
	t.heardAt, t.probes = t.stack.now(), 0
	t.confirm(p)
	switch p.kind {
	case packetAccept, packetProbe:
		t.signal(packetAck)
	case packetData, packetClose, packetResent:
		t.take(p)
	}
	if t.state == stateOpen && t.ended && t.endConfirmed() {
		t.conclude()
	}
}

// resetError returns what a reset means to the program.
func (t *tcp) resetError() linux.Errno {
	switch {
	case t.state == stateDialling:
		return linux.ECONNREFUSED
	case t.ended && !t.ending:
		return linux.EPIPE
	}
	return linux.ECONNRESET
}

// enqueue ends the handshake at the listener, and reports whether that has taken the connection.
func (t *tcp) enqueue() bool {
	l := t.listener
	if l.full() {
		return false
	}
	t.establish()
	t.listener, l.waiting = nil, append(l.waiting, &t.Socket)
	l.notify()
	return true
}

func (t *tcp) establish() {
	if t.retries == 0 {
		t.measure(t.stack.now().Sub(t.since))
	}
	t.state, t.retryAt, t.retries = stateOpen, 0, 0
}

// conclude ends a connection whose streams have both ended. The end that has closed first stays in TIME-WAIT,
// where it keeps its port and confirms the peer's FIN again. As on Linux, that is no longer the program's socket.
func (t *tcp) conclude() {
	t.finish(0)
	if !t.endedFirst {
		return
	}
	s := t.stack
	rest := s.newTCP(t.family)
	rest.options, rest.peer, rest.orphan = t.options, t.peer, true
	rest.connection = connection{state: stateTimeWait, machine: t.machine, dialled: t.dialled, dial: t.dial, answer: t.answer}
	rest.confirmed, rest.next, rest.arrived, rest.heardAt = t.confirmed, t.next, t.arrived, s.now()
	s.tcpPorts.add(&rest.Socket, t.local)
	s.connections[endpoints{t.local, t.peer}] = rest
	s.lingering = append(s.lingering, rest)
}

// expire forgets the connections whose TIME-WAIT is over.
func (s *Stack) expire() {
	over := 0
	isTooMany := func() bool { return s.MostTimeWaits > 0 && len(s.lingering)-over > s.MostTimeWaits }
	for isTooMany() || over < len(s.lingering) && s.lingering[over].heardAt.Add(finTimeout) <= s.now() {
		s.lingering[over].finish(0)
		over++
	}
	if over > 0 {
		s.lingering = slices.Delete(s.lingering, 0, over)
	}
}

// Reset resets the open connections with other machines that chosen accepts, oldest first, as a firewall does. Both ends
// lose what they have not received.
func (s *Stack) Reset(chosen func(peer sim.ProcID) bool) {
	for _, t := range slices.Clone(s.active) {
		if t.state == stateOpen && !s.owns(t.peer.Addr()) && chosen(t.machine) {
			t.abort(linux.ECONNRESET)
		}
	}
	s.settle()
}

// abort resets the connection.
func (t *tcp) abort(err linux.Errno) {
	if t.state != stateClosed {
		t.signal(packetReset)
		t.finish(err)
	}
}

// finish takes the connection out of the tables, and leaves err for the program. The program can still read what
// has arrived. The socket keeps its port only if the program has chosen it.
func (t *tcp) finish(err linux.Errno) {
	s := t.stack
	if t.orphan || !t.keepsPort && (t.state != stateClosed || t.listening) {
		s.tcpPorts.release(&t.Socket)
	}
	if t.state == stateClosed {
		return
	}
	delete(s.connections, endpoints{t.local, t.peer})
	s.active = without(s.active, t)
	t.state, t.err, t.unconfirmed, t.early = stateClosed, err, queue{}, nil
	t.shut(true, true)
	t.notify()
}
