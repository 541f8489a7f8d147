package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Config says what to shrink.
type Config struct {
	Catalogue *scenarios.Catalogue
	Case      *scenarios.Case // one whose run breaks a rule
	Signature string          // of the rule, "LC/missing-commitment"; "" for the one that names the run
	Workers   int             // candidates that are run at the same time; 0: as many as there are cores
	Runs      uint64          // most runs of candidates; 0: as many as it takes
	Fewest    Measure         // what counts in the end
	Improved  func(*Result)   // hears of each smaller case, on the goroutine of Do; nil for none
	// Time bounds the search in real time, from the end of the runs of Case itself; 0 for no limit.
	Time time.Duration
	// Tried hears the number of candidates so far, on the goroutine of Do. It may be nil.
	Tried func(runs uint64)
	// Identity is that of the finding to keep, see checker.Violation.Identity. "": that of the first violation
	// of the rule that is not known.
	Identity string
	// IsRenamed reports whether a similar run shows that finding under a newer name. It may be nil.
	IsRenamed func(checker.Violation) bool
	// Known removes known violations from the result of a run, see scenarios.Result.Accept. A case in which
	// the violation is a known one does not show the bug. It may be nil, and must be safe for concurrent use.
	Known func(*scenarios.Result)
	// Seed varies the deletions that a search of a chaotic system tries. Give another one to a search that goes on with
	// the case of an earlier search, so that it does not repeat its runs.
	Seed uint64
	// Accepts is asked about each case that shows the finding, and returns false if that is another bug. It must accept
	// Case. It may be nil, and must be safe for concurrent use.
	Accepts func(*scenarios.Case) bool
	// Progress lets Recheck and Nearby pause and go on. It may be nil.
	Progress *Progress
}

// Measure is the quantity that a search minimises.
type Measure uint8

const (
	Disturbances Measure = iota // and operations, processes and unusual options
	Deliveries                  // messages that arrive until the violation. Each one that is lost is a disturbance more.
)

// Result is a case that still shows the bug.
type Result struct {
	Case      *scenarios.Case
	Signature string
	Runs      uint64 // of candidates until then
	Whole     bool   // nothing more can go; false if the search was ended before
	Before    Size   // of the case as it was written down at first
	After     Size
	// Refuted counts smaller cases that showed the bug in the search, but not in a replay of their
	// files. The search does not set it: campaign.WriteSmallest does.
	Refuted  int
	Identity string // of the violation that the case shows
	// Similar is the result of CountSimilar for the case. The search does not set it: campaigns and the command do.
	Similar scenarios.Share
	// Recorded is the run of the case. Only package campaign sets it.
	Recorded *scenarios.Result
}

// ErrPasses says that the run of a case breaks no rule, or not the one that was asked for.
var ErrPasses = errors.New("the run does not show the violation: there is nothing to shrink")

// Do shrinks a case. When ctx is done, or a limit is reached, it returns the best case so far.
func Do(ctx context.Context, c Config) (*Result, error) {
	s, err := newSearch(ctx, &c)
	if err != nil {
		return nil, err
	}
	defer s.forget()
	if err := s.begin(); err != nil {
		return nil, err
	}
	if c.Time > 0 {
		var release context.CancelFunc
		s.ctx, release = context.WithTimeout(ctx, c.Time)
		defer release()
	}
	if c.Fewest == Deliveries {
		s.fewestDeliveries()
	} else {
		s.passes(s)
	}
	return s.result(!s.over()), nil
}

// fewestDisturbances makes the best case smaller until nothing more can go.
//
// A round that only moves times back and forth does not count: its result is dropped. Before the
// search looks for other runs, it begins again with the best case, as if that had been read from a
// file. So the last round is the one that a search would make first if the small case were shrunk
// once more, and that search returns the same case.
func (s *search) fewestDisturbances() {
	for round := 0; round < maxRounds && !s.over(); round++ {
		before := s.best
		s.cutTail()
		if before == s.begun {
			s.deleteKinds()
			s.shortenAndDelete()
			s.within(passSteps, s.lowerOptions)
			if s.size(s.best).parts() <= hard { // a small case spares the search in other seeds
				s.within(4*passSteps, s.deleteLines)
			}
			if s.config.Fewest == Disturbances {
				cases := fewCases
				if s.size(s.best).parts() > hard {
					cases = otherCases
				}
				s.trySeeds(cases)
			}
		}
		s.deleteLines()
		s.longerDelay()
		s.lowerOptions()
		s.calmOptions()
		s.fewerProcesses()
		if before == s.begun {
			s.otherElections()
			s.otherOrder()
		}
		// Rounder times do not help a reader of a long case.
		if s.config.Fewest == Deliveries || s.size(s.best).parts() <= fewDisturbances {
			s.advance()
			s.simplifyValues()
		}
		if s.config.Fewest == Deliveries {
			break // the passes that count deliveries go on from here
		}
		if s.simpler(s.best, before) {
			continue
		}
		s.best = before
		if before != s.begun {
			if s.beginAgain() != nil {
				break // the search is over
			}
			continue
		}
		if !s.otherRuns() {
			break
		}
	}
}

