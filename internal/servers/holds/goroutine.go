package holds

// This file says where a goroutine was held, and what the run has seen meanwhile.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

// Goroutine is one that a line has caught.
type Goroutine struct {
	Hold         nemesis.Hold
	Server       sim.ProcID
	Gap          native.Gap
	Since, Until sim.Time // Until is sim.Never unless it has gone on

	events []string
	lines  []string // of the log of its server
	writes int      // that were acknowledged
}

// Where returns "before it takes a lock in main.f (main.go:12)".
func (g *Goroutine) Where() string { return g.when() + " in " + g.place() }

func (g *Goroutine) when() string {
	if g.Gap.Operation == native.Starts {
		return "when it is started by a call"
	}
	return g.Gap.Operation.When()
}

// deferWrapper matches what the compiler adds to the name of a function for one of its deferred calls.
var deferWrapper = regexp.MustCompile(`\.deferwrap\d+`)

func (g *Goroutine) place() string { return deferWrapper.ReplaceAllString(g.Gap.Name, "") }

// Meanwhile returns "n2 won an election, and the cluster acknowledged 2 writes", or "".
func (g *Goroutine) Meanwhile() string {
	parts := slices.Clone(g.events)
	if g.writes > 0 {
		parts = append(parts, fmt.Sprintf("the cluster acknowledged %s", evidence.Counted(g.writes, "write")))
	}
	var lines []string
	for _, line := range g.lines {
		text, _ := output.Readable(line)
		lines = append(lines, fmt.Sprintf("%.120q", text))
	}
	if lines != nil {
		parts = append(parts, stage.NameOf(g.Server)+" last logged "+strings.Join(slices.Compact(lines), " and "))
	}
	if last := len(parts) - 1; last > 0 {
		parts[last] = "and " + parts[last]
	}
	return strings.Join(parts, ", ")
}

func (g *Goroutine) see(server sim.ProcID, does string) {
	if text := stage.NameOf(server) + " " + does; !slices.Contains(g.events, text) {
		g.events = append(g.events, text)
	}
}

// Did takes what a server does. That concerns only its own goroutines.
func (h *Holder) Did(server sim.ProcID, what string) {
	for _, g := range h.held {
		if g.Server == server {
			g.see(server, what)
		}
	}
}

// Won takes an election, which concerns the goroutines of all servers.
func (h *Holder) Won(server sim.ProcID) {
	for _, g := range h.held {
		g.see(server, "won an election")
	}
}

// SnapshotStep takes a report of the server's Raft library.
func (h *Holder) SnapshotStep(server sim.ProcID, step kind.SnapshotStep) {
	switch step {
	case kind.SnapshotTaken:
		h.Did(server, "took a snapshot")
	case kind.SnapshotInstalled:
		h.Did(server, "installed a snapshot")
	}
}

// Acknowledged takes the response to a write.
func (h *Holder) Acknowledged() {
	for _, g := range h.held {
		g.writes++
	}
}

// Logged keeps the last lines of a log, because those say what the server is at the release.
func (h *Holder) Logged(server sim.ProcID, line []byte) {
	const mostLines = 2
	for _, g := range h.held {
		if g.Server == server {
			g.lines = append(g.lines[max(0, len(g.lines)-mostLines+1):], string(line))
		}
	}
}
