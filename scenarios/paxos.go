package scenarios

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/paxos/cluster"
	"raftsim/scenarios/workload"
	"raftsim/scenarios/world"
	"raftsim/sim"
)

// paxosProtocol is EPaxos or SDPaxos.
type paxosProtocol struct{ cluster.Protocol }

// Name implements Protocol.
func (p paxosProtocol) Name() string { return p.String() }

// Describe implements Describer.
func (p paxosProtocol) Describe() Description {
	aim := "the server that began the last recovery"
	options := []Option{
		{Key: "cluster.nodes", Doc: "number of servers, 1 to 7"},
		{Key: "cluster.election_timeout", Doc: "shortest time after which a server recovers a command, or replaces a silent sequencer"},
		{Key: "cluster.heartbeat_interval", Doc: "time after which a server asks again; below election_timeout"},
		{Key: "cluster.max_uncommitted", Doc: "most commands of one server from its oldest unexecuted one on"},
		{Key: "cluster.retain_entries", Doc: "executed commands that each log keeps; a server that is further behind gets a snapshot"},
		{Key: "network.lost_kinds", Doc: `kinds of messages that lost is about, like "accept, commit"; or all`},
		{Key: "cluster.segment_bytes", Doc: "bytes by which a file grows before a checkpoint replaces it, at least 64"},
	}
	if p.Protocol == cluster.SDPaxos {
		aim, options = "the sequencer", append(options, Option{Key: "cluster.initial_leader", Doc: "number of the first sequencer; 0: n1"})
	}
	for _, fault := range [...][2]string{{"isolate", "isolations"}, {"crash", "crashes"}, {"power", "power losses"}, {"pause", "pauses"}, {"stall", "stalls of the disk"}} {
		options = append(options, Option{Key: "faults.aim_" + fault[0], Doc: fault[1] + " of " + aim + ", as COUNT x CHANCE"})
	}
	return Description{ListsOperations: true, Meters: true, Records: true, Rules: cluster.Rules(p.Protocol), Options: options}
}

// Take implements Protocol. The clients have one operation under way at a time, and read through the logs.
func (p paxosProtocol) Take(o *Options) {
	registerProtocol{}.Take(o)
	c, w, f := &o.Cluster, &o.Workload, &o.Faults
	c.HeartbeatInterval, c.MaxUncommitted, c.RetainEntries = 0, 0, 0
	if p.Protocol == cluster.SDPaxos {
		c.InitialLeader = 0
	}
	o.Network = Network{QueuePolicy: o.Network.QueuePolicy}
	w.Classes, w.Sticky, o.Run.DecodeDisks = nil, false, false
	for _, s := range paxosSlots(f) {
		*s = faults.Slots{}
	}
	f.ClockDrift, f.RateMax, f.StepMin, f.StepMax = 0, 0, 0, 0
}

// paxosSlots returns the faults that these protocols have and the register does not.
func paxosSlots(f *faults.Knobs) []*faults.Slots {
	return []*faults.Slots{&f.AimIsolate, &f.AimCrash, &f.AimPower, &f.AimPause, &f.AimStall, &f.ClockStep, &f.ClockRate, &f.Partition, &f.Hold, &f.CrashLoop}
}

// NewVocabulary implements Protocol.
func (paxosProtocol) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return cluster.NewVocabulary(extra...)
}

// CheckDisturbance implements Protocol.
func (paxosProtocol) CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *Options) error {
	return cluster.CheckDisturbance(v, d, o.Cluster.Nodes, workload.Plan{Clients: o.Workload.Clients, Keys: o.Workload.Keys})
}

// Counters implements Protocol.
func (p paxosProtocol) Counters() []world.OwnCount { return cluster.Counters(p.Protocol) }

// NewWorld implements Protocol.
func (p paxosProtocol) NewWorld() World { return cluster.NewWorld(p.Protocol) }

func makeEPaxos(seed uint64) *Case { return makePaxos(seed, cluster.EPaxos, 4, 5, 1) }

