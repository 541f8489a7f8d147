package cluster

// This file finds the missing sync behind a failure by experiment. A trial repeats the run, and changes only what power losses
// take: one spares its oldest lost calls, and later ones take nothing. So it equals the run up to that power loss. Bisection
// finds the call without which the run fails, and with which it passes.
//
// Two rules keep other bugs from that name. The call must lack a sync (shown.lackSyncs). And a trial can pass by luck,
// because the server goes another way after its restart. So both results must also hold in placebo trials, which go another
// way on purpose. A later failure of another kind gets the cause only if it also stays in a placebo trial.
//
// A further trial tells a bug of the recovery apart (recoverytrial.go). Then all calls with that name become durable, and the search begins again with what the run still shows.
//
// A call gets no blame if its sync had begun or had failed, or if the server had not yet relied on it: a server must survive that loss.
// The name leaves out lines, and wrappers such as vfs.File.Write, so that it outlasts most edits.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// These bound the experiment with one run.
const (
	mostCauses     = 6
	mostTargets    = 3 // violations of one run for which it looks for a cause
	mostSyncTrials = 80
	// All trials together have so many steps, or so many times those of the run, whichever is more.
	trialSteps, trialStepsPerStep = 2_000_000, 12
	// timeoutsOfATrial is how long a trial goes on after the time of a violation during the faults.
	timeoutsOfATrial = 4
	// A border counts if so many placebo pairs agree with it, before one less have not.
	placebosNeeded = 2
)

// syncSearch makes the trials for one run.
type syncSearch struct {
	world      *world
	vocabulary *sim.Vocabulary
	config     contract.Config
	durable    []string // the causes so far
	supervisor *supervised
	isCutShort bool // by the supervisor
	trials     int
	stepsLeft  int64
	err        error
}

// shown is a violation of a run or a trial.
type shown struct {
	checker.Violation
	at     sim.Time
	until  sim.Time        // a trial can show it until then
	writes []workload.Span // the acknowledged ones that it names
}

// lackSyncs says which calls of a power loss can be the cause. If a write of the violation was acknowledged without a sync, a
// later sync excuses neither its calls nor the earlier ones from their places.
func (v shown) lackSyncs(lost []*files.Call) []bool {
	lacks, isShown := make([]bool, len(lost)), map[callSite]bool{}
	for i, c := range slices.Backward(lost) {
		if slices.ContainsFunc(v.writes, func(w workload.Span) bool { return c.LacksSyncIn(int64(w.Began), int64(w.Ended)) }) {
			isShown[siteOfCall(c)] = true
		}
		lacks[i] = c.LacksSync || isShown[siteOfCall(c)]
	}
	return lacks
}

// callSite is equal for the calls that would get the same blame.
type callSite struct {
	caller int
	verb   files.Verb
	path   string
}

func siteOfCall(c *files.Call) callSite {
	return callSite{caller: c.Caller, verb: c.Verb, path: c.Path}
}

// tried is the result of a trial.
type tried struct {
	*syncTrial
	shows      []shown
	hasVerdict bool
	outlasted  faults.Side // see run
}

// shownIn dates the violations of the last run.
func (w *world) shownIn(o *contract.Outcome) (all []shown) {
	for _, v := range o.Violations {
		at, isInFaults := w.workload.When(v)
		s := shown{Violation: v, at: at, until: sim.Never, writes: w.workload.WritesOf(v)}
		if isInFaults && v.Property != checker.Liveness && v.Property != checker.Bound {
			s.until = at.Add(timeoutsOfATrial * w.file.Timeout)
		}
		all = append(all, s)
	}
	return all
}

