package nemesis

import (
	"slices"
	"testing"

	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// pass lets a kind of goroutine pass some gaps in one watch.
func (r *fakeRun) pass(phase Phase, kind uint64, ordinals ...uint32) {
	for _, ordinal := range ordinals {
		r.Passed(phase, ordinal, native.Gap{Place: &native.Place{Operation: native.Locks}, Kind: kind})
	}
}

// Random choices would leave out about a seventh of the gaps.
func TestSuccessiveSeedsTakeTheGapsInTurn(t *testing.T) {
	const count = 20
	f := fileWith(t, "")
	for _, first := range []uint64{1, 5000, 1 << 40} {
		turns := map[uint32]int{}
		for seed, runs := first, 0; runs < 2*count; seed++ {
			if profile, _ := knobs(seed).profileByShares(f); profile.Name != races.Name {
				continue
			}
			runs++
			r := runOf(t, f, CalmCase(f, seed))
			r.Watches([]Phase{Leading}, false)
			for i := range uint64(count) { // each run learns them in another order
				r.pass(Leading, 1, uint32((i+seed)%count))
			}
			turns[r.gaps.choose(roundKind{purpose: PurposeRaceWrite}, []Phase{Leading}, new(sim.Words))[0].ordinal]++
		}
		if len(turns) != count {
			t.Errorf("the seeds from %d on take only the gaps %v", first, turns)
		}
	}
}

func TestEachWokenGapGetsOneRound(t *testing.T) {
	const mainLoop, waker, woken = 1, 2, 3
	for phase, c := range map[Phase]struct {
		purpose sim.Purpose
		want    []uint32
	}{
		Deposed:  {PurposeRaceTerm, []uint32{20, 30, 31}},
		Stopping: {PurposeRaceStop, []uint32{30, 31}}, // the shutdown itself must go on, to close the store
	} {
		f := fileWith(t, "")
		r, round := runOf(t, f, CalmCase(f, 1)), roundKind{purpose: c.purpose, ofWoken: true}
		r.Watches([]Phase{Leading}, false)
		r.pass(Leading, mainLoop, 10)
		r.Watches([]Phase{phase}, false)
		r.pass(phase, mainLoop, 10)
		r.pass(phase, waker, 20)
		r.pass(phase, woken, 30, 31)
		var got []uint32
		words := sim.KnobWords(1, "test")
		for range 5 {
			for _, picked := range r.gaps.choose(round, []Phase{phase}, &words) {
				r.gaps.triesOf(picked.ordinal, round).lines++
				got = append(got, picked.ordinal)
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the rounds take the gaps %v, want %v", phaseRows()[phase].name, got, c.want)
		}
	}
}
