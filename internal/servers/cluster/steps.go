package cluster

// Steps set a cluster up. Each attempt is one process on a machine that no fault cuts off: a command, or the client of package
// requests with one request. They run one at a time, and each is repeated until it succeeds. firstdisk.go has the steps before a first start.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/output"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// kindStep is the event of a server for which an attempt has ended. Values: line (of the step), error.
const kindStep = "step"

// steps is how far the steps of a run are.
type steps struct {
	machine   *node // nil if the file has no steps
	attempt   *attempt
	scheduled bool // the next attempt is
	once      map[*clusterfile.Step]bool
	captured  map[clusterfile.Capture]string // it is replaced, and never changed
}

// stepsOfServer is how far one server is.
type stepsOfServer struct {
	done        map[*clusterfile.Step]bool // in this life; those after a first start, on this disk
	due         sim.Time
	failures    int
	lastError   string
	lacked      string            // the first error of a capture; later attempts may only hear that the step is done
	interrupted *clusterfile.Step // a fault may have taken away the answer to it
	doubt       doubt             // of the last attempt
	inFaults    bool              // that one has overlapped the time of the faults
}

type attempt struct {
	step   *clusterfile.Step
	server *node
	life   uint64 // of the server
	early  bool   // it has begun before the faults ended
	output output.Printed
}

// doubt says how sure it is that a failed attempt has had no effect.
type doubt uint8

const (
	noDoubt    doubt = iota
	unclear          // it has an answer that no rule covers
	unanswered       // it has none
)

func (w *world) addStepMachine() {
	if len(w.file.Steps) == 0 {
		return
	}
	w.addNode(clusterfile.StepMachine)
	w.stage.Clients = w.stage.Clients[:w.config.Plan.Clients] // so that no fault cuts it off
	w.steps = steps{machine: w.nodes[len(w.nodes)-1], once: map[*clusterfile.Step]bool{}}
	w.steps.machine.begun = true
}

// owes reports whether a step has yet to succeed for a server that runs.
func (n *node) owes(s *clusterfile.Step) bool {
	w := n.world
	switch s.When {
	case clusterfile.BeforeFirstStart:
		return false
	case clusterfile.Once:
		return !w.steps.once[s] && w.file.FirstFor(s, w.config.Servers) == n.Proc
	}
	return s.RunsFor(n.Proc, n.role) && !n.steps.done[s]
}

// nextStep returns the first step that a server owes, or nil. It returns false while that must wait: for an earlier step for the
// cluster, or for a value of another server. A step for the cluster also waits for the earlier steps of all servers that have begun.
func (n *node) nextStep() (next *clusterfile.Step, mayRun bool) {
	w := n.world
	for i, s := range w.file.Steps {
		if !n.owes(s) {
			continue
		}
		holdsUp := func(earlier *clusterfile.Step) bool {
			return w.isOpen(earlier) || s.When == clusterfile.Once && w.isOwed(earlier)
		}
		return s, !slices.ContainsFunc(w.file.Steps[:i], holdsUp) && n.place().Lacks(s.Texts()) == nil
	}
	return nil, false
}

// isOpen reports whether a step for the cluster has yet to succeed.
func (w *world) isOpen(s *clusterfile.Step) bool {
	return s.When == clusterfile.Once && !w.steps.once[s] && w.file.FirstFor(s, w.config.Servers) != 0
}

func (w *world) isOwed(s *clusterfile.Step) bool {
	return slices.ContainsFunc(w.servers(), func(n *node) bool { return n.begun && n.owes(s) })
}

func (w *world) isSetUp() bool { return !slices.ContainsFunc(w.file.Steps, w.isOpen) }

// owesOwnStep reports whether a server is not ready for lack of a step. Those for the cluster may need the servers that wait for it.
func (n *node) owesOwnStep() bool {
	return !n.isClient() && slices.ContainsFunc(n.world.file.Steps, func(s *clusterfile.Step) bool { return s.When != clusterfile.Once && n.owes(s) })
}

func (n *node) waitsOnlyForStep() bool { return n.owesOwnStep() && n.takesSteps() }

// takesSteps reports whether a server runs, and listens at the port of the key ready.
func (n *node) takesSteps() bool {
	return n.up() && !n.life.stopping && (n.role.ReadyPort == 0 || n.sockets.Listens(n.role.ReadyPort))
}

