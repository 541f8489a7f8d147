package campaign

import (
	"cmp"
	"context"
	"fmt"
	"math/bits"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/faultname"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Config says which runs a campaign makes, and how.
type Config struct {
	Catalogue *scenarios.Catalogue
	Scenarios []string // in the order of the runs; at least one
	Seeds     Range    // of every scenario
	Shard     Shard    // the part of Seeds to run; the zero value runs all
	// Time: start no new runs after this time; at least one is made; 0: no limit. If Seeds has no end, the
	// scenarios then share the runs by their weights. All work on findings ends a twentieth later: see budget.go.
	Time    time.Duration
	Workers int      // 0: one per core
	Set     []string // assignments of options, in the format of scenarios.Options.Set
	// Hang: report a run that takes longer, and continue with the others; 0: no limit.
	Hang time.Duration
	// PutLast: if a Go test takes longer, seeds first run without it (see putlast.go); 0: keep the order. It has no effect with
	// StopAt or Journal.
	PutLast time.Duration
	// NoSecondRun: a failing run is not repeated, so the campaign misses a system that is not deterministic.
	NoSecondRun bool
	Tests       TestWatcher // may be nil
	// Build compiles the programs beside the runs, and calls ready with each position in Scenarios. Time begins when it
	// returns, and its error ends the campaign. It may be nil.
	Build func(ctx context.Context, ready func(scenario int)) error
	// BuildRest compiles what no run needs, after all runs. Its error is that of the campaign. It may be nil.
	BuildRest func(context.Context) error
	// StopAt has properties ("ES") and rules ("ES/two-votes-in-term"); "violation" stands for all rules. The campaign ends with the
	// first run that breaks one of them. Without shrinking, it leaves the findings of real servers unconfirmed.
	StopAt   []string
	KeepRuns int // number of runs to list in the summary, from the first on

	Progress func(Progress) // called from one goroutine; may be nil
	Every    time.Duration  // interval between calls of Progress; 0: one second

	// Ran gets each run with a result, in order, on the goroutine of Progress. It may be nil.
	Ran func(Run, *scenarios.Result)
	// Dropped gets each run that its system has stopped after an interrupt, on the same goroutine. Such a run does not
	// count, and a resumed campaign makes it again. where is sim.StoppedError.Where. It may be nil.
	Dropped func(scenario string, seed uint64, where string)

	Known *Known // violations that do not count; may be nil
	// Out is the folder for seed files. The campaign writes one for each kind of violation, as soon
	// as it is seen. "": write none.
	Out string
	// Found is called for each kind of violation after its file was written, on the goroutine of
	// Progress. It may be nil.
	Found func(Kept)
	// Confirmed is called on that goroutine after the second run of a finding that Found got with Kept.Unconfirmed. It
	// may be nil.
	Confirmed func(Kept)
	Hints     func(scenario string) Hints // returns the commands for the seed files; may be nil

	// Shrink is the longest time to look for a smaller case of each kind of violation. It needs
	// Out. 0: do not look.
	Shrink time.Duration
	// ShrinkRuns replaces Shrink for systems with scenarios.Description.Chaotic, unless it is 0. A search makes at most so
	// many runs, so a busy machine finds the same case. It uses several workers, and ends with its part of Time. For real
	// servers and Go tests, a fifth of either limit is for the similar runs of the smaller case: see shrink.CountSimilar.
	ShrinkRuns uint64
	// Shrunk is called for each smaller case after it was written, or after writing it has failed
	// (Kept.Unkept), on the goroutine of Progress. It may be nil.
	Shrunk func(Kept)
	// Unshrunk is called for each kind of violation if the search has found no smaller case in time,
	// or has failed (Kept.Unkept). It may be nil.
	Unshrunk func(Kept)

	// Experiments limits the search for the missing sync or the class of each failure. Trials that decide whether a
	// failure is known have no limit.
	Experiments further.Limit
	// Failing gets the first failure with each symptom, and its seed file, before its experiments. If the failure then does not
	// count, the file is removed, and Failing gets it again with the verdict Pass. Several goroutines call it. It may be nil.
	Failing func(Kept)

	Journal Journal // saves the campaign, and resumes it; may be nil
	Meter   *Meter  // for a caller that makes runs of its own; may be nil

	costly map[string]bool // the scenarios of real servers
	onRun  func()          // is called before each run; may be nil
	// These stop runs in their middle, and may be nil. isLate is for the work on findings, and also follows isInterrupted.
	isInterrupted, isLate further.Halt

	// These are those of the team.
	owner     *further.Owner
	sightings *sightings
}

// Progress is the progress of a campaign.
type Progress struct {
	Runs, Total uint64 // Total is 0 if the range of seeds has no end
	Waiting     uint64 // further runs that have ended, and wait for an earlier one
	Violations  uint64 // also of runs that have not ended
	Doing       string // the further runs for a failure, and how far they are; "" if there are none
	Virtual     time.Duration
	Wall        time.Duration

	// After all runs, Shrinking is the number of kinds of violations that still wait for a smaller
	// case. ShrinkMost is the longest time that the search for these cases can take. Searches that count
	// runs are not part of it: they make at most ShrinkRuns in all.
	Shrinking  int
	ShrinkMost time.Duration
	ShrinkRuns uint64
}

// Summary is the result of a campaign. Checkpoints store it, so a new field must be plain data, or be handled in resume.go.
type Summary struct {
	Scenarios   []string
	Seeds       Range
	Shard       Shard
	Workers     int
	Runs        uint64
	Interrupted bool      // the campaign was interrupted before all runs were made
	ShrinkCut   bool      // it was interrupted later, while it looked for smaller cases
	Stopped     bool      // a run broke a rule of Config.StopAt
	Verdicts    [3]uint64 // by scenarios.Verdict
	Digest      uint64    // of scenario, seed and digest of all runs in order
	Wall        time.Duration
	Totals      []Totals // by scenario
	// Findings has one finding for each identity, in the order of their first runs, and at most
	// MaxFindingsOfARule of one rule. Surplus has the others, which get no seed file.
	Findings []Finding
	Surplus  []Finding
	// LastNew is the number of the last run that was the first of its finding, from 1. It is 0 without findings.
	LastNew uint64
	Also    []Also // the other violations of the failing runs
	// Untrieds has the failing runs that count for no finding.
	Untrieds []Untried
	// ByScenario has a finding for each kind of violation in each scenario, in the order of their
	// first runs.
	ByScenario []Finding
	// Kept: with Config.Out or Config.Found: the files of Findings, in the order in which they were
	// written.
	Kept []Kept
	// Further: with Config.Out: later runs of Findings that differ from the first one, and so may show other bugs. Their
	// files are written at the end. They are neither run again nor shrunk.
	Further    []Kept
	Known      []KnownUse // by entry of Config.Known
	Hidden     []Hidden   // the findings that these entries cover, in the order of their first runs
	Failed     uint64     // runs without a result, because the harness failed
	Failures   []RunError // runs that failed or did not end, at most a hundred
	Broken     []Broken   // in the order of their first runs
	Listed     []Run      // the first Config.KeepRuns runs
	Unfinished Unfinished
	Unanswered Unfinished // inconclusive runs in which clients got no answer, see scenarios.Result
	Refused    Refused
	// Withdrawn has a run for each failure whose test needs the tests of Config.PutLast, as an experiment has shown.
	Withdrawn []Run
	// ByPurpose has the runs that this process has begun, with the earlier ones of Config.Meter.
	ByPurpose Costs

	catalogue *scenarios.Catalogue
}

// Empty reports whether the shard has no seeds, because there are more shards than seeds.
func (s *Summary) Empty() bool {
	_, ok := s.Shard.seeds(s.Seeds)
	return !ok
}

// RunsOf returns the number of runs of a scenario.
func (s *Summary) RunsOf(scenario string) uint64 {
	return s.Totals[slices.Index(s.Scenarios, scenario)].Runs
}

// Run is a summary of one run.
type Run struct {
	Scenario   string
	Seed       uint64
	Verdict    scenarios.Verdict
	Signature  string
	Digest     uint64
	Identity   string             // of the primary violation, see checker.Violation.Identity
	Exemptions checker.Exemptions // only for Journal.Count
	Without    string             // the Go tests that its case leaves out, with spaces between them
	Steering   string             // a line for each text of its option run.steer_past; see Options
}

// Unfinished counts the runs that were too long and ended early. Why explains the first one.
type Unfinished struct {
	Count uint64
	First Run
	Why   string
}

// Refused counts the cases that were left out, because they refuse the options of Config.Set.
type Refused struct {
	Count uint64
	First *RefusedError // nil if there is none
}

// MaxFindingsOfARule is the most findings of one rule that a campaign keeps and shrinks. One bug that
// damages much can have many identities. scenarios.Description.FindingsOfARule can raise it.
const MaxFindingsOfARule = 8

// Finding is a kind of violation, with the first run that showed it. Violations with the same identity
// are of one kind.
type Finding struct {
	Run
	Count uint64 // number of runs with this identity
	Cause string // see checker.Violation.Cause
	// Follows is the identity of an assertion of the same Go test that has failed before this one in each of its runs, or "".
	Follows string
}

// Do makes the runs of c. If ctx is cancelled, the current runs get one second to finish. It returns a
// summary even with an error. It leaves out cases that refuse the options of Config.Set, and returns
// an error if that leaves no run. The error is a *RunError. If the harness failed in a run, or the run
// did not end, the campaign continued, and the error is about the first such run. If a case cannot
// be run, the campaign ended with it.
func Do(ctx context.Context, c Config) (*Summary, error) {
	if c.Workers <= 0 {
		c.Workers = runtime.GOMAXPROCS(0)
	}
	if c.Every <= 0 {
		c.Every = time.Second
	}
	if c.Catalogue == nil || len(c.Scenarios) == 0 {
		return nil, fmt.Errorf("campaign: no scenario to run")
	}
	if namer, ok := c.Tests.(fileNamer); ok {
		c.Failing = namer.Failing
	}
	total, cores := c.total(), c.Workers
	if uint64(c.Workers) > total {
		c.Workers = int(max(total, 1))
	}
	t := &team{config: c, cores: cores, total: total, least: c.least(), turns: c.round(), begun: time.Now(), results: make(chan result, 4*c.Workers)}
	t.interrupted = ctx.Err
	var isHalted atomic.Bool
	defer context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, func() { isHalted.Store(true) }) })()
	ctx, t.cancel = context.WithCancel(ctx)
	defer t.cancel()
	work, endWork := context.WithCancelCause(ctx)
	defer endWork(nil)
	t.config.owner, t.config.sightings, t.config.Meter = &t.owner, &t.sightings, cmp.Or(c.Meter, NewMeter())
	t.describeSystems()
	t.config.isInterrupted = isHalted.Load
	t.config.isLate = func() bool { return isHalted.Load() || t.slots != nil && context.Cause(work) == errLate } // a run of a core takes no time
	t.config = *t.config.supervised(work, c.Experiments, nil)
	t.repeaters = repeatersOf(&t.config)
	t.today = t.begun
	collector := newCollector(work, t)
	collector.summary.catalogue = c.Catalogue // it outlasts ctx
	if err := collector.resume(); err != nil {
		return collector.summary, err
	}
	if total > 0 && collector.summary.Runs == 0 {
		t.config.tryJudges(ctx, collector.summary.Totals)
	}
	collector.save()
	t.awake = newAwake(t.begun, t.watchEvery())
	if c.Time > 0 {
		t.deadline = t.begun.Add(c.Time - t.before)
	}
	collector.queueStored()
	t.last.heavy, t.last.probes.failures = map[string][]string{}, map[probe][]string{}
	t.last.tolerated = map[string]time.Duration{}
	t.startBuilds(ctx)
	go t.endInTime(work, endWork)
	for range c.Workers {
		w := &worker{team: t}
		t.workers = append(t.workers, w)
		go w.work(ctx)
	}
	return collector.collect(ctx)
}

