package planted

import (
	"slices"
	"testing"
)

// Without a selection, all functions return what the original has.
func TestOriginal(t *testing.T) {
	for _, a := range []int{1, 2, 3} {
		if Less(1, a, 2) != (a < 2) || AtMost(2, a, 2) != (a <= 2) || Greater(3, a, 2) != (a > 2) || AtLeast(4, a, 2) != (a >= 2) {
			t.Errorf("comparisons of %d and 2", a)
		}
		if Min(5, a, 2) != min(a, 2) || Max(6, a, 2) != max(a, 2) || Const(7, a) != a {
			t.Errorf("numbers %d and 2", a)
		}
	}
	if !Cond(8, true) || Cond(8, false) || !Do(9) {
		t.Error("conditions")
	}
}

// A selected mutant has the value that its name says. The other places keep theirs.
func TestSelected(t *testing.T) {
	defer choose(0)
	for _, tc := range []struct {
		variant     int
		true, false bool // what becomes of them
	}{{Negated, false, true}, {True, true, true}, {False, false, false}} {
		choose(Number(1, tc.variant))
		if Cond(1, true) != tc.true || Cond(1, false) != tc.false || !Cond(2, true) || Cond(2, false) {
			t.Errorf("variant %d: %t and %t", tc.variant, Cond(1, true), Cond(1, false))
		}
	}
	choose(Number(1, 0))
	for _, a := range []int{1, 2, 3} {
		if Less(1, a, 2) != (a <= 2) || AtMost(1, a, 2) != (a < 2) || Greater(1, a, 2) != (a >= 2) || AtLeast(1, a, 2) != (a > 2) {
			t.Errorf("comparisons of %d and 2", a)
		}
		if Min(1, a, 2) != max(a, 2) || Max(1, a, 2) != min(a, 2) || Const(1, a) != a+1 {
			t.Errorf("numbers %d and 2", a)
		}
	}
	if Const[uint8](1, 15) != 16 || Const[int64](1, 16) != 32 || Const(1, -1) != 0 {
		t.Error("constants")
	}
	if Do(1) || !Do(2) || !Selected(1) || Selected(2) {
		t.Error("statements")
	}
}

// Take says which mutants can change what has happened since the last call.
func TestTake(t *testing.T) {
	Take(Most)
	Cond(1, true)
	Cond(2, false)
	Less(3, 1, 2)
	Less(4, 2, 2)
	Less(5, 2, 2)
	Less(5, 1, 2)
	want := []byte{0, SawYes, SawNo, SawNo, SawYes, SawYes | SawNo, 0, 0, 0}
	bits := Take(7)
	for place, saw := range want {
		if got := Saw(bits, place); got != saw {
			t.Errorf("place %d: %b, want %b", place, got, saw)
		}
	}
	if bits := Take(7); slices.Max(bits) != 0 {
		t.Errorf("the next run begins with %b", bits)
	}
}
