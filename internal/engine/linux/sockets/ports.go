package sockets

import (
	"fmt"
	"net/netip"

	"raftsim/internal/engine/linux"
	"raftsim/sim"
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
	next    int                  // of the ephemeral ports that are given out in turn
}

// bind is bind(2) for a socket that has no port.
func (ps *ports) bind(k *Socket, a Address) linux.Errno {
	ip := a.IP.Addr()
	takesAnyAddress := k.on(optionFreeBind) || k.on(optionTransparent)
	switch {
	case k.family == AF_INET6 && a.Family == AF_INET, ip.Is4() && k.on(optionOnlyIPv6):
		return linux.EINVAL
	case a.Family != k.family:
		return linux.EAFNOSUPPORT
	case !ip.IsUnspecified() && !k.stack.owns(ip) && !takesAnyAddress:
		k.stack.noteOutside(ip)
		return linux.EADDRNOTAVAIL
	case !k.stack.permitsPort(a.IP.Port()):
		return linux.EACCES
	case k.bound:
		return linux.EINVAL
	case a.IP.Port() == 0 && k.on(optionLatePort):
		k.local = a.IP
	case !ps.take(k, a.IP):
		k.forgetAddress()
		return linux.EADDRINUSE
	}
	k.keepsAddress, k.keepsPort = k.keepsAddress || !ip.IsUnspecified(), a.IP.Port() != 0
	if ip == netip.IPv6Loopback() {
		k.options[optionOnlyIPv6] = 1
	}
	return 0
}

// permitsPort reports whether the caller may bind a port.
func (s *Stack) permitsPort(port uint16) bool {
	const firstUnprivileged = 1024
	return port == 0 || port >= firstUnprivileged || s.permitsRoot(fmt.Sprint("port ", port))
}

// permitsRoot reports whether the caller may use something that needs root.
func (s *Stack) permitsRoot(subject string) bool {
	if s.caller.User != linux.Root {
		return false
	}
	s.config.Limited.Note(linux.RootPermission, subject)
	return true
}

func (k *Socket) forgetAddress() {
	k.local = netip.AddrPortFrom(wildcard(k.family), k.local.Port())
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
	if port, ok := k.stack.drawPort(ps); ok {
		ps.add(k, netip.AddrPortFrom(a.Addr(), port))
		return true
	}
	return ps.takeNext(k, a.Addr())
}

// SeedPorts makes the next drawn ports depend on a seed. Without it they depend only on the machine, because the name of a
// packet has the port of its listener.
func (s *Stack) SeedPorts(seed uint64) { s.portWords = sim.KnobWords(seed, "ephemeral ports") }

// drawPort returns a port that is free for TCP and UDP. As on Linux, one for TCP is odd. Programs close such a port and bind it
// later, so no other socket gets it for a long time.
func (s *Stack) drawPort(of *ports) (port uint16, ok bool) {
	const tries, mostReserved = 16, 4096
	if s.reserved == nil || len(s.reserved) == mostReserved {
		s.reserved = make(map[uint16]bool)
	}
	for range tries {
		port = uint16(firstEphemeral + s.portWords.Below(ephemerals))
		if of != &s.udpPorts {
			port |= 1
		}
		if !s.reserved[port] && len(s.tcpPorts.holders[port]) == 0 && len(s.udpPorts.holders[port]) == 0 {
			s.reserved[port] = true
			return port, true
		}
	}
	return 0, false
}

// takeNext gives k the next free ephemeral port.
func (ps *ports) takeNext(k *Socket, ip netip.Addr) bool {
	for range ephemerals {
		port := uint16(firstEphemeral + ps.next)
		ps.next = (ps.next + 1) % ephemerals
		if len(ps.holders[port]) == 0 && !k.stack.reserved[port] {
			ps.add(k, netip.AddrPortFrom(ip, port))
			return true
		}
	}
	return false
}

// taken reports whether another socket keeps k from an address. See SO_REUSEADDR and SO_REUSEPORT in socket(7).
func (ps *ports) taken(k *Socket, a netip.AddrPort) bool {
	for _, other := range ps.holders[a.Port()] {
		ip := other.local.Addr()
		overlaps := other.covers(ip, a.Addr()) || k.covers(a.Addr(), ip)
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
		} else if !k.covers(ip, p.to.Addr()) {
			continue
		}
		if k.peer == p.from {
			score += 2
		} else if k.peer.IsValid() {
			continue
		}
		if score > most {
			best, most = k, score
		} else if score == most && k.on(optionReusePort) {
			k.stack.config.Limited.Note(linux.IgnoredOption, "the load balancing of SO_REUSEPORT")
		}
	}
	return best
}
