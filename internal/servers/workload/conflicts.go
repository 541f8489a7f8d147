package workload

// An anomaly needs transactions that overlap and share keys, which random pauses seldom give. So in most runs, the clients
// end their pauses at common times, and begin such transactions. Their lines have these times, so they still meet in a shrunk case.

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// redraw lets transactions meet, and keeps them away from the keys that are written once.
func (ch *transactionCheck) redraw(c *client, words *sim.Words, drawn sim.Value, isOrdinary bool) sim.Value {
	if isOrdinary {
		drawn = ch.orConflict(c, words, drawn)
	}
	if chosen := workplan.ChoiceOf(drawn.N); ch.config.Forms && ch.Plan.Verbs[chosen.Verb].IsTransaction() {
		chosen.Key %= ch.busyKeys()
		chosen.Draw = drawOfTransaction(ch.otherKey(chosen.Key, chosen.Draw)%ch.busyKeys(), chosen.Draw)
		drawn.N = chosen.Number()
	}
	return drawn
}

// orConflict replaces a drawn operation that would begin after the next of these times.
func (ch *transactionCheck) orConflict(c *client, words *sim.Words, drawn sim.Value) sim.Value {
	drawsTransactions := slices.ContainsFunc([]string{workplan.Scan, workplan.PutBoth, workplan.GetPut, workplan.Txn}, ch.Plan.Draws)
	if !drawsTransactions || c.failures > 2 || c.kind.Pause != 0 {
		return drawn
	}
	run := sim.KnobWords(ch.config.Seed, "conflicts")
	pause := cmp.Or(int64(ch.config.Beat), int64(ch.config.Pace.Pause)*max(1, ch.config.Thinning))
	period := pause * workplan.OneOf[int64](&run, 0, 2, 2, 4, 8)
	if period == 0 {
		return drawn
	}
	beat := int64(ch.Now())/period + 1
	if max(drawn.At, int64(ch.Now())+drawn.For) < beat*period {
		return drawn
	}
	together := sim.KeyedWords(ch.config.Seed, sim.MakeKey(workplan.PurposeOperation, sim.Subject{Epoch: uint64(beat), Ordinal: 2}))
	chosen, takesPart := ch.partInConflict(c, words, &together, workplan.ChoiceOf(drawn.N))
	if !takesPart {
		return drawn
	}
	spread := workplan.OneOf(&together, 0, volleySpread, time.Millisecond, 5*time.Millisecond)
	return sim.Value{N: chosen.Number(), At: beat*period + words.Between(0, min(int64(spread), period/2))}
}

// partInConflict chooses the client's operation. All clients get the same words from together.
func (ch *transactionCheck) partInConflict(c *client, words, together *sim.Words, chosen workplan.Choice) (_ workplan.Choice, takesPart bool) {
	key := int(together.Below(uint64(ch.busyKeys())))
	other := ch.otherKey(key, drawOfTransaction(int(together.Below(uint64(ch.busyKeys()))), 0))
	isFirst := (c.id+together.Below(2))%2 == 0
	const writeSkew, readSkew, lostUpdate, anyAnomaly = 0, 1, 2, 3
	var shape uint32
	var wanted []string
	switch aim := workplan.OneOf(together, writeSkew, writeSkew, readSkew, readSkew, lostUpdate, anyAnomaly); {
	case aim == writeSkew && isFirst:
		key, other = other, key
		fallthrough
	case aim == writeSkew:
		shape, wanted = shapeGetPut, []string{workplan.GetPut, workplan.Txn}
	case aim == readSkew && isFirst:
		shape, wanted = shapeGetBoth, []string{workplan.Scan, workplan.Txn}
	case aim == readSkew:
		shape, wanted = shapePutBoth, []string{workplan.PutBoth, workplan.Txn}
	case aim == lostUpdate:
		shape, wanted = shapeUpdate, []string{"cas", workplan.Txn}
	default:
		shape, wanted = uint32(words.Below(shapes)), []string{workplan.Scan, workplan.PutBoth, workplan.GetPut, workplan.Txn}
	}
	verbs := c.verbsAmong(wanted...)
	if len(verbs) == 0 {
		verbs = c.verbsAmong(workplan.Scan, workplan.PutBoth, workplan.GetPut, "get", "put")
	}
	if len(verbs) == 0 {
		return chosen, false
	}
	chosen.Verb, chosen.Key, chosen.Cued = workplan.OneOf(words, verbs...), key, false
	chosen.Draw = drawOfTransaction(other, shape)
	return chosen, true
}

// verbsAmong returns the checked verbs with these names that the client does in this run.
func (c *client) verbsAmong(names ...string) (all []int) {
	for at, v := range c.workload.Plan.Verbs {
		if c.habits.weights[at] > 0 && !v.NotJudged && slices.Contains(names, v.Name) {
			all = append(all, at)
		}
	}
	return all
}
