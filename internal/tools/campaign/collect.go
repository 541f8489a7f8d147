package campaign

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"raftsim/internal/check/names"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/abandon"
	"raftsim/scenarios"
	"raftsim/sim"
)

// collector adds up the results in order. It runs on one goroutine.
type collector struct {
	team    *team
	summary *Summary
	digest  sim.Digest
	next    uint64            // index of the run to add next
	pending map[uint64]result // results of later runs
	kinds   map[string]int    // position of an identity in Findings
	failed  *RunError         // the earliest run that failed
	at      uint64            // its index
	errors  int               // runs that failed in the harness
	virtual time.Duration

	previews previews

	working int     // number of workers that have not left
	hanging int     // number of workers that were abandoned
	keeper  *keeper // nil if no seed files are needed
	queue   []found // findings for the keeper

	work     context.Context // of all tasks; it ends with the campaign, or with errLate
	calls    chan func()     // from the tasks
	busy     [tasks]bool
	spent    spending
	reserved time.Duration // for the busy tasks
	held     []uint64      // the sorted indexes of the pending results that wait for their experiments
	lessons  lessons
	hasRest  bool // see addIfLast

	shrinker *shrinker // nil without seed files
	large    []Kept    // findings for the shrinker, and the further searches of later.go
	current  Kept      // that it works on, while it is busy
	began    time.Time // when the current search for a smaller case began
	waiting  []waiting // violations of new kinds that wait for earlier runs
	early    []Finding // findings that were kept before all earlier runs had ended

	hits  [][]hit // by position in Findings: its first run, and those with other fingerprints; see further.go
	usual fingerprint.Usual

	passing fingerprint.Passing // see rare.go
	later   []Kept              // the results of further searches, for keepOriginals

	cheapest map[string]found // by identity: see noteCost

	levels map[string]int // by identity: see queueMilder

	// The rest is for Config.Journal.
	journal   Journal   // nil after the last checkpoint that can be resumed
	searched  []string  // identities whose search for a smaller case has had all its time
	complete  bool      // an earlier process has made all runs
	saved     time.Time // of the last checkpoint
	savedNext uint64
	unsaved   error // the first error of the journal
}

// waiting is a violation that waits for the results of earlier runs.
type waiting struct {
	index uint64
	since time.Time
}

// These limits end a campaign with many failures. A hanging run may keep a core busy until the
// process ends. A harness that fails in every run finds nothing.
const (
	hangingMost = 4
	errorsMost  = 100
)

func newCollector(work context.Context, t *team) *collector {
	c := &collector{
		team: t, pending: make(map[uint64]result), kinds: make(map[string]int), working: t.config.Workers, journal: t.config.Journal,
		levels:   make(map[string]int),
		cheapest: make(map[string]found),
		previews: newPreviews(), work: work, calls: make(chan func()),
		summary: &Summary{
			Scenarios: t.config.Scenarios, Seeds: t.config.Seeds, Shard: t.config.Shard, Workers: t.config.Workers,
			Totals: make([]Totals, len(t.config.Scenarios)), Known: t.config.Known.uses(t.begun), catalogue: t.config.Catalogue,
		},
	}
	if t.config.Out != "" || t.config.Found != nil {
		c.keeper = newKeeper(t)
	}
	if t.config.Out != "" {
		c.shrinker = newShrinker(work, t, func(k Kept) { c.calls <- func() { c.confirmed(k) } })
	}
	return c
}

func (c *collector) collect(ctx context.Context) (*Summary, error) {
	t, interrupted := c.team, ctx.Done()
	watch := time.NewTicker(t.watchEvery())
	defer watch.Stop()
	reported := t.begun
	var isOverdue <-chan time.Time
	for c.schedule(ctx); c.working > 0 || c.busy != [tasks]bool{}; c.schedule(ctx) {
		select {
		case r := <-t.results:
			if r.left == nil {
				c.add(r)
			} else {
				c.leave(r.left)
			}
		case call := <-c.calls:
			call()
		case <-interrupted: // the process may be killed before the current runs end
			interrupted = nil
			c.save()
			if t.slots == nil { // the other systems have processes, which their runs can stop
				isOverdue = time.After(abandon.Grace)
			}
		case <-isOverdue:
			c.abandonRuns()
		case now := <-watch.C:
			t.awake.tick(now)
			c.watch(ctx, t.awake.at(now))
			c.hurry(now)
			c.saveIfDue(now)
			if t.config.Progress != nil && now.Sub(reported) >= t.config.Every {
				reported = now
				t.config.Progress(c.progress())
			}
		}
	}
	if t.config.Progress != nil {
		t.config.Progress(c.progress())
	}
	c.save()
	c.removeSightings()
	c.keepOriginals()
	c.keepFurther(ctx)
	c.renewAllNotes()
	return c.result()
}

