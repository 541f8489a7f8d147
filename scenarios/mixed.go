package scenarios

import (
	"raftsim/faults"
	"raftsim/sim"
)

// makeMixed makes the case of scenario mixed. Half of the cases are a selection of all faults. The
// others are short and have a theme: events that a selection rarely brings together.
func makeMixed(seed uint64) *Case {
	k := knobs{seed}
	theme := k.theme()
	if theme.make == nil {
		return makeEverythingAt(quick(), seed, faults.ProfileMixed)
	}
	c := theme.make(k)
	if f := &c.Options.Faults; f.Window > 0 && k.chance("faults.drill", 1, 2) {
		f.Drill = always(2)
	}
	return c
}

// theme is a kind of case of scenario mixed. The zero value is the selection of all faults.
type theme struct {
	name string // as in docs/raft/scenarios.md
	make func(knobs) *Case
}

func (k knobs) theme() theme {
	return pick(k, "mixed.has theme", []theme{
		{}, {"received snapshots", withReceivedSnapshots}, {"comebacks", withComebacks}, {"small limits", withSmallLimits},
		{"a steady fault", withSteadyFault}, {"damage", withDamage}, {"rotation", withRotation},
	}, 16, 5, 4, 3, 2, 1, 1)
}

// themeOfMixed implements Scenario.Theme.
func themeOfMixed(seed uint64) string { return knobs{seed}.theme().name }

// short is the pace of quick without long runs.
func short() pace {
	p := quick()
	p.long = sim.Ratio{Num: 0, Den: 1}
	return p
}

// themed makes a short case with the shortest election timeouts and at least three servers. A third of
// the cases has a selection of all faults. The others have only late and lost messages, and torn writes.
func (k knobs) themed() *Case {
	p := short()
	p.fast, p.fewestNodes = true, 3
	c := makeEverythingAt(p, k.seed, faults.ProfileMixed)
	o, t := &c.Options, c.Options.Cluster.ElectionTimeout
	if f := &o.Faults; k.chance("mixed.alone", 2, 3) {
		*f = faults.Knobs{Timeout: t, Window: f.Window, ClockDrift: f.ClockDrift}
		o.Disk.Slow, o.Disk.Fails, o.Disk.Full = sim.Ratio{}, sim.Ratio{}, sim.Ratio{}
	}
	o.Workload.keepAsking(k, p)
	o.Cluster.KeepDisks = k.chance("cluster.keep_disks", 1, 2)
	return c
}

// withReceivedSnapshots makes servers need snapshots again and again, and lets other events meet them.
// Clients read at followers, too.
func withReceivedSnapshots(k knobs) *Case {
	c := k.themed()
	o := &c.Options
	o.Faults.AtSnapshot = always(1)
	o.Cluster.letJoin()
	o.Cluster.SnapshotEntries = pick(k, "snapshots.entries", []int{int(k.between("snapshots.few", 2, 12)), 50}, 2, 1)
	o.Cluster.RetainEntries = pick(k, "snapshots.retain", []int{0, 2}, 3, 1)
	o.Cluster.ChunkBytes = pick(k, "snapshots.chunk_bytes", []int{150, 300, 64 << 10}, 1, 1, 1)
	o.Workload.ReadFollower, o.Workload.ReadLog = max(o.Workload.ReadFollower, 1), max(o.Workload.ReadLog, 1)
	return c
}

// withComebacks makes one or two servers leave a role and return to it.
func withComebacks(k knobs) *Case {
	c := k.themed()
	c.Options.Faults.Comeback = always(uint32(pick(k, "comeback.servers", []int{1, 2}, 3, 1)))
	c.Options.Cluster.letJoin()
	return c
}

// withSmallLimits has one to three of the limits of scenario limits. In half of the cases, servers are
// slow for a while, so that their queues fill.
func withSmallLimits(k knobs) *Case {
	c := makeEverythingAt(short(), k.seed, faults.ProfileMixed)
	o := &c.Options
	k.lowerLimits(o, int(k.between("limits number", 1, 3)))
	if k.chance("limits.slow", 1, 2) {
		o.Faults.Slow = often(1)
	}
	return c
}

// withSteadyFault is a short case of scenario long-faults.
func withSteadyFault(k knobs) *Case {
	const lasts, begins = 22, 6 // in election timeouts
	c := k.longFaults(lasts, lasts+4)
	o, t := &c.Options, c.Options.Cluster.ElectionTimeout
	o.Run.Window, o.Faults.Window = (lasts+begins)*t, begins*t
	return c
}

// withDamage is a short case of scenario damage: servers return with a part of their disks, or none.
func withDamage(k knobs) *Case { return makeEverythingAt(short(), k.seed, faults.ProfileDamage) }

// withRotation lets one smallest majority follow the other.
func withRotation(k knobs) *Case {
	c := k.themed()
	c.Options.Faults.Rotation = always(1)
	return c
}
