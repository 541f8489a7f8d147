package workload

// A transaction is an operation with a list of reads and writes. This file makes that list from its line and its response.
// conflicts.go lets transactions meet, and package judge checks them.

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// transactionCheck gives transactions their steps, and lets the clients end with scans.
type transactionCheck struct {
	idleCheck
	judged *judge.Transactions
	scans  []finalScans // by client
}

func newTransactionCheck(base idleCheck, _ []check) check {
	return &transactionCheck{idleCheck: base, judged: judge.NewTransactions(base.judges), scans: make([]finalScans, len(base.clients))}
}

// The draw of a transaction has its other key, and the shape of a txn. Each further shape is a random list.
const (
	shapeGetPut = iota
	shapePutBoth
	shapeGetBoth
	shapeUpdate
	shapes = 1 << 8
)

func drawOfTransaction(other int, shape uint32) uint32 { return uint32(other)*shapes + shape%shapes }

// otherKey returns the second key of a transaction. With the draw 0, k0 and k1 have each other.
func (ch *transactionCheck) otherKey(key int, draw uint32) int {
	switch other := int(draw/shapes) % ch.TransactionKeys(); {
	case other != key:
		return other
	case key == 0:
		return 1
	}
	return 0
}

// begin sets the inputs of a transaction.
func (ch *transactionCheck) begin(o *history.Operation) {
	if !o.Verb.IsTransaction() || o.Is(workplan.Scan) {
		return
	}
	switch o.Name {
	case workplan.GetPut:
		o.Steps = ch.stepsOfShape(o, shapeGetPut)
	case workplan.PutBoth:
		o.Steps = ch.stepsOfShape(o, shapePutBoth)
	default:
		o.Steps = ch.stepsOfShape(o, o.Draw%shapes)
		o.Inputs.Steps = o.Steps
	}
	o.SetInput(workplan.OtherKey, history.KeyName(ch.otherKey(o.KeyNumber, o.Draw)))
	o.SetInput(workplan.OtherValue, o.FurtherValue(1))
}

func (ch *transactionCheck) stepsOfShape(o *history.Operation, shape uint32) (steps []requests.Access) {
	other, put := history.KeyName(ch.otherKey(o.KeyNumber, o.Draw)), requests.Access{Write: true, Key: o.Key, Value: o.Value}
	switch shape {
	case shapeGetPut:
		return []requests.Access{{Key: other}, put}
	case shapePutBoth:
		return []requests.Access{put, {Write: true, Key: other, Value: o.FurtherValue(1)}}
	case shapeGetBoth:
		return []requests.Access{{Key: o.Key}, {Key: other}}
	case shapeUpdate:
		return []requests.Access{{Key: o.Key}, put}
	}
	words := sim.KnobWords(uint64(shape), "steps")
	for i := range workplan.OneOf(&words, 2, 3, 4, 6) {
		step := requests.Access{Write: words.Below(2) == 0, Key: workplan.OneOf(&words, o.Key, other)}
		switch isRare := words.Below(6) == 0; {
		case !step.Write && isRare:
			step.Key = history.KeyName(int(words.Below(uint64(ch.TransactionKeys()))))
		case !step.Write, isRare && workplan.IndexOf(ch.Plan.Verbs, "delete") >= 0:
		default:
			step.Value = o.FurtherValue(i + 1)
		}
		steps = append(steps, step)
	}
	return steps
}

// takeResults takes the list of simclient.SetSteps, if the results have one.
func (ch *transactionCheck) takeResults(c *client, o *history.Operation) {
	if o.Results.Steps == nil {
		return
	}
	if !o.Is(workplan.Txn) {
		ch.misuse(c.proc, "calls SetSteps in %s: only the operation txn of the model kv has steps", o.Name)
		return
	}
	o.Steps, o.Results.Steps = o.Results.Steps, nil
	used := map[string]bool{}
	for _, s := range history.WritesAmong(o.Steps) {
		isNew := strings.HasPrefix(s.Value+"-", o.Value+"-") && !used[s.Value]
		if s.Key == "" || s.Value != "" && !isNew {
			ch.misuse(c.proc, `writes %.60q to the key %.60q: each write needs a key and a new value, like op.Value+"-1"`,
				s.Value, s.Key)
		}
		used[s.Value] = true
	}
}

// takeAnswer takes the reads of a transaction.
func (ch *transactionCheck) takeAnswer(c *client, o *history.Operation) (needs string) {
	switch {
	case o.Is(workplan.GetPut):
		if err := json.Unmarshal(o.Answer, &o.Steps[0].Value); err != nil {
			return "the value of the other key as a string, or nil if there is none"
		}
	case o.Is(workplan.Scan):
		rows, err := rowsOf(o.Answer)
		if err != nil {
			return "a []simclient.Row, a map[string]string, or all values as a []string"
		}
		nameRows(rows, c.kind.Scanned)
		ch.TakeRows(o, rows, ch.Bulk.IsBulkRow)
	case o.Is(workplan.Txn):
		var steps []requests.Access
		err := json.Unmarshal(o.Answer, &steps)
		isList := err == nil && len(steps) > 0 && !slices.ContainsFunc(steps, func(s requests.Access) bool { return s.Key == "" })
		if !isList || !slices.Equal(history.WritesAmong(steps), history.WritesAmong(o.Steps)) {
			return "the list of simclient.Steps or simclient.SetSteps, with the values of its reads"
		}
		o.Steps = steps
	}
	for _, s := range o.Steps {
		if key := workplan.NumberAfter("k", s.Key); history.KeyName(key) == s.Key {
			c.known[key] = s.Value
		}
	}
	return ""
}

func rowsOf(answer []byte) (rows []requests.Row, err error) {
	var values []string
	if err := json.Unmarshal(answer, &values); err == nil {
		for _, value := range values {
			rows = append(rows, requests.Row{Value: value})
		}
		return rows, nil
	}
	var byKey map[string]string
	if err := json.Unmarshal(answer, &byKey); err == nil {
		for _, key := range slices.Sorted(maps.Keys(byKey)) {
			rows = append(rows, requests.Row{Key: key, Value: byKey[key]})
		}
		return rows, nil
	}
	err = json.Unmarshal(answer, &rows)
	return rows, err
}

func (ch *transactionCheck) judge(j *verdicts) { ch.judged.Judge(&j.Verdict) }

func (ch *transactionCheck) addEvidence(c *evidence.Counts) { ch.judged.AddEvidence(c) }

func (ch *transactionCheck) hadWork(*evidence.Counts) bool { return ch.judged.HadWork() }
