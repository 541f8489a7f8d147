package workload

// If reads may be old, no single read shows a loss. So the clients end in rounds. In a round of reads, each client
// reads the open keys at each of its servers. A key stays open until all answers of a round are the same, and a legal
// order of the writes ends on them. Then comes a round of writes, which opens all keys again.
//
// Such answers may still be old, for example while all servers replay their logs. So they only let the clients go on,
// and the judge takes them for reads like all others.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// rounds says how far the clients are.
type rounds struct {
	open       []openKey
	written    bool     // the round of writes has begun
	first      int      // position in the history of the first operation of this round
	openedAt   sim.Time // when all keys were opened
	began      sim.Time // of this round
	lastBegan  sim.Time // of the last whole round that has left a key open, or 0
	of         []round  // by client
	violations []checker.Violation
}

// round is the part of one client in a round.
type round struct {
	todo  []workplan.Choice
	waits bool // for the other clients to end the round
}

// openKey is a key that the clients must read again.
type openKey struct {
	key       int
	answers   string               // of the last round
	reads     []*history.Operation // of the first round with those answers
	violation checker.Violation    // that they show
}

// planRound chooses the client's next operation of the round. The last client that ends a round begins the next one.
func (ch *keyCheck) planRound(c *client) {
	own := &ch.rounds.of[c.id-1]
	for len(own.todo) > 0 && own.todo[0].Server == c.failedAt && ch.gone(c.failedAt) {
		own.todo = own.todo[1:]
	}
	own.waits = len(own.todo) == 0
	if !c.finished && !slices.ContainsFunc(ch.rounds.of, func(other round) bool { return !other.waits }) {
		ch.nextRound()
	}
	switch {
	case c.finished:
		c.beginAt = sim.Never
	case len(own.todo) == 0:
		c.planned, c.beginAt = false, ch.Now().Add(messages.RetryPause)
	case own.todo[0].Verb == ch.Plan.Final[0]:
		c.next, c.beginAt = own.todo[0], max(c.beginAt, ch.rounds.began)
	default:
		c.next = c.inTurn(own.todo[0].Verb, own.todo[0].Key, 0)
	}
}

// end takes an answered operation out of its round.
func (ch *keyCheck) end(c *client, o *history.Operation, _ *messages.Message) {
	own := &ch.rounds.of[c.id-1]
	isOwed := o.Final && !c.next.IsExtra && !c.settles()
	if isOwed && o.Outcome == history.Answered && len(own.todo) > 0 {
		own.todo = own.todo[1:]
	}
}

// pausesOfRounds is the time since the keys were opened, divided by the pause before a further round of reads.
const pausesOfRounds = 32

// nextRound judges the last round, and gives each client its operations of the next one.
func (ch *keyCheck) nextRound() {
	r := &ch.rounds
	hasRead := len(r.open) > 0
	ch.closeKeys()
	r.first, r.lastBegan, r.began = len(ch.History), r.began, ch.Now()
	switch {
	case len(r.open) > 0:
		r.began = ch.Now().Add(max(messages.RetryPause, time.Duration(ch.Now()-r.openedAt)/pausesOfRounds))
	case !hasRead:
		r.openedAt, r.lastBegan = ch.Now(), 0
		for key := range ch.config.Keys {
			r.open = append(r.open, openKey{key: key})
		}
	}
	for i := range ch.clients {
		switch c := &ch.clients[i]; {
		case len(r.open) > 0:
			r.of[i].todo = ch.roundOfReads(c, !hasRead && !r.written)
		case !r.written:
			r.of[i].todo = ch.roundOfWrites(c)
		default:
			c.finished = true
		}
		r.of[i].waits = len(r.of[i].todo) == 0
	}
	r.written = r.written || len(r.open) == 0
}

// roundOfReads asks a server that owes no answers only in the first round, where its answers must not be invented.
func (ch *keyCheck) roundOfReads(c *client, first bool) (all []workplan.Choice) {
	for i := range c.servers {
		server := c.servers[(int(c.id)-1+i)%len(c.servers)]
		if c.kind.Only != nil || !first && ch.gone(server) {
			continue
		}
		for _, k := range ch.rounds.open {
			all = append(all, workplan.Choice{Verb: ch.Plan.Final[0], Key: k.key, Server: server})
		}
	}
	return all
}

func (ch *keyCheck) roundOfWrites(c *client) (all []workplan.Choice) {
	for at, v := range ch.Plan.Verbs {
		if at == ch.Plan.Final[1] && c.kind.Only == nil {
			all = append(all, workplan.Choice{Verb: at, Key: int(c.id) % ch.config.Keys})
		} else if o := ch.NeverAnswered(at); o != nil && o.ClientID == c.id && v.Does != workplan.Unjudged && at != ch.Plan.Final[0] {
			all = append(all, workplan.Choice{Verb: at, Key: c.keyToRepeat(o)})
		}
	}
	return all
}

// closeKeys leaves only those keys open whose answers in the last round would be a violation at the deadline.
func (ch *keyCheck) closeKeys() {
	r, byKey := &ch.rounds, map[int][]*history.Operation{}
	for _, o := range ch.History[r.first:] {
		if len(r.open) > 0 && o.IsRead() && !ch.gone(o.Asked) {
			byKey[o.KeyNumber] = append(byKey[o.KeyNumber], o)
		}
	}
	var open []openKey
	for _, k := range r.open {
		var answers []string
		for _, o := range byKey[k.key] {
			answers = append(answers, o.Server+o.Attempt().Seen.Text+"\n")
		}
		slices.Sort(answers)
		if all := strings.Join(answers, ""); all != k.answers {
			k.answers, k.reads = all, byKey[k.key]
			k.violation = ch.judges.Compare(k.reads)
		}
		if k.violation.Rule != "" && !ch.lacksMajority() {
			open = append(open, k)
		}
	}
	r.open = open
}

// JudgeOpenKeys is for the last deadline of a run that has another violation in place of Overdue. It reports whether
// it has found one. Open keys are violations if the servers had half of the last phase to agree, and the answers are from its last quarter.
func (ch *keyCheck) JudgeOpenKeys(when string) bool {
	r, now := &ch.rounds, ch.Now()
	if phase := now - ch.finalAt; now-r.openedAt < phase/2 || now-r.lastBegan > phase/4 {
		return false
	}
	for _, k := range r.open {
		for _, v := range history.Distinct([]checker.Violation{k.violation, ch.judges.LossBehind(k.violation, k.reads)}) {
			v.Detail += ". The servers still gave these answers " + when
			r.violations = append(r.violations, v)
		}
	}
	return len(r.open) > 0
}

// roundsOverdue is Overdue for a run with rounds. It returns a client that gets no answers, if that is why the rounds have not ended.
func (ch *keyCheck) roundsOverdue(when string) *client {
	if ch.JudgeOpenKeys(when) {
		return nil
	}
	for i := range ch.clients {
		if c := &ch.clients[i]; !ch.rounds.of[i].waits && (!c.ran || c.failures > 0 || c.isLate()) {
			return c
		}
	}
	ch.cutOff = fmt.Sprintf("the clients still got responses %s, but had too little time to see that all servers agree: raise recovery under [faults], or lower keys under [workload]", when)
	return nil
}
