package cluster

// This file gives the clients their workload, and implements workload.Cluster.

import (
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// newWorkload also adds the machine of the inspector. c is the case as it was given, whose window has not grown.
func (w *world) newWorkload(v *sim.Vocabulary, c contract.Config) *workload.Workload {
	f := w.file
	load := workload.Config{
		Run: &w.stage, Journal: w.journal, Cluster: w, Nemesis: w.nemesis, Mask: w.system.mask,
		File: f.Name(), Seed: c.Seed, Window: c.Window, Servers: nemesis.ServerIDs(c.Servers), Keys: c.Plan.Keys, Pace: c.Pace,
		Timeout: c.OperationTimeout, Budget: c.Budget, Recovery: w.recovery(), Settling: f.Timeout, Control: w.switches.Control,
		Diversion: w.diversion, Inspection: w.addInspector(), Bulk: w.bulkConfig(),
	}
	for _, n := range w.nodes[c.Servers:][:c.Plan.Clients] {
		load.Clients = append(load.Clients, workload.Client{Asks: w.asked(n.Proc), IsOperator: n.role == f.Operator})
	}
	for _, r := range f.Roles {
		load.Assertions = append(load.Assertions, w.built.Of(r)[0].Assertions...)
	}
	if f.Progress > 0 {
		load.Progress = &workload.Progress{Within: f.Progress + w.timeForLargeData(), Majority: w.majority.look}
	}
	if w.diversion == nil {
		load.Repeat = w.repeater(v, c)
	}
	_, load.OnlyForms = c.Subjects.(formingProbe)
	if mark, ok := c.Subjects.(trialMark); ok {
		load.Trial = mark.trial
	}
	if listener, ok := c.Subjects.(triggerListener); ok {
		load.Triggered = listener.Triggered
	}
	w.nemesis.ShapeLoad(&load)
	return workload.New(f.Plan, load)
}

func (w *world) Status() workload.Status {
	return workload.Status{FormedAt: w.window.formedAt, FaultsWait: w.window.waits, HasWrongClock: w.hasWrongClock}
}

func (w *world) Machine(id sim.ProcID) workload.Machine {
	n := w.node(id)
	return workload.Machine{IsUp: n.up(), IsSynced: !n.Disk.HasUnsyncedBytes(), Sends: n.sends}
}

func (w *world) Excuses(server sim.ProcID) bool { return w.node(server).excused() }

func (w *world) Began(client sim.ProcID, o *history.Operation) {
	w.noteRequest(client, o)
	if n := w.node(o.Asked); n.mayRun() && n.life.ready {
		w.queue(w.nemesis.Requested(o.Asked, o.Name))
	}
}

func (w *world) Reached(who sim.ProcID, milestone string) {
	w.workload.Cue(who, false)
	w.queue(w.nemesis.Milestone(who, milestone))
}
