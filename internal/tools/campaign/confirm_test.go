package campaign

import (
	"bytes"
	"errors"
	"os"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"raftsim/scenarios"
)

// failsWithRemark makes a run on ext4 as real servers do.
func failsWithRemark(c scenarios.Task) bool {
	if c.BeginRemarkRun != nil && !c.NoRemarks && c.Until == "" && c.BeginRemarkRun() && c.Stopwatch != nil {
		c.Stopwatch.Trial()()
	}
	return true
}

type runCounts [purposes]uint64

func runsIn(s *Summary) (all runCounts) {
	for p, cost := range s.ByPurpose {
		all[p] = cost.Runs
	}
	return all
}

func summaryOfCampaign(t *testing.T, c Config) *Summary {
	t.Helper()
	s, err := Do(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestRunsByPurpose(t *testing.T) {
	c := reseededConfig(t, failsWithRemark)
	c.Seeds.Last, c.ShrinkRuns = 3, 10
	s := summaryOfCampaign(t, c)
	want := runCounts{ForSeeds: 3, ForConfirming: 1, ForExperiments: 1, ForPinning: 2, ForSimilar: FewSimilar + 2, ForShrinking: 11}
	if runsIn(s) != want {
		t.Errorf("runs %v, want %v", s.ByPurpose, want)
	}
}

func TestAFindingWithoutTimeHasAFileThatReplays(t *testing.T) {
	c := reseededConfig(t, failsWithRemark)
	c.Time, c.ShrinkRuns = time.Nanosecond, 10
	s := summaryOfCampaign(t, c)
	file, err := Read(c.Catalogue, s.Kept[0].File)
	if err != nil || !s.Kept[0].Unconfirmed || runsIn(s) != (runCounts{ForSeeds: 1}) {
		t.Fatalf("%v, runs %v", err, s.ByPurpose)
	}
	r, err := Replay(c.Catalogue, file, scenarios.RunOptions{}, 0)
	if err != nil || r.Outcome != Reproduced || r.Result.Digest != file.Expect.Digest {
		t.Fatalf("%v, %+v", err, r)
	}
	fixed := reseededConfig(t, func(scenarios.Task) bool { return false }).Catalogue
	r, err = Replay(fixed, file, scenarios.RunOptions{}, 0)
	if err == nil {
		err = r.Recheck(t.Context(), file, SearchOf(fixed, file, 5))
	}
	if err != nil || r.Outcome != CannotTell {
		t.Errorf("without the bug: %v, %+v", err, r)
	}
}

func TestOneWorkerMakesOneRunAtATime(t *testing.T) {
	var running atomic.Int64
	c := reseededConfig(t, func(scenarios.Task) bool {
		now := running.Add(1)
		defer running.Add(-1)
		for range 1000 {
			runtime.Gosched()
		}
		if now > 1 {
			t.Errorf("%d runs at once", now)
		}
		return true
	})
	c.Seeds.Last, c.ShrinkRuns = 40, 10
	summaryOfCampaign(t, c)
}

func TestASecondRunThatDiffersIsReported(t *testing.T) {
	c := reseededConfig(t, func(c scenarios.Task) bool { return !c.Record })
	for _, c.Time = range []time.Duration{0, time.Hour} {
		k := summaryOfCampaign(t, c).Kept[0]
		if !errors.As(k.Problem, new(*DivergedError)) {
			t.Errorf("time %v: the problem is %v", c.Time, k.Problem)
		}
	}
}

func TestAConfirmedFileIsUsedAgainUnlessItWasEdited(t *testing.T) {
	c := reseededConfig(t, failsWithRemark)
	path := summaryOfCampaign(t, c).Kept[0].File
	if again := summaryOfCampaign(t, c).Kept[0].File; again != path {
		t.Errorf("first %s, then %s", path, again)
	}
	text, _ := os.ReadFile(path)
	text = append(text, "# edited\n"...)
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
	other := summaryOfCampaign(t, c).Kept[0].File
	if now, _ := os.ReadFile(path); other == path || !bytes.Equal(now, text) {
		t.Errorf("the campaign has used the edited file %s", path)
	}
}

func TestStopAtWithoutShrinkingMakesNoFurtherRun(t *testing.T) {
	c := reseededConfig(t, failsWithRemark)
	c.StopAt = []string{summaryOfCampaign(t, c).Findings[0].Signature}
	c.Out, c.Shrink, c.ShrinkRuns = t.TempDir(), 0, 0
	s := summaryOfCampaign(t, c)
	if k := s.Kept[0]; k.File == "" || !k.Unconfirmed || runsIn(s) != (runCounts{ForSeeds: 1}) {
		t.Errorf("file %q, unconfirmed %v, runs %v", k.File, k.Unconfirmed, s.ByPurpose)
	}
}

func TestStopAtEndsLaterRuns(t *testing.T) {
	c := reseededConfig(t, failsWithRemark)
	rule := summaryOfCampaign(t, c).Findings[0].Signature
	c = reseededConfig(t, func(c scenarios.Task) bool {
		for c.Seed > 1 && !c.Bounds.Stop.Stopped() {
			runtime.Gosched()
		}
		return true
	})
	c.StopAt, c.Seeds.Last, c.Workers = []string{rule}, 3, 3
	c.Shrink, c.ShrinkRuns, c.Hang = 0, 0, 0
	if s := summaryOfCampaign(t, c); s.Runs != 1 || s.Interrupted {
		t.Errorf("%d runs, interrupted %v", s.Runs, s.Interrupted)
	}
}
