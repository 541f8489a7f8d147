package night

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	nightTime       = 75 * time.Second // so a search gets 25 runs of the 60 that it needs
	purposeSchedule = 85
)

// costly is a system like real servers. It makes no steps, and a run takes a second of the fake clock.
type costly struct {
	scenarios.Protocol
	*series
}

func (costly) Describe() scenarios.Description {
	return scenarios.Description{Chaotic: true}
}
func (c costly) NewWorld() scenarios.World { return c }

func (c costly) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return c.Protocol.NewVocabulary(append(extra, sim.Spec{
		Purpose: purposeSchedule, Name: "schedule", Class: sim.ClassTiming, Fields: sim.FieldA | sim.FieldEpoch, Value: sim.CountFormat{}, Doc: "a seed",
	})...)
}

func (c costly) Run(_ *sim.Vocabulary, task scenarios.Task) (*contract.Outcome, error) {
	o := &contract.Outcome{Steps: 1, Recorded: task.Overrides, Hits: slices.Repeat([]uint32{1}, len(task.Overrides))}
	fails := c.tonight.failsAlways || c.tonight.failsInSeeds && task.Noisy
	if len(task.Overrides) > 0 { // only a similar run has lines, and the first one tells it from the others
		seed := task.Overrides[0].Value.N
		if task.Until != "" && !c.tonight.failsAlways {
			c.similar = append(c.similar, seed)
		}
		fails = fails || c.tonight.failsInSimilar > 0 && slices.Index(c.similar, seed) == c.tonight.failsInSimilar
	} else if !task.Noisy {
		c.replays++
	}
	if fails {
		o.Violations = []checker.Violation{{Property: checker.Linearizability, Rule: "not-linearizable", Detail: "planted"}}
	}
	if c.isTimed {
		time.Sleep(time.Second)
	}
	return o, nil
}

// plannedNight is a build of that system, and its command.
type plannedNight struct {
	build                     string
	failsAlways, failsInSeeds bool
	failsInSimilar            int // the number of that run; 0 for none
	isListed                  bool
}

// series has the nights of one store.
type series struct {
	dir     string
	nights  int
	tonight plannedNight
	isTimed bool
	replays int     // tonight
	similar []int64 // in all nights
}

// play makes a night, and describes it: the similar runs, the exit code of its report, and the state of the finding.
func (s *series) play(t *testing.T, n plannedNight) string {
	t.Helper()
	register := catalogue(t, "register", "").Scenarios()[0]
	register.Protocol = costly{register.Protocol, s}
	cat, err := scenarios.NewCatalogue(register)
	must(t, err)
	s.nights++
	s.tonight, s.replays = n, 0
	first := uint64(100 * s.nights)
	c := campaign.Config{
		Catalogue: cat, Scenarios: []string{"register"}, Seeds: campaign.Range{First: first, Last: first + 9}, Time: nightTime, Workers: 1,
		Known: new(campaign.Known), Out: t.TempDir(),
	}
	if n.isListed {
		must(t, c.Known.Ignore("LIN", "the test"))
	}
	hints := func(string) campaign.Hints { return campaign.Hints{Program: "simrun"} }
	shard, err := Open(t.Context(), &c, Options{Dir: s.dir, Night: fmt.Sprint(s.nights), Build: n.build, Now: time.Now(), Every: time.Hour, Similar: 100, Hints: hints})
	must(t, err)
	defer shard.Close()
	begun, similarBefore := time.Now(), len(s.similar)
	s.isTimed = true
	must(t, shard.Replay(func(Replayed) {}))
	s.isTimed = false
	searched := len(s.similar) - similarBefore
	if took, most := time.Since(begun), nightTime/3+time.Duration(s.replays)*time.Second; n.failsInSimilar == 0 && took > most {
		t.Errorf("night %d: the stored cases took %v, and may take %v", s.nights, took, most)
	}
	if took := time.Since(begun); c.Time != nightTime-took {
		t.Errorf("night %d: after %v, the campaign gets %v", s.nights, took, c.Time)
	}
	if cases, _ := shard.store.Cases(shard.Night); s.replays != len(cases) {
		t.Errorf("night %d: %d replays of %d cases", s.nights, s.replays, len(cases))
	}
	_, err = campaign.Do(t.Context(), c)
	must(t, err)
	must(t, shard.End(0, ""))
	_, err = shard.store.Prune(1)
	must(t, err)
	h, err := shard.store.History(store.Expect{})
	must(t, err)
	code := h.Verdict().Code
	if undecided := shard.Undecided(); (code == 3) != (len(undecided) > 0) {
		t.Errorf("night %d: the report has %+v, and the campaign leaves %q undecided", s.nights, h.Verdict(), undecided)
	}
	return fmt.Sprintf("%d runs, code %d, %s", searched, code, h.Findings[0].State)
}

