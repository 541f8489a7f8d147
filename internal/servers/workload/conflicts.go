package workload

// An anomaly needs transactions that overlap and share keys, which random pauses seldom give. So in most runs, the clients
// end their pauses at common times, and begin such transactions. Their lines have these times, so they still meet in a shrunk case.

import (
	"cmp"
	"slices"
	"time"

	"raftsim/sim"
)

// orConflict replaces a drawn operation that would begin after the next of these times.
func (c *client) orConflict(words *sim.Words, drawn sim.Value) sim.Value {
	w := c.workload
	drawsTransactions := slices.ContainsFunc([]string{Scan, PutBoth, GetPut, Txn}, w.plan.draws)
	if !drawsTransactions || c.failures > 2 || c.kind.pause != 0 {
		return drawn
	}
	run := sim.KnobWords(w.config.Seed, "conflicts")
	pause := cmp.Or(int64(w.config.Beat), int64(w.config.Pace.Pause)*max(1, w.config.Thinning))
	period := pause * oneOf[int64](&run, 0, 2, 2, 4, 8)
	if period == 0 {
		return drawn
	}
	beat := int64(w.now())/period + 1
	if max(drawn.At, int64(w.now())+drawn.For) < beat*period {
		return drawn
	}
	together := sim.KeyedWords(w.config.Seed, sim.MakeKey(PurposeOperation, sim.Subject{Epoch: uint64(beat), Ordinal: 2}))
	chosen, takesPart := c.partInConflict(words, &together, choiceOf(drawn.N))
	if !takesPart {
		return drawn
	}
	spread := oneOf(&together, 0, volleySpread, time.Millisecond, 5*time.Millisecond)
	return sim.Value{N: chosen.number(), At: beat*period + words.Between(0, min(int64(spread), period/2))}
}

// partInConflict chooses the client's operation. All clients get the same words from together.
func (c *client) partInConflict(words, together *sim.Words, chosen choice) (_ choice, takesPart bool) {
	w := c.workload
	key := int(together.Below(uint64(w.busyKeys())))
	other := w.otherKey(key, drawOfTransaction(int(together.Below(uint64(w.busyKeys()))), 0))
	isFirst := (c.id+together.Below(2))%2 == 0
	const writeSkew, readSkew, lostUpdate, anyAnomaly = 0, 1, 2, 3
	var shape uint32
	var wanted []string
	switch aim := oneOf(together, writeSkew, writeSkew, readSkew, readSkew, lostUpdate, anyAnomaly); {
	case aim == writeSkew && isFirst:
		key, other = other, key
		fallthrough
	case aim == writeSkew:
		shape, wanted = shapeGetPut, []string{GetPut, Txn}
	case aim == readSkew && isFirst:
		shape, wanted = shapeGetBoth, []string{Scan, Txn}
	case aim == readSkew:
		shape, wanted = shapePutBoth, []string{PutBoth, Txn}
	case aim == lostUpdate:
		shape, wanted = shapeUpdate, []string{"cas", Txn}
	default:
		shape, wanted = uint32(words.Below(shapes)), []string{Scan, PutBoth, GetPut, Txn}
	}
	verbs := c.verbsAmong(wanted...)
	if len(verbs) == 0 {
		verbs = c.verbsAmong(Scan, PutBoth, GetPut, "get", "put")
	}
	if len(verbs) == 0 {
		return chosen, false
	}
	chosen.verb, chosen.key, chosen.cued = oneOf(words, verbs...), key, false
	chosen.draw = drawOfTransaction(other, shape)
	return chosen, true
}

// verbsAmong returns the checked verbs with these names that the client does in this run.
func (c *client) verbsAmong(names ...string) (all []int) {
	for at, v := range c.workload.plan.verbs {
		if c.habits.weights[at] > 0 && !v.notJudged && slices.Contains(names, v.name) {
			all = append(all, at)
		}
	}
	return all
}

// onBusyKeys is sparingOnceKeys for a transaction.
func (w *Workload) onBusyKeys(chosen choice) choice {
	chosen.key %= w.busyKeys()
	chosen.draw = drawOfTransaction(w.otherKey(chosen.key, chosen.draw)%w.busyKeys(), chosen.draw)
	return chosen
}
