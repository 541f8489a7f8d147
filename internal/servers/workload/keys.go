package workload

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// keyCheck checks the operations of each key against the built-in model.
type keyCheck struct {
	idleCheck
	rounds rounds
}

func newKeyCheck(base idleCheck, _ []check) check {
	return &keyCheck{idleCheck: base, rounds: rounds{of: make([]round, len(base.clients))}}
}

// planFinal lets the client read each key at each server, write, and read again.
func (ch *keyCheck) planFinal(c *client, part finalPart) bool {
	if part != finalReads {
		return false
	}
	if ch.Plan.Weak() {
		ch.planRound(c)
		return true
	}
	keys, servers, final := ch.config.Keys, c.servers, ch.Plan.Final
	if c.kind.Only == nil {
		reads := keys * len(servers)
		for ; c.paid < reads; c.paid++ {
			c.next = workplan.Choice{Verb: final[0], Key: c.paid % keys, Server: servers[(int(c.id)-1+c.paid/keys)%len(servers)]}
			// A server that owes no answers is asked until it fails, because its answers must be right.
			if c.failedAt != c.next.Server || !ch.gone(c.next.Server) {
				return true
			}
		}
		if c.paid == reads && ch.planRereads(c) {
			return true
		}
		if at := c.paid - reads + 1; at < len(final) {
			c.next = c.inTurn(final[at], int(c.id)%keys, 0)
			return true
		} else if c.paid < c.finalOperations() {
			c.next = c.inTurn(final[0], int(c.id)%keys, 1) // another server must show what the client has written
			return true
		}
	}
	// An operation that only gets errors has an unknown outcome each time, so the model would accept it.
	for at := range ch.Plan.Verbs {
		if o := ch.NeverAnswered(at); o != nil && o.ClientID == c.id && o.Verb.Does != workplan.Unjudged && o.Verb.Does != workplan.Acks {
			c.next = c.inTurn(at, c.keyToRepeat(o), 0)
			return true
		}
	}
	return false
}

func (ch *keyCheck) hadWork(c *evidence.Counts) bool { return c.Answered.Sum() > 0 }

func (ch *keyCheck) judge(j *verdicts) {
	if ch.Plan.Model == workplan.SetModel {
		ch.demandFinalReads()
	}
	ch.judges.Judge(&j.Verdict, ch.rounds.violations)
}

// demandFinalReads takes the verdict from a run that lacks the final read of a set, also if an exemption excuses the servers.
func (ch *keyCheck) demandFinalReads() {
	isOver := ch.hasHadLastPhase()
	for key := range ch.config.Keys {
		if isOver && !slices.ContainsFunc(ch.History, func(o *history.Operation) bool { return o.Final && o.KeyNumber == key && o.IsRead() }) {
			ch.cutOff = cmp.Or(ch.cutOff, fmt.Sprintf("no final read of the set k%d got a response, so a lost element would not show", key))
		}
	}
}