func (c *collector) leave(w *worker) {
	c.team.workers = slices.DeleteFunc(c.team.workers, func(other *worker) bool { return other == w })
	c.working--
}

// abandonRuns gives up the runs of a core that have not stopped after an interrupt, because user code is in an endless loop.
func (c *collector) abandonRuns() {
	for _, w := range slices.Clone(c.team.workers) {
		if current := w.run.Load(); current != 0 && w.run.CompareAndSwap(current, abandoned) {
			run := c.team.runAt(current - 1)
			c.add(result{index: current - 1, err: &RunError{Scenario: run.Scenario, Seed: run.Seed, Err: &sim.StoppedError{Where: placeOf(w.name)}}})
			c.leave(w)
		}
	}
	if c.busy[searching] {
		c.busy[searching], c.large, c.summary.ShrinkCut = false, nil, true
	}
}

// result completes the summary.
func (c *collector) result() (*Summary, error) {
	t, s := c.team, c.summary
	s.correctClasses()
	c.nameCheaperRuns()
	s.ByPurpose = t.config.Meter.Total()
	s.Wall = t.used()
	s.Digest = c.digest.Sum()
	s.Interrupted = t.cut.Load() && min(c.next, s.Runs+s.Refused.Count) < t.total
	unbuilt := c.endBuilds()
	s.ShrinkCut = s.ShrinkCut && !s.Interrupted
	if c.unsaved != nil {
		return s, c.unsaved
	}
	if unbuilt != nil {
		return s, unbuilt
	}
	if c.failed != nil {
		return s, c.failed
	}
	if r := s.Refused.First; r != nil && s.Runs == 0 && !s.Interrupted {
		return s, &RunError{Scenario: r.Scenario, Seed: r.Seed, Err: r}
	}
	return s, nil
}

func (t *team) watchEvery() time.Duration {
	every := t.config.Every / 8
	if t.config.Hang > 0 {
		every = min(every, t.config.Hang/4)
	}
	if t.saveEvery > 0 {
		every = min(every, t.saveEvery)
	}
	return max(every, time.Millisecond)
}

// watch replaces the workers whose run hangs. now is a time of team.awake.
func (c *collector) watch(ctx context.Context, now time.Duration) {
	t := c.team
	for i, w := range t.workers {
		index, gone := w.hangs(now)
		if !gone {
			continue
		}
		k, seed := t.at(index)
		c.add(result{index: index, err: &RunError{Scenario: t.config.Scenarios[k], Seed: seed, Err: &HangError{After: t.config.Hang, Where: placeOf(w.name)}}})
		if c.hanging++; c.hanging >= hangingMost {
			t.stop.Store(true)
		}
		t.slots.give(1)
		t.workers[i] = &worker{team: t}
		go t.workers[i].work(ctx)
	}
}

// hurry keeps violations of new kinds that have waited too long for earlier runs.
func (c *collector) hurry(now time.Time) {
	for len(c.waiting) > 0 && now.Sub(c.waiting[0].since) > patience {
		r, ok := c.pending[c.waiting[0].index]
		if !ok {
			r = c.previews.byIndex[c.waiting[0].index]
		}
		c.waiting = c.waiting[1:]
		mayBeWithdrawn := false
		for _, f := range c.findingsIn(r) {
			if r.isPreview && c.previews.allHave(f.Run) {
				mayBeWithdrawn = true
			} else {
				c.keepEarly(f)
			}
		}
		if mayBeWithdrawn { // until a later preview lacks the failure
			c.waiting = append(c.waiting, waiting{r.index, now})
		}
	}
}

