package campaign

// The collector describes the work that waits, and starts the tasks that the budget chooses.

import (
	"context"
	"slices"
	"time"

	"raftsim/internal/report/summary"
)

// These are about the runs of a task.
const (
	recognisingRuns = 2  // the run itself, and one trial
	explainingRuns  = 12 // a whole experiment
	classifyingRuns = 20 // the class and the seed file of a Go test
	confirmingRuns  = 8  // to confirm a case, pin it, and count its similar runs
	closingRuns     = 2  // to write the result of a search
)

// spending is the part of the budget that a checkpoint keeps.
type spending struct {
	Time, Repeats time.Duration
	Experiments   uint64 // runs
}

// schedule starts each task whose turn has come.
func (c *collector) schedule(ctx context.Context) {
	for {
		c.addIfLast(ctx)
		r, limit, ok := c.budget().next(c.requests(ctx))
		if !ok {
			return
		}
		switch r.task {
		case explaining:
			c.explain(r, limit)
		case keeping:
			c.startKeeping(r, limit)
		default:
			c.startSearch(ctx, r, limit)
		}
	}
}

func (c *collector) budget() budget {
	const longest = 365 * 24 * time.Hour * 100 // a sum over many workers must not overflow
	t, cores := c.team, time.Duration(c.team.cores)
	b := budget{
		workers: t.cores, busy: c.busy, hasSeedsLeft: c.working > 0 && (t.config.Time > 0 || !t.last.haveBegun.Load()),
		whole: min(t.config.Time, longest/cores) * cores, elapsed: t.used() * cores, untilEnd: min(t.untilEnd(), longest/cores) * cores,
		spent: c.spent.Time + c.reserved, repeats: c.spent.Repeats, deciding: t.config.Meter.held(ForDeciding),
		seeds: c.summary.Runs, experiments: c.spent.Experiments,
	}
	if c.work.Err() != nil {
		b.untilEnd = 0
	}
	return b
}

// requests has the work that may begin. The search for a finding of real servers takes long, so it waits for all that may name a worse one.
func (c *collector) requests(ctx context.Context) []request {
	all := c.experimentRequests(ctx)
	config := &c.team.config
	if len(c.queue) > 0 {
		at := max(0, slices.IndexFunc(c.queue, func(f found) bool { return !f.isPostponed }))
		f := c.queue[at]
		r := request{task: keeping, at: at, isFree: true}
		if config.diagnoserOf(f.Scenario) != nil {
			r.isFree, r.run, r.wanted = false, f.took, classifyingRuns*f.took
		}
		all = append(all, r)
	}
	mayGetWorse := len(all) > 0 || c.busy[explaining] || c.busy[keeping]
	for at, k := range c.large {
		if !c.busy[searching] && !(mayGetWorse && config.costly[k.Scenario]) {
			all = append(all, c.searchRequest(at))
		}
	}
	return all
}

func (c *collector) searchRequest(at int) request {
	k, config := &c.large[at], &c.team.config
	r := request{
		task: searching, at: at, isFree: c.team.slots == nil, class: k.Diagnosis.Class, stage: k.stage, harm: summary.HarmOf(k.Identity),
		run: c.cheapest[k.Identity].took, wanted: config.Shrink,
	}
	if k.later && k.stored == nil || slices.Contains(c.searched, k.Identity) {
		r.stage = finished
	}
	if at, isFound := c.kinds[k.Identity]; isFound && k.Unconfirmed {
		r.hits = c.summary.Findings[at].Count
	}
	if r.run == 0 {
		r.run = c.team.config.Meter.usualRun()
	}
	if config.CountsRuns(k.Scenario) {
		r.wanted = time.Duration(config.ShrinkRuns) * r.run
	}
	if k.Unconfirmed {
		r.wanted += confirmingRuns * r.run
	}
	return r
}

// start runs a task beside the collector. work returns its time, and what the collector must do with its result.
func (c *collector) start(r request, limit time.Duration, work func() (took time.Duration, finish func())) {
	reserved := min(limit, r.wanted)
	c.busy[r.task] = true
	c.reserved += reserved
	go func() {
		took, finish := work()
		c.calls <- func() {
			c.busy[r.task] = false
			c.reserved -= reserved
			c.spent.Time += took
			if r.isRepeat {
				c.spent.Repeats += took
			}
			finish()
		}
	}()
}

// within returns the context of a task that has got some time.
func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit == unlimited {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, limit)
}

func (c *collector) startKeeping(r request, limit time.Duration) {
	f, t := c.queue[r.at], c.team
	c.queue = slices.Delete(c.queue, r.at, r.at+1)
	slots := 1
	if t.config.savesAtOnce(f.Scenario) {
		slots = 0
	}
	c.start(r, limit, func() (time.Duration, func()) {
		t.slots.take(slots)
		ctx, cancel := within(c.work, limit)
		defer cancel()
		began := time.Now()
		kept := c.keeper.with(ctx).take(f)
		kept.IsLate = ctx.Err() != nil && t.interrupted() == nil
		return time.Since(began), func() {
			defer t.slots.give(slots) // Config.Found can make a run for a log
			switch {
			case kept.postponed != nil:
				c.queue = append(c.queue, *kept.postponed)
			case kept.isMilder:
				c.reclassify(kept)
			default:
				c.keep(kept)
			}
		}
	})
}

func (c *collector) startSearch(ctx context.Context, r request, limit time.Duration) {
	k := c.large[r.at]
	c.large = slices.Delete(c.large, r.at, r.at+1)
	k.searched, k.workers = slices.Contains(c.searched, k.Identity), c.searchWorkers()
	k.limit, k.closing = limit, closingRuns*r.run
	if f, has := c.cheapest[k.Identity]; has && k.Unconfirmed && f.result.Steps < k.Result.Steps {
		k.cheaper = &f
	}
	c.current, c.began = k, time.Now()
	c.start(r, limit, func() (time.Duration, func()) {
		searched := c.shrinker.work(k)
		return searched.took, func() { c.shrunk(ctx, searched) }
	})
}

// searchWorkers returns the workers of a search that begins now. It takes only half of them if the runs of the
// campaign may outlast it.
func (c *collector) searchWorkers() int {
	if c.working > 0 && c.team.total-c.next > c.team.config.ShrinkRuns {
		return (c.team.cores + 1) / 2
	}
	return c.team.cores
}

// isShared reports whether Config.Time bounds the work on the findings of a scenario of real servers.
func (c *Config) isShared(scenario string) bool { return c.Time > 0 && c.costly[scenario] }

// noteCost remembers the run of each finding with the fewest steps. Without Config.Time, all work uses the first run,
// because the runs that are known at a moment depend on the number of workers.
func (c *collector) noteCost(f found) {
	if _, isKept := c.kinds[f.Identity]; !isKept || !c.team.config.isShared(f.Scenario) {
		return
	}
	best, has := c.cheapest[f.Identity]
	if !has || f.result.Steps < best.result.Steps && !isCutShort(f.result) {
		c.cheapest[f.Identity] = f
	}
}
