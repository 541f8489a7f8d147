package native

import (
	"net/netip"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/engine/linux/system"
)

const afNetlink, netlinkPort = 16, 100

// routes is a netlink socket that lists the interfaces lo and eth0, their addresses, and the routes. All other
// lists are empty.
type routes struct {
	device
	address netip.Addr
	answer  []byte
}

func (p *Process) routesCall(c *call, r *routes) int64 {
	name := le.AppendUint64(le.AppendUint32(nil, afNetlink), netlinkPort)
	switch c.Number {
	case sysBind:
		return 0
	case sysGetsockname:
		p.putSized(c.Args[1], c.Args[2], c.in[0], name)
		return 0
	case sysSendto:
		return outcome(r.Write(c.in[0]))
	case sysRecvfrom:
		if len(r.answer) == 0 {
			return failure(linux.EAGAIN)
		}
		n := p.put(c.Args[1], r.answer[:min(max(c.Args[2], 0), int64(len(r.answer)))])
		r.answer = nil
		clear(name[4:]) // the kernel has sent it
		p.putSized(c.Args[4], c.Args[5], c.in[0], name)
		return n
	case sysSendmsg, sysRecvmsg:
		if len(c.in[0]) == 0 {
			break
		}
		if c.Number == sysSendmsg {
			return outcome(r.Write(p.gather(c.in[0])))
		}
		clear(name[4:])
		return p.receiveRoutes(c, r, name)
	}
	return failure(linux.EOPNOTSUPP)
}

// receiveRoutes is recvmsg(2).
func (p *Process) receiveRoutes(c *call, r *routes, sender []byte) int64 {
	m, at, flags := c.in[0], c.Args[1], c.int(2)
	if len(r.answer) == 0 {
		return wouldBlock
	}
	parts, b := p.vector(word(m, messageVector), word(m, messageVectorLength))
	n, cut := copy(b, r.answer), int64(0)
	p.scatter(parts, b[:n])
	if n < len(r.answer) {
		cut = sockets.MSG_TRUNC
	}
	p.putSized(word(m, messageName), at+8*messageNameLength, m[8*messageNameLength:], sender)
	p.putWords(at+8*messageControlLength, 0, cut)
	if flags&sockets.MSG_TRUNC != 0 {
		n = len(r.answer)
	}
	if flags&sockets.MSG_PEEK == 0 {
		r.answer = nil
	}
	return int64(n)
}

type networkInterface struct {
	name               string
	hardware           uint16
	flags, mtu, prefix uint32
	ip                 [4]byte
	mac                [6]byte
}

// interfacesAt returns those of the machine with an address. Their indexes begin at 1.
func interfacesAt(address netip.Addr) []networkInterface {
	ip := address.As4()
	return []networkInterface{
		{"lo", 772, 0x49, 65536, 8, [4]byte{127, 0, 0, 1}, [6]byte{}},
		{"eth0", 1, 0x1043, 1500, system.NetworkBits, ip, [6]byte{2, 0, ip[0], ip[1], ip[2], ip[3]}},
	}
}

// Write takes a request.
func (r *routes) Write(request []byte) (int, linux.Errno) {
	const done, link, getLinks, address, getAddresses, route, getRoutes = 3, 16, 18, 20, 22, 24, 26
	if len(request) < 17 {
		return 0, linux.EINVAL
	}
	add := func(kind uint16, body []byte) {
		const multipart = 2
		r.answer = le.AppendUint16(le.AppendUint16(le.AppendUint32(r.answer, uint32(16+len(body))), kind), multipart)
		r.answer = append(le.AppendUint32(append(r.answer, request[8:12]...), netlinkPort), body...)
	}
	for i, face := range interfacesAt(r.address) {
		index := uint32(i + 1)
		switch kind, family := le.Uint16(request[4:]), request[16]; {
		case kind == getLinks: // struct ifinfomsg; IFLA_ADDRESS, IFLA_IFNAME, IFLA_MTU
			b := le.AppendUint64(le.AppendUint32(le.AppendUint16([]byte{0, 0}, face.hardware), index), uint64(face.flags))
			b = attribute(attribute(b, 1, face.mac[:]), 3, append([]byte(face.name), 0))
			add(link, attribute(b, 4, le.AppendUint32(nil, face.mtu)))
		case kind == getAddresses && family <= 2: // struct ifaddrmsg; IFA_ADDRESS, IFA_LOCAL
			b := le.AppendUint32([]byte{2, byte(face.prefix), 0, 0}, index)
			add(address, attribute(attribute(b, 1, face.ip[:]), 2, face.ip[:]))
		}
	}
	wantsIPv6 := request[16] == sockets.AF_UNSPEC || request[16] == sockets.AF_INET6
	if le.Uint16(request[4:]) == getAddresses && wantsIPv6 {
		add(address, attribute(le.AppendUint32([]byte{sockets.AF_INET6, 128, 0, 0}, 1), 1, netip.IPv6Loopback().AsSlice()))
	}
	if le.Uint16(request[4:]) == getRoutes && request[16] <= 2 {
		for _, found := range r.find(request) {
			add(route, r.encode(found))
		}
	}
	add(done, make([]byte, 4))
	return len(request), 0
}

// find returns the routes that a request asks for: all, or the one to the address of its first attribute.
func (r *routes) find(request []byte) []system.Route {
	const dump, firstAttribute, destination = 0x300, 28, 1
	all := system.Routes(r.address)
	if le.Uint16(request[6:])&dump != 0 || len(request) < firstAttribute+8 || le.Uint16(request[firstAttribute+2:]) != destination {
		return all
	}
	to := netip.AddrFrom4([4]byte(request[firstAttribute+4:]))
	found := system.Route{To: netip.PrefixFrom(to, 32)}
	for _, route := range all {
		if route.To.Contains(to) {
			found.Gateway = route.Gateway
		}
	}
	if to.IsLoopback() {
		found.Gateway = netip.Addr{}
	}
	return []system.Route{found}
}

// encode returns a struct rtmsg with its attributes.
func (r *routes) encode(route system.Route) []byte {
	const mainTable, fromBoot, unicast, scopeOfLink = 254, 3, 1, 253
	const destination, outgoing, gateway, source, table = 1, 4, 5, 7, 15
	b := []byte{2, byte(route.To.Bits()), 0, 0, mainTable, fromBoot, scopeOfLink, unicast, 0, 0, 0, 0}
	if route.To.Bits() > 0 {
		b = attribute(b, destination, route.To.Addr().AsSlice())
	}
	if route.Gateway.IsValid() {
		b[6] = 0 // the scope is the whole world
		b = attribute(b, gateway, route.Gateway.AsSlice())
	}
	index, from := uint32(2), r.address
	if route.To.Addr().IsLoopback() {
		index, from = 1, route.To.Addr()
	}
	b = attribute(b, table, le.AppendUint32(nil, mainTable))
	b = attribute(b, source, from.AsSlice())
	return attribute(b, outgoing, le.AppendUint32(nil, index))
}

func attribute(b []byte, kind uint16, value []byte) []byte {
	b = append(le.AppendUint16(le.AppendUint16(b, uint16(4+len(value))), kind), value...)
	return append(b, make([]byte, -len(b)&3)...)
}
