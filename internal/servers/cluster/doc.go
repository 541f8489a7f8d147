// Package cluster runs real servers and their clients, as a cluster.toml describes them. It is the
// protocol "native" of package scenarios. Every process is an unmodified Go program on its own simulated
// Linux machine: the servers are n1, n2, ... at 10.0.0.1, ..., and the clients c1, ... at 10.0.1.1, ...
// Package clusterfile reads that file.
//
// Servers run as processes, because a profile promised little gain from running them inside the simulator.
//
// A run has three phases:
//
//  1. The servers start in the order that the file gives, and the clients when all servers are ready.
//  2. The fault window begins when the cluster has formed (see window.go). In one of eight runs it begins at once,
//     to test the start. A fault that a case lists strikes at its own time.
//  3. When the fault window closes, all servers run again, and each client must get its answers. The run ends
//     a timeout after the last one.
//
// A server that ends by itself breaks a rule, unless an exemption says why it may (see exit.go). A
// program that needs something that the simulator lacks is an error of the run, and never a violation.
//
// # What a seed draws
//
// Package draw chooses the profile, the servers and the families of faults. If "power" is permitted, most faults of "rot" come
// with a power loss.
//
// Small servers also get a fixed number of faults at syncs and places (see surefaults.go).
//
// A wide run has most operations, with like weights. A third of the others have only about three, mostly the heavy ones. In half of the runs, most
// operations repeat a few sets of options. Each client is up to 4 times as fast or 16 times as slow as
// workload.pause, sends in bursts or not, and asks one server or all. A busy client sends just before a fault
// begins or ends. A client slows down after errors, and does at most about 4 times the operations that
// workload.pause gives. It mostly avoids servers that are down.
//
// Three clients in four follow cues, with about half of their operations. They go to a server that has just recovered,
// reached a milestone, begun a long stall, or logged a rare kind of line, with the keys and options of recent operations.
//
// # How the search aims its faults
//
// A place is a lock, a channel operation or a call of the disk, with its two innermost callers outside the
// standard library. A cue is a kind of log line, a simclient.Milestone of a server, the beginning or the end
// of a stall, a request, or a step of a recovery. A seed draws once for each place and cue, so a rare one
// is about as likely to be hit as a busy one. The command explain names both:
//
//	a goroutine of n1 stands still for 70ms in main.watchLocks (main.go:123)
//	7ms after n1 logs a line like "saved a snapshot", n1 is killed, and is back after 200ms
//
// An aimed fault kills, stops, pauses or cuts off that server, the leader, the others or all. An aimed pause
// can be a freeze: the packets of the other servers arrive only after it, each link with a lag of its own.
// A seed file has a hash of the functions and of the lines within them, or of the first words of the log line.
// So the fault keeps its place when other code changes.
//
// Most profiles have a focus: they repeat one way of aiming. The files named stalls, cues, sends, triggers, majorities and sweep
// draw these faults.
package cluster
