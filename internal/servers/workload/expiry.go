package workload

// Usual operations release a lock long before it expires, or ask for it long after. So most seeds hold one lock until it
// expires, while the clients ask for it ever closer to that moment. Each run does so once more after the faults.

import (
	"slices"
	"time"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

const (
	leasesOfWindow = 12 // bounds the operations for a short ttl
	lastPartOfTTL  = 32 // in which the clients stop asking
	holdingSeeds   = 67 // percent
)

// lastLease returns the last operation that has, or may have, got a lease of HeldKey. It returns nil after a release.
func (ch *leaseCheck) lastLease() *history.Operation {
	var open *history.Operation
	for _, o := range slices.Backward(ch.History) {
		switch {
		case o.KeyNumber != judge.HeldKey:
		case o.GotLease() && (open == nil || open.Began < o.Began.Add(ch.Plan.TTL)):
			return o
		case o.Did:
			return open
		case open == nil && o.Outcome == history.Unknown && o.Verb.Does == workplan.Acquires:
			open = o
		}
	}
	return open
}

// timeLeft returns the time until a lease may end, or 0 if that is too short for a further request. lease may be nil.
func (ch *leaseCheck) timeLeft(lease *history.Operation) int64 {
	if lease == nil || ch.EarliestEnd(lease) < ch.Now().Add(ch.Plan.TTL/lastPartOfTTL) {
		return 0
	}
	return int64(ch.EarliestEnd(lease) - ch.Now())
}

// redraw returns a drawn operation, or the one about HeldKey that is due before it.
func (ch *leaseCheck) redraw(c *client, words *sim.Words, drawn sim.Value, _ bool) sim.Value {
	acquire := ch.Plan.FirstWrite()
	if ch.Plan.TTL == 0 || c.habits.weights[acquire] == 0 {
		return drawn
	}
	knob := sim.KnobWords(ch.config.Seed, "leases")
	percentile := knob.Below(100)
	if percentile >= holdingSeeds {
		return drawn
	}
	lease, usual := ch.lastLease(), workplan.ChoiceOf(drawn.N)
	holds := ch.timeLeft(lease) > 0 && lease.ClientID == c.id
	if holds && usual.Key == judge.HeldKey && ch.Plan.Verbs[usual.Verb].Does != workplan.Unjudged {
		usual.Verb = acquire
		drawn.N = usual.Number()
	}
	verb, pause := ch.drawForLease(c, words, lease)
	if max(drawn.For, drawn.At-int64(ch.Now())) < pause {
		return drawn
	}
	c.habits.most++
	due := workplan.Choice{Verb: verb, Key: judge.HeldKey, Server: c.avoidDown(words, workplan.OneOf(words, c.servers...))}
	return sim.Value{N: due.Number(), For: pause}
}

func (ch *leaseCheck) drawForLease(c *client, words *sim.Words, lease *history.Operation) (verb int, pause int64) {
	left, renew := ch.timeLeft(lease), workplan.IndexOf(ch.Plan.Verbs, workplan.Renew)
	mayRenew := ch.Plan.Has(workplan.Renew) && c.habits.weights[renew] > 0
	switch {
	case left == 0:
	case lease.ClientID != c.id:
		return ch.Plan.FirstWrite(), left - words.Between(left/16, left/3)
	case mayRenew && ch.isRenewed(lease):
		return renew, max(0, left-words.Between(int64(ch.Plan.TTL/8), int64(ch.Plan.TTL/2)))
	}
	// All clients ask at once, so that none sleeps through the next lease.
	beat := int64(max(ch.config.Window/leasesOfWindow, time.Millisecond))
	return ch.Plan.FirstWrite(), left + beat - (int64(ch.Now())+left)%beat
}

// isRenewed chooses half of the leases, and the same ones at each draw.
func (ch *leaseCheck) isRenewed(lease *history.Operation) bool {
	words := sim.KnobWords(ch.config.Seed, "renewal of "+lease.Label())
	return words.Below(2) == 0
}

// expiry is the part of the last phase in which the clients ask for each lock, and never release it, until they have got it twice.
// It follows the final operations, which release all locks. With Settings.AlwaysExpires it comes before them.
type expiry struct {
	ready      []*client
	since      sim.Time // 0 until all clients are ready
	first      int      // position in the history
	isOver     bool
	isComplete bool // it has seen a lease of each lock expire
}

// planFinal reports whether the expiry still keeps the client busy.
func (ch *leaseCheck) planFinal(c *client, part finalPart) bool {
	e := &ch.expiry
	ttl, recovery := ch.Plan.TTL, ch.config.Recovery
	fits := ttl > 0 && ttl <= recovery/5 && !ch.config.Control
	isDue := part == afterReads || part == beforeReads && ch.Plan.AlwaysExpires
	if !fits || !isDue || e.isOver {
		return false
	}
	e.ready = history.Distinct(append(e.ready, c))
	if e.since == 0 && len(e.ready) == len(ch.clients) {
		e.since, e.first = ch.Now().Add(messages.RetryPause), len(ch.History)
	}
	deadline := ch.finalAt.Add(recovery * 2 / 3)
	key, isComplete := ch.keyForExpiry()
	switch {
	case isComplete, ch.Now() >= deadline:
		e.isComplete = isComplete
		ch.endExpiry()
		return false
	case e.since == 0, c.kind.Only != nil:
		c.planned, c.beginAt = false, ch.Now().Add(messages.RetryPause)
		return true
	}
	pause := time.Duration(ch.timeLeft(ch.lastLease()) * 4 / 5)
	if pause == 0 {
		pause = max(ttl, time.Duration(ch.Now()-e.since)) / 8
	}
	if key != judge.HeldKey {
		pause = 0
	}
	c.next = c.inTurn(ch.Plan.FirstWrite(), key, 0)
	c.next.IsExtra = true
	c.beginAt = min(deadline, max(c.beginAt, e.since, ch.Now().Add(pause)))
	return true
}

// keyForExpiry returns the lock to ask for. The clients contend for HeldKey, and ask for the others only now and then.
func (ch *leaseCheck) keyForExpiry() (key int, isComplete bool) {
	const leasesOfLock = 2
	e := &ch.expiry
	if e.since == 0 {
		return judge.HeldKey, false
	}
	got, dueAt := make([]int, ch.config.Keys), make([]sim.Time, ch.config.Keys)
	for _, o := range ch.History[e.first:] {
		dueAt[o.KeyNumber] = o.Began.Add(max(ch.Plan.TTL, time.Duration(o.Began-e.since)) / 8)
		if o.GotLease() {
			got[o.KeyNumber]++
		}
	}
	for other := range got {
		if got[other] < leasesOfLock && dueAt[other] <= min(ch.Now(), dueAt[key]) {
			key = other
		}
	}
	return key, slices.Min(got) >= leasesOfLock
}

func (ch *leaseCheck) endExpiry() {
	ch.expiry.isOver = true
	if ch.Plan.AlwaysExpires {
		ch.settledAt = ch.Now()
	}
	ch.judged.JudgeExpiry(ch.expiry.since)
}
