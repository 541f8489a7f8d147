// Package paxos has what EPaxos and SDPaxos share: one log of commands for each server, and Paxos
// for each place in these logs. It has no clock, disk or network. The membership is fixed.
//
// Terms:
//
//   - A command is named by the server that proposes it, its coordinator, and by its number there:
//     n2.17. It has one payload for ever. The servers decide whether it is that payload or a no-op,
//     and in EPaxos also on which commands it depends.
//   - Ballot 0 of a command belongs to its coordinator. Ballot b > 0 belongs to server
//     (b-1) mod n + 1, which recovers the command with it.
//   - Two commands conflict if they have the same key, and one of them writes.
//
// A [Replica] accepts, commits and recovers commands, sends messages again, lets other servers catch
// up, and prunes executed commands. A [Protocol] says how ballot 0 begins, what a recovery does if it
// finds no vote, and in which order commands execute: see the packages epaxos and sdpaxos. Package
// server adds the disk and the clients, and package cluster the simulator and the judges.
package paxos
