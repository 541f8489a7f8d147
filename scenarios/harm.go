package scenarios

import (
	"cmp"
	"time"

	"raftsim/faults"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// layHarm sets options with which a mistake of servers soon harms their clients: faults that follow
// each other closely, and clients that notice the result. t is the election timeout.
type layHarm func(k knobs, o *Options, t time.Duration)

// makeHarm makes a short case with one kind of harm. A third of the cases also has a selection of all faults.
func makeHarm(seed uint64) *Case {
	k := knobs{seed}
	lay := pick(k, "harm", []layHarm{
		nil, layLostLeaders, layLostData, layLateServers, layFormerLeaders, layOldSessions, layLongFault,
	}, 5, 4, 3, 3, 2, 1, 1)
	if lay == nil { // the membership changes
		own := k.words("harm.membership") // membership has the cases of the seed itself
		c := makeContestedMembership(own.Next())
		if o := &c.Options.Cluster; k.chance("harm.snapshots", 1, 2) {
			o.SnapshotEntries, o.RetainEntries = int(k.between("harm.snapshot_entries", 2, 8)), 0
		}
		c.Options.Workload.readMuch(k)
		return c
	}
	o := k.options(pace{fast: true, fewest: 3, most: 5, shortest: 4 * time.Millisecond, longest: 30 * time.Millisecond})
	t, f := o.Cluster.ElectionTimeout, &o.Faults
	o.Cluster.Nodes = pick(k, "harm.nodes", []int{3, 4, 5}, 4, 1, 1)
	o.Run.Window = time.Duration(k.between("harm.window", 12, 20)) * t
	if k.chance("harm.more", 1, 3) {
		k.disturb(&o, faults.ProfileHarsh, moments(&o))
		o.Cluster.Spares, f.Members, f.AimMembers = 0, faults.Slots{}, faults.Slots{}
	}
	f.Timeout, f.ClockDrift, f.Winner = t, int64(o.Cluster.ClockDrift), sim.Ratio{Num: 1, Den: 3}
	f.CutMin, f.CutMax, f.OnDeadline = t, 6*t, sim.Ratio{Num: 1, Den: 4}
	f.DownMin, f.DownMax = t/50, 4*t
	f.PauseMin, f.PauseMax, f.StallMin, f.StallMax = t/5, 5*t, t/2, 6*t
	o.Workload.readMuch(k)
	lay(k, &o, t)
	f.Window = o.Run.Window
	o.Network.LateMean = cmp.Or(o.Network.LateMean, t/10)
	return noisy(seed, o)
}

// readMuch makes clients notice much: few keys, and reads of all kinds at all servers.
func (w *Workload) readMuch(k knobs) {
	w.Keys = int(k.between("harm.keys", 1, 2))
	w.Classes = []string{pick(k, "harm.class", []string{workload.ClassRegister, workload.ClassCAS, workload.ClassAppend}, 4, 2, 1)}
	w.ReadLog, w.ReadLeader, w.ReadFollower, w.ReadSequential, w.ReadStale = 1, max(w.ReadLeader, 1), max(w.ReadFollower, 1), 1, 1
	w.Spread = true
}

// always has n faults, and often half as many on average.
func always(n uint32) faults.Slots { return faults.Slots{Count: n, Chance: sim.Ratio{Num: 1, Den: 1}} }
func often(n uint32) faults.Slots  { return faults.Slots{Count: n, Chance: sim.Ratio{Num: 1, Den: 2}} }

// layLostLeaders isolates one leader after the other.
func layLostLeaders(k knobs, o *Options, t time.Duration) {
	f := &o.Faults
	f.AimIsolate = always(uint32(k.between("harm.isolate", 3, 8)))
	f.CutMax = pick(k, "harm.cut_max", []time.Duration{3 * t, 8 * t}, 1, 1)
	if k.chance("harm.partition", 1, 2) {
		f.Partition, f.Split = often(2), often(2)
	}
	k.disturbKinds(&o.Network)
	o.Network.LateMean = k.duration("harm.late_mean", t/10, 2*t)
	if k.chance("harm.max_entries", 1, 2) {
		o.Cluster.MaxEntriesPerMessage = 1
	}
}

// layLostData takes the power from servers with slow disks, while the leader is isolated.
func layLostData(k knobs, o *Options, t time.Duration) {
	f, d := &o.Faults, &o.Disk
	f.AimIsolate, f.AimPower, f.PowerAt, f.Blackout = always(2), often(2), often(2), often(1)
	f.Stall, f.AimStall = often(1), often(2)
	f.Meet, f.MeetAt = sim.Ratio{Num: 3, Den: 4}, k.duration("harm.meet_at", 3*t, 8*t)
	d.SyncLatency = k.duration("harm.sync_latency", t/50, t/6)
	d.Torn = sim.Ratio{Num: 1, Den: 2}
	if k.chance("harm.lost", 1, 2) {
		o.Network.Lost, o.Network.LostKinds = sim.Ratio{Num: 1, Den: 4}, "app"
	}
	if k.chance("harm.fails", 1, 4) {
		d.Fails = sim.Ratio{Num: 1, Den: uint64(k.between("harm.fails rate", 30, 300))}
	}
}

// layFormerLeaders isolates leaders, while clients go on reading on both sides. The clocks are as wrong
// as leases allow, or worse. Links and disks are fast, so that the next leader has little to wait for.
func layFormerLeaders(k knobs, o *Options, t time.Duration) {
	c, f, w := &o.Cluster, &o.Faults, &o.Workload
	f.AimIsolate, f.Partition = always(4), often(2)
	f.CutMin, f.CutMax = 3*t/2, 4*t
	f.ShortTimeouts = sim.Ratio{Num: 1, Den: uint64(c.Nodes)}
	w.ReadLog, w.ReadLeader, w.ReadLease, w.ReadFollower, w.ReadSequential, w.ReadStale = 0, 2, 2, 0, 0, 3
	if w.Sticky = k.chance("harm.sticky", 1, 2); !w.Sticky {
		c.Forward, w.Ways = true, true
	}
	w.Clients += 2
	o.Network.Delay, o.Network.Spread, o.Disk.SyncLatency = t/300, t/300, t/1000
	c.CheckQuorum = k.chance("harm.check_quorum", 3, 4)
	c.LeaseReads, c.PreVote = c.CheckQuorum, c.PreVote || !c.CheckQuorum
	if k.chance("harm.clocks", 1, 2) {
		f.ClockRate, f.ClockStep, f.RateMax, f.StepMin, f.StepMax = often(2), often(1), 1_000_000, t/10, 10*t
	} else {
		c.ClockDrift = int(k.between("harm.clock_drift bound", 100_000, 200_000))
		f.ClockDrift = int64(c.ClockDrift)
	}
}

// layLateServers makes servers need snapshots. Then others stay away.
func layLateServers(k knobs, o *Options, t time.Duration) {
	c, f := &o.Cluster, &o.Faults
	o.Run.Absent = faults.SideOf(sim.ProcID(k.between("harm.absent", 1, 3)))
	c.SnapshotEntries, c.RetainEntries = int(k.between("harm.snapshot_entries", 2, 12)), 0
	c.ChunkBytes = pick(k, "harm.chunk_bytes", []int{100, 300, 64 << 10}, 2, 1, 1)
	f.AimIsolate, f.Isolate = often(2), always(1)
	f.Hold, f.SnapshotNoSpace, f.PowerAt, f.CrashAt = often(1), often(1), often(1), often(1)
	o.Disk.Torn = sim.Ratio{Num: 1, Den: 2}
	o.Network.FIFO = false
}

// layOldSessions makes clients pause for about as long as their sessions last.
func layOldSessions(k knobs, o *Options, t time.Duration) {
	c, f, w, n := &o.Cluster, &o.Faults, &o.Workload, &o.Network
	c.SessionTTL = 4 * t
	c.SnapshotEntries, c.RetainEntries = int(k.between("harm.snapshot_entries", 2, 12)), 0
	w.Clients, w.Pause = int(k.between("harm.clients", 6, 10)), k.duration("harm.pause", t, 5*t)
	f.CrashAt, f.AimCrash, f.Isolate = always(1), often(2), often(1)
	f.DownMax = t
	o.Run.Window = 30 * t
	if k.chance("harm.doubled", 1, 2) {
		n.Doubled, n.DoubledKinds, n.DoubledDelay = sim.Ratio{Num: 1, Den: 2}, "request, forward", 2*t
	}
}

// layLongFault makes one fault last longer than clients may have to wait.
func layLongFault(k knobs, o *Options, t time.Duration) {
	f := &o.Faults
	shortest, longest := 22*t, 25*t
	f.StallMin, f.StallMax, f.CutMin, f.CutMax, f.PauseMin, f.PauseMax = shortest, longest, shortest, longest, shortest, longest
	o.Run.Window = 30 * t
	*pick(k, "harm.long", []*faults.Slots{&f.AimStall, &f.AimPause, &f.AimIsolate, &f.Partition}, 3, 1, 1, 1) = always(1)
	f.Meet, f.MeetAt = sim.Ratio{Num: 1, Den: 1}, 2*t
	o.Cluster.CheckQuorum, o.Cluster.PreVote = true, true
}
