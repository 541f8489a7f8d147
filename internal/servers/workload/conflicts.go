package workload

// An anomaly needs transactions that overlap and share keys, which random pauses seldom give. So in most runs, the clients
// end their pauses at common times, and begin such transactions. Their lines have these times, so they still meet in a shrunk case.

import (
	"cmp"
	"slices"
	"time"

	"raftsim/sim"
)

// redraw lets transactions meet, and keeps them away from the keys that are written once.
func (ch *transactionCheck) redraw(c *client, words *sim.Words, drawn sim.Value, isOrdinary bool) sim.Value {
	if isOrdinary {
		drawn = ch.orConflict(c, words, drawn)
	}
	if chosen := choiceOf(drawn.N); ch.config.Forms && ch.plan.verbs[chosen.verb].isTransaction() {
		chosen.key %= ch.busyKeys()
		chosen.draw = drawOfTransaction(ch.otherKey(chosen.key, chosen.draw)%ch.busyKeys(), chosen.draw)
		drawn.N = chosen.number()
	}
	return drawn
}

// orConflict replaces a drawn operation that would begin after the next of these times.
func (ch *transactionCheck) orConflict(c *client, words *sim.Words, drawn sim.Value) sim.Value {
	drawsTransactions := slices.ContainsFunc([]string{Scan, PutBoth, GetPut, Txn}, ch.plan.draws)
	if !drawsTransactions || c.failures > 2 || c.kind.pause != 0 {
		return drawn
	}
	run := sim.KnobWords(ch.config.Seed, "conflicts")
	pause := cmp.Or(int64(ch.config.Beat), int64(ch.config.Pace.Pause)*max(1, ch.config.Thinning))
	period := pause * oneOf[int64](&run, 0, 2, 2, 4, 8)
	if period == 0 {
		return drawn
	}
	beat := int64(ch.now())/period + 1
	if max(drawn.At, int64(ch.now())+drawn.For) < beat*period {
		return drawn
	}
	together := sim.KeyedWords(ch.config.Seed, sim.MakeKey(PurposeOperation, sim.Subject{Epoch: uint64(beat), Ordinal: 2}))
	chosen, takesPart := ch.partInConflict(c, words, &together, choiceOf(drawn.N))
	if !takesPart {
		return drawn
	}
	spread := oneOf(&together, 0, volleySpread, time.Millisecond, 5*time.Millisecond)
	return sim.Value{N: chosen.number(), At: beat*period + words.Between(0, min(int64(spread), period/2))}
}

// partInConflict chooses the client's operation. All clients get the same words from together.
func (ch *transactionCheck) partInConflict(c *client, words, together *sim.Words, chosen choice) (_ choice, takesPart bool) {
	key := int(together.Below(uint64(ch.busyKeys())))
	other := ch.otherKey(key, drawOfTransaction(int(together.Below(uint64(ch.busyKeys()))), 0))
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
