// Package network carries bytes between processes in virtual time. It knows nothing of the
// protocol.
//
// Terms:
//
//   - A link is the way from one process to another. The way back is another link.
//   - A packet is what one Send puts on a link: bytes, and a label that names them for fates and
//     traces.
//   - The calm delay of a link is fixed. It follows from the two process ids, so that links differ
//     and another process changes no link. With [Sites], it includes the distance between them.
//
// Three things can happen to a packet: it is lost; it is doubled, and the copy arrives some time
// after the original should have; it is late. These are three purposes of one subject, so each can
// be deleted from a case alone.
//
// # Cuts
//
// A cut closes a link for a time. A packet is dropped if its link is cut when it is sent or when it
// arrives. A packet that is sent before a cut and arrives after its end gets through. Cuts are
// counted, so they may overlap. With Config.Hold, a cut link keeps back packets that are sent into
// it, as a stalled connection does, and delivers them later.
//
// # Bandwidth
//
// By default a link takes any number of packets at once. With Config.Bandwidth, packets leave one
// after the other, and the delay of a packet begins when it has left. The number of packets that
// wait is bounded, or a newer packet replaces one that waits ([Policy]).
//
// The network knows when a packet will leave at the time when it is sent. So a queue is a list of
// times, and needs no events. The arrival of a packet that is replaced later stays in the kernel,
// and does nothing.
package network
