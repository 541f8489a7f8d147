package workload

// If reads may be old, no single read shows a loss. So the clients end in rounds. In a round of reads, each client
// reads the open keys at each of its servers. A key stays open until all answers of a round are the same, and a legal
// order of the writes ends on them. Then comes a round of writes, which opens all keys again.
//
// Such answers may still be old, for example while all servers replay their logs. So they only let the clients go on,
// and the judge takes them for reads like all others.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/sim"
)

const writeLost = "write-lost"

// rounds says how far the clients are.
type rounds struct {
	open       []openKey
	written    bool     // the round of writes has begun
	first      int      // position in the history of the first operation of this round
	openedAt   sim.Time // when all keys were opened
	began      sim.Time // of this round
	lastBegan  sim.Time // of the last whole round that has left a key open, or 0
	undecided  []string // keys
	violations []checker.Violation
}

// openKey is a key that the clients must read again.
type openKey struct {
	key       int
	answers   string            // of the last round
	reads     []*operation      // of the first round with those answers
	violation checker.Violation // that they show
}

// planRound chooses the client's next operation of the round. The last client that ends a round begins the next one.
func (c *client) planRound() {
	w := c.workload
	for len(c.round) > 0 && c.round[0].server == c.failedAt && w.gone(c.failedAt) {
		c.round = c.round[1:]
	}
	c.waits = len(c.round) == 0
	if !c.finished && !slices.ContainsFunc(w.clients, func(c client) bool { return !c.waits }) {
		w.nextRound()
	}
	switch {
	case c.finished:
		c.beginAt = sim.Never
	case len(c.round) == 0:
		c.planned, c.beginAt = false, w.now().Add(retryPause)
	case c.round[0].verb == w.plan.final[0]:
		c.next, c.beginAt = c.round[0], max(c.beginAt, w.rounds.began)
	default:
		c.next = c.inTurn(c.round[0].verb, c.round[0].key, 0)
	}
}

// pausesOfRounds is the time since the keys were opened, divided by the pause before a further round of reads.
const pausesOfRounds = 32

// nextRound judges the last round, and gives each client its operations of the next one.
func (w *Workload) nextRound() {
	r := &w.rounds
	hasRead := len(r.open) > 0
	w.closeKeys()
	r.first, r.lastBegan, r.began = len(w.history), r.began, w.now()
	switch {
	case len(r.open) > 0:
		r.began = w.now().Add(max(retryPause, time.Duration(w.now()-r.openedAt)/pausesOfRounds))
	case !hasRead:
		r.openedAt, r.lastBegan = w.now(), 0
		for key := range w.config.Keys {
			r.open = append(r.open, openKey{key: key})
		}
	}
	for i := range w.clients {
		switch c := &w.clients[i]; {
		case len(r.open) > 0:
			c.round = c.roundOfReads(!hasRead && !r.written)
		case !r.written:
			c.round = c.roundOfWrites()
		default:
			c.finished = true
		}
		w.clients[i].waits = len(w.clients[i].round) == 0
	}
	r.written = r.written || len(r.open) == 0
}

// roundOfReads asks a server that owes no answers only in the first round, where its answers must not be invented.
func (c *client) roundOfReads(first bool) (all []choice) {
	w := c.workload
	for i := range c.servers {
		server := c.servers[(int(c.id)-1+i)%len(c.servers)]
		if c.kind.only != nil || !first && w.gone(server) {
			continue
		}
		for _, k := range w.rounds.open {
			all = append(all, choice{verb: w.plan.final[0], key: k.key, server: server})
		}
	}
	return all
}

func (c *client) roundOfWrites() (all []choice) {
	w := c.workload
	for at, v := range w.plan.verbs {
		if at == w.plan.final[1] && c.kind.only == nil {
			all = append(all, choice{verb: at, key: int(c.id) % w.config.Keys})
		} else if o := w.neverAnswered(at); o != nil && o.client == c.id && v.does != unjudged && at != w.plan.final[0] {
			all = append(all, choice{verb: at, key: c.keyToRepeat(o)})
		}
	}
	return all
}

