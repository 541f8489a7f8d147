package campaign

// All work on findings shares one budget, so that new seeds get about four fifths of a campaign. With Config.Time it is real time.
// Without it, it counts runs, and the clock only decides when a task begins. So the results do not depend on the machine.

import (
	"cmp"
	"math"
	"slices"
	"time"

	"raftsim/internal/report/summary"
)

// task is a kind of work on a finding. One task of each kind runs at a time.
type task uint8

const (
	explaining task = iota // the experiments with a failing run of real servers
	keeping                // the seed file of a finding, and the class of a Go test
	searching              // confirming, similar runs and shrinking
	tasks
)

// request asks for the budget of one task.
type request struct {
	task task
	at   int // in the collector's queue for that task

	isRepeat bool // the experiments are for a symptom that has had some
	isFree   bool // it needs no worker, and takes little time or runs beside the seeds

	class  summary.Class
	stage  searchStage
	harm   summary.Harm
	hits   uint64
	run    time.Duration // of one run
	wanted time.Duration // an estimate for the whole task
}

// byUrgency puts a new symptom first, and the most harmful one among those. Findings without any search come before the others,
// because otherwise the same few would get the time of each night.
func byUrgency(a, b request) int {
	rank := func(r request) int {
		switch {
		case r.isRepeat:
			return 2
		case r.task == searching:
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.class, b.class), cmp.Compare(a.stage, b.stage), cmp.Compare(a.harm, b.harm), cmp.Compare(b.hits, a.hits))
}

// budget is what a campaign has and has spent. Its times are sums over the workers.
type budget struct {
	workers      int
	hasSeedsLeft bool
	busy         [tasks]bool

	whole    time.Duration // 0 without Config.Time
	elapsed  time.Duration
	untilEnd time.Duration // of the overtime
	spent    time.Duration // by tasks, with what the busy ones will take
	repeats  time.Duration // the part of that for repeated symptoms
	deciding time.Duration // by the trials that decide verdicts

	seeds, experiments uint64 // runs
}

const (
	unlimited = time.Duration(math.MaxInt64)

	shareParts    = 6  // of Config.Time: tasks get one while seeds are left
	overtimeParts = 20 // of Config.Time: tasks may go on for one after the last seed
	repeatParts   = 25 // of the time until now: repeated symptoms get one
	pacePercent   = 18 // of the time until now; a little more than the share, so that the last task ends before the seeds do
	plentyParts   = 10 // of the rest of the share: a task that needs at most one does not wait
	lastTasks     = 3  // so many share the time after the last seed
	unnoticed     = time.Second

	// Without Config.Time, repeated symptoms get no experiments beyond these runs, and one for every so many seeds.
	freeRuns, seedsForARun = 100, 4
)

// next returns the request whose turn has come, and its time. With the time 0, it must do without further runs.
func (b budget) next(requests []request) (chosen request, limit time.Duration, ok bool) {
	slices.SortStableFunc(requests, byUrgency)
	var hasToWait [tasks]bool // a more urgent request has kept its place
	for _, r := range requests {
		if b.busy[r.task] || hasToWait[r.task] {
			continue
		}
		limit = b.limit(r, len(requests))
		switch {
		case r.task == explaining, !b.hasSeedsLeft: // the results of later runs, or the end of the campaign, wait for it
			return r, limit, true
		case limit == 0: // a cheaper one may fit
		case b.isDue(r, min(limit, r.wanted)):
			return r, limit, true
		default:
			hasToWait[r.task] = true
		}
	}
	return request{}, 0, false
}

// limit returns the most time that one of so many requests gets. Each leaves some for a worse finding that may follow.
func (b budget) limit(r request, waiting int) time.Duration {
	limit, least := b.left()/2, r.run
	switch {
	case r.isRepeat && !b.affordsRepeat(r):
		return 0
	case b.whole == 0, r.task == keeping && r.isFree:
		return unlimited
	case r.task == keeping && b.left() > 0: // a class that is cut short tells nothing, and later tasks wait for what it takes
		return unlimited
	case r.task == searching && b.hasSeedsLeft:
		least = min(confirmingRuns*r.run, r.wanted)
	case r.task == searching:
		limit = b.left() / time.Duration(min(waiting, lastTasks))
	case r.harm == summary.WrongData, !b.hasSeedsLeft:
		limit = b.left()
	}
	if limit < least {
		return 0
	}
	return limit
}

// left returns the rest of the budget. Trials that decide verdicts are never refused, so they take at most half of it.
func (b budget) left() time.Duration {
	if !b.hasSeedsLeft {
		return max(b.untilEnd, 0)
	}
	return max(min(b.whole/shareParts-b.taken(), b.untilEnd), 0)
}

func (b budget) taken() time.Duration { return b.spent + min(b.deciding, b.elapsed/shareParts/2) }

// affordsRepeat lets the one task of that kind keep up with any number of workers.
func (b budget) affordsRepeat(r request) bool {
	if b.whole == 0 {
		return b.experiments < freeRuns+b.seeds/seedsForARun
	}
	return b.repeats+r.wanted <= b.elapsed/time.Duration(max(repeatParts, 2*b.workers))
}

// isDue reports whether the seeds will still have had their part after so much further work. Until then, a worse finding or a
// cheaper run can arrive.
func (b budget) isDue(r request, work time.Duration) bool {
	if b.whole > 0 { // or it would wait until the time is over
		work = min(work, b.left())
	}
	isPlenty := b.whole == 0 && r.isFree || b.whole > 0 && work <= b.left()/plentyParts
	return isPlenty || b.spent+work < unnoticed || b.taken()+work <= (b.elapsed+work)/100*pacePercent
}
