package campaign

// With Config.Time, new seeds come first. All work on findings gets a fifth of the time of the workers.

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/report/summary"
)

// share is the state of that fifth. All its times are sums over the workers.
type share struct {
	whole   time.Duration // of the campaign
	elapsed time.Duration
	spent   time.Duration // on findings
}

const (
	shareParts   = 5 // of the whole time; findings get one
	findingParts = 3 // of the share; one finding gets one
	minorParts   = 4 // of the share; early in a campaign, all minor findings together get one

	pacePercent = 22 // of the time until now; a little more than the share, so that the last work ends before the campaign
	latePercent = 60 // of the whole time; from then on, no time is held back for worse findings

	confirmingRuns = 8 // about what it takes to confirm a case, pin it, and count its similar runs
	closingRuns    = 2 // write the result of a search after its time is over
)

// request asks for time to work on a finding.
type request struct {
	harm   summary.Harm
	run    time.Duration // of one run
	wanted time.Duration // estimate for all the work
	stage  searchStage
}

func (s share) size() time.Duration { return s.whole / shareParts }

// limit returns the most time that a request gets while seeds are left, or 0 if the rest of the share is too small.
func (s share) limit(r request) time.Duration {
	left, least := min(s.size()-s.spent, s.whole-s.elapsed), confirmingRuns*r.run
	isMinor := r.harm != summary.WrongData || r.stage != notBegun
	if isMinor && s.elapsed < s.whole/100*latePercent {
		left, least = s.size()/minorParts-s.spent, max(least, r.wanted)
	}
	if left < least {
		return 0
	}
	return min(left, max(s.size()/findingParts, least))
}

// isDue reports whether the seeds will still have had their part after so much further work. Until then, a worse
// finding or a cheaper run can arrive.
func (s share) isDue(work time.Duration) bool {
	return s.spent+work <= (s.elapsed+work)/100*pacePercent
}

// choose returns the position of the request to begin now, or -1, and its limit. The most urgent request is first.
func (s share) choose(requests []request) (at int, limit time.Duration) {
	at = slices.IndexFunc(requests, func(r request) bool { return s.limit(r) > 0 })
	if at < 0 {
		return -1, 0
	}
	limit = s.limit(requests[at])
	if !s.isDue(min(limit, requests[at].wanted)) {
		return -1, 0
	}
	return at, limit
}

func (c *collector) share() share {
	const longest = 365 * 24 * time.Hour * 200 // a sum over many workers must not overflow
	t, cores := c.team, time.Duration(c.team.cores)
	return share{whole: min(t.config.Time, longest/cores) * cores, elapsed: t.used() * cores, spent: c.spent}
}

// hasRoomFor reports whether work of so much time may begin in another system than real servers. Such work does not end
// with Config.Time, so the rest of it follows the seeds.
func (c *collector) hasRoomFor(work time.Duration) bool {
	return c.team.config.Time == 0 || c.working == 0 || c.spent+work <= c.share().size()
}

// stage returns how far the searches for a finding have come. For a later hit, they count as finished.
func (c *collector) stage(k Kept) searchStage {
	if k.later && k.stored == nil || slices.Contains(c.searched, k.Identity) {
		return finished
	}
	return k.stage
}

// byUrgency puts the findings without any search first, because otherwise the same few would get the time of each night.
// Then the worst harm is first, and then the most frequent finding.
func (c *collector) byUrgency(a, b Kept) int {
	runs := func(k Kept) uint64 {
		if at, isFound := c.kinds[k.Identity]; isFound && k.Unconfirmed {
			return c.summary.Findings[at].Count
		}
		return 0
	}
	return cmp.Or(
		cmp.Compare(a.Diagnosis.Class, b.Diagnosis.Class), cmp.Compare(c.stage(a), c.stage(b)),
		cmp.Compare(summary.HarmOf(a.Identity), summary.HarmOf(b.Identity)), cmp.Compare(runs(b), runs(a)),
	)
}

// nextSearch returns the position in c.large of the work that may begin now, or -1, and Kept.limit for it.
func (c *collector) nextSearch() (at int, limit time.Duration) {
	if c.shrinking || len(c.large) == 0 {
		return -1, 0
	}
	slices.SortStableFunc(c.large, c.byUrgency)
	t, first := c.team, &c.large[0]
	switch {
	case !t.config.costly[first.Scenario]:
		holdsUpSeeds := t.config.diagnoserOf(first.Scenario) != nil && !c.seedsHaveHadTheirPart(t.config.Shrink)
		if holdsUpSeeds || !c.hasRoomFor(t.config.Shrink) {
			return -1, 0
		}
		return 0, 0
	case c.keeping || len(c.queue) > 0: // that finding may be worse
		return -1, 0
	case t.config.Time == 0:
		if c.working > 0 && !c.hasManySeedsLeft() {
			return -1, 0
		}
		return 0, 0
	case c.working == 0:
		s := c.share()
		return 0, (s.whole - s.elapsed) / time.Duration(min(len(c.large), findingParts))
	}
	requests := make([]request, len(c.large))
	for i, k := range c.large {
		requests[i] = c.requestFor(k)
	}
	return c.share().choose(requests)
}

// hasManySeedsLeft reports whether the runs of the campaign may outlast a search.
func (c *collector) hasManySeedsLeft() bool {
	return c.working > 0 && c.team.total-c.next > c.team.config.ShrinkRuns
}

func (c *collector) requestFor(k Kept) request {
	config := &c.team.config
	r := request{harm: summary.HarmOf(k.Identity), run: c.cheapest[k.Identity].took, stage: c.stage(k)}
	if r.run == 0 { // its run is from an earlier process
		r.run = max(c.share().elapsed-c.spent, 0) / time.Duration(max(c.summary.Runs, 1))
	}
	search := config.Shrink
	if config.ShrinkRuns > 0 {
		search = time.Duration(config.ShrinkRuns) * r.run
	}
	r.wanted = confirmingRuns*r.run + search
	return r
}

// searchAt returns the work at a position of c.large, as the shrinker needs it.
func (c *collector) searchAt(at int, limit time.Duration) Kept {
	k := c.large[at]
	k.searched, k.workers = slices.Contains(c.searched, k.Identity), c.searchWorkers()
	if !c.team.config.isShared(k.Scenario) {
		return k
	}
	k.limit = limit - closingRuns*c.requestFor(k).run
	if f, has := c.cheapest[k.Identity]; has && k.Unconfirmed && f.result.Steps < k.Result.Steps {
		k.cheaper = &f
	}
	return k
}

// isShared reports whether the share bounds all work on the findings of a scenario.
func (c *Config) isShared(scenario string) bool { return c.Time > 0 && c.costly[scenario] }

// noteCost remembers the run of each finding with the fewest steps. Without Config.Time, all work uses the first run,
// because the runs that are known at a moment depend on the number of workers.
func (c *collector) noteCost(f found) {
	if _, isKept := c.kinds[f.Identity]; !isKept || !c.team.config.isShared(f.Scenario) {
		return
	}
	if best, has := c.cheapest[f.Identity]; !has || f.result.Steps < best.result.Steps {
		c.cheapest[f.Identity] = f
	}
}
