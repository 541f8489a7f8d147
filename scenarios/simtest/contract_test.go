package simtest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/tools/application"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// tally counts its commands. before runs with the lock, before each one.
type tally struct {
	sync.Mutex
	value  uint64
	before func(dst []byte)
}

func (c *tally) Apply(_ uint64, _, dst []byte) []byte {
	c.Lock()
	defer c.Unlock()
	c.before(dst)
	c.value++
	return fmt.Append(dst, c.value)
}

func (c *tally) Hash() uint64 {
	c.Lock()
	defer c.Unlock()
	return c.value
}

// every calls f with the lock, until the test ends.
func (c *tally) every(t *testing.T, period time.Duration, f func()) {
	go func() {
		for range time.Tick(period) {
			if t.Context().Err() != nil {
				return
			}
			c.Lock()
			f()
			c.Unlock()
		}
	}()
}

func TestSeedsChecksTheContractAndTheModel(t *testing.T) {
	const clock = "breaks its contract: it depends on the real clock"
	worker := make(chan chan bool)
	go func() {
		for reply := range worker {
			reply <- true
		}
	}()
	t.Cleanup(func() { close(worker) })

	for _, tc := range []struct {
		name       string
		prepare    func(*tally)
		acceptsAll bool
		clock      time.Duration
		ticks      int
		want       string
	}{
		{name: "expires after a month", want: clock, prepare: func(c *tally) {
			last := time.Now()
			c.before = func([]byte) {
				if time.Since(last) > 30*24*time.Hour {
					c.value = 0
				}
				last = time.Now()
			}
		}},
		{name: "expires after a year, with a fast ticker", want: clock, prepare: func(c *tally) {
			began := time.Now()
			c.every(t, time.Millisecond, func() {})
			c.before = func([]byte) {
				if time.Since(began) > 365*day {
					c.value = 0
				}
			}
		}},
		{name: "a ticker ends it after 300 days", want: clock, prepare: func(c *tally) {
			var last time.Time
			c.before = func([]byte) { last = time.Now() }
			c.every(t, time.Second, func() {
				if time.Since(last) > 300*day {
					c.value = 0
				}
			})
		}},
		{name: "expires after 300 days of a clock that a ticker keeps", want: clock, prepare: func(c *tally) {
			began, now := time.Now(), time.Now()
			c.every(t, time.Millisecond, func() { now = time.Now() })
			c.before = func([]byte) {
				if now.Sub(began) > 300*day {
					c.value = 0
				}
			}
		}},
		{name: "its busy worker ends it after 300 days", want: clock, prepare: func(c *tally) {
			work := make(chan bool)
			c.before = func([]byte) { work <- true }
			go func() {
				idle := time.AfterFunc(300*day, func() { c.Lock(); c.value = 0; c.Unlock() })
				for t.Context().Err() == nil {
					select {
					case <-work:
						idle.Reset(300 * day)
					case <-time.After(time.Millisecond):
					case <-time.After(month):
					}
				}
			}()
		}},
		{name: "counts a month of ticks", ticks: clockTicks, want: clock, prepare: func(c *tally) {
			var idle time.Duration
			c.before = func([]byte) { idle = 0 }
			c.every(t, time.Second, func() {
				idle += time.Second
				if idle > month {
					c.value = 0
				}
			})
		}},
		{name: "lacks the time", clock: time.Nanosecond, ticks: clockTicks, want: "inconclusive: cannot tell whether the state machine depends on the clock: its timers",
			prepare: func(c *tally) { c.every(t, time.Millisecond, func() {}) }},
		{name: "resets its timers", prepare: func(c *tally) {
			var timers [20]*time.Timer
			for i := range timers {
				timers[i] = time.AfterFunc(day, func() {})
			}
			n := 0
			c.every(t, time.Millisecond, func() {
				n++
				timers[n%len(timers)].Reset(time.Duration(n%7) * time.Hour / time.Duration(n%5000+1))
				timers[n*3%len(timers)].Stop()
			})
		}},
		{name: "its worker has a ticker", prepare: func(c *tally) {
			work := make(chan bool)
			c.before = func([]byte) { work <- true }
			go func() {
				for ticks := time.Tick(time.Second); t.Context().Err() == nil; {
					select {
					case <-work:
					case <-ticks:
					}
				}
			}()
		}},
		{name: "its metric refuses a negative time", prepare: func(c *tally) {
			began := time.Now()
			c.every(t, time.Second, func() {})
			c.before = func([]byte) {
				if time.Since(began) < 0 {
					panic("a counter cannot decrease")
				}
			}
		}},
		{name: "a goroutine resets it", want: clock, prepare: func(c *tally) { c.every(t, time.Hour, func() { c.value = 0 }) }},
		{name: "its worker ends when idle", want: "it ends the process while time passes", prepare: func(c *tally) {
			work := make(chan bool)
			c.before = func([]byte) { work <- true }
			go func() {
				for {
					select {
					case <-work:
					case <-time.After(time.Hour):
						return
					}
				}
			}()
		}},
		{name: "writes to dst", want: "-run 'TestSeedsChecksTheContractAndTheModel$' -sim.seed=7 -sim.runs=1", prepare: func(c *tally) {
			c.before = func(dst []byte) {
				if string(dst) == "before" {
					clear(dst)
				}
			}
		}},
		{name: "has metrics", prepare: func(c *tally) {
			var last time.Time
			var idle time.Duration
			c.before = func([]byte) { last = time.Now() }
			c.every(t, time.Second, func() { idle = max(idle, time.Since(last)) })
		}},
		{name: "uses a shared goroutine", want: "inconclusive: cannot tell whether the state machine depends on the clock: it shares", prepare: func(c *tally) {
			c.before = func([]byte) {
				reply := make(chan bool)
				worker <- reply
				<-reply
			}
		}},
		{name: "accepts all", acceptsAll: true, want: "inconclusive: the model tally accepted all false responses to add", prepare: func(*tally) {}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			cat := tallyCatalogue(t, tc.prepare, tc.acceptsAll)
			got := strings.Join(seeds(t, cat, "tally", settings{seed: 7, runs: 1, hang: time.Minute, clock: cmp.Or(tc.clock, 5*time.Minute), ticks: cmp.Or(tc.ticks, 10_000)}, nil), "\n")
			if !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func tallyCatalogue(t *testing.T, prepare func(*tally), acceptsAll bool) *scenarios.Catalogue {
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "tally", Make: scenarios.Builtin()[0].Make, Application: &workload.Custom{
		AppName: "tally",
		Machine: func() statemachine.StateMachine {
			c := &tally{before: func([]byte) {}}
			prepare(c)
			return c
		},
		Choices: []workload.Choice{{
			Text: "add", Weight: 1, Write: true,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, '+'), "+" },
			Output:  func(b []byte) (any, error) { return strconv.Atoi(string(b)) },
		}},
		Model: checker.PorcupineModel("tally", porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, _, output any) (bool, any) {
				next := state.(int) + 1
				return acceptsAll || output == nil || output == next, next
			},
		}),
	}})
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