// total returns the highest number of runs in the campaign. The largest number is enough for half a
// million years.
func (c *Config) total() uint64 {
	n, ok := c.Shard.seeds(c.Seeds)
	if !ok {
		return 0
	}
	if n == 0 {
		return 1<<64 - 1
	}
	high, low := bits.Mul64(n, uint64(len(c.Scenarios)))
	if high > 0 {
		return 1<<64 - 1
	}
	return low
}

// Case makes the case of a scenario and a seed, and sets options. An error is a mistake of the
// caller. It is a *RefusedError if only the options in set do not fit this case.
func Case(cat *scenarios.Catalogue, scenario string, seed uint64, set []string) (*scenarios.Case, error) {
	c, err := cat.Case(scenario, seed)
	if err != nil || len(set) == 0 {
		return c, err
	}
	for _, assignment := range set {
		if err := c.Options.Set(assignment); err != nil {
			return nil, cmp.Or(faultAsOption(cat, scenario, assignment), err)
		}
	}
	if err := cat.Check(c); err != nil {
		return nil, &RefusedError{scenario, seed, err}
	}
	return c, nil
}

// faultAsOption returns an error if the key of an assignment is not an option, but has the name of a fault of
// real servers.
func faultAsOption(cat *scenarios.Catalogue, scenario, assignment string) error {
	key, _, _ := strings.Cut(assignment, "=")
	v, err := cat.Vocabulary(scenario)
	if err != nil || slices.ContainsFunc(scenarios.ListOptions(), func(o scenarios.Option) bool { return o.Key == key }) {
		return err
	}
	name := key[strings.LastIndexByte(key, '.')+1:]
	for _, s := range v.Specs() {
		if fault, _ := faultname.Split(s.Label); fault != "" && faultname.Counter(fault) == faultname.Counter(name) {
			return fmt.Errorf("--set %s: %s is a fault, not an option: permit it with --faults, or see list --options for rates and lengths", assignment, fault)
		}
	}
	return nil
}

