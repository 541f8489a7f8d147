// Package counters has the numbers that a run reports. All systems count machines, links, disks and operations. The other
// numbers are those of Raft cores, and each other system adds its own as an OwnCount.
package counters

import (
	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/network"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
)

// Counts says how often things happened in a run.
type Counts struct {
	Elections, Candidacies, StepDowns, Truncations uint64
	Redirects, Forwards, Repeats, Dropped          uint64
	// Operations that were given up because their only attempt was reported as lost, or refused as
	// too large.
	Undone                                        uint64
	Crashes, PowerLosses, Restarts, Panics, Halts uint64
	StartsRefused, DamageRecognised               uint64
	// Disks whose damage was repaired because a server could not have noticed it.
	DamageWithdrawn uint64
	// Servers that stayed down for half of the liveness phase.
	Absences uint64
	// Comparisons of a recovery with the decoded bytes of a disk, made at commitments.
	RecoveriesCompared uint64

	Configurations, JointConfigurations uint64 // applied, summed over servers
	// Requests to change the membership; and those that entered the log.
	ChangesAsked, ChangesBegun uint64
	// Of ChangesAsked, those refused because another change was in progress.
	ChangesPending            uint64
	MembershipsReached        uint64
	Joined, Rejoined, Retired uint64 // servers
	// Begun; and those after which the leader stepped down.
	Transfers, Transferred                    uint64
	Snapshots, SnapshotsSaved, JointSnapshots uint64
	Installations, Compactions                uint64
	SnapshotsPostponed                        uint64 // because the disk was full
	// Answered without a log entry, except stale and sequential reads.
	Reads             uint64
	Stale, Sequential Behind // how old the answers to these reads were
	// Reads that waited until the server was as new as the state that the client had seen.
	ReadsWaited                           uint64
	SessionsOpened, SessionsGone, Expired uint64
	// Commands that waited in the state machine for the previous one of their session.
	Reordered uint64
	// Commands that a leader kept until the previous one had arrived.
	HeldBack uint64
	// Commands executed although the client had given up the previous one.
	GapsGivenUp uint64
	// Commands that a client sent again by another way.
	Detours uint64
	Delayed uint64 // messages that arrived at a paused machine
	Waited  uint64 // events that arrived at a busy server
	Shed    uint64 // requests that a busy server dropped
	// Virtual time of the faults, and the part of it in which LIVE/quorum-without-answer could report a
	// client.
	FaultMillis, JudgedMillis uint64
	JudgedRuns                uint64 // 1 if that part is not empty

	// ReadsBy counts the answered operations by kind of read. All operations that went through the
	// log count as ReadLog.
	ReadsBy          [client.ReadSequential + 1]uint64
	SequentialWaited uint64 // sequential reads among ReadsWaited

	Situations [situationEnd]uint64 // by Situation

	Routing  RoutingCounts
	Practice PracticeCounts

	Messages   [16]uint64 // by raft.MessageType
	Moments    [32]uint64 // by server.Moment
	Network    network.Stats
	Faults     faults.Counts
	Disk       disk.Stats // summed over servers
	Operations workload.Operations
	Locks      workload.LockCounts
	Committed  uint64 // entries, including no-ops
	Executed   uint64 // commands that were executed
}

// Number is one number of Counts. Its name does not change.
type Number struct {
	Group string // "cluster"
	Name  string // "step_downs"
	Count *uint64
	Doc   string // what is counted, in one short sentence
}

