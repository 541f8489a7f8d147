package scenarios

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
)

// Share says how many of some similar runs of a case show its finding. The zero value says that they were not counted.
// Package shrink makes such runs, and decides from two shares whether a bug is fixed.
type Share struct {
	Failed int `json:"failed"`
	Runs   int `json:"runs"`
}

// String returns a text like "7 of 20".
func (s Share) String() string { return fmt.Sprintf("%d of %d", s.Failed, s.Runs) }

// parseShare reads the text of a share of at least one run.
func parseShare(text string) (s Share, ok bool) {
	const mostRuns = 1_000_000
	failed, runs, _ := strings.Cut(text, " of ")
	s.Failed, _ = strconv.Atoi(failed) // after an error, the text of s is another one
	s.Runs, _ = strconv.Atoi(runs)
	return s, s.String() == text && 0 <= s.Failed && max(s.Failed, 1) <= s.Runs && s.Runs <= mostRuns
}

// Into returns the text of a seed file with s as its Expect.Similar. All other lines stay as they are.
func (s Share) Into(seedFile []byte) []byte {
	return withComment(seedFile, similarComment(runtime.GOARCH), s.String())
}

// WithTests is Share.Into for Expect.Tests.
func WithTests(seedFile []byte, tests string) []byte {
	return withComment(seedFile, testsComment, tests)
}

func withComment(seedFile []byte, comment, value string) []byte {
	var text []byte
	expect := false
	for line := range strings.Lines(string(seedFile)) {
		if !expect || !strings.HasPrefix(strings.TrimSpace(line), comment) {
			text = append(text, line...)
		}
		if name, _ := sectionMark(line); name == sectionExpect {
			expect, text = true, fmt.Appendf(text, "%s %s%s", comment, value, line[len(strings.TrimRight(line, "\r\n")):])
		}
	}
	return text
}
