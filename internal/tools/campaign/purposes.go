package campaign

import (
	"sync"
	"time"

	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
)

// Purpose says why a campaign makes a run.
type Purpose uint8

// These are all purposes.
const (
	ForSeeds    Purpose = iota
	ForDeciding         // the trials on which the verdict of a seed depends
	ForExperiments
	ForChecks
	ForConfirming
	ForPinning
	ForSimilar // with the short runs that measure when their cluster forms
	ForShrinking
	ForStore
	ForPages
	ForBuilds // beside the runs
	ForNoRun  // the time between runs
	purposes
)

func (p Purpose) String() string {
	return [purposes]string{
		ForSeeds: "new seeds", ForDeciding: "deciding trials", ForExperiments: "experiments", ForChecks: "checks of the setup", ForConfirming: "confirming",
		ForPinning: "pinning", ForSimilar: "similar runs", ForShrinking: "shrinking", ForStore: "stored cases", ForPages: "pages", ForBuilds: "builds",
		ForNoRun: "between runs",
	}[p]
}

// ofTrials returns the purpose of the further runs that a run makes.
func (p Purpose) ofTrials() Purpose {
	switch p {
	case ForSeeds:
		return ForDeciding
	case ForChecks, ForStore, ForPages:
		return p
	}
	return ForExperiments
}

// Cost is that of one purpose.
type Cost struct {
	Runs uint64
	CPU  time.Duration // also of the processes of the runs; 0 on a system that does not tell
}

// Costs has a cost for each Purpose.
type Costs [purposes]Cost

// Meter measures the costs of a command. All goroutines use it. The system tells only the CPU time of the whole process, so
// runs at the same time share that in proportion to their real time.
type Meter struct {
	mutex   sync.Mutex
	costs   Costs
	running [purposes]int
	changed time.Time               // the last change of running
	busy    [purposes]time.Duration // the real time of all runs until then

	billed   [purposes]time.Duration // busy when the CPU time was read
	billedAt time.Time
	cpu      time.Duration
}

// NewMeter returns a meter that counts from this moment.
func NewMeter() *Meter { return &Meter{changed: time.Now(), cpu: cpuTime()} }

// Counting returns a catalogue whose runs count for a purpose, and stop at halt. That may be nil.
func (m *Meter) Counting(cat *scenarios.Catalogue, p Purpose, halt further.Halt) *scenarios.Catalogue {
	return cat.Observed(observer{Halt: halt, meter: m, purpose: p, hasRemarks: true})
}

// build counts the CPU time of a build.
func (m *Meter) build(work func() error) error {
	m.move(ForNoRun, ForBuilds, 0)
	defer m.move(ForBuilds, ForNoRun, 0)
	return work()
}

// move takes the begin or the end of a run: a worker goes from one purpose to another.
func (m *Meter) move(from, to Purpose, newRuns uint64) {
	const billEvery = 2 * time.Millisecond // a run of a core can be shorter, and reading takes a lock of the system
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if now := m.pass(); now.Sub(m.billedAt) >= billEvery {
		m.bill(now)
	}
	m.running[from]--
	m.running[to]++
	m.costs[to].Runs += newRuns
}

// pass adds the time since the last change. running[ForNoRun] is the negative number of all runs.
func (m *Meter) pass() time.Time {
	now := time.Now()
	passed := now.Sub(m.changed)
	for p, runs := range m.running[:ForNoRun] {
		m.busy[p] += time.Duration(runs) * passed
	}
	if m.running[ForNoRun] == 0 {
		m.busy[ForNoRun] += passed
	}
	m.changed = now
	return now
}

func (m *Meter) bill(now time.Time) {
	var all time.Duration
	for p := range purposes {
		all += m.busy[p] - m.billed[p]
	}
	if all == 0 {
		return
	}
	cpu := cpuTime()
	hadBuild := m.busy[ForBuilds] > m.billed[ForBuilds]
	for p := range purposes {
		busy := m.busy[p] - m.billed[p]
		part := time.Duration(float64(cpu-m.cpu) * float64(busy) / float64(all))
		if hadBuild && part > busy { // a run uses one core, and the time of a compiler arrives all at once, when it exits
			m.costs[ForBuilds].CPU += part - busy
			part = busy
		}
		m.costs[p].CPU += part
	}
	m.billed, m.billedAt, m.cpu = m.busy, now, cpu
}

// Total returns the costs until this moment.
func (m *Meter) Total() Costs {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.bill(m.pass())
	return m.costs
}

// held returns for how long the runs of a purpose have held workers.
func (m *Meter) held(p Purpose) time.Duration {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.busy[p]
}

// usualRun returns the mean time of the run of a seed.
func (m *Meter) usualRun() time.Duration {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.busy[ForSeeds] / time.Duration(max(m.costs[ForSeeds].Runs, 1))
}

// observer is the scenarios.RunObserver of one purpose.
type observer struct {
	further.Halt
	onRun      func() // may be nil
	meter      *Meter
	purpose    Purpose
	hasRemarks bool
}

func (o observer) BeginRemarkRun() bool { return o.hasRemarks }

// Start is called before each run.
func (o observer) Start() contract.Stopwatch {
	s := &stopwatch{observer: o, current: ForNoRun}
	s.begin(o.purpose)
	return s
}

// stopwatch implements contract.Stopwatch.
type stopwatch struct {
	observer
	current Purpose
}

func (s *stopwatch) begin(p Purpose) {
	s.meter.move(s.current, p, 1)
	s.current = p
	if s.onRun != nil {
		s.onRun()
	}
}

func (s *stopwatch) end(outer Purpose) {
	s.meter.move(s.current, outer, 0)
	s.current = outer
}

func (s *stopwatch) Trial() (end func()) {
	outer := s.current
	s.begin(s.purpose.ofTrials())
	return func() { s.end(outer) }
}

func (s *stopwatch) Stop() { s.end(ForNoRun) }

// catalogueFor returns the catalogue for the runs of a purpose. Only the run that confirms a finding is repeated with changes,
// unless a known entry may depend on that result.
func (c *Config) catalogueFor(p Purpose) *scenarios.Catalogue {
	meetsKnown := p == ForSeeds || p == ForExperiments || p == ForShrinking || p == ForStore
	o := observer{onRun: c.onRun, meter: c.Meter, purpose: p, hasRemarks: p == ForConfirming || meetsKnown && c.Known.ReadsDetails()}
	switch {
	case p == ForStore: // its runs decide what is fixed, also after the campaign
	case p != ForSeeds && p != ForChecks:
		o.Halt = c.isLate
	case !c.Catalogue.Traits(c.Scenarios[0]).RunsTests: // a run of Go tests needs its own stopper
		o.Halt = c.isInterrupted
	}
	return c.Catalogue.Observed(o)
}

// WithoutRemarks returns a catalogue whose runs are like those with scenarios.RunOptions.NoRemarks.
func WithoutRemarks(cat *scenarios.Catalogue) *scenarios.Catalogue {
	return cat.Observed(observer{meter: NewMeter()})
}

// runningJournal is a Journal that makes runs.
type runningJournal interface {
	// UseCatalogue gets the catalogue for these runs, before any other call.
	UseCatalogue(*scenarios.Catalogue)
}