// keepEarly asks for the seed file of a new finding, before its run counts.
func (c *collector) keepEarly(f found) {
	kept := slices.Concat(c.summary.Findings, c.early)
	isKept := slices.ContainsFunc(kept, func(k Finding) bool { return k.Identity == f.Identity })
	if c.keeper != nil && !isKept && !c.team.config.isSurplus(f.Finding, f.rivalsAmong(kept)) {
		c.early = append(c.early, f.Finding)
		c.queue = append(c.queue, f)
	}
}

func (c *collector) fail(index uint64, err *RunError) {
	if c.failed == nil || index < c.at {
		c.failed, c.at = err, index
	}
}

// signatureOfHang is the signature of a run that does not end.
var signatureOfHang = new(HangError).Result().Signature

// add takes a result and adds up all results that are next in order.
func (c *collector) add(r result) {
	if c.summary.Stopped {
		return // the run does not count, and may have been cut short
	}
	if stopped := r.err.stopped(); stopped != nil {
		c.team.cut.Store(c.team.cut.Load() || c.team.interrupted() != nil)
		if tell := c.team.config.Dropped; tell != nil && !slices.Contains(c.team.sightings.failing(), r.index) {
			tell(r.err.Scenario, r.err.Seed, stopped.Where)
		}
		return
	}
	if r.isPreview {
		c.team.sightings.preview(r)
	} else if r.err == nil {
		c.team.sightings.end(r.index)
	}
	if r.err != nil && r.err.refused() == nil {
		c.fail(r.index, r.err)
		if hang, ok := r.err.Err.(*HangError); ok {
			r.result = hang.Result()
		} else if c.errors++; !Internal(r.err) || c.errors >= errorsMost {
			c.team.stop.Store(true)
		}
	}
	if r.result != nil {
		k, _ := c.team.at(r.index)
		c.team.config.Known.Accept(c.team.config.Scenarios[k], r.result, c.team.today)
		if r.rest != nil {
			c.team.config.Known.Accept(c.team.config.Scenarios[k], r.rest.result, c.team.today)
		}
		if r.err != nil && r.result.Verdict == scenarios.Pass {
			// The hang is known, but no judge has checked the whole run.
			r.result.Verdict, r.result.Unfinished, r.result.Undecided = scenarios.Inconclusive, true, r.err.Err.Error()
		}
		c.withdraw(r)
		waits := r.index != c.next || r.isPreview
		if c.team.config.needsExperiments(r) {
			at, _ := slices.BinarySearch(c.held, r.index)
			c.held = slices.Insert(c.held, at, r.index)
		} else if _, known := c.kinds[findingIn(r.result)]; r.result.Verdict == scenarios.Violation && !known && waits {
			c.waiting = append(c.waiting, waiting{r.index, time.Now()})
		}
	}
	if r.isPreview {
		c.addPreview(r)
		return
	}
	c.pending[r.index] = c.replacePreview(r)
	c.advance()
}

// advance adds up all results that are next in order.
func (c *collector) advance() {
	for {
		r, ok := c.pending[c.next]
		if !ok || slices.Contains(c.held, c.next) {
			return
		}
		delete(c.pending, c.next)
		c.next++
		c.sumSeed(r)
	}
}

// addIfLast waits until no run and no experiment can follow. It then adds up the results after a run that was dropped, or that an
// interrupt has left without its experiments. A resumed campaign makes them again, so the journal must not count them.
func (c *collector) addIfLast(ctx context.Context) {
	if c.hasRest || c.working > 0 || c.busy[explaining] || len(c.experimentRequests(ctx)) > 0 {
		return
	}
	if len(c.held) > 0 && ctx.Err() != nil {
		c.team.cut.Store(true)
	}
	c.hasRest, c.held = true, nil
	c.countPreviews()
	if !c.summary.Stopped {
		c.addUnended()
	}
	if len(c.pending) == 0 {
		return
	}
	c.save()
	c.journal = nil
	for _, index := range slices.Sorted(maps.Keys(c.pending)) {
		c.sumSeed(c.pending[index])
	}
	clear(c.pending)
}

