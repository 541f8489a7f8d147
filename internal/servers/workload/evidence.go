package workload

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// AddEvidence adds what the operations and the inspections have tested.
func (w *Workload) AddEvidence(c *evidence.Counts) {
	for _, v := range w.plan.verbs {
		if v.weight > 0 {
			c.Answered.Add(v.name, 0)
		}
	}
	for i := range w.clients {
		for _, server := range w.clients[i].servers {
			c.AnsweredBy.Add(stage.NameOf(server), 0)
		}
	}
	var calmErrors errorCounts
	faults := w.faults()
	for _, o := range w.history {
		if !w.serves || o.ended < w.forming.since {
			continue
		}
		got := o.outcome == answered
		c.Asked.Add(o.Name, 1)
		c.Answered.Add(o.Name, evidence.One(got))
		if got {
			c.AnsweredBy.Add(o.endedAt, 1)
			c.InFaults += evidence.One(!o.Final && o.faultsAtCall > 0)
			wrote := len(o.writtenValues()) > 0 && !o.refused()
			c.Writes += evidence.One(wrote)
			c.WritesAtRisk += evidence.One(wrote && o.faultsAtEnd < faults)
		}
		if o.faultsAtEnd > 0 || o.began < w.config.FormedAt() {
			continue
		}
		c.CalmAsked++
		c.CalmAnswered += evidence.One(got)
		if !got {
			calmErrors.add(o.reason, fmt.Sprintf("%s at %s got %.200q%s", o.Name, o.endedAt, o.reason, withAdvice(o.advice)))
		}
	}
	c.CalmError, c.ReadBack = calmErrors.commonest(), w.readBack()
	c.Outage = w.outages.Longest(int64(w.now()))
	c.WithLoss = evidence.One(w.foundLoss)
	c.OperatorError = w.operatorErrors.commonest()
	for i, k := range checkKinds() {
		w.checks[i].addEvidence(c)
		for _, rule := range k.rules {
			c.Rules.Add(rule, evidence.One(w.checks[i].hadWork(c)))
		}
	}
}

// valueText matches the value of an operation.
var valueText = regexp.MustCompile(`^c\d+-\d+`)

// readBack counts the acknowledged operations whose value is in the answer to one that began after a later fault.
func (run *runState) readBack() (count uint64) {
	unread := make(map[string]*operation)
	for _, o := range run.history {
		if o.outcome != answered {
			continue
		}
		for rest := []byte(o.answer); o.faultsAtCall > 0 && bytes.IndexByte(rest, 'c') >= 0; rest = rest[1:] {
			rest = rest[bytes.IndexByte(rest, 'c'):]
			if writer := unread[string(valueText.Find(rest))]; writer != nil && writer.faultsAtEnd < o.faultsAtCall {
				delete(unread, writer.Value)
				count++
			}
		}
		unread[o.Value] = o
	}
	return count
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

// HasChangedSince reports whether the acknowledged operations before the final ones leave another state than they had
// left at a time. With the model own, any final operation but the first one is a write.
func (run *runState) HasChangedSince(at sim.Time) bool {
	then, now := make(map[int]string), make(map[int]string)
	for _, o := range run.history {
		reads := o.verb == &run.plan.verbs[run.plan.final[0]] && run.plan.model != lockModel && len(run.plan.final) > 1
		if o.outcome != answered || o.Final || o.refused() || reads {
			continue
		}
		now[o.key] = o.Value
		switch o.verb.does {
		case acquires:
			now[o.key] = o.Client
		case releases:
			delete(now, o.key)
		}
		if o.began <= at {
			then = maps.Clone(now)
		}
	}
	return !maps.Equal(then, now)
}

// Outlived reports whether a value that was written after a time and before a step is in the answer to a later operation.
// It counts only the answers of some clients.
func (run *runState) Outlived(after sim.Time, step uint64, counts func(client sim.ProcID) bool) bool {
	var values []string
	for _, o := range run.history {
		switch {
		case o.outcome != answered:
		case o.began > after && o.endedStep < step && o.written() != "":
			values = append(values, o.written())
		case o.beganStep > step && counts(stage.ClientBase+sim.ProcID(o.client)):
			if slices.ContainsFunc(values, func(value string) bool { return o.seen == value || slices.Contains(o.list, value) }) {
				return true
			}
		}
	}
	return false
}
