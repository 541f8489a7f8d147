package checker

import (
	"slices"

	"github.com/anishathalye/porcupine"
)

// Against names the operation that does not fit, and those that decide it. The arguments are those with
// which an Explainer has found the misfit.
//
// For a wrong answer to a PorcupineModel, it adds the operation after which the answer was no longer right,
// and the one after which it had become right. If it never was right, it adds the last two operations that
// changed the state of its partition.
func (m Misfit) Against(model Model, history []GenericOperation, order []int) (e Evidence) {
	if m.At < 0 {
		return e
	}
	named := []int{m.At}
	if own, ok := model.(porcupineModel); ok && m.Kind == MisfitAnswer {
		named = append(named, own.decisive(history, order, m.At)...)
	} else if m.Kind == MisfitTime {
		named = append(named, m.Other)
	}
	for _, at := range named {
		e = e.With(history[at].Client, history[at].Seq)
	}
	return e
}

// decisive returns the positions in the history of the operations that decide a refused one.
func (m porcupineModel) decisive(history []GenericOperation, order []int, refused int) (positions []int) {
	defer func() { _ = recover() }() // no judgement depends on these steps, so a panic only ends the list
	before, op := m.partitionUpTo(history, order, refused)
	for _, k := range m.deciding(before, op) {
		positions = append(positions, before[k].Metadata.(int))
	}
	return positions
}

// partitionUpTo returns an operation, and those of its partition that come before it in the order. Their Metadata
// is their position in the history. op is nil if the partitions do not show it.
func (m porcupineModel) partitionUpTo(history []GenericOperation, order []int, last int) (before []porcupine.Operation, op *porcupine.Operation) {
	all, ops := porcupineOperations(history), []porcupine.Operation(nil)
	for _, at := range order[:slices.Index(order, last)+1] {
		all[at].Metadata = at
		ops = append(ops, all[at])
	}
	parts := [][]porcupine.Operation{ops}
	if m.model.Partition != nil {
		parts = m.model.Partition(ops)
	}
	for _, part := range parts {
		if i := slices.IndexFunc(part, func(op porcupine.Operation) bool { return op.Metadata == last }); i >= 0 {
			return part[:i], &part[i]
		}
	}
	return nil, nil
}

// deciding returns the positions of the operations in before that decide why the model refuses op after
// them.
func (m porcupineModel) deciding(before []porcupine.Operation, op *porcupine.Operation) (positions []int) {
	step, states := stepOf(&m.model), []any{m.model.Init()}
	for i := range before {
		_, next := step(states[i], before[i].Input, before[i].Output)
		states = append(states, next)
	}
	right := false
	for i := len(before) - 1; i >= 0 && len(positions) < 2; i-- {
		if ok, _ := step(states[i], op.Input, op.Output); ok != right {
			positions, right = append(positions, i), ok
		}
	}
	if len(positions) > 0 {
		return positions
	}
	equal := m.model.Equal
	if equal == nil {
		equal = func(a, b any) bool { return a == b }
	}
	for i := len(before) - 1; i >= 0 && len(positions) < 2; i-- {
		if !equal(states[i], states[i+1]) {
			positions = append(positions, i)
		}
	}
	return positions
}
