package hosted

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// These methods implement sim.World and faults.World, together with stage.Links and faults.Basic.

// Disturb implements sim.World.
func (w *World) Disturb(d sim.Disturbance) {
	if w.config.Narrator != nil {
		w.tellOf("!", "%s", w.stage.Vocabulary.Line(d))
	}
	w.stage.Engine.Disturb(d)
}

func (w *World) node(id sim.ProcID) *node { return w.nodes[id-1] }

// Up implements faults.World.
func (w *World) Up(id sim.ProcID) bool { return w.node(id).up() }

// Leader implements faults.World: the newest leader that the program has reported, if it runs.
func (w *World) Leader() sim.ProcID {
	if id := w.judge.leaders[w.judge.newest]; id != 0 && w.Up(id) {
		return id
	}
	return 0
}

// Crash implements faults.World.
func (w *World) Crash(id sim.ProcID, down time.Duration) { w.node(id).kill(stage.Crashed, down) }

// PowerLoss implements faults.World.
func (w *World) PowerLoss(id sim.ProcID, down time.Duration) { w.node(id).kill(stage.PowerLost, down) }

// Pause implements faults.World.
func (w *World) Pause(id sim.ProcID) {
	n := w.node(id)
	if !n.Paused() {
		n.pausedAt = w.stage.Kernel.Now()
	}
	n.Pause()
}

// Resume implements faults.World.
func (w *World) Resume(id sim.ProcID) {
	if n := w.node(id); n.Machine.Resume() {
		n.refusal.extend(n.pausedAt, w.stage.Kernel.Now())
		n.run()
	}
}

// StallDisk implements faults.World.
func (w *World) StallDisk(id sim.ProcID, d time.Duration) {
	w.node(id).Disk.Stall(w.stage.Kernel.Now().Add(d))
}

// FailReads implements faults.World.
func (w *World) FailReads(id sim.ProcID, what faults.ReadErrors, length time.Duration) bool {
	return stage.FailReads(w.node(id).Disk, what, w.stage.Kernel.Now().Add(length))
}

// Suspend stops a machine together with its clock.
func (w *World) Suspend(id sim.ProcID) {
	w.node(id).clock.stop(w.stage.Kernel.Now())
	w.Pause(id)
}

// Wake takes back one Suspend.
func (w *World) Wake(id sim.ProcID) {
	w.node(id).clock.start(w.stage.Kernel.Now())
	w.Resume(id)
}

// rules are the demands after the faults.
type rules struct{ world *World }

// After the faults, the referee looks every second whether all demands are met, and then ends the run.
// Clients must set a value within the time Liveness. Everything else may take patience times as long,
// because programs wait between attempts to reach each other.
const (
	lookEvery = time.Second
	patience  = 2
)

// EndFaults implements stage.Rules.
func (r rules) EndFaults() {
	w := r.world
	w.stage.EndFaults()
	for _, n := range w.nodes {
		n.Disk.Full(0, 0)
		if !n.up() && !n.GivenUp() {
			n.ScheduleRestart(0)
		}
	}
	w.silentInFaults = w.counts.Operations.Completed == 0
	w.hang()
	w.Reconfigure(faults.SideOf(w.stage.Servers...), 0, false)
	var looks []time.Duration
	for after := lookEvery; after < patience*w.config.Liveness; after += lookEvery {
		looks = append(looks, after)
	}
	w.stage.BeginQuietEnd(append(looks, patience*w.config.Liveness)...)
}

// hang makes the disk of the leader hang for the rest of the run, if the case says so. The other
// voters must be a majority. That is not known during a change of the membership.
func (w *World) hang() {
	if leader := w.Leader(); w.hangs && leader != 0 && !w.operator.waits() && w.operator.voters.Len() > 2 {
		w.hung = leader
		w.tellOf("!", "the disk of n%d hangs from now on", leader)
		if e := w.stage.Events; e != nil {
			e.Add(leader, kindDiskHangs, "has a disk that hangs from now on", "mark", 1)
		}
		w.StallDisk(leader, 2*patience*w.config.Liveness)
	}
}

// Deadline implements stage.Rules.
func (r rules) Deadline(number int) {
	w := r.world
	after := min(time.Duration(number)*lookEvery, patience*w.config.Liveness)
	rule, server, text := r.missing()
	if rule == "" {
		w.stage.End()
		return
	}
	if after < patience*w.config.Liveness && (w.waiting() == nil || after < w.config.Liveness) {
		return
	}
	text = fmt.Sprintf("%s %v %s", text, after, w.stage.AfterFaults())
	if w.stoppedByHungDisk() {
		rule, server, text = "hung-disk-stops-cluster", uint64(w.hung), fmt.Sprintf("the leader n%d waits for its disk, which hangs, and %s", w.hung, text)
	} else if w.hung != 0 {
		text += fmt.Sprintf(", while the disk of n%d hangs", w.hung)
	}
	var against checker.Evidence
	if c := cmp.Or(w.waiting(), w.reading()); c != nil {
		text, against = text+". "+c.failed.String(), c.evidence()
	} else if w.operator.waits() && server == 0 {
		against.Kind = kindAsked
	} else if rule == "no-convergence" {
		against.Kind, against.Node = kindApplied, server // the last entry that it has applied
	}
	w.noteStandstill()
	w.find(checker.Liveness, rule, server, text, against)
	w.stage.End()
}

// stoppedByHungDisk reports whether the server with the hung disk still leads and waits for a sync, and
// all clients wait with it. Any other standstill keeps its own rule.
func (w *World) stoppedByHungDisk() bool {
	return w.hung != 0 && w.Leader() == w.hung && w.node(w.hung).process.syncs > 0 &&
		w.waiting() != nil && !slices.ContainsFunc(w.clients, (*client).done)
}

// waiting returns a client that has set no value since the faults ended, or nil.
func (w *World) waiting() *client {
	for _, c := range w.clients {
		if !c.wrote {
			return c
		}
	}
	return nil
}

// reading returns a client that has not read all keys since the faults ended, or nil.
func (w *World) reading() *client {
	for _, c := range w.clients {
		if !c.done() {
			return c
		}
	}
	return nil
}

// missing returns the first demand that is not met: its rule, the server, and a text about it.
func (r rules) missing() (rule string, server uint64, text string) {
	w := r.world
	if c := w.waiting(); c != nil {
		return "no-progress", 0, fmt.Sprintf("c%d has set no value", c.id)
	}
	if c := w.reading(); c != nil {
		return "no-final-reads", 0, fmt.Sprintf("c%d has no answer to a get", c.id)
	}
	for _, n := range w.nodes {
		if !n.up() && !n.GivenUp() && n.Proc != w.hung {
			return "server-missing", uint64(n.Proc), fmt.Sprintf("n%d does not run", n.Proc)
		}
	}
	if w.operator.waits() {
		return "membership-not-reached", 0, "the cluster does not have the membership that the operator has asked for"
	}
	goal := w.judge.setGoal()
	for _, n := range w.nodes {
		if n.applied < goal && !n.GivenUp() && n.Proc != w.hung {
			return "no-convergence", uint64(n.Proc), fmt.Sprintf("n%d has not applied entry %d or a later one", n.Proc, goal)
		}
	}
	return "", 0, ""
}
