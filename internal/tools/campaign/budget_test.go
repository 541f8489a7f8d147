package campaign

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/contract"
	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	frequentSync = "DUR/missing-sync: the rename in main.put"
	rareSync     = "DUR/missing-sync: the write in main.log"
)

// planted stands for real servers, in the fake time of package synctest. Half of its seeds lose a write to one missing sync, and
// some others to a second one. Each run and each trial takes the same time.
type planted struct {
	reseeded
	run      time.Duration
	hasRare  func(seed uint64) bool
	inTrials func() // may be nil
}

func (planted) Steers(string) bool { return true }

func (p planted) Take(o *scenarios.Options) {
	p.Protocol.Take(o)
	o.Run.SteerPast = nil
}

func (p planted) NewWorld() scenarios.World { return plantedWorld{planted: p} }

type plantedWorld struct{ planted }

func (w plantedWorld) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	time.Sleep(w.run + time.Duration(c.Seed%7)*time.Millisecond)
	if c.Bounds.Stop != nil && c.Bounds.Stop.Stopped() {
		return nil, new(sim.StoppedError)
	}
	o, cause := &contract.Outcome{Digest: c.Seed + 1, Steps: 1}, ""
	switch {
	case w.hasRare(c.Seed):
		cause = rareSync
	case c.Seed%2 == 0 && !slices.Contains(c.SteerPast, frequentSync):
		cause = frequentSync
	default:
		return o, nil
	}
	o.Violations = []checker.Violation{{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "a lost write", Detail: "planted"}}
	if c.Until == "" && !c.NoDigest && !c.NoCauses {
		w.explain(c, o, cause)
	}
	return o, nil
}

// explain makes trials as package experiments does: one for a suspect, and ten for another cause.
func (w plantedWorld) explain(c scenarios.Task, o *contract.Outcome, cause string) {
	trials := c.BeginTrials(o)
	defer trials.End()
	if w.inTrials != nil {
		w.inTrials()
	}
	try := func(isPermitted bool) bool {
		if isPermitted {
			defer c.Stopwatch.Trial()()
			time.Sleep(w.run)
		}
		return isPermitted
	}
	isCause := func(e names.Entry) bool { return e.Finding == cause }
	leads := trials.Leads()
	isShown := slices.ContainsFunc(leads.Listed, isCause) && try(trials.Decide("", 0)) || slices.ContainsFunc(leads.Shown, isCause) && try(trials.Next("", 0))
	for made := 0; !isShown && try(trials.Next("", 0)); made++ {
		isShown = made == 9
	}
	if o.Violations[0].Parts.IsCutShort = !isShown; isShown {
		o.Violations[0].MissingSync = checker.MissingSync{Identity: cause, Call: "rename"}
	}
}

func plantedConfig(t *testing.T, p planted) Config {
	c := reseededConfig(t, nil)
	register := c.Catalogue.Scenarios()[0]
	p.reseeded = register.Protocol.(reseeded)
	if p.hasRare == nil {
		p.hasRare = func(uint64) bool { return false }
	}
	register.Protocol = p
	var err error
	if c.Catalogue, err = scenarios.NewCatalogue(register); err != nil {
		t.Fatal(err)
	}
	c.Seeds.Last, c.ShrinkRuns, c.Every = math.MaxUint64, 100, time.Minute
	return c
}

func listing(finding string) *Known {
	return &Known{entries: []KnownEntry{{Rule: names.RuleMissingSync, Finding: finding, Version: names.Version}}}
}

func identitiesOf(s *Summary) (all []string) {
	for _, f := range s.Findings {
		all = append(all, f.Identity)
	}
	return all
}

