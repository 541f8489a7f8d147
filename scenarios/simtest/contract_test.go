package simtest

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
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
		{name: "uses a shared goroutine", prepare: func(c *tally) {
			c.before = func([]byte) {
				reply := make(chan bool)
				worker <- reply
				<-reply
			}
		}},
		{name: "accepts all", acceptsAll: true, want: "inconclusive: the model tally accepted all false responses to add", prepare: func(*tally) {}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "tally", Make: scenarios.Builtin()[0].Make, Application: &workload.Custom{
				AppName: "tally",
				Machine: func() statemachine.StateMachine {
					c := &tally{before: func([]byte) {}}
					tc.prepare(c)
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
						return tc.acceptsAll || output == nil || output == next, next
					},
				}),
			}})
			if err != nil {
				t.Fatal(err)
			}
			got := strings.Join(seeds(t, cat, "tally", settings{seed: 7, runs: 1, hang: time.Minute}, nil), "\n")
			if !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
