package gotest

import (
	"testing"
	"testing/quick"
)

func TestWithoutQuickValues(t *testing.T) {
	type pair struct {
		Name string
		Next *pair
	}
	inputs := []any{
		true, uint8(7), -1.5e300, complex(1, -2), nil, "a \"b\", {c: 文", []string{"}"}, []int(nil), map[int]any{1: nil},
		pair{Name: "x y"}, &pair{}, (*pair)(nil), struct{ A int }{1},
	}
	for i := range inputs {
		in := inputs[i:]
		plain := quick.CheckError{Count: 3, In: in}
		for _, err := range []error{&plain, &quick.CheckEqualError{CheckError: plain, Out1: in, Out2: in[:1]}} {
			for _, words := range []string{"", ".", ": data is lost", ", data is lost", " (data is lost)", ". Data is lost", ", truely lost", ") is lost"} {
				if got, want := withoutQuickValues("bad: "+err.Error()+words), "bad: #3: failed on input"+words; got != want {
					t.Errorf("%v%s: got %q, want %q", err, words, got, want)
				}
			}
		}
	}
}
