package sockets

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/sim"
)

// largestSegment is the most data in one packet. Linux hands as much to a network card at once.
const largestSegment = 64 << 10

// sender is the half of a connection that sends. Its numbers are positions in the stream, see packet.
type sender struct {
	unconfirmed queue  // the bytes from confirmed on, sent or not
	confirmed   uint64 // all below has arrived
	next        uint64 // all below was sent
	limit       uint64 // the peer takes all below
	ending      bool   // the stream ends after unconfirmed
	endSent     bool
	// After a loss: all below suspect was under way then, and the last retransmission ended at resent.
	suspect, resent uint64
	uncorked        uint64 // TCP_CORK holds back nothing below
}

// receiver is the half of a connection that receives.
type receiver struct {
	arrived    uint64   // all below has arrived
	told       uint64   // the peer was told that all below has arrived
	offered    uint64   // the peer was told that it may send all below
	early      []packet // segments after a gap, in order
	ended      bool     // the peer's stream has ended
	endedFirst bool     // this end's stream had ended before
	dataAt     sim.Time // when data last arrived
	answers    bool     // the program answers quickly, so an acknowledgement can wait for its data
}

// room returns how many bytes the program may write.
func (t *tcp) room() int {
	if most := t.number(optionUnsentLimit); most > 0 {
		return min(t.freeBuffer(), max(0, most+int(int64(t.limit-t.end()))))
	}
	return t.freeBuffer()
}

func (t *tcp) freeBuffer() int { return max(0, t.number(optionSendBuffer)-t.unconfirmed.size()) }

// isWritable is POLLOUT. As on Linux, a third of the buffer must be free, so a small write after a poll does not wait.
func (t *tcp) isWritable() bool {
	return t.freeBuffer() >= t.unconfirmed.size()/2 && !t.hasMuchUnsent()
}

// hasMuchUnsent reports whether the unsent bytes have reached TCP_NOTSENT_LOWAT.
func (t *tcp) hasMuchUnsent() bool {
	most := t.number(optionUnsentLimit)
	return most > 0 && t.end() >= t.next+uint64(most)
}

func (t *tcp) endConfirmed() bool { return t.endSent && t.confirmed == t.next }

// underWay reports whether something was sent and is not confirmed.
func (t *tcp) underWay() bool { return t.confirmed < t.next }

// signal sends a segment without data.
func (t *tcp) signal(kind uint8) { t.transmit(kind, t.next, nil, false) }

// segment returns a packet with only the addresses of the connection.
func (t *tcp) segment(kind uint8) packet {
	p := packet{kind: kind, from: t.local, to: t.peer, dial: t.dial, answer: t.answer}
	if t.dialled {
		p.flags = flagDialler
	}
	return p
}

// transmit sends a segment, with the newest acknowledgement and window.
func (t *tcp) transmit(kind uint8, position uint64, data []byte, end bool) {
	t.told, t.offered, t.ackAt = t.arrived, max(t.offered, t.arrived+t.space()), 0
	p := t.segment(kind)
	p.position, p.data = position, data
	p.confirmed, p.window = t.arrived, uint32(t.offered-t.arrived)
	if len(data) > 0 && t.endsWithinWrite(position+uint64(len(data))) {
		p.flags |= flagPart
	}
	if end {
		p.flags |= flagEnd
	}
	if len(t.early) > 0 {
		p.flags |= flagGap
	}
	t.stack.transmit(t.machine, &p)
}

// push sends what was never sent, as far as the peer's window allows.
func (t *tcp) push() {
	t.touch()
	for !t.endSent && (t.splitAt == 0 || t.next < t.splitAt) {
		unsent := t.unconfirmed.bytes()[t.next-t.confirmed:]
		unsent = unsent[:len(unsent)-t.corked()]
		n := min(len(unsent), largestSegment, int(t.limit-t.next))
		if t.splitAt != 0 {
			n = min(n, int(t.splitAt-t.next))
		}
		end := t.ending && n == len(unsent)
		if n == 0 && !end {
			if len(unsent) > 0 && t.retryAt == 0 { // the timer sends probes
				t.startTimer(t.timeout())
			}
			return
		}
		if !t.underWay() {
			t.startTimer(t.timeout())
		}
		kind, position, hadMuch := packetData, t.next, t.hasMuchUnsent()
		if t.next += uint64(n); end {
			kind, t.endSent = packetClose, true
			t.next++
		}
		if t.timed == 0 {
			t.timed, t.timedAt = t.next, t.stack.now()
		}
		t.transmit(kind, position, unsent[:n], end)
		if hadMuch && t.isWritable() {
			t.notify()
		}
	}
}

