package cluster

// This file sends SIGTERM, and kills a server at the end of its grace time. That alone is not a violation: the server may ignore the
// signal, or wait for a fault, a client or a peer. So two further runs follow (stoptrial.go). The first shows whether the signal
// means a stop. The second equals the run up to the kill, and lets the process live on.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/experiments"
	"raftsim/sim"
)

// mostStopTrials bounds the kills of one run that get further runs.
const mostStopTrials = 3

// lifeID names one life of a server.
type lifeID struct {
	server sim.ProcID
	life   uint64
}

// forcedKill is the end of a process that has outlasted its grace time.
type forcedKill struct {
	lifeID
	build        int
	step         uint64
	at           sim.Time
	stacks       string
	waitsForLock bool
}

// isAt reports whether the process has waited at the place of one of some hangs.
func (k forcedKill) isAt(hangs []string) bool {
	var functions, marks []string
	for _, g := range dump.ReadGoroutines(k.stacks) {
		functions = append(functions, names.Listed(siteOf(g.Stack).Function))
	}
	for _, wait := range locksIn(k.stacks, 0) {
		marks = append(marks, names.Listed(wait.mark))
	}
	return slices.ContainsFunc(hangs, func(name string) bool {
		_, mark := checker.SplitIdentity(name)
		waits := names.EndlessWaits(name)
		hasAllWaits := waits != nil && !slices.ContainsFunc(waits, func(function string) bool { return !slices.Contains(functions, function) })
		return hasAllWaits || slices.Contains(marks, mark)
	})
}

// terminate sends SIGTERM. The server starts again the given time after its exit.
func (n *node) terminate(down time.Duration) {
	w := n.world
	if !n.up() || n.life.stopping {
		return
	}
	w.counts.terms++
	n.life.stopping, n.life.down, n.life.ready = true, down, false
	w.majority.unsettle(0)
	w.note(n.Proc, kind.Signalled, "gets SIGTERM", "signal", "SIGTERM", "mark", 1)
	w.holds.Did(n.Proc, "got SIGTERM")
	n.life.process.Signal(native.SIGTERM)
	n.beginGrace()
}

func (n *node) beginGrace() {
	k := &n.world.stage.Kernel
	k.ScheduleTimer(sim.Event{At: k.Now().Add(grace(n.world.file)), To: n.Proc, Kind: eventGraceOver, Payload: uint32(n.lives)})
}

// grace returns the time from SIGTERM to the kill. It leaves most of the recovery to the next start.
func grace(f *clusterfile.File) time.Duration { return min(10*f.Timeout, f.Recovery/3) }

// endGrace kills a process that still runs after SIGTERM.
func (n *node) endGrace() {
	w, id := n.world, lifeID{server: n.Proc, life: n.lives}
	if w.holds.Release(n.Proc) { // a hold must not use up that time
		n.beginGrace()
		return
	}
	if w.livesOn == id {
		w.stage.End()
		return
	}
	if w.difference == (difference{}) && !n.hasReadDamage() {
		stacks := n.life.stacks()
		w.forcedKills = append(w.forcedKills, forcedKill{
			lifeID: id, build: n.build, step: w.stage.Kernel.Steps(), at: w.stage.Kernel.Now(), stacks: stacks,
			waitsForLock: slices.ContainsFunc(dump.ReadGoroutines(stacks), (*dump.Goroutine).WaitsForLock),
		})
		if w.stage.Events != nil {
			n.recordWaits(stacks)
		}
	}
	w.counts.forced++
	w.outlasted |= faults.SideOf(n.Proc)
	w.note(n.Proc, kind.Signalled, fmt.Sprintf("gets SIGKILL, because it still runs %v after SIGTERM", grace(w.file)), "signal", "SIGKILL", "mark", 1)
	n.kill(stage.Crashed, n.life.down)
}

// addHangs adds a violation for each killed process that could never have ended. The verdict depends on these further runs, so
// no limit of experiments applies to them.
func (w *world) addHangs(v *sim.Vocabulary, c contract.Config, o *contract.Outcome) error {
	isWanted := func(v checker.Violation) bool { return c.Until != "" && v.HasIdentity(c.Until) }
	hasEnded := slices.ContainsFunc(o.Violations, isWanted)
	if w.overLimit || w.debugStop != nil || hasEnded || len(w.forcedKills) == 0 {
		return nil
	}
	leads := leadsOf(c, o)
	shown := experiments.Steering(leads.Shown).Hangs()
	trials := stopTrials{world: w, vocabulary: v, config: experiments.ForFurtherRun(c), calm: map[calmKey]*calmStop{}}
	trials.hasOutage = slices.ContainsFunc(o.Violations, func(v checker.Violation) bool { return v.Property == checker.Liveness })
	if leads.IsTimed {
		trials.counted = slices.Concat(leads.Shown, leads.Listed)
	}
	trials.isSearch = c.Until != ""
	settled, tried := w.steering.Hangs(), 0
	for _, kill := range w.forcedKills {
		if tried == mostStopTrials || kill.isAt(settled) {
			continue
		}
		if leads.SkipsShownHangs && kill.isAt(shown) {
			o.CutOff = cmp.Or(o.CutOff, stage.NameOf(kill.server)+" was killed where another run has shown a hang after SIGTERM, and got no trial")
			continue
		}
		tried++
		found, err := trials.hangOf(kill)
		if errors.As(err, new(*sim.StoppedError)) { // any other error is on a path that the run did not take
			return err
		}
		if found != nil {
			found.Step, found.At = kill.step, int64(kill.at)
			o.Violations = append(o.Violations, *found)
			settled = append(settled, names.Listed(found.Identity()))
		}
	}
	return nil
}

// leadsOf asks the supervisor of a run that need not have failed yet.
func leadsOf(c contract.Config, o *contract.Outcome) contract.Leads {
	if c.BeginTrials == nil {
		return contract.Leads{}
	}
	trials := c.BeginTrials(o)
	defer trials.End()
	return trials.Leads()
}
