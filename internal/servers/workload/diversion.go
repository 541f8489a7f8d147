package workload

// The simulator can run the case again. If a wrong response stays while the failed deletes of its key go to an unused key,
// they have not caused it.

import (
	"fmt"
	"slices"

	"raftsim/sim"
)

// Diversion is such a further run. Its clients get the same operations, apart from the key of some deletes.
type Diversion struct {
	deletes   []startedOperation
	pending   map[*device]startedOperation // by client
	responses map[startedOperation][]byte
}

// startedOperation identifies an operation in two runs, as long as they have the same times.
type startedOperation struct {
	client string
	number uint64
	began  sim.Time
}

func (o *operation) started() startedOperation {
	return startedOperation{client: o.Client, number: o.Number, began: o.began}
}

// divert takes a message of a client and its next operation, or nil. It returns the operation that the client gets.
func (run *runState) divert(client *device, m *message, next *op) *op {
	d := run.config.Diversion
	if o, isPending := d.pending[client]; isPending && m.Is == "ok" {
		d.responses[o] = slices.Clone(m.Answer)
	}
	if next == nil {
		return nil
	}
	d.pending[client] = startedOperation{client: next.Client, number: next.Number, began: run.now()}
	if !slices.Contains(d.deletes, d.pending[client]) {
		return next
	}
	diverted := *next
	diverted.Key = fmt.Sprintf("k%d", run.config.Keys)
	return &diverted
}

// needsDeletes reports whether a wrong response goes away without the failed deletes of its key. That is not known if the
// further run has gone another way, or if it cannot be made. The simulator does not choose the keys of a transaction.
func (k *keyHistory) needsDeletes(wrong *operation) (needs, isKnown bool) {
	d := k.diversion
	if d.responses == nil {
		d.pending, d.responses = map[*device]startedOperation{}, map[startedOperation][]byte{}
		isInTransaction := false
		for _, o := range k.run.history {
			if o.Key == wrong.Key && k.isFailedDelete(o) {
				d.deletes = append(d.deletes, o.started())
				isInTransaction = isInTransaction || o.whole != nil
			}
		}
		if repeat := k.run.config.Repeat; repeat != nil && !isInTransaction {
			repeat(d)
		}
	}
	response, isAnswered := d.responses[wrong.started()]
	again := operation{verb: wrong.verb}
	if !isAnswered || wrong.whole != nil || again.takeAnswer(response) != "" {
		return false, false
	}
	return !again.hasAnswerOf(wrong) || again.did != wrong.did, true
}
