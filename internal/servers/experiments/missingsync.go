package experiments

// This file finds the missing sync behind a failure by experiment. A trial repeats the run, and changes only what power losses
// take: one spares its oldest lost calls, and later ones take nothing. So it equals the run up to that power loss. Bisection
// finds the call without which the run fails, and with which it passes.
//
// Two rules keep other bugs from that name. The call must lack a sync (Shown.lackSyncs). And a trial can pass by luck,
// because the server goes another way after its restart. So both results must also hold in placebo trials, which go another
// way on purpose. A later failure of another kind gets the cause only if it also stays in a placebo trial.
//
// A further trial tells a bug of the recovery apart (recovery.go). Then all calls with that name become durable, and the search begins again with what the run still shows.
//
// A call gets no blame if its sync had begun or had failed, or if the server had not yet relied on it: a server must survive that loss.
// The name leaves out lines, and wrappers such as vfs.File.Write, so that it outlasts most edits.

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/servers/judge"
	"raftsim/sim"
)

// These bound the experiment with one run.
const (
	mostCauses     = 6
	mostTargets    = 3 // violations of one run for which it looks for a cause
	mostSyncTrials = 80
	// All trials together have so many steps, or so many times those of the run, whichever is more.
	trialSteps, trialStepsPerStep = 2_000_000, 12
	// A border counts if so many placebo pairs agree with it, before one less have not.
	placebosNeeded = 2
)

// syncSearch makes the trials for one run.
type syncSearch struct {
	series
	durable  []string // the causes so far
	lossless tried    // the last trial with these causes in which power losses took nothing
}

func (r *Run) newSyncSearch() *syncSearch {
	steps := max(trialSteps, trialStepsPerStep*int64(r.Outcome.Steps))
	return &syncSearch{series: r.newSeries("looking for a missing sync", mostSyncTrials, steps)}
}

func (s *syncSearch) try(t *SyncTrial) tried {
	t.hasStacks = t.hasStacks || t.durable != nil
	return s.repeat(Change{Syncs: t})
}