func TestAFrequentBugLeavesTheTimeToNewSeeds(t *testing.T) {
	for _, run := range []time.Duration{500 * time.Millisecond, 3 * time.Second} {
		for _, workers := range []int{1, 3} {
			for _, known := range []*Known{nil, listing(frequentSync)} {
				synctest.Test(t, func(t *testing.T) {
					c := plantedConfig(t, planted{run: run})
					c.Time, c.Workers, c.Known = 5*time.Minute, workers, known
					s := summaryOfCampaign(t, c)
					name := fmt.Sprintf("runs of %v, %d workers, listed %v", run, workers, known != nil)
					if share := 100 * time.Duration(s.Runs) * run / s.Wall / time.Duration(workers); share < 75 || s.Wall > c.Time+c.Time/10 {
						t.Errorf("%s: new seeds have %d %% of %v: %v", name, share, s.Wall, runsIn(s))
					}
					if known != nil {
						u := s.Known[0]
						if s.Findings != nil || u.Runs == 0 || runsIn(s)[ForDeciding] != u.Runs || u.Steered < 6*u.Tried || u.Steered+u.Tried != s.Runs {
							t.Errorf("%s: findings %v, entry %+v, runs %v", name, s.Findings, u, runsIn(s))
						}
						return
					}
					untried := s.UntriedLike(frequentSync).Count
					if !slices.Equal(identitiesOf(s), []string{frequentSync}) || s.Findings[0].Count+untried != s.Verdicts[scenarios.Violation] || untried == 0 {
						t.Errorf("%s: findings %v, and %d untried runs of %d", name, s.Findings, untried, s.Verdicts[scenarios.Violation])
					}
					if k := s.Kept[0]; run < time.Second && (k.Small == "" || k.Unconfirmed) {
						t.Errorf("%s: the finding has no small case: %v", name, k.Unkept)
					}
				})
			}
		}
	}
}

func TestWithoutATimeTheResultsDoNotDependOnTheWorkers(t *testing.T) {
	var first *Summary
	for _, workers := range []int{1, 8} {
		synctest.Test(t, func(t *testing.T) {
			c := plantedConfig(t, planted{run: time.Second, hasRare: func(seed uint64) bool { return seed%25 == 0 }})
			c.Seeds.Last, c.Workers, c.ShrinkRuns = 400, workers, 0
			s := summaryOfCampaign(t, c)
			if !slices.Equal(identitiesOf(s), []string{frequentSync, rareSync}) || s.Untrieds == nil || runsIn(s)[ForExperiments] > 300 {
				t.Errorf("%d workers: findings %v, untried %v, runs %v", workers, s.Findings, s.Untrieds, runsIn(s))
			}
			if first == nil {
				first = s
			}
			if !slices.Equal(s.Findings, first.Findings) || !reflect.DeepEqual(s.Untrieds, first.Untrieds) || s.Digest != first.Digest {
				t.Errorf("findings %v and %v, untried %v and %v", first.Findings, s.Findings, first.Untrieds, s.Untrieds)
			}
		})
	}
}

func TestThePrintedEntryOfEachCauseSteers(t *testing.T) {
	for _, name := range []string{frequentSync, names.Race("main.(*raft).start"), "LIN/not-linearizable: " + checker.ClockMark} {
		var known Known
		err := known.Parse(nil, "known.toml", []byte(strings.Join(KnownLines(name), "\n")))
		if got := names.Steering(known.causes("mixed", time.Time{})); err != nil || !slices.Equal(got, []string{name}) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestNoLimitRationsTheTrialThatDecides(t *testing.T) {
	seed := uint64(2)
	for isSteeredSeed(seed) {
		seed += 2
	}
	for _, isRare := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := plantedConfig(t, planted{run: time.Minute, hasRare: func(uint64) bool { return isRare }})
			c.Seeds.First, c.Time, c.Known = seed, time.Second, listing(frequentSync)
			if s := summaryOfCampaign(t, c); s.Runs != 1 || (s.Verdicts[scenarios.Violation] == 1) != isRare || s.Wall > 3*time.Minute {
				t.Errorf("another bug %v: verdicts %v after %v", isRare, s.Verdicts, s.Wall)
			}
		})
	}
}

func TestAFailureInASteeredRunReplaysWithoutTheList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := plantedConfig(t, planted{run: time.Second, hasRare: isSteeredSeed})
		c.Seeds.Last, c.Known, c.ShrinkRuns = 5, listing(frequentSync), 0
		k := summaryOfCampaign(t, c).Kept[0]
		file, err := Read(c.Catalogue, k.File)
		if err != nil || k.Identity != rareSync || !slices.Equal(file.Case.Options.Run.SteerPast, []string{frequentSync}) {
			t.Errorf("%s: %+v, %v", k.Identity, file, err)
		}
	})
}

