package sockets

import (
	"net/netip"

	"raftsim/internal/servers/linux"
)

// These are the defaults of ip_local_port_range.
const (
	firstEphemeral = 32768
	lastEphemeral  = 60999
	ephemerals     = lastEphemeral - firstEphemeral + 1
)

// ports has the ports of TCP, or those of UDP. The zero value is ready.
type ports struct {
	holders map[uint16][]*Socket // oldest first
	next    int                  // ephemeral ports are given out in turn
}

// bind is bind(2) for a socket that has no port.
func (ps *ports) bind(k *Socket, a Address) linux.Errno {
	ip := a.IP.Addr()
	switch {
	case a.Family != AF_INET:
		return linux.EAFNOSUPPORT
	case !ip.IsUnspecified() && !k.stack.owns(ip):
		return linux.EADDRNOTAVAIL
	case k.bound:
		return linux.EINVAL
	case !ps.take(k, a.IP):
		k.forgetAddress()
		return linux.EADDRINUSE
	}
	k.keepsAddress, k.keepsPort = k.keepsAddress || !ip.IsUnspecified(), a.IP.Port() != 0
	return 0
}

func (k *Socket) forgetAddress() {
	k.local = netip.AddrPortFrom(netip.IPv4Unspecified(), k.local.Port())
}

// ensure gives k an ephemeral port if it has none. It reports whether k has a port now.
func (ps *ports) ensure(k *Socket) bool {
	return k.bound || ps.take(k, netip.AddrPortFrom(k.local.Addr(), 0))
}

// take gives k an address, if that is free. Port 0 stands for an ephemeral port.
func (ps *ports) take(k *Socket, a netip.AddrPort) bool {
	if a.Port() != 0 {
		if ps.taken(k, a) {
			return false
		}
		ps.add(k, a)
		return true
	}
	for range ephemerals {
		port := uint16(firstEphemeral + ps.next)
		ps.next = (ps.next + 1) % ephemerals
		if len(ps.holders[port]) == 0 {
			ps.add(k, netip.AddrPortFrom(a.Addr(), port))
			return true
		}
	}
	return false
}

// taken reports whether another socket keeps k from an address. See SO_REUSEADDR and SO_REUSEPORT in socket(7).
func (ps *ports) taken(k *Socket, a netip.AddrPort) bool {
	for _, other := range ps.holders[a.Port()] {
		ip := other.local.Addr()
		overlaps := ip == a.Addr() || ip.IsUnspecified() || a.Addr().IsUnspecified()
		shares := k.on(optionReuseAddress) && other.on(optionReuseAddress) && !other.listening ||
			k.on(optionReusePort) && other.on(optionReusePort)
		if other != k && overlaps && !shares {
			return true
		}
	}
	return false
}

func (ps *ports) add(k *Socket, a netip.AddrPort) {
	if ps.holders == nil {
		ps.holders = make(map[uint16][]*Socket)
	}
	k.local, k.bound = a, true
	ps.holders[a.Port()] = append(ps.holders[a.Port()], k)
}

// release frees the port of k. k goes on to report it as its own, as on Linux.
func (ps *ports) release(k *Socket) {
	if !k.bound {
		return
	}
	k.bound = false
	port := k.local.Port()
	if ps.holders[port] = without(ps.holders[port], k); len(ps.holders[port]) == 0 {
		delete(ps.holders, port)
	}
}

// receiver returns the socket that gets a SYN or a datagram, or nil. A socket that names more of the packet's
// addresses wins.
func (ps *ports) receiver(p *packet) (best *Socket) {
	most := 0
	for _, k := range ps.holders[p.to.Port()] {
		if k.kind == SOCK_STREAM && !k.listening {
			continue
		}
		score := 1
		if ip := k.local.Addr(); ip == p.to.Addr() {
			score++
		} else if !ip.IsUnspecified() {
			continue
		}
		if k.peer == p.from {
			score += 2
		} else if k.peer.IsValid() {
			continue
		}
		if score > most {
			best, most = k, score
		}
	}
	return best
}
