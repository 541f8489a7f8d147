// Package register runs a register without a leader (package abd) in the simulator, with the same
// links, disks and faults as Raft, and with the same judge of linearizability.
//
// It shows how to host another protocol, and it shares no code with Raft.
//
//   - Servers n1, n2, ... are replicas. They have disks and no clocks, so there are no faults of
//     clocks. None of them leads, so no fault is aimed at a leader. The members never change. A
//     replica never loses its data, so disks are not damaged.
//   - Clients c1, c2, ... read and write keys. Each has one operation under way at a time, and
//     sends it to all replicas.
//
// The judges check that the history of each key is linearizable (the order of the timestamps is the
// witness), that no two writes share a timestamp, that a majority has what an operation returns
// when it returns, that replicas keep what they said they have, and that clients make progress
// after the faults.
package register
