package versions

import (
	"slices"
	"testing"

	"raftsim/internal/run/seedflags"
	"raftsim/sim"
)

func lineOf(p sim.Purpose, n int64) sim.Disturbance {
	return sim.Disturbance{Key: sim.MakeKey(p, sim.Subject{}), Value: sim.Value{N: n}}
}

// Stored cases have these keys, so no row may change.
func TestReleasedKeysKeepTheirMeaning(t *testing.T) {
	type meaning struct{ fixedClock, outerGodebug, sweeps bool }
	sweep, clock := lineOf(seedflags.PurposeSweep, 1), lineOf(purposeDrawnClock, 1)
	for _, c := range []struct {
		keys Keys
		want meaning
	}{
		{Keys{}, meaning{sweeps: true}},
		{Keys{Runtime: 1}, meaning{sweeps: true}},
		{Keys{Runtime: 2}, meaning{fixedClock: true, outerGodebug: true}},
		{Keys{Runtime: 2, Lines: []sim.Disturbance{clock}}, meaning{outerGodebug: true}},
		{Keys{Runtime: 2, Lines: []sim.Disturbance{clock, lineOf(purposeSearch, 2)}}, meaning{outerGodebug: true, sweeps: true}},
		{Keys{Runtime: 2, Revision: 1}, meaning{fixedClock: true, sweeps: true}},
		{Keys{Runtime: 2, Revision: 2, Lines: []sim.Disturbance{clock}}, meaning{sweeps: true}},
		{Implied(1), meaning{sweeps: true}},
		{Implied(seedflags.NewestBehaviour), meaning{sweeps: true}},
	} {
		k := c.keys
		k.Lines = append(k.Lines, sweep)
		got := meaning{fixedClock: k.FixedClock(), outerGodebug: k.OuterGodebug(), sweeps: slices.Contains(k.Translated(), sweep)}
		if got != c.want {
			t.Errorf("%+v means %+v, want %+v", c.keys, got, c.want)
		}
	}
}

func TestOlderLinesKeepTheirReadsAndBursts(t *testing.T) {
	inspections, burst, trickle := lineOf(seedflags.PurposeInspections, 1), lineOf(seedflags.PurposeBulk, 9000), lineOf(seedflags.PurposeBulk, 40)
	trickle.Value.For = 1
	readAtOnce, unlimited := lineOf(seedflags.PurposeReadAtOnce, 1), lineOf(seedflags.PurposeUnlimitedBulk, 1)
	type lines = []sim.Disturbance
	for _, c := range []struct {
		version     int
		isRandom    bool
		given, want lines
	}{
		{version: 9, given: lines{inspections, burst}, want: lines{inspections, burst, readAtOnce, unlimited}},
		{version: 9, given: lines{burst, unlimited}, want: lines{burst, unlimited}},
		{version: 9, given: lines{trickle}, want: lines{trickle}},
		{version: 9, isRandom: true, given: lines{inspections}, want: lines{inspections}},
		{version: 10, given: lines{inspections, burst}, want: lines{inspections, burst}},
	} {
		k := Implied(c.version)
		k.Lines, k.IsRandom = c.given, c.isRandom
		if got := k.Translated(); !slices.Equal(got, c.want) {
			t.Errorf("%+v becomes %v, want %v", k, got, c.want)
		}
	}
}
