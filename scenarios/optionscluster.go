package scenarios

import (
	"math"
	"slices"
	"strings"
	"time"

	"raftsim/internal/cores/world"
	"raftsim/sim"
)

// Cluster has the options of the servers.
type Cluster struct {
	Nodes                int           `toml:"nodes" doc:"servers the cluster begins with, 1 to 31"`
	ElectionTimeout      time.Duration `toml:"election_timeout" doc:"shortest time without a leader before a server starts an election, at most 1h; the longest is twice as long; a leader with a hung disk steps down after four"`
	HeartbeatInterval    time.Duration `toml:"heartbeat_interval" doc:"time between two heartbeats of a leader; below keep_alive and election_timeout, above a calm round trip"`
	KeepAlive            time.Duration `toml:"keep_alive" doc:"time after which a front gives up a silent leader; above heartbeat_interval"`
	InitialLeader        int           `toml:"initial_leader" doc:"number of the server that starts an election at time 0; 0: each server waits for its election timeout"`
	PreVote              bool          `toml:"pre_vote" doc:"a server asks whether it could win an election before it raises its term"`
	CheckQuorum          bool          `toml:"check_quorum" doc:"a leader steps down if it hears no quorum for an election timeout; followers of a live leader refuse to vote"`
	Forward              bool          `toml:"forward" doc:"followers forward requests to the leader; if false, they redirect the client"`
	Reforward            int           `toml:"reforward" doc:"how many requests a follower can keep, to forward them to the next leader, 0 to 1048576; requires forward"`
	HoldBack             int           `toml:"hold_back" doc:"most commands that a leader keeps until the command before them in their session arrives, 0 to 1048576; others enter the log at once"`
	Jitter               bool          `toml:"jitter" doc:"election timeouts are random; if false, they depend on the server's number and the term"`
	MaxEntriesPerMessage int           `toml:"max_entries_per_message" doc:"most entries in one append, at least 1"`
	MaxInflight          int           `toml:"max_inflight" doc:"most unanswered appends to one follower, at least 1"`
	MaxUncommitted       int           `toml:"max_uncommitted" doc:"uncommitted entries at which a leader refuses more, at least 1"`

	Spares              int           `toml:"spares" doc:"servers that can join the first membership; at most 31 servers in all"`
	Memberships         []string      `toml:"memberships" doc:"memberships that the operator requests, in this order, like \"n1,n2\" or \"n1,n2 learners n3 joint\""`
	Transition          string        `toml:"transition" doc:"how the operator changes the membership: steps (one server at a time, or a joint configuration where the membership says joint), auto (all servers at once; the leader decides how), explicit (all servers at once; the operator ends the joint configuration)"`
	Impatient           bool          `toml:"impatient" doc:"the operator requests the next change while one is under way; the leader must refuse it"`
	KeepDisks           bool          `toml:"keep_disks" doc:"a former member that is added again keeps its disk, and its process if that still runs; if false, or with another core, it gets an empty disk"`
	MaxInflightBytes    int           `toml:"max_inflight_bytes" doc:"most bytes of unanswered entries to one follower, at least 1"`
	MaxUncommittedBytes int           `toml:"max_uncommitted_bytes" doc:"bytes of uncommitted entries at which a leader refuses more, at least 1"`
	MaxBytesPerMessage  int           `toml:"max_bytes_per_message" doc:"most bytes of entries in one append, at least 1; a larger entry is sent alone"`
	MaxCommitted        int           `toml:"max_committed" doc:"most committed entries handed out at once to be applied, at least 1"`
	MaxApplying         int           `toml:"max_applying" doc:"most entries handed out and not yet applied; 0: no limit"`
	MaxPendingAppends   int           `toml:"max_pending_appends" doc:"most log writes under way at the same time; 0: no limit"`
	ParallelAppend      bool          `toml:"parallel_append" doc:"a leader sends entries while it writes them to its own disk"`
	Pipeline            bool          `toml:"pipeline" doc:"a leader sends the next append before the follower answers the last one"`
	AsyncApply          bool          `toml:"async_apply" doc:"servers apply committed entries in the background, apply_delay after they are handed out"`
	ApplyDelay          time.Duration `toml:"apply_delay" doc:"time until committed entries are applied with async_apply; at most election_timeout"`
	ApplyBatch          int           `toml:"apply_batch" doc:"most entries applied at once with async_apply, 1 to 16777216; if clients write more than this in each apply_delay, no checker demands responses"`
	SnapshotEntries     int           `toml:"snapshot_entries" doc:"entries applied between two snapshots; 0: no automatic snapshots, or one every 10000 entries if run.window is above 1m"`
	RetainEntries       int           `toml:"retain_entries" doc:"entries that stay in the log before a snapshot, for followers that are slightly behind"`
	ChunkBytes          int           `toml:"chunk_bytes" doc:"most bytes of a snapshot in one message, at least 1"`
	SegmentBytes        int           `toml:"segment_bytes" doc:"bytes of a log file, at least 64"`
	SessionTTL          time.Duration `toml:"session_ttl" doc:"log time after which an idle client session expires, at least four election timeouts; 0: sessions never expire"`
	LeaseReads          bool          `toml:"lease_reads" doc:"a leader with a lease answers reads without asking a quorum; requires check_quorum"`
	ClockDrift          int           `toml:"clock_drift" doc:"parts per million by which leases allow two clocks to differ, 1 to 250000"`
	StepCost            time.Duration `toml:"step_cost" doc:"time that a server needs for each message, request, completed sync and deadline; later input waits, and old requests are dropped"`
	ChangeOptions       sim.Ratio     `toml:"change_options" doc:"probability that a server restarts with other options than before, such as pre_vote or segment_bytes"`
	ApplyCost           time.Duration `toml:"apply_cost" doc:"time that a server needs to apply an entry, at most heartbeat_interval; with async_apply, input does not wait for it"`
	MaxBytesPerWrite    int           `toml:"max_bytes_per_write" doc:"most bytes of entries in one write to the log, at least 1; a larger entry is written alone"`
	MaxCommittedBytes   int           `toml:"max_committed_bytes" doc:"most bytes of committed entries handed out at once to be applied, at least 1; a larger entry is handed out alone"`
	SnapshotBytes       int           `toml:"snapshot_bytes" doc:"bytes of entries applied between two snapshots; 0: only snapshot_entries matters"`
	MaxSnapshotBytes    int           `toml:"max_snapshot_bytes" doc:"largest snapshot that a server takes, 1 to 2147483647 bytes; with a larger state, it takes no snapshot and keeps its log"`
	MaxWaiting          int           `toml:"max_waiting" doc:"most operations that wait for a response from a server, 1 to 16777216; it refuses others as busy"`
	MaxReads            int           `toml:"max_reads" doc:"most reads outside the log that wait at a server, 1 to 65536; it refuses others as busy"`
	MaxCommand          int           `toml:"max_command" doc:"largest command that servers accept, 17 to 33554432 bytes; the last writes of each client must fit"`
	HoldBackBytes       int           `toml:"hold_back_bytes" doc:"most bytes of the commands that hold_back keeps; 0: as many as max_uncommitted_bytes"`
}

