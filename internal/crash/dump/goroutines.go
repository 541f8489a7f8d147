package dump

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/crash/panicstack"
)

// goroutines are those that wait for the same thing at the same place.
type goroutines struct {
	state  string // "chan send"
	frames string
	count  int
}

// GroupStacks shortens the stacks of all goroutines, as the Go runtime writes them. It counts equal stacks,
// and leaves out the runtime, arguments and addresses. Goroutines that wait for a lock or cannot send come
// first.
func GroupStacks(stacks string) string {
	var groups []goroutines
	for block := range strings.SplitSeq(stacks, "\n\n") {
		head, rest, isStack := panicstack.CutHead(strings.TrimSpace(block))
		state, frames := head.State, ownFrames(rest)
		if !isStack || frames == "" {
			continue
		}
		at := slices.IndexFunc(groups, func(g goroutines) bool { return g.state == state && g.frames == frames })
		if at < 0 {
			at, groups = len(groups), append(groups, goroutines{state: state, frames: frames})
		}
		groups[at].count++
	}
	slices.SortStableFunc(groups, func(a, b goroutines) int { return cmp.Compare(a.rank(), b.rank()) })
	var blocks []string
	for _, g := range groups {
		head := "1 goroutine"
		if g.count > 1 {
			head = fmt.Sprintf("%d goroutines", g.count)
		}
		blocks = append(blocks, fmt.Sprintf("%s [%s]:%s", head, g.state, g.frames))
	}
	return strings.Join(blocks, "\n\n")
}

func isUnusual(state string) bool {
	return strings.Contains(state, "Mutex") || strings.HasPrefix(state, "chan send")
}

// rank is low for a state in which goroutines of a sound program seldom stay.
func (g goroutines) rank() int {
	switch {
	case isUnusual(g.state):
		return 0
	case g.state == "IO wait", g.state == "sleep", g.state == threadWaitsTimed:
		return 2
	}
	return 1
}

// ownFrames returns the functions and places of one stack, each after a line end. It returns "" for a
// goroutine of the runtime.
func ownFrames(stack string) string {
	var frames []string
	lines := slices.DeleteFunc(strings.Split(stack, "\n"), func(line string) bool { return strings.HasPrefix(line, "...") })
	for ; len(lines) >= 2 && !strings.HasPrefix(lines[0], "created by "); lines = lines[2:] {
		function := lines[0][:max(0, strings.LastIndex(lines[0], "("))]
		place, _, _ := strings.Cut(strings.TrimSpace(lines[1]), " +0x")
		place, _, _ = strings.Cut(place, " fp=")
		pkg, _, _ := strings.Cut(function, ".")
		if pkg == "runtime" || strings.HasPrefix(pkg, "internal/") || strings.HasPrefix(function, "sync.runtime_") {
			continue
		}
		if len(frames) == 1 && strings.HasPrefix(function, "net.") && strings.HasPrefix(frames[0], "\nnet.") {
			frames = nil // of package net, only the call of the program is of interest
		}
		frames = append(frames, "\n"+function+"\n\t"+place)
	}
	return strings.Join(frames, "")
}
