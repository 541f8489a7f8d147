package simtest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"raftsim/internal/tools/application"
)

// This file finds a state machine that depends on the real clock. It runs the trial of pauses.go in a process of its own.
// A state machine has no Close, so its goroutines never end. And the runtime ends the process if a goroutine uses a channel of another bubble.

// clockVariable has the clockOrder of that process, which prints each clockReport after clockMark.
const clockVariable, clockMark = "RAFTSIM_CLOCK_CHECK", "raftsim clock check: "

type clockOrder struct {
	Test, Scenario string
	Version        int // of application.Subject.Machines
	Seed           uint64
	Ticks          int           // in the longest pause; 0 for clockTicks
	Budget         time.Duration // real time for the pauses
	Hang           time.Duration // real time in which the clock must move; 0 for no limit
	Deadline       time.Time     // zero for none
}

type clockReport struct {
	IsPausing bool // there is no result yet
	Breach    string
	IsStill   bool // the clock has not moved in clockOrder.Hang
	IsSlow    bool // the budget has ended before the pauses
}

// checkClock runs the current test again in another process, where serveClock answers. An error says why the
// check has no result, and what the user can do.
func checkClock(t testing.TB, o clockOrder, l limit) (clockReport, error) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o.Test, o.Budget, o.Hang = t.Name(), l.search(o.Budget), l.hang
	if l.hang > 0 {
		l.hang += o.Budget
	}
	if longest := l.next(); longest > 0 {
		o.Deadline = time.Now().Add(longest - longest/10) // the rest is for the teardown of TestMain
		defer time.AfterFunc(longest, cancel).Stop()
	}
	program, _ := os.Executable() // without it, the command fails
	order, _ := json.Marshal(o)   // each field has an encoding
	cmd := exec.CommandContext(ctx, program, argumentsFor(t.Name())...)
	cmd.Dir = packageFolder
	cmd.Env = append(os.Environ(), clockVariable+"="+string(order))
	cmd.WaitDelay = time.Second
	out := &clockOutput{kill: cancel}
	cmd.Stdout, cmd.Stderr = out, out
	err := cmd.Run()

	isLate := !o.Deadline.IsZero() && time.Now().After(o.Deadline)
	switch r := out.report; {
	case r != nil && r.IsSlow:
		return clockReport{}, fmt.Errorf("its timers did not pass through a year within %v; make their work cheaper in this test, or raise -sim.clock", o.Budget)
	case r != nil && !r.IsPausing && !r.IsStill:
		return *r, nil
	case out.hasLeftBubble, r == nil && bytes.Contains(out.text, []byte("panic: deadlock")):
		return clockReport{}, errors.New("it shares a channel or a timer with a goroutine that it has not started itself; let each instance start its own")
	case r == nil:
		return clockReport{}, fmt.Errorf("a second process of the test did not get to the pauses (%w); if TestMain or the test takes a lock or a port, "+
			"leave that out while the variable %s is set", cmp.Or(ctx.Err(), err, errors.New("it ended")), clockVariable)
	case isLate, r.IsStill:
		return clockReport{}, errors.New("no time passes while one of its goroutines runs, or waits for a socket or a channel from outside the instance; " +
			"let Machine start no such goroutine")
	}
	return clockReport{Breach: fmt.Sprintf("it ends the process while time passes (%v):\n%s", err, out.text)}, nil
}

// clockOutput reads the output of that process. It kills the process after a fatal error about a bubble, because the runtime
// can hang while it reports one.
type clockOutput struct {
	report        *clockReport // the last one
	text          []byte       // the end of the output after it
	hasLeftBubble bool
	kill          func()
}

var outsideBubble = regexp.MustCompile(`fatal error: .*(synctest|bubble)`)

func (o *clockOutput) Write(p []byte) (int, error) {
	const mostKept = 1 << 16 // a ticker may log millions of lines
	for part := range bytes.Lines(p) {
		start := bytes.LastIndexByte(o.text, '\n') + 1
		o.text = append(o.text, part...)
		line := o.text[start:]
		encoded, isMarked := bytes.CutPrefix(line, []byte(clockMark))
		var report clockReport
		switch {
		case isMarked && json.Unmarshal(encoded, &report) == nil:
			o.report, o.text = &report, nil
		case outsideBubble.Match(line):
			o.hasLeftBubble = true
			o.kill()
		case start > 2*mostKept:
			o.text = o.text[start-mostKept:]
		}
	}
	return len(p), nil
}

// packageFolder is the working directory before a test can change it.
var packageFolder, _ = os.Getwd()

// argumentsFor returns the arguments of a process that runs only one test. It keeps the user's own flags.
func argumentsFor(test string) []string {
	elements := strings.Split(test, "/")
	for i, name := range elements {
		elements[i] = "^" + regexp.QuoteMeta(name) + "$"
	}
	arguments := []string{"-test.run=" + strings.Join(elements, "/"), fmt.Sprint("-test.short=", testing.Short())}
	for given := os.Args[1:]; len(given) > 0; given = given[1:] {
		name, _, hasValue := strings.Cut(strings.TrimLeft(given[0], "-"), "=")
		if !strings.HasPrefix(name, "test.") {
			arguments = append(arguments, given[0])
		} else if !hasValue && len(given) > 1 && !strings.HasPrefix(given[1], "-") {
			given = given[1:]
		}
	}
	return arguments
}

// serveClock makes the check, if checkClock has started it for this scenario. It reports whether the process
// is one of checkClock, which must run no seeds.
func serveClock(tb testing.TB, app *application.Subject, scenario string) bool {
	var order clockOrder
	if json.Unmarshal([]byte(os.Getenv(clockVariable)), &order) != nil {
		return false
	}
	if t, ok := tb.(*testing.T); ok && app != nil && order.Test == t.Name() && order.Scenario == scenario {
		letTimePass(t, app, order)
	}
	return true
}

// letTimePass leaves its bubble behind, until the process ends.
func letTimePass(t *testing.T, app *application.Subject, order clockOrder) {
	tell := func(report clockReport) {
		line, _ := json.Marshal(report) // each field has an encoding
		fmt.Printf("\n%s%s\n", clockMark, line)
	}
	machine := app.Machines()[order.Version]
	trace, err := app.Script(order.Seed, clockCommands).Record(machine())
	if err != nil {
		tell(clockReport{Breach: err.Error()})
		return
	}
	trial := &clockTrial{t: t, machine: machine, trace: trace, ticks: cmp.Or(order.Ticks, clockTicks), budget: order.Budget}
	done := make(chan struct{})
	go func() {
		tell(trial.run(func() { tell(clockReport{IsPausing: true}) }))
		close(done)
	}()
	var timeout <-chan time.Time
	if !order.Deadline.IsZero() {
		timeout = time.After(time.Until(order.Deadline))
	}
	for looks := time.Tick(order.Hang); ; {
		select {
		case <-done:
			return
		case <-timeout:
			return
		case <-looks:
			if !trial.hasMoved.Swap(false) {
				tell(clockReport{IsStill: true})
				return
			}
		}
	}
}
