package scenarios

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/paxos/cluster"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// paxosTimeout is the unit of time of all runs of EPaxos and SDPaxos.
const paxosTimeout = 100 * time.Millisecond

func makeEPaxos(seed uint64) *Case { return makePaxos(seed, cluster.EPaxos, 3, 6, 1) }

func makeSDPaxos(seed uint64) *Case { return makePaxos(seed, cluster.SDPaxos, 2, 6, 2) }

// makePaxos draws servers, clients and faults. sizes has the weights of 3, 5 and 7 servers. Five have rules of their
// own in both protocols.
func makePaxos(seed uint64, p cluster.Protocol, sizes ...uint64) *Case {
	k := knobs{seed}
	o := k.paxosOptions(sizes)
	k.paxosFaults(&o)
	switch {
	case o.Faults.ClockDrift == 0: // the run has no faults
	case p == cluster.EPaxos && k.chance("faults.contested", 1, 4):
		k.contest(&o)
	default:
		k.storms(&o, p)
	}
	return noisy(seed, o)
}

// paxosOptions draws the cluster and its clients. There are few keys, so that commands conflict.
func (k knobs) paxosOptions(sizes []uint64) Options {
	const t = paxosTimeout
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
	w.Sticky, w.AttemptTimeout, w.OperationTimeout = true, k.duration("workload.attempt_timeout", t, 3*t), 5*t
	o.Run.LivenessTimeouts = 100 // the run ends sooner if all is well
	return o
}

// paxosFaults draws the faults of Raft, without the kinds that need elections, memberships or an operator.
func (k knobs) paxosFaults(o *Options) {
	operations := uint64(o.Workload.Clients) * uint64(o.Run.Window/(o.Workload.Pause+paxosTimeout/4))
	raft := *o
	k.disturb(&raft, faults.ProfileHarsh, max(1, 8*operations*uint64(o.Cluster.Nodes)))
	o.Network, o.Disk, o.Faults, o.Run.Absent = raft.Network, raft.Disk, raft.Faults, raft.Run.Absent
	if o.Network.hasSites() {
		o.Disk.SyncLatency = min(o.Disk.SyncLatency, paxosTimeout/20)
	}
	f := &o.Faults
	for _, s := range [...]*faults.Slots{
		&f.Members, &f.AimMembers, &f.Transfer, &f.AimTransfer, &f.Snapshot, &f.AimSnapshot, &f.SnapshotNoSpace, &f.Suspend, &f.Slow, &f.Pair, &f.AskLeaders, &f.SplitAtChange,
	} {
		*s = faults.Slots{}
	}
	f.ShortTimeouts, f.Winner, f.Reader = sim.Ratio{}, sim.Ratio{}, sim.Ratio{}
}

// storms adds some faults that last for the whole run. A recovery begins only if a command is overdue, and it is
// hard only if others disturb it.
func (k knobs) storms(o *Options, p cluster.Protocol) {
	const t = paxosTimeout
	n, f := &o.Network, &o.Faults
	if k.chance("network.stormy", 1, 2) {
		n.FIFO = false
		n.Lost = pick(k, "network.lost stormy", []sim.Ratio{{}, {Num: 1, Den: 5}, {Num: 2, Den: 5}, {Num: 3, Den: 5}}, 1, 2, 2, 1)
		n.Late = pick(k, "network.late stormy", []sim.Ratio{{}, {Num: 1, Den: 4}, {Num: 3, Den: 4}}, 1, 1, 1)
		n.LateMean = k.duration("network.late_mean stormy", t/4, 2*t)
		if k.chance("network.lost_kinds", 2, 3) {
			n.LostKinds, n.Lost = k.someKinds("network.lost_kinds kinds", p), pick(k, "network.lost stormy", []sim.Ratio{{Num: 1, Den: 2}, {Num: 3, Den: 4}, {Num: 9, Den: 10}}, 1, 3, 1)
		}
	}
	if k.chance("faults.flaky", 1, 2) {
		// At any time, each server reaches only some others. So recoveries of one command hear different majorities.
		f.CutMin, f.CutMax = t/2, k.duration("faults.cut_max flaky", 2*t, 8*t)
		f.Cut = faults.Slots{Count: uint32(o.Run.Window/f.CutMax) + 1, Chance: sim.Ratio{Num: uint64(k.between("faults.cut flaky", 2, 6)), Den: 6}}
		if f.Cut.Chance.Num == f.Cut.Chance.Den { // a seed file has "1"
			f.Cut.Chance = sim.Ratio{Num: 1, Den: 1}
		}
		n.Hold = pick(k, "network.hold flaky", []int{0, 64}, 3, 1)
	}
	if k.chance("faults.restless", 1, 2) {
		// Coordinators leave while their commands are under way, and return while others recover them.
		f.CutMin, f.CutMax = t, max(f.CutMax, 6*t)
		f.Isolate = faults.Slots{Count: uint32(o.Run.Window/(4*t)) + 1, Chance: sim.Ratio{Num: uint64(k.between("faults.isolate restless", 1, 3)), Den: 4}}
		n.Hold = pick(k, "network.hold flaky", []int{0, 64}, 3, 1)
	}
	if k.chance("faults.clock_drift", 1, 3) {
		f.ClockDrift = 400_000 // servers lose their patience out of turn
	}
	if k.chance("network.corrupt", 1, 10) {
		n.Corrupt = sim.Ratio{Num: 1, Den: 50}
	}
	if k.chance("faults.rotation", 1, 4) {
		rotate(o)
	}
}

// rotate replaces the cuts between servers by a rotation of majorities.
func rotate(o *Options) {
	f := &o.Faults
	f.Split, f.Isolate, f.Cut, o.Network.Hold = faults.Slots{}, faults.Slots{}, faults.Slots{}, 0
	f.Rotation = faults.Slots{Count: 1, Chance: sim.Ratio{Num: 1, Den: 1}}
}

// contest makes a run in which recoveries of a few conflicting commands meet each other. Most rounds do not
// complete, and the majority changes all the time. Only such runs reach the last rules of EPaxos' recovery.
func (k knobs) contest(o *Options) {
	n, w := &o.Network, &o.Workload
	n.FIFO, n.Late = false, sim.Ratio{}
	n.LostKinds, n.Lost = "pre-accept-ok, accept", sim.Ratio{Num: 9, Den: 10}
	o.Cluster.MaxUncommitted, w.Keys, w.Clients, w.Pause = 1, 1, o.Cluster.Nodes, paxosTimeout/10
	rotate(o)
}

// someKinds draws some kinds of messages between the servers of a protocol. It prefers those whose loss leaves the
// servers with different knowledge, but lets a recovery begin.
func (k knobs) someKinds(name string, p cluster.Protocol) string {
	w := k.words(name)
	kinds := slices.DeleteFunc(p.KindNames(), func(kind string) bool {
		if kind == "" || kind == "request" || kind == "reply" {
			return true
		}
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
