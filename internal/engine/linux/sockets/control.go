package sockets

import (
	"encoding/binary"
	"net/netip"

	"raftsim/internal/engine/linux"
)

// These are the types of control messages, and the sizes of struct cmsghdr, in_pktinfo and in6_pktinfo.
const (
	packetInfo, packetInfo6                      = 8, 50
	controlHead, packetInfoSize, packetInfo6Size = 16, 12, 20
)

func aligned(size int) int { return (size + 7) &^ 7 }

// SourceIn reads the control messages of sendmsg(2), and returns the source address that they choose, if any. Other
// messages for IP mark a packet, and the simulated network needs no marks.
func (k *Socket) SourceIn(control []byte) (source netip.Addr, err linux.Errno) {
	le := binary.LittleEndian
	for len(control) >= controlHead {
		size := int(min(le.Uint64(control), uint64(len(control))))
		level, kind := le.Uint32(control[8:]), le.Uint32(control[12:])
		isForIP := level == levelIP || level == levelIPv6 && k.stack.config.Revised
		if size < controlHead || !isForIP {
			return source, linux.EOPNOTSUPP
		}
		switch data := control[controlHead:size]; {
		case !k.stack.config.Revised || !k.hasLevel(int(level)):
		case level == levelIP && kind == packetInfo && len(data) >= packetInfoSize:
			source = netip.AddrFrom4([4]byte(data[4:]))
		case level == levelIPv6 && kind == packetInfo6 && len(data) >= packetInfo6Size:
			source = netip.AddrFrom16([16]byte(data)).Unmap()
		}
		control = control[min(aligned(size), len(control)):]
	}
	return source, 0
}

// SendFrom is SendTo with the result of SourceIn.
func (k *Socket) SendFrom(source netip.Addr, p []byte, to Address) (int, linux.Errno) {
	switch u, isUDP := k.protocol.(*udp); {
	case !isUDP || !source.IsValid() || source.IsUnspecified():
		return k.SendTo(p, to)
	case k.stack.owns(source):
		return u.sendFrom(source, p, to)
	case source.Is6():
		return 0, linux.EINVAL
	}
	return 0, linux.ENETUNREACH
}

// Control fills room with the control messages for the last datagram of ReceiveFrom. cut says that it was too short.
func (k *Socket) Control(room []byte) (n int, cut bool) {
	const loopbackInterface, outerInterface = 1, 2
	u, isUDP := k.protocol.(*udp)
	if !isUDP || !k.stack.config.Revised {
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