func TestClockThatStandsStillIsInconclusive(t *testing.T) {
	stop := t.Context().Done() // a bubble lets no time pass while a goroutine waits for it
	app := application.Of(tallyCatalogue(t, func(*tally) { go func() { <-stop }() }, false), "tally")
	if serveClock(t, app, "tally") {
		return
	}
	if got, err := checkClock(t, clockOrder{Scenario: "tally", Budget: time.Minute}, limit{hang: time.Second}); err == nil || !strings.Contains(err.Error(), "no time passes") {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestSecondProcess(t *testing.T) {
	for name, want := range map[string]string{"cleans up": "", "lacks a lock": "did not get to the pauses"} {
		t.Run(name, func(t *testing.T) {
			const variable = "FILE_OF_FIRST_PROCESS"
			app := application.Of(tallyCatalogue(t, func(*tally) {}, false), "tally")
			if file := os.Getenv(variable); file != "" {
				t.Cleanup(func() { _ = os.WriteFile(file, nil, 0o644) })
				if want == "" {
					serveClock(t, app, "tally")
				}
				return
			}
			file := filepath.Join(t.TempDir(), "cleaned")
			t.Setenv(variable, file)
			got := checkContract(t, app, "tally", settings{clock: time.Minute}, limit{hang: time.Minute}, nil)
			if !strings.Contains(got, want) || want == "" && got != "" || !exists(file) {
				t.Errorf("got %q, want %q; has cleaned up: %v", got, want, exists(file))
			}
		})
	}
}

func TestOnlyAFindingOfTheStateMachineExcusesItsBreach(t *testing.T) {
	instances := uint64(0)
	breaches := map[string]func(*tally){
		"SMS/state-differs":         func(c *tally) { instances++; c.value = instances },
		"CRASH/panic-tally-is-full": func(c *tally) { c.before = func([]byte) { panic("tally 7 is full") } },
	}
	for excuse, prepare := range breaches {
		app := application.Of(tallyCatalogue(t, prepare, false), "tally")
		for _, v := range []checker.Violation{
			{Property: checker.StateMachineSafety, Rule: "state-differs"}, {Property: checker.Crash, Rule: "panic-tally-is-full"},
			{Property: checker.StateMachineSafety, Rule: "commit-differs"}, {Property: checker.Crash, Rule: "panic-log-is-short"},
			{Property: checker.Crash, Rule: "malformed-message"},
		} {
			got := checkContract(t, app, "tally", settings{}, limit{}, []checker.Violation{v})
			if (got == "") != (v.Signature() == excuse) {
				t.Errorf("the breach of %s, with the known violation %s: %q", excuse, v.Signature(), got)
			}
		}
	}
}
