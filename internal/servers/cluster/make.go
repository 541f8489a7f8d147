package cluster

import (
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/internal/seedflags"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
	"raftsim/sim"
	"raftsim/sim/disk"
)

// family is a group of faults, which a system survives or not.
type family struct {
	name     string // in cluster.toml
	percent  int64  // of the mixed runs with the broadest storm have it
	purposes []sim.Purpose
	// set turns it on in the options. It may be nil. The noise of a purpose without an option looks at world.has.
	set func(o *scenarios.Options, d drawer)
}

// slowestSync is the longest delay of a slow sync, in timeouts.
const slowestSync = 2

// families returns all faults. Packets have no purposes here, because late packets are no fault.
func families() []family {
	return []family{
		{"messages", 60, nil, setMessages},
		{"partition", 60, []sim.Purpose{faults.PurposeIsolate, faults.PurposeAimIsolate, faults.PurposeSplit, faults.PurposeCut, faults.PurposePartition, faults.PurposeHold},
			func(o *scenarios.Options, d drawer) {
				f := &o.Faults
				f.Isolate, f.AimIsolate, f.Split = d.perServer("isolate"), d.aimed("aim_isolate"), d.slots("split", 1)
				f.Cut, f.Partition, f.Hold = d.slots("cut", d.servers*d.servers), d.slots("partition", 2), d.slots("hold", 2*d.servers)
			}},
		{"reset", 35, []sim.Purpose{purposeReset}, nil},
		{"clock", 25, []sim.Purpose{faults.PurposeClock, faults.PurposeClockStep, faults.PurposeClockRate, purposeWallStep}, func(o *scenarios.Options, d drawer) {
			f := &o.Faults
			f.ClockDrift, f.ClockStep, f.ClockRate = 500, d.perServer("clock_step"), d.perServer("clock_rate")
			f.StepMin, f.StepMax, f.RateMax = f.Timeout/10, 10*f.Timeout, faults.PerMillion
		}},
		{"suspend", 15, []sim.Purpose{faults.PurposeSuspend}, func(o *scenarios.Options, d drawer) { o.Faults.Suspend = d.always(d.servers) }},
		{"pause", 30, []sim.Purpose{faults.PurposePause, faults.PurposeAimPause}, func(o *scenarios.Options, d drawer) {
			o.Faults.Pause, o.Faults.AimPause = d.always(d.servers), d.aimed("aim_pause")
		}},
		{"goroutine", 60, []sim.Purpose{purposeGoroutine}, nil},
		{"aimed", 60, []sim.Purpose{purposeAimed, purposeAtSend}, nil},
		{"sigterm", 30, []sim.Purpose{purposeTermAt, purposeTerm}, nil},
		{"kill", 40, []sim.Purpose{faults.PurposeCrashAt, faults.PurposeAimCrash, faults.PurposeCrash, faults.PurposeCrashLoop}, func(o *scenarios.Options, d drawer) {
			f := &o.Faults
			f.CrashAt, f.AimCrash, f.CrashLoop, f.Crash = d.always(d.servers), d.aimed("aim_crash"), d.slots("crash_loop", 4), d.perMoment("crash")
		}},
		{"power", 50, []sim.Purpose{faults.PurposePowerAt, faults.PurposeAimPower, faults.PurposePower, faults.PurposeBlackout}, func(o *scenarios.Options, d drawer) {
			f := &o.Faults
			f.PowerAt, f.AimPower, f.Blackout, f.Power = d.always(d.servers), d.aimed("aim_power"), d.slots("blackout", 2), d.perMoment("power")
		}},
		{"torn", 75, []sim.Purpose{disk.Torn, disk.Names, disk.Landed, disk.EarlySize, disk.EarlyPages}, func(o *scenarios.Options, d drawer) {
			o.Disk.Torn = sim.Ratio{Num: 1, Den: 2}
			if o.Faults.PowerAt.Count > 0 && d.between("early writes", 0, 1) == 0 {
				o.Disk.Torn = sim.Ratio{Num: 2, Den: 3} // see plainNoise
			}
		}},
		{"slow-disk", 25, []sim.Purpose{disk.SlowSync, faults.PurposeStall, faults.PurposeAimStall}, func(o *scenarios.Options, d drawer) {
			t := o.Faults.Timeout
			o.Disk.Slow, o.Disk.SlowMin, o.Disk.SlowMax = d.oneIn("disk.slow", 20, 1000), t/10, slowestSync*t
			o.Faults.Stall, o.Faults.AimStall = d.perServer("stall"), d.aimed("aim_stall")
		}},
		{"full-disk", 15, []sim.Purpose{disk.NoSpace}, func(o *scenarios.Options, d drawer) {
			o.Disk.Full, o.Disk.FullMin, o.Disk.FullMax = d.anyRate("disk.full"), o.Faults.Timeout/5, 5*o.Faults.Timeout
		}},
		{"failed-sync", 15, []sim.Purpose{disk.SyncFails}, func(o *scenarios.Options, d drawer) { o.Disk.Fails = d.anyRate("disk.fails") }},
		{"read-error", 10, []sim.Purpose{faults.PurposeReadErrors}, func(o *scenarios.Options, d drawer) { o.Faults.ReadErrors = d.always(d.servers) }},
		{"rot", 15, []sim.Purpose{faults.PurposeDamage}, setRot},
		{"upgrade", 60, []sim.Purpose{purposeUpgrade}, nil},
	}
}

