// Package holds holds goroutines of real servers in gaps, and lets them go on. nemesis/holds.go says why.
//
// Only a round (cluster/rounds.go) holds any, and it releases all of them. No rule demands responses during a round, so a hold cannot
// break one.
package holds

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/native"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/journal"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// Cluster has the servers whose goroutines a Holder holds.
type Cluster interface {
	Now() sim.Time
	Servers() []sim.ProcID
	// Process returns nil while a server is down.
	Process(server sim.ProcID) *native.Process
	// WakeProcess gives a process the turn that has become due.
	WakeProcess(server sim.ProcID)
	Queue(timed []sim.Disturbance)
}

// Holder has the holds of one run.
type Holder struct {
	cluster Cluster
	nemesis *nemesis.Nemesis
	journal *journal.Journal
	spares  func(native.Gap) bool

	phases  []nemesis.Phase // by server, from n1 on; nil while no server reports its gaps
	victim  sim.ProcID
	waiting []nemesis.Hold // for the later phases of the round
	armed   []armedHold    // for the victim
	held    []*Goroutine   // now
	caught  []*Goroutine   // in the whole run
}

// armedHold is a line whose phase is under way.
type armedHold struct {
	nemesis.Hold
	held int
}

// New returns a holder that holds nothing before BeginRound, and never in a gap for which spares returns true.
func New(cluster Cluster, n *nemesis.Nemesis, j *journal.Journal, spares func(native.Gap) bool) *Holder {
	return &Holder{cluster: cluster, nemesis: n, journal: j, spares: spares}
}

// BeginRound takes the lines of a round.
func (h *Holder) BeginRound(lines []nemesis.Hold) { h.waiting = lines }

// BeginPhase gives each server a phase, and arms the holds for that of the victim. Only the first such phase of a round has them.
func (h *Holder) BeginPhase(victim sim.ProcID, phaseOf func(sim.ProcID) nemesis.Phase) {
	h.victim, h.phases, h.armed = victim, nil, nil
	isDue := func(line nemesis.Hold) bool { return victim != 0 && line.Phase == phaseOf(victim) }
	for _, line := range h.waiting {
		if isDue(line) {
			h.armed = append(h.armed, armedHold{Hold: line})
		}
	}
	h.waiting = slices.DeleteFunc(h.waiting, isDue)
	for _, server := range h.cluster.Servers() {
		phase, hasHolds := phaseOf(server), server == victim && h.armed != nil
		if !hasHolds && (h.armed != nil || !h.nemesis.Learns(phase)) {
			phase = nemesis.NoPhase
		}
		h.phases = append(h.phases, phase)
		if process := h.cluster.Process(server); process != nil {
			process.WatchGaps(phase != nemesis.NoPhase)
		}
	}
	h.nemesis.Watches(h.phases, h.armed != nil || len(h.held) > 0)
}

// EndPhase holds no further goroutines.
func (h *Holder) EndPhase() {
	h.BeginPhase(0, func(sim.ProcID) nemesis.Phase { return nemesis.NoPhase })
}

// AtGap implements native.Config.AtGap for a server.
func (h *Holder) AtGap(server sim.ProcID, g native.Gap) native.GapAnswer {
	ordinal := nemesis.OrdinalOfGap(g)
	if ordinal == 0 || h.nemesis.Excepts(server, nemesis.PurposeHold) {
		return native.IgnoreGap
	}
	phase := h.phases[server-1]
	if phase == nemesis.NoPhase { // the turn of a busy server has ended just before its report, and the phase has ended since
		return native.PassGap
	}
	h.nemesis.Passed(phase, ordinal, g)
	at := slices.IndexFunc(h.armed, func(a armedHold) bool { return a.Gap == ordinal && a.held < a.Times })
	if at < 0 || server != h.victim || h.spares(g) {
		return native.PassGap
	}
	line := &h.armed[at]
	if line.held == 0 {
		h.cluster.Queue(h.nemesis.Caught(line.Hold))
	}
	line.held++
	held := &Goroutine{Hold: line.Hold, Server: server, Gap: g, Since: h.cluster.Now(), Until: sim.Never}
	h.caught, h.held = append(h.caught, held), append(h.held, held)
	h.journal.Note(server, kind.Held, "has a goroutine that is held "+held.Where(), "place", held.place(), "position", g.Position, "when", held.when(), "mark", 1)
	return native.HoldInGap
}

// HasCaught reports whether a goroutine is held in this phase.
func (h *Holder) HasCaught() bool {
	return slices.ContainsFunc(h.armed, func(a armedHold) bool { return a.held > 0 })
}

// HoldsAny reports whether a server has a held goroutine.
func (h *Holder) HoldsAny(server sim.ProcID) bool { return slices.ContainsFunc(h.held, isOf(server)) }

// Caught returns the goroutines of all holds so far, in their order.
func (h *Holder) Caught() []*Goroutine { return h.caught }

func isOf(server sim.ProcID) func(*Goroutine) bool {
	return func(g *Goroutine) bool { return g.Server == server }
}

// Release ends the holds of a server, and reports whether there was one.
func (h *Holder) Release(server sim.ProcID) bool { return h.letGoOn(server, isOf(server)) }

// ReleaseFirst is Release for the lines whose goroutines go on before the others.
func (h *Holder) ReleaseFirst(server sim.ProcID) bool {
	return h.letGoOn(server, func(g *Goroutine) bool { return g.Server == server && g.Hold.IsFirst })
}

// ReleaseAll ends all holds, and reports whether there was one.
func (h *Holder) ReleaseAll() (some bool) {
	for _, server := range h.cluster.Servers() {
		some = h.Release(server) || some
	}
	return some
}

func (h *Holder) letGoOn(server sim.ProcID, goesOn func(*Goroutine) bool) bool {
	if !slices.ContainsFunc(h.held, goesOn) {
		return false
	}
	for _, g := range h.held {
		if goesOn(g) {
			g.Until = h.cluster.Now()
			h.cluster.Process(server).Release(g.Gap.Slot)
			text := fmt.Sprintf("lets the goroutine go on that was held for %s at a gap in %s", sentences.Roughly(g.Until.Sub(g.Since)), g.place())
			h.journal.Note(server, kind.Released, text, "place", g.place(), "position", g.Gap.Position, "mark", 1)
		}
	}
	h.held = slices.DeleteFunc(h.held, goesOn)
	h.cluster.WakeProcess(server)
	return true
}

// Stopped takes the end of a process. Its held goroutines never go on.
func (h *Holder) Stopped(id sim.ProcID) { h.held = slices.DeleteFunc(h.held, isOf(id)) }
