package enginecmd

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/gotest"
	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// slowPackages stands for the packages a and b. In a, TestBulk is slow, and TestIdle runs in parallel to it. Only TestBulk
// can be stopped, so a busy machine has the same runs.
type slowPackages struct {
	config campaign.Config
	runs   []string                              // that have ended
	fails  func(seed uint64, withBulk bool) bool // of a
	skips  bool                                  // TestLater, unless it fails
	works  func(lines string) bool               // whether TestBulk takes CPU time; nil for always
	inBulk func() error                          // after the limit

	others, bulk time.Duration // the CPU times that a run reports; without bulk, TestBulk reports its real time
}

type slowPackage struct {
	*gotest.System
	all *slowPackages
}

func (p slowPackage) NewWorld() scenarios.World { return p }

func (p slowPackage) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	name, lines := p.Package.Name, ""
	for _, d := range c.Overrides {
		if d.Value.Text != "" {
			lines += " " + d.Value.Text
		}
	}
	withBulk := name == "a" && !strings.HasSuffix(lines, "TestBulk")
	listener, isWatched := c.Bounds.Stop.(scenarios.TestListener)
	used := p.all.others
	isIdle := p.all.works != nil && !p.all.works(lines)
	if isWatched && (!withBulk || isIdle || p.all.bulk > 0) {
		listener.(interface{ MeasureWith(func() time.Duration) }).MeasureWith(func() time.Duration { return used })
	}
	if isWatched && withBulk {
		listener.Running([]string{"TestIdle", "TestBulk"})
		used += p.all.bulk
		time.Sleep(max(2*p.all.config.PutLast, p.all.bulk))
		if listener.Stopped() || p.all.inBulk() != nil {
			return nil, new(sim.StoppedError)
		}
	}
	p.all.runs = append(p.all.runs, fmt.Sprint(name, c.Seed, lines))
	o := &contract.Outcome{InOrder: true}
	o.Evidence.Tests.Add(name, 1)
	if name == "a" && p.all.fails(c.Seed, withBulk) {
		o.Violations = []checker.Violation{{Property: checker.Test, Rule: "failed", Mark: "TestLater", Test: "TestLater", Detail: "TestLater: lost"}}
	} else if !p.all.skips {
		o.Evidence.Passed.Add(name+" TestLater", 1)
	}
	return o, nil
}

var usualDelays = gotest.Flags{MaxDelay: 10 * time.Millisecond}

func newSlowPackages() *slowPackages {
	p := &slowPackages{fails: func(uint64, bool) bool { return false }, inBulk: func() error { return nil }}
	p.config = campaign.Config{Scenarios: []string{"a", "b"}, Seeds: campaign.Range{First: 1, Last: 2}, Workers: 1, PutLast: time.Millisecond}
	var all []scenarios.Scenario
	for _, name := range p.config.Scenarios {
		system := &gotest.System{Package: Package{Name: name}, Flags: usualDelays}
		scenario := system.Scenario()
		scenario.Protocol = slowPackage{System: system, all: p}
		all = append(all, scenario)
	}
	p.config.Catalogue = must(scenarios.NewCatalogue(all...))
	return p
}

func TestSlowTestIsPutLast(t *testing.T) {
	p := newSlowPackages()
	s := must(campaign.Do(t.Context(), p.config))
	want := []string{"a1 TestIdle TestBulk", "a1 TestBulk", "b1", "a2 TestBulk", "b2", "a1", "a2"} // the first has TestIdle alone
	if !slices.Equal(p.runs, want) || s.Verdicts != [3]uint64{scenarios.Pass: 4} {
		t.Errorf("runs %q, verdicts %v", p.runs, s.Verdicts)
	}
	p.config.PutLast = 0
	if inOrder := must(campaign.Do(t.Context(), p.config)); inOrder.Digest != s.Digest {
		t.Error("the order has changed the digest")
	}
}