// lackSyncs says which calls of a power loss can be the cause. If a write of the violation was acknowledged without a sync, a
// later sync excuses neither its calls nor the earlier ones from their places.
func (v Shown) lackSyncs(lost []*files.Call) []bool {
	lacks, isShown := make([]bool, len(lost)), map[callSite]bool{}
	for i, c := range slices.Backward(lost) {
		if slices.ContainsFunc(v.writes, func(w judge.Span) bool { return c.LacksSyncIn(int64(w.Began), int64(w.Ended)) }) {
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

// repeats reports whether a trial has the same violation, about the same operation or server, and not much later.
func (t tried) repeats(v Shown) bool {
	return slices.ContainsFunc(t.shows, func(o Shown) bool {
		hasSameSubject := o.Node == v.Node && o.Against.Operations[0] == v.Against.Operations[0]
		return o.Identity() == v.Identity() && hasSameSubject && o.at <= v.until
	})
}

// newIn returns the first violation of a trial that a trial without any loss lacks, or nil.
func (t tried) newIn(lossless tried) *Shown {
	if at := slices.IndexFunc(t.shows, func(v Shown) bool { return !lossless.has(v) }); at >= 0 {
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
func (t *SyncTrial) suspectsBefore(v Shown) (all []suspect) {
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
	target   Shown // for which the trials were made
	symptom  Shown // of the trial that loses the call
	lossless tried
	call     suspect

	callers, otherCallers string   // see checker.Violation
	unrecoverable         []string // the symptoms that no sync can fix
}

// find looks for the cause of a violation. trace is its run with stacks, at least until that violation. mayBeOther says that
// no loss has caused it, so a later violation is worth a try.
func (s *syncSearch) find(v Shown, trace *SyncTrial) (found *cause, mayBeOther bool) {
	suspects := trace.suspectsBefore(v)
	if !slices.ContainsFunc(suspects, func(c suspect) bool { return c.lacksSync }) {
		return nil, true
	}
	sparing := func(b border) tried { return s.try(&SyncTrial{border: b, durable: s.durable, until: v.until}) }
	lossless := sparing(border{loss: suspects[len(suspects)-1].loss, upTo: allCalls})
	s.lossless = lossless
	if !lossless.hasVerdict || s.needsNoLoss(v) {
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
	if found.symptom.Identity() != v.Identity() { // the loss of that file gives another failure
		found.OtherPaths = trace.otherPaths(found.MissingSync, trace.losses[call.loss-1].lost)
	}
	return found, false
}

// needsNoLoss reports whether the last trial without a loss has a violation. For a known crash, a new crash of that server is
// enough: no sync keeps it alive.
func (s *syncSearch) needsNoLoss(v Shown) bool {
	replaces := func(o Shown) bool { return o.at <= v.at && s.run.replacesCrash(o, v) }
	return s.lossless.has(v) || s.run.isKnown(v.Violation) && slices.ContainsFunc(s.lossless.shows, replaces)
}

// findFirst returns the cause of the first violation that a loss has caused, or nil. trace may be nil.
func (s *syncSearch) findFirst(shows []Shown, trace *SyncTrial) *cause {
	s.lossless = tried{}
	for _, v := range shows[:min(len(shows), mostTargets)] {
		isSettled := slices.Contains(s.run.leads().Settled, names.Listed(v.Identity()))
		if (isSettled || s.run.lossesBefore(v) == 0) && s.durable == nil || s.needsNoLoss(v) {
			continue
		}
		if trace == nil || trace.until < v.at {
			trace = s.try(&SyncTrial{hasStacks: true, durable: s.durable, until: v.at}).SyncTrial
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
func (s *syncSearch) needsLaterLoss(v Shown) bool {
	before := s.run.lossesBefore(v)
	if before == 0 || before == len(s.run.PowerLosses) {
		return false
	}
	t := s.try(&SyncTrial{border: border{loss: before}, durable: s.durable, until: v.until})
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

	race   checker.Race
	caused []int // the positions of the violations that need the race, or a wrong clock

	isCutShort bool
}

// explain gives each violation the first cause without which it goes away.
func (s *syncSearch) explain(original []Shown) (e experiment) {
	e.causes = make([]blamed, len(original))
	rest := tried{SyncTrial: s.run.Trace, shows: original}
	for len(s.durable) < mostCauses {
		c := s.findFirst(rest.shows, rest.SyncTrial)
		if c == nil {
			break
		}
		until := c.target.until
		for _, v := range original {
			until = max(until, v.until)
		}
		durable := slices.Concat(s.durable, []string{c.Identity})
		rest = s.try(&SyncTrial{durable: durable, until: sim.Never})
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
		c.target, c.symptom, c.lossless, c.call = Shown{}, Shown{}, tried{}, suspect{} // the cache must not keep the files of trials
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
func (s *syncSearch) isNoChance(v Shown, c *cause) bool {
	if (tried{shows: []Shown{c.target, c.symptom}}).has(v) {
		return true
	}
	for placebo := 1; placebo <= placebosNeeded; placebo++ {
		if t := s.try(&SyncTrial{border: border{loss: s.run.lossesBefore(v), placebo: placebo}, until: v.until}); t.has(v) {
			return true
		}
	}
	return false
}

// lossesBefore counts the power losses of the run itself before a violation.
func (r *Run) lossesBefore(v Shown) int {
	count, _ := slices.BinarySearch(r.PowerLosses, v.at+1)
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

// addCauses makes the experiment for a failing run.
func (r *Run) addCauses() error {
	o := r.Outcome
	if len(o.Violations) == 0 || o.Counts.PowerLosses == 0 || !r.lacksCause() {
		return nil
	}
	s := r.newSyncSearch()
	s.config.EarlyEnd, s.config.Expected = r.EndsEarly, nil
	s.isDeciding = s.isDeciding || r.isCovered
	e, err := s.once(fmt.Sprint(r.leads().Known, r.leads().Settled), func() experiment { return s.explain(r.Date(o.Violations)) })
	if err != nil {
		return err
	}
	for i, b := range e.causes {
		if b.cause != nil {
			b.cause.blame(&o.Violations[i], b.symptom)
		}
	}
	o.Violations = slices.Concat(o.Violations, e.further)
	return nil
}
