package sockets

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
)

const (
	largestDatagram     = 65507
	largestIPv6Datagram = 65527
	// datagramCost is roughly what Linux charges a receive buffer for a datagram, besides its data.
	datagramCost = 768
	// datagramHead is the size of both addresses, the length and the marks. They precede each datagram in
	// Socket.received.
	datagramHead = 2*endpointSize + 2 + marksSize
	// These fit into one packet.
	largestOnEthernet, largestOnIPv6Loopback = 1472, 65488
)

// These are the size of the head of a DNS message, and flags in its second word.
const (
	dnsHead      = 12
	dnsResponse  = 0x8000
	dnsRecursive = 0x80
	dnsNoName    = 3
)

// udp is a UDP socket.
type udp struct {
	Socket
	datagrams   int        // in received
	destination netip.Addr // of the last datagram that the program has got
	marks       marks      // the same
}

func (u *udp) bind(a Address) linux.Errno { return u.stack.udpPorts.bind(&u.Socket, a) }

func (u *udp) listen() linux.Errno { return linux.EOPNOTSUPP }

func (u *udp) connect(a Address) linux.Errno {
	if a.Family == AF_UNSPEC { // getaddrinfo disconnects in this way
		u.peer = netip.AddrPort{}
		if !u.keepsAddress {
			u.forgetAddress()
		}
		return 0
	}
	if !u.stack.udpPorts.ensure(&u.Socket) {
		return linux.EAGAIN
	}
	source, to, err := u.route(u.local.Addr(), a)
	hasDefaultRoute := to.Addr().Is4() && !source.IsLoopback() && !u.on(optionOnlyIPv6)
	if err == linux.ENETUNREACH && hasDefaultRoute { // programs learn their own address in this way
		source, err = u.stack.config.Address, 0
	}
	if err != 0 {
		u.stack.noteOutside(to.Addr())
		return err
	}
	u.local, u.peer = netip.AddrPortFrom(source, u.local.Port()), to
	return 0
}

func (u *udp) shutdown(read, write bool) linux.Errno {
	if u.shut(read, write); !u.peer.IsValid() {
		return linux.ENOTCONN
	}
	return 0
}

func (u *udp) send(p []byte, a Address) (int, linux.Errno) { return u.sendIn(Envelope{}, p, a) }

func (u *udp) sendIn(e Envelope, p []byte, a Address) (int, linux.Errno) {
	s := u.stack
	switch {
	case !s.udpPorts.ensure(&u.Socket):
		return 0, linux.EAGAIN
	case a.Family == AF_UNSPEC && !u.peer.IsValid():
		return 0, linux.EDESTADDRREQ
	case a.Family == AF_UNSPEC:
		a = u.address(u.peer)
	case a.IP.IsValid() && a.IP.Port() == 0:
		return 0, linux.EINVAL
	}
	source, to, err := u.route(cmp.Or(e.source, u.local.Addr()), a)
	switch {
	case err != 0:
		s.noteOutside(to.Addr())
		return 0, err
	case len(p) > u.largestTo(to.Addr()):
		return 0, linux.EMSGSIZE
	case u.err != 0 || u.shutWrite:
		return 0, u.takeError(linux.EPIPE)
	}
	machine := s.locate(to.Addr())
	from := netip.AddrPortFrom(source, u.local.Port())
	s.transmit(machine, &packet{kind: packetDatagram, from: from, to: to, window: uint32(u.marksFor(e, source)), data: p})
	s.wrote(machine, len(p))
	return len(p), 0
}

// largestTo returns the size of the largest datagram to an address. A socket can forbid fragments.
func (u *udp) largestTo(ip netip.Addr) int {
	const firstWithout, lastWithout = 2, 4 // IP_PMTUDISC_DO, _PROBE and _INTERFACE
	forbids := func(o option) bool { return firstWithout <= u.number(o) && u.number(o) <= lastWithout }
	switch {
	case ip.Is6() && (forbids(optionDiscoverMTU6) || u.on(optionNoFragments)):
		return largestOnIPv6Loopback
	case ip.Is6():
		return largestIPv6Datagram
	case forbids(optionDiscoverMTU) && !u.stack.owns(ip):
		return largestOnEthernet
	}
	return largestDatagram
}