// try makes a trial. Beyond the bounds, or after an error, that shows nothing and has no verdict.
func (s *syncSearch) try(t *syncTrial) tried {
	if s.err != nil || s.trials >= mostSyncTrials || s.stepsLeft <= 0 {
		return tried{syncTrial: t}
	}
	if !s.supervisor.next("looking for a missing sync", mostSyncTrials) {
		s.isCutShort = true
		return tried{syncTrial: t}
	}
	renewLimit(s.config)
	t.hasStacks = t.hasStacks || t.durable != nil
	further := s.world.changed(difference{trial: t})
	o, err := further.Run(s.vocabulary, s.config)
	s.trials++
	if errors.As(err, new(*sim.StoppedError)) {
		s.err = err
	}
	if err != nil { // such as a call that the simulator lacks, on a path that the run did not take
		return tried{syncTrial: t}
	}
	s.stepsLeft -= int64(o.Steps)
	return tried{syncTrial: t, shows: further.shownIn(o), hasVerdict: hasVerdict(o)}
}

func hasVerdict(o *contract.Outcome) bool {
	return o.CutOff == "" && o.Unfinished == nil && o.Judgement.Inconclusive == 0
}

// has reports whether a trial fails in the same way. The name of a wrong response or a crash also says what power losses took, so
// it would change from trial to trial.
func (t tried) has(v shown) bool {
	return slices.ContainsFunc(t.shows, func(o shown) bool {
		if v.Property == checker.Crash {
			return cmp.Or(o.Bare, o.Identity()) == cmp.Or(v.Bare, v.Identity())
		}
		return o.Signature() == v.Signature() && o.Harm.AfterRestart == v.Harm.AfterRestart
	})
}

// repeats reports whether a trial has the same violation, about the same operation or server, and not much later.
func (t tried) repeats(v shown) bool {
	return slices.ContainsFunc(t.shows, func(o shown) bool {
		hasSameSubject := o.Node == v.Node && o.Against.Operations[0] == v.Against.Operations[0]
		return o.Identity() == v.Identity() && hasSameSubject && o.at <= v.until
	})
}

// newIn returns the first violation of a trial that a trial without any loss lacks, or nil.
func (t tried) newIn(lossless tried) *shown {
	if at := slices.IndexFunc(t.shows, func(v shown) bool { return !lossless.has(v) }); at >= 0 {
		return &t.shows[at]
	}
	return nil
}

// suspect is a series of lost calls that would get the same blame.
type suspect struct {
	loss        int
	first, last *files.Call
	lacksSync   bool
}

// suspectsBefore returns the lost calls in the order in which trials spare them: those of the newest power loss first.
func (t *syncTrial) suspectsBefore(v shown) (all []suspect) {
	for i, loss := range slices.Backward(t.losses) {
		lacks := v.lackSyncs(loss.lost)
		for j, c := range loss.lost {
			switch next := (suspect{loss: i + 1, first: c, last: c, lacksSync: lacks[j]}); {
			case loss.at > v.at:
			case j > 0 && haveSameBlame(all[len(all)-1], next):
				all[len(all)-1].last = c
			default:
				all = append(all, next)
			}
		}
	}
	return all
}

func haveSameBlame(a, b suspect) bool {
	return a.lacksSync == b.lacksSync && (siteOfCall(a.last) == siteOfCall(b.last) || !a.lacksSync)
}

// cause is a missing sync that trials have shown.
type cause struct {
	checker.MissingSync
	target   shown // for which the trials were made
	symptom  shown // of the trial that loses the call
	lossless tried
	call     suspect

	callers, otherCallers string   // see checker.Violation
	unrecoverable         []string // the symptoms that no sync can fix
}

