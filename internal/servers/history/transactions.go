package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker/recorded"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

// transaction is what only such an operation has.
type transaction struct {
	Steps             []requests.Access
	Repeated, Foreign []requests.Row // of a scan
	HasBareValue      bool           // a row has a value without a key
}

// FurtherValue returns the value of another write of a transaction.
func (o *Operation) FurtherValue(number int) string { return fmt.Sprint(o.Value, "-", number) }

// WritesAmong returns the steps that write or delete.
func WritesAmong(steps []requests.Access) []requests.Access {
	return slices.DeleteFunc(slices.Clone(steps), func(s requests.Access) bool { return !s.Write })
}

// transactionText is What. The steps of a txn are known only at its end.
func (o *Operation) transactionText() string {
	if o.Is(workplan.Scan) || o.Is(workplan.Txn) {
		return o.Name
	}
	return o.Name + " " + o.StepsText()
}

// StepsText returns the steps in words: "[get k1, put k0 c1-17]".
func (o *Operation) StepsText() string {
	var all []string
	for _, s := range o.Steps {
		switch {
		case !s.Write:
			all = append(all, "get "+s.Key)
		case s.Value == "":
			all = append(all, "delete "+s.Key)
		default:
			all = append(all, "put "+s.Key+" "+s.Value)
		}
	}
	return "[" + Joined(all, ", ") + "]"
}

// readsText is AnswerText: "k0=c1-17, k1=nothing".
func (o *Operation) readsText() string {
	var all []string
	for _, s := range o.Steps {
		if !s.Write {
			all = append(all, s.Key+"="+recorded.Show(content(s.Value)))
		}
	}
	for _, row := range slices.Concat(o.Repeated, o.Foreign) {
		all = append(all, cmp.Or(row.Key, "?")+"="+recorded.Show(content(row.Value)))
	}
	return cmp.Or(Joined(all, ", "), "ok")
}

// TakeRows turns a listing into a read of each key. It leaves out the rows of bulk writes.
func (log *Log) TakeRows(o *Operation, rows []requests.Row, isBulkRow func(key, value string) bool) {
	for _, key := range log.listedKeys() {
		o.Steps = append(o.Steps, requests.Access{Key: key})
	}
	for _, row := range rows {
		if row.Value == "" || isBulkRow(row.Key, row.Value) {
			continue
		}
		o.HasBareValue = o.HasBareValue || row.Key == ""
		key := log.keyOfValue(row.Value)
		isAsWritten := key != "" && strings.HasSuffix(cmp.Or(row.Key, key), key)
		if !isAsWritten {
			key = row.Key[max(0, strings.LastIndexByte(row.Key, 'k')):]
		}
		switch at := slices.IndexFunc(o.Steps, func(s requests.Access) bool { return s.Key == key }); {
		case at < 0:
			o.Foreign = append(o.Foreign, row)
		case o.Steps[at].Value != "":
			o.Repeated = append(o.Repeated, requests.Row{Key: key, Value: row.Value})
		default:
			o.Steps[at].Value = row.Value
		}
	}
}

// listedKeys returns the keys of the run, and those that clients have tried to write with SetSteps.
func (log *Log) listedKeys() (all []string) {
	for key := range log.TransactionKeys() {
		all = append(all, KeyName(key))
	}
	for _, o := range log.History {
		for _, s := range o.Steps {
			if s.Write && !slices.Contains(all, s.Key) {
				all = append(all, s.Key)
			}
		}
	}
	return all
}

// keyOfValue returns the key to which a client has tried to write a value, or "".
func (log *Log) keyOfValue(value string) string {
	for _, o := range slices.Backward(log.History) {
		if o.Written() == value {
			return o.Key
		}
		for _, s := range o.Steps {
			if s.Write && s.Value == value {
				return s.Key
			}
		}
	}
	return ""
}