func TestSlowTestGetsItsShare(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		others, bulk time.Duration
		want         string // the seeds; those without TestBulk have a dash
	}{
		"after two limits that are too short": {others: 4 * ms, bulk: 7 * ms, want: "1- 2- 3- 4- 5- 6- 7- 8- 1 9- 2 3 4 5 6 7 8 9"},
		"faster than the others":              {others: 20 * ms, bulk: 3 * ms / 2, want: "1- 1 2 3 4 5 6 7 8 9"},
	} {
		p := newSlowPackages()
		p.config.Scenarios, p.config.Seeds.Last = []string{"a"}, 9
		p.others, p.bulk = c.others, c.bulk
		s := must(campaign.Do(t.Context(), p.config))
		got := strings.NewReplacer("a1 TestIdle TestBulk ", "", " TestBulk", "-", "a", "").Replace(strings.Join(p.runs, " "))
		if got != c.want || s.Verdicts != [3]uint64{scenarios.Pass: 9} {
			t.Errorf("%s: runs %q, verdicts %v", name, got, s.Verdicts)
		}
	}
}

func TestFailuresBesideASlowTest(t *testing.T) {
	for name, c := range map[string]struct {
		fails  func(seed uint64, withBulk bool) bool
		counts uint64
	}{
		"always":            {fails: func(uint64, bool) bool { return true }, counts: 2},
		"caused by it":      {fails: func(_ uint64, withBulk bool) bool { return withBulk }, counts: 2},
		"needs its setup":   {fails: func(_ uint64, withBulk bool) bool { return !withBulk }},
		"flaky, without it": {fails: func(seed uint64, withBulk bool) bool { return !withBulk && seed == 2 }, counts: 1},
	} {
		p := newSlowPackages()
		p.fails = c.fails
		if s := must(campaign.Do(t.Context(), p.config)); s.Verdicts[scenarios.Violation] != c.counts {
			t.Errorf("%s: verdicts %v", name, s.Verdicts)
		}
	}
}

func TestOnlyEvidenceWithdrawsAFailure(t *testing.T) {
	system := &gotest.System{Flags: usualDelays}
	for name, c := range map[string]struct {
		fails     func(seed uint64) bool // without TestBulk
		skips     bool
		withdrawn int
	}{
		"in one seed":     {fails: func(seed uint64) bool { return seed == 1 }},
		"in most seeds":   {fails: func(seed uint64) bool { return seed%4 != 0 }},
		"with any delay":  {fails: func(seed uint64) bool { return seed == 1 || system.DelayLevel(seed) > 0 }},
		"never passes":    {fails: func(uint64) bool { return true }, skips: true},
		"needs the setup": {fails: func(uint64) bool { return true }, withdrawn: 1},
	} {
		p := newSlowPackages()
		p.config.Seeds.Last, p.skips = 1, c.skips
		p.fails = func(seed uint64, withBulk bool) bool { return !withBulk && c.fails(seed) }
		if s := must(campaign.Do(t.Context(), p.config)); len(s.Withdrawn) != c.withdrawn || len(s.Findings) != 1-c.withdrawn {
			t.Errorf("%s: findings %v, withdrawn %v", name, s.Findings, s.Withdrawn)
		}
	}
}

func TestStatusBeforeTheFirstEvent(t *testing.T) {
	var stdout, stderr strings.Builder
	show := statusEvents(&stdout, &stderr)
	show("", "2s: listing")
	show("a", "4s: building")
	show("", "8s: 1 run")
	if stderr.String() != "go: finding packages (2s: listing)\n" || strings.Count(stdout.String(), `"Package":"a"`) != 2 {
		t.Errorf("stdout %q, stderr %q", &stdout, &stderr)
	}
}