func (c *collector) run(r result) Run {
	run, res := c.team.runAt(r.index), r.result
	run.Verdict, run.Signature, run.Digest, run.Identity, run.Without = res.Verdict, res.Signature, res.Digest, findingIn(res), r.without
	return run
}

// findingIn returns the name of the finding for which a run counts, or "".
func findingIn(res *scenarios.Result) string {
	if v, fails := res.Primary(); fails {
		return names.Of(v)
	}
	return ""
}

func (c *collector) sum(r result) {
	s, res := c.summary, r.result
	if s.Stopped {
		return // the run began before the campaign stopped
	}
	c.count(r)
	if reason := r.err.refused(); reason != nil {
		if s.Refused.Count++; s.Refused.Count == 1 {
			s.Refused.First = reason
		}
		return
	}
	if r.err != nil && len(s.Failures) < errorsMost {
		s.Failures = append(s.Failures, *r.err)
	}
	if res == nil {
		if Internal(r.err) {
			s.Failed++
		}
		return
	}
	run := c.run(r)
	if ran := c.team.config.Ran; ran != nil {
		ran(run, res)
	}
	fold(&c.digest, run)
	s.Runs++
	s.Verdicts[res.Verdict]++
	if res.Unfinished {
		if s.Unfinished.Count++; s.Unfinished.Count == 1 {
			s.Unfinished.First, s.Unfinished.Why = run, res.Undecided
		}
	}
	if res.Unanswered && !res.Unfinished && res.Verdict == scenarios.Inconclusive {
		if s.Unanswered.Count++; s.Unanswered.Count == 1 {
			s.Unanswered.First, s.Unanswered.Why = run, res.Undecided
		}
	}
	k, _ := c.team.at(r.index)
	res.Evidence.Outage.Scenario, res.Evidence.Outage.Seed = run.Scenario, run.Seed
	s.Totals[k].Add(res)
	countKnown(s.Known, run, res)
	s.countHidden(run, res)
	c.virtual += time.Duration(res.Virtual)
	if n := len(s.Listed); n < c.team.config.KeepRuns && uint64(n) == s.Runs-1 { // a resumed list may be shorter
		s.Listed = append(s.Listed, run)
	}
	c.note(run, res)
	c.countLines(run, res)
	if res.Verdict == scenarios.Pass && res.Logged != "" {
		c.usual.Add(res.Logged)
	}
	if res.Verdict != scenarios.Violation {
		return
	}
	if like := c.untriedLike(res); like != "" {
		s.countUntried(run, like)
		return
	}
	c.learn(res)
	s.countAlso(run, res)
	for _, f := range c.team.config.findingsOf(run, res) {
		f.took = r.took
		c.countFinding(f)
		c.noteCost(f)
	}
}

// countFinding adds a finding of the last run to the summary.
func (c *collector) countFinding(f found) {
	s := c.summary
	place := slices.IndexFunc(s.ByScenario, func(o Finding) bool { return o.Identity == f.Identity && o.Scenario == f.Scenario })
	if place < 0 {
		place = len(s.ByScenario)
		s.ByScenario = append(s.ByScenario, Finding{Run: f.Run})
	}
	s.ByScenario[place].Count++
	if at, known := c.kinds[f.Identity]; known {
		s.Findings[at].Count++
		if s.Findings[at].Follows != f.Follows {
			s.Findings[at].Follows = ""
		}
		c.choose(at, f.Run, f.named())
		c.queueLater(Kept{Finding: Finding{Run: f.Run, Count: s.Findings[at].Count}, Result: f.result})
		c.queueMilder(f, s.Findings[at].Run)
		return
	}
	if at := slices.IndexFunc(s.Surplus, func(o Finding) bool { return o.Identity == f.Identity }); at >= 0 {
		s.Surplus[at].Count++
		return
	}
	s.LastNew = s.Runs
	if c.team.config.isSurplus(f.Finding, f.rivalsAmong(s.Findings)) {
		s.Surplus = append(s.Surplus, f.Finding)
		return
	}
	c.kinds[f.Identity] = len(s.Findings)
	example := c.exampleOf(f.Finding)
	s.Findings = append(s.Findings, example)
	c.hits = append(c.hits, []hit{{Run: f.Run, Result: essence(f.named()), IsBehind: f.isBehind}})
	if c.keeper != nil && !slices.Contains(c.early, example) {
		c.queue = append(c.queue, f)
	}
}

