package scenarios

import (
	"time"

	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Workload has the options of the clients.
type Workload struct {
	Application      string        `toml:"application" doc:"replicated application: kv, lock, register, or the name of the scenario's own"`
	Clients          int           `toml:"clients" doc:"clients that send operations, 1 to 30"`
	Keys             int           `toml:"keys" doc:"keys of the map, 1 to 1000"`
	Classes          []string      `toml:"classes" doc:"kind of operations on each key: register, cas, append or mixed; further keys are like the last one in the list"`
	Hot              sim.Ratio     `toml:"hot" doc:"fraction of operations that go to the first key"`
	Interval         time.Duration `toml:"interval" doc:"least time from the beginning of one operation of a client to the next, at most 10000h"`
	Pause            time.Duration `toml:"pause" doc:"time between a response and the client's next operation, at most 10000h; with random faults, a random time around it"`
	AttemptTimeout   time.Duration `toml:"attempt_timeout" doc:"time that a client waits for a response before it asks another server; below the time of a commit, clients may get no responses, and no checker demands any"`
	OperationTimeout time.Duration `toml:"operation_timeout" doc:"time after which a client gives up an operation, whose outcome is then unknown"`
	Sticky           bool          `toml:"sticky" doc:"clients ask the server that answered last; if false, they ask the last known leader"`
	Window           int           `toml:"window" doc:"most operations of a client under way at the same time, 1 to 64"`
	ReadLog          uint64        `toml:"read_log" doc:"weight of reads through the log"`
	ReadLeader       uint64        `toml:"read_leader" doc:"weight of reads that the leader answers after a quorum confirmed it (ReadIndex)"`
	ReadLease        uint64        `toml:"read_lease" doc:"weight of reads that the leader answers by its lease"`
	ReadFollower     uint64        `toml:"read_follower" doc:"weight of reads that any server answers after the leader named an index"`
	ReadStale        uint64        `toml:"read_stale" doc:"weight of reads that any server answers from its current state"`
	ReadSequential   uint64        `toml:"read_sequential" doc:"weight of reads that any server answers once its state is as new as the last one that the client saw"`
	Monotonic        bool          `toml:"monotonic" doc:"stale reads never return an older state than the client saw before"`
	LockTTL          time.Duration `toml:"lock_ttl" doc:"log time after which a silent owner loses its locks, at most 1h; only for the application lock"`
	Spread           bool          `toml:"spread" doc:"follower and stale reads go to all servers in turn"`
	Ways             bool          `toml:"ways" doc:"each operation starts at the next server or front in turn, so that concurrent ones take different ways"`
	FinalReads       bool          `toml:"final_reads" doc:"a run ends with reads of every kind by every client and from every server; all must be answered"`
	GiveUpDropped    bool          `toml:"give_up_dropped" doc:"a client gives up a command if its only attempt was reported as lost; the command must not take effect later"`
	RetryDelay       time.Duration `toml:"retry_delay" doc:"pause of a client after a refusal that names no other server, at most attempt_timeout; 0s: an eighth of attempt_timeout"`
	MaxRedirects     int           `toml:"max_redirects" doc:"most redirects that a client follows in a row without a pause; 0: the number of servers"`
	Restart          sim.Ratio     `toml:"restart" doc:"probability that a client restarts with the same id after it has begun an operation"`
	QuietAfter       time.Duration `toml:"quiet_after" doc:"steady writes stop at the first leader change from this time on, or else when the faults end, and members must catch up without them; 0s: never"`
}

// pauseMax is the longest time between two operations. Runs are not longer.
const pauseMax = 10_000 * time.Hour

// validateWorkload checks the options of the clients.
func (o *Options) validateWorkload() error {
	w := &o.Workload
	if err := checkAll([]limit{
		{"workload.window", int64(w.Window), "operations", 1, client.MaxWindow},
		{"workload.clients", int64(w.Clients), "clients", 1, 30},
		{"workload.keys", int64(w.Keys), "keys", 1, 1000},
		{"workload.max_redirects", int64(w.MaxRedirects), "", 0, unbounded},
	}); err != nil {
		return err
	}
	liveness := time.Duration(o.Run.LivenessTimeouts) * o.Cluster.ElectionTimeout
	switch {
	case w.LockTTL <= 0 || w.LockTTL > time.Hour:
		return bad("workload.lock_ttl", "%v: must be above 0 and at most 1h", w.LockTTL)
	case w.Application == workload.Lock{}.Name() && w.Window != 1:
		return bad("workload.window", "%d: must be 1, because a client of the lock service sends one operation at a time", w.Window)
	case w.Interval < 0 || w.Pause < 0:
		return bad("workload.pause", "interval and pause must not be negative")
	case w.QuietAfter < 0:
		return bad("workload.quiet_after", "%v: must not be negative", w.QuietAfter)
	case w.Interval > pauseMax:
		return bad("workload.interval", "%v: must be at most %v", w.Interval, pauseMax)
	case w.Pause > pauseMax:
		return bad("workload.pause", "%v: must be at most %v", w.Pause, pauseMax)
	case w.AttemptTimeout <= 0 || w.OperationTimeout < w.AttemptTimeout:
		return bad("workload.attempt_timeout", "must be above 0 and at most operation_timeout (%v), not %v", w.OperationTimeout, w.AttemptTimeout)
	case w.RetryDelay < 0 || w.RetryDelay > w.AttemptTimeout:
		return bad("workload.retry_delay", "%v: must be 0s to attempt_timeout (%v)", w.RetryDelay, w.AttemptTimeout)
	case w.OperationTimeout > liveness/4:
		return bad("workload.operation_timeout", "%v: must be at most a quarter of the liveness phase, which is %v (run.liveness_timeouts times cluster.election_timeout): set it to %v or less", w.OperationTimeout, liveness, liveness/4)
	}
	if err := w.validateWeights(); err != nil {
		return err
	}
	return w.validateClasses()
}

// validateWeights refuses weights of reads that are too large. A negative number in a file is
// decoded as a very large one.
func (w *Workload) validateWeights() error {
	const most = 1_000_000
	for _, o := range [...]struct {
		key    string
		weight uint64
	}{
		{"workload.read_log", w.ReadLog}, {"workload.read_leader", w.ReadLeader}, {"workload.read_lease", w.ReadLease},
		{"workload.read_follower", w.ReadFollower}, {"workload.read_stale", w.ReadStale}, {"workload.read_sequential", w.ReadSequential},
	} {
		if o.weight > most {
			return bad(o.key, "the weight of a kind of reads must be 0 to %d", most)
		}
	}
	return nil
}

// validateClasses refuses unknown classes of keys. Applications other than kv have their own
// classes.
func (w *Workload) validateClasses() error {
	const known = "register, cas, append, mixed"
	if len(w.Classes) == 0 {
		return bad("workload.classes", "must have at least one of %s", known)
	}
	for _, class := range w.Classes {
		if w.Application == "kv" && !workload.KnownClass(class) {
			return bad("workload.classes", "unknown class %q: one of %s", class, known)
		}
	}
	return nil
}

// plan returns the options that determine the operations.
func (c *Case) plan() workload.Plan {
	w := &c.Options.Workload
	return workload.Plan{
		Clients: w.Clients, Keys: w.Keys, Classes: w.Classes, Hot: w.Hot, Monotonic: w.Monotonic, FinalReads: w.FinalReads, LockTTL: w.LockTTL,
		Reads: workload.Reads{Log: w.ReadLog, Leader: w.ReadLeader, Lease: w.ReadLease, Follower: w.ReadFollower, Stale: w.ReadStale, Sequential: w.ReadSequential},
	}
}

// maxCommand returns the size above which clients expect servers to refuse a command. With the
// default it is 0: an application with such commands needs a larger limit.
func (o *Options) maxCommand() int {
	if o.Cluster.MaxCommand == Defaults().Cluster.MaxCommand {
		return 0
	}
	return o.Cluster.MaxCommand
}
