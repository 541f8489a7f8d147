package campaign

import (
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/world"
	"raftsim/internal/crash/panicstack"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// RunError is the error of a run. Err is a *PanicError, *HangError or *scenarios.BrokenError if the
// harness failed. Any other Err means that the case cannot be run.
type RunError struct {
	Scenario string
	Seed     uint64
	Err      error
}

func (e *RunError) Error() string {
	if diverged, ok := e.Err.(*DivergedError); ok { // it names the run itself
		return diverged.Error()
	}
	return fmt.Sprintf("%s, seed %d: %v", e.Scenario, e.Seed, e.Err)
}

// Unwrap returns Err.
func (e *RunError) Unwrap() error { return e.Err }

// PanicError is a panic of the harness. A panic of the system under test is a finding instead.
type PanicError struct {
	Value any
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("the harness panicked: %v", e.Value) }

// HangError reports a run that did not end. Go cannot kill its goroutine, so only the end of the
// process ends it.
type HangError struct {
	After       time.Duration
	Where       string   // the function that was running; "" if unknown
	Steps       uint64   // steps before the run was stopped; 0 if it could not be stopped
	Reached     sim.Time // virtual time when the run was stopped
	test, tests string   // see sim.StoppedError

	Recorded []sim.Disturbance // see sim.StoppedError
}

func hangOf(stopped *sim.StoppedError, after time.Duration) *HangError {
	return &HangError{After: after, Where: stopped.Where, Steps: stopped.Steps, Reached: stopped.At, test: stopped.Test, tests: stopped.Tests, Recorded: stopped.Recorded}
}

func (e *HangError) Error() string {
	text := fmt.Sprintf("the run did not end within %v", e.After)
	if e.Where != "" {
		text += "; it is in " + e.Where
	}
	if e.Steps > 0 {
		text += fmt.Sprintf("; it had made %d steps and reached %s of virtual time", e.Steps, e.Reached)
	}
	if e.Where == "" {
		text += "; if it is only slow, --hang raises the limit"
	}
	return text
}

// Result returns the result that stands for the run: a violation of BOUND/run-without-end.
func (e *HangError) Result() *scenarios.Result {
	v := checker.Violation{Property: checker.Bound, Rule: "run-without-end", Detail: e.Error(), Test: e.test, Tests: e.tests}
	return &scenarios.Result{Verdict: scenarios.Violation, Signature: v.Signature(), Violations: []checker.Violation{v}, Recorded: e.Recorded}
}

// DefaultHang is the default of the longest time that a run may take on the machine's clock. The
// slowest runs take a few seconds.
const DefaultHang = time.Minute

// goroutineName returns the name of the calling goroutine in stack traces: "35".
func goroutineName() string {
	head, _, _ := panicstack.CutHead(string(debug.Stack()))
	return fmt.Sprint(head.ID)
}

// placeOf returns the function that a goroutine is running, or "" if the goroutine has ended. It also returns "" for real
// servers and Go tests: they have their own processes, so the goroutine has only functions of the simulator.
func placeOf(goroutine string) string {
	stacks := make([]byte, 1<<20)
	stacks = stacks[:runtime.Stack(stacks, true)]
	for one := range strings.SplitSeq(string(stacks), "\n\n") {
		if head, frames, _ := panicstack.CutHead(one); fmt.Sprint(head.ID) == goroutine && !ofProcesses.MatchString(one) {
			return world.Frames(strings.Split(frames, "\n"))
		}
	}
	return ""
}

var ofProcesses = regexp.MustCompile(`\nraftsim/internal/(servers/cluster|gotest)\.`)

// RefusedError says that the options of Config.Set contradict the other options of a case. Seeds
// draw these, so other seeds of the scenario may accept the same options.
type RefusedError struct {
	Scenario string
	Seed     uint64
	Err      error
}

func (e *RefusedError) Error() string {
	return fmt.Sprintf("with --set, scenario %q of seed %d is invalid: %v", e.Scenario, e.Seed, e.Err)
}

// Unwrap returns Err.
func (e *RefusedError) Unwrap() error { return e.Err }

// refused returns the reason if the case refused the options of Config.Set, and nil otherwise.
func (e *RunError) refused() (reason *RefusedError) {
	if e != nil {
		errors.As(e.Err, &reason)
	}
	return reason
}

// stopped returns the reason if the run was dropped, see Config.Dropped, and nil otherwise.
func (e *RunError) stopped() (reason *sim.StoppedError) {
	if e != nil {
		errors.As(e.Err, &reason)
	}
	return reason
}

// caseError marks an error in the options of the caller.
type caseError struct{ err error }

func (e *caseError) Error() string { return e.err.Error() }
func (e *caseError) Unwrap() error { return e.err }

// Internal reports whether err is a failure of the harness, and not a case that cannot be run.
func Internal(err error) bool {
	var p *PanicError
	var h *HangError
	var b *scenarios.BrokenError
	return errors.As(err, &p) || errors.As(err, &h) || errors.As(err, &b)
}

// protect turns a panic of f into an error. The panic of an application becomes a
// *workload.ApplicationError, and any other a *PanicError.
func protect[T any](f func() (T, error)) (v T, err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *workload.ApplicationError:
			err = p
		default:
			err = &PanicError{Value: p, Stack: debug.Stack()}
		}
	}()
	return f()
}