// Numbers returns the numbers of c that are not lists, in the order of a report.
func (c *Counts) Numbers() []Number {
	return append([]Number{
		{"cluster", "elections", &c.Elections, "a server began to lead a term"},
		{"cluster", "candidacies", &c.Candidacies, "a server stood for election in a term"},
		{"cluster", "step_downs", &c.StepDowns, "a leader stopped leading its term"},
		{"cluster", "truncations", &c.Truncations, "a server replaced the end of its log by other entries"},
		{"cluster", "committed", &c.Committed, "entries that were committed, including entries without a command"},
		{"cluster", "executed", &c.Executed, "commands that took effect"},
		{"cluster", "faults_ms", &c.FaultMillis, "virtual time of the phase with faults, in milliseconds"},
		{"cluster", "progress_judged_ms", &c.JudgedMillis, "the part of this time in which a checker could report a client that has waited for too long"},
		{"cluster", "progress_judged_runs", &c.JudgedRuns, "runs that have such a part"},
		{"clients", "redirects", &c.Redirects, "a server that does not lead redirected a client or front to another server"},
		{"clients", "forwards", &c.Forwards, "a request that a server forwarded to the leader"},
		{"clients", "repeats", &c.Repeats, "a second copy of an executed command was committed, counted at each server"},
		{"clients", "reordered", &c.Reordered, "a command waited in the state machine for the previous one of its session, counted at each server"},
		{"clients", "held_back", &c.HeldBack, "a leader kept a command until the previous one of its session arrived"},
		{"clients", "gaps_given_up", &c.GapsGivenUp, "a command was executed although the previous one never will be, because its client gave it up"},
		{"clients", "detours", &c.Detours, "a client retried a command at another server or front"},
		{"clients", "dropped", &c.Dropped, "an attempt was reported as lost: another entry was committed in its place"},
		{"clients", "undone", &c.Undone, "an operation was given up because its only attempt was reported as lost, or refused as too large"},
		{"clients", "reads", &c.Reads, "reads that were answered without a log entry, except stale and sequential reads"},
		{"clients", "answered_by_log", &c.ReadsBy[client.ReadLog], "operations of clients that were answered through the log, including commands"},
		{"clients", "reads_leader", &c.ReadsBy[client.ReadLeader], "reads that the leader answered after it confirmed its leadership (ReadIndex)"},
		{"clients", "reads_lease", &c.ReadsBy[client.ReadLease], "reads that the leader answered under its lease"},
		{"clients", "reads_follower", &c.ReadsBy[client.ReadFollower], "reads that a server answered from its own state, at an index that the leader confirmed"},
		{"clients", "reads_stale", &c.ReadsBy[client.ReadStale], "reads that a server answered at once from its own state"},
		{"clients", "reads_sequential", &c.ReadsBy[client.ReadSequential], "reads that a server answered from a state at least as new as the client had seen"},
		{"clients", "reads_waited", &c.ReadsWaited, "stale and sequential reads that waited until the server was as new as the client had seen"},
		{"clients", "sequential_waited", &c.SequentialWaited, "the sequential ones among reads_waited"},
		{"clients", "stale_behind", &c.Stale.Late, "responses to stale reads that lacked a committed entry"},
		{"clients", "stale_entries_behind", &c.Stale.Entries, "sum of the entries that these responses lacked"},
		{"clients", "stale_us_behind", &c.Stale.Micros, "sum of the times since the first lacking entry was committed, in microseconds"},
		{"clients", "sequential_behind", &c.Sequential.Late, "responses to sequential reads that lacked a committed entry"},
		{"clients", "sequential_entries_behind", &c.Sequential.Entries, "sum of the entries that these responses lacked"},
		{"clients", "sequential_us_behind", &c.Sequential.Micros, "sum of the times since the first lacking entry was committed, in microseconds"},
		{"clients", "sessions_opened", &c.SessionsOpened, "sessions that were opened, counted at each server"},
		{"clients", "sessions_gone", &c.SessionsGone, "a command of an expired session was committed, counted at each server"},
		{"clients", "expired", &c.Expired, "a client was told that its session had ended"},
		{"servers", "crashes", &c.Crashes, "a server's process died"},
		{"servers", "power_losses", &c.PowerLosses, "a server's machine lost power"},
		{"servers", "restarts", &c.Restarts, "a server started again"},
		{"servers", "panics", &c.Panics, "a server's code panicked"},
		{"servers", "halts", &c.Halts, "a server stopped itself because it could not continue safely"},
		{"servers", "starts_refused", &c.StartsRefused, "a server refused to start with the data on its disk"},
		{"servers", "damage_recognised", &c.DamageRecognised, "a server noticed at its start that it had lost a part of its log"},
		{"servers", "damage_withdrawn", &c.DamageWithdrawn, "the simulator repaired corruption that the server could not have noticed"},
		{"servers", "delayed", &c.Delayed, "a message waited for a paused machine"},
		{"servers", "waited", &c.Waited, "a message, request, sync or deadline waited for a busy server"},
		{"servers", "shed", &c.Shed, "an overloaded server dropped a request that had waited for too long"},
		{"servers", "absences", &c.Absences, "servers that stayed down for the first half of the recovery"},
		{"servers", "recoveries_compared", &c.RecoveriesCompared, "when a server committed an entry, a checker recovered the log as after a power loss, and compared it with the bytes on the disk"},
		{"features", "configurations", &c.Configurations, "configurations that were applied, counted at each server"},
		{"features", "joint_configurations", &c.JointConfigurations, "the joint ones among them"},
		{"features", "changes_asked", &c.ChangesAsked, "an operator asked a leader to change the membership"},
		{"features", "changes_begun", &c.ChangesBegun, "such a change entered the log"},
		{"features", "changes_pending", &c.ChangesPending, "such a change was refused because another one was in progress"},
		{"features", "memberships_reached", &c.MembershipsReached, "the cluster reached the membership that the operator had to bring about"},
		{"features", "joined", &c.Joined, "a new server was started to join the cluster"},
		{"features", "rejoined", &c.Rejoined, "a former member joined again with an empty disk"},
		{"features", "retired", &c.Retired, "the operator stopped a server that was no longer a member"},
		{"features", "transfers", &c.Transfers, "a leader began to hand over the leadership"},
		{"features", "transferred", &c.Transferred, "a leader stepped down while it handed over the leadership"},
		{"features", "snapshots", &c.Snapshots, "snapshots of the state machine that were taken"},
		{"features", "snapshots_saved", &c.SnapshotsSaved, "snapshots that became durable"},
		{"features", "snapshots_postponed", &c.SnapshotsPostponed, "a server postponed a snapshot because its disk was full"},
		{"features", "joint_snapshots", &c.JointSnapshots, "snapshots that were taken in a joint configuration"},
		{"features", "installations", &c.Installations, "a server replaced its state by a snapshot of the leader"},
		{"features", "compactions", &c.Compactions, "a log was allowed to drop the entries that a snapshot covers"},
		{"locks", "lock_acquisitions", &c.Locks.Acquisitions, "a client acquired a lock"},
		{"locks", "lock_handed_over_by_release", &c.Locks.ReleaseHandOver, "of these, locks that the previous holder had released"},
		{"locks", "lock_handed_over_by_expiry", &c.Locks.ExpiryHandOver, "of these, locks whose previous holder had expired"},
		{"locks", "lock_owners_expired", &c.Locks.Expirations, "owners of locks that expired because they were silent"},
		{"locks", "lock_watches_fired", &c.Locks.WatchesFired, "a client was told that a lock which it watches has changed"},
		{"locks", "lock_tokens_refused", &c.Locks.TokensRefused, "a write was refused because its fencing token was too old"},
		{"locks", "lock_believed_by_two", &c.Locks.Overlaps, "a client believed that it held a lock while another client believed the same"},
	}, append(c.Practice.numbers(), c.Routing.numbers()...)...)
}

