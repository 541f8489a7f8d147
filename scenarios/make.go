package scenarios

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/world"
	"raftsim/raft"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// knobs draws the options of a case. Each option has its own random words, derived from its name.
type knobs struct{ seed uint64 }

func (k knobs) words(name string) sim.Words { return sim.KnobWords(k.seed, name) }

func (k knobs) chance(name string, num, den uint64) bool {
	w := k.words(name)
	return w.Chance(sim.Ratio{Num: num, Den: den})
}

func (k knobs) between(name string, low, high int64) int64 {
	w := k.words(name)
	return w.Between(low, high)
}

func (k knobs) duration(name string, low, high time.Duration) time.Duration {
	return time.Duration(k.between(name, int64(low/time.Microsecond), int64(high/time.Microsecond))) * time.Microsecond
}

// pick returns one of the values, with the given weights.
func pick[T any](k knobs, name string, values []T, weights ...uint64) T {
	var sum uint64
	for _, w := range weights {
		sum += w
	}
	w := k.words(name)
	at := w.Below(sum)
	for i, weight := range weights {
		if at < weight {
			return values[i]
		}
		at -= weight
	}
	panic("scenarios: the weights of a knob do not cover its values")
}

// pace says how long the runs of a scenario are, and how many operations the short ones have.
type pace struct {
	long              sim.Ratio     // fraction of long runs
	fewest, most      int64         // clients of a short run
	shortest, longest time.Duration // pause of its clients between two operations
	// fast: the servers have the shortest election timeouts, so that much happens in a short run.
	fast        bool
	fewestNodes int
}

// usual is the pace of most scenarios.
func usual() pace {
	return pace{long: sim.Ratio{Num: 1, Den: 2}, fewest: 3, most: 8, shortest: 5 * time.Millisecond, longest: 60 * time.Millisecond}
}

// quick is the pace that finds most bugs of a Raft in the same CPU time. A long run costs eight
// times as much as a short one, and finds less than three times as much. Half of the operations
// find nearly as many bugs.
func quick() pace {
	return pace{long: sim.Ratio{Num: 1, Den: 8}, fewest: 2, most: 6, shortest: 20 * time.Millisecond, longest: 120 * time.Millisecond}
}

// base draws the options that every scenario varies, at the usual pace.
func (k knobs) base() Options { return k.options(usual()) }

