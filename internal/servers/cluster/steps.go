package cluster

// This file runs the attempts of package steps on a machine of their own.

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

func (w *world) addStepMachine() {
	if len(w.file.Steps) == 0 {
		return
	}
	w.stepMachine = w.addNode(clusterfile.StepMachine)
	w.stepMachine.begun = true
	w.stage.Clients = w.stage.Clients[:w.config.Plan.Clients] // so that no fault cuts it off
}

func (n *node) waitsOnlyForStep() bool { return n.world.steps.OwesOwn(n.Proc) && n.takesSteps() }

// takesSteps reports whether a server runs, and listens at the port of the key ready.
func (n *node) takesSteps() bool {
	return n.up() && !n.life.stopping && (n.role.ReadyPort == 0 || n.sockets.Listens(n.role.ReadyPort))
}

// planStep is called after each turn of a process. It schedules the next attempt, and ends one whose server has gone.
func (w *world) planStep() {
	w.steps.CutIfOrphaned()
	if w.closing {
		return
	}
	if after, isDue := w.steps.Plan(); isDue {
		w.stepMachine.ScheduleRestart(after)
	}
}

// startAttempt takes the place of node.start.
func (w *world) startAttempt() {
	a := w.steps.Begin()
	if a == nil {
		return
	}
	m, server, step, k := w.stepMachine, w.node(a.Server), a.Step, &w.stage.Kernel
	m.lives++
	m.sockets.PowerOn()
	l := &life{began: k.Now(), ready: true}
	c := m.processConfig(l)
	if step.Client == nil { // a command may run the code of the servers
		c.Written = w.writers.Written
	}
	c.Output, c.ErrorOutput = func(b []byte) { _, _ = a.Output.Write(b) }, a.Output.AddError
	if step.Client != nil {
		m.installStep(step, server)
	} else {
		m.put(server.ownFiles())
		c.Args, c.Env = append([]string{"/usr/bin/" + server.role.Name}, server.expandAll(step.Args)...), append(server.envOfStep(step), c.Env...)
	}
	var err error
	if l.process, err = w.worker.Start(server.binaryOf(step), c); err != nil {
		w.fail(m.Proc, err)
		return
	}
	m.life = l
	k.ScheduleTimer(sim.Event{At: k.Now().Add(step.Timeout + w.file.Timeout/10), To: m.Proc, Kind: eventGraceOver, Payload: uint32(m.lives)})
}

func (n *node) envOfStep(s *clusterfile.Step) (env []string) {
	for _, variable := range slices.Concat(s.Env, n.role.Env) { // of two with one name, Go takes the first
		if text, err := n.place().Expand(variable.Value); err == nil { // the step may be the one that captures a value of the server
			env = append(env, variable.Key+"="+text)
		}
	}
	return env
}

// stepExited takes the place of node.exited.
func (w *world) stepExited(exit native.Exit) {
	if server, err := w.steps.Exited(exit); err != nil {
		w.fail(server, err)
	}
}

// lacksCapture returns the first value that a process needs for its start, and that no step has captured so far.
func (n *node) lacksCapture() error {
	if len(n.world.file.Steps) == 0 {
		return nil
	}
	return n.place().Lacks(n.role.TextsOfStart())
}

// judgeSteps is for the last deadline. It reports whether a step is why the cluster does not serve.
func (w *world) judgeSteps(when string) bool {
	for _, n := range w.servers() {
		step, mayRun := w.steps.Next(n.Proc)
		if !mayRun || !n.up() || n.excused() || !w.steps.HasFailed(n.Proc) && step.When != clusterfile.Once {
			continue
		}
		if text, isToBlame := w.steps.Overdue(n.Proc, when, n.lack()); !isToBlame {
			w.cutOff = text
		} else {
			w.find(checker.Liveness, "server-not-ready", n.Proc, text, checker.Evidence{Kind: kind.Started, Node: uint64(n.Proc)})
		}
		return true
	}
	for _, n := range w.nodes {
		if err := n.lacksCapture(); err != nil && !n.begun && w.steps.IsSetUp() && !slices.ContainsFunc(w.servers(), (*node).isLate) {
			w.fail(n.Proc, fmt.Errorf("it cannot start, because the step that captures this value has not run for it: %w", err))
			return true
		}
	}
	return false
}

// The methods below implement steps.Cluster.

func (v view) Starts(id sim.ProcID) uint64                    { return v.node(id).lives }
func (v view) HasBegun(id sim.ProcID) bool                    { return v.node(id).begun }
func (v view) TakesSteps(id sim.ProcID) bool                  { return v.node(id).takesSteps() }
func (v view) Place(id sim.ProcID) clusterfile.Place          { return v.node(id).place() }
func (v view) KillAttempt()                                   { v.stepMachine.kill(stage.Removed, 0) }
func (v view) NoteStep(id sim.ProcID, step *clusterfile.Step) { v.node(id).noteSetup(step) }

func (v view) StepSucceeded(id sim.ProcID) {
	if n := v.node(id); n.up() {
		n.checkReady()
	}
	v.startWaiting()
	if v.switches.Early && !v.window.waits && v.steps.IsSetUp() {
		v.beginFaults()
	}
}
