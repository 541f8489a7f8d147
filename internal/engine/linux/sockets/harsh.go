package sockets

// This file has what makes a program wait for a write, or get a part of a message. Linux promises neither room nor whole writes.

import (
	"time"

	"raftsim/sim"
)

// SmallestSendBuffer is the least that Linux gives a socket, in bytes.
const SmallestSendBuffer = 4608

// fullSegment is the data of a segment on Ethernet, in bytes. After two of them, Linux does not delay its acknowledgement.
const fullSegment = 1448

// Write is a write to another machine.
type Write struct {
	Subject sim.Subject // its link and its connection, as in the names of packets
	Bytes   int         // at least 2
}

// Split says that TCP sends only the first bytes of a write, and all later data after a pause. The zero value splits nothing.
type Split struct {
	Bytes int
	Pause time.Duration
}

// Shortfall is a call that has moved fewer bytes than the program asked for.
type Shortfall struct {
	Peer  sim.ProcID
	Port  uint16 // that was dialled
	Moved int    // bytes
	// Only a write has the bytes that it has asked for, and the size of its buffer.
	Asked, Buffer int
}

// ShortfallListener learns of the calls that a Split or Config.SendBuffer has cut short. It must not change the run.
type ShortfallListener interface {
	BlockedWrite(Shortfall)
	ShortRead(Shortfall)
}

// harshness is a part of a connection.
type harshness struct {
	grows     bool     // the send buffer began with Config.SendBuffer
	isBlocked bool     // that buffer has not taken all of the last write
	splitAt   uint64   // the position from which the data waits, or 0
	restAt    sim.Time // until then
	hasPart   bool     // the data that has arrived ends within a write
}

// sizeSendBuffer is called when a connection begins.
func (t *tcp) sizeSendBuffer() {
	size := t.stack.config.SendBuffer
	if t.grows = size > 0 && !t.stack.is(t.machine) && !t.on(optionOwnSendBuffer); t.grows {
		t.options[optionSendBuffer] = int32(size)
	}
}

// growSendBuffer is called when the peer confirms data of a full buffer. So a small buffer blocks writes to a peer that is
// cut off, but does not slow down a large transfer.
func (t *tcp) growSendBuffer() {
	if t.grows && !t.on(optionOwnSendBuffer) {
		t.options[optionSendBuffer] = min(2*t.options[optionSendBuffer], tcpSendBuffer)
	}
}

// ackThreshold returns the bytes from which an acknowledgement does not wait.
func (t *tcp) ackThreshold() uint64 {
	quarter := uint64(t.number(optionReceiveBuffer) / 4)
	if t.stack.config.QuickAcks {
		return min(quarter, 2*fullSegment)
	}
	return quarter
}

// end returns the position after the last written byte.
func (t *tcp) end() uint64 { return t.confirmed + uint64(t.unconfirmed.size()) }

// split is called for a write of n bytes, before they are in the send buffer. At most one write of a connection waits.
func (t *tcp) split(n int) {
	s := t.stack
	if s.config.Split == nil || n < 2 || s.is(t.machine) {
		return
	}
	p := t.segment(packetData)
	split := s.config.Split(Write{Subject: sim.Subject{A: s.config.Proc, B: t.machine, Epoch: p.label().Epoch}, Bytes: n}, t.splitAt != 0)
	if split.Bytes > 0 {
		t.splitAt, t.restAt = t.end()+uint64(min(split.Bytes, n-1)), s.now().Add(max(split.Pause, 1))
	}
}

// endsWithinWrite reports whether the rest of a write does not follow at once after a position.
func (t *tcp) endsWithinWrite(position uint64) bool {
	return position == t.splitAt || t.isBlocked && position == t.end()
}

// noteWrite is called when the send buffer takes some bytes of a write, or none.
func (t *tcp) noteWrite(asked, taken int) {
	wasBlocked := t.isBlocked
	t.isBlocked = t.grows && taken < asked
	if l := t.stack.config.Shortfalls; l != nil && t.isBlocked && !wasBlocked {
		l.BlockedWrite(Shortfall{Peer: t.machine, Port: t.dialledPort(), Asked: asked, Moved: taken, Buffer: t.number(optionSendBuffer)})
	}
}

// noteRead is called after a read that has got data. An engine may ask only for the bytes that Peek has shown it.
func (t *tcp) noteRead(got int) {
	if l := t.stack.config.Shortfalls; l != nil && t.hasPart && t.received.size() == 0 {
		l.ShortRead(Shortfall{Peer: t.machine, Port: t.dialledPort(), Moved: got})
	}
}

func (t *tcp) dialledPort() uint16 {
	if t.dialled {
		return t.peer.Port()
	}
	return t.local.Port()
}
