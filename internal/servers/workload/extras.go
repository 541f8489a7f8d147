package workload

// The model checks each key alone. The checks of positions, watches, transactions and leases stand beside it. They have
// optional operations, and further inputs and results, which clients exchange in messages of their own.

import (
	"encoding/json"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
)

// OptionalOperationsOf returns the operations that a built-in model has only if Settings.Operations names them. Anywhere
// else, such a name is that of an unjudged operation.
func OptionalOperationsOf(model string) map[string]Answer {
	all := map[string]Answer{}
	model = strings.ToLower(strings.TrimSpace(model))
	if model == "kv" {
		all = map[string]Answer{Scan: ListAnswer, PutBoth: AnyAnswer, GetPut: ValueAnswer, Txn: AnyAnswer, Watch: AnyAnswer}
	}
	if model == lockModel {
		all[Renew] = TruthAnswer
	}
	if verbsOf(model) != nil {
		all[Next] = AnyAnswer
	}
	return all
}

// is reports whether o is the optional operation with a name.
func (o *operation) is(name string) bool { return o.verb.optional && o.Name == name }

// has reports whether the plan has the optional operation with a name.
func (p *Plan) has(name string) bool {
	return slices.ContainsFunc(p.verbs, func(v verb) bool { return v.optional && v.name == name })
}

// chooseInputs sets the inputs of an operation that begins. They depend only on its line, and on the history so far.
func (w *Workload) chooseInputs(o *operation) {
	w.chooseTTL(o)
	w.chooseWatch(o)
	w.chooseSteps(o)
	w.chooseRecentPosition(o)
}

// setInput gives a placeholder its value.
func (o *operation) setInput(placeholder, value string) {
	if o.inputs.Values == nil {
		o.inputs.Values = map[string]string{}
	}
	o.inputs.Values[placeholder] = value
}

// exchangeExtras takes a message "inputs" or "results". A Go client names its operation, because a goroutine can outlive that.
func (c *client) exchangeExtras(m *message) reply {
	o := c.current
	switch {
	case o == nil, len(m.Calls) == 1 && uint64(m.Calls[0]) != o.Number:
	case m.Is == "inputs":
		return reply{Inputs: &o.inputs}
	default:
		if err := json.Unmarshal(m.Answer, &o.results); err != nil {
			c.workload.misuse(c.proc, "reports results of %s that this simrun cannot read: %v", o.Name, err)
		}
		c.takeOwnSteps(o)
	}
	return reply{}
}

// judgeExtras returns the violations of the model with those of the further checks. A check may drop those that it explains.
func (w *Workload) judgeExtras(all []checker.Violation) []checker.Violation {
	all = w.judgeLeases(all)
	all = w.judgePositions(all)
	all = w.judgeWatches(all)
	return all
}

// addExtraEvidence adds what the further checks had to check.
func (w *Workload) addExtraEvidence(c *evidence.Counts) {
	w.addLeaseEvidence(c)
	w.addTransactionEvidence(c)
	w.addPositionEvidence(c)
	w.addWatchEvidence(c)
}