// options draws the options that every scenario varies: the cluster, its timing, and the clients.
func (k knobs) options(p pace) Options {
	o := Defaults()
	c, w, n := &o.Cluster, &o.Workload, &o.Network
	c.Nodes = pick(k, "cluster.nodes", []int{3, 5, 4, 1, 2, 6, 7}, 200, 100, 60, 10, 10, 10, 10)
	c.Nodes = max(c.Nodes, p.fewestNodes)
	profile := pick(k, "cluster.profile", raft.Profiles(), 3, 1, 1).Config
	if p.fast {
		profile = raft.ProfileFast().Config
	}
	c.ElectionTimeout, c.HeartbeatInterval = profile.ElectionTimeout, profile.HeartbeatInterval
	t := c.ElectionTimeout
	c.KeepAlive = t
	c.Forward = k.chance("cluster.forward", 1, 2)
	if k.chance("cluster.tiny", 1, 2) {
		c.MaxEntriesPerMessage = int(k.between("cluster.max_entries_per_message", 1, 3))
		c.MaxInflight = int(k.between("cluster.max_inflight", 1, 3))
		// These limits are below the clients' load. The queue must be short, or the entries that
		// wait in it when the faults end take longer than the liveness phase.
		c.MaxUncommitted = int(k.between("cluster.max_uncommitted", 3, 20))
	}
	long := k.chance("run.long", p.long.Num, p.long.Den)
	o.Run.EarlyEnd = !long && k.chance("run.early_end", 3, 4) // some bugs show only after a long calm
	k.features(&o, long)
	if profile.DisablePipeline {
		c.Pipeline, c.MaxEntriesPerMessage, c.MaxBytesPerMessage, c.MaxInflightBytes = false, profile.MaxEntriesPerMessage, 1<<20, 16<<20
	}
	w.Clients = int(k.between("workload.clients", p.fewest, p.most))
	if long {
		w.Clients = int(k.between("workload.clients", 9, 10))
	}
	w.Keys = int(k.between("workload.keys", 1, 5))
	if k.chance("workload.hot", 1, 2) {
		w.Hot = sim.Ratio{Num: 1, Den: 2}
	}
	w.Classes = nil
	for i := range w.Keys {
		classes := []string{workload.ClassRegister, workload.ClassCAS, workload.ClassAppend, workload.ClassMixed}
		w.Classes = append(w.Classes, pick(k, "workload.class."+string(rune('0'+i)), classes, 3, 2, 2, 3))
	}
	w.Sticky = k.chance("workload.sticky", 1, 2)
	// This is above the time of a commit through a forwarding server in a calm network, and short
	// enough that clients retry while no server can answer.
	w.AttemptTimeout = max(t*3/10, 150*time.Millisecond)
	w.OperationTimeout = 500 * time.Millisecond
	n.Delay = k.duration("network.delay", t/300, t/50)
	n.Spread = k.duration("network.spread", t/300, t/50)
	o.Disk.SyncLatency = k.duration("disk.sync_latency", 100*time.Microsecond, t/50)
	// Long runs are long enough for at least five hundred operations under any faults.
	if long {
		o.Run.Window = 30 * time.Second
		// Use an interval instead of a pause, so that a client that had to wait continues at once.
		w.Interval = k.duration("workload.interval", 120*time.Millisecond, 240*time.Millisecond)
		w.Pause = k.duration("workload.pause", 2*time.Millisecond, 20*time.Millisecond)
	} else {
		o.Run.Window = k.duration("run.window", 2500*time.Millisecond, 3500*time.Millisecond)
		w.Pause = k.duration("workload.pause", p.shortest, p.longest)
	}
	return o
}