// makeSDPaxos prefers five servers, which have a rule of their own.
func makeSDPaxos(seed uint64) *Case { return makePaxos(seed, cluster.SDPaxos, 2, 6, 2) }

// makePaxos draws servers, clients and faults. sizes has the weights of 3, 5 and 7 servers. There are few keys, so
// that commands conflict.
func makePaxos(seed uint64, p cluster.Protocol, sizes ...uint64) *Case {
	const t = 100 * time.Millisecond
	k := knobs{seed}
	o := Defaults()
	c, w, n := &o.Cluster, &o.Workload, &o.Network
	c.Nodes = pick(k, "cluster.nodes", []int{3, 5, 7}, sizes...)
	if k.chance("cluster.nodes other", 1, 20) {
		c.Nodes = pick(k, "cluster.nodes", []int{1, 2, 4, 6}, 1, 1, 3, 3)
	}
	c.ElectionTimeout, c.HeartbeatInterval = t, k.duration("cluster.heartbeat_interval", t/4, t*3/4)
	c.MaxUncommitted = pick(k, "cluster.max_uncommitted", []int{1, 4, 16, 64}, 1, 3, 3, 1)
	c.RetainEntries = pick(k, "cluster.retain_entries", []int{0, 2, 20, 100}, 1, 1, 2, 1)
	c.SegmentBytes = pick(k, "cluster.segment_bytes", []int{256, 2048, 64 << 10}, 1, 1, 1)
	w.Clients, w.Keys = int(k.between("workload.clients", 2, 8)), int(k.between("workload.keys", 1, 3))
	if k.chance("workload.hot", 1, 2) {
		w.Hot = sim.Ratio{Num: 1, Den: 2}
	}
	w.Classes = []string{pick(k, "workload.class", []string{workload.ClassRegister, workload.ClassCAS, workload.ClassAppend, workload.ClassMixed}, 3, 1, 1, 2)}
	w.Pause = k.duration("workload.pause", t/5, t)
	n.Delay, n.Spread = k.duration("network.delay", t/300, t/20), k.duration("network.spread", t/300, t/20)
	o.Disk.SyncLatency = k.duration("disk.sync_latency", 100*time.Microsecond, t/50)
	o.Disk.SectorSize = pick(k, "disk.sector_size", []int{64, 512, 4096}, 1, 2, 1)
	o.Run.Window = k.duration("run.window", 15*t, 25*t)
	distant := c.Nodes > 1 && k.chance("network.round_trips", 1, 4)
	if distant {
		n.Delay, n.Spread, n.RoundTrips = t/300, t/300, k.roundTrips(c.Nodes, t/10, t/4)
		c.HeartbeatInterval = max(c.HeartbeatInterval, t/3)
	}
	if k.chance("workload.busy", 1, 4) { // the commands of all servers overlap
		w.Pause, o.Run.Window = k.duration("workload.pause", 0, t/20), o.Run.Window/3
		if distant && k.chance("workload.crowded", 1, 2) { // and new ones come all the time
			w.Clients, o.Run.Window = int(k.between("workload.clients", 16, 30)), o.Run.Window/2
		}
	}
	operations := uint64(w.Clients) * uint64(o.Run.Window/(w.Pause+t/4))

	// The faults are those of Raft, without the kinds that need elections, memberships or an operator.
	raft := o
	k.disturb(&raft, faults.ProfileHarsh, max(1, 8*operations*uint64(c.Nodes)))
	o.Network, o.Disk, o.Faults, o.Run.Absent = raft.Network, raft.Disk, raft.Faults, raft.Run.Absent
	if distant {
		o.Disk.SyncLatency = min(o.Disk.SyncLatency, t/20)
	}
	f := &o.Faults
	for _, s := range [...]*faults.Slots{
		&f.Members, &f.AimMembers, &f.Transfer, &f.AimTransfer, &f.Snapshot, &f.AimSnapshot, &f.SnapshotNoSpace, &f.Suspend, &f.Slow, &f.Pair, &f.AskLeaders, &f.SplitAtChange,
	} {
		*s = faults.Slots{}
	}
	f.ShortTimeouts, f.Winner, f.Reader = sim.Ratio{}, sim.Ratio{}, sim.Ratio{}
	if f.ClockDrift > 0 && k.chance("network.stormy", 2, 3) {
		// A recovery begins only if a command is overdue, and it is hard only if others disturb it.
		n.FIFO = false
		n.Lost = pick(k, "network.lost stormy", []sim.Ratio{{}, {Num: 1, Den: 5}, {Num: 2, Den: 5}, {Num: 3, Den: 5}}, 1, 2, 2, 1)
		n.Late = pick(k, "network.late stormy", []sim.Ratio{{}, {Num: 1, Den: 4}, {Num: 3, Den: 4}}, 1, 1, 1)
		n.LateMean = k.duration("network.late_mean stormy", t/4, 2*t)
		if k.chance("network.lost_kinds", 2, 3) {
			n.LostKinds, n.Lost = k.someKinds("network.lost_kinds kinds", p), pick(k, "network.lost stormy", []sim.Ratio{{Num: 1, Den: 2}, {Num: 3, Den: 4}, {Num: 9, Den: 10}}, 1, 3, 1)
		}
	}
	if f.ClockDrift > 0 && k.chance("faults.flaky", 1, 2) {
		// At any time, each server reaches only some others. So recoveries of one command hear different majorities.
		f.CutMin, f.CutMax = t/2, k.duration("faults.cut_max flaky", 2*t, 8*t)
		f.Cut = faults.Slots{Count: uint32(o.Run.Window/f.CutMax) + 1, Chance: sim.Ratio{Num: uint64(k.between("faults.cut flaky", 2, 6)), Den: 6}}
		n.Hold = pick(k, "network.hold flaky", []int{0, 64}, 3, 1)
	}
	if f.ClockDrift > 0 && k.chance("faults.restless", 1, 2) {
		// Coordinators leave while their commands are under way, and return while others recover them.
		f.CutMin, f.CutMax = t, max(f.CutMax, 6*t)
		f.Isolate = faults.Slots{Count: uint32(o.Run.Window/(4*t)) + 1, Chance: sim.Ratio{Num: uint64(k.between("faults.isolate restless", 1, 3)), Den: 4}}
		n.Hold = pick(k, "network.hold flaky", []int{0, 64}, 3, 1)
	}
	if f.ClockDrift > 0 && k.chance("faults.clock_drift", 1, 3) {
		f.ClockDrift = 400_000 // servers lose their patience out of turn
	}
	if f.ClockDrift > 0 && k.chance("network.corrupt", 1, 10) {
		n.Corrupt = sim.Ratio{Num: 1, Den: 50}
	}
	w.Sticky, w.AttemptTimeout, w.OperationTimeout = true, k.duration("workload.attempt_timeout", t, 3*t), 5*t
	o.Run.LivenessTimeouts = 100 // the run ends sooner if all is well
	return noisy(seed, o)
}

// someKinds draws some kinds of messages between the servers of a protocol. It prefers those whose loss leaves the
// servers with different knowledge, but lets a recovery begin.
func (k knobs) someKinds(name string, p cluster.Protocol) string {
	w := k.words(name)
	kinds := slices.DeleteFunc(p.Kinds(), func(kind string) bool {
		if slices.Contains([]string{"pre-accept", "pre-accept-ok", "accept", "commit", "recover-ok", "order"}, kind) {
			return w.Below(3) == 0
		}
		return w.Below(6) != 0
	})
	return cmp.Or(strings.Join(kinds, ", "), allKinds)
}

// roundTrips draws the round trips between the sites of some servers.
func (k knobs) roundTrips(servers int, shortest, longest time.Duration) string {
	w := k.words("network.round_trips times")
	rows := make([]string, servers-1)
	for i := range rows {
		for range servers - 1 - i {
			rows[i] += " " + time.Duration(w.Between(int64(shortest), int64(longest))).Truncate(100*time.Microsecond).String()
		}
	}
	return strings.TrimSpace(strings.Join(rows, ";"))
}