// Exceeds reports whether part/whole is above the allowed share. It does not round: 1 of 20 exceeds
// 1/100.
func Exceeds(part, whole uint64, share sim.Ratio) bool {
	return part*max(1, share.Den) > share.Num*whole
}

// team has the workers of a campaign and their shared state.
type team struct {
	config   Config
	cores    int // the workers that the caller has permitted; a campaign with few runs starts fewer
	total    uint64
	least    uint64 // runs that begin even if the time is over
	turns    []turn
	begun    time.Time
	awake    *awake // for how long the runs could run since then
	deadline time.Time
	workers  []*worker
	builds   builds
	slots    slots
	last     lastRuns
	results  chan result
	next     atomic.Uint64 // index of the next run to hand out
	stop     atomic.Bool
	stopped  atomic.Bool // Summary.Stopped; the current runs do not count
	cut      atomic.Bool // a worker left because ctx was cancelled
	cancel   context.CancelFunc
	// interrupted is Err of the caller's context. A system can see its end before the context of the workers does.
	interrupted func() error

	owner     further.Owner
	sightings sightings
	hangs     atomic.Pointer[[]names.Entry] // those of lessons.Causes

	repeaters []repeater // by position in Config.Scenarios
	repeating sync.Map   // each kindOfRun that a worker has begun to repeat

	// A resumed campaign has used time before, and its first start decides which known entries have expired.
	before    time.Duration
	today     time.Time
	saveEvery time.Duration // longest time between two checkpoints; 0 without a journal
}