// Add adds the counts of other.
func (c *Counts) Add(other *Counts) {
	others := other.Numbers()
	for i, n := range c.Numbers() {
		*n.Count += *others[i].Count
	}
	c.Stale.Answers += other.Stale.Answers
	c.Sequential.Answers += other.Sequential.Answers
	for i, n := range other.Situations {
		c.Situations[i] += n
	}
	for i, n := range other.Messages {
		c.Messages[i] += n
	}
	for i, n := range other.Moments {
		c.Moments[i] += n
	}
	c.Network.Add(&other.Network)
	c.Faults.Add(other.Faults)
	c.Disk.Add(&other.Disk)
	c.Operations.Invoked += other.Operations.Invoked
	c.Operations.Completed += other.Operations.Completed
	c.Operations.Abandoned += other.Operations.Abandoned
}

// OwnCount is a number that only one protocol has. Its name does not change.
type OwnCount struct {
	Group string // of a report: "register"
	Name  string // "ties_broken"
	Count uint64
	Doc   string // what is counted, in one short sentence
}

// Behind says how old the answers to reads were that need not see the newest state. No judge
// uses it: these reads are judged by index.
type Behind struct {
	Answers uint64
	Late    uint64 // answers that lacked a committed entry
	Entries uint64 // sum of the entries that they lacked
	// Sum of the times since the first lacking entry was committed, in microseconds of virtual
	// time.
	Micros uint64
}
