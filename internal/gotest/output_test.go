package gotest

import (
	"slices"
	"testing"

	"raftsim/internal/run/variables"
)

func TestLinesDropTheMarksOfGo127(t *testing.T) {
	var got []string
	lines := Lines{Take: func(l Line) { got = append(got, l.Text) }}
	_, _ = lines.Write([]byte("\x0f    a_test.go:7: \x1b\x1b[31mlost\n        \x1b\x16entry\x0e\n\x16--- FAIL: TestVote (0.00s)\n"))
	if want := []string{"    a_test.go:7: \x1b[31mlost", "        \x16entry", "--- FAIL: TestVote (0.00s)"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMaskRenamesNoTest(t *testing.T) {
	const test = "TestStore/concurrent"
	t.Setenv("T", test)
	var got []string
	lines := Lines{mask: variables.NewMask([]string{"T"}), Take: func(l Line) { got = append(got, l.Test+" "+l.Value) }}
	_, _ = lines.Write([]byte("\x16=== RUN   " + test + "\n\x16=== ATTR  " + test + " key " + test + "\n\x16--- FAIL: " + test + " (0.00s)\n"))
	if want := []string{test + " ", test + " ${env:T}", test + " "}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
