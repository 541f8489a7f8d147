package campaign

// The run of a seed makes only the trials that decide its verdict. If its failure may have a cause, the collector holds the result
// back, and asks the budget for the other experiments. These repeat the run, and may rename its failure. They never excuse it.

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
)

// Untried counts the failing runs that got no trial, and have a symptom of a finding with a cause. They may show another bug.
type Untried struct {
	Finding        // the first such run, with its symptom
	Like    string // the identity of that finding
}

// lessons has what the experiments of a campaign have shown.
type lessons struct {
	Symptoms []symptom     // that have asked for experiments
	Causes   []names.Entry // of the failures that count. A task reads it, so each change makes a new slice.
}

// symptom is the identity of a violation before its experiments.
type symptom struct {
	Identity string
	Finding  string // the last other name that they have given to such a run, or ""
}

func (l *lessons) symptom(identity string) *symptom {
	if at := slices.IndexFunc(l.Symptoms, func(s symptom) bool { return s.Identity == identity }); at >= 0 {
		return &l.Symptoms[at]
	}
	return nil
}

// isCutShort reports whether the experiments with a run have not come to their end.
func isCutShort(res *scenarios.Result) bool {
	return slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Parts.IsCutShort })
}

// LacksCause reports whether a run has a finding whose name is a symptom, because its experiments are unfinished. res may be nil.
func LacksCause(res *scenarios.Result, identity string) bool {
	return res != nil && !names.CanSteerPast(identity) && slices.ContainsFunc(res.Violations, func(v checker.Violation) bool {
		return v.Parts.IsCutShort && names.Listed(names.Of(v)) == names.Listed(identity)
	})
}

// needsExperiments takes a result without its known violations.
func (c *Config) needsExperiments(r result) bool {
	return r.result != nil && isCutShort(r.result) && c.Experiments != further.Off
}

// experimentRequests has a request for the next run in order. With Config.Time, a new symptom in a later run need not wait for that.
func (c *collector) experimentRequests(ctx context.Context) (all []request) {
	if ctx.Err() != nil || c.summary.Stopped || c.busy[explaining] {
		return nil
	}
	for at, index := range c.held {
		held := c.pending[index]
		r := request{task: explaining, at: at, harm: summary.HarmOf(held.result.Identity()), run: held.took, wanted: explainingRuns * held.took}
		r.isRepeat = !slices.ContainsFunc(held.result.Violations, func(v checker.Violation) bool { return c.lessons.symptom(v.Identity()) == nil })
		if r.isRepeat && c.lessons.symptom(held.result.Identity()).Finding != "" {
			r.wanted = recognisingRuns * held.took
		}
		if index == c.next || c.team.config.Time > 0 && !r.isRepeat {
			all = append(all, r)
		}
	}
	return all
}

// explain makes the experiments with a held run, unless it has got no time for them.
func (c *collector) explain(r request, limit time.Duration) {
	index := c.held[r.at]
	first := c.pending[index]
	if limit == 0 {
		c.release(first, first.result)
		return
	}
	t, run, causes := c.team, c.run(first), c.lessons.Causes
	c.start(r, limit, func() (time.Duration, func()) {
		t.slots.take(1)
		defer t.slots.give(1)
		ctx, cancel := within(c.work, limit)
		defer cancel()
		began := time.Now()
		res, runs := t.experiment(ctx, run, first.result, causes)
		return time.Since(began), func() {
			c.spent.Experiments += runs
			if t.interrupted() == nil || !isCutShort(res) { // a resumed campaign must make the experiments
				c.release(first, res)
			}
		}
	})
}

// experiment returns the result of a run with its experiments, or else its first result. It tries some causes first.
func (t *team) experiment(ctx context.Context, run Run, first *scenarios.Result, causes []names.Entry) (*scenarios.Result, uint64) {
	var runs atomic.Uint64
	c := t.config
	made, err := CaseOfRun(c.Catalogue, run, c.Set, first)
	if err != nil {
		return first, 0
	}
	c.onRun, c.isLate = func() { runs.Add(1) }, untilDone{ctx}.Stopped
	res, err := Guarded(c.supervised(ctx, c.Experiments, causes).catalogueFor(ForExperiments), made, scenarios.RunOptions{NoRemarks: !c.Known.ReadsDetails()}, c.Hang)
	if err == nil {
		c.Known.Accept(run.Scenario, res, t.today)
	}
	if err != nil || res.Digest != first.Digest || res.Verdict != scenarios.Violation { // the second run of its finding reports a difference
		res = first
	}
	return res, runs.Load()
}

