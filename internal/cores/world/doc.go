// Package world runs a Raft cluster in the simulator. It has everything that acts in a run: the
// hosts of servers, clients and fronts, crashes, pauses, clocks, and the operator. Package watch
// has everything that watches.
//
// # One run
//
//  1. Before time 0, the first members get the first state of a cluster on their disks.
//  2. Until the fault window closes (Config.Window), the disturbances of the case strike.
//  3. The referee ends all faults at once: links work again, machines resume, waiting disturbances
//     are dropped, and servers that are down start.
//  4. The liveness phase lasts 20 election timeouts by default (Config.Liveness). After half of it
//     a leader must exist, and every client must have completed a new write.
//  5. At the end, every member must run, and must have applied everything that was committed or be
//     visibly catching up. With Config.EarlyEnd, the run ends as soon as all this has been shown.
//
// With Config.QuietAfter, the members must first catch up without steady writes, between steps 3 and 4 (quiet.go).
//
// A minority of the servers may stay down until half of the liveness phase is over (Config.Absent).
// So the run shows that the other servers can agree without them. All servers return at once if the
// membership was to change, or if a server has lost data or panicked: then the minority may be
// needed.
//
// # Crashes
//
// Between two effects, a server calls its host (Moment). The host asks whether a fault strikes
// there. If so, it returns false, and the server does nothing more. So "power fails after the
// eighth sync of term 2" is one line of a case.
//
// A crash ends the process: every effect that it has not carried out is lost, and the disk keeps
// what was written. A power loss also takes what was not synced, except for the parts that survive
// by chance (package internal/run/disk). Events that were meant for the dead process carry its incarnation,
// and are ignored.
//
// A panic of the server is a violation. It counts as a crash, and the server starts again, at most
// three times. A panic of the simulator itself, or of an application, ends the run with an error.
//
// # Clocks and pauses
//
// Every machine has a clock with a rate and an offset, in integer arithmetic. A server sees only
// its own clock, and the host converts its deadlines to virtual time. If a clock is worse than the
// bound that leases allow for, lease reads are no longer judged from then on, only observed.
//
// A paused machine keeps what arrives, and gets it in order when it resumes. Deadlines that have
// passed come after this input.
//
// # Costs
//
// Work takes no time unless the case sets costs. With costs, a server still handles an event in one
// instant. Then its messages leave later by the time that the work takes, and new input waits in
// order, deadlines too. With asynchronous application the applier is busy, and the server
// continues.
//
// # The operator
//
// The operator changes memberships. It starts new servers on empty disks, and asks the leader of
// the highest term for the next change until the wanted membership is in force. It empties the disk
// of a server only when a configuration without that server is committed. It stops servers that are
// no longer members.
//
// # The way to the leader
//
// Config.Routing says how requests reach the leader. Clients ask servers, which redirect them or
// forward the request. Or they ask fronts (package raft/front). Or they first ask for the leader:
// all servers, or a registry. Answers to this question name the members too, and so do the beacons
// that leaders send to fronts. With Routing.Refresh, clients and fronts know only the first members
// when the run begins, and find the others in this way. A client whose servers no longer answer
// reads the operator's directory.
//
// A split of the cluster cuts off servers and clients. Fronts are on both sides of it.
package world
