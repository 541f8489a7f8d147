package scenarios

import (
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/register"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// registerProtocol is the register without a leader.
type registerProtocol struct{}

// Name implements Protocol.
func (registerProtocol) Name() string { return "register" }

// Describe implements Describer.
func (registerProtocol) Describe() Description {
	return Description{ListsOperations: true, Rules: []checker.Rule{
		{Property: checker.Linearizability, Name: "not-linearizable"},
		{Property: checker.Linearizability, Name: "answer-makes-no-sense"},
		{Property: checker.Linearizability, Name: "timestamp-taken-twice"},
		{Property: checker.ExactlyOnce, Name: "ordered-twice"},
		{Property: checker.Durability, Name: "acknowledged-not-committed"},
		{Property: checker.Durability, Name: "returned-without-majority"},
		{Property: checker.Durability, Name: "version-forgotten"},
		{Property: checker.Durability, Name: "replica-does-not-start"},
		{Property: checker.Durability, Name: "replica-halted"},
		{Property: checker.Liveness, Name: "no-progress"},
		{Property: checker.Liveness, Name: "server-missing"},
		{Property: checker.Liveness, Name: "operation-without-end"},
		{Property: checker.Crash, Name: "panic-of-replica"},
		{Property: checker.Bound, Name: "zero-time-loop"},
		{Property: checker.Bound, Name: "steps-per-run"},
		{Property: checker.Bound, Name: "run-without-end"},
	}}
}

// Take implements Protocol. Of the cluster's options, the protocol uses the number of servers, the
// size of files, and the election timeout as its unit of time. Its clients have no sessions,
// windows or kinds of reads, and retry after each attempt_timeout.
func (registerProtocol) Take(o *Options) {
	c, w, f, r := &o.Cluster, &o.Workload, &o.Faults, &o.Run
	c.Nodes, c.ElectionTimeout, c.SegmentBytes = 0, 0, 0
	w.Application, w.Clients, w.Keys, w.Hot, w.Interval, w.Pause, w.AttemptTimeout, w.OperationTimeout = "", 0, 0, sim.Ratio{}, 0, 0, 0, 0
	// None of its messages replaces an earlier one, so queue_policy must have its default. The names
	// of kinds of messages are those of Raft.
	n := &o.Network
	o.Network, o.Disk = Network{QueuePolicy: n.QueuePolicy, LostKinds: n.LostKinds, DoubledKinds: n.DoubledKinds, LateKinds: n.LateKinds}, Disk{}
	f.Timeout, f.Window, f.OnDeadline, f.Meet, f.MeetAt = 0, 0, sim.Ratio{}, sim.Ratio{}, 0
	f.Crash, f.Power = sim.Ratio{}, sim.Ratio{}
	for _, s := range [...]*faults.Slots{&f.Isolate, &f.Split, &f.Cut, &f.CrashAt, &f.PowerAt, &f.Blackout, &f.Pause, &f.Stall, &f.ReadErrors} {
		*s = faults.Slots{}
	}
	for _, d := range [...]*time.Duration{&f.CutMin, &f.CutMax, &f.DownMin, &f.DownMax, &f.PauseMin, &f.PauseMax, &f.StallMin, &f.StallMax} {
		*d = 0
	}
	r.Window, r.LivenessTimeouts, r.Absent, r.MaxSteps, r.MaxInstantSteps, r.SearchSteps = 0, 0, 0, 0, 0, 0
}

// NewVocabulary implements Protocol.
func (registerProtocol) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return register.NewVocabulary(extra...)
}

// CheckDisturbance implements Protocol.
func (registerProtocol) CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *Options) error {
	return register.CheckDisturbance(v, d, o.Cluster.Nodes, o.Workload.Clients, o.Workload.Keys)
}

// Counters implements Protocol.
func (registerProtocol) Counters() []counters.OwnCount { return ownCounts(new(register.Counts)) }

// NewWorld implements Protocol.
func (registerProtocol) NewWorld() World { return new(registerWorld) }

// registerWorld translates configurations and outcomes for register.World.
type registerWorld struct{ world register.World }

// Accounts implements workload.Accountant.
func (r *registerWorld) Accounts() []checker.Account { return workload.AccountsOf(r.world.History()) }

