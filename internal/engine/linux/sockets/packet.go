package sockets

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"time"

	"raftsim/network"
	"raftsim/sim"
)

// These are the kinds of packets. Their numbers are part of every draw.
const (
	packetConnect uint8 = iota
	packetAccept
	packetData
	packetAck
	packetClose
	packetReset
	packetResent
	packetProbe // asks for an acknowledgement: keep-alive, or the peer's window is closed
	packetDatagram
	packetUnreachable // no socket has the port to which a datagram went
)

// HasData reports whether a label is that of a TCP segment with data, or of its retransmission.
func HasData(l network.Label) bool { return l.Kind == packetData || l.Kind == packetResent }

// kinds returns the names of the kinds of packets.
func kinds() []string {
	return []string{"connect", "accept", "data", "ack", "close", "reset", "resent", "probe", "datagram", "unreachable"}
}

// packet is a TCP segment, a UDP datagram, or the answer to a datagram. Positions in a stream count its
// bytes from 0. The end of the stream takes one position.
type packet struct {
	kind     uint8
	flags    uint8
	from, to netip.AddrPort
	// dial and answer tell a connection from others with the same addresses, as the initial sequence numbers
	// of TCP do. The machine that dials chooses dial, and the other one answer. Neither uses a number twice.
	dial, answer uint32
	position     uint64 // of the first byte of data
	confirmed    uint64 // all positions below have arrived at the sender
	window       uint32 // how many bytes after confirmed the sender takes; of a datagram: its marks
	data         []byte
}

const (
	flagDialler = 1 << iota // the sender has dialled
	flagEnd                 // the stream ends after data
	flagGap                 // the sender has bytes beyond confirmed, as a selective acknowledgement says
	flagPart                // data ends within a write, for ShortfallListener
)

const (
	endpointSize = 6
	headerSize   = 2 + 2*endpointSize + 4 + 4 + 8 + 8 + 4
)

// appendEndpoint writes the last four bytes of an address. So ::1, the only IPv6 address, is 0.0.0.1, which no machine has.
func appendEndpoint(dst []byte, a netip.AddrPort) []byte {
	ip := a.Addr().As16()
	return binary.LittleEndian.AppendUint16(append(dst, ip[12:]...), a.Port())
}

func decodeEndpoint(b []byte) netip.AddrPort {
	ip := netip.AddrFrom4([4]byte(b))
	if binary.BigEndian.Uint32(b) == 1 {
		ip = netip.IPv6Loopback()
	}
	return netip.AddrPortFrom(ip, binary.LittleEndian.Uint16(b[4:]))
}

func (p *packet) append(dst []byte) []byte {
	le := binary.LittleEndian
	dst = appendEndpoint(appendEndpoint(append(dst, p.kind, p.flags), p.from), p.to)
	dst = le.AppendUint32(le.AppendUint32(dst, p.dial), p.answer)
	dst = le.AppendUint64(le.AppendUint64(dst, p.position), p.confirmed)
	return append(le.AppendUint32(dst, p.window), p.data...)
}

// decodePacket reads a packet. Its data is part of b.
func decodePacket(b []byte) packet {
	le := binary.LittleEndian
	return packet{
		kind: b[0], flags: b[1], from: decodeEndpoint(b[2:]), to: decodeEndpoint(b[8:]), dial: le.Uint32(b[14:]), answer: le.Uint32(b[18:]),
		position: le.Uint64(b[22:]), confirmed: le.Uint64(b[30:]), window: le.Uint32(b[38:]), data: b[headerSize:],
	}
}

// reply returns an empty packet that goes the other way.
func (p *packet) reply(kind uint8) packet {
	return packet{kind: kind, flags: ^p.flags & flagDialler, from: p.to, to: p.from, dial: p.dial, answer: p.answer}
}

// The decimal digits of an epoch of TCP are the number of the dial, 0 for a packet of the dialler or 1 for one
// to it, and five digits of the dialled port.
const (
	epochBack = 100_000
	epochDial = 1_000_000
)

// label names a packet. It leaves out ephemeral ports, because they depend on all earlier sockets.
func (p *packet) label() network.Label {
	l := network.Label{Kind: p.kind, Alias: p.position}
	switch {
	case p.kind >= packetDatagram:
		if port := p.to.Port(); port < firstEphemeral || port > lastEphemeral {
			l.Epoch = uint64(port)
		}
	case p.flags&flagDialler != 0:
		l.Epoch = uint64(p.dial)*epochDial + uint64(p.to.Port())
	default:
		l.Epoch = uint64(p.dial)*epochDial + epochBack + uint64(p.from.Port())
	}
	return l
}

// Specs declares the disturbances of packets, with their words. It takes the place of network.Specs.
func Specs() []sim.Spec {
	specs := network.Specs(kinds())
	for i := range specs {
		specs[i].Words = words
	}
	return specs
}

// words says what happens to a packet.
func words(v *sim.Vocabulary, d sim.Disturbance) string {
	subject := packetWords(v, d.Key.Subject())
	switch long := time.Duration(d.Value.For).Round(time.Microsecond); d.Key.Purpose() {
	case network.PurposeLost:
		return subject + " is lost"
	case network.PurposeLate:
		return fmt.Sprintf("%s takes %s longer", subject, long)
	case network.PurposeDoubled:
		return fmt.Sprintf("%s arrives twice, the second time %s later", subject, long)
	}
	return subject + " is damaged, and its receiver drops it"
}

func packetWords(v *sim.Vocabulary, s sim.Subject) string {
	names := [...]string{
		packetConnect: "TCP SYN", packetAccept: "TCP SYN-ACK", packetData: "TCP data segment", packetAck: "TCP ACK",
		packetClose: "TCP FIN", packetReset: "TCP RST", packetResent: "TCP retransmission", packetProbe: "TCP probe",
		packetDatagram: "UDP datagram", packetUnreachable: `"port unreachable"`,
	}
	name := "packet"
	if int(s.Kind) < len(names) {
		name = names[s.Kind]
	}
	return subjectWords(v, name, s)
}

// WriteWords names the Subject of a Write, with its ordinal among the writes of its connection.
func WriteWords(v *sim.Vocabulary, s sim.Subject) string { return subjectWords(v, "write", s) }

func subjectWords(v *sim.Vocabulary, name string, s sim.Subject) string {
	from, to := v.AppendProc(nil, s.A), v.AppendProc(nil, s.B)
	text := fmt.Sprintf("%s %d from %s to %s", name, s.Ordinal+1, from, to)
	switch {
	case s.Kind >= packetDatagram && s.Epoch == 0:
		return text
	case s.Kind >= packetDatagram:
		return fmt.Sprintf("%s:%d", text, s.Epoch)
	case s.Epoch%epochDial >= epochBack:
		to = from
	}
	return fmt.Sprintf("%s (connection %d to %s:%d)", text, s.Epoch/epochDial, to, s.Epoch%epochBack)
}
