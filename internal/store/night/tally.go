package night

import (
	"errors"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/report/faultname"
	"raftsim/internal/report/summary"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Count implements campaign.Journal.
func (s *Shard) Count(run campaign.Run, shown []campaign.Shown, err error) {
	s.counting.Lock()
	defer s.counting.Unlock()
	var runs store.Runs
	switch {
	case err != nil && errors.As(err, new(*campaign.RefusedError)):
		runs.Refused++
	case err != nil:
		runs.Failed++
	case run.Verdict == scenarios.Violation:
		runs.Violated++
	case run.Verdict == scenarios.Inconclusive:
		runs.Inconclusive++
	default:
		runs.Passed++
		if run.Exemptions.Has(checker.ExemptMajorityLost) || slices.ContainsFunc(shown, func(f campaign.Shown) bool { return store.CutsShort(f.Violation.Identity()) }) {
			runs.CutShort++
		}
	}
	one := store.Tally{Scenarios: map[string]store.Runs{run.Scenario: runs}, Steered: map[string]store.Runs{}}
	for _, finding := range run.SteeredPast() {
		one.Steered[store.Pair(run.Scenario, finding)] = runs
	}
	s.tally.Add(&one)
	if err != nil {
		return
	}
	var d sim.Digest
	d.Bytes([]byte(run.Scenario))
	d.Word(run.Seed)
	d.Word(run.Digest)
	s.tally.Digest += d.Sum()
	for i, f := range shown {
		identity := nameOf(f.Violation)
		s.noteFormer(f.Violation)
		s.noteListedName(identity, f.Known)
		if !slices.ContainsFunc(shown[:i], func(o campaign.Shown) bool { return nameOf(o.Violation) == identity }) {
			hits := evidence.One(f.Known == "" || !run.IsSteeredPast(identity)) // such a run is not among those of its rate
			s.tally.See(store.Sighting{
				Identity: identity, Scenario: run.Scenario, Known: f.Known, Runs: hits, Seed: run.Seed,
				Detail: campaign.ViolationLine(f.Violation), Test: f.Violation.Test,
			})
		}
	}
}

// nameOf returns the identity of a violation as the store has it. A user's rule can contain any bytes.
func nameOf(v checker.Violation) string { return sim.Printable(names.Of(v)) }

// noteFormer lets the store find the past of a finding that earlier versions named differently, and keeps its cause.
// The caller holds s.counting.
func (s *Shard) noteFormer(v checker.Violation) {
	name, past := nameOf(v), names.PastOf(v)
	if m := v.MissingSync; m.Call != "" {
		s.tally.Add(&store.Tally{Callers: map[string]string{name: m.Callers}, Causes: map[string]string{name: names.BriefCause(v)}})
	} else if v.Race.Gap != "" {
		s.tally.Add(&store.Tally{Causes: map[string]string{name: names.BriefCause(v)}})
	}
	if names.HasCallers(name) {
		s.tally.Add(&store.Tally{Limits: map[string]names.Limits{name: names.LimitsOf(v)}})
	}
	if past.Earlier != nil {
		s.tally.Add(&store.Tally{Earlier: map[string][]string{name: past.Earlier}})
	}
	if past.Before != "" {
		s.tally.Add(&store.Tally{Before: map[string][]string{name: {past.Before}}})
	}
}

// noteFormers is noteFormer for the violations of a run that Count has not got.
func (s *Shard) noteFormers(res *scenarios.Result) {
	s.counting.Lock()
	defer s.counting.Unlock()
	for _, v := range res.Violations {
		s.noteFormer(v)
	}
}

// sightings returns what the runs have shown until now.
func (s *Shard) sightings() []store.Sighting {
	s.counting.Lock()
	defer s.counting.Unlock()
	return slices.Clone(s.tally.Sightings)
}

// Digest returns the digest of the shard's runs. Those of all shards add up to that of the night.
func (s *Shard) Digest() uint64 {
	s.counting.Lock()
	defer s.counting.Unlock()
	return s.tally.Digest
}

// longestQueue is the only counter that is a maximum.
const longestQueue = "messages_longest_queue"

// tallyOf returns the tally of the runs until now, with the counters of their summary.
func (s *Shard) tallyOf(summary *campaign.Summary) (store.Tally, error) {
	t := store.Tally{Counters: map[string]uint64{}, Peaks: map[string]uint64{}, Asked: map[string]uint64{}, Exempt: map[string]uint64{}}
	for i := range summary.Totals {
		totals := &summary.Totals[i]
		if totals.Runs == 0 {
			continue // it would have the counters of Raft, whatever its protocol is
		}
		t.Evidence.Add(&totals.Evidence)
		t.Add(&store.Tally{Refusals: refusalsIn(totals, summary.Kept)})
		v, err := s.config.Catalogue.Vocabulary(summary.Scenarios[i])
		if err != nil {
			return t, err
		}
		for _, c := range totals.Counters(v) {
			if c.Name == longestQueue {
				t.Peaks[c.Name] = max(t.Peaks[c.Name], c.Count)
			} else {
				t.Counters[c.Name] += c.Count
			}
		}
		for _, k := range totals.FaultKinds(v) {
			t.Asked[faultname.Counter(k.Name)] += k.Asked
		}
	}
	for _, a := range summary.Also {
		other := sim.Printable(a.Identity)
		pair := store.Pair(sim.Printable(a.Besides), other)
		t.Add(&store.Tally{Also: map[string]uint64{other: a.Count}, Together: map[string]uint64{pair: a.Count}})
	}
	exempt := summary.Exempt()
	for e := range checker.AllExemptions.All() {
		if exempt[e] > 0 {
			t.Exempt[e.String()] = exempt[e]
		}
	}
	s.counting.Lock()
	defer s.counting.Unlock()
	t.Add(&s.tally)
	t.Add(&store.Tally{Setup: s.Setup, Control: s.Control})
	if f := s.SetupRun; f.Runs > 0 && !slices.ContainsFunc(t.Sightings, func(o store.Sighting) bool { return o.Identity == f.Identity && o.Known == "" }) {
		t.See(f)
	}
	return t, nil
}

// refusalsIn returns store.Tally.Refusals for one scenario.
func refusalsIn(totals *campaign.Totals, kept []campaign.Kept) map[string]string {
	all := map[string]string{}
	for _, t := range totals.Evidence.RefusedIn(totals.Runs - totals.SecondRuns) {
		all[t.Finding] = t.Refusal
	}
	for _, k := range kept {
		if k.Diagnosis.Class != summary.Limit {
			delete(all, names.Listed(k.Identity))
		}
	}
	return all
}

// faultWords has the labels of the faults of real servers, and names those that they may get. A few runs do not
// draw all of them.
func faultWords(cat *scenarios.Catalogue) (words []store.Word) {
	for _, s := range cat.Scenarios() {
		servers, ok := s.Protocol.(configured)
		v, err := cat.Vocabulary(s.Name)
		if !ok || err != nil { // wordsOf has that error
			continue
		}
		for _, spec := range v.Specs() {
			if spec.Label != "" {
				words = append(words, store.Word{Name: faultname.Counter(spec.Name), Group: store.GroupLabels, Doc: spec.Label})
			}
			if servers.Permits(spec.Purpose) {
				words = append(words, store.Word{Name: faultname.Counter(spec.Name), Group: store.GroupPermitted})
			}
		}
	}
	return words
}

// wordsOf describes all counters and exemptions.
func wordsOf(cat *scenarios.Catalogue) (words []store.Word, err error) {
	counters, err := campaign.ListCounters(cat)
	for _, c := range counters {
		words = append(words, store.Word{Name: c.Name, Group: c.Group, Doc: c.Doc})
	}
	for e := range checker.AllExemptions.All() {
		words = append(words, store.Word{Name: e.String(), Group: store.GroupExemptions, Doc: e.Subject() + " not checked: " + e.Reason()})
	}
	return append(words, faultWords(cat)...), err
}

// Limits returns what the runs and the replays of the shard have shown of a finding.
func (s *Shard) Limits(identity string) names.Limits {
	s.counting.Lock()
	defer s.counting.Unlock()
	return s.tally.Limits[identity]
}
