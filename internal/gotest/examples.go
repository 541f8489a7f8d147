package gotest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// wrongOutput matches the lines after the result of an example that has failed.
var wrongOutput = regexp.MustCompile(`(?s)^got:\n(.*)\n(want|want \(unordered\)):\n(.*)`)

// wrongOutputIn returns such lines as one, or "". Long outputs begin at their first line that differs.
func wrongOutputIn(lines []string) string {
	const mostShown = 150
	m := wrongOutput.FindStringSubmatch(strings.Join(lines, "\n"))
	if m == nil {
		return ""
	}
	got, want, from := strings.TrimSpace(m[1]), strings.TrimSpace(m[3]), ""
	for next := 2; max(len(got), len(want)) > mostShown; next++ {
		line, rest, _ := strings.Cut(got, "\n")
		wantedLine, wantedRest, _ := strings.Cut(want, "\n")
		if line != wantedLine {
			break
		}
		got, want, from = rest, wantedRest, fmt.Sprintf("from line %d on, ", next)
	}
	return fmt.Sprintf("%sgot %q, %s %q", from, shortened(got, mostShown), m[2], shortened(want, mostShown))
}

// outputOfExample returns the output in such lines. If its order does not count, it is sorted.
func outputOfExample(lines []string) string {
	m := wrongOutput.FindStringSubmatch(strings.Join(lines, "\n"))
	if m == nil {
		return ""
	}
	got := strings.Split(m[1], "\n")
	if m[2] != "want" {
		slices.Sort(got)
	}
	return strings.Join(got, " ")
}