func TestSlowTestMustEndToPass(t *testing.T) {
	p := newSlowPackages()
	ctx, interrupt := context.WithCancel(t.Context())
	p.inBulk = func() error { interrupt(); return ctx.Err() }
	s := must(campaign.Do(ctx, p.config))
	if !s.Interrupted || s.Verdicts != [3]uint64{scenarios.Pass: 2, scenarios.Inconclusive: 2} || s.Totals[0].Evidence.TestsLeft.Sum() != 2 {
		t.Errorf("interrupted: %v, verdicts %v", s.Interrupted, s.Verdicts)
	}
	if n := s.Totals[0].Evidence.TestsPutLast; n != 2 {
		t.Errorf("%d tests count as put last", n)
	}

	p = newSlowPackages()
	p.config.Time, p.config.Seeds.Last = time.Nanosecond, math.MaxUint64
	must(campaign.Do(t.Context(), p.config))
	if !slices.Contains(p.runs, "a1") {
		t.Errorf("the end of the time drops a run that has begun: %q", p.runs)
	}
}

func TestFirstPackageRunsBeforeTheOthersAreBuilt(t *testing.T) {
	for built := 1; built <= 2; built++ {
		p, ran, broken := newSlowPackages(), make(chan struct{}, 4), errors.New("it does not build")
		p.config.PutLast = 0
		p.config.Ran = func(campaign.Run, *scenarios.Result) { ran <- struct{}{} }
		p.config.Build = func(_ context.Context, ready func(int)) error {
			for i := range built {
				ready(i)
				<-ran
			}
			return broken
		}
		if _, err := campaign.Do(t.Context(), p.config); err != broken || slices.Contains(p.runs, "b1") != (built == 2) {
			t.Errorf("%d built: %v, runs %q", built, err, p.runs)
		}
	}
}

func TestOnlyItsOwnWorkMakesATestSlow(t *testing.T) {
	for name, works := range map[string]func(string) bool{
		"on a busy machine":   func(string) bool { return false },
		"only beside another": func(lines string) bool { return lines == "" },
	} {
		p := newSlowPackages()
		p.works = works
		must(campaign.Do(t.Context(), p.config))
		whole := slices.DeleteFunc(slices.Clone(p.runs), func(run string) bool { return strings.Contains(run, " ") })
		if !slices.Equal(whole, []string{"a1", "b1", "a2", "b2"}) {
			t.Errorf("%s: %q", name, p.runs)
		}
	}
}

func TestPackagesWithoutTestsAreBuiltLast(t *testing.T) {
	p := newSlowPackages()
	p.config.PutLast = 0
	p.config.BuildRest = func(context.Context) error { return fmt.Errorf("broken after %d runs", len(p.runs)) }
	if _, err := campaign.Do(t.Context(), p.config); fmt.Sprint(err) != "broken after 4 runs" {
		t.Error(err)
	}
}

// endlessPackage fails with seed 1, once the run of seed 2 has begun. That run ends only when the campaign stops it.
type endlessPackage struct {
	*gotest.System
	begun chan struct{}
}

func (p endlessPackage) NewWorld() scenarios.World { return p }

func (p endlessPackage) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	if c.Seed == 1 {
		<-p.begun
		return &contract.Outcome{InOrder: true, Violations: []checker.Violation{{Property: checker.Test, Rule: "failed", Mark: "TestA"}}}, nil
	}
	close(p.begun)
	for !c.Bounds.Stop.Stopped() {
		runtime.Gosched()
	}
	return nil, new(sim.StoppedError)
}

func TestFailFastEndsTheTestsOfLaterSeeds(t *testing.T) {
	system := &gotest.System{Package: Package{Name: "a"}, Flags: usualDelays}
	scenario := system.Scenario()
	scenario.Protocol = endlessPackage{System: system, begun: make(chan struct{})}
	s := must(campaign.Do(t.Context(), campaign.Config{
		Catalogue: must(scenarios.NewCatalogue(scenario)), Scenarios: []string{"a"},
		Seeds: campaign.Range{First: 1, Last: 2}, Workers: 2, StopAt: []string{"TEST"},
	}))
	if s.Verdicts != [3]uint64{scenarios.Violation: 1} || s.Interrupted {
		t.Errorf("verdicts %v, interrupted %v", s.Verdicts, s.Interrupted)
	}
}
