package sockets

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Config says where a stack is.
type Config struct {
	Run     *stage.Run
	Proc    sim.ProcID
	Address netip.Addr // an IPv4 address
	// Locate returns the machine that has an address, or 0. If it is nil, there is no other machine.
	Locate func(netip.Addr) sim.ProcID
	// Timer is the kind of the events with which the stack wakes itself. The machine passes them to Wake.
	Timer uint8
	// Sent is called at the end of each write to another machine. It may end the process. It may be nil.
	Sent func(to sim.ProcID)
	// Closes is called when a process closes an open connection of TCP. byEnd is Stack.IsOwnerEnding. It may be nil.
	Closes func(to sim.ProcID, byEnd bool)
	// Dials is called at the start of each connection of TCP, with 0 for an address without a machine. It may be nil.
	Dials   func(to sim.ProcID)
	Limited linux.LimitationListener

	// SendBuffer is the first size, in bytes, of the send buffer of a connection with another machine. 0 stands for the largest.
	SendBuffer int
	// QuickAcks confirms large writes at once, as a peer with a SendBuffer needs it.
	QuickAcks bool
	// Split is asked about each Write. It must not split one if isBusy says that an earlier write still waits. It may be nil.
	Split      func(w Write, isBusy bool) Split
	Shortfalls ShortfallListener // may be nil
}

// Stack is the network stack of a machine in one run. It outlives processes. The machine calls Arrive and
// Wake also while its process is paused or dead, and while it has no power. The stack sets its own timers.
type Stack struct {
	// MostTimeWaits bounds the connections in TIME-WAIT, as tcp_max_tw_buckets does. 0 is no limit.
	MostTimeWaits int
	// BytesSent counts what all processes have written to TCP and UDP.
	BytesSent uint64
	// IsOwnerEnding is set while the kernel closes the sockets of a process that may not have finished its work.
	IsOwnerEnding bool

	config Config
	off    bool
	alarm  sim.Alarm
	names  Names // may be nil
	caller Credentials

	portWords sim.Words
	reserved  map[uint16]bool // ports that drawPort has returned

	tcpPorts, udpPorts ports
	connections        map[endpoints]*tcp // active and lingering
	active             []*tcp             // oldest first
	lingering          []*tcp             // in TIME-WAIT, oldest first; they need no timer
	named              []*unix            // Unix sockets with a name

	// These counters survive a power loss, so that no name is used twice in a run.
	dials   map[netip.AddrPort]uint32
	answers uint32
	inodes  uint64

	looped  []byte // packets to this machine that have not arrived yet, each after its length
	touched []*tcp // connections whose timers may have moved
}

// endpoints has the addresses of a connection, as one of its ends sees them.
type endpoints struct{ local, peer netip.AddrPort }

// New returns the stack of a machine that has power.
func New(c Config) *Stack {
	s := &Stack{config: c, connections: make(map[endpoints]*tcp), dials: make(map[netip.AddrPort]uint32)}
	s.SeedPorts(uint64(c.Proc))
	return s
}

// Address returns the address at which other machines reach this one.
func (s *Stack) Address() netip.Addr { return s.config.Address }

// Arrive takes the payload of a stage.EventMessage, and releases the packet.
func (s *Stack) Arrive(handle uint32) {
	links := &s.config.Run.Network
	if s.off {
		links.Discard(handle)
		return
	}
	arrived := links.Arrive(handle)
	if arrived == nil {
		return
	}
	if !arrived.Changed() {
		s.expire()
		s.receive(arrived.Bytes)
	}
	links.Release(handle)
	s.settle()
}

// Wake takes an event of the kind Config.Timer. It costs O(connections).
func (s *Stack) Wake() {
	now := s.now()
	s.alarm.Rang(now)
	for _, t := range s.active {
		t.touch()
	}
	for _, t := range s.touched {
		if t.due() <= now {
			t.wake(now)
		}
	}
	s.settle()
}

// PowerLost forgets all sockets, and makes the machine silent. Call it before the descriptors of the process
// are closed.
func (s *Stack) PowerLost() {
	s.off = true
	for len(s.active) > 0 {
		t := s.active[len(s.active)-1]
		t.changed = nil
		t.finish(linux.ECONNABORTED)
	}
	clear(s.connections)
	clear(s.tcpPorts.holders)
	clear(s.udpPorts.holders)
	s.lingering, s.named, s.reserved = nil, nil, nil
}

// PowerOn makes the machine answer again. It does nothing if the machine has power.
func (s *Stack) PowerOn() { s.off = false }

// Listens reports whether a TCP socket listens at a port.
func (s *Stack) Listens(port uint16) bool {
	return slices.ContainsFunc(s.tcpPorts.holders[port], func(k *Socket) bool { return k.listening })
}

func (s *Stack) now() sim.Time { return s.config.Run.Kernel.Now() }