// corked returns how many bytes TCP_CORK holds back, because they do not fill a segment. It starts the timer that lets them go.
func (t *tcp) corked() int {
	if !t.on(optionCork) || t.ending || t.freeBuffer() == 0 {
		return 0
	}
	held := min((t.end()-t.next)%fullSegment, t.end()-t.uncorked)
	if held > 0 && t.uncorkAt == 0 {
		t.uncorkAt = t.stack.now().Add(longestCork)
	}
	return int(held)
}

func (t *tcp) uncork() {
	if t.uncorkAt != 0 {
		t.uncorked, t.uncorkAt = t.end(), 0
		t.push()
	}
}

// resend sends the oldest bytes again. One segment carries the data of many small ones.
func (t *tcp) resend() {
	sent := int(t.next - t.confirmed)
	if t.endSent {
		sent--
	}
	n := min(sent, largestSegment)
	end := t.endSent && n == sent
	if t.resent = t.confirmed + uint64(n); end {
		t.resent++
	}
	t.timed = 0 // Karn's rule: the acknowledgement could be for either copy
	t.transmit(packetResent, t.confirmed, t.unconfirmed.bytes()[:n], end)
}

// confirm takes the acknowledgement and the window of a segment.
func (t *tcp) confirm(p *packet) {
	t.limit = max(t.limit, p.confirmed+uint64(p.window))
	if p.confirmed > t.confirmed {
		wasWritable := t.isWritable()
		if t.freeBuffer() == 0 {
			t.growSendBuffer()
		}
		t.unconfirmed.drop(min(int(p.confirmed-t.confirmed), t.unconfirmed.size()))
		t.confirmed, t.retryAt, t.retries = p.confirmed, 0, 0
		if t.timed != 0 && t.confirmed >= t.timed {
			t.timed = 0
			t.measure(t.stack.now().Sub(t.timedAt))
		}
		if t.underWay() {
			t.startTimer(t.timeout())
		}
		if !wasWritable && t.isWritable() || t.orphan {
			t.notify()
		}
	}
	if p.confirmed == t.confirmed && t.underWay() && t.confirmed >= t.resent && (p.flags&flagGap != 0 || t.confirmed < t.suspect) {
		t.resend()
	}
	t.push()
}

// space returns how many more bytes the receive buffer takes.
func (t *tcp) space() uint64 { return uint64(max(0, t.number(optionReceiveBuffer)-t.received.size())) }

// reopen tells the peer that the program has made room, if the peer knows of little.
func (t *tcp) reopen() {
	half := uint64(t.number(optionReceiveBuffer) / 2)
	if known := t.offered - t.arrived; !t.ended && known < half && t.space() >= known+half/2 {
		t.signal(packetAck)
	}
}

// take takes the data and the end of a segment.
func (t *tcp) take(p *packet) {
	if t.shutRead && t.ending && len(p.data) > 0 && p.position+uint64(len(p.data)) > t.arrived { // nobody will read it
		t.abort(linux.ECONNRESET)
		return
	}
	before, gap := t.arrived, len(t.early) > 0
	if p.position > t.arrived {
		t.keep(p)
	} else {
		t.deliver(p)
		taken := 0
		for ; taken < len(t.early) && t.early[taken].position <= t.arrived; taken++ {
			t.deliver(&t.early[taken])
		}
		t.early = slices.Delete(t.early, 0, taken)
	}
	if t.arrived == before {
		t.signal(packetAck)
		return
	}
	// A delayed acknowledgement saves an event only if data or more acknowledgements join it.
	now := t.stack.now()
	joined := t.answers || before > 0 && now < t.dataAt.Add(ackDelay)
	much := t.arrived-t.told >= t.ackThreshold()
	if t.dataAt = now; !joined || much || gap || t.ended || t.stack.is(t.machine) {
		t.signal(packetAck)
	} else if t.ackAt == 0 {
		t.ackAt = now.Add(ackDelay)
	}
	t.notify()
}

// deliver gives the program what is new in a segment that leaves no gap.
func (t *tcp) deliver(p *packet) {
	known := t.arrived - p.position
	if t.ended || known > uint64(len(p.data)) {
		return
	}
	t.received.push(p.data[known:])
	t.arrived, t.hasPart = p.position+uint64(len(p.data)), p.flags&flagPart != 0
	if p.flags&flagEnd != 0 {
		t.arrived++
		t.ended, t.endedFirst, t.shutRead = true, t.ending, true
	}
}

// keep keeps a segment that has arrived after a gap.
func (t *tcp) keep(p *packet) {
	i, found := slices.BinarySearchFunc(t.early, p.position, func(e packet, position uint64) int { return cmp.Compare(e.position, position) })
	if !found {
		t.early = slices.Insert(t.early, i, packet{flags: p.flags, position: p.position, data: slices.Clone(p.data)})
	}
}
