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
func (w *Workload) lastLease() *operation {
	var open *operation
	for _, o := range slices.Backward(w.history) {
		switch {
		case o.key != heldKey:
		case o.gotLease() && (open == nil || open.began < o.began.Add(w.plan.TTL)):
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
func (w *Workload) timeLeft(lease *operation) int64 {
	if lease == nil || w.earliestEnd(lease) < w.now().Add(w.plan.TTL/lastPartOfTTL) {
		return 0
	}
	return int64(w.earliestEnd(lease) - w.now())
}

// holdingLease returns a drawn operation, or the one about heldKey that is due before it.
func (c *client) holdingLease(words *sim.Words, drawn sim.Value) sim.Value {
	w, acquire := c.workload, c.workload.plan.firstWrite()
	if w.plan.TTL == 0 || c.habits.weights[acquire] == 0 {
		return drawn
	}
	knob := sim.KnobWords(w.config.Seed, "leases")
	percentile := knob.Below(100)
	if percentile >= holdingSeeds {
		return drawn
	}
	lease, usual := w.lastLease(), choiceOf(drawn.N)
	holds := w.timeLeft(lease) > 0 && lease.client == c.id
	if holds && usual.key == heldKey && w.plan.verbs[usual.verb].does != unjudged {
		usual.verb = acquire
		drawn.N = usual.number()
	}
	verb, pause := c.drawForLease(words, lease)
	if max(drawn.For, drawn.At-int64(w.now())) < pause {
		return drawn
	}
	c.habits.most++
	due := choice{verb: verb, key: heldKey, server: c.avoidDown(words, oneOf(words, c.servers...))}
	return sim.Value{N: due.number(), For: pause}
}

func (c *client) drawForLease(words *sim.Words, lease *operation) (verb int, pause int64) {
	w := c.workload
	left, renew := w.timeLeft(lease), position(w.plan.verbs, Renew)
	mayRenew := w.plan.has(Renew) && c.habits.weights[renew] > 0
	switch {
	case left == 0:
	case lease.client != c.id:
		return w.plan.firstWrite(), left - words.Between(left/16, left/3)
	case mayRenew && w.isRenewed(lease):
		return renew, max(0, left-words.Between(int64(w.plan.TTL/8), int64(w.plan.TTL/2)))
	}
	// All clients ask at once, so that none sleeps through the next lease.
	beat := int64(max(w.config.Window/leasesOfWindow, time.Millisecond))
	return w.plan.firstWrite(), left + beat - (int64(w.now())+left)%beat
}

// isRenewed chooses half of the leases, and the same ones at each draw.
func (w *Workload) isRenewed(lease *operation) bool {
	words := sim.KnobWords(w.config.Seed, "renewal of "+lease.name())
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

// planExpiry reports whether that part still keeps the client busy.
func (c *client) planExpiry() bool {
	w, e := c.workload, &c.workload.expiry
	ttl, recovery := w.plan.TTL, w.config.Recovery
	fits := ttl > 0 && ttl <= recovery/5 && !w.config.Control
	if !fits || e.isOver {
		return false
	}
	e.ready = distinct(append(e.ready, c))
	if e.since == 0 && len(e.ready) == len(w.clients) {
		e.since, e.first = w.now().Add(retryPause), len(w.history)
	}
	deadline := w.finalAt.Add(recovery * 2 / 3)
	key, isComplete := w.keyForExpiry()
	switch {
	case isComplete, w.now() >= deadline:
		e.isComplete = isComplete
		w.endExpiry()
		return false
	case e.since == 0, c.kind.only != nil:
		c.planned, c.beginAt = false, w.now().Add(retryPause)
		return true
	}
	pause := time.Duration(w.timeLeft(w.lastLease()) * 4 / 5)
	if pause == 0 {
		pause = max(ttl, time.Duration(w.now()-e.since)) / 8
	}
	if key != heldKey {
		pause = 0
	}
	c.next = c.inTurn(w.plan.firstWrite(), key, 0)
	c.next.isExtra = true
	c.beginAt = min(deadline, max(c.beginAt, e.since, w.now().Add(pause)))
	return true
}

// keyForExpiry returns the lock to ask for. The clients contend for heldKey, and ask for the others only now and then.
func (w *Workload) keyForExpiry() (key int, isComplete bool) {
	const leasesOfLock = 2
	e := &w.expiry
	if e.since == 0 {
		return heldKey, false
	}
	got, dueAt := make([]int, w.config.Keys), make([]sim.Time, w.config.Keys)
	for _, o := range w.history[e.first:] {
		dueAt[o.key] = o.began.Add(max(w.plan.TTL, time.Duration(o.began-e.since)) / 8)
		if o.gotLease() {
			got[o.key]++
		}
	}
	for other := range got {
		if got[other] < leasesOfLock && dueAt[other] <= min(w.now(), dueAt[key]) {
			key = other
		}
	}
	return key, slices.Min(got) >= leasesOfLock
}

func (w *Workload) endExpiry() {
	w.expiry.isOver = true
	if w.plan.alwaysExpires {
		w.settledAt = w.now()
	}
	for _, ops := range w.locks() {
		w.judgeExpiry(ops)
	}
}

// judgeExpiry adds a violation if the servers have refused a lock for too long. They may begin a lease again at an election,
// and look for expired ones only now and then. So they get a quarter of the recovery beyond the ttl, from their first refusal on.
func (w *Workload) judgeExpiry(ops []*operation) {
	e := &w.expiry
	var lease, first, last *operation // these two are refusals
	var leaseAt sim.Time
	for _, o := range ops {
		switch {
		case o.gotLease():
			lease, leaseAt, first = o, o.began, nil
		case e.since == 0, o.began < e.since, o.ended == 0:
		case !o.refused():
			first = nil
		case first == nil, w.restartBetween(first, o) != noRestart:
			first, last = o, o
		default:
			last = o
		}
	}
	if first == nil {
		return
	}
	waited := time.Duration(last.began - first.ended)
	if waited < w.plan.TTL+w.config.Recovery/4+w.clocks.Lag(leaseAt, last.ended) {
		return
	}
	text := fmt.Sprintf("after the faults, the servers refused %s for %v, although ttl is %v and no client renewed it",
		last.Key, waited.Round(time.Millisecond), w.plan.TTL)
	named := contradiction(LeaseNeverEnds, text, distinct([]*operation{last, first, lease}))
	v := w.violation(checker.Liveness, LeaseNeverEnds, 0, named.Detail)
	v.Against = named.Against
	w.config.Run.Findings.Add(v)
}
