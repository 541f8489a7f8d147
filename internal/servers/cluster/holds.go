package cluster

// This file holds goroutines in gaps, and lets them go on. nemesis/holds.go says why. Only a round holds any, and it releases all of
// them. No rule demands responses during a round, so a hold cannot break one.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

// holds is the state of the holds of a run.
type holds struct {
	phases  []nemesis.Phase // by server, from n1 on; nil while no server reports its gaps
	victim  sim.ProcID
	waiting []nemesis.Hold // for the later phases of the round
	armed   []armedHold    // for the victim
	caught  []*heldGoroutine
}

// armedHold is a line whose phase is under way.
type armedHold struct {
	nemesis.Hold
	held int
}

// heldGoroutine is one that a line has caught.
type heldGoroutine struct {
	hold         nemesis.Hold
	server       sim.ProcID
	gap          native.Gap
	since, until sim.Time // until is sim.Never while it is held
	meanwhile    meanwhile
}

// watchGaps gives each server a phase, and arms the holds for that of the victim. Only the first such phase of a round has them.
func (w *world) watchGaps(victim sim.ProcID, phaseOf func(sim.ProcID) nemesis.Phase) {
	h := &w.holds
	h.victim, h.phases, h.armed = victim, nil, nil
	isDue := func(line nemesis.Hold) bool { return victim != 0 && line.Phase == phaseOf(victim) }
	for _, line := range h.waiting {
		if isDue(line) {
			h.armed = append(h.armed, armedHold{Hold: line})
		}
	}
	h.waiting = slices.DeleteFunc(h.waiting, isDue)
	for _, n := range w.servers() {
		phase, hasHolds := phaseOf(n.Proc), n.Proc == victim && h.armed != nil
		if !hasHolds && (h.armed != nil || !w.nemesis.Learns(phase)) {
			phase = nemesis.NoPhase
		}
		h.phases = append(h.phases, phase)
		if n.up() {
			n.life.process.WatchGaps(phase != nemesis.NoPhase)
		}
	}
	w.nemesis.Watches(h.phases, h.armed != nil || slices.ContainsFunc(w.servers(), (*node).holdsAny))
}

// endPhase holds no further goroutines.
func (w *world) endPhase() {
	w.watchGaps(0, func(sim.ProcID) nemesis.Phase { return nemesis.NoPhase })
}

// atGap implements native.Config.AtGap.
func (n *node) atGap(g native.Gap) native.GapAnswer {
	w, ordinal := n.world, nemesis.OrdinalOfGap(g)
	if ordinal == 0 || w.spares(n.Proc, nemesis.PurposeHold) {
		return native.IgnoreGap
	}
	h := &w.holds
	phase := h.phases[n.Proc-1]
	if phase == nemesis.NoPhase { // the turn of a busy server has ended just before its report, and the phase has ended since
		return native.PassGap
	}
	w.nemesis.Passed(phase, ordinal, g)
	at := slices.IndexFunc(h.armed, func(a armedHold) bool { return a.Gap == ordinal && a.held < a.Times })
	if at < 0 || n.Proc != h.victim {
		return native.PassGap
	}
	line := &h.armed[at]
	if line.held == 0 {
		w.queue(w.nemesis.Caught(line.Hold))
	}
	line.held++
	held := &heldGoroutine{hold: line.Hold, server: n.Proc, gap: g, since: w.stage.Kernel.Now(), until: sim.Never}
	h.caught = append(h.caught, held)
	n.life.held = append(n.life.held, held)
	w.counts.holds++
	w.note(n.Proc, kind.Held, "has a goroutine that is held "+wordsOfGap(g), "place", nameOfPlace(g), "position", g.Position, "when", whenOf(g), "mark", 1)
	return native.HoldInGap
}

// wordsOfGap returns "before it takes a lock in main.f (main.go:12)".
func wordsOfGap(g native.Gap) string { return whenOf(g) + " in " + nameOfPlace(g) }

