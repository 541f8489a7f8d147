package runcmd

import (
	"bufio"
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/sim"
)

// The story of a failure ends with the last rule that the run breaks.
func TestStoryEndsWithTheViolation(t *testing.T) {
	broken := []checker.Violation{
		{Property: checker.ElectionSafety, Rule: "a", Step: 2}, {Property: checker.Durability, Rule: "b", Step: 3},
		{Property: checker.ElectionSafety, Rule: "a", Step: 5},
	}
	for _, whole := range []bool{false, true} {
		var out bytes.Buffer
		l := &lineTracer{w: bufio.NewWriter(&out), paint: new(console.Console).Paint, tells: true, whole: whole, broken: slices.Clone(broken)}
		for step := range uint64(6) {
			at := sim.Time(step) * 1e9
			l.mark(step, at)
			l.Tell(fmt.Appendf(nil, "  %d.000000  n1", step))
		}
		if err := l.end(); err != nil {
			t.Fatal(err)
		}
		var begins []string
		for line := range strings.Lines(out.String()) {
			begins = append(begins, strings.Fields(line)[0])
		}
		want := "0.000000 1.000000 2.000000 !! 3.000000 !! The"
		if whole {
			want = "0.000000 1.000000 2.000000 !! 3.000000 !! 4.000000 5.000000 !!"
		}
		if got := strings.Join(begins, " "); got != want {
			t.Errorf("whole %v: %s, want %s", whole, got, want)
		}
	}
}
