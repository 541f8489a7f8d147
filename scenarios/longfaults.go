package scenarios

import (
	"time"

	"raftsim/faults"
	"raftsim/sim"
)

// makeLongFaults makes a case in which LIVE/quorum-without-answer has much to judge. A few faults each
// last for longer than a client may wait. No message is lost at random, so the other servers and links
// work, and nothing switches the rule off.
func makeLongFaults(seed uint64) *Case {
	return knobs{seed}.longFaults(24, 48)
}

// longFaults makes such a case, whose faults last for shortest to longest election timeouts.
func (k knobs) longFaults(shortest, longest time.Duration) *Case {
	o := k.options(pace{fast: true, fewest: 2, most: 4, shortest: 20 * time.Millisecond, longest: 120 * time.Millisecond})
	c, t := &o.Cluster, o.Cluster.ElectionTimeout
	c.Nodes = pick(k, "long.nodes", []int{3, 5, 4}, 2, 2, 1)
	c.PreVote, c.CheckQuorum = true, true
	k.drawRouting(&o, 4, 1, 1, 1, 1, 1, 1)
	o.Run.Window = time.Duration(k.between("long.window", 60, 90)) * t
	least, most := shortest*t, longest*t
	o.Faults = faults.Knobs{
		Timeout: t, Window: o.Run.Window / 2, ClockDrift: int64(c.ClockDrift), Winner: sim.Ratio{Num: 1, Den: 3},
		CutMin: least, CutMax: most, DownMin: least, DownMax: most, PauseMin: least, PauseMax: most, StallMin: least, StallMax: most,
	}
	f := &o.Faults
	kinds := []*faults.Slots{&f.Partition, &f.Split, &f.AimIsolate, &f.AimStall, &f.AimPause, &f.AimCrash, &f.AimPower}
	weights := []uint64{4, 1, 2, 2, 1, 1, 1}
	*pick(k, "long.first", kinds, weights...) = always(1)
	if k.chance("long.two", 1, 2) {
		*pick(k, "long.second", kinds, weights...) = always(1)
	}
	if k.chance("long.cuts", 1, 3) {
		f.Cut = faults.Slots{Count: 1, Chance: sim.Ratio{Num: 1, Den: uint64(2 * c.Nodes)}}
	}
	return noisy(k.seed, o)
}