// find looks for the cause of a violation. trace is its run with stacks, at least until that violation. mayBeOther says that
// no loss has caused it, so a later violation is worth a try.
func (s *syncSearch) find(v shown, trace *syncTrial) (found *cause, mayBeOther bool) {
	suspects := trace.suspectsBefore(v)
	if !slices.ContainsFunc(suspects, func(c suspect) bool { return c.lacksSync }) {
		return nil, true
	}
	sparing := func(b border) tried { return s.try(&syncTrial{border: b, durable: s.durable, until: v.until}) }
	lossless := sparing(border{loss: suspects[len(suspects)-1].loss, upTo: allCalls})
	if !lossless.hasVerdict || lossless.has(v) {
		return nil, lossless.hasVerdict
	}
	passes := func(b border) bool {
		t := sparing(b)
		return t.hasVerdict && t.newIn(lossless) == nil
	}
	for len(suspects) > 1 {
		half := len(suspects) / 2
		if last := suspects[half-1]; passes(border{loss: last.loss, upTo: last.last.Number}) {
			suspects = suspects[:half]
		} else {
			suspects = suspects[half:]
		}
	}
	call := suspects[0]
	if !call.lacksSync {
		return nil, false
	}
	found = &cause{MissingSync: trace.missingSync(call.last, trace.losses[call.loss-1]), target: v, lossless: lossless, call: call}
	trace.addCaller(found, call.last.Caller)
	for agree, disagree := 0, 0; agree < placebosNeeded; {
		placebo := agree + disagree + 1
		symptom := sparing(border{loss: call.loss, upTo: call.first.Number - 1, placebo: placebo}).newIn(lossless)
		if symptom != nil && passes(border{loss: call.loss, upTo: call.last.Number, placebo: placebo}) {
			found.symptom = *symptom
			agree++
			continue
		}
		disagree++
		if disagree == placebosNeeded {
			return nil, false
		}
	}
	return found, false
}

// findFirst returns the cause of the first violation that a loss has caused, or nil. trace may be nil.
func (s *syncSearch) findFirst(shows []shown, trace *syncTrial) *cause {
	for _, v := range shows[:min(len(shows), mostTargets)] {
		if s.lossesBefore(v) == 0 && s.durable == nil {
			continue
		}
		if trace == nil || trace.until < v.at {
			trace = s.try(&syncTrial{hasStacks: true, durable: s.durable, until: v.at}).syncTrial
		}
		found, mayBeOther := s.find(v, trace)
		if found != nil {
			return found
		}
		if !mayBeOther && !s.needsLaterLoss(v) {
			break
		}
	}
	return nil
}

// needsLaterLoss reports whether a violation comes from a power loss after its time. That time is too early if the checker of a
// client names only the operations whose effect was lost.
func (s *syncSearch) needsLaterLoss(v shown) bool {
	before := s.lossesBefore(v)
	if before == 0 || before == len(s.world.counts.powerLossTimes) {
		return false
	}
	t := s.try(&syncTrial{border: border{loss: before}, durable: s.durable, until: v.until})
	return t.hasVerdict && !t.has(v)
}

// blamed is the cause of a violation, or the zero value.
type blamed struct {
	cause   *cause
	symptom string
}

// experiment is the result for one run.
type experiment struct {
	causes  []blamed            // by violation
	further []checker.Violation // that only trials show

	race       checker.Race
	alsoOfRace []int // the positions of its violations

	isCutShort bool
}

// explain gives each violation the first cause without which it goes away.
func (s *syncSearch) explain(original []shown) (e experiment) {
	e.causes = make([]blamed, len(original))
	rest := tried{shows: original}
	for len(s.durable) < mostCauses {
		c := s.findFirst(rest.shows, rest.syncTrial)
		if c == nil {
			break
		}
		until := c.target.until
		for _, v := range original {
			until = max(until, v.until)
		}
		durable := slices.Concat(s.durable, []string{c.Identity})
		rest = s.try(&syncTrial{durable: durable, until: sim.Never})
		c.unrecoverable = s.unrecoverable(c, until)
		s.durable = durable
		rest.addCallers(c)
		c.Trials, c.IsUnchecked = s.trials, !rest.hasVerdict
		var positions []int
		var caused []checker.Violation
		for i, v := range original {
			mayFollow := v.at >= sim.Time(c.At) && !c.lossless.has(v) && !rest.repeats(v)
			if e.causes[i].cause == nil && mayFollow && s.isNoChance(v, c) {
				positions, caused = append(positions, i), append(caused, v.Violation)
			}
		}
		for _, i := range positions {
			e.causes[i] = blamed{cause: c, symptom: symptomAmong(original[i].Violation, caused)}
		}
		if caused == nil {
			v := ofTrial(c.symptom.Violation)
			c.blame(&v, names.Symptom(v))
			e.further = append(e.further, v)
		}
		c.target, c.symptom, c.lossless, c.call = shown{}, shown{}, tried{}, suspect{} // the cache must not keep the files of trials
	}
	for _, v := range rest.shows {
		isListed := false
		for i, o := range original {
			isListed = isListed || o.Identity() == v.Identity() && e.causes[i].cause == nil
		}
		if !isListed {
			e.further = append(e.further, ofTrial(v.Violation))
		}
	}
	return e
}

