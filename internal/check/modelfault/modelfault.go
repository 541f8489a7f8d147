// Package modelfault names the mistakes of a user's Porcupine model, so that a report does not blame the state machine for them.
package modelfault

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
)

// Replay is a model with operations that took effect one after the other. Each method returns a text that follows the
// name of the model, or "" if it finds no mistake. It also returns "" if the model panics: the check itself reports that.
type Replay struct {
	model porcupine.Model
	ops   []porcupine.Operation // Call is twice the position
}

// NewReplay takes the operations in the order in which they took effect. ok is false for a model that is not from checker.PorcupineModel.
func NewReplay(model checker.Model, order []checker.GenericOperation) (r Replay, ok bool) {
	own, ok := model.(interface{ Porcupine() porcupine.Model })
	if !ok {
		return r, false
	}
	r.model = own.Porcupine()
	if step := r.model.StepContext; step != nil {
		r.model.Step = func(state, input, output any) (bool, any) { return step(context.Background(), state, input, output) }
	}
	for i, g := range order {
		r.ops = append(r.ops, porcupine.Operation{ClientId: int(g.Client), Input: g.Input, Output: g.Output, Call: int64(2 * i), Return: int64(2*i + 1)})
	}
	return r, true
}

func (r Replay) parts() [][]porcupine.Operation {
	if r.model.Partition == nil {
		return [][]porcupine.Operation{r.ops}
	}
	return r.model.Partition(slices.Clone(r.ops))
}

func ignorePanic() { _ = recover() }

// accepts is false if Step panics.
func (r Replay) accepts(state, input, output any) (ok bool) {
	defer ignorePanic()
	ok, _ = r.model.Step(state, input, output)
	return ok
}

// follow returns the number of operations that the model accepts in a row, and its state after them.
func (r Replay) follow(ops []porcupine.Operation) (accepted int, state any) {
	state = r.model.Init()
	for i, op := range ops {
		ok, next := r.model.Step(state, op.Input, op.Output)
		if !ok {
			return i, state
		}
		state = next
	}
	return len(ops), state
}

func (r Replay) fits(ops []porcupine.Operation) bool {
	accepted, _ := r.follow(ops)
	return accepted == len(ops)
}

// mostSteps bounds the steps of one partition whose states are compared.
const mostSteps = 100

// ChangesOldState finds a Step that writes to the state that it gets.
func (r Replay) ChangesOldState() string {
	defer ignorePanic()
	for _, part := range r.parts() {
		state, twin := r.model.Init(), r.model.Init()
		for _, op := range part[:min(len(part), mostSteps)] {
			before, ofTwin := Digest(state), Digest(twin)
			_, next := r.model.Step(state, op.Input, op.Output)
			if Digest(state) != before {
				isOnlyCache := r.model.Equal != nil && Digest(twin) == ofTwin && r.model.Equal(state, twin)
				if !isOnlyCache {
					return fmt.Sprintf("changes its old state: for the input %v, Step wrote to the %T that it got; change a copy, and return that", op.Input, state)
				}
			}
			_, twin = r.model.Step(twin, op.Input, op.Output)
			state = next
		}
	}
	return ""
}

// SharesMemory finds a Step that overwrites a state that it has returned earlier, as append does in a slice with spare room.
func (r Replay) SharesMemory() string {
	defer ignorePanic()
	const rivals = 4
	for _, part := range r.parts() {
		state := r.model.Init()
		for i, op := range part[:min(len(part), mostSteps)] {
			_, next := r.model.Step(state, op.Input, op.Output)
			before := Digest(next)
			for _, rival := range part[i+1 : min(len(part), i+1+rivals)] {
				r.accepts(state, rival.Input, rival.Output)
			}
			if Digest(next) != before {
				return fmt.Sprintf("changes its old state: two calls of Step with the same %T return states that share memory; clone a slice before you append to it", state)
			}
			state = next
		}
	}
	return ""
}

// RefusesType finds out whether the model refuses an operation only because of the Go type of its output or input.
func (r Replay) RefusesType() string {
	defer ignorePanic()
	for _, part := range r.parts() {
		at, state := r.follow(part)
		if at == len(part) {
			continue
		}
		if problem := r.outputType(state, part[at]); problem != "" {
			return problem
		}
		return r.inputType(part, at)
	}
	return ""
}

// IgnoresType finds out whether the model would check the output at a position, if it had another Go type.
func (r Replay) IgnoresType(position int) string {
	defer ignorePanic()
	for _, part := range r.parts() {
		if at := slices.IndexFunc(part, func(op porcupine.Operation) bool { return op.Call == r.ops[position].Call }); at >= 0 {
			_, state := r.follow(part[:at])
			return r.outputType(state, part[at])
		}
	}
	return ""
}

// outputType looks for a type in which the model accepts the output, and not every other value.
func (r Replay) outputType(state any, op porcupine.Operation) string {
	for _, form := range forms(op.Output, otherTypes(state, op.Input)) {
		refuses := func(output any) bool { return !r.accepts(state, op.Input, output) }
		if !refuses(form) && slices.ContainsFunc(Near(form), refuses) {
			return fmt.Sprintf("expects an output of type %T for the input %v, but Output returns the type %T", form, op.Input, op.Output)
		}
	}
	return ""
}

// inputType applies to a model that never leaves its initial state. It looks for a type in which the inputs explain all outputs.
func (r Replay) inputType(part []porcupine.Operation, refused int) string {
	if r.moves(part) {
		return ""
	}
	input, types := part[refused].Input, otherTypes(r.model.Init())
	for _, form := range forms(input, types) {
		converted := slices.Clone(part)
		for i, op := range converted {
			for _, other := range forms(op.Input, types) {
				if reflect.TypeOf(other) == reflect.TypeOf(form) {
					converted[i].Input = other
				}
			}
		}
		if r.moves(converted) && r.fits(converted) {
			return fmt.Sprintf("expects an input of type %T, but Command returns %v with the type %T", form, input, input)
		}
	}
	return ""
}

// moves reports whether an operation changes the initial state.
func (r Replay) moves(ops []porcupine.Operation) bool {
	defer ignorePanic()
	initial := Digest(r.model.Init())
	return slices.ContainsFunc(ops, func(op porcupine.Operation) bool {
		ok, next := r.model.Step(r.model.Init(), op.Input, nil)
		return ok && Digest(next) != initial
	})
}

// Dropped returns the positions of the operations that are in no partition.
func (r Replay) Dropped() (positions []int) {
	defer ignorePanic()
	kept := map[int64]bool{}
	for _, op := range slices.Concat(r.parts()...) {
		kept[op.Call] = true
	}
	for i, op := range r.ops {
		if !kept[op.Call] {
			positions = append(positions, i)
		}
	}
	return positions
}

// Separates says how Partition may hide an operation from another one that depends on it. Call it if the model refuses the
// order. The mistake is certain if the model accepts that order without Partition.
func (r Replay) Separates() (problem string, isCertain bool) {
	defer ignorePanic()
	if r.model.Partition == nil {
		return "", false
	}
	home := map[uint64]int{}
	for i, part := range r.parts() {
		for _, op := range part {
			input := Digest(op.Input)
			if other, ok := home[input]; ok && other != i && problem == "" {
				problem = fmt.Sprintf("has a Partition that separates two operations with the input %v", op.Input)
			}
			home[input] = i
		}
	}
	for _, at := range r.Dropped() {
		if op := r.ops[at]; op.Output != nil && problem == "" {
			problem = fmt.Sprintf("has a Partition that drops an operation with the input %v", op.Input)
		}
	}
	return problem, problem != "" && r.fits(r.ops)
}
