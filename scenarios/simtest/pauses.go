package simtest

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/internal/check/machinecheck"
	"raftsim/raft/statemachine"
)

// This file lets time pass between the commands of a state machine, in a bubble of package synctest.

const (
	clockCommands = 256
	firstPaused   = 64 // the commands before it show that the state machine works in a bubble
	pauseEvery    = 4

	clockTicks = 3_000_000 // how often a timer can fire in the longest pause: more than a month of seconds
	shortShare = 1000      // each other pause has one of that many

	day          = 24 * time.Hour
	month        = 32 * day
	longestPause = 370 * day
	firstTime    = 50 * 365 * day // a bubble begins in 2000, before the times that the package took at its start
)

// pauses returns the time to pass before each command.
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

// clockTrial compares an instance with one that got its commands at once.
type clockTrial struct {
	t       *testing.T
	machine machinecheck.New
	trace   machinecheck.Trace
	ticks   int           // in the longest pause
	budget  time.Duration // real time for the pauses

	isOver   atomic.Bool // the budget has ended
	hasMoved atomic.Bool // its clock, since the caller has last cleared this
}

// run calls begin before the first pause. The machine's speed decides only whether there is a result, and never which.
func (c *clockTrial) run(begin func()) clockReport {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a tick that wakes another thread takes far longer
	b := newBubble(c.t, firstTime)
	m := c.newInstance(b)
	var longest time.Duration
	for step, pause := range pauses() {
		if step == firstPaused {
			begin()
			defer time.AfterFunc(c.budget, func() { c.isOver.Store(true) }).Stop()
		}
		ticks := c.ticks / shortShare
		if pause == longestPause {
			ticks = c.ticks
		}
		var hasPassed bool
		b.do(func() { hasPassed = c.sleep(pause, ticks) })
		if !hasPassed {
			return clockReport{IsSlow: true}
		}
		longest = max(longest, pause)
		if err := c.apply(b, m, step); err != nil {
			return clockReport{Breach: "it depends on the real clock, so replicas that apply the log at other times differ (use statemachine.Timed); " +
				fmt.Sprintf("in another year, and with pauses of up to %v between the commands: %v", longest, err)}
		}
	}
	return clockReport{}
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

// sleep lets a pause pass in the caller's bubble, unless the real time is over first. A timer fires at most ticks times, so a frequent one is late.
func (c *clockTrial) sleep(pause time.Duration, ticks int) (hasPassed bool) {
	synctest.Wait()
	timers, step := timersOfBubble(), pause/time.Duration(ticks)
	for end := time.Now().Add(pause); time.Now().Before(end); {
		if c.isOver.Load() {
			return false
		}
		wait := step
		if timers != nil {
			wait = time.Until(end)
			if next, isSet := timers.next(); isSet {
				wait = min(wait, max(step, time.Until(next)))
			}
			timers.postpone(time.Now().Add(wait))
		}
		synctest.Sleep(wait)
		c.hasMoved.Store(true)
	}
	return true
}
