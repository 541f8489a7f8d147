package dump

import (
	"slices"
	"strings"

	"raftsim/internal/panicstack"
)

// Mark tells the end of a program from other ends, by what it wrote: the message of a panic without its values
// and the first functions of its stack, or the last line without its values. See checker.Violation.Mark.
func Mark(output string) string {
	message, stack, found := PanicOf(output)
	if !found {
		output = strings.TrimSpace(output)
		return panicstack.Gist(output[strings.LastIndex(output, "\n")+1:])
	}
	lines := strings.Split(stack, "\n")[1:]
	if end := slices.Index(lines, ""); end >= 0 {
		lines = lines[:end] // other goroutines follow
	}
	// A panic that was recovered and raised again began below the last call of panic.
	for i, line := range slices.Backward(lines) {
		if strings.HasPrefix(line, "panic(") {
			lines = lines[i:]
			break
		}
	}
	where := panicstack.Mark(lines, func(line string) bool { return strings.HasPrefix(line, guestPackage) || isLogger(line) })
	return strings.TrimSuffix(panicstack.Gist(message)+", "+where, ", ")
}
