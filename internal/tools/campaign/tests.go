package campaign

// The tests of a package fail independently. So each violation in a run of Go tests is a finding, and experiments give it a class.

import (
	"context"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/further"
	"raftsim/scenarios"
	"raftsim/sim"
)

// diagnoser is the protocol of Go tests.
type diagnoser interface {
	// Diagnose finds the class of the first violation of a result. alone is the case with only its test, or nil.
	Diagnose(*scenarios.Case, *scenarios.Result, sim.Stopper) (d summary.Diagnosis, alone *scenarios.Case)
	// DiagnoseBriefly only looks for the classes Order and Always.
	DiagnoseBriefly(*scenarios.Case, *scenarios.Result, sim.Stopper) summary.Diagnosis
	// NeedsOtherTests reports whether a case lacks a violation if only its test runs.
	NeedsOtherTests(*scenarios.Case, checker.Violation, sim.Stopper) (test string, needs bool)
	// Predecessor returns Finding.Follows for one of the violations of a run.
	Predecessor(checker.Violation, []checker.Violation) string
	// DelayLevel is lower for a seed with shorter delays. It has few values.
	DelayLevel(seed uint64) int
}

// diagnoserOf returns nil for other systems.
func (c *Config) diagnoserOf(scenario string) diagnoser {
	s, err := c.Catalogue.Lookup(scenario)
	if err != nil {
		return nil
	}
	d, _ := s.Protocol.(diagnoser)
	return d
}

// findingsOf returns the findings of a failing run.
func (c *Config) findingsOf(run Run, res *scenarios.Result) []found {
	first, _ := res.Primary()
	all := []found{{Finding: Finding{Run: run, Count: 1, Cause: first.Cause}, result: res}}
	tests := c.diagnoserOf(run.Scenario)
	if tests == nil {
		return all
	}
	for _, v := range Others(res.Violations, run.Identity) {
		run.Signature, run.Identity = v.Signature(), v.Identity()
		f := Finding{Run: run, Count: 1, Cause: v.Cause, Follows: tests.Predecessor(v, res.Violations)}
		all = append(all, found{Finding: f, result: res, isBehind: true})
	}
	return all
}

// named returns the result with the violation of the finding first.
func (f found) named() *scenarios.Result {
	if !f.isBehind {
		return f.result
	}
	return namedAfter(f.result, f.Identity)
}

// isSurplus reports whether a new finding gets no seed file beside those that have one. The failures of one cause, of one
// test or of one package must not use up the room of others.
func (c *Config) isSurplus(f Finding, kept []Finding) bool {
	system, _ := c.Catalogue.Describe(f.Scenario) // it has made a run, so it exists
	ofRule, ofCause := 0, 0
	for _, k := range kept {
		if k.Follows != "" && f.Follows == "" {
			continue
		}
		if k.Signature == f.Signature && (k.Scenario == f.Scenario || !system.Traits.RunsTests) {
			ofRule++
		}
		if k.sharesCause(f) {
			ofCause++
		}
	}
	return ofRule >= max(MaxFindingsOfARule, system.FindingsOfARule) || ofCause >= MaxFindingsOfARule
}

// rivalsAmong keeps the failures after refusals of the simulator from using up the room of another one.
func (f found) rivalsAmong(kept []Finding) []Finding {
	refused := f.result.Evidence.RefusedIn(1)
	isRefused := func(k Finding) bool {
		return slices.ContainsFunc(refused, func(t evidence.RefusedTest) bool { return t.Finding == names.Listed(k.Identity) })
	}
	if isRefused(f.Finding) {
		return kept
	}
	return slices.DeleteFunc(slices.Clone(kept), isRefused)
}

func (f Finding) sharesCause(other Finding) bool { return f.Cause != "" && f.Cause == other.Cause }

// Repeats reports whether two findings of Go tests have one cause and one class, so that reports list them as one.
func (k Kept) Repeats(other Kept) bool {
	isAlike := k.Diagnosis.Class == other.Diagnosis.Class && k.Diagnosis.Wait == other.Diagnosis.Wait
	return k.sharesCause(other.Finding) && (isAlike || k.Inherited)
}

