package hosted

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/hosted/wasi"
)

// This file passes the calls of a program to package sockets. Package overlay is the other side.

// stream is a socket or the end of a pipe.
type stream struct{ open linux.Pollable }

// Info implements wasi.Descriptor.
func (stream) Info() wasi.Info { return wasi.Info{Kind: wasi.KindStream} }

// Ready implements wasi.Descriptor.
func (s stream) Ready(write bool) bool {
	reads, writes := s.open.Ready()
	return write && writes || !write && reads
}

// Read implements wasi.Descriptor.
func (s stream) Read(p []byte) (int, wasi.Errno) { return counted(s.open.Read(p)) }

// Write implements wasi.Descriptor.
func (s stream) Write(p []byte) (int, wasi.Errno) { return counted(s.open.Write(p)) }

// Close implements wasi.Descriptor.
func (s stream) Close() { s.open.Close() }

// socket is a TCP socket, or a part of a UDP socket.
type socket struct {
	stream
	inet    *sockets.Socket
	process *process
}

func (p *process) socketOf(k *sockets.Socket) socket { return socket{stream{k}, k, p} }

// openSocket is socket(2).
func (p *process) openSocket(kind int) (wasi.Descriptor, wasi.Errno) {
	k, e := p.node.sockets.Socket(sockets.AF_INET, kind, 0)
	switch {
	case e != 0:
		return nil, errno(e)
	case kind == sockets.SOCK_DGRAM:
		p.datagrams = append(p.datagrams, k)
		return datagrams{p.socketOf(k)}, 0
	}
	return p.socketOf(k), 0
}

// Accept implements wasi.Listener.
func (s socket) Accept() (wasi.Descriptor, wasi.Errno) {
	k, e := s.inet.Accept()
	if e != 0 {
		return nil, errno(e)
	}
	return s.process.socketOf(k), 0
}

// These are the calls of sockets that WASI lacks, as in calls.go.txt of package overlay.
const (
	callBind = iota
	callListen
	callConnect
	callShutdown
	callLocal
	callPeer
	callSetOption // the argument has the level from bit 48 on, the name from bit 32 on, and the value
	callLinger    // the argument has the seconds; below 0 switches it off
)

// Control makes one of these calls.
func (s socket) Control(call int, argument int64) (int64, wasi.Errno) {
	k, le, e := s.inet, binary.LittleEndian, linux.EINVAL
	switch call {
	case callBind:
		e = s.process.reached(argument, k.Bind)
	case callListen:
		e = k.Listen(int(argument))
	case callConnect:
		e = s.process.reached(argument, k.Connect)
	case callShutdown:
		e = k.Shutdown(int(argument))
	case callLocal:
		return packAddress(k.Local()), 0
	case callPeer:
		return packAddress(k.Accepted()), 0
	case callSetOption:
		e = k.SetOption(int(argument>>48), int(uint16(argument>>32)), le.AppendUint32(nil, uint32(argument)))
	case callLinger:
		const levelSocket, linger = 1, 13
		value := uint64(0)
		if argument >= 0 {
			value = uint64(argument)<<32 | 1
		}
		e = k.SetOption(levelSocket, linger, le.AppendUint64(nil, value))
	}
	return 0, errno(e)
}

// packAddress returns an address as a number: the IPv4 address from bit 16 on, and the port.
func packAddress(a sockets.Address) int64 {
	if !a.IP.IsValid() {
		return 0
	}
	ip := a.IP.Addr().As4()
	return int64(binary.BigEndian.Uint32(ip[:]))<<16 | int64(a.IP.Port())
}

func unpackAddress(n int64) sockets.Address {
	var ip [4]byte
	binary.BigEndian.PutUint32(ip[:], uint32(n>>16))
	return sockets.Inet(netip.AddrPortFrom(netip.AddrFrom4(ip), uint16(n)))
}

// reached calls use with an address. A story says which addresses there are if the program asks for another one.
func (p *process) reached(packed int64, use func(sockets.Address) linux.Errno) linux.Errno {
	address := unpackAddress(packed)
	e := use(address)
	if w := p.node.world; e == linux.ENETUNREACH || e == linux.EADDRNOTAVAIL {
		text := fmt.Sprintf("cannot use the address %v: the servers are %v to %v", address.IP, addressOf(1), addressOf(w.nodes[len(w.nodes)-1].Proc))
		w.tell(p.node.Proc, "%s", text)
		if events := w.stage.Events; events != nil {
			events.Add(p.node.Proc, kind.Told, text)
		}
	}
	return e
}

// datagrams is a UDP socket. What the program reads and writes begins with the packed address of the other end.
type datagrams struct{ socket }

const addressSize = 8

// Read implements wasi.Descriptor.
func (d datagrams) Read(p []byte) (int, wasi.Errno) {
	if len(p) < addressSize {
		return 0, wasi.ErrInvalid
	}
	n, from, _, e := d.inet.ReceiveFrom(p[addressSize:], 0)
	if e != 0 {
		return 0, errno(e)
	}
	binary.LittleEndian.PutUint64(p, uint64(packAddress(from)))
	return addressSize + n, 0
}

// Write implements wasi.Descriptor. An address below 0 stands for the peer of a connected socket.
func (d datagrams) Write(p []byte) (int, wasi.Errno) {
	if len(p) < addressSize {
		return 0, wasi.ErrInvalid
	}
	var to sockets.Address
	if packed := int64(binary.LittleEndian.Uint64(p)); packed >= 0 {
		to = unpackAddress(packed)
	}
	if _, e := d.inet.SendTo(p[addressSize:], to); e != 0 {
		return 0, errno(e)
	}
	return len(p), 0
}

// Close implements wasi.Descriptor.
func (d datagrams) Close() {
	d.process.datagrams = slices.DeleteFunc(d.process.datagrams, func(k *sockets.Socket) bool { return k == d.inet })
	d.socket.Close()
}
