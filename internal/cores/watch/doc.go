// Package watch judges runs of Raft, and counts what happens in them.
//
// The hosts of servers and fronts (package internal/cores/world) report each event once, to the
// [Server], the [Front] or the [Watcher] of the run. The methods for this are in events.go. They
// may be called on nil, and then do nothing: that is a run without watchers.
//
// Watchers do not affect a run. They read servers through [facts.Host] and the rest of the run through
// [facts.Run], and change only their own data.
//
// # What judges see
//
// Judges see a log as far as the server has handed it out to be written. Of a leader they see its
// whole log, because a leader sends entries before it writes them.
//
// What is on a disk follows from its bytes: package ledger decodes those that a power loss is
// certain to leave. At one new commitment in a hundred, the storage itself recovers from these
// bytes too, and must come to the same result.
//
// # Situations
//
// A situation is something that users of Raft have to understand, such as a leader that dies when
// its entry is on a majority, or two leaders at the same time. Situations are counted in every run,
// without allocation and outside the digest. Some can be told only later: whether an entry that was
// not committed is lost or survives. The package remembers such entries until then, and at most
// 4096 of them.
//
// A Narrator gets a run as lines for people. The shadow logs that this needs exist only if there
// is a Narrator.
//
// # Packages
//
// This package takes the events, keeps the facts that all watchers share, and passes each event on. The packages below it
// hide their state, and do not import each other. others.go has the little that one needs from another.
//   - accounts: what a server owes to clients and to other servers, and its limits.
//   - beliefs: whether a server believes and tells the truth, and what an operator gets.
//   - disks: the bytes that a disk is certain to keep.
//   - progress: whether clients get answers, during the faults and after them.
//   - situations: counts, and no rules.
//
// # Files
//
// The judges here compare what a server does with the messages that it has got:
//   - observe.go, reportedlog.go and durable.go report the status, the log and the writes of a server to package checker.
//   - reads.go and readquorum.go judge reads that bypass the log, routes.go the ways of requests, and logtime.go log time.
//   - leases.go and silence.go are judges that need the clock of a machine.
//   - encoding.go compares messages with their encoding.
//   - campaigns.go judges elections, followers.go what a leader sends, owed.go what it answers, and transfers.go transfers of
//     leadership.
//   - standing.go judges what followers do about a silent leader, overtaking.go what they do with
//     appends that overtake each other, and readrounds.go how many messages reads cost.
//   - undeclared.go has what depends on the promises of a core that go beyond the paper.
//   - periodic.go checks what a cluster must do without being asked, and conclude.go what remains at the end.
//
// story.go connects package story, which turns a run into text, or into the events of a record. statetrace.go writes states
// into traces, and meter.go measures operations.
package watch