// hangsOfDiagnosis bounds the time of the experiments with one failure, as a multiple of Config.Hang.
const hangsOfDiagnosis = 10

// diagnose returns the zero values for other systems than Go tests.
func (k *keeper) diagnose(f found, made *scenarios.Case, work *further.Work) (d summary.Diagnosis, alone *scenarios.Case) {
	tests := k.config.diagnoserOf(f.Scenario)
	if tests == nil {
		return d, nil
	}
	if f.Signature == signatureOfHang {
		return summary.Diagnosis{Class: summary.Unsettled, Reason: "the run did not end"}, nil
	}
	if v, _ := f.named().Primary(); isPartial(f.result) && k.ctx.Err() == nil { // no experiment would end either
		return summary.Diagnosis{Class: summary.Unsettled, Test: v.Test, Reason: "the run did not end"}, nil
	}
	ctx, cancel := withLimit(k.ctx, hangsOfDiagnosis*k.config.Hang)
	defer cancel()
	d, alone = tests.Diagnose(made, f.named(), untilDoneOrLate{Work: work, ctx: ctx})
	switch {
	case d.IsCutShort && work.IsLate():
		d.Reason = "--experiments " + k.config.Experiments.String() + " has cut the experiments short"
	case d.IsCutShort && k.ctx.Err() != nil && k.interrupted() == nil:
		d.Reason = "--time has cut the experiments short"
	}
	return d, alone
}

// untilDoneOrLate is the sim.Stopper of the experiments with a Go test.
type untilDoneOrLate struct {
	*further.Work
	ctx context.Context
}

func (s untilDoneOrLate) Stopped() bool { return s.ctx.Err() != nil || s.Work.Stopped() }

// caseOf returns the case for a seed file. Each use of that file makes runs, so it has only the failing Go test if that
// keeps the failure. alone may be nil.
func (k *keeper) caseOf(kept Kept, alone *scenarios.Case) (w Written, isAlone bool) {
	c := k.config
	hasOtherTests := kept.isBehind || kept.Result.Evidence.Tests.Sum() > 1
	if alone != nil && hasOtherTests && k.ctx.Err() == nil {
		res, err := Record(c.Catalogue, alone, c.Hang)
		if err == nil {
			c.Known.Accept(kept.Scenario, res, time.Now())
		}
		if err == nil && has(res, kept.Identity) {
			w = Written{Case: alone, Result: namedAfter(res, kept.Identity)}
			if kept.isBehind && kept.Diagnosis.Class == summary.Timing { // it is rarely kept as a test, so it need not outlast edits
				return w, true
			}
			return c.lasting(k.ctx, w), true
		}
	}
	if kept.isBehind { // a run can have many such failures
		return kept.Written.Lasting(k.ctx, c.Catalogue, c.Hang), false
	}
	return c.lasting(k.ctx, kept.Written), false
}

// queueMilder asks for the class of a further run of a finding, if it has shorter delays than those before. An assertion that
// fails for its timing in one seed can show a race in another.
func (c *collector) queueMilder(f found, first Run) {
	tests := c.team.config.diagnoserOf(f.Scenario)
	if tests == nil || c.keeper == nil {
		return
	}
	least, isKnown := c.levels[f.Identity]
	if !isKnown {
		least = tests.DelayLevel(first.Seed)
	}
	if level := tests.DelayLevel(f.Seed); level < least {
		c.levels[f.Identity] = level
		f.isMilder = true
		c.queue = append(c.queue, f)
	}
}

// keepMilder is keep for such a run. It writes a seed file only if the first one shows a timing failure, and this one a race.
func (k *keeper) keepMilder(f found) Kept {
	kept, before := Kept{Finding: f.Finding, isMilder: true}, k.classes[f.Identity]
	made, err := CaseOfRun(k.config.Catalogue, f.Run, k.config.Set, f.result)
	if err != nil || !needsDelays(before) || f.Signature == signatureOfHang || isPartial(f.result) || k.ctx.Err() != nil {
		return kept
	}
	ctx, cancel := withLimit(k.ctx, hangsOfDiagnosis*k.config.Hang)
	defer cancel()
	work := k.config.owner.Begin(ctx, k.config.sightings.about(f.Run, f.named()), k.config.Experiments)
	d := k.config.diagnoserOf(f.Scenario).DiagnoseBriefly(made, f.named(), work)
	work.End()
	if d.Class != summary.Order && d.Class != summary.Always {
		return kept
	}
	if before != summary.Unsettled {
		kept = k.config.journal(k.keep(f))
	}
	d.Reason = "in seed " + scenarios.FormatSeed(f.Seed) + ", " + d.Reason
	kept.Diagnosis, kept.isMilder = d, true
	k.classes[f.Identity] = d.Class
	return kept
}

