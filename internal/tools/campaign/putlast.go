package campaign

// After a Go test has taken longer than Config.PutLast, each seed of its package first gets a preview: a run without that
// test. The whole runs come later, and replace the previews. So a campaign that ends has the runs that it has without previews,
// and still finds what tests do to each other. A preview counts only if its whole run is not made, or lacks its failure.
//
// The previews may never end, so whole runs get as much CPU time as the previews have taken. The slow test may never end
// either. So such an early run has a limit, which doubles each time that it stops a run.

import (
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/scenarios"
)

// TestWatcher hears of Go tests before their runs count. Several goroutines call it.
type TestWatcher interface {
	// Failed gets each failure that is not known, in the middle of its run. It may get one several times.
	Failed(run Run, v checker.Violation)
	// PutLast gets a test that has taken longer than Config.PutLast.
	PutLast(scenario, test string)
	// BeginsLast is called before each run that was put last, once no further preview goes before it.
	BeginsLast(scenario string)
}

// mostHeld bounds the results that wait in memory for a run that was put last.
const mostHeld = 10_000

// lastRuns has the runs that were put last.
type lastRuns struct {
	mutex   sync.Mutex
	heavy   map[string][]string // the tests, by scenario
	waiting []*lastRun
	probes  probes

	credit    time.Duration            // the CPU time of the previews, less that of the early runs
	tooShort  time.Duration            // the highest limit that has stopped an early run
	tolerated map[string]time.Duration // by scenario: replaces a lower Config.PutLast; see settle

	haveBegun atomic.Bool
	limits    sync.Map // a time.Duration by testOf; see raisedLimit
}

type testOf struct{ scenario, name string }

type lastRun struct {
	index    uint64
	isNeeded bool // also after Config.Time; only this seed may make its test endless

	took       time.Duration       // the CPU time of its preview
	without    string              // of its preview
	violations []checker.Violation // of its preview
}

// lastRunOf returns nil unless the result is a preview.
func lastRunOf(r result) *lastRun {
	if !r.isPreview {
		return nil
	}
	last := &lastRun{index: r.index, isNeeded: r.needsWhole, took: r.used, without: r.without}
	if r.result != nil {
		last.violations = slices.Clone(r.result.Violations)
	}
	return last
}

// putsLast reports whether a run may be put last. Checkpoints and Config.StopAt need the results in their order. Whole runs get
// the second half of Config.Time.
func (t *team) putsLast(index uint64) bool {
	c := &t.config
	return c.Journal == nil && len(c.StopAt) == 0 && (index < t.least || !t.hasLessTimeThan(c.Time/2))
}

// heavyIn returns the heavy tests of a scenario, and the CPU time above which another one is heavy.
func (t *team) heavyIn(scenario string) (tests []string, limit time.Duration) {
	l := &t.last
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.heavy[scenario], max(t.config.PutLast, l.tolerated[scenario])
}

// addHeavy returns all heavy tests of a scenario. The second heavy row of a table stands for the whole table.
func (t *team) addHeavy(scenario string, tests []string) []string {
	l := &t.last
	l.mutex.Lock()
	defer l.mutex.Unlock()
	heavy := slices.Clone(l.heavy[scenario])
	for _, test := range except(tests, heavy...) {
		table := path.Dir(test)
		if table != "." && slices.ContainsFunc(heavy, func(other string) bool { return path.Dir(other) == table }) {
			heavy = append(except(heavy, table), table)
		}
		heavy = append(heavy, test)
	}
	if watcher := t.config.Tests; watcher != nil {
		for _, test := range except(heavy, l.heavy[scenario]...) {
			watcher.PutLast(scenario, test)
		}
	}
	l.heavy[scenario] = heavy
	return heavy
}

func (l *lastRuns) add(run *lastRun) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.waiting = append(l.waiting, run)
	l.credit += run.took
}

// settle takes the end of an early run, which has used some CPU time. If its limit has stopped it, it waits again. If its heavy
// tests have taken less time than the others, previews only double the work, so the scenario gets no more.
func (l *lastRuns) settle(j job, scenario string, used time.Duration, isStopped bool) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.credit += j.limit - used
	switch {
	case isStopped:
		l.tooShort = max(l.tooShort, j.limit)
		l.waiting = slices.Insert(l.waiting, 0, j.last)
	case used < 2*j.last.took:
		delete(l.heavy, scenario)
		l.tolerated[scenario] = max(l.tolerated[scenario], 2*used)
	}
}

