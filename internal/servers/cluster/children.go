package cluster

// This file injects the faults that hit one child process of a server, and reads the stacks of a server with its children. Only a
// binary can have children. Package exits checks their crashes.

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/native"
	"raftsim/internal/report/sentences"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// These are kinds of events. Each has the value process.
const (
	kindChildKilled = "child-killed"
	kindChildPaused = "child-paused"
)

// childFaults is the state of these faults at one server.
type childFaults struct {
	hasForked   bool              // the nemesis has heard so
	waiting     []sim.Disturbance // faults that have found no child; N counts down with the turns of the next ones
	sparedUntil sim.Time          // no fault ends the server until then; see killsCaller
}

// serverEnds drops the faults that wait for a child of the last process.
func (f *childFaults) serverEnds() { f.waiting, f.sparedUntil = nil, 0 }

// strikeChild injects kill-child or pause-child. If the server has no child, the fault waits for one.
func (n *node) strikeChild(d sim.Disturbance) {
	if !n.up() {
		return
	}
	all := n.life.process.Children()
	if len(all) == 0 {
		n.children.waiting = append(n.children.waiting, d)
		return
	}
	n.hitChild(all[len(all)-1-int(d.Value.N-1)%len(all)], d)
	n.setAlarm()
}

// lookAtChildren follows each turn.
func (n *node) lookAtChildren() {
	const mostTurns = 4 // a child that writes a snapshot has only a few
	if n.isClient() || !n.life.process.HasForked() {
		return
	}
	w, f, server := n.world, &n.children, n.life.process
	n.life.watch.FollowPorts()
	if !f.hasForked && w.nemesis.Active() {
		f.hasForked = true
		w.queue(w.nemesis.Forked(n.Proc))
	}
	child := server.Acting()
	if len(f.waiting) == 0 || w.faultsEnded || !slices.Contains(server.Children(), child) {
		return
	}
	d := &f.waiting[0]
	d.Value.N--
	if d.Value.N%mostTurns == 0 {
		n.hitChild(child, *d)
		f.waiting = f.waiting[1:]
	}
}

func (n *node) hitChild(child *native.Process, d sim.Disturbance) {
	w := n.world
	if d.Key.Purpose() == nemesis.PurposePauseChild {
		length := max(min(time.Duration(d.Value.For), w.nemesis.Window()-time.Duration(w.Now())), time.Millisecond)
		w.counts.pausedChildren++
		text := fmt.Sprintf("has a child that is paused for %s: %s", sentences.Roughly(length), nameOfChild(child))
		w.note(n.Proc, kindChildPaused, text, "process", child.Name(), "mark", 1)
		n.holdUp(length)
		n.life.watch.Skip(length)
		n.interruptCalls(child)
		child.PauseAlone(length)
	} else if w.MayStop(n.Proc) { // the server may end without it
		w.counts.killedChildren++
		n.loseChild(child, "")
		child.KillAlone()
	}
}

func nameOfChild(child *native.Process) string {
	if title := child.Title(); title != "" {
		return child.Name() + " (" + title + ")"
	}
	return child.Name()
}

// loseChild comes before the kill of a child. where is "", or begins with a space.
func (n *node) loseChild(child *native.Process, where string) {
	n.world.note(n.Proc, kindChildKilled, "has a child that is killed"+where+": "+nameOfChild(child), "process", child.Name(), "mark", 1)
	n.life.watch.LoseChild(child)
	n.world.majority.unsettle(0)
}

// killsCaller implements native.Config.KillsCaller.
func (n *node) killsCaller(child *native.Process, call, path string) bool {
	w := n.world
	if !w.nemesis.Active() || w.nemesis.Excepts(n.Proc, nemesis.PurposeKillCaller) || !w.MayStop(n.Proc) {
		return false
	}
	fault := w.nemesis.ChildCalls(n.Proc, call, w.system.mask.Text(path))
	if fault == nil {
		return false
	}
	w.queue(fault) // for the record
	n.loseChild(child, " before "+call+" of "+path)
	n.children.sparedUntil = w.Now().Add(time.Duration(fault[0].Value.For))
	return true
}

// isSpared reports whether a server must go on with what a killed child has left.
func (n *node) isSpared() bool {
	return n.up() && !n.world.faultsEnded && n.world.Now() < n.children.sparedUntil
}

// stacks returns those of the first process in which a thread waits for a lock, or else those of the first process.
func (l *life) stacks() string {
	if l.process.HasForked() {
		for p := range l.process.All {
			if text := p.Stacks(); slices.ContainsFunc(dump.ReadGoroutines(text), (*dump.Goroutine).WaitsForLock) {
				return text
			}
		}
	}
	return l.process.Stacks()
}

// copyStacks returns the stacks of all processes.
func (l *life) copyStacks() string {
	text := l.process.CopyStacks()
	for _, child := range l.process.Children() {
		text += fmt.Sprintf("\nprocess %s %s\n\n%s", child.Name(), child.Title(), child.CopyStacks())
	}
	return text
}
