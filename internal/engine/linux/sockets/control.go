package sockets

import (
	"cmp"
	"encoding/binary"
	"net/netip"

	"raftsim/internal/engine/linux"
)

// These are the types of control messages, and the sizes of struct cmsghdr, in_pktinfo and in6_pktinfo.
const (
	packetInfo, packetInfo6                           = 8, 50
	typeOfService, trafficClass, timeToLive, hopLimit = 1, 67, 2, 52
	controlHead, packetInfoSize, packetInfo6Size      = 16, 12, 20
)

func aligned(size int) int { return (size + 7) &^ 7 }

// Envelope has what the control messages of sendmsg(2) choose for a datagram. The zero value leaves all to the socket.
type Envelope struct {
	source      netip.Addr
	class, hops int32
	hasClass    bool
}

// EnvelopeIn reads those messages.
func (k *Socket) EnvelopeIn(control []byte) (e Envelope, err linux.Errno) {
	le := binary.LittleEndian
	for len(control) >= controlHead {
		size := int(min(le.Uint64(control), uint64(len(control))))
		level, kind := le.Uint32(control[8:]), le.Uint32(control[12:])
		isForIP := level == levelIP || level == levelIPv6
		if size < controlHead || !isForIP {
			return e, linux.EOPNOTSUPP
		}
		is := func(ofIP, ofIPv6 uint32) bool {
			return level == levelIP && kind == ofIP || level == levelIPv6 && kind == ofIPv6
		}
		switch data := control[controlHead:size]; {
		case !k.hasLevel(int(level)):
		case level == levelIP && kind == packetInfo && len(data) >= packetInfoSize:
			e.source = netip.AddrFrom4([4]byte(data[4:]))
		case level == levelIPv6 && kind == packetInfo6 && len(data) >= packetInfo6Size:
			e.source = netip.AddrFrom16([16]byte(data)).Unmap()
		case is(typeOfService, trafficClass) && len(data) > 0:
			e.class, e.hasClass = int32(data[0]), true
		case is(timeToLive, hopLimit) && len(data) > 0:
			e.hops = int32(data[0])
		default:
			return e, linux.EOPNOTSUPP
		}
		control = control[min(aligned(size), len(control)):]
	}
	if e.source.IsUnspecified() {
		e.source = netip.Addr{}
	}
	return e, 0
}

// SendIn is SendTo with an envelope.
func (k *Socket) SendIn(e Envelope, p []byte, to Address) (int, linux.Errno) {
	switch u, isUDP := k.protocol.(*udp); {
	case !isUDP:
		return k.SendTo(p, to)
	case !e.source.IsValid() || k.stack.owns(e.source):
		return u.sendIn(e, p, to)
	case e.source.Is6():
		return 0, linux.EINVAL
	}
	return 0, linux.ENETUNREACH
}

// marks has the traffic class of a datagram, and above it how its hop limit differs from the usual one. No router changes them.
type marks uint16

const usualHops, marksSize = 64, 2

func (m marks) class() uint8 { return uint8(m) }
func (m marks) hops() uint8  { return uint8(m>>8) + usualHops }

func (u *udp) marksFor(e Envelope, source netip.Addr) marks {
	class, hops := u.options[optionTypeOfService], u.options[optionTimeToLive]
	if source.Is6() { // -1 asks for the usual value
		class, hops = max(u.options[optionClass], 0), u.options[optionHops]
	}
	if e.hasClass {
		class = e.class
	}
	hops = cmp.Or(e.hops, hops)
	if hops < 0 {
		hops = usualHops
	}
	return marks(hops-usualHops)<<8 | marks(class)
}

// Control fills room with the control messages for the last datagram of ReceiveFrom. cut says that it was too short.
func (k *Socket) Control(room []byte) (n int, cut bool) {
	const loopbackInterface, outerInterface = 1, 2
	u, isUDP := k.protocol.(*udp)
	if !isUDP {
		return 0, false
	}
	w, ip, index := controlWriter{room: room}, u.destination.As16(), uint32(outerInterface)
	if u.destination.IsLoopback() {
		index = loopbackInterface
	}
	var info [packetInfo6Size]byte
	if k.on(optionPacketInfo6) {
		w.add(levelIPv6, packetInfo6, binary.LittleEndian.AppendUint32(append(info[:0], ip[:]...), index))
	}
	if k.on(optionPacketInfo) && u.destination.Is4() {
		data := append(binary.LittleEndian.AppendUint32(info[:0], index), ip[12:]...)
		w.add(levelIP, packetInfo, append(data, ip[12:]...))
	}
	for _, m := range [...]struct {
		option      option
		level, kind uint32
		data        []byte
	}{
		{optionReceiveTimeToLive, levelIP, timeToLive, []byte{u.marks.hops(), 0, 0, 0}},
		{optionReceiveTypeOfService, levelIP, typeOfService, []byte{u.marks.class()}},
		{optionReceiveHops, levelIPv6, hopLimit, []byte{u.marks.hops(), 0, 0, 0}},
		{optionReceiveClass, levelIPv6, trafficClass, []byte{u.marks.class(), 0, 0, 0}},
	} {
		if k.on(m.option) && u.destination.Is4() == (m.level == levelIP) {
			w.add(m.level, m.kind, m.data)
		}
	}
	return len(room) - len(w.room), w.cut
}

type controlWriter struct {
	room []byte // that is left
	cut  bool
}

func (w *controlWriter) add(level, kind uint32, data []byte) {
	size := min(controlHead+len(data), len(w.room))
	w.cut = w.cut || size < controlHead+len(data)
	if size < controlHead {
		return
	}
	message := w.room[:min(aligned(size), len(w.room))]
	clear(message)
	binary.LittleEndian.PutUint64(message, uint64(size))
	binary.LittleEndian.PutUint32(message[8:], level)
	binary.LittleEndian.PutUint32(message[12:], kind)
	copy(message[controlHead:], data)
	w.room = w.room[len(message):]
}
