package night

// campaign.Config.Time is that of the whole shard, apart from builds. The replays come first, and all of them are made. Their
// experiments and the searches for lost findings share a third, and the campaign gets the rest. No other run of this package begins more than a
// tenth after the end.

import (
	"cmp"
	"context"
	"math"
	"sync"
	"time"
)

const (
	searchParts = 3  // the searches get one part in so many
	spareParts  = 10 // the same for the work after the end

	never = time.Duration(math.MaxInt64)
)

// clock counts the time of a shard. All goroutines may use it.
type clock struct {
	mutex    sync.Mutex
	begun    time.Time // as if the shard had never been killed, and had never built a program
	building time.Time // since when; zero without a build
}

func (c *clock) used() time.Duration {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !c.building.IsZero() {
		return c.building.Sub(c.begun)
	}
	return time.Since(c.begun)
}

// stop stops the clock for a build, until goOn is called.
func (c *clock) stop() (goOn func()) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !c.building.IsZero() {
		return func() {}
	}
	c.building = time.Now()
	return func() {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.begun, c.building = c.begun.Add(time.Since(c.building)), time.Time{}
	}
}

// startClock counts the time of earlier processes, and that since Options.Begun.
func (s *Shard) startClock() {
	s.clock.begun = cmp.Or(s.Begun, time.Now()).Add(-s.last.Used)
	if build := s.caller.Build; build != nil {
		s.caller.Build = func(ctx context.Context, ready func(int)) error {
			defer s.clock.stop()()
			return build(ctx, ready)
		}
	}
	s.end, s.searchEnd = never, never
	if whole := s.plan.Time; whole > 0 && whole < never/2 {
		s.end, s.searchEnd = whole+whole/spareParts, 0
	}
}

// beginSearches gives the searches their third, without what earlier processes and the experiments of the replays have spent.
func (s *Shard) beginSearches(earlier time.Duration) {
	if s.end != never {
		s.searchEnd = min(s.clock.used()+s.plan.Time/searchParts-earlier-s.experimented(), s.plan.Time)
	}
}

// noteTime adds the time since the last call to that before the campaign.
func (s *Shard) noteTime() {
	more := max(s.clock.used()-s.last.Used, 0)
	s.last.BeforeSeeds, s.last.Used = s.last.BeforeSeeds+more, s.last.Used+more
}

// handOver leaves the rest of the time to the campaign, which makes one run in any case.
func (s *Shard) handOver() {
	s.noteTime()
	if s.end != never {
		s.caller.Time = max(s.plan.Time-s.last.BeforeSeeds, time.Nanosecond)
	}
}

// hasTime reports whether a run may begin that no verdict needs.
func (s *Shard) hasTime() bool { return s.clock.used() < s.end }

// mayGoOn is hasTime for work that a resumed shard makes up for.
func (s *Shard) mayGoOn() bool { return s.hasTime() && s.ctx.Err() == nil }

// Remaining returns a context that ends when no further run may begin.
func (s *Shard) Remaining() (context.Context, context.CancelFunc) { return s.within(never) }

// HasTimeForSeeds reports whether the stored cases have left the campaign more than the one run that it makes in any case.
func (s *Shard) HasTimeForSeeds() bool { return s.plan.Time == 0 || s.last.BeforeSeeds < s.plan.Time }

// maySearch reports whether a search may make a run. The first one may in any case, so that even short nights come to an end.
func (s *Shard) maySearch() bool {
	return s.clock.used() < s.searchEnd || !s.hasSearched && s.isReplaying
}

// within returns the context for further runs with a case. Before the campaign, they belong to the third of the searches.
func (s *Shard) within(most time.Duration) (context.Context, context.CancelFunc) {
	end := s.end
	if s.isReplaying {
		end = s.searchEnd
	}
	return context.WithTimeout(s.ctx, min(most, end-s.clock.used()))
}
