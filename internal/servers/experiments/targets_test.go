package experiments

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/internal/servers/holds"
)

var (
	crash      = checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: "exit code 1", Node: 1}
	laterCrash = checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: "exit code 2", Node: 1, At: 1}
	stands     = checker.Violation{Property: checker.Liveness, Rule: "no-progress"}
	oldRead    = checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "get saw an old value"}
	lostWrite  = checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "a lost write", Harm: checker.Harm{AfterRestart: true}}
)

// fakeRun returns a run whose trials show what a function returns, and the number of these trials.
func fakeRun(t *testing.T, all []checker.Violation, leads contract.Leads, try func(Change) ([]checker.Violation, []Restart)) (*Run, *int) {
	r, trials := &Run{Outcome: &contract.Outcome{Violations: slices.Clone(all)}, Cache: new(Cache), Date: dated}, new(int)
	r.Config.NoRemarks = true
	r.Config.BeginTrials = func(*contract.Outcome) contract.Trials {
		work := new(further.Owner).Begin(t.Context(), "", further.All)
		work.Given = leads
		return work
	}
	r.Repeat = func(_ contract.Config, change Change) (Result, error) {
		*trials++
		shows, restarts := try(change)
		return Result{Outcome: &contract.Outcome{Violations: shows}, Shown: dated(shows), Restarts: restarts}, nil
	}
	return r, trials
}

// In each case, the violations go away without the clock or the hold, and stay in all placebo trials.
func TestOnlyAFailureThatNeedsAClockOrAHoldGetsThatCause(t *testing.T) {
	const keeps, remarked, renamed, whole = "keeps", "remarked", "renamed", 1 + 2*recurrencesNeeded
	n1, n2 := []Restart{{Server: 1}}, []Restart{{Server: 2}}
	for _, c := range []struct {
		name           string
		all, known     []checker.Violation
		without        []checker.Violation // those of a trial without the cause
		inRun, inTrial []Restart
		isListed       bool // with its cause: the last violation
		want           []string
		trials         int
	}{
		{name: "an old read", all: []checker.Violation{oldRead}, inRun: n1, want: []string{renamed}, trials: whole},
		{name: "a standstill", all: []checker.Violation{stands}, want: []string{renamed}, trials: whole},
		{name: "a crash", all: []checker.Violation{crash, stands}, inRun: n1, inTrial: n1, want: []string{remarked, keeps}, trials: whole},
		{name: "another server restarts", all: []checker.Violation{crash, stands}, inRun: n1, inTrial: n2, want: []string{keeps, keeps}, trials: 1},
		{name: "it crashes otherwise", all: []checker.Violation{crash}, without: []checker.Violation{laterCrash}, want: []string{keeps}, trials: 1},
		{name: "a later crash", all: []checker.Violation{crash, laterCrash}, known: []checker.Violation{crash}, want: []string{keeps, keeps}},
		{name: "a lost write", all: []checker.Violation{lostWrite}, inRun: n1, inTrial: n2, want: []string{renamed}, trials: whole},
		{name: "no server restarts", all: []checker.Violation{lostWrite}, inRun: n1, want: []string{keeps}, trials: 1},
		{name: "a known read", all: []checker.Violation{oldRead}, known: []checker.Violation{oldRead}, want: []string{keeps}},
		{name: "after a known crash", all: []checker.Violation{crash, stands}, known: []checker.Violation{crash}, want: []string{keeps, keeps}},
		{name: "a listed name", all: []checker.Violation{stands, lostWrite}, inRun: n1, isListed: true, want: []string{renamed, renamed}, trials: whole},
	} {
		for _, isClock := range []bool{true, false} {
			held := &holds.Goroutine{Gap: gapAt("main.commit (main.go:1)")}
			var leads contract.Leads
			for _, v := range c.known {
				leads.Known = append(leads.Known, v.Identity())
			}
			if listed := c.all[len(c.all)-1]; c.isListed {
				map[bool]blame{true: blameClocks, false: blameRace(raceOf(held))}[isClock](&listed)
				leads.Loose = names.SteeredPast([]string{names.Of(listed)})
			}
			r, trials := fakeRun(t, c.all, leads, func(change Change) ([]checker.Violation, []Restart) {
				if change.Clocks.AreTrue() || change.Holds.Drops(held.Hold) {
					return c.without, c.inTrial
				}
				return c.all, c.inRun
			})
			r.Restarts, r.HadWrongClock = c.inRun, isClock
			experiment := r.Explain
			if !isClock {
				r.Held, experiment = []*holds.Goroutine{held}, r.NameRace
			}
			if err := experiment(); err != nil {
				t.Fatal(err)
			}
			var got []string
			for i, v := range r.Outcome.Violations {
				switch {
				case names.Of(v) != c.all[i].Identity():
					got = append(got, renamed)
				case v != c.all[i]:
					got = append(got, remarked)
				default:
					got = append(got, keeps)
				}
			}
			if !slices.Equal(got, c.want) || *trials != c.trials {
				t.Errorf("%s (clock: %v): %v after %d trials", c.name, isClock, got, *trials)
			}
		}
	}
}