func needsDelays(c summary.Class) bool { return c > summary.Order && c < summary.Always }

// reclassify takes the result of keepMilder.
func (c *collector) reclassify(k Kept) {
	switch at := c.kinds[k.Identity]; {
	case k.Result != nil:
		c.summary.Findings[at].Run = k.Run
		c.hits[at][0] = hit{Run: k.Run, Result: essence(k.Result), IsBehind: k.isBehind}
		c.keep(k)
	case k.Diagnosis.Class != 0:
		for i, old := range c.summary.Kept {
			if old.Identity == k.Identity {
				c.summary.Kept[i].Diagnosis = k.Diagnosis
			}
		}
	}
}

// correctClasses adds what the other runs and the smaller cases have shown.
func (s *Summary) correctClasses() {
	for i, k := range s.Kept {
		needsNoDelay := k.Shrunk != nil && k.Shrunk.After.Faults == 0
		if d := &s.Kept[i].Diagnosis; needsNoDelay && (d.Class == summary.Order || needsDelays(d.Class)) {
			*d = summary.Diagnosis{Class: summary.Order, Test: d.Test, Reason: summary.WithoutDelay}
		}
		if k.Diagnosis.Class < summary.Always {
			continue
		}
		passed := s.Totals[slices.Index(s.Scenarios, k.Scenario)].Evidence.Passed
		if d := &s.Kept[i].Diagnosis; passed.Of(k.Scenario+" "+d.Test) > 0 {
			d.Class, d.Reason = summary.Order, "it needs no long delay, and some seeds pass"
			if k.Diagnosis.Class == summary.Limit {
				d.Class, d.Reason = summary.Unsettled, "it fails after a refusal of the simulator, but some seeds pass"
			}
		}
	}
	for _, f := range s.Findings { // no experiment has shown that a crash is more than a consequence
		first := slices.IndexFunc(s.Kept, func(k Kept) bool { return k.Identity == f.Follows })
		later := slices.IndexFunc(s.Kept, func(k Kept) bool { return k.Identity == f.Identity && k.Diagnosis.Class == summary.Crash })
		if first >= 0 && later >= 0 && s.Kept[first].Diagnosis.Class != summary.Limit { // that class needs its own experiments
			d := &s.Kept[later].Diagnosis
			d.Class, d.Reason = s.Kept[first].Diagnosis.Class, "in each of its runs, the test has failed before"
		}
	}
	for i, k := range s.Kept {
		if d := &s.Kept[i].Diagnosis; d.Class == summary.Limit && s.isRarerThanItsTest(k) {
			d.Class, d.Reason = summary.Unsettled, "it follows a refusal of the simulator, but only in some seeds"
		}
	}
}

// isRarerThanItsTest reports whether the test of a finding has failed in another way in more runs.
func (s *Summary) isRarerThanItsTest(k Kept) bool {
	runsOf := func(k Kept) uint64 {
		at := slices.IndexFunc(s.ByScenario, func(f Finding) bool { return f.Identity == k.Identity && f.Scenario == k.Scenario })
		if at < 0 {
			return 0
		}
		return s.ByScenario[at].Count
	}
	return slices.ContainsFunc(s.Kept, func(other Kept) bool {
		return other.Scenario == k.Scenario && other.Diagnosis.Test == k.Diagnosis.Test && runsOf(other) > runsOf(k)
	})
}

// sharesTime reports whether the search for a smaller case shares Config.Shrink with others of its class. A first try of Go
// tests can have dozens of failures, so only each new cause of the two worst classes gets all of it.
func (k Kept) sharesTime() bool {
	return k.Diagnosis.Class > summary.Order || k.Repeated || k.Follows != ""
}