// FaultNames returns the faults that cluster.toml and --faults can name.
func FaultNames() (names []string) {
	for _, f := range families() {
		names = append(names, f.name)
	}
	return names
}

// permits reports whether the system is meant to survive the faults of a purpose.
func permits(f *clusterfile.File, p sim.Purpose) bool {
	return slices.ContainsFunc(families(), func(of family) bool { return slices.Contains(of.purposes, p) && slices.Contains(f.Survives, of.name) })
}

func makeCalm(f *clusterfile.File, seed uint64) *scenarios.Case {
	o, d := scenarios.Defaults(), drawer{seed: seed}
	o.Cluster.Nodes, o.Workload.Clients = len(f.Servers), len(f.Clients)
	o.Workload.Keys, o.Workload.Pause, o.Workload.OperationTimeout = int(d.between("workload.keys", 1, int64(f.Plan.Keys))), f.Plan.Pause, f.Plan.Timeout
	if f.Plan.WritesValues() { // the last key is written once
		o.Workload.Keys = min(o.Workload.Keys+1, f.Plan.Keys)
	}
	o.Workload.AttemptTimeout = min(o.Workload.AttemptTimeout, f.Plan.Timeout) // unused, but must not be longer
	o.Disk.SyncLatency = time.Duration(d.between("disk.sync_latency", int64(100*time.Microsecond), int64(4*time.Millisecond)))
	o.Run.Window, o.Run.LivenessTimeouts = f.Window, int((max(f.Recovery, 4*f.Plan.Timeout)+time.Second-1)/time.Second)
	o.Run.Runtime = seedflags.NewestRuntime
	c := &scenarios.Case{Options: o, Base: scenarios.Base{Noisy: true, Seed: seed}}
	if f.Inspector() != nil {
		c.Overrides = []sim.Disturbance{flagLine(purposeInspections)}
	}
	c.Overrides = append(c.Overrides, drawnLines()...)
	return c
}

// drawnLines returns the lines that select today's way of drawing. Older seed files lack some, and so keep their runs.
func drawnLines() []sim.Disturbance {
	return []sim.Disturbance{flagLine(purposeTriggers), flagLine(purposeFormed), flagLine(purposeWaits)}
}