// closeKeys leaves only those keys open whose answers in the last round would be a violation at the deadline.
func (w *Workload) closeKeys() {
	r, byKey := &w.rounds, map[int][]*operation{}
	for _, o := range w.history[r.first:] {
		if len(r.open) > 0 && o.isRead() && !w.gone(o.asked) {
			byKey[o.key] = append(byKey[o.key], o)
		}
	}
	var open []openKey
	for _, k := range r.open {
		var answers []string
		for _, o := range byKey[k.key] {
			answers = append(answers, o.Server+o.attempt().Seen.Text+"\n")
		}
		slices.Sort(answers)
		if all := strings.Join(answers, ""); all != k.answers {
			k.answers, k.reads = all, byKey[k.key]
			k.violation = w.compare(k.reads)
		}
		if k.violation.Rule != "" && !w.lacksMajority() {
			open = append(open, k)
		}
	}
	r.open = open
}

// lacksMajority reports whether most members owe no answers. The others cannot learn what is committed then.
func (w *Workload) lacksMajority() bool {
	var members, gone int
	for at, id := range w.config.Servers {
		if w.retired[at] {
			continue
		}
		members++
		if w.gone(id) {
			gone++
		}
	}
	return 2*gone > members
}

// compare returns the violation that the reads of a key in one round show, or the zero value.
func (w *Workload) compare(all []*operation) checker.Violation {
	if len(all) == 0 {
		return checker.Violation{}
	}
	one := all[0]
	if at := slices.IndexFunc(all, func(o *operation) bool { return o.attempt().Seen != one.attempt().Seen }); at >= 0 {
		named := []*operation{all[at], one}
		if missed, _ := w.misses(one, adviceSteps); missed.Rule != "" {
			slices.Reverse(named)
		}
		text := fmt.Sprintf("%s has one state at %s, and another at %s, as %s and %s show", one.Key, named[0].endedAt, named[1].endedAt, named[0].name(), named[1].name())
		return unmarked(checker.StateMachineSafety, "servers-disagree", text, named)
	}
	missed, decided := w.misses(one, w.budget())
	if !decided {
		w.rounds.undecided = append(w.rounds.undecided, one.Key)
	}
	return missed
}

// JudgeOpenKeys is for the last deadline of a run that has another violation in place of Overdue. It reports whether
// it has found one. Open keys are violations if the servers had half of the last phase to agree, and the answers are from its last quarter.
func (w *Workload) JudgeOpenKeys(when string) bool {
	r, now := &w.rounds, w.now()
	if phase := now - w.finalAt; now-r.openedAt < phase/2 || now-r.lastBegan > phase/4 {
		return false
	}
	for _, k := range r.open {
		for _, v := range distinct([]checker.Violation{k.violation, w.lossBehind(k)}) {
			v.Detail += ". The servers still gave these answers " + when
			r.violations = append(r.violations, v)
		}
	}
	return len(r.open) > 0
}

// lossBehind returns the loss of a key on which the servers disagree, if each of their states lacks a write. Otherwise a
// known disagreement would hide it.
func (w *Workload) lossBehind(k openKey) (loss checker.Violation) {
	if k.violation.Rule == writeLost {
		return loss
	}
	for i, read := range k.reads {
		if slices.ContainsFunc(k.reads[:i], read.hasAnswerOf) {
			continue
		}
		missed, _ := w.misses(read, w.budget())
		if missed.Rule == "" {
			return missed
		}
		loss = cmp.Or(loss, missed)
	}
	return loss
}

// roundsOverdue is Overdue for a run with rounds. It returns a client that gets no answers, if that is why the rounds have not ended.
func (w *Workload) roundsOverdue(when string) *client {
	if w.JudgeOpenKeys(when) {
		return nil
	}
	for i := range w.clients {
		if c := &w.clients[i]; !c.waits && (!c.ran || c.failures > 0 || c.isLate()) {
			return c
		}
	}
	w.cutOff = fmt.Sprintf("the clients still got responses %s, but had too little time to see that all servers agree: raise recovery under [faults], or lower keys under [workload]", when)
	return nil
}