// features switches optional features of Raft on and off, and sets tiny limits in half of the runs.
func (k knobs) features(o *Options, long bool) {
	c, w := &o.Cluster, &o.Workload
	t := c.ElectionTimeout
	small := func(name string) int { return int(k.between(name, 1, 3)) }
	c.ParallelAppend = k.chance("cluster.parallel_append", 2, 3)
	c.Pipeline = k.chance("cluster.pipeline", 2, 3)
	if k.chance("cluster.pending_appends", 1, 3) {
		c.MaxPendingAppends = small("cluster.max_pending_appends")
	}
	if c.AsyncApply = k.chance("cluster.async_apply", 1, 2); c.AsyncApply {
		c.ApplyDelay = k.duration("cluster.apply_delay", 0, t/20)
		if k.chance("cluster.apply_tiny", 1, 2) {
			c.ApplyDelay /= 5
			c.ApplyBatch = int(k.between("cluster.apply_batch", 3, 8))
			c.MaxApplying = int(k.between("cluster.max_applying", 4, 16))
		}
	}
	if k.chance("cluster.page", 1, 3) {
		c.MaxCommitted = small("cluster.max_committed")
	}
	// The clients must not ask for more than the leader can send, or a queue builds up that takes
	// longer than the liveness phase. So messages are large without a pipeline, and few entries
	// wait if few bytes may be in flight.
	switch {
	case !c.Pipeline:
		c.MaxEntriesPerMessage = max(c.MaxEntriesPerMessage, 16)
	case k.chance("cluster.bytes", 1, 3):
		c.MaxBytesPerMessage = int(k.between("cluster.max_bytes_per_message", 1, 200))
		c.MaxInflightBytes = int(k.between("cluster.max_inflight_bytes", 100, 600))
		c.MaxUncommitted = min(c.MaxUncommitted, int(k.between("cluster.max_uncommitted", 3, 20)))
	}
	c.SnapshotEntries = pick(k, "cluster.snapshot", []int{0, 2, 50, 500}, 1, 1, 2, 2)
	if c.SnapshotEntries == 2 {
		c.SnapshotEntries = int(k.between("cluster.snapshot_entries", 2, 5))
		if long {
			c.SnapshotEntries *= 5
		}
	}
	c.RetainEntries = pick(k, "cluster.retain_entries", []int{0, 2, 20, 100}, 1, 1, 1, 1)
	c.ChunkBytes = pick(k, "cluster.chunk_bytes", []int{64, 300, 64 << 10}, 1, 1, 2)
	c.SegmentBytes = pick(k, "cluster.segment_bytes", []int{256, 2048, 64 << 10}, 1, 1, 1)
	if k.chance("cluster.sessions_end", 1, 4) {
		c.SessionTTL = time.Duration(k.between("cluster.session_ttl", 4, 20)) * t
	}
	// At least one of the two must be on. Without both, a removed server that has not learned of
	// its removal deposes leaders for ever (E21).
	c.CheckQuorum = k.chance("cluster.check_quorum", 4, 5)
	c.PreVote = !c.CheckQuorum || k.chance("cluster.pre_vote", 5, 6)
	c.LeaseReads = c.CheckQuorum && k.chance("cluster.lease_reads", 1, 2)
	if c.LeaseReads && k.chance("cluster.clock_drift", 1, 4) {
		// Let the clocks be as wrong as a large bound allows, so that leases need their safety
		// margin.
		c.ClockDrift = int(k.between("cluster.clock_drift.bound", 100_000, 200_000))
	}
	c.Transition = pick(k, "cluster.transition", world.TransitionNames(), 2, 1, 1)
	c.Impatient = k.chance("cluster.impatient", 1, 2)
	if k.chance("workload.reads", 3, 4) {
		weights := []uint64{0, 1, 3}
		w.ReadLog = pick(k, "workload.read_log", weights, 1, 1, 1)
		w.ReadLeader = pick(k, "workload.read_leader", weights, 1, 1, 1)
		w.ReadLease = pick(k, "workload.read_lease", weights, 1, 1, 1)
		w.ReadFollower = pick(k, "workload.read_follower", weights, 1, 1, 1)
		w.ReadStale = pick(k, "workload.read_stale", weights, 2, 1, 0)
		w.ReadSequential = pick(k, "workload.read_sequential", weights, 2, 1, 1)
	}
	w.Monotonic = k.chance("workload.monotonic", 1, 2)
	w.Spread = k.chance("workload.spread", 1, 2)
	w.FinalReads = true
	if k.chance("workload.windows", 1, 3) {
		w.Window = int(k.between("workload.window", 2, 4))
		if k.chance("cluster.hold_back", 1, 2) {
			o.Cluster.HoldBack = int(k.between("cluster.hold_back.bound", 1, 8))
		}
	}
	o.Disk.SectorSize = pick(k, "disk.sector_size", []int{64, 512, 4096}, 1, 2, 1)
}

func noisy(seed uint64, o Options) *Case {
	return &Case{Options: o, Base: Base{Noisy: true, Seed: seed}}
}

func makeCalm(seed uint64) *Case { return noisy(seed, knobs{seed}.base()) }

// makeCanary makes a case in which everything works until the power fails, and the data of the
// lying syncs is lost.
func makeCanary(seed uint64) *Case {
	o := knobs{seed}.base()
	o.Cluster.Nodes = max(3, o.Cluster.Nodes)
	o.Disk.LyingSync = true
	o.Run.DecodeDisks = false // otherwise the judges would notice the lie at the first vote
	o.Run.Window = 4 * time.Second
	c := noisy(seed, o)
	c.Options.Cluster.InitialLeader = 1
	// At this time many writes are acknowledged. All servers lose power at once, and every later
	// read shows the loss.
	var all faults.Side
	for i := range o.Cluster.Nodes {
		all |= faults.SideOf(sim.ProcID(i + 1))
	}
	c.Overrides = []sim.Disturbance{{
		Key:   sim.MakeKey(faults.PurposeBlackout, sim.Subject{Ordinal: 0}),
		Value: sim.Value{At: int64(2500 * time.Millisecond), For: int64(100 * time.Millisecond), N: int64(all)},
	}}
	return c
}

