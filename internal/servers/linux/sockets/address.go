package sockets

import (
	"bytes"
	"encoding/binary"
	"net/netip"

	"raftsim/internal/servers/linux"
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

	MSG_PEEK  = 0x2
	MSG_TRUNC = 0x20
)

// Address is the address of a socket. The zero value is no address.
type Address struct {
	Family int
	IP     netip.AddrPort // with AF_INET
	Path   string         // with AF_UNIX; an abstract name begins with a zero byte
}

// These are the sizes of struct sockaddr_in and struct sockaddr_un.
const (
	inetSize = 16
	unixSize = 110
)

// Inet returns the address of a TCP or UDP socket.
func Inet(ip netip.AddrPort) Address { return Address{Family: AF_INET, IP: ip} }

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
	case AF_UNIX:
		dst = append(append(dst, AF_UNIX, 0), a.Path...)
		if a.Path != "" && a.Path[0] != 0 {
			dst = append(dst, 0)
		}
	}
	return dst
}
