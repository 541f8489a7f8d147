package network

import (
	"fmt"
	"slices"
	"strconv"

	"raftsim/sim"
)

// Label names the content of a packet. The network does not interpret it.
type Label struct {
	Kind  uint8  // position in the kinds that were given to Specs
	Epoch uint64 // a term, or a client and its operation (sim.PairedEpoch)
	Alias uint64 // the content, for recordings; no lookup uses it
	Depth uint8  // the sender's count of the responses that have led to this packet; no key or digest has it
	Once  bool   // only a line of the case doubles this packet, and random faults do not
}

// Packet is a packet that was sent. A doubled packet is one Packet that arrives twice. The network
// owns Bytes, which are valid until the handle is released.
type Packet struct {
	From, To sim.ProcID
	Label    Label
	Bytes    []byte
	Sent     sim.Time

	subject sim.Key // without purpose; its ordinal is valid only if the network counts ordinals
	arrives sim.Time
	number  uint64 // sequence number on its link, from 1
	link    int32
	refs    uint8  // arrivals that are still to come or not yet released; 0: free
	changed bool   // its bytes have changed on the way
	sum     uint32 // with changed: the checksum of the bytes that were sent
	void    bool   // a newer packet replaced it before it left: its arrivals are ignored
}

// Packet returns the packet of a handle, for reading. It panics if the packet was released.
func (n *Network) Packet(handle uint32) *Packet {
	p := n.packets[handle]
	if p.refs == 0 {
		panic(fmt.Sprintf("network: packet %d is used after its release", handle))
	}
	return p
}

// Changed reports whether the bytes of p have changed on the way.
func (p *Packet) Changed() bool { return p.changed }

// HasCopy reports whether p was doubled, and neither of its two arrivals has been released.
func (p *Packet) HasCopy() bool { return p.refs > 1 }

// refused reports whether the receiver refuses a packet because of its checksum.
func (n *Network) refused(p *Packet) bool {
	return p.changed && (n.config.Checksum == nil || p.Label.Kind < n.config.Replaceable || n.config.Checksum.Of(p.Bytes) != p.sum)
}

// Arrive gives an arriving packet to its receiver, who must call Release when it no longer needs
// the bytes. If the link is cut, the packet was replaced before it left, or its checksum is wrong,
// Arrive releases the handle and returns nil.
func (n *Network) Arrive(handle uint32) *Packet {
	p := n.Packet(handle)
	if p.void {
		n.Release(handle)
		return nil
	}
	l := &n.links[p.link]
	if l.cuts > 0 {
		n.stats.CutAtArrival++
		n.Release(handle)
		return nil
	}
	if n.refused(p) {
		n.stats.Refused++
		n.Release(handle)
		return nil
	}
	n.stats.Delivered++
	if p.number < l.heard {
		n.stats.Reordered++
	} else {
		l.heard = p.number
	}
	return p
}

// NextArrival returns when the next packet from a process to one with an id below below arrives,
// sim.Never if there is none under way. It costs O(packets under way).
func (n *Network) NextArrival(from, below sim.ProcID) sim.Time {
	next := sim.Never
	for _, p := range n.packets {
		if p.refs > 0 && !p.void && p.From == from && p.To < below && p.arrives > n.kernel.Now() {
			next = min(next, p.arrives)
		}
	}
	return next
}

// Discard does the work of Arrive and Release for a receiver that has crashed.
func (n *Network) Discard(handle uint32) {
	if !n.packets[handle].void {
		n.stats.Unheard++
	}
	n.Release(handle)
}

// Release ends the use of one arrival. After the last one, another packet may reuse the memory.
// Release panics if the packet was already released, because another packet could be overwritten.
func (n *Network) Release(handle uint32) {
	p := n.Packet(handle)
	if p.refs--; p.refs == 0 {
		if p.void {
			p.void = false
			n.voided--
		}
		n.free = append(n.free, handle)
	}
}

// Fold adds the sender, the label and the bytes of a packet to d. It leaves out the alias, the
// handle and the ordinal.
func (n *Network) Fold(handle uint32, d *sim.Digest) {
	p := n.Packet(handle)
	d.Word(uint64(p.From)<<8 | uint64(p.Label.Kind))
	d.Word(p.Label.Epoch)
	d.Bytes(p.Bytes)
}

// Describe appends one line about a packet: "n1>n2 app t3 #4 ~1f2e 37 bytes". Disturbances name the
// packet by the part up to the ordinal. The ordinal is missing in runs that do not count ordinals.
func (n *Network) Describe(handle uint32, dst []byte, v *sim.Vocabulary) []byte {
	p := n.Packet(handle)
	from := len(dst)
	dst = v.AppendKey(dst, p.subject.WithPurpose(PurposeLost))
	dst = slices.Delete(dst, from, from+len(nameLost)+1)
	if !n.counting {
		dst = dst[:len(dst)-len(" #0")]
	}
	if p.Label.Alias != 0 {
		dst = strconv.AppendUint(append(dst, " ~"...), p.Label.Alias, 16)
	}
	dst = append(strconv.AppendInt(append(dst, ' '), int64(len(p.Bytes)), 10), " bytes"...)
	if p.void {
		dst = append(dst, " (replaced)"...)
	}
	return dst
}

// Lost ends the description of an arriving packet that the cut of its link swallows.
const Lost = " (lost: the link is cut)"

// Refused ends the description of an arriving packet with a wrong checksum.
const Refused = " (refused: the checksum is wrong)"

// AppendLoss appends why the packet cannot arrive now: its link is cut (Lost), or its checksum is
// wrong (Refused).
func (n *Network) AppendLoss(dst []byte, handle uint32) []byte {
	switch p := n.Packet(handle); {
	case n.links[p.link].cuts > 0:
		dst = append(dst, Lost...)
	case n.refused(p):
		dst = append(dst, Refused...)
	}
	return dst
}

// Loss says why a packet that arrives now does not reach its receiver: "replaced", "cut" or "checksum".
// It returns "" if it does.
func (n *Network) Loss(handle uint32) string {
	switch p := n.Packet(handle); {
	case p.void:
		return "replaced"
	case n.links[p.link].cuts > 0:
		return "cut"
	case n.refused(p):
		return "checksum"
	}
	return ""
}

// take returns a free handle. Its packet keeps the memory of earlier use.
func (n *Network) take() uint32 {
	if last := len(n.free) - 1; last >= 0 {
		handle := n.free[last]
		n.free = n.free[:last]
		return handle
	}
	n.packets = append(n.packets, new(Packet))
	return uint32(len(n.packets) - 1)
}