// describeSystems prepares what only systems with real processes need.
func (t *team) describeSystems() {
	c := &t.config
	c.costly = map[string]bool{}
	for _, name := range c.Scenarios {
		system, _ := c.Catalogue.Describe(name) // the first run reports the error
		if system.Chaotic || system.Traits.RunsTests {
			t.slots = make(slots, t.cores)
		}
	}
	for _, s := range c.Catalogue.Scenarios() { // a store can have cases of all of them
		system, _ := c.Catalogue.Describe(s.Name)
		c.costly[s.Name] = system.Chaotic
	}
	if journal, ok := c.Journal.(runningJournal); ok {
		journal.UseCatalogue(c.Known.Supervising(context.Background(), c.catalogueFor(ForStore), further.All))
	}
}

// used returns the time that the campaign has taken, also before it was resumed.
func (t *team) used() time.Duration { return t.before + time.Since(t.begun) }

// result is the message of a worker about one run.
type result struct {
	index  uint64
	result *scenarios.Result
	err    *RunError
	took   time.Duration

	left *worker // it makes no more runs, and all other fields are empty

	// These are for Go tests, see putlast.go.
	without    string // see Run
	isPreview  bool
	needsWhole bool          // see lastRun.isNeeded
	used       time.Duration // the CPU time of a preview
	waitsAgain bool          // its limit has stopped an early run, so it has no result
	dependent  []string      // see testRuns.dependentIn
	rest       *result       // a further run of the seed, without some tests; may be nil
}

// job is a run for a worker.
type job struct {
	index uint64
	last  *lastRun      // nil unless it was put last
	limit time.Duration // of the CPU time of each test, if that run goes before further previews; or else 0
}

// take hands out the next run. ok is false if there is none. It always hands out the first runs,
// even if the time is over, because a campaign without any run would prove nothing. On a busy
// machine the time may be over before a worker starts.
func (t *team) take(ctx context.Context) (j job, ok bool) {
	if cmp.Or(ctx.Err(), t.interrupted()) != nil {
		t.cut.Store(true)
		return j, false
	}
	if t.stop.Load() {
		return j, false
	}
	if j, ok = t.takeLast(); ok {
		return j, true
	}
	if t.next.Load() < t.least || !t.hasLessTimeThan(0) {
		if index := t.next.Add(1) - 1; index < t.total {
			return job{index: index}, true
		}
	}
	return t.takeLast() // another worker may just have taken the final run
}

// fold adds a run to the digest of a campaign.
func fold(d *sim.Digest, run Run) {
	d.Bytes([]byte(run.Scenario))
	d.Word(run.Seed)
	d.Word(run.Digest)
}
