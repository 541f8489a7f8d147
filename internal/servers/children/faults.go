// Package children injects the faults that hit one child process of a server, and reads the stacks of a server with its
// children. Only a binary can have children. Package exits checks their crashes.
package children

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/report/sentences"
	"raftsim/internal/servers/journal"
	"raftsim/internal/servers/nemesis"
	"raftsim/sim"
)

// These are kinds of events. Each has the value process.
const (
	KindKilled = "child-killed"
	KindPaused = "child-paused"
)

// Config describes a server.
type Config struct {
	Server  sim.ProcID
	Kernel  *sim.Kernel
	Nemesis *nemesis.Nemesis
	Journal *journal.Journal
	Counts  *Counts // of the run
	Host    Host
}

// Counts counts the timed faults that have hit a child.
type Counts struct{ Killed, Paused uint64 }

// Host is the cluster, as one server sees it.
type Host interface {
	// MayStop reports whether a fault may end the server.
	MayStop() bool
	// Queue takes the faults that the nemesis has chosen.
	Queue([]sim.Disturbance)
	// PausesChild and KillsChild come just before these faults.
	PausesChild(child *native.Process, length time.Duration)
	KillsChild(child *native.Process)
}

// Faults injects the faults of one server.
type Faults struct {
	config      Config
	hasForked   bool              // the nemesis has heard so
	waiting     []sim.Disturbance // faults that have found no child; N counts down with the turns of the next ones
	sparedUntil sim.Time          // no fault ends the server until then; see KillsCaller
}

// New returns the faults of a server that has had no process.
func New(c Config) *Faults { return &Faults{config: c} }

// ServerEnds drops the faults that wait for a child of the last process.
func (f *Faults) ServerEnds() { f.waiting, f.sparedUntil = nil, 0 }

// Inject injects kill-child or pause-child. If the server has no child, the fault waits for one, and Inject returns false.
func (f *Faults) Inject(server *native.Process, d sim.Disturbance) bool {
	all := server.Children()
	if len(all) == 0 {
		f.waiting = append(f.waiting, d)
		return false
	}
	f.hit(all[len(all)-1-int(d.Value.N-1)%len(all)], d)
	return true
}

// AfterTurn follows each turn of a server that has forked.
func (f *Faults) AfterTurn(server *native.Process, faultsEnded bool) {
	const mostTurns = 4 // a child that writes a snapshot has only a few
	if c := &f.config; !f.hasForked && c.Nemesis.Active() {
		f.hasForked = true
		c.Host.Queue(c.Nemesis.Forked(c.Server))
	}
	child := server.Acting()
	if len(f.waiting) == 0 || faultsEnded || !slices.Contains(server.Children(), child) {
		return
	}
	d := &f.waiting[0]
	d.Value.N--
	if d.Value.N%mostTurns == 0 {
		f.hit(child, *d)
		f.waiting = f.waiting[1:]
	}
}

func (f *Faults) hit(child *native.Process, d sim.Disturbance) {
	c := &f.config
	if d.Key.Purpose() == nemesis.PurposePauseChild {
		length := max(min(time.Duration(d.Value.For), c.Nemesis.Window()-time.Duration(c.Kernel.Now())), time.Millisecond)
		c.Counts.Paused++
		text := fmt.Sprintf("has a child that is paused for %s: %s", sentences.Roughly(length), nameOf(child))
		c.Journal.Note(c.Server, KindPaused, text, "process", child.Name(), "mark", 1)
		c.Host.PausesChild(child, length)
		child.PauseAlone(length)
	} else if c.Host.MayStop() { // the server may end without it
		c.Counts.Killed++
		f.noteKill(child, "")
		child.KillAlone()
	}
}

func nameOf(child *native.Process) string {
	if title := child.Title(); title != "" {
		return child.Name() + " (" + title + ")"
	}
	return child.Name()
}

// noteKill comes before the kill of a child. where is "", or begins with a space.
func (f *Faults) noteKill(child *native.Process, where string) {
	c := &f.config
	c.Journal.Note(c.Server, KindKilled, "has a child that is killed"+where+": "+nameOf(child), "process", child.Name(), "mark", 1)
	c.Host.KillsChild(child)
}

// KillsCaller implements native.Config.KillsCaller.
func (f *Faults) KillsCaller(child *native.Process, call, path string) bool {
	c := &f.config
	if !c.Nemesis.Active() || c.Nemesis.Excepts(c.Server, nemesis.PurposeKillCaller) || !c.Host.MayStop() {
		return false
	}
	fault := c.Nemesis.ChildCalls(c.Server, call, path)
	if fault == nil {
		return false
	}
	c.Host.Queue(fault) // for the record
	f.noteKill(child, " before "+call+" of "+path)
	f.sparedUntil = c.Kernel.Now().Add(time.Duration(fault[0].Value.For))
	return true
}

// SparesServer reports whether the server must go on with what a killed child has left.
func (f *Faults) SparesServer() bool { return f.config.Kernel.Now() < f.sparedUntil }
