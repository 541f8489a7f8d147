// Package stage has what runs of all protocols share: a run ([Run]) and a machine ([Machine]).
//
// A run has the kernel, the fates, the links, and the list of violations. A machine has a disk. It
// crashes, loses power, pauses and returns. The protocol decides what runs on a machine and what
// must be true of it: internal/cores/world runs Raft, internal/register a register without a leader,
// and internal/paxos/cluster EPaxos and SDPaxos.
//
// Every run has three parts. Faults strike until the fault window closes. Then the [Referee] ends
// all faults, and clients begin their last operations. At the deadlines that follow, the protocol
// checks what must be true.
package stage