// serversMax is the highest number of servers in a run, including spares.
const serversMax = 31

// smallestWrite is the size of a put with a value of 8 bytes. Each client ends a run with one.
const smallestWrite = 17

// validateCluster checks the options of the servers.
func (o *Options) validateCluster() error {
	c := &o.Cluster
	if err := checkAll([]limit{
		{"cluster.nodes", int64(c.Nodes), "servers", 1, o.mostServers()},
		{"cluster.max_entries_per_message", int64(c.MaxEntriesPerMessage), "", 1, unbounded},
		{"cluster.max_inflight", int64(c.MaxInflight), "", 1, unbounded},
		{"cluster.max_uncommitted", int64(c.MaxUncommitted), "", 1, unbounded},
		{"cluster.max_inflight_bytes", int64(c.MaxInflightBytes), "", 1, unbounded},
		{"cluster.max_uncommitted_bytes", int64(c.MaxUncommittedBytes), "", 1, unbounded},
		{"cluster.max_bytes_per_message", int64(c.MaxBytesPerMessage), "", 1, unbounded},
		{"cluster.max_committed", int64(c.MaxCommitted), "", 1, unbounded},
		{"cluster.max_bytes_per_write", int64(c.MaxBytesPerWrite), "", 1, unbounded},
		{"cluster.max_committed_bytes", int64(c.MaxCommittedBytes), "", 1, unbounded},
		{"cluster.max_applying", int64(c.MaxApplying), "", 0, unbounded},
		{"cluster.max_pending_appends", int64(c.MaxPendingAppends), "", 0, unbounded},
		{"cluster.apply_batch", int64(c.ApplyBatch), "", 1, 1 << 24},
		{"cluster.snapshot_entries", int64(c.SnapshotEntries), "", 0, unbounded},
		{"cluster.retain_entries", int64(c.RetainEntries), "", 0, unbounded},
		{"cluster.chunk_bytes", int64(c.ChunkBytes), "", 1, unbounded},
		{"cluster.segment_bytes", int64(c.SegmentBytes), "", 64, unbounded},
		{"cluster.snapshot_bytes", int64(c.SnapshotBytes), "", 0, unbounded},
		{"cluster.max_snapshot_bytes", int64(c.MaxSnapshotBytes), "", 1, math.MaxInt32},
		{"cluster.max_waiting", int64(c.MaxWaiting), "", 1, 1 << 24},
		{"cluster.max_reads", int64(c.MaxReads), "", 1, 1 << 16},
		{"cluster.max_command", int64(c.MaxCommand), "bytes", smallestWrite, 32 << 20},
		{"cluster.hold_back_bytes", int64(c.HoldBackBytes), "", 0, unbounded},
		{"cluster.clock_drift", int64(c.ClockDrift), "parts per million", 1, 250_000},
	}); err != nil {
		return err
	}
	switch {
	case c.Spares < 0 || c.Spares > serversMax-c.Nodes:
		return bad("cluster.spares", "%d spares besides %d servers: must be at least 0, and at most %d servers in all", c.Spares, c.Nodes, serversMax)
	case c.InitialLeader < 0 || c.InitialLeader > c.Nodes:
		return bad("cluster.initial_leader", "n%d does not exist: there are servers n1..n%d (0 for none)", c.InitialLeader, c.Nodes)
	case c.LeaseReads && !c.CheckQuorum:
		return bad("cluster.lease_reads", "requires check_quorum, which is off")
	case c.AsyncApply && c.ApplyDelay < 0:
		return bad("cluster.apply_delay", "%v: must be at least 0", c.ApplyDelay)
	case c.ApplyDelay > c.ElectionTimeout:
		return bad("cluster.apply_delay", "%v: must be at most the election timeout (%v)", c.ApplyDelay, c.ElectionTimeout)
	case c.SessionTTL < 0 || c.SessionTTL > 0 && c.SessionTTL < 4*c.ElectionTimeout:
		return bad("cluster.session_ttl", "%v: must be 0 (never) or at least four election timeouts (%v)", c.SessionTTL, 4*c.ElectionTimeout)
	}
	return c.validateMemberships()
}

// validateMemberships refuses memberships that an operator cannot request.
func (c *Cluster) validateMemberships() error {
	const most = 100
	if !slices.Contains(world.TransitionNames(), c.Transition) {
		return bad("cluster.transition", "unknown transition %q: one of %s", c.Transition, strings.Join(world.TransitionNames(), ", "))
	}
	if len(c.Memberships) > most {
		return bad("cluster.memberships", "%d memberships: must be at most %d", len(c.Memberships), most)
	}
	for _, text := range c.Memberships {
		if _, err := parseMembership(text, c.Nodes+c.Spares); err != nil {
			return bad("cluster.memberships", "%v", err)
		}
	}
	return nil
}
