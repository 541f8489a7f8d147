//go:build linux && amd64

package cluster

import (
	"errors"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// failingSeedFile returns the file of the first seed that fails, as a campaign writes it before any further run.
func failingSeedFile(t *testing.T, cat *scenarios.Catalogue) string {
	t.Helper()
	for seed := uint64(1); seed <= 20; seed++ {
		c, err := cat.Case("mixed", seed)
		if err != nil {
			t.Fatal(err)
		}
		res := mustRun(t, scenarios.NewRunner(cat), c, scenarios.RunOptions{NoCauses: true})
		if res.Verdict != scenarios.Violation {
			continue
		}
		text, err := campaign.Text(cat, c, res, "a.seed", campaign.Hints{})
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	t.Fatal("no seed fails")
	return ""
}

func TestRecordedLinesKeepAFindingThatItsSeedLoses(t *testing.T) {
	cat := catalogueOf(t, systemOf(t, "no-sync", "#faults", "survives = ['power']"))
	text := failingSeedFile(t, cat)
	replay := func(text string) (*scenarios.SeedFile, *campaign.Replayed) {
		file, err := cat.ParseSeedFile("a.seed", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		v, _ := cat.Vocabulary("mixed")
		quiet, err := v.ParseMask("quiet power,power-at,aim-power,blackout * *")
		if err != nil {
			t.Fatal(err)
		}
		file.Case.Masks = append(file.Case.Masks, quiet) // as if another search chose other faults
		r, err := campaign.Replay(cat, file, scenarios.RunOptions{NoCauses: true}, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		return file, r
	}
	for _, saved := range []string{text, strings.ReplaceAll(text, "\n", " \r\n")} {
		if file, r := replay(saved); r.Outcome != campaign.Reproduced || !r.SameDigest || file.Case.Base.Noisy || file.IsEdited {
			t.Errorf("%v, with the same digest: %t", r, r.SameDigest)
		}
	}
	edited := strings.Replace(text, "masks = []", `masks = ["quiet late * *"]`, 1)
	if file, r := replay(edited); r.Outcome == campaign.Reproduced || !file.IsEdited {
		t.Errorf("the lines overrule an edit: %v", r)
	}
}

// afterQuestions stops a run when it has asked so often.
type afterQuestions struct{ left atomic.Int64 }

func (a *afterQuestions) Stopped() bool { return a.left.Add(-1) < 0 }

func TestAStoppedRunListsItsFaults(t *testing.T) {
	cat := catalogueOf(t, systemOf(t, "no-sync", "#faults", "survives = ['power']"))
	file, err := cat.ParseSeedFile("a.seed", []byte(failingSeedFile(t, cat)))
	if err != nil {
		t.Fatal(err)
	}
	stop, runner := new(afterQuestions), scenarios.NewRunner(cat)
	stop.left.Store(math.MaxInt64)
	mustRun(t, runner, file.Case, scenarios.RunOptions{NoCauses: true, NoRemarks: true, Stop: stop})
	stop.left.Store((math.MaxInt64 - stop.left.Load()) / 2)
	_, err = runner.Run(file.Case, scenarios.RunOptions{Stop: stop})
	stopped, ok := errors.AsType[*sim.StoppedError](err)
	if !ok {
		t.Fatal(err)
	}
	hang := campaign.HangError{Recorded: stopped.Recorded}
	text, err := campaign.Text(cat, file.Case, hang.Result(), "a.seed", campaign.Hints{})
	if err != nil || !strings.Contains(string(text), "\n// recorded: power-at ") {
		t.Errorf("%v\n%s", err, text)
	}
	if back, err := cat.ParseSeedFile("a.seed", text); err != nil || back.IsEdited || len(back.Case.Overrides) != len(file.Case.Overrides) || back.Explicit() == nil {
		t.Errorf("the lines are lost, or change the case: %v", err)
	}
}
