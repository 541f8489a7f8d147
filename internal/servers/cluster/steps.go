package cluster

// Steps set a cluster up. This file says which ones a server owes, and keeps the values that they capture. They run one at a time,
// and each is repeated until it succeeds (stepattempts.go). firstdisk.go has the steps before a first start.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

// stepSchedule says how far the steps of a run are.
type stepSchedule struct {
	machine  *node // of the attempts; nil if the file has no steps
	attempt  *stepAttempt
	planned  bool // the next attempt is
	once     map[*clusterfile.Step]bool
	captured map[clusterfile.Capture]string // it is replaced, and never changed
}

// stepProgress is how far one server is.
type stepProgress struct {
	done        map[*clusterfile.Step]bool // in this life; those after a first start, on this disk
	due         sim.Time
	failures    int
	lastError   string
	lacked      string            // the first error of a capture; later attempts may only hear that the step is done
	interrupted *clusterfile.Step // a fault may have taken away the answer to it
	doubt       stepDoubt         // of the last attempt
	inFaults    bool              // that one has overlapped the time of the faults
}

// renewSteps takes each start of a server.
func (n *node) renewSteps() {
	own := &n.steps
	maps.DeleteFunc(own.done, func(step *clusterfile.Step, _ bool) bool { return step.When == clusterfile.AfterStart })
	own.due, own.failures = 0, 0
	if step := own.interrupted; step != nil && step.When == clusterfile.AfterStart { // its effect has ended with the process
		own.interrupted = nil
	}
	if step, _ := n.nextStep(); step != nil && step.When == clusterfile.AfterStart {
		own.doubt = noDoubt
	}
}

// nextStep returns the first step that a server owes, or nil. It returns false while that must wait: for an earlier step for the
// cluster, or for a value of another server. A step for the cluster also waits for the earlier steps of all servers that have begun.
func (n *node) nextStep() (next *clusterfile.Step, mayRun bool) {
	w := n.world
	for i, step := range w.file.Steps {
		if !n.owes(step) {
			continue
		}
		holdsUp := func(earlier *clusterfile.Step) bool {
			return w.isOpen(earlier) || step.When == clusterfile.Once && w.isOwed(earlier)
		}
		return step, !slices.ContainsFunc(w.file.Steps[:i], holdsUp) && n.place().Lacks(step.Texts()) == nil
	}
	return nil, false
}

// owes reports whether a step has yet to succeed for a server that runs.
func (n *node) owes(step *clusterfile.Step) bool {
	w := n.world
	switch step.When {
	case clusterfile.BeforeFirstStart:
		return false
	case clusterfile.Once:
		return !w.steps.once[step] && w.file.FirstFor(step, w.config.Servers) == n.Proc
	}
	return step.RunsFor(n.Proc, n.role) && !n.steps.done[step]
}

// isOpen reports whether a step for the cluster has yet to succeed.
func (w *world) isOpen(step *clusterfile.Step) bool {
	return step.When == clusterfile.Once && !w.steps.once[step] && w.file.FirstFor(step, w.config.Servers) != 0
}

func (w *world) isOwed(step *clusterfile.Step) bool {
	return slices.ContainsFunc(w.servers(), func(n *node) bool { return n.begun && n.owes(step) })
}

// isSetUp reports whether all steps for the cluster have succeeded.
func (w *world) isSetUp() bool { return !slices.ContainsFunc(w.file.Steps, w.isOpen) }

// owesOwnStep reports whether a machine is a server that is not ready for lack of a step. Those for the cluster may need the servers
// that wait for it.
func (n *node) owesOwnStep() bool {
	isOwn := func(step *clusterfile.Step) bool { return step.When != clusterfile.Once && n.owes(step) }
	return !n.isClient() && slices.ContainsFunc(n.world.file.Steps, isOwn)
}

func (n *node) waitsOnlyForStep() bool { return n.owesOwnStep() && n.takesSteps() }

// takesSteps reports whether a server runs, and listens at the port of the key ready.
func (n *node) takesSteps() bool {
	return n.up() && !n.life.stopping && (n.role.ReadyPort == 0 || n.sockets.Listens(n.role.ReadyPort))
}

func (w *world) nameOfStep(step *clusterfile.Step) string {
	return fmt.Sprintf("the step in line %d of %s", step.Line, w.file.Name())
}

// capture keeps the values of a step, or returns which one its output lacks.
func (s *stepSchedule) capture(step *clusterfile.Step, server sim.ProcID, printed *output.Printed) error {
	all := map[clusterfile.Capture]string{}
	maps.Copy(all, s.captured)
	if step.When == clusterfile.Once {
		server = 0
	}
	for _, c := range step.Capture {
		value, found := printed.Field(c.Value)
		if !found {
			return fmt.Errorf("the key capture needs a value in the field %s, but the answer is %s", c.Value, printed)
		}
		all[clusterfile.Capture{Server: server, Name: c.Key}] = value
	}
	s.captured = all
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
		if text, isToBlame := n.overdueStep(step, when); !isToBlame {
			w.cutOff = text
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

// overdueStep describes the next step of a server at the last deadline. The server is not to blame if a fault may have taken away
// the response to a success.
func (n *node) overdueStep(step *clusterfile.Step, when string) (text string, isToBlame bool) {
	own := &n.steps
	text = fmt.Sprintf("%s has not finished %s %s. The last attempt ended with %.300q", stage.NameOf(n.Proc), n.world.nameOfStep(step), when,
		cmp.Or(own.lastError, "nothing, because the server "+n.lack()))
	if own.lacked != "" && own.lacked != own.lastError {
		text += fmt.Sprintf(", and an earlier one with %.300q", own.lacked)
	}
	if own.interrupted == step && own.doubt != unanswered {
		return text + ". A fault may have taken away an earlier answer. If this one means that the step is done, list it under ok", false
	}
	return text, true
}
