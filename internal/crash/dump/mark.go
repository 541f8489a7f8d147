package dump

import (
	"slices"
	"strings"

	"raftsim/internal/crash/panicstack"
)

// Mark tells the end of a program from other ends, by what it wrote: the message of a panic without its values
// and the first functions of its stack, or the last line without its values. See checker.Violation.Mark.
func Mark(output string) string {
	message, stack, found := PanicOf(output)
	if !found {
		output = strings.TrimSpace(output)
		return panicstack.Gist(output[strings.LastIndex(output, "\n")+1:])
	}
	_, frames, _ := strings.Cut(stack, "\n")
	return strings.TrimSuffix(panicstack.Gist(message)+", "+Place(frames), ", ")
}

// Place names the first functions below a panic: "in log.term, called by Raft.step". frames is a stack without its line "goroutine".
// Functions with one of some parts in their names do not count.
func Place(frames string, leftOut ...string) string {
	return panicstack.Mark(belowPanic(frames), func(line string) bool {
		return strings.HasPrefix(line, guestPackage) || isLogger(line) || slices.ContainsFunc(leftOut, func(part string) bool { return strings.Contains(line, part) })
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
