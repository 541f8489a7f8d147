package scenarios

import (
	"time"

	"raftsim/sim"
)

// sometimesQuiet lets some cases of a scenario recover in a quiet cluster. It becomes quiet late, so that most faults still meet
// steady writes. Cases that check the progress under a long fault, or without a minority, stay as they are.
func sometimesQuiet(makeCase func(seed uint64) *Case) func(seed uint64) *Case {
	return func(seed uint64) *Case {
		c, k := makeCase(seed), knobs{seed}
		o, t := &c.Options, c.Options.Cluster.ElectionTimeout
		hasLongFault := o.Faults.CutMin > 10*t
		if o.Faults.Window == 0 || hasLongFault || o.Run.Absent != 0 || !k.chance("workload.quiet", 1, 4) {
			return c
		}
		o.Workload.QuietAfter = max(o.Run.Window-time.Duration(k.between("workload.quiet_after", 2, 8))*t, t)
		if isShort := o.Run.Window < 30*time.Second; isShort && k.chance("quiet.stale tails", 2, 3) {
			layStaleTails(o, t)
		}
		return c
	}
}

// layStaleTails lets isolated leaders append more entries than their successors, which soon take a snapshot.
func layStaleTails(o *Options, t time.Duration) {
	f, w := &o.Faults, &o.Workload
	f.AimIsolate, f.Winner = always(max(f.AimIsolate.Count, 3)), sim.Ratio{}
	f.CutMin, f.CutMax = max(f.CutMin, 3*t), max(f.CutMax, 6*t)
	w.Window, w.Pause, w.OperationTimeout, w.QuietAfter = 4, min(w.Pause, 10*time.Millisecond), w.AttemptTimeout, f.Window/3
	o.Cluster.SnapshotEntries, o.Cluster.RetainEntries = 2, 0
}
