package cluster

// Each attempt of a step is one process on a machine that no fault cuts off: a command, or the client of package requests with one
// request.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/output"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// kindStep is the event of a server for which an attempt has ended. Values: line (of the step), error.
const kindStep = "step"

// stepAttempt is one process that tries a step for a server.
type stepAttempt struct {
	step   *clusterfile.Step
	server *node
	life   uint64 // of the server
	early  bool   // it has begun before the faults ended
	output output.Printed
}

// stepDoubt says how sure it is that a failed attempt has had no effect.
type stepDoubt uint8

const (
	noDoubt    stepDoubt = iota
	unclear              // it has an answer that no rule covers
	unanswered           // it has none
)

func (w *world) addStepMachine() {
	if len(w.file.Steps) == 0 {
		return
	}
	w.steps.once = map[*clusterfile.Step]bool{}
	w.steps.machine = w.addNode(clusterfile.StepMachine)
	w.steps.machine.begun = true
	w.stage.Clients = w.stage.Clients[:w.config.Plan.Clients] // so that no fault cuts it off
}

// planStep is called after each turn of a process. It schedules the next attempt, and ends one whose server has gone.
func (w *world) planStep() {
	s := &w.steps
	if a := s.attempt; a != nil && (!a.server.up() || a.server.lives != a.life) {
		w.cutAttempt("its server has ended")
	}
	if s.machine == nil || w.closing || s.attempt != nil || s.planned {
		return
	}
	if server := w.nextForStep(); server != nil {
		s.planned = true
		s.machine.ScheduleRestart(max(0, server.steps.due.Sub(w.Now())))
	}
}

// nextForStep returns the server that has waited longest for a step, or nil.
func (w *world) nextForStep() (first *node) {
	for _, n := range w.servers() {
		if !n.takesSteps() {
			continue
		}
		if _, mayRun := n.nextStep(); mayRun && (first == nil || n.steps.due < first.steps.due) {
			first = n
		}
	}
	return first
}

// startAttempt takes the place of node.start.
func (w *world) startAttempt() {
	w.steps.planned = false
	server := w.nextForStep()
	if server == nil {
		return
	}
	step, _ := server.nextStep()
	a := &stepAttempt{step: step, server: server, life: server.lives, early: !w.faultsEnded}
	w.steps.attempt = a
	m, k := w.steps.machine, &w.stage.Kernel
	m.lives++
	m.sockets.PowerOn()
	l := &life{began: k.Now(), ready: true}
	c := m.processConfig(l)
	if step.Client == nil { // a command may run the code of the servers
		c.Written = w.writers.Written
	}
	c.Output, c.ErrorOutput = func(b []byte) { _, _ = a.output.Write(b) }, a.output.AddError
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
	a := w.steps.attempt
	printed := a.output.String()
	switch {
	case exit.Err != nil:
		w.fail(a.server.Proc, fmt.Errorf("%s: %w", w.nameOfStep(a.step), exit.Err))
	case exit.Code == requests.StepOwnError && a.step.Client != nil:
		w.fail(a.server.Proc, fmt.Errorf("raftsim's client cannot do %s: %s", w.nameOfStep(a.step), printed))
	case exit != native.Exit{} && a.step.Client != nil:
		w.endAttempt(errors.New(w.system.mask.Text(printed)), map[int]stepDoubt{requests.StepUnclear: unclear, requests.StepUnanswered: unanswered}[exit.Code])
	case !a.step.Accepts(exit, printed):
		w.endAttempt(errors.New(exits.FailureOfCommand(exit, w.system.mask.Text(printed))), unclear)
	default:
		lack := w.system.mask.Error(w.steps.capture(a.step, a.server.Proc, &a.output))
		if own := &a.server.steps; lack != nil && own.lacked == "" {
			own.lacked = lack.Error()
		}
		w.endAttempt(lack, noDoubt)
	}
}

// cutAttempt ends a process that has not come to its end.
func (w *world) cutAttempt(why string) { w.endAttempt(errors.New(why), unanswered) }

func (w *world) endAttempt(err error, d stepDoubt) {
	a := w.steps.attempt
	w.steps.attempt = nil
	w.steps.machine.kill(stage.Removed, 0)
	name := w.nameOfStep(a.step)
	if a.step.Client == nil {
		name += fmt.Sprintf(" (its command ran on %s, without the disk of %s)", stage.NameOf(clusterfile.StepMachine), stage.NameOf(a.server.Proc))
	}
	if err != nil {
		w.attemptFailed(a, err, d)
		w.note(a.server.Proc, kindStep, fmt.Sprintf("has not finished %s: %.300v", name, err), "line", a.step.Line, "error", err.Error(), "mark", -1)
		return
	}
	a.server.noteSetup(a.step)
	w.note(a.server.Proc, kindStep, "has finished "+name, "line", a.step.Line)
	w.attemptSucceeded(a)
}

func (w *world) attemptFailed(a *stepAttempt, err error, d stepDoubt) {
	const mostDoublings = 3
	own, hadFaults := &a.server.steps, w.FaultsSoFar() > 0
	own.due = w.Now().Add(w.file.Timeout >> (mostDoublings - min(own.failures, mostDoublings)))
	// An unclear answer may have been a success only if a later one differs.
	mayHaveWorked := d == unanswered && hadFaults || own.doubt == unclear && own.inFaults && !sameWords(own.lastError, err.Error())
	if mayHaveWorked && (a.step.When != clusterfile.AfterStart || a.server.up()) {
		own.interrupted = a.step
	}
	own.failures++
	own.lastError, own.doubt, own.inFaults = err.Error(), d, a.early && hadFaults
}

// attemptSucceeded also starts what has waited for the step.
func (w *world) attemptSucceeded(a *stepAttempt) {
	own := &a.server.steps
	if own.done == nil {
		own.done = map[*clusterfile.Step]bool{}
	}
	own.done[a.step], w.steps.once[a.step] = a.life == a.server.lives, true
	if own.interrupted == a.step { // or else a later step may still have lost its answer
		own.interrupted = nil
	}
	*own = stepProgress{done: own.done, due: w.Now(), interrupted: own.interrupted}
	if a.server.up() {
		a.server.checkReady()
	}
	w.startWaiting()
	if w.switches.Early && !w.window.waits && w.isSetUp() {
		w.beginFaults()
	}
}

// sameWords reports whether two texts differ only in their numbers, such as the time.
func sameWords(a, b string) bool {
	return slices.Equal(strings.FieldsFunc(a, unicode.IsDigit), strings.FieldsFunc(b, unicode.IsDigit))
}
