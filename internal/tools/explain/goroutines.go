package explain

import (
	"fmt"
	"io"
	"path"
	"slices"
	"sort"
	"strings"

	"raftsim/internal/crash/panicstack"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// goroutines are those of several processes with one state at one place.
type goroutines struct {
	procs  []string
	head   string   // "9 goroutines [select]:"
	frames []string // from the first one of the program itself
	depth  int      // of the whole stack
	onDisk bool     // goroutines of a server wait for I/O outside of package net
	quiet  bool     // they belong to clients, or to processes in which nothing is known to hang
}

// goroutines returns those of all programs when the violation shows, the most suspicious ones first.
func (h *history) goroutines() (all []goroutines) {
	for i := range h.Events {
		e := &h.Events[i]
		if e.Kind != kind.Waits || e.At != h.shows.At || e.Str("stack") == "" {
			continue
		}
		for stack := range strings.SplitSeq(e.Str("stack"), "\n\n") {
			g := h.goroutinesOf(e, stack)
			at := slices.IndexFunc(all, func(o goroutines) bool { return o.head == g.head && slices.Equal(o.frames, g.frames) })
			if at < 0 {
				all = append(all, g)
			} else if !slices.Contains(all[at].procs, e.Proc) {
				all[at].procs = append(all[at].procs, e.Proc)
			}
		}
	}
	sort.SliceStable(all, func(a, b int) bool { return all[a].cost() < all[b].cost() })
	return all
}

func (h *history) goroutinesOf(e *record.Event, stack string) goroutines {
	const mostFrames = 3
	head, _, _ := strings.Cut(stack, "\n")
	calls := frames(stack)
	first := slices.IndexFunc(calls, func(frame string) bool { return !inLibrary(frame) })
	g := goroutines{procs: []string{e.Proc}, head: sim.Printable(head), depth: len(calls)}
	g.quiet = e.Int("mark") < 0 || !h.isServer(e.Proc) || first < 0
	onNetwork := slices.ContainsFunc(calls, func(frame string) bool { return strings.HasPrefix(frame, "net.") })
	g.onDisk = !g.quiet && !onNetwork && g.hasState("goroutine [IO wait", "goroutines [IO wait")
	calls = calls[max(first, 0):]
	for _, frame := range calls[:min(len(calls), mostFrames)] {
		function, place, _ := strings.Cut(frame, " ")
		g.frames = append(g.frames, panicstack.WithoutFolders(function)+" "+place)
	}
	return g
}

// inLibrary reports whether a frame belongs to a package of Go in which programs wait.
func inLibrary(frame string) bool {
	root := frame[:max(0, strings.IndexAny(frame, "./"))]
	return slices.Contains([]string{"sync", "net", "os", "io", "bufio", "time", "syscall", "crypto", "context"}, root)
}

func (g *goroutines) hasState(states ...string) bool {
	return slices.ContainsFunc(states, func(state string) bool { return strings.Contains(g.head, state) })
}

// isStuckOrSpins reports whether the state is one in which the goroutines of an idle program do not stay.
func (g *goroutines) isStuckOrSpins() bool {
	return g.onDisk || g.hasState("running", "runnable", "Mutex", "chan send", "nil chan")
}

// cost is low for suspicious goroutines. An idle one waits near the top of its loop, and on all servers alike.
func (g *goroutines) cost() int {
	const deep = 8
	cost := 2*len(g.procs) - min(g.depth, deep) + deep*btoi(g.hasState("IO wait"))
	return cost + 100*btoi(g.quiet) - 1000*btoi(g.isStuckOrSpins())
}

func (g *goroutines) String() string {
	return strings.Join(g.procs, ",") + ": " + g.head + " " + strings.Join(g.frames, ", from ")
}

// writeGoroutines writes the suspicious goroutines with their calls. A stuck one can look like an idle one, so it
// also names the place of each other goroutine of a server.
func (e *Explanation) writeGoroutines(p *page) {
	const mostWithCalls = 6
	if len(e.goroutines) == 0 {
		return
	}
	if strings.Contains(e.goroutines[0].head, " thread") {
		p.head("Where threads wait")
	} else {
		p.head("Where goroutines wait")
	}
	p.block(func(w io.Writer) {
		var places []string
		left := 0
		for i, g := range e.goroutines {
			if p.All || i < mostWithCalls || g.isStuckOrSpins() {
				writeWrapped(w, "  ", "    ", g.String())
				continue
			}
			left++
			if place := g.place(); !g.quiet && !slices.Contains(places, place) {
				places = append(places, place)
			}
		}
		if len(places) > 0 {
			writeWrapped(w, "  ", "    ", "Some others of the servers wait at "+strings.Join(places, ", ")+".")
		}
		if left > 0 {
			fmt.Fprintf(w, "  ... %d more: --all shows them\n", left)
		}
	})
}

// place returns the file and the line of the first frame.
func (g *goroutines) place() string {
	if len(g.frames) == 0 {
		return ""
	}
	_, place, _ := strings.Cut(g.frames[0], " ")
	return path.Base(strings.Trim(place, "()"))
}

// runningFirst returns a traceback from the goroutine on that ran. At a limit, the runtime may write others before it.
func runningFirst(stacks string) string {
	stacks = panicstack.WithoutLabels(stacks)
	at := strings.Index(stacks, " [running") // also in the form of dump.GroupStacks
	if at < 0 {
		return stacks
	}
	return stacks[strings.LastIndexByte(stacks[:at], '\n')+1:]
}
