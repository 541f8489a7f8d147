package cluster

import (
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// longWait is that for a lock which a standstill is worth naming.
const longWait = time.Second

// lockWait says who holds the locks for which goroutines wait in a standstill.
type lockWait struct {
	text       string // "" if there is no such wait
	mark       string // "" if the holder is unknown
	isDeadlock bool
}

func locksIn(stacks string) lockWait {
	all := dump.ReadGoroutines(stacks)
	isBrief := func(g *dump.Goroutine) bool { return !g.WaitsForLock() || g.Waited < longWait }
	for _, c := range all.Cycles() {
		if !slices.ContainsFunc(c, isBrief) {
			return lockWait{text: "a deadlock: " + all.Explain(c[0]), mark: names.Deadlock(c.Functions()), isDeadlock: true}
		}
	}
	waiting := slices.DeleteFunc(slices.Clone(all), isBrief)
	if len(waiting) == 0 {
		return lockWait{}
	}
	longest := slices.MaxFunc(waiting, func(a, b *dump.Goroutine) int { return int(a.Waited - b.Waited) })
	wait := lockWait{text: "a long wait for a lock: " + all.Explain(longest)}
	if took, waits := longest.LastHold(); took != "" {
		wait.mark = names.HeldLock(took, waits)
	}
	return wait
}

// nameByLocks adds the wait of the first server that has one to the violation of a standstill.
func (w *world) nameByLocks(v *checker.Violation) {
	for _, n := range w.servers() {
		wait := locksIn(w.traces.stacks[n.Proc])
		if wait.text == "" {
			continue
		}
		v.Harm.Deadlock = wait.isDeadlock
		v.Detail = stage.NameOf(n.Proc) + " has " + wait.text + ". " + v.Detail
		if wait.mark != "" {
			names.Rename(v, names.CommitA7cda2a8, wait.mark)
		}
		return
	}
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
