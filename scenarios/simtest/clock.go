package simtest

import (
	"bytes"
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
}

type clockReport struct {
	Breach string
	Cut    string // why the pauses did not reach a year
}

// checkClock runs the current test again in another process, where serveClock answers.
func checkClock(t testing.TB, scenario string, seed uint64, l limit) error {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if longest := l.next(); longest > 0 {
		defer time.AfterFunc(longest, cancel).Stop()
	}
	program, _ := os.Executable()                                  // without it, the command fails
	order, _ := json.Marshal(clockOrder{t.Name(), scenario, seed}) // it has only texts and a number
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
		report.Cut = "it shares a channel or a timer with a goroutine that it has not started itself"
	case ctx.Err() != nil:
		return errors.New("the check with a changed clock did not end; if it is only slow, raise --hang")
	case !hasBegun:
		report.Cut = fmt.Sprintf("a second process of the test did not get that far (%v)", err)
	default:
		return fmt.Errorf("it ends the process while time passes (%w):%s", err, line)
	}
	if report.Breach != "" {
		return errors.New(report.Breach)
	}
	if report.Cut != "" {
		t.Logf("%s: not fully checked whether the state machine depends on the clock: %s", scenario, report.Cut)
	}
	return nil
}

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

// serveClock makes the check and ends the process, if checkClock has started it for this scenario. It reports whether the process
// is one of checkClock, which must run no seeds.
func serveClock(tb testing.TB, app *application.Subject, scenario string) bool {
	var order clockOrder
	if json.Unmarshal([]byte(os.Getenv(clockVariable)), &order) != nil {
		return false
	}
	if t, ok := tb.(*testing.T); ok && app != nil && order.Test == t.Name() && order.Scenario == scenario {
		line, _ := json.Marshal(letTimePass(t, app, order.Seed)) // it has only texts
		fmt.Printf("\n%s%s\n", clockMark, line)
		os.Exit(0)
	}
	return true
}

// The pause comes before every fourth command. It begins with one second, and doubles after every two pauses.
const (
	clockCommands = 256
	pauseEvery    = 4
	longestPause  = 400 * 24 * time.Hour
)

// letTimePass leaves its bubble behind, so the process must end after it.
func letTimePass(t *testing.T, app *application.Subject, seed uint64) clockReport {
	script := app.Script(seed, clockCommands)
	var traces []machinecheck.Trace
	for i, machine := range app.Machines() {
		trace, err := script.Record(machine())
		if err != nil {
			return clockReport{Breach: app.Version(i) + err.Error()}
		}
		traces = append(traces, trace)
	}
	var p progress
	done := make(chan clockReport)
	go synctest.Test(t, func(*testing.T) {
		time.Sleep(50 * 365 * 24 * time.Hour)     // a bubble begins in 2000, before the times that the package took at its start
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
		err := repeat(func(int) { p.steps.Add(1) })
		if err == nil {
			fmt.Println("\n" + clockMark) // the state machine works in a bubble
			err = repeat(p.pause)
		}
		var report clockReport
		if err != nil {
			report.Breach = fmt.Sprintf("it depends on the real clock, so replicas that apply the log at other times differ; use statemachine.Timed. "+
				"In another year, and with pauses of up to %v between the commands: %v", time.Duration(p.longest.Load()), err)
		}
		done <- report
		<-done
		runtime.KeepAlive(instances)
	})
	return p.await(done)
}

// progress is shared by the bubble and the goroutine that waits for it.
type progress struct {
	steps     atomic.Int64
	longest   atomic.Int64 // of the pauses that have ended
	isPausing atomic.Bool
}

func (p *progress) pause(step int) {
	if pause := time.Second << (step / (2 * pauseEvery)); step%pauseEvery == 0 && pause <= longestPause {
		p.isPausing.Store(true)
		synctest.Sleep(pause)
		p.isPausing.Store(false)
		p.longest.Store(int64(pause))
	}
	p.steps.Add(1)
}

// await gives up when one pause takes too long, or one command ten times as long. It counts ticks, because a process that the computer has stopped misses them.
func (p *progress) await(done <-chan clockReport) clockReport {
	const tick, patience = 10 * time.Millisecond, 60
	ticks := time.Tick(tick)
	for idle, steps := 0, int64(0); idle < patience || idle < 10*patience && !p.isPausing.Load(); idle++ {
		select {
		case report := <-done:
			return report
		case <-ticks:
		}
		if now := p.steps.Load(); now != steps {
			idle, steps = 0, now
		}
	}
	return clockReport{Cut: fmt.Sprintf("its timers or goroutines keep it busy, so the longest pause was %v", time.Duration(p.longest.Load()))}
}
