package history

// The checker of single keys sees a transaction as its parts: a get for the first read of each key, and a put or a delete for
// the last write. The writes are linearizable at each level. The reads may be old unless the level is strict.

import (
	"slices"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

// InParts returns a copy of the run for the checker, whose history has the parts in place of the transactions.
// It lacks dirty reads, which the checker of transactions names.
func (log *Log) InParts() *Log {
	if log.isInParts || !log.Plan.HasTransactions() {
		return log
	}
	split, dirty := *log, log.dirtyValues()
	split.History, split.isInParts = nil, true
	for _, o := range log.History {
		if !o.Verb.IsTransaction() {
			split.History = append(split.History, o)
		}
		for _, s := range slices.Concat(o.FirstReads(), o.LastWrites()) {
			split.History = append(split.History, log.PartOf(o, s))
		}
	}
	split.History = slices.DeleteFunc(split.History, func(o *Operation) bool { return dirty[o.Seen] })
	return &split
}

// PartOf returns a step of a transaction as an operation on a single key.
func (log *Log) PartOf(o *Operation, s requests.Access) *Operation {
	part := *o
	part.Whole, part.transaction = o, transaction{}
	part.Key, part.KeyNumber, part.Value = s.Key, workplan.NumberAfter("k", s.Key), s.Value
	part.Verb = &workplan.Verb{Name: o.Name, Does: workplan.Writes}
	if !s.Write {
		part.Verb.Does, part.Seen, part.Value = workplan.Reads, s.Value, ""
		part.MayBeOld = !log.Plan.Isolation.RealTime()
	} else if s.Value == "" {
		part.Verb.Does = workplan.Deletes
	}
	return &part
}

// FirstReads returns the reads of a committed transaction that are its first steps on their keys.
func (o *Operation) FirstReads() (all []requests.Access) {
	touched := map[string]bool{}
	for _, s := range o.Steps {
		if o.Outcome == Answered && !s.Write && !touched[s.Key] {
			all = append(all, s)
		}
		touched[s.Key] = true
	}
	return all
}

// LastWrites returns the writes and deletes that a transaction leaves if it commits.
func (o *Operation) LastWrites() (all []requests.Access) {
	for i, s := range o.Steps {
		if s.Write && !WritesKey(o.Steps[i+1:], s.Key) {
			all = append(all, s)
		}
	}
	return all
}

// WritesKey reports whether a step writes or deletes a key.
func WritesKey(steps []requests.Access, key string) bool {
	return slices.ContainsFunc(steps, func(s requests.Access) bool { return s.Write && s.Key == key })
}

// dirtyValues returns the values whose transactions have aborted, or have overwritten them.
func (log *Log) dirtyValues() map[string]bool {
	dirty := map[string]bool{}
	for _, o := range log.History {
		for i, s := range o.Steps {
			if s.Write && s.Value != "" {
				dirty[s.Value] = o.Outcome == Failed || WritesKey(o.Steps[i+1:], s.Key)
			}
		}
	}
	return dirty
}