func TestASearchGoesOnInTheNextNight(t *testing.T) {
	type step struct {
		plannedNight
		want string
	}
	on := func(build, want string) step { return step{plannedNight{build: build}, want} }
	for name, c := range map[string]struct {
		steps    []step
		distinct int // similar runs; 0 if some repeat
	}{
		"one build": {distinct: 60, steps: []step{
			on("b", "25 runs, code 3, not seen"), on("b", "25 runs, code 3, not seen"), on("b", "10 runs, code 0, fixed"), on("b", "0 runs, code 0, fixed"),
		}},
		"a new build each day": {steps: []step{
			on("b", "25 runs, code 3, not seen"), on("c", "25 runs, code 3, not seen"), on("d", "10 runs, code 0, fixed"), on("e", "25 runs, code 0, fixed"),
		}},
		"listed": {distinct: 60, steps: []step{
			{plannedNight{build: "b", isListed: true}, "25 runs, code 0, not seen"}, on("c", "25 runs, code 3, not seen"), on("d", "10 runs, code 0, fixed"),
		}},
		"a build with the bug": {steps: []step{
			on("b", "25 runs, code 3, not seen"), {plannedNight{build: "c", failsInSeeds: true, isListed: true}, "25 runs, code 0, known"},
			on("d", "25 runs, code 3, not seen"), on("e", "25 runs, code 3, not seen"),
		}},
		"a late run has the finding": {distinct: 41, steps: []step{
			{plannedNight{build: "b", failsInSimilar: 40}, "25 runs, code 3, not seen"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &series{dir: t.TempDir()}
				s.play(t, plannedNight{build: "a", failsAlways: true})
				for i, step := range c.steps {
					if got := s.play(t, step.plannedNight); got != step.want {
						t.Errorf("night %d: %s, want %s", i+2, got, step.want)
					}
				}
				if last := c.steps[len(c.steps)-1].plannedNight; last.failsInSimilar > 0 {
					if got := s.play(t, last); got[len(got)-len("code 1, known"):] != "code 1, known" {
						t.Errorf("the last night: %s", got)
					}
				}
				if distinct := len(slices.Compact(slices.Sorted(slices.Values(s.similar)))); c.distinct > 0 && distinct != c.distinct {
					t.Errorf("%d different similar runs, want %d", distinct, c.distinct)
				}
			})
		})
	}
}

func TestNoRunBeginsAfterTheEndOfANight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for late, wantsCase := range map[time.Duration]bool{nightTime / 20: true, nightTime / 5: false} {
			s := &series{tonight: plannedNight{failsAlways: true}}
			register := catalogue(t, "register", "").Scenarios()[0]
			register.Protocol = costly{register.Protocol, s}
			cat, err := scenarios.NewCatalogue(register)
			must(t, err)
			c := campaign.Config{Catalogue: cat, Scenarios: []string{"register"}, Seeds: campaign.Range{First: 1, Last: 1}, Time: nightTime, Known: new(campaign.Known)}
			must(t, c.Known.Ignore("LIN", "the test"))
			begun := time.Now()
			shard, err := Open(t.Context(), &c, Options{Dir: t.TempDir(), Build: "a", Now: begun, Every: time.Hour, Hints: func(string) campaign.Hints { return campaign.Hints{} }})
			must(t, err)
			defer shard.Close()
			_, err = campaign.Do(t.Context(), c)
			must(t, err)
			time.Sleep(nightTime + late - time.Since(begun))
			s.isTimed = true
			must(t, shard.Complete())
			cases, _ := shard.store.Cases("")
			if took := time.Since(begun); (len(cases) > 0) != wantsCase || took > nightTime+max(late, nightTime/10+time.Second) {
				t.Errorf("%v late: %d cases of the known finding after %v", late, len(cases), took)
			}
		}
	})
}

// asking is costly with a missing sync, which one trial names if the run has that lead, and otherwise fifty.
type asking struct {
	costly
	trials *int
}

func (a asking) NewWorld() scenarios.World { return a }

func (a asking) Run(v *sim.Vocabulary, task scenarios.Task) (*contract.Outcome, error) {
	const cause = names.RuleMissingSync + ": the rename in main.put"
	o, err := a.costly.Run(v, task)
	if task.Until != "" || task.NoCauses || task.BeginTrials == nil {
		return o, err
	}
	trials, needed := task.BeginTrials(o), 50
	defer trials.End()
	if slices.ContainsFunc(trials.Leads().Shown, func(e names.Entry) bool { return e.Finding == cause }) {
		needed = 1
	}
	*a.trials += needed
	o.Violations[0].MissingSync.Identity = cause
	return o, err
}

func TestTheReplayOfACauseTriesThatCauseFirst(t *testing.T) {
	dir, trials := t.TempDir(), 0
	register := catalogue(t, "register", "").Scenarios()[0]
	register.Protocol = asking{costly{register.Protocol, &series{tonight: plannedNight{failsAlways: true}}}, &trials}
	cat, err := scenarios.NewCatalogue(register)
	must(t, err)
	for i, night := range []string{"a", "b"} {
		c := campaign.Config{Catalogue: cat, Scenarios: []string{"register"}, Seeds: campaign.Range{First: 1, Last: 1}, Workers: 1, Out: t.TempDir()}
		shard, err := Open(t.Context(), &c, Options{Dir: dir, Night: night, Build: night, Now: time.Now(), Every: time.Hour, Hints: func(string) campaign.Hints { return campaign.Hints{} }})
		must(t, err)
		defer shard.Close()
		reproduced := 0
		trials = 0
		must(t, shard.Replay(func(r Replayed) {
			if r.Outcome == store.Reproduced {
				reproduced++
			}
		}))
		if reproduced != i || trials != i {
			t.Errorf("night %s: %d cases have reproduced with %d trials", night, reproduced, trials)
		}
		_, err = campaign.Do(t.Context(), c)
		must(t, err)
	}
}
