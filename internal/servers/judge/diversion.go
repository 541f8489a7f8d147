package judge

// The simulator can run the case again. If a wrong response stays while the failed deletes of its key go to an unused key,
// they have not caused it.

import (
	"slices"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

// Diversion is such a further run. Its clients get the same operations, apart from the key of some deletes.
type Diversion struct {
	deletes   []Started
	responses map[Started][]byte
}

// Started identifies an operation in two runs, as long as they have the same times.
type Started struct {
	client string
	number uint64
	began  sim.Time
}

// StartOf identifies an operation that begins at a time.
func StartOf(o messages.Op, began sim.Time) Started {
	return Started{client: o.Client, number: o.Number, began: began}
}

// Diverts reports whether an operation must go to an unused key.
func (d *Diversion) Diverts(o Started) bool { return slices.Contains(d.deletes, o) }

// Responded takes the response to an operation of the further run.
func (d *Diversion) Responded(o Started, answer []byte) {
	d.responses[o] = slices.Clone(answer)
}

// needsDeletes reports whether a wrong response goes away without the failed deletes of its key. That is not known if the
// further run has gone another way, or if it cannot be made. The simulator does not choose the keys of a transaction.
func (k *keyHistory) needsDeletes(wrong *history.Operation) (needs, isKnown bool) {
	d := k.diversion
	if d.responses == nil {
		d.responses = map[Started][]byte{}
		isInTransaction := false
		for _, o := range k.run.History {
			if o.Key == wrong.Key && k.isFailedDelete(o) {
				d.deletes = append(d.deletes, StartOf(o.Op, o.Began))
				isInTransaction = isInTransaction || o.Whole != nil
			}
		}
		if repeat := k.run.config.Repeat; repeat != nil && !isInTransaction {
			repeat(d)
		}
	}
	response, isAnswered := d.responses[StartOf(wrong.Op, wrong.Began)]
	again := history.Operation{Verb: wrong.Verb}
	if !isAnswered || wrong.Whole != nil || again.TakeAnswer(response) != "" {
		return false, false
	}
	return !again.HasAnswerOf(wrong) || again.Did != wrong.Did, true
}