// MakeMixed makes a case like those of scenario mixed that have no theme, with more operations. Use it
// for your own scenarios with another application or core: the bugs of a state machine need operations.
func MakeMixed(seed uint64) *Case { return makeEverything(seed, faults.ProfileMixed) }

// MakeHarsh makes the case of MakeMixed with the same seed, and adds more kinds of faults.
func MakeHarsh(seed uint64) *Case { return makeHarshAt(usual(), seed) }

// makeHarsh makes the case of scenario harsh: a case of mixed without a theme, and more kinds of
// faults.
func makeHarsh(seed uint64) *Case { return makeHarshAt(quick(), seed) }

func makeHarshAt(p pace, seed uint64) *Case {
	c := makeEverythingAt(p, seed, faults.ProfileHarsh)
	if c.Options.Faults.ClockDrift > 0 { // the run has faults
		k := knobs{seed}
		k.disturbKinds(&c.Options.Network)
		if k.chance("cluster.change_options", 1, 3) {
			c.Options.Cluster.ChangeOptions = sim.Ratio{Num: 1, Den: 2}
			if c.Options.Run.Absent != 0 && c.Options.Cluster.PreVote {
				c.Options.Run.LivenessTimeouts *= 2 // some servers may have no pre-vote, see disturb
			}
		}
	}
	if k := (knobs{seed}); k.chance("limits", 1, 2) {
		k.lowerLimits(&c.Options, int(k.between("limits number", 1, 2)))
	}
	return c
}

// disturbKinds limits the faults of messages to some kinds, such as appends, and draws how often
// messages change on the way.
func (k knobs) disturbKinds(n *Network) {
	groups := []string{
		"app", "app-resp", "heartbeat", "heartbeat-resp", "pre-vote, vote", "pre-vote-resp, vote-resp", "snap, snap-resp", "request, forward", "reply",
	}
	some := func(name string) (kinds string, rate sim.Ratio) {
		w := k.words(name + " kinds")
		kinds = groups[w.Below(uint64(len(groups)))]
		return kinds, pick(k, name+" rate", []sim.Ratio{{Num: 1, Den: 10}, {Num: 1, Den: 2}, {Num: 1, Den: 1}}, 2, 2, 1)
	}
	if k.chance("network.lost_kinds", 1, 4) {
		n.LostKinds, n.Lost = some("network.lost_kinds")
	}
	if k.chance("network.late_kinds", 1, 4) {
		n.LateKinds, n.Late = some("network.late_kinds")
	}
	if k.chance("network.corrupt", 1, 4) {
		n.Corrupt = sim.Ratio{Num: 1, Den: uint64(k.between("network.corrupt rate", 20, 1000))}
	}
}

// makeEverything draws all kinds of options, including the routing strategy. Most clients ask the
// servers directly.
func makeEverything(seed uint64, profile faults.Profile) *Case {
	return makeEverythingAt(usual(), seed, profile)
}

func makeEverythingAt(p pace, seed uint64, profile faults.Profile) *Case {
	c := makeSwarmWith(p, seed, profile, []uint64{4, 1, 1, 1, 1, 1, 1})
	if o := &c.Options; o.Cluster.Spares > 0 && o.Routing.fronts() > 0 && o.Routing.Refresh == 0 {
		// Operators keep the front ends' list of servers up to date. Without this, a front end
		// would ask all former members in turn, and perhaps only two of six would still be members.
		o.Routing.Refresh = knobs{seed}.duration("routing.refresh", o.Cluster.ElectionTimeout, 10*o.Cluster.ElectionTimeout)
	}
	hasFaults := c.Options.Faults.ClockDrift > 0
	if k := (knobs{seed}); hasFaults && k.chance("workload.restart any", 1, 10) {
		c.Options.Workload.Restart = pick(k, "workload.restart", []sim.Ratio{{Num: 1, Den: 30}, {Num: 1, Den: 10}, {Num: 1, Den: 3}}, 1, 1, 1)
	}
	return c
}

