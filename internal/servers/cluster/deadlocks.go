package cluster

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// longWait is that for a lock which a standstill is worth naming.
const longWait = time.Second

// lockWait says who holds the locks for which goroutines wait in a standstill.
type lockWait struct {
	text       string
	mark       string       // "" if the holder is unknown
	isDeadlock bool         // it cannot end
	stacks     []dump.Stack // of the functions in the mark
}

// locksIn returns each deadlock, and then each other long wait, the longest first. A lock that changes hands does not stop a
// server, so such a wait gets a mark only if it has lasted for half of the standstill.
func locksIn(stacks string, standstill time.Duration) (waits []lockWait) {
	all := dump.ReadGoroutines(stacks)
	isBrief := func(g *dump.Goroutine) bool { return !g.WaitsForLock() || g.Waited < longWait }
	for _, c := range all.Cycles() {
		if slices.ContainsFunc(c, isBrief) {
			continue
		}
		var sites []names.LockSite
		for _, s := range c.Stacks() {
			sites = append(sites, siteOf(s))
		}
		waits = append(waits, lockWait{text: "a deadlock: " + all.Explain(c[0]), mark: names.Deadlock(sites), isDeadlock: true, stacks: c.Stacks()})
	}
	waiting := slices.DeleteFunc(slices.Clone(all), isBrief)
	slices.SortStableFunc(waiting, func(a, b *dump.Goroutine) int { return cmp.Compare(b.Waited, a.Waited) })
	for _, g := range waiting {
		wait := lockWait{text: "a long wait for a lock: " + all.Explain(g)}
		if hold := g.LastHold(); hold != nil && g.Waited >= standstill/2 {
			wait.mark, wait.isDeadlock = markOfHold(hold), hold.Holder == nil && len(hold.Started) == 0
			wait.stacks = []dump.Stack{hold.Took}
			if hold.Holder != nil {
				wait.stacks = append(wait.stacks, hold.Holder.Stack)
			}
		}
		if at := slices.IndexFunc(waits, func(w lockWait) bool { return w.mark == wait.mark }); at >= 0 {
			waits[at].stacks = append(waits[at].stacks, wait.stacks...)
		} else {
			waits = append(waits, wait)
		}
	}
	return waits
}

func markOfHold(h *dump.Hold) string {
	if h.Holder != nil {
		return names.HeldLock(siteOf(h.Took), siteOf(h.Holder.Stack))
	}
	var started []string
	for _, g := range h.Started {
		started = append(started, siteOf(g.Stack).Function)
	}
	return names.UnreleasedLock(siteOf(h.Took), started)
}

func siteOf(s dump.Stack) names.LockSite {
	if s == nil {
		return names.LockSite{}
	}
	return names.LockSite{Function: s.Own().NameWithClosure(), Caller: s.Caller()}
}

// nameByLocks adds the first wait to the violation of a standstill. Any other one may be the cause as well, so each gets a copy.
func (w *world) nameByLocks(v *checker.Violation) (others []checker.Violation) {
	var all []checker.Violation
	for _, n := range w.servers() {
		for _, wait := range locksIn(w.traces.stacks[n.Proc], w.file.Recovery) {
			named := *v
			named.Harm.Deadlock = wait.isDeadlock
			named.Parts.Locks = stage.NameOf(n.Proc) + " has " + wait.text
			named.Detail = named.Parts.Locks + ". " + v.Detail
			if wait.mark != "" {
				names.RenameByLocks(&named, wait.mark)
			}
			at := slices.IndexFunc(all, func(o checker.Violation) bool { return o.Mark == named.Mark })
			if at < 0 {
				at, all = len(all), append(all, named)
			}
			n.addCallers(&all[at], wait.stacks)
		}
	}
	if len(all) > 1 {
		all = slices.DeleteFunc(all, func(o checker.Violation) bool { return o.Mark == v.Mark })
	}
	if len(all) == 0 {
		return nil
	}
	if all[0].Mark != v.Mark && w.hasServedSinceWaits() {
		all = append(all, *v)
	}
	*v = all[0]
	return all[1:]
}

// addCallers gives a violation some stacks of a server.
func (n *node) addCallers(v *checker.Violation, stacks []dump.Stack) {
	program := n.binary()
	var all []names.Stack
	for _, s := range stacks {
		var frames []names.Frame
		for f, callee := range s.OwnCalls() {
			line, _ := strconv.Atoi(f.Line) // C has an offset in its place
			call, isIndirect := program.CallNumberAt(f.Function, line, callee)
			frames = append(frames, names.Frame{Function: f.Function, Call: call, IsIndirect: isIndirect})
		}
		all = append(all, names.StackOf(frames, program))
	}
	v.Callers = names.JoinStacks(v.Callers, all...)
	for _, own := range all {
		v.OtherCallers = names.JoinStacks(v.OtherCallers, slices.Concat(own.OtherPaths(program), own.Lookalikes(all, program))...)
	}
}

// hasServedSinceWaits reports whether the cluster has still worked after all long waits for locks had begun. Something else
// may then have stopped it.
func (w *world) hasServedSinceWaits() bool {
	served := w.workload.LastServed()
	for _, n := range w.servers() {
		idle := time.Duration(w.traces.stacksAt[n.Proc] - served)
		isRecent := func(g *dump.Goroutine) bool { return g.WaitsForLock() && g.Waited >= longWait && g.Waited <= idle }
		if slices.ContainsFunc(dump.ReadGoroutines(w.traces.stacks[n.Proc]), isRecent) {
			return false
		}
	}
	return true
}

// WaitOfOperation implements workload.Cluster.
func (w *world) WaitOfOperation(client sim.ProcID) string {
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