// takeLast hands out a run that was put last, if its turn has come.
func (t *team) takeLast() (j job, ok bool) {
	l, next := &t.last, t.next.Load()
	if t.config.PutLast == 0 || next < min(t.least, t.total) {
		return job{}, false
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if t.hasLessTimeThan(0) {
		l.waiting = slices.DeleteFunc(l.waiting, func(run *lastRun) bool { return !run.isNeeded })
	}
	if len(l.waiting) == 0 {
		return job{}, false
	}
	j = job{index: l.waiting[0].index, last: l.waiting[0]}
	if next < t.total && next < j.index+mostHeld && t.putsLast(next) {
		j.limit = 2 * max(t.config.PutLast, l.tooShort)
	}
	if j.limit > 0 && l.credit < j.limit {
		return job{}, false
	}
	l.waiting = l.waiting[1:]
	if j.limit > 0 {
		l.credit -= j.limit
		return j, true
	}
	l.haveBegun.Store(true)
	if watcher := t.config.Tests; watcher != nil {
		scenario, _ := t.at(j.index)
		watcher.BeginsLast(t.config.Scenarios[scenario])
	}
	return j, true
}

// previews has the results of those previews whose whole runs have not ended.
type previews struct {
	byIndex map[uint64]result
	all     map[selection]uint64
	failing map[selection]map[string]uint64 // by identity
}

// selection is a package without some tests.
type selection struct{ scenario, without string }

func newPreviews() previews {
	return previews{byIndex: map[uint64]result{}, all: map[selection]uint64{}, failing: map[selection]map[string]uint64{}}
}

func (c *collector) addPreview(r result) {
	if r.result == nil {
		return
	}
	p, tests := &c.previews, selection{scenario: c.run(r).Scenario, without: r.without}
	p.byIndex[r.index] = r
	p.all[tests]++
	if p.failing[tests] == nil {
		p.failing[tests] = map[string]uint64{}
	}
	for _, identity := range identitiesIn(r.result) {
		p.failing[tests][identity]++
	}
}

func identitiesIn(res *scenarios.Result) (all []string) {
	for _, v := range res.Violations {
		all = append(all, v.Identity())
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// allHave reports whether each preview with the tests of a run has its failure. Only such a failure can be withdrawn.
func (p *previews) allHave(run Run) bool {
	tests := selection{scenario: run.Scenario, without: run.Without}
	return p.failing[tests][run.Identity] == p.all[tests]
}

func (c *collector) findingsIn(r result) []found {
	if r.result == nil || r.result.Verdict != scenarios.Violation {
		return nil
	}
	return c.team.config.findingsOf(c.run(r), r.result)
}

// replacePreview returns a whole run, with its preview if only that has a failure that counts.
func (c *collector) replacePreview(whole result) result {
	preview := c.previews.byIndex[whole.index]
	delete(c.previews.byIndex, whole.index)
	counts := false
	for _, f := range c.findingsIn(preview) {
		switch {
		case whole.err == nil && has(whole.result, f.Identity), whole.rest != nil && has(whole.rest.result, f.Identity):
			c.keepEarly(f)
		case !slices.Contains(whole.dependent, f.Identity), !c.previews.allHave(f.Run):
			counts = true
		case !c.isWithdrawn(f.Run):
			c.summary.Withdrawn = append(c.summary.Withdrawn, f.Run)
		}
	}
	if counts {
		preview.rest = whole.rest
		whole.rest = new(preview)
	}
	return whole
}

func (c *collector) isWithdrawn(run Run) bool {
	return slices.ContainsFunc(c.summary.Withdrawn, func(old Run) bool {
		return old.Identity == run.Identity && old.Scenario == run.Scenario && old.Without == run.Without
	})
}

// countPreviews lets the previews stand for the whole runs that were not made. If only Config.Time has ended the campaign, the
// heavy tests have fewer seeds than the others, and no run is missing.
func (c *collector) countPreviews() {
	for index, r := range c.previews.byIndex {
		if c.team.cut.Load() || c.team.stop.Load() {
			r.markUnfinished()
			r.result.Evidence.TestsPutLast = uint64(len(strings.Fields(r.without)))
		}
		counts := func(f found) bool { return !c.previews.allHave(f.Run) || !c.isWithdrawn(f.Run) }
		if failures := c.findingsIn(r); len(failures) == 0 || slices.ContainsFunc(failures, counts) {
			c.pending[index] = r
		}
	}
	clear(c.previews.byIndex)
}

// sumSeed adds up the runs of a seed.
func (c *collector) sumSeed(r result) {
	c.sum(r)
	hasFailed := r.result != nil && r.result.Verdict == scenarios.Violation
	for rest := r.rest; rest != nil && !c.summary.Stopped; rest = rest.rest {
		if r.err != nil {
			rest.markUnfinished()
		}
		c.sum(*rest)
		scenario, _ := c.team.at(r.index)
		totals, fails := &c.summary.Totals[scenario], rest.result.Verdict == scenarios.Violation
		totals.SecondRuns += evidence.One(r.result != nil)
		totals.SecondFailures += evidence.One(hasFailed && fails)
		hasFailed = hasFailed || fails
	}
}

// markUnfinished keeps a run without some tests from passing.
func (r *result) markUnfinished() {
	res, tests := r.result, strings.Fields(r.without)
	res.Unfinished, res.Undecided = true, "it ran without "+strings.Join(tests, ", ")
	res.Verdict = max(res.Verdict, scenarios.Inconclusive)
	for _, tested := range res.Evidence.Tests {
		res.Evidence.TestsLeft.Add(tested.Name, uint64(len(tests)))
	}
}

// exampleOf returns a finding, or that of a preview. If a preview has its seed file already, further long runs would add nothing.
func (c *collector) exampleOf(whole Finding) Finding {
	if at := slices.IndexFunc(c.early, func(f Finding) bool { return f.Identity == whole.Identity && f.Without != "" }); at >= 0 {
		return c.early[at]
	}
	return whole
}