func whenOf(g native.Gap) string {
	if g.Operation == native.Starts {
		return "when it is started by a call"
	}
	return g.Operation.When()
}

// deferWrapper matches what the compiler adds to the name of a function for one of its deferred calls.
var deferWrapper = regexp.MustCompile(`\.deferwrap\d+`)

func nameOfPlace(g native.Gap) string { return deferWrapper.ReplaceAllString(g.Name, "") }

// letGoOn lets some held goroutines go on, and reports whether there was one.
func (n *node) letGoOn(goesOn func(*heldGoroutine) bool) bool {
	if !n.up() || !slices.ContainsFunc(n.life.held, goesOn) {
		return false
	}
	for _, held := range n.life.held {
		if goesOn(held) {
			held.until = n.world.stage.Kernel.Now()
			n.life.process.Release(held.gap.Slot)
			text := fmt.Sprintf("lets the goroutine go on that was held for %s at a gap in %s", sentences.Roughly(held.until.Sub(held.since)), nameOfPlace(held.gap))
			n.world.note(n.Proc, kind.Released, text, "place", nameOfPlace(held.gap), "position", held.gap.Position, "mark", 1)
		}
	}
	n.life.held = slices.DeleteFunc(n.life.held, goesOn)
	n.wake()
	return true
}

func (n *node) holdsAny() bool { return n.up() && len(n.life.held) > 0 }

func anyHeld(*heldGoroutine) bool { return true }

// releaseAll ends all holds, and reports whether there was one.
func (w *world) releaseAll() (some bool) {
	for _, n := range w.servers() {
		some = n.letGoOn(anyHeld) || some
	}
	return some
}

// meanwhile has what the run has seen during a hold.
type meanwhile struct {
	events []string
	lines  []string // of the log of its server
	writes int      // that were acknowledged
}

// duringHolds calls a function for each goroutine that is held.
func (w *world) duringHolds(add func(*heldGoroutine)) {
	for _, n := range w.servers() {
		if n.up() {
			for _, held := range n.life.held {
				add(held)
			}
		}
	}
}

// noteForHolds takes what a server does. The others are of interest only if they win an election.
func (n *node) noteForHolds(does string, isOfAll bool) {
	text := stage.NameOf(n.Proc) + " " + does
	n.world.duringHolds(func(held *heldGoroutine) {
		if m := &held.meanwhile; (isOfAll || held.server == n.Proc) && !slices.Contains(m.events, text) {
			m.events = append(m.events, text)
		}
	})
}

func (n *node) noteSnapshotForHolds(step kind.SnapshotStep) {
	switch step {
	case kind.SnapshotTaken:
		n.noteForHolds("took a snapshot", false)
	case kind.SnapshotInstalled:
		n.noteForHolds("installed a snapshot", false)
	}
}

// noteLineForHolds keeps the last lines of a log, because those say what the server is at the release.
func (l *life) noteLineForHolds(line []byte) {
	const mostLines = 2
	for _, held := range l.held {
		m := &held.meanwhile
		m.lines = append(m.lines[max(0, len(m.lines)-mostLines+1):], string(line))
	}
}

// words returns "n2 won an election, and the cluster acknowledged 2 writes", or "".
func (m meanwhile) words(server sim.ProcID) string {
	parts := slices.Clone(m.events)
	if m.writes > 0 {
		parts = append(parts, fmt.Sprintf("the cluster acknowledged %s", evidence.Counted(m.writes, "write")))
	}
	var lines []string
	for _, line := range m.lines {
		text, _ := output.Readable(line)
		lines = append(lines, fmt.Sprintf("%.120q", text))
	}
	if lines != nil {
		parts = append(parts, stage.NameOf(server)+" last logged "+strings.Join(slices.Compact(lines), " and "))
	}
	if last := len(parts) - 1; last > 0 {
		parts[last] = "and " + parts[last]
	}
	return strings.Join(parts, ", ")
}