// deleteRoughly takes away large pieces of everything before the search tries small ones of
// anything. A run with fewer servers, operations and limits costs less, and so does each try that
// follows.
func (s *search) deleteRoughly() {
	s.rough = true
	for range 3 {
		before := s.size(s.best)
		s.fewerProcesses()
		s.deleteLines()
		s.inTurn(s.calmOptions)
		if after := s.size(s.best); after.parts() > before.parts()/2 && after.Servers == before.Servers {
			break
		}
	}
	s.rough = false
}

// otherOrder deletes from the beginning in another order, if the best case has more than three
// servers: first what happens, then servers. What can go depends on what has gone before.
func (s *search) otherOrder() {
	if s.size(s.best).Servers <= 3 {
		return
	}
	s.instead(s.begun, func() {
		s.atMost(s.affordable(orderRuns), func() {
			s.cutTail()
			s.deleteKinds()
			s.rough = true
			s.deleteLines()
			s.deleteLines()
			s.calmOptions()
			s.rough = false
			s.fewerProcesses()
		})
	})
}

// instead makes a part of the search from another case. Its result counts if it is smaller than the
// best case.
func (s *search) instead(from *scenarios.Case, part func()) {
	best, reach := s.best, s.reach
	s.best = from
	s.unheard(part)
	if s.size(s.best).compare(s.size(best)) < 0 {
		s.tell()
	} else {
		s.best, s.reach = best, reach
	}
}

// orderRuns bounds the runs of otherOrder.
const orderRuns = 1000

// otherRuns looks for smaller cases that deleting does not lead to. It returns false if there are
// none.
func (s *search) otherRuns() bool {
	before := s.best
	for _, look := range [...]func(){s.otherElections, s.refill, s.otherSeeds, s.drawSmaller} {
		look()
		if s.best != before {
			return s.beginAgain() == nil
		}
	}
	return false
}

// maxRounds bounds how often the passes are repeated. Few searches need more than ten rounds.
const maxRounds = 40

// search is the state of Do.
type search struct {
	method
	ctx        context.Context
	config     *Config
	vocabulary *sim.Vocabulary
	runners    []*scenarios.Runner // one a worker

	best   *scenarios.Case
	begun  *scenarios.Case // the best case when the search began, or began again
	rough  bool            // only large pieces are taken away
	before Size
	runs   uint64
	trials []trial // one a worker
	spent  uint64  // steps of the runs of candidates
	budget uint64  // the present part of the search ends when spent reaches it; 0: no limit
	reach  uint64  // steps of the best case until the violation; cutTail and take set it

	// These are for fewestInChaos.
	simpleFaults func(*scenarios.Case, sim.Disturbance, sim.Time) []sim.Disturbance
	course       *course         // of the best case
	keepCounts   bool            // the candidates have other times than that course
	failed       [][]sim.Key     // the bug did not show without these lines
	tried        map[string]bool // by the text of the case

	delays *scenarios.Delays // see fewestDelays, which has the next field
	taken  trial             // of the best case

	signature string
	identity  string   // "": any of the rule
	isRace    bool     // a race names the finding
	until     string   // runs end with this violation; "": at their end
	earlier   []string // rules that the original run broke before the one in question
	names     []string // identities of the original run of a chaotic system; one bug has them in any order
	checking  bool     // runs check that the code is deterministic, so they take nothing from earlier runs
	anyBefore bool     // what is broken before does not matter

	counting   bool // a candidate needs fewer deliveries than the best case
	ties       bool // or as many
	deliveries uint64
	steps      uint64          // of the original run
	few        facts.Selection // watchers of the first run of a candidate
	limits     []serverLimit   // of the scenario; nil until they are needed
}

func newSearch(ctx context.Context, c *Config) (*search, error) {
	if c.Workers <= 0 {
		c.Workers = runtime.GOMAXPROCS(0)
	}
	v, err := c.Catalogue.Vocabulary(c.Case.Scenario)
	if err != nil {
		return nil, err
	}
	system, err := c.Catalogue.Describe(c.Case.Scenario)
	if err != nil {
		return nil, err
	}
	s := &search{ctx: ctx, config: c, vocabulary: v, method: methodFor(&system), delays: system.Delays, simpleFaults: system.Simpler, tried: map[string]bool{}}
	for range c.Workers {
		s.runners, s.trials = append(s.runners, scenarios.NewRunner(c.Catalogue)), append(s.trials, trial{})
	}
	return s, nil
}