func makeMixed(f *clusterfile.File, seed uint64) *scenarios.Case {
	d := drawer{seed: seed, servers: int64(drawServers(f, seed)), leader: logsLeader(f), triggers: true}
	c, t, storm := makeCalm(f, seed), f.Timeout, d.storm()
	if focusOf(f, d) == focusRequests && d.between("fewest servers", 0, 3) == 0 { // what a restart forgets shows there, too, and at a lower cost
		d.servers = int64(f.ServerCounts()[0])
	}
	c.Options.Cluster.Nodes = int(d.servers)
	if f.Progress > 0 && d.outageSearch() == loneFault && addLoneFault(f, c, d) {
		return c
	}
	longest := max(10*t/time.Duration(storm.density), 4*t) // so that dense faults leave time between them
	c.Options.Run.Window *= time.Duration(storm.length)
	c.Options.Faults = faults.Knobs{
		Timeout: t, Window: c.Options.Run.Window, CutMin: t / 2, CutMax: longest, OnDeadline: sim.Ratio{Num: 1, Den: 4},
		DownMin: t / 10, DownMax: 3 * longest / 10, PauseMin: t / 5, PauseMax: max(longest/2, 3*t), StallMin: t, StallMax: longest,
	}
	if f.LaterPOSIX && d.between("later posix", 0, 3) == 0 {
		c.Overrides = append(c.Overrides, flagLine(purposeLaterPOSIX))
	}
	// Slow links and disks make all windows of races wider.
	if slow := int64(min(t, f.Plan.Timeout, 2*time.Second) / 100); slow > int64(time.Millisecond) {
		if o := &c.Options; d.between("slow links", 0, 4) == 0 {
			o.Network.Delay = time.Duration(d.between("network.delay", int64(time.Millisecond), slow))
		}
		if o := &c.Options; d.between("slow disks", 0, 4) == 0 {
			o.Disk.SyncLatency = time.Duration(d.between("disk.sync_latency", slow/2, 2*slow))
		}
	}
	if k := &c.Options.Faults; d.between("faults.meet", 0, 2) == 0 { // the cluster works for a while, and then much happens at once
		k.Meet, k.MeetAt = sim.Ratio{Num: 3, Den: 4}, time.Duration(d.between("faults.meet_at", int64(k.Window/8), int64(k.Window*3/4)))
	}
	for _, family := range families() {
		if family.set != nil && chosen(f, d, family) {
			family.set(&c.Options, d)
		}
		if family.name == "goroutine" && !chosen(f, d, family) {
			c.Overrides = append(c.Overrides, flagLine(purposeNoPlaces))
		}
	}
	return c
}

// logsLeader reports whether the log says which server leads.
func logsLeader(f *clusterfile.File) bool {
	return slices.ContainsFunc(f.Servers, func(r *clusterfile.Role) bool { return r.LeadsLog != "" })
}

func setMessages(o *scenarios.Options, d drawer) {
	m := faults.Swarm(faults.SwarmConfig{Seed: d.seed, Profile: faults.ProfilePartitions, Servers: int(d.servers), Timeout: o.Faults.Timeout, Window: o.Faults.Window}).Messages
	n := &o.Network
	if m.LateShape != "" {
		if err := n.LateShape.UnmarshalText([]byte(m.LateShape)); err != nil {
			panic(err) // package faults has the same names
		}
	}
	n.FIFO, n.Lost, n.Doubled, n.DoubledDelay, n.Late, n.LateMean = m.FIFO, m.Lost, m.Doubled, m.DoubledMean, m.Late, m.LateMean
}

// drawer draws options. Each depends only on the seed and its name.
type drawer struct {
	seed     uint64
	servers  int64
	leader   bool // the log says which server leads
	triggers bool // see triggers.go
}

func (d drawer) between(name string, low, high int64) int64 {
	w := sim.KnobWords(d.seed, name)
	return w.Between(low, high)
}

func (d drawer) oneIn(name string, low, high int64) sim.Ratio {
	return sim.Ratio{Num: 1, Den: uint64(d.between(name+".rate", low, high))}
}

// anyRate returns 1/16, 1/32 ... or 1/1024. One server makes ten syncs in a run, and another one thousands.
func (d drawer) anyRate(name string) sim.Ratio {
	return sim.Ratio{Num: 1, Den: 1 << d.between(name+".rate", 4, 10)}
}

// always returns slots with which that many subjects have one fault together on average, in the mildest storm.
func (d drawer) always(subjects int64) faults.Slots {
	return faults.Slots{Count: usualSlots * d.storm().faults(), Chance: sim.Ratio{Num: 1, Den: uint64(2 * subjects)}}
}

// slots is like always for half of the seeds, and returns no slots for the others.
func (d drawer) slots(name string, subjects int64) faults.Slots {
	if d.between("faults."+name, 0, 1) == 0 {
		return faults.Slots{}
	}
	return d.always(subjects)
}

func (d drawer) perServer(name string) faults.Slots { return d.slots(name, d.servers) }

// aimed returns the slots of a fault that strikes the leader.
func (d drawer) aimed(name string) faults.Slots {
	if !d.leader {
		return faults.Slots{}
	}
	return d.slots(name, 1)
}

// perMoment returns the chance of a fault at a moment, before its weight.
func (d drawer) perMoment(name string) sim.Ratio { return d.oneIn(name, 10_000, 60_000) }

// drawServers returns the number of servers in the runs of a seed.
func drawServers(f *clusterfile.File, seed uint64) int {
	return len(f.Lineups[drawer{seed: seed}.between("cluster.nodes", 0, int64(len(f.Lineups)-1))])
}