func makePartitions(seed uint64) *Case { return makeSwarm(seed, faults.ProfilePartitions) }
func makeCrashes(seed uint64) *Case    { return makeSwarm(seed, faults.ProfileCrashes) }

// makeClocks makes a case with leases in every run, and clocks that exceed the error that leases
// assume.
func makeClocks(seed uint64) *Case {
	c := makeEverything(seed, faults.ProfileClocks)
	c.Options.Cluster.CheckQuorum, c.Options.Cluster.LeaseReads = true, true
	w := &c.Options.Workload
	w.ReadLease = max(w.ReadLease, 2)
	return c
}

func makeDamage(seed uint64) *Case { return makeEverything(seed, faults.ProfileDamage) }

// makeSwarm draws a cluster and a selection of faults.
func makeSwarm(seed uint64, profile faults.Profile) *Case {
	return makeSwarmWith(usual(), seed, profile, nil)
}

// makeSwarmWith also draws the routing strategy, if ways has weights for the strategies.
func makeSwarmWith(p pace, seed uint64, profile faults.Profile, ways []uint64) *Case {
	k := knobs{seed}
	o := k.options(p)
	if len(ways) > 0 {
		k.drawRouting(&o, ways...)
	}
	k.disturb(&o, profile, moments(&o))
	if len(ways) > 0 && o.Faults.Timeout > 0 && o.Faults.Window > 0 {
		k.drawOutages(&o)
	}
	return noisy(seed, o)
}