// forget frees what the runners have kept for similar runs.
func (s *search) forget() {
	for _, r := range s.runners {
		r.Forget()
	}
}

// begin runs the case, and writes down everything that happened in it.
func (s *search) begin() error {
	c := s.config
	s.signature, s.identity = c.Signature, c.Identity
	res, err := s.record()
	if err != nil {
		return err
	}
	s.signature = cmp.Or(c.Signature, c.counting(res).Signature)
	at := s.find(res)
	if s.signature == "" || at < 0 {
		return ErrPasses
	}
	s.signature, s.identity, s.earlier = res.Violations[at].Signature(), res.Violations[at].Identity(), rulesBefore(res, at)
	s.isRace = res.Violations[at].Race.Identity != ""
	if s.until = s.identity; slices.ContainsFunc(res.Violations[:at], func(v checker.Violation) bool { return v.Identity() == s.identity || v.Signature() == s.identity }) {
		s.until = "" // a known violation would end the run too early
	}
	if s.anyOrder {
		for _, v := range c.counting(res).Violations {
			s.names = append(s.names, v.Identity())
		}
	}
	s.best = c.Catalogue.ExplicitOperations(c.Case, res.Recorded)
	s.begun, s.before = s.best, s.size(s.best)
	s.few, s.checking = s.fewestWatchers(), true
	defer func() { s.checking = false }()
	if _, ok := s.first(1, func(int) *scenarios.Case { return s.best }); !ok {
		return fmt.Errorf("scenario %s, seed %s: %w", c.Case.Scenario, scenarios.FormatSeed(c.Case.Seed), s.whyLost())
	}
	return nil
}

// whyLost explains why the case lacks its violation once it is written down. Only two whole runs can show that it is not deterministic.
func (s *search) whyLost() error {
	var digests [2]string
	for i := range digests {
		res, err := s.runners[0].Run(s.config.Case, scenarios.RunOptions{NoRemarks: true, NoCauses: true, Stop: stopper{s.ctx}})
		if err != nil {
			return err
		}
		digests[i] = scenarios.FormatDigest(res.Digest)
	}
	if digests[0] != digests[1] {
		return fmt.Errorf("the run is not deterministic: digest %s, then %s", digests[0], digests[1])
	}
	return errors.New("the run repeats, but it loses the violation once all its faults are written down, so raftsim cannot shrink it")
}

// stormSteps is far more than the steps of a usual run.
const stormSteps = 200_000

// record makes the run of the case with all that happens in it, and sets s.steps. A bug may cause a storm of
// messages after its violation. Such a run is cut short, because it would take most of the time of a search.
func (s *search) record() (*scenarios.Result, error) {
	run := func(steps uint64) (*scenarios.Result, error) {
		c := *s.config.Case
		c.Options.Run.MaxSteps = steps
		res, err := s.runners[0].Run(&c, scenarios.RunOptions{Record: true, RecordCalm: true, Similar: true, Stop: stopper{s.ctx}})
		if err == nil {
			s.steps = res.Steps
		}
		return res, err
	}
	whole := s.config.Case.Options.Run.MaxSteps
	if s.signature == "" || s.costly || whole <= stormSteps {
		return run(whole)
	}
	res, err := run(stormSteps)
	if err != nil || res.Steps < stormSteps {
		return res, err
	}
	if at := s.find(res); at >= 0 && res.Violations[at].Step > 0 && res.Violations[at].Step < stormSteps/4 {
		s.steps = max(4*res.Violations[at].Step, otherSteps)
		return res, nil
	}
	return run(whole)
}

// beginAgain is begin for the best case. If it fails, the best case stays.
func (s *search) beginAgain() error {
	best, before := s.best, s.before
	s.config.Case, s.config.Signature, s.config.Identity = s.best, s.signature, s.identity
	err := s.begin()
	if s.before = before; err != nil {
		s.best = best
	}
	return err
}

func (s *search) result(whole bool) *Result {
	after := s.size(s.best)
	after.Deliveries = int(s.deliveries)
	return &Result{Case: s.best, Signature: s.signature, Identity: s.identity, Runs: s.runs, Whole: whole, Before: s.before, After: after}
}

// over reports whether the search has to end.
func (s *search) over() bool {
	return s.ctx.Err() != nil || s.spentAll() || s.config.Runs > 0 && s.runs >= s.config.Runs
}
