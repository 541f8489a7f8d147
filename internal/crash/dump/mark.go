package dump

import (
	"slices"
	"strings"

	"raftsim/internal/crash/panicstack"
)

// Place names the first functions below a panic: "in log.term, called by Raft.step". frames is a stack without its line "goroutine".
// Functions with one of some parts in their names do not count.
func Place(frames string, leftOut ...string) string {
	return panicstack.Mark(belowPanic(frames), func(line string) bool {
		return isLogger(line) || slices.ContainsFunc(leftOut, func(part string) bool { return strings.Contains(line, part) })
	})
}

// belowPanic returns the lines of the frames that have led to a panic.
func belowPanic(frames string) []string {
	lines := strings.Split(frames, "\n")
	if end := slices.Index(lines, ""); end >= 0 {
		lines = lines[:end] // other goroutines follow
	}
	// A panic that was recovered and raised again began below the last call of panic.
	for i, line := range slices.Backward(lines) {
		if strings.HasPrefix(line, "panic(") || line == "runtime.gopanic" {
			lines = lines[i:]
			break
		}
	}
	for i := 0; i < len(lines); i += 2 {
		if lines[i] != "" && !strings.HasSuffix(lines[i], ")") && !strings.Contains(lines[i], " ") {
			lines[i] += "()" // zap leaves out the arguments
		}
	}
	return lines
}