// hearsOfErrors reports whether a socket learns that its datagram from an address has found no socket.
func (k *Socket) hearsOfErrors(from netip.Addr) bool {
	if from.Is6() {
		return k.peer.IsValid() || k.on(optionReceiveErrors6)
	}
	return k.peer.IsValid() || k.on(optionReceiveErrors)
}

// receiveDatagram takes a datagram, or the news that one has found no socket.
func (s *Stack) receiveDatagram(p *packet) {
	switch k := s.udpPorts.receiver(p); {
	case p.kind == packetUnreachable:
		if k != nil && k.hearsOfErrors(p.to.Addr()) {
			k.err = linux.ECONNREFUSED
			k.notify()
		}
	case k == nil && p.asksForName():
		s.denyName(p)
	case k == nil:
		s.refuse(p, packetUnreachable)
	default:
		k.protocol.(*udp).take(p)
	}
}

// asksForName reports whether a datagram is a query (RFC 1035) to the name server that programs ask if they find
// no /etc/resolv.conf.
func (p *packet) asksForName() bool {
	return p.to == netip.AddrPortFrom(loopback(), 53) && len(p.data) >= dnsHead && binary.BigEndian.Uint16(p.data[2:])&dnsResponse == 0
}

// denyName answers a query: the name does not exist.
func (s *Stack) denyName(query *packet) {
	reply := query.reply(packetDatagram)
	reply.data = slices.Clone(query.data)
	flags := binary.BigEndian.Uint16(reply.data[2:])
	binary.BigEndian.PutUint16(reply.data[2:], flags|dnsResponse|dnsRecursive|dnsNoName)
	s.transmit(s.config.Proc, &reply)
	if s.config.Limited != nil {
		s.config.Limited.Note(linux.NoDNS, nameIn(reply.data[dnsHead:]))
	}
}

// nameIn returns the name at the beginning of a DNS question.
func nameIn(question []byte) string {
	var labels []string
	for len(question) > 0 && question[0] > 0 && int(question[0]) < len(question) {
		end := 1 + int(question[0])
		labels = append(labels, string(question[1:end]))
		question = question[end:]
	}
	return strings.Join(labels, ".")
}

// take keeps a datagram for the program, unless the buffer is full.
func (u *udp) take(p *packet) {
	if u.received.size()+u.datagrams*(datagramCost-endpointSize-marksSize) > u.number(optionReceiveBuffer) { // the cost includes these
		return
	}
	var head [datagramHead]byte
	addresses := appendEndpoint(appendEndpoint(head[:0], p.from), p.to)
	le := binary.LittleEndian
	u.received.push(le.AppendUint16(le.AppendUint16(addresses, uint16(len(p.data))), uint16(p.window)))
	u.received.push(p.data)
	u.datagrams++
	u.notify()
}

func (u *udp) receive(p []byte, peek bool) (n int, from Address, cut bool, err linux.Errno) {
	if u.err != 0 || u.datagrams == 0 {
		return 0, Address{}, false, u.takeError(linux.EAGAIN)
	}
	first := u.received.bytes()
	size := u.firstSize()
	n, from = copy(p, first[datagramHead:][:size]), u.address(decodeEndpoint(first))
	u.destination = decodeEndpoint(first[endpointSize:]).Addr()
	u.marks = marks(binary.LittleEndian.Uint16(first[datagramHead-marksSize:]))
	if !peek {
		u.received.drop(datagramHead + size)
		u.datagrams--
	}
	return n, from, n < size, 0
}

func (u *udp) firstSize() int {
	return int(binary.LittleEndian.Uint16(u.received.bytes()[2*endpointSize:]))
}

func (u *udp) ready() (read, write bool) { return u.err != 0 || u.datagrams > 0, true }

func (u *udp) addresses() (local, peer Address, connected bool) {
	return u.address(u.local), u.address(u.peer), u.peer.Port() != 0
}

func (u *udp) close() { u.stack.udpPorts.release(&u.Socket) }
