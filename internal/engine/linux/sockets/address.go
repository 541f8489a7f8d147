package sockets

import (
	"bytes"
	"encoding/binary"
	"net/netip"

	"raftsim/internal/engine/linux"
)

// These are the families and types of socket(2), the ways of shutdown(2), and the flags of recv(2).
const (
	AF_UNSPEC = 0
	AF_UNIX   = 1
	AF_INET   = 2
	AF_INET6  = 10

	SOCK_STREAM    = 1
	SOCK_DGRAM     = 2
	SOCK_SEQPACKET = 5

	SHUT_RD   = 0
	SHUT_WR   = 1
	SHUT_RDWR = 2

	MSG_PEEK   = 0x2
	MSG_CTRUNC = 0x8
	MSG_TRUNC  = 0x20
)

// Address is the address of a socket. The zero value is no address.
type Address struct {
	Family int
	IP     netip.AddrPort // with AF_INET or AF_INET6; an IPv4 address is never in its mapped form
	Path   string         // with AF_UNIX; an abstract name begins with a zero byte
}

// These are the sizes of struct sockaddr_in, struct sockaddr_in6 and struct sockaddr_un.
const (
	inetSize  = 16
	inet6Size = 28
	unixSize  = 110
)

// address returns an address in the family of k.
func (k *Socket) address(ip netip.AddrPort) Address { return Address{Family: k.family, IP: ip} }

// wildcard returns the address of a socket that is not bound.
func wildcard(family int) netip.Addr {
	if family == AF_INET6 {
		return netip.IPv6Unspecified()
	}
	return netip.IPv4Unspecified()
}

// covers reports whether k gets the packets for ip, if it is bound to local.
func (k *Socket) covers(local, ip netip.Addr) bool {
	isDualStack := local.Is6() && !k.on(optionOnlyIPv6)
	return local == ip || local.IsUnspecified() && (isDualStack || local.Is4() == ip.Is4())
}

// ParseAddress reads a struct sockaddr. Of an unknown family it keeps only the number.
func ParseAddress(raw []byte) (Address, linux.Errno) {
	if len(raw) < 2 {
		return Address{}, linux.EINVAL
	}
	a := Address{Family: int(binary.LittleEndian.Uint16(raw))}
	switch {
	case a.Family == AF_INET && len(raw) < inetSize, a.Family == AF_UNIX && len(raw) > unixSize:
		return Address{}, linux.EINVAL
	case a.Family == AF_INET:
		a.IP = netip.AddrPortFrom(netip.AddrFrom4([4]byte(raw[4:])), binary.BigEndian.Uint16(raw[2:]))
	case a.Family == AF_INET6 && len(raw) < inet6Size-4: // the scope may be missing
		return Address{}, linux.EINVAL
	case a.Family == AF_INET6:
		a.IP = netip.AddrPortFrom(netip.AddrFrom16([16]byte(raw[8:])).Unmap(), binary.BigEndian.Uint16(raw[2:]))
	case a.Family == AF_UNIX:
		name := raw[2:]
		if end := bytes.IndexByte(name, 0); end > 0 {
			name = name[:end]
		}
		a.Path = string(name)
	}
	return a, 0
}

// Append appends a as a struct sockaddr. It appends nothing for the zero value.
func (a Address) Append(dst []byte) []byte {
	switch a.Family {
	case AF_INET:
		ip := a.IP.Addr().As4()
		dst = binary.BigEndian.AppendUint16(append(dst, AF_INET, 0), a.IP.Port())
		return binary.LittleEndian.AppendUint64(append(dst, ip[:]...), 0)
	case AF_INET6:
		const flow, scope = 0, 0
		ip := a.IP.Addr().As16()
		dst = binary.BigEndian.AppendUint16(append(dst, AF_INET6, 0), a.IP.Port())
		dst = binary.BigEndian.AppendUint32(dst, flow)
		return binary.LittleEndian.AppendUint32(append(dst, ip[:]...), scope)
	case AF_UNIX:
		dst = append(append(dst, AF_UNIX, 0), a.Path...)
		if a.Path != "" && a.Path[0] != 0 {
			dst = append(dst, 0)
		}
	}
	return dst
}
