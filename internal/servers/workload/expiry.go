package workload

// Usual operations release a lock long before it expires, or ask for it long after. So most seeds hold one lock until it
// expires, while the clients ask for it ever closer to that moment. Each run does so once more after the faults.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/sim"
)

const (
	heldKey        = 0
	leasesOfWindow = 12 // bounds the operations for a short ttl
	lastPartOfTTL  = 32 // in which the clients stop asking
	holdingSeeds   = 67 // percent
)

// lastLease returns the last operation that has, or may have, got a lease of heldKey. It returns nil after a release.
func (ch *leaseCheck) lastLease() *operation {
	var open *operation
	for _, o := range slices.Backward(ch.history) {
		switch {
		case o.key != heldKey:
		case o.gotLease() && (open == nil || open.began < o.began.Add(ch.plan.TTL)):
			return o
		case o.did:
			return open
		case open == nil && o.outcome == unknown && o.verb.does == acquires:
			open = o
		}
	}
	return open
}

// timeLeft returns the time until a lease may end, or 0 if that is too short for a further request. lease may be nil.
func (ch *leaseCheck) timeLeft(lease *operation) int64 {
	if lease == nil || ch.earliestEnd(lease) < ch.now().Add(ch.plan.TTL/lastPartOfTTL) {
		return 0
	}
	return int64(ch.earliestEnd(lease) - ch.now())
}

// redraw returns a drawn operation, or the one about heldKey that is due before it.
func (ch *leaseCheck) redraw(c *client, words *sim.Words, drawn sim.Value, _ bool) sim.Value {
	acquire := ch.plan.firstWrite()
	if ch.plan.TTL == 0 || c.habits.weights[acquire] == 0 {
		return drawn
	}
	knob := sim.KnobWords(ch.config.Seed, "leases")
	percentile := knob.Below(100)
	if percentile >= holdingSeeds {
		return drawn
	}
	lease, usual := ch.lastLease(), choiceOf(drawn.N)
	holds := ch.timeLeft(lease) > 0 && lease.client == c.id
	if holds && usual.key == heldKey && ch.plan.verbs[usual.verb].does != unjudged {
		usual.verb = acquire
		drawn.N = usual.number()
	}
	verb, pause := ch.drawForLease(c, words, lease)
	if max(drawn.For, drawn.At-int64(ch.now())) < pause {
		return drawn
	}
	c.habits.most++
	due := choice{verb: verb, key: heldKey, server: c.avoidDown(words, oneOf(words, c.servers...))}
	return sim.Value{N: due.number(), For: pause}
}

func (ch *leaseCheck) drawForLease(c *client, words *sim.Words, lease *operation) (verb int, pause int64) {
	left, renew := ch.timeLeft(lease), position(ch.plan.verbs, Renew)
	mayRenew := ch.plan.has(Renew) && c.habits.weights[renew] > 0
	switch {
	case left == 0:
	case lease.client != c.id:
		return ch.plan.firstWrite(), left - words.Between(left/16, left/3)
	case mayRenew && ch.isRenewed(lease):
		return renew, max(0, left-words.Between(int64(ch.plan.TTL/8), int64(ch.plan.TTL/2)))
	}
	// All clients ask at once, so that none sleeps through the next lease.
	beat := int64(max(ch.config.Window/leasesOfWindow, time.Millisecond))
	return ch.plan.firstWrite(), left + beat - (int64(ch.now())+left)%beat
}

// isRenewed chooses half of the leases, and the same ones at each draw.
func (ch *leaseCheck) isRenewed(lease *operation) bool {
	words := sim.KnobWords(ch.config.Seed, "renewal of "+lease.name())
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
	ttl, recovery := ch.plan.TTL, ch.config.Recovery
	fits := ttl > 0 && ttl <= recovery/5 && !ch.config.Control
	isDue := part == afterReads || part == beforeReads && ch.plan.alwaysExpires
	if !fits || !isDue || e.isOver {
		return false
	}
	e.ready = distinct(append(e.ready, c))
	if e.since == 0 && len(e.ready) == len(ch.clients) {
		e.since, e.first = ch.now().Add(retryPause), len(ch.history)
	}
	deadline := ch.finalAt.Add(recovery * 2 / 3)
	key, isComplete := ch.keyForExpiry()
	switch {
	case isComplete, ch.now() >= deadline:
		e.isComplete = isComplete
		ch.endExpiry()
		return false
	case e.since == 0, c.kind.only != nil:
		c.planned, c.beginAt = false, ch.now().Add(retryPause)
		return true
	}
	pause := time.Duration(ch.timeLeft(ch.lastLease()) * 4 / 5)
	if pause == 0 {
		pause = max(ttl, time.Duration(ch.now()-e.since)) / 8
	}
	if key != heldKey {
		pause = 0
	}
	c.next = c.inTurn(ch.plan.firstWrite(), key, 0)
	c.next.isExtra = true
	c.beginAt = min(deadline, max(c.beginAt, e.since, ch.now().Add(pause)))
	return true
}

// keyForExpiry returns the lock to ask for. The clients contend for heldKey, and ask for the others only now and then.
func (ch *leaseCheck) keyForExpiry() (key int, isComplete bool) {
	const leasesOfLock = 2
	e := &ch.expiry
	if e.since == 0 {
		return heldKey, false
	}
	got, dueAt := make([]int, ch.config.Keys), make([]sim.Time, ch.config.Keys)
	for _, o := range ch.history[e.first:] {
		dueAt[o.key] = o.began.Add(max(ch.plan.TTL, time.Duration(o.began-e.since)) / 8)
		if o.gotLease() {
			got[o.key]++
		}
	}
	for other := range got {
		if got[other] < leasesOfLock && dueAt[other] <= min(ch.now(), dueAt[key]) {
			key = other
		}
	}
	return key, slices.Min(got) >= leasesOfLock
}

func (ch *leaseCheck) endExpiry() {
	ch.expiry.isOver = true
	if ch.plan.alwaysExpires {
		ch.settledAt = ch.now()
	}
	for _, ops := range ch.locks() {
		ch.judgeExpiry(ops)
	}
}

// judgeExpiry adds a violation if the servers have refused a lock for too long. They may begin a lease again at an election,
// and look for expired ones only now and then. So they get a quarter of the recovery beyond the ttl, from their first refusal on.
func (ch *leaseCheck) judgeExpiry(ops []*operation) {
	e := &ch.expiry
	var lease, first, last *operation // these two are refusals
	var leaseAt sim.Time
	for _, o := range ops {
		switch {
		case o.gotLease():
			lease, leaseAt, first = o, o.began, nil
		case e.since == 0, o.began < e.since, o.ended == 0:
		case !o.refused():
			first = nil
		case first == nil, ch.restartBetween(first, o) != noRestart:
			first, last = o, o
		default:
			last = o
		}
	}
	if first == nil {
		return
	}
	waited := time.Duration(last.began - first.ended)
	if waited < ch.plan.TTL+ch.config.Recovery/4+ch.clocks.Lag(leaseAt, last.ended) {
		return
	}
	text := fmt.Sprintf("after the faults, the servers refused %s for %v, although ttl is %v and no client renewed it",
		last.Key, waited.Round(time.Millisecond), ch.plan.TTL)
	named := contradiction(LeaseNeverEnds, text, distinct([]*operation{last, first, lease}))
	v := ch.violation(checker.Liveness, LeaseNeverEnds, 0, named.Detail)
	v.Against = named.Against
	ch.config.Run.Findings.Add(v)
}
