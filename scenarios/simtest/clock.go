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
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/internal/check/machinecheck"
	"raftsim/internal/tools/application"
	"raftsim/raft/statemachine"
)

// This file finds a state machine that depends on the real clock. One instance gets its commands at once, and another one with
// pauses of up to a year, in a bubble of package synctest.
//
// The bubble needs a process of its own. A state machine has no Close, so its goroutines never end, and its tickers can keep a bubble
// busy for hours. And the runtime ends the process if a goroutine of the package, or a finalizer, uses a channel from the bubble.

// clockVariable has the clockOrder of that process, which prints clockMark before the pauses, and again with its clockReport.
const clockVariable, clockMark = "RAFTSIM_CLOCK_CHECK", "raftsim clock check: "

type clockOrder struct {
	Test, Scenario string
	Seed           uint64
	LongestPause   time.Duration
	Deadline       time.Time // zero for none
}

type clockReport struct {
	Breach string
	Cut    string // why the check did not reach its end, and what the user can do
}

// checkClock runs the current test again in another process, where serveClock answers.
func checkClock(t testing.TB, scenario string, s settings, l limit) clockReport {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := clockOrder{Test: t.Name(), Scenario: scenario, Seed: s.seed, LongestPause: s.pause}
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

	text := string(out.text)
	var report clockReport
	_, line, hasBegun := strings.CutLast(text, clockMark)
	switch {
	case json.NewDecoder(strings.NewReader(line)).Decode(&report) == nil:
	case out.hasLeftBubble, !hasBegun && strings.Contains(text, "panic: deadlock"):
		report.Cut = "it shares a channel or a timer with a goroutine that it has not started itself; let each instance start its own" + orSkip
	case !hasBegun:
		report.Cut = fmt.Sprintf("a second process of the test did not get to the pauses (%v); if TestMain or the test takes a lock or a port, "+
			"leave that out while the variable %s is set", cmp.Or(ctx.Err(), err, errors.New("it ended")), clockVariable) + orSkip
	case ctx.Err() != nil:
		report.Cut = "the pauses did not end; raise -sim.hang" + orSkip
	default:
		report.Breach = fmt.Sprintf("it ends the process while time passes (%v):%s", err, line)
	}
	return report
}

const orSkip = ", or do without this check: -sim.pause=0"

// clockOutput collects the output of that process. It kills the process after a fatal error about the bubble, because the runtime
// can hang while it reports one.
type clockOutput struct {
	text          []byte
	hasLeftBubble bool
	kill          func()
}

var outsideBubble = regexp.MustCompile(`fatal error: .*(synctest|bubble)`)

func (o *clockOutput) Write(p []byte) (int, error) {
	line := bytes.LastIndexByte(o.text, '\n') + 1
	o.text = append(o.text, p...)
	if outsideBubble.Match(o.text[line:]) {
		o.hasLeftBubble = true
		o.kill()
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
		line, _ := json.Marshal(letTimePass(t, app, order)) // it has only texts
		fmt.Printf("\n%s%s\n", clockMark, line)
	}
	return true
}

// A pause comes before every fourth command.
const (
	clockCommands = 256
	pauseEvery    = 4
	day           = 24 * time.Hour
	longestPause  = 370 * day
)

// pausesUpTo returns pauses that grow. Few are long, because a ticker of the state machine ticks through each of them.
func pausesUpTo(longest time.Duration) (all []time.Duration) {
	pause := time.Second
	for ; pause < min(longest, day); pause *= 2 {
		all = append(all, pause, pause)
	}
	for ; pause < min(longest, longestPause); pause *= 8 {
		all = append(all, pause)
	}
	return append(all, min(longest, longestPause))
}

// letTimePass leaves its bubble behind, until the process ends.
func letTimePass(t *testing.T, app *application.Subject, order clockOrder) clockReport {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a tick that wakes another thread takes far longer
	script := app.Script(order.Seed, clockCommands)
	var traces []machinecheck.Trace
	for i, machine := range app.Machines() {
		trace, err := script.Record(machine())
		if err != nil {
			return clockReport{Breach: app.Version(i) + err.Error()}
		}
		traces = append(traces, trace)
	}
	pauses := pausesUpTo(order.LongestPause)
	var longest atomic.Int64 // of the pauses that have ended
	pause := func(step int) {
		if at := step / pauseEvery; step%pauseEvery == 0 && at < len(pauses) {
			synctest.Sleep(pauses[at])
			longest.Store(int64(pauses[at]))
		}
	}
	done := make(chan clockReport)
	go synctest.Test(t, func(*testing.T) {
		time.Sleep(50 * 365 * day)                // a bubble begins in 2000, before the times that the package took at its start
		var instances []statemachine.StateMachine // no finalizer may run
		repeat := func(pause func(step int)) error {
			for i, machine := range app.Machines() {
				m := machine()
				instances = append(instances, m)
				if err := traces[i].Repeat(m, pause); err != nil {
					return fmt.Errorf("%s%w", app.Version(i), err)
				}
			}
			return nil
		}
		err := repeat(func(int) {})
		if err == nil {
			fmt.Println("\n" + clockMark) // the state machine works in a bubble
			err = repeat(pause)
		}
		var report clockReport
		if err != nil {
			report.Breach = fmt.Sprintf("it depends on the real clock, so replicas that apply the log at other times differ; use statemachine.Timed. "+
				"In another year, and with pauses of up to %v between the commands: %v", time.Duration(longest.Load()), err)
		}
		done <- report
		<-done
		runtime.KeepAlive(instances)
	})
	var timeout <-chan time.Time
	if !order.Deadline.IsZero() {
		timeout = time.After(time.Until(order.Deadline))
	}
	select {
	case report := <-done:
		return report
	case <-timeout:
		const margin = 16 // for a slower computer
		reached := time.Duration(longest.Load())
		return clockReport{Cut: fmt.Sprintf("its timers or goroutines keep it busy, so the longest pause was %v; "+
			"let Machine start no ticker, raise -sim.hang, or shorten the pauses: -sim.pause=%v", reached, reached/margin)}
	}
}
