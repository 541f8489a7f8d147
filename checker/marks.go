package checker

import (
	"slices"

	"raftsim/internal/check/wronganswer"
)

// This file makes the marks of wrong answers. It runs only after a violation.

// markOfRead says how an operation that fits into no order has seen its key.
func (h *History) markOfRead(o *Operation) string {
	name := o.Kind.String()
	if o.Read != ReadLogged {
		name += " outside the log"
	}
	seen, shows := h.seenMarks(o, never)
	if !shows {
		return name
	}
	if o.Kind == OpCAS && !o.Swapped && o.Observed == o.Expected {
		return name + " refused the expected value"
	}
	for i, id := range seen {
		if slices.Contains(seen[:i], id) && !slices.ContainsFunc(h.ops, func(w Operation) bool { return w.Kind != OpAppend && slices.Contains(h.writtenMarks(&w), id) }) {
			return name + " saw an append twice"
		}
		if !slices.ContainsFunc(h.ops, func(w Operation) bool { return w.key == o.key && slices.Contains(h.writtenMarks(&w), id) }) {
			return name + " saw a value that no client wrote"
		}
	}
	return name + " missed a write"
}

// Mark says in a few words what is wrong with the operation, for the mark of a violation: "answered too much".
// The words follow the name of the operation. The arguments are those of Against.
func (m Misfit) Mark(model Model, history []GenericOperation, order []int) string {
	switch m.Kind {
	case MisfitTime:
		return "took effect too late"
	case MisfitRepeated:
		return "took effect twice"
	case MisfitMissing:
		return "was answered without effect"
	}
	if own, ok := model.(porcupineModel); ok && m.At >= 0 {
		if how := own.wrongness(history, order, m.At); how != "" {
			return "answered " + how
		}
	}
	return "answered wrongly"
}

// wrongness says how a refused answer differs from one that the model accepts, or returns "".
func (m porcupineModel) wrongness(history []GenericOperation, order []int, refused int) string {
	defer func() { _ = recover() }() // the model need not expect these answers
	before, op := m.partitionUpTo(history, order, refused)
	if op == nil || op.Output == nil {
		return ""
	}
	step, state := stepOf(&m.model), m.model.Init()
	for i := range before {
		_, state = step(state, before[i].Input, before[i].Output)
	}
	return wronganswer.How(op.Output, func(other any) bool {
		ok, _ := step(state, op.Input, other)
		return ok
	})
}
