package workload

import (
	"fmt"
	"maps"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/sim"
)

// AddEvidence adds what the operations and the inspections have tested.
func (w *Workload) AddEvidence(c *evidence.Counts) {
	for _, v := range w.Plan.Verbs {
		if v.Weight > 0 {
			c.Answered.Add(v.Name, 0)
		}
	}
	for i := range w.clients {
		for _, server := range w.clients[i].servers {
			c.AnsweredBy.Add(stage.NameOf(server), 0)
		}
	}
	var calmErrors errorCounts
	faults := w.faults()
	for _, o := range w.History {
		if !w.serves || o.Ended < w.forming.since {
			continue
		}
		got := o.Outcome == history.Answered
		c.Asked.Add(o.Name, 1)
		c.Answered.Add(o.Name, evidence.One(got))
		if got {
			c.AnsweredBy.Add(o.EndedAt, 1)
			c.InFaults += evidence.One(!o.Final && o.FaultsAtCall > 0)
			wrote := len(o.WrittenValues()) > 0 && !o.Refused()
			c.Writes += evidence.One(wrote)
			c.WritesAtRisk += evidence.One(wrote && o.FaultsAtEnd < faults)
		}
		if o.FaultsAtEnd > 0 || o.Began < w.formedAt() {
			continue
		}
		c.CalmAsked++
		c.CalmAnswered += evidence.One(got)
		if !got {
			calmErrors.add(o.Reason, fmt.Sprintf("%s at %s got %.200q%s", o.Name, o.EndedAt, o.Reason, history.WithAdvice(o.Advice)))
		}
	}
	c.CalmError, c.ReadBack = calmErrors.commonest(), w.ReadBack()
	c.Outage = w.outages.Longest(int64(w.Now()))
	c.WithLoss = evidence.One(w.foundLoss)
	c.OperatorError = w.operatorErrors.commonest()
	for i, k := range checkKinds() {
		w.checks[i].addEvidence(c)
		for _, rule := range k.rules {
			c.Rules.Add(rule, evidence.One(w.checks[i].hadWork(c)))
		}
	}
}

// errorCounts counts errors by their text without digits. The zero value is ready to use.
type errorCounts map[string]evidence.Quote

// add takes an error, and the words that quote it.
func (e *errorCounts) add(text, words string) {
	if *e == nil {
		*e = make(errorCounts)
	}
	like := strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r >= '0' && r <= '9' }), "")
	(*e)[like] = evidence.Quote{Count: (*e)[like].Count + 1, Text: sim.Printable(words)}
}

func (e errorCounts) commonest() (q evidence.Quote) {
	for other := range maps.Values(e) {
		q.Keep(other)
	}
	return q
}
