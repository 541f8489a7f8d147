package campaign

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/scenarios"
)

// makeTrial makes one further run for a failure, as real servers do, unless it is refused.
func makeTrial(c scenarios.Task, run func()) {
	failure := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Detail: "planted"}
	trials := c.BeginTrials(&contract.Outcome{Violations: []checker.Violation{failure}})
	defer trials.End()
	if trials.Next("trying", 0) {
		run()
	}
}

func TestAFailureThatMayBeKnownIsCutShortByAnInterrupt(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c := reseededConfig(t, func(c scenarios.Task) bool {
		interrupt()
		makeTrial(c, func() {})
		return true
	})
	c.Known = &Known{entries: []KnownEntry{{Rule: "LIN", Detail: "needs the disk model posix"}}}
	if s, err := Do(ctx, c); err != nil || len(s.Kept) != 1 || !isCutShort(s.Kept[0].Result) || !s.Interrupted {
		t.Errorf("%v, %d runs, findings %v", err, s.Runs, s.Findings)
	}
}

func TestAnAbandonedWorkerLetsOtherExperimentsGoOn(t *testing.T) {
	for _, hangsInTrial := range []bool{true, false} {
		secondTrial, firstGoesOn := make(chan struct{}), make(chan struct{})
		goOn := sync.OnceFunc(func() { close(firstGoesOn) })
		c := reseededConfig(t, func(c scenarios.Task) bool {
			switch {
			case c.Seed == 2:
				makeTrial(c, func() {
					close(secondTrial)
					<-firstGoesOn
				})
			case hangsInTrial:
				makeTrial(c, func() { <-secondTrial })
				goOn()
			default:
				<-secondTrial
				makeTrial(c, goOn)
			}
			return false
		})
		c.Seeds.Last, c.Hang, c.Out = 2, 200*time.Millisecond, ""
		s, err := Do(t.Context(), c)
		if !errors.As(err, new(*HangError)) || len(s.Failures) != 1 || s.Runs != 2 {
			t.Errorf("hang in a trial %v: %d runs, failures %v", hangsInTrial, s.Runs, s.Failures)
		}
	}
}

func TestAnInterruptStopsFurtherRunsInTheirMiddle(t *testing.T) {
	t.Parallel()
	for name, last := range map[string]int{"confirming": 2, "pinning": 4} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			runs := 0
			c := reseededConfig(t, func(c scenarios.Task) bool {
				runs++
				if runs == last {
					interrupt()
					for !c.Bounds.Stop.Stopped() {
						<-time.After(time.Millisecond)
					}
				}
				return true
			})
			s, err := Do(ctx, c)
			if err != nil || runs != last || len(s.Kept) != 1 || s.Kept[0].File == "" || s.Kept[0].Problem != nil {
				t.Errorf("%v, %d runs, kept %+v", err, runs, s.Kept)
			}
		})
	}
}

func TestSimilarRunsAreCounted(t *testing.T) {
	var isShown atomic.Bool
	runs := 0
	c := reseededConfig(t, func(scenarios.Task) bool {
		runs++
		for runs == 5 && !isShown.Load() {
			runtime.Gosched()
		}
		return true
	})
	c.Every = time.Millisecond
	c.Progress = func(p Progress) {
		if strings.HasSuffix(p.Doing, "making similar runs, run 3 of at most 10") {
			isShown.Store(true)
		}
	}
	summaryOfCampaign(t, c)
}

func TestAHangWithoutAPlaceNamesItsFlag(t *testing.T) {
	if text := (&HangError{After: time.Minute}).Error(); !strings.HasSuffix(text, "1m0s; if it is only slow, --hang raises the limit") {
		t.Error(text)
	}
	for function, want := range map[string]bool{"internal/servers/cluster.(*world).Run": true, "internal/gotest.(*world).Run": true, "internal/cores/world.(*World).Run": false} {
		if ofProcesses.MatchString("goroutine 7 [running]:\nraftsim/"+function+"()") != want {
			t.Errorf("%s: want %v", function, want)
		}
	}
}

func TestSeedsWaitWhileExperimentsFillTheMemory(t *testing.T) {
	const little, much = 100 << 20, 1 << 30
	team := &team{cores: 2}
	if !team.hasRoomForWorker(3, time.Second, little) || team.hasRoomForWorker(3, time.Second, much) {
		t.Error("the heap does not decide whether a third failure may wait")
	}
	if !team.hasRoomForWorker(2, time.Second, much) {
		t.Error("one experiment for each core must not stop the seeds")
	}
}
