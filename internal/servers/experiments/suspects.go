package experiments

// Most failures repeat a bug that has been explained. So a failure with the symptom of such a cause first gets one trial without
// it. If the whole run then passes, it has that cause. Two bugs can share a symptom, so the symptom alone only selects the trial.
// A durable call also hides a bug of the recovery, so a missing sync needs the kills of recovery.go too.

import (
	"cmp"
	"math"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/sim"
)

// suspicion is the result of those trials.
type suspicion uint8

const (
	cleared suspicion = iota // the run has a failure that none of the suspects can explain
	confirmed
	unclear // only the whole experiments can tell
)

// mostKills bounds the trials that look for a bug of the recovery. A run that needs more gets the whole experiments.
const mostKills = 6

// suspectSearch makes the trials for one run.
type suspectSearch struct {
	series
	failures []Shown // that need a cause, the earliest first
}

// blame gives a violation a cause.
type blame func(*checker.Violation)

// trySuspects tries the causes on the known list, and then those of earlier failures.
func (r *Run) trySuspects() error {
	mayHaveCause := len(r.PowerLosses) > 0 || len(r.Held) > 0 || r.HadWrongClock
	if len(r.Outcome.Violations) == 0 || !mayHaveCause || !r.looksForCauses() {
		return nil
	}
	leads := r.leads()
	failures := slices.DeleteFunc(r.Date(r.Outcome.Violations), func(v Shown) bool { return r.isKnown(v.Violation) })
	r.isCovered = len(failures) == 0
	if r.isCovered { // only a missing sync can change the verdict
		isSettled := func(v Shown) bool { return slices.Contains(leads.Settled, names.Listed(v.Identity())) }
		failures = slices.DeleteFunc(r.Date(r.Outcome.Violations), isSettled)
		leads.Listed, leads.Shown = Steering(leads.Listed).only(names.IsMissingSync), Steering(leads.Shown).only(names.IsMissingSync)
	}
	slices.SortStableFunc(failures, func(a, b Shown) int { return cmp.Compare(a.at, b.at) })
	most := 1 + len(leads.Listed) + len(leads.Shown) + mostKills
	s := &suspectSearch{series: r.newSeries("trying a known cause", most, math.MaxInt64), failures: failures}
	s.config.Expected, s.isDeciding = nil, true
	result := s.check(leads.Listed)
	r.hasCause, r.isDeciding = result == confirmed, result == unclear && !r.isCovered
	if hadExperiments := r.Cache.load(r.cacheKey()) != nil; result == cleared && !hadExperiments {
		s.isDeciding = r.isCovered
		r.hasCause = s.check(leads.Shown) == confirmed
	}
	return s.err
}

// check gives the failures one of some causes, if that is confirmed.
func (s *suspectSearch) check(causes []names.Entry) suspicion {
	suspects := slices.DeleteFunc(slices.Clone(causes), func(e names.Entry) bool {
		return names.IsHang(e.Finding) || e.IsSteeredPast(s.config.SteerPast)
	})
	// True clocks take away other bugs too, so only a failure with the symptom of such a cause gets them.
	removed := slices.DeleteFunc(slices.Clone(suspects), func(e names.Entry) bool { return names.NeedsClock(e.Finding) && !s.mayExplain(e) })
	if !slices.ContainsFunc(removed, s.mayExplain) {
		return cleared
	}
	t := s.tryWithout(removed...)
	keepsSuspect := s.run.HadWrongClock && Steering(suspects).HasTrueClocks() && !Steering(removed).HasTrueClocks()
	if slices.ContainsFunc(s.failures, t.repeats) && !keepsSuspect {
		return cleared
	}
	if !t.passes() {
		return unclear
	}
	met := slices.DeleteFunc(slices.Clone(removed), func(e names.Entry) bool { return s.blameOf(e, t) == nil })
	for _, e := range met {
		if !s.isCoveredAfter(s.blameOf(e, t), suspects) {
			continue
		}
		if len(met) > 1 && !s.tryWithout(e).passes() {
			continue
		}
		if names.IsMissingSync(e.Finding) && !s.recovers(e, t, removed) {
			return unclear
		}
		s.apply(s.blameOf(e, t))
		return confirmed
	}
	return unclear
}

func (t tried) passes() bool { return t.hasVerdict && len(t.shows) == 0 }

func (s *suspectSearch) tryWithout(causes ...names.Entry) tried {
	return s.try(&SyncTrial{until: sim.Never}, causes)
}

func (s *suspectSearch) try(t *SyncTrial, without []names.Entry) tried {
	own := s.config.SteerPast
	defer func() { s.config.SteerPast = own }()
	s.config.SteerPast = slices.Concat(own, names.Steering(without))
	return s.repeat(Change{Syncs: t})
}

