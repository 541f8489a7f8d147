package experiments

import (
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/internal/servers/holds"
)

func TestOneTrialDecidesWhetherAListedCauseApplies(t *testing.T) {
	stale := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "get saw an old value"}
	withClock := stale
	names.RenameByClock(&withClock)
	clock, race, otherRace := withClock.Identity(), names.Race("main.commit"), names.Race("main.vote")
	held := &holds.Goroutine{Gap: gapAt("main.commit (main.go:1)")}
	for _, c := range []struct {
		name           string
		listed, steers []string
		needs          string // "" for a bug that needs no listed cause
		trials         int
		want           string
	}{
		{name: "a clock", listed: []string{clock}, needs: clock, trials: 1, want: clock},
		{name: "a race", listed: []string{race, otherRace}, needs: race, trials: 1, want: race},
		{name: "one of two suspects", listed: []string{clock, race}, needs: race, trials: 3, want: race},
		{name: "another bug with the symptom", listed: []string{clock, race}, trials: 1, want: stale.Identity()},
		{name: "a race in another function", listed: []string{otherRace}, needs: race, want: stale.Identity()},
		{name: "a clock with another symptom", listed: []string{"LIN/own-judge: " + checker.ClockMark}, needs: clock, want: stale.Identity()},
		{name: "a steered run", listed: []string{race}, steers: []string{race}, want: stale.Identity()},
	} {
		trials := 0
		r := &Run{Outcome: &contract.Outcome{Violations: []checker.Violation{stale}}, Cache: new(Cache), Date: dated, HadWrongClock: true, Held: []*holds.Goroutine{held}}
		r.Config.SteerPast, r.Config.NoRemarks = c.steers, true
		r.Config.BeginTrials = func(*contract.Outcome) contract.Trials {
			work := new(further.Owner).Begin(t.Context(), "", further.Off)
			work.Given.Listed = names.SteeredPast(c.listed)
			return work
		}
		r.Repeat = func(config contract.Config, _ Change) (Result, error) {
			trials++
			o := new(contract.Outcome)
			if !slices.Contains(config.SteerPast, c.needs) {
				o.Violations = []checker.Violation{stale}
			}
			return Result{Outcome: o, Shown: dated(o.Violations)}, nil
		}
		if err := r.Explain(); err != nil || names.Of(r.Outcome.Violations[0]) != c.want || trials != c.trials {
			t.Errorf("%s: %s after %d trials, %v", c.name, names.Of(r.Outcome.Violations[0]), trials, err)
		}
	}
}

// The trial without the listed cause still has a known violation, whose rule is that of the failure.
func TestAKnownViolationInTheTrialClearsNoListedCause(t *testing.T) {
	stale := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "get saw an old value"}
	lost := stale
	lost.Mark = "get missed a write"
	race := names.Race("main.commit")
	r := &Run{Outcome: &contract.Outcome{Violations: []checker.Violation{lost, stale}}, Cache: new(Cache), Date: dated}
	r.Held = []*holds.Goroutine{{Gap: gapAt("main.commit (main.go:1)")}}
	r.Config.BeginTrials = func(*contract.Outcome) contract.Trials {
		work := new(further.Owner).Begin(t.Context(), "", further.Off)
		work.Given = contract.Leads{Listed: names.SteeredPast([]string{race}), Known: []string{names.Listed(stale.Identity())}}
		return work
	}
	r.Repeat = func(contract.Config, Change) (Result, error) {
		return Result{Outcome: new(contract.Outcome), Shown: dated([]checker.Violation{stale})}, nil
	}
	if err := r.trySuspects(); err != nil || !r.isDeciding {
		t.Errorf("the whole experiments do not decide the verdict: %v", err)
	}
}

func dated(all []checker.Violation) (shown []Shown) {
	for _, v := range all {
		shown = append(shown, Show(v, 1, false, nil, 0))
	}
	return shown
}

func TestSteeringSparesOnlyTheGapsOfAListedRace(t *testing.T) {
	steering := Steering(names.SteeredPast([]string{names.Race("main.commit")}))
	for place, want := range map[string]bool{"main.commit (main.go:1)": true, "main.vote (main.go:9)": false} {
		if steering.SparesGap(gapAt(place)) != want {
			t.Errorf("%s: want %v", place, want)
		}
	}
}

func gapAt(place string) native.Gap { return native.Gap{Place: &native.Place{Name: place}} }