func loopback() netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 0, 1}) }

// owns reports whether ip is an address of this machine.
func (s *Stack) owns(ip netip.Addr) bool { return ip.IsLoopback() || ip == s.config.Address }

// locate returns the machine that has an address, or 0.
func (s *Stack) locate(ip netip.Addr) sim.ProcID {
	switch {
	case s.owns(ip):
		return s.config.Proc
	case s.config.Locate == nil || ip.Is6():
		return 0
	}
	return s.config.Locate(ip)
}

// route returns the addresses that packets have if k sends them to a, and is bound to from.
func (k *Socket) route(from netip.Addr, a Address) (source netip.Addr, to netip.AddrPort, err linux.Errno) {
	s, ip := k.stack, a.IP.Addr()
	switch {
	case a.Family != k.family && a.Family != AF_INET:
		return from, to, linux.EAFNOSUPPORT
	case a.Family != k.family && k.kind == SOCK_STREAM:
		return from, to, linux.EINVAL
	case !ip.IsUnspecified():
	case ip.Is4() && from.Is4() && !from.IsUnspecified():
		ip = from
	case ip.Is4() || from.Is4():
		ip = loopback()
	default:
		ip = netip.IPv6Loopback()
	}
	switch {
	case s.locate(ip) == 0, ip.Is4() && (k.on(optionOnlyIPv6) || from == netip.IPv6Loopback()):
		err = linux.ENETUNREACH
	case !from.IsUnspecified() && !s.owns(from): // after IP_FREEBIND
		err = linux.ENETUNREACH
	case ip.Is6() && from.Is4():
		err = linux.EAFNOSUPPORT
	case ip.Is6():
		from = ip
	case from.IsLoopback() && !s.owns(ip):
		err = linux.EINVAL
	case from.IsUnspecified() && ip.IsLoopback():
		from = loopback()
	case from.IsUnspecified():
		from = s.config.Address
	}
	return from, netip.AddrPortFrom(ip, a.IP.Port()), err
}

// noteOutside follows a call that has failed. It notes a limitation if no machine has the address.
func (s *Stack) noteOutside(ip netip.Addr) {
	switch {
	case s.config.Limited == nil || !ip.IsValid() || s.locate(ip) != 0:
	case ip.IsMulticast() || ip == netip.AddrFrom4([4]byte{255, 255, 255, 255}):
		s.config.Limited.Note(linux.NoMulticast, ip.String())
	default:
		s.config.Limited.Note(linux.NoNetwork, ip.String())
	}
}

// transmit sends a packet to a machine. A packet to this machine arrives in settle.
func (s *Stack) transmit(to sim.ProcID, p *packet) {
	switch links := &s.config.Run.Network; {
	case s.off || to == 0:
	case to == s.config.Proc:
		s.looped = p.append(binary.LittleEndian.AppendUint32(s.looped, uint32(headerSize+len(p.data))))
	default:
		links.Send(s.config.Proc, to, p.label(), p.append(links.Buffer()))
	}
}

// nextDial returns the number of a new dial.
func (s *Stack) nextDial(to netip.AddrPort) uint32 {
	if s.config.Dials != nil {
		s.config.Dials(s.locate(to.Addr()))
	}
	s.dials[to]++
	return s.dials[to]
}

// refuse answers a packet that no socket wants.
func (s *Stack) refuse(p *packet, kind uint8) {
	reply := p.reply(kind)
	s.transmit(s.locate(p.from.Addr()), &reply)
}

func (s *Stack) receive(bytes []byte) {
	if p := decodePacket(bytes); p.kind >= packetDatagram {
		s.receiveDatagram(&p)
	} else {
		s.receiveSegment(&p)
	}
}

// settle ends each call and each event. It delivers the packets within the machine, and only then sets the
// alarm. So a segment that is confirmed at once costs no event.
func (s *Stack) settle() {
	for at := 0; at < len(s.looped); {
		start := at + 4
		at = start + int(binary.LittleEndian.Uint32(s.looped[at:]))
		s.receive(s.looped[start:at])
	}
	s.looped = s.looped[:0]
	due := sim.Never
	for _, t := range s.touched {
		t.touched, due = false, min(due, t.due())
	}
	s.touched = s.touched[:0]
	if due != sim.Never {
		s.alarm.Set(&s.config.Run.Kernel, s.config.Proc, s.config.Timer, due)
	}
}

// wrote ends a write to a machine.
func (s *Stack) wrote(to sim.ProcID, bytes int) {
	s.BytesSent += uint64(bytes)
	s.settle()
	if to != s.config.Proc && s.config.Sent != nil {
		s.config.Sent(to)
	}
}

// without removes an element from a list, if it is there.
func without[T comparable](list []T, element T) []T {
	if i := slices.Index(list, element); i >= 0 {
		return slices.Delete(list, i, i+1)
	}
	return list
}
