package scenarios

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Record runs a case once, and returns its record and its result. Its errors are those of Run.
//
// w may be nil. Otherwise it must be new, and may have a Limit and a Stream. If the run does not fit
// and the events before its violation were dropped, Record runs the case again, without the Stream.
// stop is RunOptions.Stop.
func (r *Runner) Record(c *Case, w *record.Writer, stop sim.Stopper) (*record.Record, *Result, error) {
	system, err := r.catalogue.Describe(c.Scenario)
	if err != nil {
		return nil, nil, err
	}
	w = cmp.Or(w, new(record.Writer))
	rec, res, err := r.recordOnce(c, &system, w, stop)
	if err != nil || rec.Dropped == 0 || len(rec.Findings) == 0 {
		return rec, res, err
	}
	if hasPastOfViolation(rec) {
		return rec, res, nil
	}
	shows := rec.Event(rec.Findings[0].Shows).At
	rec.Events = nil // the caller's writer would keep them during the second run
	again := &record.Writer{Limit: w.Limit, NoBuild: w.NoBuild, Without: w.Without}
	again.KeepPast(shows)
	return r.recordOnce(c, &system, again, stop)
}

// A full writer keeps between a half and all of its limit. So if the whole part of a record has this many times as many events before
// the violation as after it, a second run could give about twice the past at best, which is not worth its time.
const earlierPerLaterEvent = 7

// hasPastOfViolation reports whether a record that has dropped events has enough of them before its first finding.
func hasPastOfViolation(rec *record.Record) bool {
	first := &rec.Findings[0]
	if writerKnewIt := first.At > 0 && len(rec.Findings) == 1; writerKnewIt {
		return true
	}
	at := rec.Index(first.Shows)
	wholeFrom := slices.IndexFunc(rec.Events, func(e record.Event) bool { return e.At >= rec.WholeFrom })
	earlier, later := at-wholeFrom, len(rec.Events)-at
	isNearEnd := wholeFrom >= 0 && earlier > later*earlierPerLaterEvent
	return rec.Events[at].At <= rec.WholeUntil && (rec.WholeFrom == 0 || isNearEnd)
}

func (r *Runner) recordOnce(c *Case, system *Description, w *record.Writer, stop sim.Stopper) (*record.Record, *Result, error) {
	v, err := r.catalogue.Vocabulary(c.Scenario)
	if err != nil {
		return nil, nil, err
	}
	w.Vocabulary, w.Words = v, func(d sim.Disturbance) string { return sentences.Of(v, d) }
	res, err := r.run(c, RunOptions{Stop: stop}, w)
	if err != nil {
		return nil, nil, err
	}
	s, err := r.summary(c, v, system, res)
	if err != nil {
		return nil, nil, err
	}
	if !w.NoBuild {
		s.Build, _ = r.catalogue.BuildOf(c) // the run has reported an error
	}
	rec := w.Finish(s)
	endsFaults := func(e record.Event) bool { return e.Kind == kind.Step && e.Str("what") == "faults-end" }
	if at := slices.IndexFunc(rec.Events, endsFaults); at >= 0 { // the run may have prolonged its window
		rec.FaultsEnd = max(rec.FaultsEnd, rec.Events[at].At)
	} else if rec.Noisy && rec.Dropped == 0 {
		rec.FaultsEnd = max(rec.FaultsEnd, rec.End)
	}
	return rec, res, nil
}

func (r *Runner) summary(c *Case, v *sim.Vocabulary, system *Description, res *Result) (record.Summary, error) {
	s := record.Summary{
		System: "raft", Scenario: c.Scenario, Seed: c.Seed, Given: r.given(c, res, v, system),
		Noisy: c.Base.Noisy, ListedOperations: c.ListedOperations,
		Servers: c.Options.Cluster.Nodes, Spares: c.Options.Cluster.Spares, Clients: c.Options.Workload.Clients,
		Verdict: res.Verdict.String(), Undecided: res.Undecided, Digest: res.Digest, Steps: res.Steps,
		FaultsEnd: sim.Time(c.Options.Run.Window) + sim.Time(res.Evidence.Waited), End: res.Virtual,
	}
	if scenario, _ := r.catalogue.Lookup(c.Scenario); scenario.Protocol != nil {
		s.System = scenario.Protocol.Name()
	}
	primary, _ := res.Primary()
	for _, broken := range res.Violations {
		rule, _ := r.catalogue.RuleOf(c.Scenario, broken.Signature())
		at := len(s.Findings)
		if broken == primary {
			at = 0
		}
		broken.Fingerprint, broken.Repeats, broken.Tests = fingerprint.Fingerprint{}, "", "" // a saved record lacks these
		s.Findings = slices.Insert(s.Findings, at, record.Finding{Violation: broken, Promise: rule.Doc})
	}
	for e := range res.Exemptions.All() {
		s.Exemptions = append(s.Exemptions, e.String())
	}
	count := func(group, name string, n uint64) {
		if n > 0 {
			s.Counters = append(s.Counters, record.Value{Name: group + "." + name, Is: int64(n)})
		}
	}
	for _, n := range res.Counts.Numbers() {
		count(n.Group, n.Name, *n.Count)
	}
	for _, n := range res.Own {
		count(n.Group, n.Name, n.Count)
	}
	s.Accounts, _ = r.Accounts(c.Scenario)
	file := SeedFile{Case: c, Recorded: res.Recorded, Expect: Expect{Verdict: res.Verdict, Signature: res.Signature, Identity: res.Identity(), Digest: res.Digest, Steps: res.Steps}}
	if at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Identity() == file.Expect.Identity }); at >= 0 {
		file.Expect.Test, file.Expect.Tests = res.Violations[at].Test, res.Violations[at].Tests
	}
	text, err := r.catalogue.FormatSeedFile(&file)
	s.Case = string(text)
	return s, err
}

// given returns the lines of a case, and its options that differ from the defaults.
func (r *Runner) given(c *Case, res *Result, v *sim.Vocabulary, system *Description) (all []record.Event) {
	for i, d := range c.Overrides {
		spec := v.Spec(d.Key.Purpose())
		if isSwitch := spec.Unlisted && spec.Class == sim.ClassSetting; isSwitch && i < len(res.Hits) && res.Hits[i] == 0 {
			continue // it does not apply to these programs
		}
		all = append(all, record.Event{
			Kind: kind.Line, At: sim.Time(d.Value.At), Text: cmp.Or(r.Words(c.Scenario, d), sim.Printable(sentences.Of(v, d))),
			Values: []record.Value{{Name: "name", Is: spec.Name}, {Name: "class", Is: v.Class(d).String()}, {Name: "line", Is: v.Line(d)}},
		})
		if last := &all[len(all)-1]; spec.Fault {
			last.Values = append(last.Values, record.Value{Name: "traced", Is: int64(1)})
		}
	}
	for _, d := range c.Options.Differences() {
		option, _ := system.option(d.Key)
		all = append(all, record.Event{
			Kind: kind.Option, Text: option.Doc,
			Values: []record.Value{{Name: "key", Is: d.Key}, {Name: "value", Is: d.Value}, {Name: "default", Is: d.Default}},
		})
	}
	return all
}
