package cluster

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/crash/dump"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// longWait is that for a lock which a standstill is worth naming.
const longWait = time.Second

// locksIn says who holds the locks for which goroutines wait in a standstill, or returns "".
func locksIn(stacks string) (text string, isDeadlock bool) {
	all := dump.ReadGoroutines(stacks)
	isBrief := func(g *dump.Goroutine) bool { return !g.WaitsForLock() || g.Waited < longWait }
	for _, c := range all.Cycles() {
		if !slices.ContainsFunc(c, isBrief) {
			return "a deadlock: " + all.Explain(c[0]), true
		}
	}
	waiting := slices.DeleteFunc(slices.Clone(all), isBrief)
	if len(waiting) == 0 {
		return "", false
	}
	return "a long wait for a lock: " + all.Explain(slices.MaxFunc(waiting, func(a, b *dump.Goroutine) int { return int(a.Waited - b.Waited) })), false
}

// locksInStandstill returns a sentence about the first server that has such a wait, or "".
func (w *world) locksInStandstill() (text string, isDeadlock bool) {
	for _, n := range w.servers() {
		if text, isDeadlock := locksIn(w.traces.stacks[n.Proc]); text != "" {
			return stage.NameOf(n.Proc) + " has " + text, isDeadlock
		}
	}
	return "", false
}

// waitOfOperation is workload.Config.WaitOf.
func (w *world) waitOfOperation(client sim.ProcID) string {
	n := w.node(client)
	if !n.up() {
		return ""
	}
	all := dump.ReadGoroutines(n.life.process.Stacks())
	at := slices.IndexFunc(all, func(g *dump.Goroutine) bool {
		return slices.ContainsFunc(g.Stack, func(f dump.Frame) bool { return strings.HasSuffix(f.Function, "simclient.carryOut") })
	})
	if at < 0 {
		return ""
	}
	return all.Explain(all[at])
}
