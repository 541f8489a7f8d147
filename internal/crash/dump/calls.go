package dump

import (
	"slices"
	"strings"

	"raftsim/internal/crash/panicstack"
)

const (
	callsOfAPanic = 8
	callsOfAWait  = 3
)

// Calls is like Place, but it names more functions: "log.term < Raft.step < Node.run". stack may have its line "goroutine".
func Calls(stack string) string {
	_, frames, _ := panicstack.CutHead(stack)
	return firstCalls(belowPanic(frames), callsOfAPanic, isLogger)
}

// Waits returns the places at which goroutines wait for something else than input, in the form of Calls, and sorted. Goroutines
// of a sound program seldom stay at a lock or a send. So if there are such places, it returns only these.
func Waits(stacks string) []string {
	var all, unusual []string
	for block := range strings.SplitSeq(stacks, "\n\n") {
		head, frames, isStack := panicstack.CutHead(strings.TrimSpace(block))
		lines := slices.DeleteFunc(strings.Split(frames, "\n"), func(line string) bool { return strings.HasPrefix(line, "...") })
		place := firstCalls(lines, callsOfAWait, isLibrary)
		if !isStack || place == "" || head.State == "IO wait" {
			continue
		}
		all = append(all, place)
		if isUnusual(head.State) {
			unusual = append(unusual, place)
		}
	}
	if len(unusual) > 0 {
		all = unusual
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// firstCalls names a function only once, so that the depth of a recursion does not count.
func firstCalls(lines []string, most int, skip func(line string) bool) string {
	var calls []string
	for name, closure := range panicstack.Functions(lines, skip) {
		if len(calls) < most && !slices.Contains(calls, name+closure) {
			calls = append(calls, name+closure)
		}
	}
	return strings.Join(calls, " < ")
}

// isLibrary reports whether a line of a stack names a function of the standard library that waits for its caller.
func isLibrary(function string) bool {
	packages := []string{"sync.", "time.", "context.", "os.", "os/signal.", "io.", "bufio.", "syscall.", "net.", "net/", "crypto/", "encoding/"}
	return slices.ContainsFunc(packages, func(prefix string) bool { return strings.HasPrefix(function, prefix) })
}

// LineOfPanic names the function and the line at which the first goroutine of some stacks panics, or returns "".
func LineOfPanic(stacks string) string {
	first, _, _ := strings.Cut(stacks, "\n\n")
	_, frames, _ := strings.Cut(first, "\n")
	stack := Stack(readFrames(strings.Join(belowPanic(frames), "\n")))
	if len(stack) == 0 {
		return ""
	}
	return stack.Shown()
}
