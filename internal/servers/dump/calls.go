package dump

import (
	"slices"
	"strings"

	"raftsim/internal/panicstack"
)

const (
	callsOfAPanic = 8
	callsOfAWait  = 3
	calledBy      = " < "
)

// Calls is like Place, but it names more functions: "log.term < Raft.step < Node.run". stack may have its line "goroutine".
func Calls(stack string) string {
	if strings.HasPrefix(stack, "goroutine ") {
		_, stack, _ = strings.Cut(stack, "\n")
	}
	return strings.Join(panicstack.Functions(belowPanic(stack), callsOfAPanic, isLogger), calledBy)
}

// Waits returns the places at which goroutines wait, in the form of Calls, and sorted. Goroutines of a sound program seldom
// stay at a lock or a send. So if there are such places, it returns only these.
func Waits(stacks string) []string {
	var all, unusual []string
	for block := range strings.SplitSeq(stacks, "\n\n") {
		head, frames, _ := strings.Cut(strings.TrimSpace(block), "\n")
		lines := slices.DeleteFunc(strings.Split(frames, "\n"), func(line string) bool { return strings.HasPrefix(line, "...") })
		place := strings.Join(panicstack.Functions(lines, callsOfAWait, isLibrary), calledBy)
		if place == "" {
			continue
		}
		all = append(all, place)
		if isUnusual(stateOf(head)) {
			unusual = append(unusual, place)
		}
	}
	if len(unusual) > 0 {
		all = unusual
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// isLibrary reports whether a line of a stack names a function of the standard library that waits for its caller.
func isLibrary(function string) bool {
	packages := []string{"sync.", "time.", "context.", "os.", "os/signal.", "io.", "bufio.", "syscall.", "net.", "net/", "crypto/", "encoding/"}
	return slices.ContainsFunc(packages, func(prefix string) bool { return strings.HasPrefix(function, prefix) })
}