// release lets a held run count with the result of its experiments.
func (c *collector) release(r result, res *scenarios.Result) {
	for _, v := range r.result.Violations {
		if c.lessons.symptom(v.Identity()) == nil {
			c.lessons.Symptoms = append(c.lessons.Symptoms, symptom{Identity: v.Identity()})
		}
	}
	if s := c.lessons.symptom(r.result.Identity()); findingIn(res) != s.Identity {
		s.Finding = findingIn(res)
	}
	c.learn(res)
	r.result = res
	c.pending[r.index] = r
	c.held = slices.DeleteFunc(c.held, func(index uint64) bool { return index == r.index })
	c.advance()
}

// learn adds the causes of a failing run to the lessons.
func (c *collector) learn(res *scenarios.Result) { c.setCauses(withCauses(c.lessons.Causes, res)) }

// withCauses returns a new slice that also has the causes of a run.
func withCauses(causes []names.Entry, res *scenarios.Result) []names.Entry {
	causes = slices.Clone(causes)
	for _, v := range res.Violations {
		name := names.Listed(names.Of(v))
		if !names.CanSteerPast(name) {
			continue
		}
		at := slices.IndexFunc(causes, func(e names.Entry) bool { return e.Finding == name })
		if at < 0 {
			at, causes = len(causes), append(causes, names.Entry{Finding: name, Version: names.Version})
		}
		causes[at].Symptoms = names.Union(causes[at].Symptoms, names.LimitsOf(v).Symptoms)
	}
	return causes
}

func (c *collector) setCauses(causes []names.Entry) {
	c.lessons.Causes = causes
	c.team.hangs.Store(new(slices.DeleteFunc(slices.Clone(causes), func(e names.Entry) bool { return !names.IsHang(e.Finding) })))
}

// untriedLike returns Untried.Like for a result, or "" if it counts for the finding in its own name.
func (c *collector) untriedLike(res *scenarios.Result) string {
	if s := c.lessons.symptom(findingIn(res)); s != nil && isCutShort(res) {
		return s.Finding
	}
	return ""
}

func (s *Summary) countUntried(run Run, like string) {
	at := slices.IndexFunc(s.Untrieds, func(u Untried) bool { return u.Like == like })
	if at < 0 {
		at, s.Untrieds = len(s.Untrieds), append(s.Untrieds, Untried{Finding: Finding{Run: run}, Like: like})
	}
	s.Untrieds[at].Count++
}

// UntriedLike returns the runs that have a symptom of a finding, and got no trial. Their Count may be 0.
func (s *Summary) UntriedLike(identity string) Finding {
	if at := slices.IndexFunc(s.Untrieds, func(u Untried) bool { return u.Like == identity }); at >= 0 {
		return s.Untrieds[at].Finding
	}
	return Finding{}
}

func aboutSeed(scenario string, seed uint64) string {
	return fmt.Sprintf("%s seed %s", scenario, scenarios.FormatSeed(seed))
}

// supervised returns the configuration for further runs whose experiments have a limit, and try some causes first.
func (c Config) supervised(ctx context.Context, limit further.Limit, causes []names.Entry) *Config {
	c.Catalogue = c.Catalogue.Supervised(func(made *scenarios.Case, res *scenarios.Result) contract.Trials {
		work := c.Known.begin(ctx, c.owner, made, res, limit)
		work.Given.Shown = causes
		return work
	})
	return &c
}

// repeating returns the configuration for the runs that repeat one with a result. They get no experiments that it has not got.
func (c *Config) repeating(ctx context.Context, res *scenarios.Result) *Config {
	if isCutShort(res) {
		return c.supervised(ctx, further.Off, nil)
	}
	return c.supervised(ctx, c.Experiments, withCauses(nil, res))
}

// beginTrials is the scenarios.Supervisor of the runs of a worker.
func (w *worker) beginTrials(ctx context.Context, made *scenarios.Case, res *scenarios.Result) contract.Trials {
	t, c := w.team, &w.team.config
	work := c.Known.begin(ctx, c.owner, made, res, further.Off)
	work.Given.IsTimed = c.Time > 0
	if hangs := t.hangs.Load(); hangs != nil && work.Given.IsTimed {
		work.Given.Shown, work.Given.SkipsShownHangs = *hangs, isSteeredSeed(made.Seed)
	}
	c.Known.Accept(made.Scenario, res, t.today)
	if res.Verdict == scenarios.Violation {
		for i := range res.Violations {
			res.Violations[i].Parts.IsCutShort = true
		}
		if k, isNew := t.sight(w.index, "", res); isNew && c.Failing != nil {
			c.Failing(k)
		}
	}
	return work
}