// beginSteps is for each start of a server.
func (n *node) beginSteps() {
	maps.DeleteFunc(n.steps.done, func(s *clusterfile.Step, _ bool) bool { return s.When == clusterfile.AfterStart })
	n.steps.due, n.steps.failures = 0, 0
	if s := n.steps.interrupted; s != nil && s.When == clusterfile.AfterStart { // its effect has ended with the process
		n.steps.interrupted = nil
	}
	if s, _ := n.nextStep(); s != nil && s.When == clusterfile.AfterStart {
		n.steps.doubt = noDoubt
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

// planStep is called after each turn of a process. It schedules the next attempt, and ends one whose server has gone.
func (w *world) planStep() {
	s := &w.steps
	if a := s.attempt; a != nil && (!a.server.up() || a.server.lives != a.life) {
		w.cutAttempt("its server has ended")
	}
	if s.machine == nil || s.attempt != nil || s.scheduled || w.closing {
		return
	}
	if n := w.nextForStep(); n != nil {
		s.scheduled = true
		s.machine.ScheduleRestart(time.Duration(max(0, n.steps.due-w.stage.Kernel.Now())))
	}
}

// startAttempt takes the place of node.start.
func (w *world) startAttempt() {
	m, server, k := w.steps.machine, w.nextForStep(), &w.stage.Kernel
	if w.steps.scheduled = false; server == nil {
		return
	}
	step, _ := server.nextStep()
	a := &attempt{step: step, server: server, life: server.lives, early: !w.faultsEnded}
	m.lives++
	m.sockets.PowerOn()
	l := &life{began: k.Now(), ready: true}
	c := m.processConfig(l)
	if step.Client == nil { // a command may run the code of the servers
		c.Written = w.written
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
	m.life, w.steps.attempt = l, a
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
	output := a.output.String()
	switch {
	case exit.Err != nil:
		w.fail(a.server.Proc, fmt.Errorf("%s: %w", w.nameOf(a.step), exit.Err))
	case exit.Code == requests.StepOwnError && a.step.Client != nil:
		w.fail(a.server.Proc, fmt.Errorf("raftsim's client cannot do %s: %s", w.nameOf(a.step), output))
	case exit != native.Exit{} && a.step.Client != nil:
		w.endAttempt(errors.New(output), map[int]doubt{requests.StepUnclear: unclear, requests.StepUnanswered: unanswered}[exit.Code])
	case !a.step.Accepts(exit, output):
		w.endAttempt(errors.New(failureOfCommand(exit, output)), unclear)
	default:
		err := w.capture(a.step, a.server.Proc, &a.output)
		if own := &a.server.steps; err != nil && own.lacked == "" {
			own.lacked = err.Error()
		}
		w.endAttempt(err, noDoubt)
	}
}

func failureOfCommand(exit native.Exit, output string) string {
	const lastLetters = 200
	signal, output := logs.ReportedSignal(output)
	how, letters := cmp.Or(signal, exits.How(exit)), []rune(output)
	return fmt.Sprintf("%s after: %s", how, string(letters[max(0, len(letters)-lastLetters):]))
}

// cutAttempt ends a process that has not come to its end.
func (w *world) cutAttempt(why string) { w.endAttempt(errors.New(why), unanswered) }

func (w *world) endAttempt(err error, d doubt) {
	a, now := w.steps.attempt, w.stage.Kernel.Now()
	n, own := a.server, &a.server.steps
	w.steps.attempt = nil
	w.steps.machine.kill(stage.Removed, 0)
	step := w.nameOf(a.step)
	if a.step.Client == nil {
		step += fmt.Sprintf(" (its command ran on %s, without the disk of %s)", stage.NameOf(w.steps.machine.Proc), stage.NameOf(n.Proc))
	}
	if err != nil {
		const mostDoublings = 3
		own.due = now.Add(w.file.Timeout >> (mostDoublings - min(own.failures, mostDoublings)))
		// An unclear answer may have been a success only if a later one differs.
		mayHaveWorked := d == unanswered && w.faultsSoFar() > 0 || own.doubt == unclear && own.inFaults && !sameWords(own.lastError, err.Error())
		if mayHaveWorked && (a.step.When != clusterfile.AfterStart || n.up()) {
			own.interrupted = a.step
		}
		own.failures++
		own.lastError, own.doubt, own.inFaults = err.Error(), d, a.early && w.faultsSoFar() > 0
		w.note(n.Proc, kindStep, fmt.Sprintf("has not finished %s: %.300v", step, err), "line", a.step.Line, "error", err.Error(), "mark", -1)
		return
	}
	n.noteSetup(a.step)
	w.note(n.Proc, kindStep, "has finished "+step, "line", a.step.Line)
	if own.done == nil {
		own.done = map[*clusterfile.Step]bool{}
	}
	own.done[a.step], w.steps.once[a.step] = a.life == n.lives, true
	if own.interrupted == a.step { // or else a later step may still have lost its answer
		own.interrupted = nil
	}
	*own = stepsOfServer{done: own.done, due: now, interrupted: own.interrupted}
	if n.up() {
		n.checkReady()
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

func (w *world) nameOf(s *clusterfile.Step) string {
	return fmt.Sprintf("the step in line %d of %s", s.Line, w.file.Name())
}

// capture keeps the values of a step, or returns which one its output lacks.
func (w *world) capture(s *clusterfile.Step, server sim.ProcID, printed *output.Printed) error {
	all := map[clusterfile.Capture]string{}
	maps.Copy(all, w.steps.captured)
	if s.When == clusterfile.Once {
		server = 0
	}
	for _, c := range s.Capture {
		value, found := printed.Field(c.Value)
		if !found {
			return fmt.Errorf("the key capture needs a value in the field %s, but the answer is %s", c.Value, printed)
		}
		all[clusterfile.Capture{Server: server, Name: c.Key}] = value
	}
	w.steps.captured = all
	return nil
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
		step, mayRun := n.nextStep()
		if !mayRun || !n.up() || n.excused() || n.steps.lastError == "" && step.When != clusterfile.Once {
			continue
		}
		text := fmt.Sprintf("%s has not finished %s %s. The last attempt ended with %.300q", stage.NameOf(n.Proc), w.nameOf(step), when,
			cmp.Or(n.steps.lastError, "nothing, because the server "+n.lack()))
		if first := n.steps.lacked; first != "" && first != n.steps.lastError {
			text += fmt.Sprintf(", and an earlier one with %.300q", first)
		}
		if n.steps.interrupted == step && n.steps.doubt != unanswered {
			w.cutOff = text + ". A fault may have taken away an earlier answer. If this one means that the step is done, list it under ok"
		} else {
			w.find(checker.Liveness, "server-not-ready", n.Proc, text, checker.Evidence{Kind: kind.Started, Node: uint64(n.Proc)})
		}
		return true
	}
	for _, n := range w.nodes {
		if err := n.lacksCapture(); err != nil && !n.begun && w.isSetUp() && !slices.ContainsFunc(w.servers(), (*node).isLate) {
			w.fail(n.Proc, fmt.Errorf("it cannot start, because the step that captures this value has not run for it: %w", err))
			return true
		}
	}
	return false
}