// Run implements World.
func (r *registerWorld) Run(v *sim.Vocabulary, t Task) (*contract.Outcome, error) {
	c := t.Cores()
	o, err := r.world.RunOn(v, register.Config{
		Servers: c.Servers, Clients: c.Plan.Clients, Keys: c.Plan.Keys, Hot: c.Plan.Hot, Interval: c.Pace.Interval, Pause: c.Pace.Pause,
		Listed: c.Pace.Listed, RecordCalm: c.Pace.RecordCalm,
		FileBytes: c.Server.SegmentBytes, AttemptTimeout: c.Client.AttemptTimeout, OperationTimeout: c.Client.OperationTimeout,
		Disk: c.Disk, Faults: c.Faults, Unit: c.Raft.ElectionTimeout, Liveness: c.Liveness, Absent: c.Absent, Budget: c.Budget, Narrator: c.Narrator,
	}, c.Setup(c.MachineNoise))
	if err != nil {
		return nil, err
	}
	out := &contract.Outcome{
		Digest: o.Digest, Steps: o.Steps, End: o.End, Unfinished: o.Unfinished, Judgement: workload.JudgementOf(o.Report),
		Counts: registerCounts(&o.Counts), Own: ownCounts(&o.Counts), Fates: o.Fates, Recorded: o.Recorded, Hits: o.Hits,
	}
	out.Exemptions.Add(checker.ExemptOnlyAfterFaults)
	out.Broken = out.Judgement.Contradiction
	out.Violations = append(o.Violations, out.Judgement.Violations...)
	return out, nil
}

func ownCounts(c *register.Counts) (own []counters.OwnCount) {
	for _, n := range c.Numbers() {
		own = append(own, counters.OwnCount(n))
	}
	return own
}

func registerCounts(c *register.Counts) counters.Counts {
	return counters.Counts{
		Crashes: c.Crashes, PowerLosses: c.PowerLosses, Restarts: c.Restarts, Panics: c.Panics, Halts: c.Halts,
		Delayed: c.Delayed, Absences: c.Absences, Network: c.Network, Faults: c.Faults, Disk: c.Disk,
		Operations: workload.Operations{Invoked: c.Invoked, Completed: c.Completed, Abandoned: c.Abandoned},
	}
}

// makeRegister draws replicas, clients and faults. There are few keys and short pauses, so that
// operations on the same key overlap. Without overlaps the judges could find nothing.
func makeRegister(seed uint64) *Case {
	k := knobs{seed}
	o := Defaults()
	c, w, n := &o.Cluster, &o.Workload, &o.Network
	c.Nodes = pick(k, "cluster.nodes", []int{3, 5, 4, 1, 2, 6, 7}, 200, 100, 60, 10, 10, 10, 10)
	c.ElectionTimeout = pick(k, "cluster.profile", raft.Profiles(), 3, 1, 1).Config.ElectionTimeout
	t := c.ElectionTimeout
	c.SegmentBytes = pick(k, "cluster.segment_bytes", []int{256, 2048, 64 << 10}, 1, 1, 1)
	w.Clients, w.Keys = int(k.between("workload.clients", 3, 8)), int(k.between("workload.keys", 1, 3))
	if k.chance("workload.hot", 1, 2) {
		w.Hot = sim.Ratio{Num: 1, Den: 2}
	}
	w.AttemptTimeout, w.OperationTimeout = max(t*3/10, 150*time.Millisecond), 500*time.Millisecond
	w.Pause = k.duration("workload.pause", time.Millisecond, 40*time.Millisecond)
	n.Delay, n.Spread = k.duration("network.delay", t/300, t/50), k.duration("network.spread", t/300, t/50)
	o.Disk.SyncLatency = k.duration("disk.sync_latency", 100*time.Microsecond, t/50)
	o.Disk.SectorSize = pick(k, "disk.sector_size", []int{64, 512, 4096}, 1, 2, 1)
	o.Run.Window = k.duration("run.window", 2500*time.Millisecond, 3500*time.Millisecond)
	if k.chance("run.long", 1, 8) {
		o.Run.Window = 20 * time.Second
	}
	attempt, operation := w.AttemptTimeout, w.OperationTimeout
	k.disturb(&o, faults.ProfileLeaderless, registerMoments(&o))
	// Replicas do not report lost operations.
	w.GiveUpDropped, w.AttemptTimeout, w.OperationTimeout = false, attempt, operation
	// The protocol has no clocks, and no leader that a fault could target.
	f := &o.Faults
	f.ClockDrift, f.RateMax, f.StepMin, f.StepMax, f.Winner, f.Reader = 0, 0, 0, 0, sim.Ratio{}, sim.Ratio{}
	f.Suspend = faults.Slots{}
	return noisy(seed, o)
}

// registerMoments estimates the sum of the weights of all moments that the replicas pass in the
// fault window. A query has two, a store about thirty.
func registerMoments(o *Options) uint64 {
	operations := uint64(o.Workload.Clients) * uint64(o.Run.Window/(o.Workload.Pause+30*time.Millisecond))
	return max(1, 30*operations*uint64(o.Cluster.Nodes))
}