func TestAnInterruptLeavesAFailureWithoutItsExperiments(t *testing.T) {
	for _, known := range []*Known{nil, {entries: []KnownEntry{{Rule: "LIN", Detail: "needs the disk model posix"}}}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			c := plantedConfig(t, planted{inTrials: interrupt})
			c.Seeds, c.Known = Range{First: 2, Last: 2}, known
			if s, err := Do(ctx, c); err != nil || len(s.Kept) != 1 || !isCutShort(s.Kept[0].Result) || !s.Interrupted {
				t.Errorf("%v, %d runs, findings %v", err, s.Runs, s.Findings)
			}
		})
	}
}

func TestAnInterruptAbandonsAnEndlessLoopOfACore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		endless := make(chan struct{})
		defer close(endless)
		c := coreConfig(t, func() {
			interrupt()
			<-endless
		})
		dropped := 0
		c.Dropped = func(string, uint64, string) { dropped++ }
		if s, err := Do(ctx, c); err != nil || !s.Interrupted || s.Runs != 0 || dropped != 1 {
			t.Errorf("%v, %d runs, %d dropped", err, s.Runs, dropped)
		}
	})
}

func TestWhoGoesNext(t *testing.T) {
	const run = time.Second
	var (
		repeat      = request{task: explaining, isRepeat: true, harm: summary.WrongData, run: run, wanted: 2 * run}
		newExit     = request{task: explaining, harm: summary.Exit, run: run, wanted: 12 * run}
		newLoss     = request{task: explaining, harm: summary.WrongData, run: run, wanted: 12 * run}
		exitSearch  = request{task: searching, harm: summary.Exit, run: run, wanted: 100 * run}
		lossSearch  = request{task: searching, harm: summary.WrongData, run: run, wanted: 100 * run}
		laterSearch = request{task: searching, harm: summary.WrongData, stage: begun, run: run, wanted: 100 * run}
	)
	order := []request{newLoss, newExit, lossSearch, exitSearch, laterSearch, repeat}
	b := budget{workers: 1, hasSeedsLeft: true, whole: 10 * time.Hour, elapsed: time.Hour, untilEnd: 9 * time.Hour}
	for i, want := range order {
		waiting := slices.Clone(order[i:])
		slices.Reverse(waiting)
		if got, limit, ok := b.next(waiting); got != want || limit < want.wanted || !ok {
			t.Errorf("%+v goes before %+v, with %v", got, want, limit)
		}
	}
	early := budget{workers: 1, hasSeedsLeft: true, whole: 5 * time.Minute, elapsed: 10 * time.Second, untilEnd: 5 * time.Minute}
	if _, _, ok := early.next([]request{exitSearch}); ok {
		t.Error("a long search begins before the seeds have had their part")
	}
	late := early
	late.elapsed, late.untilEnd = 4*time.Minute, time.Minute
	if _, limit, ok := late.next([]request{{task: keeping, run: 10 * run, wanted: 200 * run}}); !ok || limit != unlimited {
		t.Errorf("the class of a slow Go test gets %v, and begins: %v", limit, ok)
	}
	if _, limit, _ := early.next([]request{newExit}); limit != early.left()/2 {
		t.Errorf("an exit gets %v of %v, which leaves too little for a worse finding", limit, early.left())
	}
}

func TestSearchesOfACoreEndInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := coreConfig(t, func() { time.Sleep(100 * time.Millisecond) })
		c.Seeds.Last, c.Time, c.Shrink = math.MaxUint64, 10*time.Second, time.Minute
		if s := summaryOfCampaign(t, c); s.Wall > 11*time.Second || len(s.Kept) != 5 || slices.ContainsFunc(s.Kept, func(k Kept) bool { return k.File == "" }) {
			t.Errorf("%d files after %v", len(s.Kept), s.Wall)
		}
	})
}

// slowCore has five bugs.
type slowCore struct {
	scenarios.Protocol
	work func()
}

func coreConfig(t *testing.T, work func()) Config {
	c := reseededConfig(t, nil)
	register := c.Catalogue.Scenarios()[0]
	register.Protocol = slowCore{Protocol: register.Protocol.(reseeded).Protocol, work: work}
	c.Catalogue, _ = scenarios.NewCatalogue(register)
	return c
}

func (c slowCore) NewWorld() scenarios.World { return c }

func (core slowCore) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	core.work()
	v := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: fmt.Sprint("bug ", c.Seed%5)}
	return &contract.Outcome{Violations: []checker.Violation{v}}, nil
}
