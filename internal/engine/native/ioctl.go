package native

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
)

func (p *Process) ioctl(c *call, o *open) int64 {
	const unsent, unread, nonblocking, keepOnExec, closeOnExec, async = 0x5411, 0x541b, 0x5421, 0x5450, 0x5451, 0x5452
	const groupOfSockets = 0x89
	switch request := c.int(1); {
	case request == nonblocking:
		flags := o.flags &^ linux.O_NONBLOCK
		if le.Uint32(p.fetch(c.Args[2], 4)) != 0 {
			flags |= linux.O_NONBLOCK
		}
		o.setFlags(flags)
	case request == unread:
		return p.putUnread(c.Args[2], o)
	case request == unsent && o.socket != nil:
		p.putInt(c.Args[2], o.socket.Unsent())
	case request == keepOnExec, request == closeOnExec:
		p.descriptors[c.int(0)].closeOnExec = request == closeOnExec
	case request == async && p.thread != nil:
		return p.lackPart(c, "with FIOASYNC")
	case request>>8 == groupOfSockets && o.socket != nil:
		return p.askInterface(c)
	default:
		return failure(linux.ENOTTY)
	}
	return 0
}

// putUnread is FIONREAD.
func (p *Process) putUnread(at int64, o *open) int64 {
	switch queue, isQueue := o.Description.(interface{ Unread() int }); {
	case isQueue:
		p.putInt(at, queue.Unread())
	case o.Stat().Mode&linux.ModeType == linux.ModeFile && p.move(o, 0) >= 0:
		p.putInt(at, int(o.Stat().Size-p.move(o, 0)))
	default:
		return failure(linux.ENOTTY)
	}
	return 0
}

// move adds to the position of a file, and returns the new one.
func (p *Process) move(o *open, distance int64) int64 {
	var c call
	c.Args[1], c.Args[2] = distance, io.SeekCurrent
	return p.seek(&c, o)
}

// A struct ifreq has the name of an interface, and a value.
const interfaceNameSize, interfaceRequestSize = 16, 40

// askInterface answers the requests of netdevice(7) that only read.
func (p *Process) askInterface(c *call) int64 {
	const name, list, flags, address, broadcast, netmask = 0x8910, 0x8912, 0x8913, 0x8915, 0x8919, 0x891b
	const mtu, hardware, index, ethtool = 0x8921, 0x8927, 0x8933, 0x8946
	all, request, at := interfacesAt(p.config.Sockets.Address()), c.int(1), c.Args[2]
	switch {
	case request == list:
		return p.listInterfaces(at, all)
	case slices.Contains([]int{name, flags, address, broadcast, netmask, mtu, hardware, index}, request):
	case p.thread != nil && request != ethtool: // real drivers may lack that one too
		return p.lackPart(c, fmt.Sprintf("with the request %#x", request))
	default:
		return failure(linux.EOPNOTSUPP)
	}
	raw := p.fetch(at, interfaceRequestSize)
	wanted, _, _ := strings.Cut(string(raw[:interfaceNameSize]), "\x00")
	i := slices.IndexFunc(all, func(face networkInterface) bool { return face.name == wanted })
	if request == name {
		i = int(le.Uint32(raw[interfaceNameSize:])) - 1
	}
	if i < 0 || i >= len(all) {
		return failure(linux.ENODEV)
	}
	face := all[i]
	ip, mask := le.Uint32(face.ip[:]), uint32(1)<<face.prefix-1 // prefixes are whole bytes
	p.put(at, face.request(map[int][]byte{
		name:      le.AppendUint32(nil, uint32(i+1)),
		index:     le.AppendUint32(nil, uint32(i+1)),
		flags:     le.AppendUint32(nil, face.flags),
		mtu:       le.AppendUint32(nil, face.mtu),
		hardware:  append(le.AppendUint16(nil, face.hardware), face.mac[:]...),
		address:   socketAddress(ip),
		netmask:   socketAddress(mask),
		broadcast: socketAddress(ip | ^mask),
	}[request]))
	return 0
}

// listInterfaces fills a struct ifconf. Without a buffer, the caller asks for the size.
func (p *Process) listInterfaces(at int64, all []networkInterface) int64 {
	raw := p.fetch(at, 16)
	room, buffer := int(int32(word(raw, 0))), word(raw, 1)
	var list []byte
	for _, face := range all {
		if buffer == 0 || len(list)+interfaceRequestSize <= room {
			list = append(list, face.request(socketAddress(le.Uint32(face.ip[:])))...)
		}
	}
	p.put(buffer, list)
	p.putInt(at, len(list))
	return 0
}

func (face networkInterface) request(value []byte) []byte {
	b := make([]byte, interfaceRequestSize)
	copy(b, face.name)
	copy(b[interfaceNameSize:], value)
	return b
}

func socketAddress(ip uint32) []byte { return le.AppendUint32([]byte{sockets.AF_INET, 0, 0, 0}, ip) }
