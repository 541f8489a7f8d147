// Package watch judges runs of Raft, and counts what happens in them.
//
// The hosts of servers and fronts (package internal/cores/world) report each event once, to the
// [Server], the [Front] or the [Watcher] of the run. The methods for this are in events.go. They
// may be called on nil, and then do nothing: that is a run without watchers.
//
// Watchers do not affect a run. They read servers through [Host] and the rest of the run through
// [Run], and change only their own data.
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
// A [Narrator] gets a run as lines for people. The shadow logs that this needs exist only if there
// is a Narrator.
//
// # Files
//
// Judges:
//   - observe.go and reportedlog.go report the status and the log of a server to package checker.
//   - durable.go, disks.go and recovery.go do so for disks, reads.go for reads that bypass the log,
//     routes.go for the ways of requests, and logtime.go for log time.
//   - leases.go and silence.go are judges that need the clock of a machine.
//   - progress.go checks that clients get answers while faults go on, and workingquorum.go finds the
//     servers that should answer them.
//   - encoding.go compares messages with their encoding.
//   - campaigns.go judges elections, followers.go what a leader sends, transfers.go transfers of
//     leadership, and snapshots.go when snapshots are taken.
//   - standing.go judges what followers do about a silent leader, overtaking.go what they do with
//     appends that overtake each other, and readrounds.go how many messages reads cost.
//   - beliefs.go, claims.go, claimedanswers.go and claimedreplies.go compare with the truth what servers
//     believe and tell. outcomes.go and handovers.go judge what an operator gets.
//   - restarts.go judges whether a server respects what it may have promised before a restart.
//   - undeclared.go has what depends on the promises of a core that go beyond the paper.
//   - periodic.go checks what a cluster must do without being asked.
//   - deadlines.go checks what must be true after the faults, conclude.go what remains at the end.
//
// Situations and counters:
//   - Package counters lists all situations. proposals.go, elections.go and situationtracker.go
//     recognise them.
//   - counts.go, optimisations.go and staleness.go add to its counters.
//
// Output:
//   - story.go connects package story, which turns a run into text, or into the events of a record.
//   - statetrace.go writes states into traces, and meter.go measures operations.
package watch
