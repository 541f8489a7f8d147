//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
)

// trialCounter implements scenarios.RunObserver and contract.Stopwatch.
type trialCounter struct {
	further.Halt
	trials int
}

func (c *trialCounter) Start() contract.Stopwatch { return c }
func (c *trialCounter) Stop()                     {}

func (c *trialCounter) Trial() (end func()) {
	c.trials++
	return func() {}
}

// withLeads makes a run that gets only the trials which decide its verdict.
func withLeads(t *testing.T, cat *scenarios.Catalogue, c *scenarios.Case, leads contract.Leads) (r trial, trials int) {
	t.Helper()
	return withLimit(t, cat, c, leads, further.Off)
}

func withLimit(t *testing.T, cat *scenarios.Catalogue, c *scenarios.Case, leads contract.Leads, limit further.Limit) (r trial, trials int) {
	t.Helper()
	counter := new(trialCounter)
	cat = cat.Observed(counter).Supervised(func(*scenarios.Case, *scenarios.Result) contract.Trials {
		work := new(further.Owner).Begin(t.Context(), "", limit)
		work.Given = leads
		return work
	})
	r.Result = mustRun(t, scenarios.NewRunner(cat), c, scenarios.RunOptions{NoRemarks: true})
	return r, counter.trials
}

func TestAListedSyncCostsFewTrialsOrNone(t *testing.T) {
	lines := append(slices.Clone(writesAndDeletes), lossOfPower)
	v, _ := withBugs(t, "rename", lines...).Primary()
	listed := []names.Entry{{Finding: lostRename, Version: names.Version, Limits: names.LimitsOf(v)}}
	otherPath := []names.Entry{{Finding: lostRename, Version: names.Version, Limits: names.Limits{Callers: []string{"main.other < main.main"}}}}
	for _, c := range []struct {
		name, bugs      string
		listed, steered []names.Entry
		trials          int
		fails, isKnown  bool
	}{
		{name: "the listed bug", bugs: "rename", listed: listed, trials: 3, fails: true, isKnown: true},
		{name: "another bug", bugs: "rename forgets", listed: listed, trials: 1, fails: true},
		{name: "another path to the call", bugs: "rename", listed: otherPath, trials: 1, fails: true},
		{name: "steered", bugs: "rename", listed: listed, steered: listed},
		{name: "steered, with another bug", bugs: "rename forgets", listed: listed, steered: listed, fails: true},
		{name: "steered past another path", bugs: "rename", listed: otherPath, steered: otherPath, fails: true},
	} {
		cat, made := caseWithBugs(t, plainClient, c.bugs, lines...)
		made.Options.Run.SteerPast = names.Steering(c.steered)
		r, trials := withLeads(t, cat, made, contract.Leads{Listed: c.listed})
		found, fails := r.Primary()
		if fails != c.fails || trials != c.trials || fails && c.listed[0].Covers(found) != c.isKnown {
			t.Errorf("%s: %q after %d trials", c.name, r.findings(), trials)
		}
	}
}

func TestASuspectedSyncHidesNoBugOfTheRecovery(t *testing.T) {
	sync := names.SteeredPast([]string{"DUR/missing-sync: the resize in main.prepare, called by main.main"})
	for limit, leads := range map[further.Limit]contract.Leads{further.Off: {Listed: sync}, further.All: {Shown: sync}} {
		cat, made := caseWithBugs(t, plainClient, "fears-segment", append(slices.Clone(writesAndDeletes), lossOfPower)...)
		r, _ := withLimit(t, cat, made, leads, limit)
		if v, _ := r.Primary(); !v.MissingSync.IsRecovery || sync[0].Covers(v) {
			t.Errorf("%+v: %q", leads, r.findings())
		}
	}
}

func TestARunWithAnUntriedHangStillShowsAnotherBug(t *testing.T) {
	s := systemOf(t, "later:exit stop:starts-poller")
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 2*time.Second, "term-at n2 #0 = at 500ms for 100ms")))
	if err != nil {
		t.Fatal(err)
	}
	file.Case.Options.Run.EarlyEnd = false // the crash comes before the kill
	shown := names.SteeredPast([]string{"LIVE/" + names.RuleNoExit + ": an endless wait in main.poll"})
	r, trials := withLeads(t, cat, file.Case, contract.Leads{Shown: shown, SkipsShownHangs: true})
	if r.Signature != "CRASH/program-ended" || !strings.Contains(r.Undecided, "got no trial") || trials != 0 {
		t.Errorf("%v %q, %q after %d trials", r.Verdict, r.findings(), r.Undecided, trials)
	}
}

func TestOnlyAProvenHangGetsABriefTrial(t *testing.T) {
	const wait = "LIVE/" + names.RuleNoExit + ": an endless wait in "
	const polls, job, other = wait + "main.poll", wait + "main.countDown", wait + "main.other"
	entries := func(name string) []names.Entry { return names.SteeredPast([]string{name}) }
	timed := func(listed string) contract.Leads { return contract.Leads{Listed: entries(listed), IsTimed: true} }
	const withCalm = 2 // one trial shows what the signal means
	for _, c := range []struct {
		name, how string
		leads     contract.Leads
		proven    string // by a whole trial of an earlier run
		steered   []string
		trials    int
		want      scenarios.Verdict
	}{
		{name: "listed", how: "starts-poller", leads: timed(polls), proven: polls, trials: withCalm, want: scenarios.Violation},
		{name: "another one is listed", how: "starts-poller", leads: timed(other), proven: other, trials: withCalm + 1, want: scenarios.Violation},
		{name: "a long job beside it", how: "counts-down", leads: timed(polls), proven: polls, trials: withCalm + 1},
		{name: "a listed hang has become a job", how: "counts-down", leads: timed(job), trials: withCalm},
		{name: "a stored hang has become a job", how: "counts-down", leads: contract.Leads{Shown: entries(job)}, trials: withCalm},
		{name: "no time limit", how: "counts-down", leads: contract.Leads{Listed: entries(job), Shown: entries(job)}, proven: job, trials: withCalm},
		{name: "steered", how: "starts-poller", steered: []string{polls}},
		{name: "steered past another one", how: "starts-poller", steered: []string{other}, trials: withCalm, want: scenarios.Violation},
		{name: "untried", how: "starts-poller", leads: contract.Leads{Shown: entries(polls), SkipsShownHangs: true}, want: scenarios.Inconclusive},
	} {
		s := systemOf(t, "stop:"+c.how)
		if c.proven != "" {
			s.hangs.Store(c.proven, true)
		}
		cat := catalogueOf(t, s)
		file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 2*time.Second, termN1)))
		if err != nil {
			t.Fatal(err)
		}
		file.Case.Options.Run.SteerPast = c.steered
		if r, trials := withLeads(t, cat, file.Case, c.leads); r.Verdict != c.want || trials != c.trials {
			t.Errorf("%s: %v %q after %d trials", c.name, r.Verdict, r.findings(), trials)
		}
	}
}