// keep records the seed file of a finding.
func (c *collector) keep(k Kept) {
	k.Repeated = slices.ContainsFunc(c.summary.Kept, func(o Kept) bool {
		return o.Identity != k.Identity && !o.Inherited && k.Repeats(o)
	})
	c.summary.Kept = append(c.summary.Kept, k)
	c.renewNotes(k)
	if c.lose(k.unsaved); k.unsaved == nil {
		k.unsaved = c.save()
	}
	if k.unsaved != nil {
		k.Problem = errors.Join(k.Problem, k.unsaved)
		c.summary.Kept[len(c.summary.Kept)-1] = k
	}
	if c.team.config.Found != nil {
		c.team.config.Found(k)
	}
	needsSecondRun := k.Unconfirmed && k.Problem == nil
	if needsSecondRun || c.shrinker.canShrink(k) && !k.Inherited {
		c.large = append(c.large, k)
	}
}

// shrunk records the result of the search for a smaller case.
func (c *collector) shrunk(ctx context.Context, k Kept) {
	cut := ctx.Err() != nil && (k.Shrunk == nil || !k.Shrunk.Whole)
	c.summary.ShrinkCut = c.summary.ShrinkCut || cut
	c.lose(k.unsaved)
	if k.later {
		if k.Shrunk != nil {
			c.later = append(c.later, k)
		}
		return
	}
	if !cut && !k.searched && !k.Unconfirmed {
		c.searched = append(c.searched, k.Identity)
	}
	if k.Shrunk != nil && k.Shrunk.Case.Seed != k.Seed { // the case is from the journal
		c.queueLater(Kept{Finding: k.Finding, Result: k.Result})
	}
	at := slices.IndexFunc(c.summary.Kept, func(o Kept) bool { return o.Run == k.Run })
	k.Diagnosis = c.summary.Kept[at].Diagnosis // a later run may have changed it
	k.Problem = c.summary.Kept[at].Problem
	c.summary.Kept[at] = k
	c.renewNotes(k)
	tell := c.team.config.Shrunk
	if k.Shrunk == nil {
		tell = c.team.config.Unshrunk
	}
	if tell != nil && !k.unsearched {
		tell(k)
	}
}

func (c *collector) progress() Progress {
	total := c.team.total
	if c.team.config.Seeds.Last == 1<<64-1 { // the range "5-" has no practical end
		total = 0
	}
	p := Progress{
		Runs: c.summary.Runs, Total: total, Violations: c.summary.Verdicts[scenarios.Violation],
		Virtual: c.virtual, Wall: c.team.used(), Waiting: uint64(len(c.pending) + len(c.previews.byIndex)),
	}
	p.Doing = c.team.owner.Doing()
	failing := c.team.sightings.failing()
	for index, r := range c.pending {
		if r.result != nil && r.result.Verdict == scenarios.Violation && !slices.Contains(failing, index) {
			p.Violations++
		}
	}
	p.Violations += uint64(len(failing))
	if config := &c.team.config; c.working > 0 || config.Shrink == 0 && config.ShrinkRuns == 0 {
		return p
	}
	config, searches := &c.team.config, slices.Clone(c.large)
	if c.busy[searching] {
		if searches = append(searches, c.current); !config.CountsRuns(c.current.Scenario) {
			p.ShrinkMost = -min(time.Since(c.began), config.Shrink)
		}
	}
	kinds, shared := make(map[string]bool), make(map[summary.Class]bool)
	for _, k := range searches {
		if kinds[k.Identity] = true; config.CountsRuns(k.Scenario) {
			p.ShrinkRuns += config.ShrinkRuns
		} else if class := k.Diagnosis.Class; !k.sharesTime() || !shared[class] {
			shared[class] = shared[class] || k.sharesTime()
			p.ShrinkMost += config.Shrink
		}
	}
	p.Shrinking = len(kinds)
	return p
}
