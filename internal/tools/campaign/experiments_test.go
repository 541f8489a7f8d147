package campaign

import (
	"context"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"raftsim/scenarios"
)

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
