package campaign

import (
	"testing"
	"time"
)

// The collector may notice that a run takes too long when it has just ended. Its request to stop does
// not reach the next run.
func TestLateRequestStopsNoOtherRun(t *testing.T) {
	w := &worker{team: &team{config: Config{Hang: time.Second}}}
	w.run.Store(7)
	if _, gone := w.hangs(2 * time.Second); gone {
		t.Error("the worker is replaced before the run can stop")
	}
	if !(stopper{worker: w, run: 7}).Stopped() {
		t.Error("the run that takes too long is not asked to stop")
	}
	if (stopper{worker: w, run: 8}).Stopped() {
		t.Error("the next run is asked to stop, too")
	}
	w.since.Store(int64(3 * time.Second))
	w.run.Store(8)
	if _, gone := w.hangs(10 * time.Second); gone {
		t.Error("the next run is not asked to stop before the worker is replaced")
	}
	if index, gone := w.hangs(10 * time.Second); !gone || index != 7 {
		t.Errorf("run %d, replaced %v", index, gone)
	}
}

func TestHangCountsFromTheLastRenewal(t *testing.T) {
	w := &worker{team: &team{config: Config{Hang: time.Second}}}
	w.run.Store(7)
	w.renewed.Store(int64(5 * time.Second))
	for _, now := range []time.Duration{6 * time.Second, 7 * time.Second} {
		w.hangs(now)
		if got := (stopper{worker: w, run: 7}).Stopped(); got != (now > 6*time.Second) {
			t.Errorf("at %v, stopped is %v", now, got)
		}
	}
}

// The time in which the process was stopped (Ctrl-Z) does not count as time of a run.
func TestStoppedProcessHasNoHangingRuns(t *testing.T) {
	begun := time.Unix(100, 0)
	a := newAwake(begun, 100*time.Millisecond)
	at := begun
	for range 5 {
		at = at.Add(100 * time.Millisecond)
		a.tick(at)
	}
	if ran := a.at(at); ran != 500*time.Millisecond {
		t.Errorf("ran for %v", ran)
	}
	at = at.Add(time.Hour)
	a.tick(at)
	if ran := a.at(at); ran > time.Second {
		t.Errorf("ran for %v, although the process was stopped for an hour", ran)
	}
}
