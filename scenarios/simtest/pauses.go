package simtest

import (
	"errors"
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/internal/check/machinecheck"
	"raftsim/raft/statemachine"
)

// This file lets time pass between the commands of a state machine, in bubbles of package synctest.
//
// The clock of a bubble stops at each timer, so a ticker can need hours for a year. The pauses then end early, and another
// instance gets the long ones: its ticker stays in one bubble, and its commands come from others, whose clocks are far behind or ahead.

const (
	clockCommands = 256
	firstPaused   = 64 // the commands before it show that the state machine works in a bubble
	pauseEvery    = 4

	day          = 24 * time.Hour
	month        = 32 * day
	longestPause = 370 * day
	firstTime    = 50 * 365 * day // a bubble begins in 2000, before the times that the package took at its start
)

// pauses returns the time to pass before each command. Few pauses are long, because a ticker ticks through each of them.
func pauses() (before [clockCommands]time.Duration) {
	var all []time.Duration
	for pause := time.Second; pause < day; pause *= 2 {
		all = append(all, pause, pause)
	}
	for i, pause := range append(all, month, longestPause) {
		before[firstPaused+i*pauseEvery] = pause
	}
	return before
}

// clockTrial compares instances with one that got its commands at once.
type clockTrial struct {
	t       *testing.T
	machine machinecheck.New
	trace   machinecheck.Trace
	budget  time.Duration // real time for the pauses of one instance
}

// run gives each result to tell. The last one counts, so each one says what holds if the process ends after it.
func (c *clockTrial) run(tell func(clockReport)) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a tick that wakes another thread takes far longer
	reached, err := c.pause(func() { tell(clockReport{IsPausing: true}) })
	if err != nil || reached == longestPause {
		tell(reportOf(err))
		return
	}
	tell(clockReport{Reached: reached})
	hasJumped, err := c.jump(reached)
	if _, hasPanicked := errors.AsType[*machinecheck.PanicError](err); hasPanicked {
		return // a metric may refuse a clock that seems to go back
	}
	report := reportOf(err)
	report.Reached, report.HasJumped = reached, hasJumped
	tell(report)
}

func reportOf(err error) clockReport {
	if err == nil {
		return clockReport{Reached: longestPause}
	}
	return clockReport{Breach: "it depends on the real clock, so replicas that apply the log at other times differ (use statemachine.Timed); " + err.Error()}
}

// pause tries an instance whose commands and goroutines share one clock. It returns the longest pause.
func (c *clockTrial) pause(begin func()) (reached time.Duration, err error) {
	home := newBubble(c.t, firstTime)
	m := c.newInstance(home)
	var end time.Time
	for step, pause := range pauses() {
		if step == firstPaused {
			begin()
			end = time.Now().Add(c.budget)
		}
		reached = max(reached, home.sleep(pause, end))
		if err := c.apply(home, m, step); err != nil {
			return reached, fmt.Errorf("in another year, and with pauses of up to %v between the commands: %w", reached, err)
		}
	}
	return reached, nil
}

// jump tries an instance whose goroutines keep a clock of their own, which need not pass through the pauses. They run once, when the
// last commands seem a year old to them. If the commands share a channel with them, the runtime ends the process.
func (c *clockTrial) jump(reached time.Duration) (isWhole bool, err error) {
	const (
		firstAway = firstPaused / 2 // an earlier command may start a ticker
		share     = 8               // of the longest pause that the goroutines have passed through
	)
	home, away := newBubble(c.t, firstTime+longestPause), newBubble(c.t, firstTime)
	m := c.newInstance(home)
	var end time.Time
	for step, pause := range pauses() {
		if step == firstPaused {
			home.sleep(reached/share, time.Now().Add(c.budget))
			end = time.Now().Add(c.budget)
			away.sleep(longestPause, end)
		}
		caller := away
		if step < firstAway {
			caller = home
		}
		caller.sleep(pause, end)
		if err := c.apply(caller, m, step); err != nil {
			return false, fmt.Errorf("with a clock that jumps by up to a year between the commands: %w", err)
		}
	}
	return time.Now().Before(end), nil
}

// newInstance makes an instance that is never collected, because its finalizer would run outside the bubble.
func (c *clockTrial) newInstance(b bubble) (m statemachine.StateMachine) {
	b.do(func() { m = c.machine() })
	time.AfterFunc(longestPause, func() { runtime.KeepAlive(m) })
	return m
}

func (c *clockTrial) apply(b bubble, m statemachine.StateMachine, step int) (err error) {
	b.do(func() { err = c.trace.Repeat(m, step) })
	return err
}

// bubble lasts until the process ends. Its clock stands still between its calls, because its channels are from outside.
type bubble struct {
	work chan func()
	done chan struct{}
}

func newBubble(t *testing.T, age time.Duration) bubble {
	b := bubble{make(chan func()), make(chan struct{})}
	go synctest.Test(t, func(*testing.T) {
		time.Sleep(age)
		for f := range b.work {
			f()
			b.done <- struct{}{}
		}
	})
	return b
}

func (b bubble) do(f func()) {
	b.work <- f
	<-b.done
}

// sleep lets a pause pass, or the part of it that fits before a real time. It returns that part.
func (b bubble) sleep(pause time.Duration, end time.Time) (passed time.Duration) {
	const growth = 8 // the last slice overruns the end by at most an eighth of the part
	for passed < pause && time.Now().Before(end) {
		slice := min(pause-passed, max(time.Millisecond, passed/growth))
		b.do(func() { synctest.Sleep(slice) })
		passed += slice
	}
	return passed
}
