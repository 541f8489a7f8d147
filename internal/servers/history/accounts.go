package history

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

// Accounts implements workload.Accountant. It leaves out operations that a built-in model does not judge.
func (log *Log) Accounts() []checker.Account {
	var all []checker.Account
	for _, o := range slices.Concat(log.History, log.BulkHistory) {
		if o.Verb.Does != workplan.Unjudged || o.Verb.IsTransaction() || log.Plan.Model == workplan.OwnModel {
			short := *o
			short.Value, short.Seen, short.List = Short(o.Value), Short(o.Seen), shortAll(o.List)
			short.Old = Short(o.Old)
			a := short.account()
			a.Weak = log.Plan.Weak() && (o.Verb.Does == workplan.Reads || o.Verb.Does == workplan.ReadsLog)
			all = append(all, a)
		}
	}
	return all
}

func (o *Operation) account() checker.Account {
	a := checker.Account{Client: o.ClientID, Seq: o.Number, Begun: o.BeganStep, Ended: checker.NoReturn, Call: uint64(o.Call), Verb: o.Name, Refused: o.Refused()}
	if a.Failed = o.Outcome == Failed; o.Outcome != Unknown {
		a.Ended, a.Return = o.EndedStep, uint64(o.Return)
	}
	if o.Verb.IsTransaction() {
		a.Verb = workplan.Txn
		a.Asked, a.Answer = o.accountOfSteps()
		return a
	}
	orNil := func(value string) any {
		if value == "" {
			return nil
		}
		return value
	}
	var asked, answer any
	switch o.Verb.Does {
	case workplan.Reads:
		a.Verb, answer = "read", orNil(o.Seen)
	case workplan.ReadsLog, workplan.Takes:
		if list := make([]any, len(o.List)); len(list) > 0 {
			for i, v := range o.List {
				list[i] = v
			}
			answer = list
		}
	case workplan.Writes:
		a.Verb, asked, answer = "write", o.Value, o.Value
	case workplan.Deletes:
		a.Verb = "write"
	case workplan.Appends, workplan.Enqueues, workplan.Acks:
		asked, answer = o.Value, o.Value
	case workplan.Swaps:
		asked = []any{orNil(o.Old), o.Value}
		answer = asked
	case workplan.Unjudged:
		asked, answer = o.Value, orNil(string(o.Answer))
	}
	a.Asked, a.Answer = []any{o.Key, asked}, []any{o.Key, answer}
	return a
}

// accountOfSteps returns the steps as checker.Account has them. A wrong row becomes the read of a key without writes.
func (o *Operation) accountOfSteps() (asked, answer []any) {
	steps := slices.Clone(o.Steps)
	for i, row := range slices.Concat(o.Repeated, o.Foreign) {
		steps = append(steps, requests.Access{Key: fmt.Sprintf("extra row %d %s", i+1, row.Key), Value: row.Value})
	}
	if len(steps) == 0 { // a scan without a response
		steps = []requests.Access{{Key: o.Key}}
	}
	for _, s := range steps {
		var value any
		if s.Value != "" {
			value = s.Value
		}
		before, after := []any{"r", s.Key, nil}, []any{"r", s.Key, value}
		if s.Write {
			after[0] = "w"
			before = after
		}
		asked, answer = append(asked, before), append(answer, after)
	}
	return asked, answer
}
