// Package raft is the consensus core: a function of state, input and local time. It has no
// goroutine, clock, I/O, logger or global variable. The vocabulary is that of etcd's raft package.
// "Paper" is Ongaro and Ousterhout 2014, "thesis" is Ongaro 2014.
//
// The host calls Step, Propose, Tick and Campaign with the local monotonic time. It takes the work
// to do from Ready, and reports back with Advance when a write is durable and with Applied when
// entries are applied.
//
// A returned error means that the input was wrong. A panic means that a guarantee of Raft, or a
// duty of the host towards the core, was broken. The panic names it.
//
// A code such as (R10) in a comment is the number of a planted bug in docs/evidence/planted-bugs.md, which
// breaks the rule of that comment.
//
// Terms:
//
//   - A ticket numbers a Ready that has something to make durable. Several tickets may be pending.
//     They become durable in order.
//   - An entry is handed once a Ready carried it, and stable once the ticket of that Ready was
//     acknowledged.
//   - A round is a number that the leader puts on appends and heartbeats, and that replies repeat.
//   - Quorum contact is the newest time t such that a quorum answered a message sent at t or later.
//   - Leader stickiness: a server that heard a leader within the election timeout ignores requests
//     for votes (thesis §4.2.3).
//
// # Time and memory
//
// Time is any int64 of nanoseconds. The core never goes back in time: it replaces a smaller time by
// the largest that it has seen. A call of Tick before the deadline changes nothing. The host
// delivers waiting input before it calls Tick. So a server that was paused hears its leader before
// it starts an election.
//
// The caller may reuse a message after Step and the data after Propose, because the core copies
// what it keeps. The buffers in a Ready are valid until the next Ready, so the host copies the
// messages that it sends later. The data of an entry never changes.
//
// Config.Jitter returns the random part of the election timeout. Without it, the core derives this
// part from the server id and the term, so that servers do not time out together.
//
// # Writes
//
// Several Readies may be pending, so that a slow disk does not hold back heartbeats.
// Config.MaxPendingAppends bounds their number. Messages that depend on an entry which the core has
// not handed out yet stay in the core.
//
// Ready.Messages may leave before the write. Among them are the appends of a leader, which writes
// its own log in parallel (thesis §10.2.1). Ready.Dependent must wait for this ticket and all
// earlier ones: votes, requests for votes, and acknowledgements.
//
// When the log is truncated, all pending tickets are reduced to the entries before the cut. The
// index and the term of an entry are not enough to decide whether it is durable. The same entry can
// be written, cut off, and written again. Then the disk holds the content of the second write until
// the third is acknowledged.
//
// A candidate counts its own vote when that vote is durable. So term and vote of a leader are
// durable before it sends anything as a leader. Otherwise a cluster with a single voter could elect
// it twice in one term, before and after a power loss.
//
// A leader counts its own entries when they are stable. A follower acknowledges only entries that
// the append has verified, and only after they are durable. HardState.Commit never names an entry
// that may be missing on the disk.
//
// A leader refuses proposals when too many entries are pending (Config.MaxUncommitted). An entry is
// pending until it is committed and also durable on the leader's own disk.
//
// A leader whose disk hangs can still send heartbeats and commit entries, but it applies nothing
// and answers no client. So it steps down after StalledTimeouts election timeouts, and does not
// stand for election until its disk works again. The same holds if the host applies no entries.
//
// # Membership
//
// A configuration is in force as soon as its entry is in the log, committed or not (paper §6,
// thesis §4.1). It is no longer in force when that entry is cut off. The core keeps the newest
// configuration, and all that can be in force again after a cut. So a candidate knows every change
// that it has in its log, and to roll back a change is to forget a record.
//
// A leader accepts a change if it has committed an entry of its own term and if the configuration
// in force is committed. At most one voter is added or removed directly. All other changes go
// through a joint configuration, which the leader leaves by itself unless the change says
// otherwise. The entry of a change holds the resulting configuration, because a server that joins
// has not seen the one before.
//
// A server campaigns if it is a voter in the configuration in force. It also campaigns if it was a
// voter in the configuration before, as long as the newer one may be uncommitted: it may be the
// only server that has the entry which removes it (thesis §4.2.2). Any other server forgets a
// leader that is silent for an election timeout, so that it sends no client there.
//
// A server that was removed and added again is a new member with a new epoch. Appends, heartbeats
// and requests for votes carry the epoch. Answers repeat it, so a leader ignores answers of the
// former member.
//
// # Servers that may have forgotten
//
// A new member starts on a disk without a configuration (InitialState.JoinedAfter). The same id may
// have belonged to a former member that voted, so there are two rules:
//
//   - Until the log makes it a member, it votes only for candidates that count it as a member since
//     an entry after JoinedAfter. These candidates mean the new member.
//   - It never answers a leader that counts it as a member since an earlier entry. That leader was
//     deposed, and would count promises that the former member made and the new one does not know.
//
// A server with a damaged log does not vote until its log is as new as the newest entry that it
// lost (InitialState.Lost). Its answers say so (Message.Abstaining). If it answers a heartbeat, the
// leader sends an append. If it refuses an append, the leader lowers the index up to which it counts
// that server's log as replicated.
//
// # Rounds, reads and leases
//
// A leader dates its contact with a follower from the beginning of the round that the follower
// answers, which is never later than the send. This quorum contact decides when a leader without a
// majority steps down (check-quorum, thesis §6.2), when a read is confirmed, and how long a lease
// lasts.
//
// A message of an older round than one heard before does not reset the election timer. So late
// messages of a dead leader do not delay an election.
//
// A linearizable read needs a committed entry of the leader's own term, and a quorum that answers a
// round begun after the request. Followers forward reads to the leader under names that are unique
// across restarts.
//
// A lease lasts one election timeout, less the time that two clocks may disagree on
// (Config.MaxClockDriftPPM). It counts from the beginning of the newest round that a quorum
// answered. During a transfer of leadership there is no lease. After the leader has sent
// MsgTimeoutNow there is none for the rest of the term, because that message may arrive late, and
// the election that it starts ignores leader stickiness. With leases on, a server grants no vote
// for one election timeout after it last heard a leader, unless that leader asked for the election.
// A restarted server grants no vote at all for one election timeout.
//
// # Replication
//
// Followers learn commit indexes from appends and heartbeats. The leader sends an append only to
// announce a commitment if the follower's host waits for one (AwaitCommits, Message.Patient). Such
// an append is marked Quiet, and the follower does not answer it.
//
// Appends can overtake each other. A follower keeps the first append that arrives too early, and
// answers it together with the missing one. It takes the missing one for lost, and says so, after
// an eighth of the heartbeat interval, when a second append shows the same gap, or when the leader
// asks with an empty append. After a stretch with 16 more early appends than fitting ones, the
// follower keeps a whole window of them for the rest of the term. A second or an empty append behind
// a gap then causes no refusal, and a further gap may show only with the next append or heartbeat.
//
// # Snapshots
//
// The core decides which follower needs a snapshot, which piece is next, and whether an arrived
// snapshot counts. The host stores and moves the bytes. The receiver reports how many bytes it has.
// It refuses an outdated snapshot before it touches any bytes. While a snapshot becomes durable, no
// other write is handed out. A snapshot that is being sent keeps the entries after it in the log.
package raft