// mayExplain reports whether some failure has a symptom of a cause, and follows a fault that the cause needs.
func (s *suspectSearch) mayExplain(e names.Entry) bool {
	return slices.ContainsFunc(s.failures, func(v Shown) bool {
		if names.IsMissingSync(e.Finding) {
			hasSymptom := e.HasSymptom(names.Symptom(v.Violation)) || e.HasSymptom(s.symptomOf(v.Violation))
			return s.run.lossesBefore(v) > 0 && (e.Symptoms == nil || hasSymptom)
		}
		give := s.blameOfFault(e, v)
		if give == nil {
			return false
		}
		give(&v.Violation)
		return e.Covers(v.Violation)
	})
}

func (s *suspectSearch) symptomOf(v checker.Violation) string {
	return symptomAmong(v, s.run.Outcome.Violations)
}

// blameOf returns nil unless the run has met a cause before its first failure. t is a trial without that cause.
func (s *suspectSearch) blameOf(e names.Entry, t tried) blame {
	first := s.failures[0]
	if !names.IsMissingSync(e.Finding) {
		return s.blameOfFault(e, first)
	}
	all := t.sparedCalls(e, first)
	if all == nil {
		return nil
	}
	found := &cause{MissingSync: t.missingSync(all[0].first, t.losses[all[0].loss-1])}
	found.OtherPaths = t.otherPaths(found.MissingSync, t.losses[all[0].loss-1].steered)
	for _, calls := range all {
		t.addCaller(found, calls.first.Caller)
	}
	return func(v *checker.Violation) {
		found.Trials = s.trials
		found.blame(v, s.symptomOf(*v))
	}
}

// sparedCalls returns the calls of an entry that the run has lost before a failure: one series for each power loss and stack,
// those of the newest loss first.
func (t *SyncTrial) sparedCalls(e names.Entry, v Shown) (all []suspect) {
	isMeant := map[callSite]bool{}
	for i, loss := range slices.Backward(t.losses) {
		for j, lacksSync := range v.lackSyncs(loss.steered) {
			call := loss.steered[j]
			if loss.at > v.at || !lacksSync {
				continue
			}
			site := siteOfCall(call)
			if _, isDecided := isMeant[site]; !isDecided {
				isMeant[site] = t.isCallOf(e, call)
			}
			if !isMeant[site] {
				continue
			}
			if at := slices.IndexFunc(all, func(c suspect) bool { return c.loss == i+1 && c.first.Caller == call.Caller }); at >= 0 {
				all[at].last = call
			} else {
				all = append(all, suspect{loss: i + 1, first: call, last: call})
			}
		}
	}
	return all
}

// recovers reports whether kills before the calls of a missing sync show none of the failures. t has passed without some causes.
// Each stack gets its kills at its newest power loss, and on the server that has failed if that has lost such a call.
func (s *suspectSearch) recovers(e names.Entry, t tried, without []names.Entry) bool {
	all := t.sparedCalls(e, s.failures[0])
	serverOf := func(c suspect) sim.ProcID { return t.losses[c.loss-1].server }
	if own := slices.DeleteFunc(slices.Clone(all), func(c suspect) bool { return uint64(serverOf(c)) != s.failures[0].Node }); len(own) > 0 {
		all = own
	}
	var until sim.Time
	var symptoms []string
	for _, v := range s.failures {
		until = max(until, v.until)
		symptoms = append(symptoms, s.symptomOf(v.Violation))
	}
	isOfRun := func(symptom string) bool { return slices.Contains(symptoms, symptom) }
	isTried := map[int]bool{}
	for _, calls := range all {
		if isTried[calls.first.Caller] {
			continue
		}
		isTried[calls.first.Caller] = true
		for _, at := range calls.crashPoints(serverOf(calls)) {
			killed := s.try(&SyncTrial{killAt: at, until: until}, without)
			if !killed.isKilled || slices.ContainsFunc(killed.symptomsOfKill(t), isOfRun) {
				return false
			}
		}
	}
	return true
}

// blameOfFault is blameOf for a race or a wrong clock, and for any failure.
func (s *suspectSearch) blameOfFault(e names.Entry, v Shown) blame {
	if names.NeedsClock(e.Finding) && s.run.HadWrongClock {
		return blameClocks
	}
	for _, held := range slices.Backward(s.run.heldBefore(v)) {
		if names.Race(held.Gap.Function()) == e.Finding {
			return blameRace(raceOf(held))
		}
	}
	return nil
}

// isCoveredAfter reports whether the entries cover all failures once these have a cause.
func (s *suspectSearch) isCoveredAfter(give blame, entries []names.Entry) bool {
	return !slices.ContainsFunc(s.failures, func(v Shown) bool {
		give(&v.Violation)
		return !slices.ContainsFunc(entries, func(e names.Entry) bool { return e.Covers(v.Violation) })
	})
}

func (s *suspectSearch) apply(give blame) {
	for i, v := range s.run.Outcome.Violations {
		if slices.ContainsFunc(s.failures, func(failure Shown) bool { return failure.Violation == v }) {
			give(&s.run.Outcome.Violations[i])
		}
	}
}
