package gotest

import (
	"fmt"
	"strings"
	"testing"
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
		var values []string
		for _, input := range inputs[i:] {
			values = append(values, fmt.Sprintf("%#v", input))
		}
		list := strings.Join(values, ", ")
		ofCheck := "#3: failed on input " + list
		for _, err := range []string{ofCheck, ofCheck + ". Output 1: " + list + ". Output 2: " + values[0]} {
			for _, words := range []string{"", ".", ": data is lost", ", data is lost", " (data is lost)", ". Data is lost", ", truely lost", ") is lost"} {
				if got, want := withoutQuickValues("bad: "+err+words), "bad: #3: failed on input"+words; got != want {
					t.Errorf("%v%s: got %q, want %q", err, words, got, want)
				}
			}
		}
	}
}