// isNoChance takes a violation that goes away with a cause. Any change can make a rare one go away, so it must be like those
// of the cause's trials, or stay in a placebo trial.
func (s *syncSearch) isNoChance(v shown, c *cause) bool {
	if (tried{shows: []shown{c.target, c.symptom}}).has(v) {
		return true
	}
	for placebo := 1; placebo <= placebosNeeded; placebo++ {
		if t := s.try(&syncTrial{border: border{loss: s.lossesBefore(v), placebo: placebo}, until: v.until}); t.has(v) {
			return true
		}
	}
	return false
}

// lossesBefore counts the power losses of the run itself before a violation.
func (s *syncSearch) lossesBefore(v shown) int {
	count, _ := slices.BinarySearch(s.world.counts.powerLossTimes, v.at+1)
	return count
}

// ofTrial returns a violation of a trial as one of the run, whose record lacks its steps and operations.
func ofTrial(v checker.Violation) checker.Violation {
	v.MissingSync.InTrial = true
	v.Step, v.At, v.Against, v.Repeats = 0, 0, checker.Evidence{}, ""
	v.Detail = fmt.Sprintf("once the other missing syncs of this run are added, it fails in another way: %s", v.Detail)
	v.Parts = checker.Parts{Headline: v.Parts.Headline}
	return v
}

// looksForCauses reports whether a failing run gets experiments. The searches for smaller and similar cases follow only the symptom.
func (w *world) looksForCauses(c contract.Config) bool {
	isSearch := c.NoCauses || c.NoDigest || c.Until != ""
	return !isSearch && !w.overLimit && w.debugStop == nil
}

// addCauses makes the experiment for a failing run.
func (w *world) addCauses(v *sim.Vocabulary, c contract.Config, o *contract.Outcome, trials *supervised) error {
	if len(o.Violations) == 0 || o.Counts.PowerLosses == 0 || !w.looksForCauses(c) {
		return nil
	}
	key := experimentKey{programs: w.programs, digest: o.Digest, violations: len(o.Violations)}
	e, isKnown := experiments.load(key)
	if !isKnown {
		c = forFurtherRun(c)
		c.EarlyEnd, c.Expected = w.config.EarlyEnd, nil
		s := &syncSearch{world: w, vocabulary: v, config: c, supervisor: trials, stepsLeft: max(trialSteps, trialStepsPerStep*int64(o.Steps))}
		e = s.explain(w.shownIn(o))
		if s.err != nil {
			return s.err
		}
		if e.isCutShort = s.isCutShort; e.isCutShort { // a cause counts only once all its trials have confirmed it
			e.causes, e.further = nil, nil
		}
		experiments.store(key, e)
	}
	for i := range o.Violations {
		o.Violations[i].Parts.IsCutShort = e.isCutShort
	}
	for i, b := range e.causes {
		if b.cause != nil {
			b.cause.blame(&o.Violations[i], b.symptom)
		}
	}
	o.Violations = slices.Concat(o.Violations, e.further)
	return nil
}

// experiments saves the trials when a campaign repeats a run: to confirm it, to pin it, and to explain it.
var experiments experimentCache

type experimentKey struct {
	programs   *System
	digest     uint64
	violations int
	isOfHolds  bool
}

type experimentCache struct {
	mu  sync.Mutex
	all map[experimentKey]experiment
}

func (c *experimentCache) load(key experimentKey) (experiment, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, isKnown := c.all[key]
	return e, isKnown
}

func (c *experimentCache) store(key experimentKey, e experiment) {
	const most = 4096
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil || len(c.all) == most {
		c.all = map[experimentKey]experiment{}
	}
	c.all[key] = e
}