func TestAnEntryForACrashWithAWrongClockCoversOnlyThat(t *testing.T) {
	entries := names.SteeredPast([]string{crash.Identity() + ", " + checker.ClockMark})
	for _, leads := range []contract.Leads{{Listed: entries}, {Shown: entries}, {Loose: entries}} {
		for _, needsClock := range []bool{true, false} {
			r, _ := fakeRun(t, []checker.Violation{crash}, leads, func(change Change) ([]checker.Violation, []Restart) {
				if needsClock && (change.Clocks.AreTrue() || change.Syncs != nil) { // the latter is the trial of a suspect
					return nil, nil
				}
				return []checker.Violation{crash}, nil
			})
			r.HadWrongClock = true
			if err := r.Explain(); err != nil || entries[0].Covers(r.Outcome.Violations[0]) != needsClock {
				t.Errorf("%+v: %s, %v", leads, r.Outcome.Violations[0].Identity(), err)
			}
		}
	}
}

func TestAKnownCrashAfterAPowerLossCostsOneTrial(t *testing.T) {
	elsewhere := laterCrash
	elsewhere.Node = 2
	for name, c := range map[string]struct {
		all, lossless []checker.Violation
		lacksSync     bool
	}{
		"it repeats":             {all: []checker.Violation{crash, crash, crash}, lossless: []checker.Violation{crash}},
		"a standstill follows":   {all: []checker.Violation{crash, stands}, lossless: []checker.Violation{crash}},
		"it crashes otherwise":   {all: []checker.Violation{crash, crash}, lossless: []checker.Violation{laterCrash}},
		"it needs the loss":      {all: []checker.Violation{crash}, lacksSync: true},
		"another server crashes": {all: []checker.Violation{crash}, lossless: []checker.Violation{elsewhere}, lacksSync: true},
	} {
		leads := contract.Leads{Known: []string{crash.Identity(), stands.Identity()}, Settled: []string{stands.Identity()}}
		r, trials := fakeRun(t, c.all, leads, func(change Change) ([]checker.Violation, []Restart) {
			if change.Syncs.loss > 0 && change.Syncs.upTo == 0 {
				return c.all, nil
			}
			return c.lossless, nil
		})
		lost := &files.Call{Verb: "write", Path: "/log", Number: 1, LacksSync: true}
		r.Trace = &SyncTrial{until: 2, frames: map[int][]native.Call{0: nil}, losses: []powerLoss{{lost: []*files.Call{lost}}}}
		r.PowerLosses, r.Outcome.Counts.PowerLosses = append(r.PowerLosses, 0), 1
		err := r.Explain()
		got := names.Of(r.Outcome.Violations[0])
		if err != nil || strings.HasPrefix(got, names.RuleMissingSync) != c.lacksSync || !c.lacksSync && *trials != 1 {
			t.Errorf("%s: %s after %d trials, %v", name, got, *trials, err)
		}
	}
}
