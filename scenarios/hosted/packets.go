package hosted

import (
	"net/netip"
	"slices"

	"raftsim/internal/engine/linux/sockets"
	"raftsim/network"
	"raftsim/sim"
)

// The kinds of packets. Their numbers are part of every draw. Requests and replies are those of clients, and the
// others those of package sockets.
const (
	packetConnect uint8 = iota // opens a connection
	packetAccept               // answers it
	packetData
	packetAck
	packetClose // ends one direction
	packetReset // ends the connection at once
	packetRequest
	packetReply
	packetDatagram
	packetUnreachable // says that no program has the port to which a datagram went
	packetResent
	packetProbe
	packetKinds
)

func packetNames() []string {
	return []string{"connect", "accept", "data", "ack", "close", "reset", "request", "reply", "datagram", "unreachable", "resent", "probe"}
}

// socketKinds has the kind of each packet, in the order of sockets.Kinds.
var socketKinds = func() (kinds []uint8) {
	for _, name := range sockets.Kinds() {
		kinds = append(kinds, uint8(slices.Index(packetNames(), name)))
	}
	return kinds
}()

// packetLabel is sockets.Config.Label. Stored seed files have these names.
func packetLabel(kind uint8, number uint64) network.Label {
	return network.Label{Kind: socketKinds[kind], Epoch: number}
}

// addressOf returns the address of a machine.
func addressOf(id sim.ProcID) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, 0, byte(id)}) }

// locate returns the machine that has an address, or 0.
func (w *World) locate(address netip.Addr) sim.ProcID {
	if id := sim.ProcID(address.As4()[3]); int(id) <= w.config.Servers && address == addressOf(id) {
		return id
	}
	return 0
}
