package dump

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Race is a report of Go's race detector.
type Race struct {
	Accesses [2]Access // the later one first
}

// Access is a read or a write of a race.
type Access struct {
	Kind      string // "read", "write", "atomic read" or "atomic write"
	Goroutine string // "goroutine 7", or "the main goroutine"
	Stack     Stack
	Start     Stack // of the go statement; it may be empty
}

var (
	accessHead = regexp.MustCompile(`^(?:Previous )?([\w ]+) at 0x\w+ by (main goroutine|goroutine \d+):$`)
	startHead  = regexp.MustCompile(`^Goroutine (\d+) \(\w+\) created at:$`)
)

// ReadRace reads a report. What it lacks stays empty.
func ReadRace(report string) (r Race) {
	_, report, _ = strings.Cut(report, "WARNING: DATA RACE\n")
	count := 0
	for block := range strings.SplitSeq(report, "\n\n") {
		head, frames, _ := strings.Cut(block, "\n")
		if m := accessHead.FindStringSubmatch(head); m != nil && count < len(r.Accesses) {
			r.Accesses[count] = Access{Kind: strings.ToLower(m[1]), Goroutine: strings.Replace(m[2], "main", "the main", 1), Stack: readFrames(frames)}
			count++
		}
		for i, a := range r.Accesses {
			if m := startHead.FindStringSubmatch(head); m != nil && a.Goroutine == "goroutine "+m[1] {
				r.Accesses[i].Start = readFrames(frames)
			}
		}
	}
	return r
}

// Mark names the two accesses in a way that outlasts edits, and does not depend on their order. source returns the text of
// a line, or "". It may be nil.
func (r Race) Mark(source func(Frame) string) string {
	var names []string
	for _, a := range r.Accesses {
		own := a.Stack.Own()
		name := a.Kind + " in " + own.Name()
		if source != nil && source(own) != "" { // a line like n++ reads and writes
			name = own.Name() + ": " + source(own)
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return strings.Join(names, ", and ")
}

// Calls tells apart races with one mark.
func (r Race) Calls() string {
	var calls []string
	for _, a := range r.Accesses {
		var names []string
		for _, f := range a.Stack {
			if f.isOwn() && len(names) < callsOfAWait {
				names = append(names, f.Name())
			}
		}
		calls = append(calls, strings.Join(names, " < "))
	}
	slices.Sort(calls)
	return strings.Join(calls, ", and ")
}

func (r Race) String() string {
	later, earlier := r.Accesses[0], r.Accesses[1]
	return fmt.Sprintf("data race: nothing orders the %s by %s in %v after the %s by %s in %v",
		later.Kind, later.Goroutine, later.Stack, earlier.Kind, earlier.Goroutine, earlier.Stack)
}

// Stacks returns both stacks in the form of GroupStacks, each with that of its go statement.
func (r Race) Stacks() string {
	var blocks []string
	for i, a := range r.Accesses {
		when := [...]string{"later", "earlier"}[i]
		blocks = append(blocks, fmt.Sprintf("the %s %s, by %s:%s", when, a.Kind, a.Goroutine, cmp.Or(a.Stack.traceback(), "\nthe detector has forgotten its stack")))
		if slices.ContainsFunc(a.Start, Frame.isOwn) {
			blocks = append(blocks, fmt.Sprintf("%s was started in:%s", a.Goroutine, Stack{a.Start.Own()}.traceback()))
		}
	}
	return strings.Join(blocks, "\n\n")
}
