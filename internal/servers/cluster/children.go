package cluster

// This file has the child processes of a binary: the faults that hit one alone, and the check of their crashes. A child that
// exits with a code is its parent's business.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/native"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// These are kinds of events. Each has the value process.
const (
	kindChildEnded  = "child-ended"
	kindChildKilled = "child-killed"
	kindChildPaused = "child-paused"
)

// children is a part of each life.
type children struct {
	waiting     []sim.Disturbance // faults that have found no child; N counts down with the turns of the next ones
	sparedUntil sim.Time          // no fault ends the server until then; see killsCaller
	lost        lostChild
}

// strikeChild injects kill-child or pause-child.
func (n *node) strikeChild(d sim.Disturbance) {
	if !n.up() {
		return
	}
	all := n.life.process.Children()
	if len(all) == 0 {
		n.life.children.waiting = append(n.life.children.waiting, d)
		return
	}
	n.hitChild(all[len(all)-1-int(d.Value.N-1)%len(all)], d)
	n.setAlarm()
}

// lookAtChildren follows each turn.
func (n *node) lookAtChildren() {
	const mostTurns = 4 // a child that writes a snapshot has only a few
	w, c := n.world, &n.life.children
	if n.isClient() || !n.life.process.HasForked() {
		return
	}
	n.followPorts()
	if !n.hasChildFaults && w.nemesis.Active() {
		n.hasChildFaults = true
		w.queue(w.nemesis.Forked(n.Proc))
	}
	child := n.life.process.Acting()
	if len(c.waiting) == 0 || w.faultsEnded || !slices.Contains(n.life.process.Children(), child) {
		return
	}
	d := &c.waiting[0]
	d.Value.N--
	if d.Value.N%mostTurns == 0 {
		n.hitChild(child, *d)
		c.waiting = c.waiting[1:]
	}
}

func (n *node) hitChild(child *native.Process, d sim.Disturbance) {
	w, name := n.world, nameOfChild(child)
	if d.Key.Purpose() == nemesis.PurposePauseChild {
		length := max(min(time.Duration(d.Value.For), w.nemesis.Window()-time.Duration(w.stage.Kernel.Now())), time.Millisecond)
		w.counts.pausedChildren++
		w.note(n.Proc, kindChildPaused, fmt.Sprintf("has a child that is paused for %s: %s", sentences.Roughly(length), name), "process", child.Name(), "mark", 1)
		n.world.majority.HoldUp(n.Proc, length)
		n.life.trouble.skip(n, length)
		n.interruptCalls(child)
		child.PauseAlone(length)
	} else if w.MayStop(n.Proc) { // the server may end without it
		w.counts.killedChildren++
		n.noteKill(child, "")
		child.KillAlone()
	}
}

func nameOfChild(child *native.Process) string {
	if title := child.Title(); title != "" {
		return child.Name() + " (" + title + ")"
	}
	return child.Name()
}

// noteKill comes before the kill of a child. where is "", or begins with a space.
func (n *node) noteKill(child *native.Process, where string) {
	n.world.note(n.Proc, kindChildKilled, "has a child that is killed"+where+": "+nameOfChild(child), "process", child.Name(), "mark", 1)
	n.loseChild(child)
	n.world.majority.Unsettle(0)
}

// killsCaller implements native.Config.KillsCaller.
func (n *node) killsCaller(child *native.Process, call, path string) bool {
	w := n.world
	if !w.nemesis.Active() || w.nemesis.Excepts(n.Proc, nemesis.PurposeKillCaller) || !w.MayStop(n.Proc) {
		return false
	}
	fault := w.nemesis.ChildCalls(n.Proc, call, path)
	if fault == nil {
		return false
	}
	w.queue(fault) // for the record
	n.noteKill(child, " before "+call+" of "+path)
	n.life.children.sparedUntil = w.stage.Kernel.Now().Add(time.Duration(fault[0].Value.For))
	return true
}

// isSpared reports whether a server must go on with what a killed child has left.
func (n *node) isSpared() bool {
	return n.up() && !n.world.faultsEnded && n.world.stage.Kernel.Now() < n.life.children.sparedUntil
}

// childEnds implements native.Config.ChildEnds.
func (n *node) childEnds(child *native.Process) {
	w := n.world
	if !n.up() || n.Death != stage.Alive {
		return
	}
	defer n.life.output.ForgetChild(child)
	defer n.followChildEnd(child)
	if !child.HasCrashed() {
		if e := w.stage.Events; e != nil {
			e.Add(n.Proc, kindChildEnded, fmt.Sprintf("has a child that ends with %s: %s", howOf(child.Exit()), child.Name()), "process", child.Name(), "mark", -1)
		}
		return
	}
	n.life.trouble.note(n)
	n.life.output.EndLine()
	e := n.ending(child, child.Exit())
	n.life.output.ForgetCrash()
	reason, _, _ := strings.Cut(e.reason, "\n")
	if exemption, excused := n.exemption(e); excused {
		w.stage.Exempt(exemption)
		w.doubt = cmp.Or(w.doubt, n.doubtOfCrash(e))
		n.loseChild(child)
		text := fmt.Sprintf("has a child that crashes, which is excused (%s): %s: %s", exemption, child.Name(), reason)
		w.note(n.Proc, kindChildEnded, text, "process", child.Name(), "mark", 1)
		return
	}
	e.note += n.adviceOnAbort(e)
	e.mark, e.text = "in a child of "+child.Program()+", "+e.mark, "in the child process "+child.Name()+", "+e.text
	e.bareMark = ""
	text := fmt.Sprintf("has a child that crashes: %s: %s", child.Name(), reason)
	w.note(n.Proc, kind.Panicked, text, "reason", e.reason, "stack", e.stack, "process", child.Name(), "mark", 1, fieldCrashed, 1)
	n.findCrash(e)
}

// adviceOnDaemon returns a line for a server that has ended without an error while its children ran, or "".
func (n *node) adviceOnDaemon(exit native.Exit) string {
	if exit != (native.Exit{}) || !n.life.process.LeftChildren() {
		return ""
	}
	return "its children have ended with it, as in a container: keep the server in the foreground, and let a start script end with exec\n"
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
