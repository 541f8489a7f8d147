// Package sockets has the TCP, UDP, Unix sockets and pipes of a simulated machine. Results and error
// numbers are those of non-blocking sockets on Linux. No call waits.
//
// # Machines
//
// A machine has one IPv4 address and the loopback addresses 127.0.0.0/8 and ::1. An IPv6 socket also takes IPv4,
// unless it has IPV6_V6ONLY. Packets between machines go through package network, which may lose, delay, double and
// reorder them. Packets within a machine arrive before the call returns, and no fault touches them. An
// address that no machine has is unreachable at once, but a UDP socket can connect to it. Unless a program
// has taken 127.0.0.1:53, the stack answers each DNS query there: the name does not exist.
//
// The stack is the kernel's part. It goes on while the process is paused. When a process ends, its engine
// closes its sockets, and peers get a FIN or a reset. A machine without power is silent. When it is back, it
// answers packets of its old connections with resets.
//
// # TCP
//
// The timers and limits are the defaults of tcp(7): a dial gives up after 127 s, and a connection whose data
// is not confirmed after 924.6 s, or after TCP_USER_TIMEOUT. Timers follow the time of the run, not the clock
// of the machine. A connection keeps 2 MiB to send and 256 KiB that have arrived, unless the program sets
// other sizes. A lost segment is sent again when a later one arrives, or after at least 200 ms.
//
// With Config.SendBuffer, the send buffer begins small, and doubles whenever the peer confirms data of a full one.
// Config.Split lets the parts of a write arrive one after the other. A read always gets all that has arrived.
//
// These things differ from Linux:
//
//   - There is no congestion control and no Nagle's algorithm. Receive buffers do not grow. The buffers of TCP count only data.
//   - With SO_LINGER only close waits, and dup2 and close_range do not. The connection ends in the same way.
//   - With SO_REUSEPORT, the oldest socket gets all connections or datagrams.
//   - Two sockets that dial each other are both refused.
//   - Some options only keep their value. Linux, too, skips TCP_DEFER_ACCEPT with SYN cookies, and TCP_FASTOPEN without a
//     cookie of its own. SO_PRIORITY, SO_MARK, SO_BUSY_POLL, TCP_QUICKACK, TCP_THIN_LINEAR_TIMEOUTS, TCP_WINDOW_CLAMP and MSG_MORE
//     only change when TCP sends, or need rules of the network. TCP_INFO has only the state.
//   - IP_RECVERR reports errors, but their queue stays empty, as if the receive buffer were full.
//   - A socket can bind a foreign address with IP_FREEBIND or IP_TRANSPARENT, but cannot send from it.
//   - Urgent data, broadcast, multicast and raw sockets are missing. The only control messages are those for the
//     addresses, the traffic class and the hop limit of a datagram.
//   - TCP dials get their ports in turn. Other ephemeral ports are drawn, but differ from each other and from those of dials.
//
// # Names of packets
//
// A disturbance names its packet by the link, the kind, the connection and an ordinal. A connection is named
// by the port that was dialled, and by the number of earlier dials from that machine to that port. Segments
// that are sent again, probes and acknowledgements are kinds of their own. So a data segment keeps its name
// when the loss of another packet is deleted from a case.
package sockets
