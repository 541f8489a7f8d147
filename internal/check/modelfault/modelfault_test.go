package modelfault

import (
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
)

func replayOf(model porcupine.Model) Replay {
	var order []checker.GenericOperation
	for i := range 10 {
		order = append(order, checker.GenericOperation{Input: i})
	}
	r, _ := NewReplay(checker.PorcupineModel("list", model), order)
	return r
}

func TestAppendWithoutACopy(t *testing.T) {
	for _, copies := range []bool{false, true} {
		got := replayOf(porcupine.Model{Init: func() any { return []int(nil) }, Step: func(state, input, _ any) (bool, any) {
			list := state.([]int)
			if copies {
				list = slices.Clip(list)
			}
			return true, append(list, input.(int))
		}}).SharesMemory()
		if (got == "") != copies {
			t.Errorf("with a copy %v: %q", copies, got)
		}
	}
}

func TestStateMayHaveACacheAndACycle(t *testing.T) {
	type node struct {
		value, visits int
		self          *node
	}
	newNode := func(value int) any {
		n := &node{value: value}
		n.self = n
		return n
	}
	got := replayOf(porcupine.Model{
		Init:  func() any { return newNode(0) },
		Equal: func(a, b any) bool { return a.(*node).value == b.(*node).value },
		Step: func(state, input, _ any) (bool, any) {
			state.(*node).visits++
			return true, newNode(input.(int))
		},
	}).ChangesOldState()
	if got != "" {
		t.Error(got)
	}
}