// disturb draws the faults of a case. moments is the expected sum of the weights of all moments in
// its servers.
func (k knobs) disturb(o *Options, profile faults.Profile, moments uint64) {
	t := o.Cluster.ElectionTimeout
	swarm := faults.Swarm(faults.SwarmConfig{
		Seed: k.seed, Profile: profile, Servers: o.Cluster.Nodes, Timeout: t, Window: o.Run.Window, Moments: moments,
		ClockDrift: int64(o.Cluster.ClockDrift), TimeProof: !o.Cluster.LeaseReads,
	})
	o.Faults = swarm.Knobs
	o.Cluster.Spares = swarm.Spares
	if !swarm.Faultless && profile != faults.ProfileMembership {
		o.Run.Absent = k.absent(o.Cluster.Nodes)
	}
	if o.Run.Absent != 0 && !o.Cluster.PreVote {
		// Without pre-vote, a server with an old log can campaign although it cannot win. If every
		// vote is needed, six terms in a row may end without a leader by chance. Then one run in
		// ten thousand would run out of time.
		o.Run.LivenessTimeouts *= 2
	}
	if o.Cluster.Spares > 0 || !o.Faults.AimMembers.Chance.Zero() || !o.Faults.Members.Chance.Zero() || o.Run.Absent != 0 {
		// A server that joins, or that replaces an absent one, may need the whole log before the
		// cluster can commit anything else. With one entry per round trip this would take longer
		// than the liveness phase.
		c := &o.Cluster
		want, least := 6, 8
		if c.SnapshotEntries == 0 && o.Run.Window >= 30*time.Second {
			want, least = 64, 32 // two thousand entries without a snapshot
		}
		if !c.Pipeline || c.MaxInflight*c.MaxEntriesPerMessage < want {
			c.MaxEntriesPerMessage, c.MaxBytesPerMessage, c.MaxInflightBytes = max(c.MaxEntriesPerMessage, least), 1<<20, 16<<20
		}
		c.ChunkBytes = max(c.ChunkBytes, 300)
	} else if w := &o.Workload; (t < time.Second || o.Run.Window < 30*time.Second) && k.chance("workload.give_up_dropped", 1, 4) {
		// A server reports a lost proposal only when the next leader has committed an entry. The
		// client must then still be waiting for its first attempt, which needs long timeouts. They
		// are only for clusters in which all servers return in the end, and for runs that have
		// enough time.
		w.GiveUpDropped, w.AttemptTimeout, w.OperationTimeout = true, 2*t, 4*t
	}
	if trip := 2 * (o.Network.Delay + o.Network.Spread + o.Disk.SyncLatency); o.Run.Window >= 30*time.Second && trip > t/20 {
		// A server that was cut off may lack hundreds of entries. If another one then fails, the cluster
		// needs it. With few bytes per round trip, it would get them after the liveness phase.
		o.Cluster.MaxInflightBytes = max(o.Cluster.MaxInflightBytes, 400)
	}
	if o.Cluster.ClockDrift > Defaults().Cluster.ClockDrift && !swarm.Faultless && profile != faults.ProfileCrashes {
		// A lease matters when its leader is cut off.
		o.Faults.AimIsolate = faults.Slots{Count: max(4, o.Faults.AimIsolate.Count), Chance: sim.Ratio{Num: 1, Den: 1}}
		o.Faults.Winner = sim.Ratio{}
	}
	m, n := &swarm.Messages, &o.Network
	n.FIFO = m.FIFO
	// In half of the runs a cut is a stalled connection: packets sent during the cut arrive when it
	// ends.
	if k.chance("network.hold", 1, 2) {
		n.Hold = 64
	}
	n.Lost, n.Doubled, n.Late = m.Lost, m.Doubled, m.Late
	n.LateMean, n.DoubledDelay = m.LateMean, m.DoubledMean
	if m.LateShape != "" {
		if err := n.LateShape.UnmarshalText([]byte(m.LateShape)); err != nil {
			panic("scenarios: the swarm names a shape of delays that does not exist: " + err.Error())
		}
	}
	if profile.Crashes() {
		o.Disk.Torn = pick(k, "disk.torn", []sim.Ratio{{}, {Num: 1, Den: 2}, {Num: 1, Den: 1}}, 1, 2, 1)
		if !swarm.Faultless && k.chance("faults.power_heavy", 1, 10) {
			// The power fails several times while data is unsynced, and some of this data survives.
			// The downtimes are short, because otherwise the cluster would be down most of the
			// time.
			o.Disk.Torn = sim.Ratio{Num: 1, Den: 1}
			o.Disk.SyncLatency = k.duration("disk.sync_latency heavy", t/20, t/8)
			o.Faults.Power = sim.Ratio{Num: 20, Den: moments}
			o.Faults.DownMin, o.Faults.DownMax = t/50, t/2
		}
		if !swarm.Faultless && k.chance("disk.slow", 1, 4) {
			o.Disk.Slow = sim.Ratio{Num: 1, Den: uint64(k.between("disk.slow.rate", 20, 1000))}
			o.Disk.SlowMin, o.Disk.SlowMax = t/10, 2*t
		}
		if !swarm.Faultless && profile != faults.ProfileCrashes {
			if k.chance("disk.sync_failures", 1, 8) {
				o.Disk.Fails = sim.Ratio{Num: 1, Den: uint64(k.between("disk.fails", 100, 3000))}
			}
			if k.chance("disk.fills", 1, 8) {
				o.Disk.Full = sim.Ratio{Num: 1, Den: uint64(k.between("disk.full", 100, 3000))}
				o.Disk.FullMin, o.Disk.FullMax = t/5, 5*t
			}
		}
	}
}

// absent draws a minority of servers that stays down after the faults have ended, in a third of the
// runs.
func (k knobs) absent(nodes int) (side faults.Side) {
	if !k.chance("run.absent", 1, 3) {
		return 0
	}
	most := uint64(nodes-1) / 2
	w := k.words("run.absent who")
	for left := most; left > 0; left-- {
		// A server that is drawn twice counts once.
		side |= faults.SideOf(sim.ProcID(1 + w.Below(uint64(nodes))))
	}
	return side
}

// moments estimates the sum of the weights of all moments that the servers pass in the fault
// window. It is about 46 per operation and server: four moments of weight ten between writing and
// sending, and six others. Clients wait about 30 ms for an answer.
func moments(o *Options) uint64 {
	perOperation := max(o.Workload.Pause+30*time.Millisecond, o.Workload.Interval)
	operations := uint64(o.Workload.Clients) * uint64(o.Run.Window/perOperation)
	return max(1, 46*operations*uint64(o.Cluster.Nodes))
}
