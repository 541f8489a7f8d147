package campaign

// A Go test can leave a goroutine or a state that fails all later tests. Each experiment with such a failure runs the earlier
// tests too. So the keeper takes these failures last, and makes experiments only with the first one of each cause in a run.

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/report/summary"
)

// take returns the keeper's result for a finding, or asks to get that finding again later.
func (k *keeper) take(f found) Kept {
	test, needsOthers := k.needsOtherTests(f)
	_, hasClass := k.classes[f.Identity]
	switch {
	case needsOthers && f.repeatsCause():
		return k.config.journal(k.keepInherited(f, test))
	case needsOthers, f.isMilder && !hasClass && !f.isPostponed:
		f.isPostponed = true
		return Kept{postponed: &f}
	case f.isMilder:
		return k.keepMilder(f)
	case k.interrupted() != nil && isCutShort(f.result): // a resumed campaign names it after its cause, so a journal would have it twice
		return k.keep(f)
	}
	return k.config.journal(k.keep(f))
}

func (k *keeper) needsOtherTests(f found) (test string, needs bool) {
	if !f.isBehind || f.isMilder || f.isPostponed || isCostly(f.named()) || isPartial(f.result) || k.ctx.Err() != nil {
		return "", false
	}
	c := k.config
	made, err := CaseOfRun(c.Catalogue, f.Run, c.Set, f.result)
	if err != nil { // keep reports it
		return "", false
	}
	ctx, cancel := withLimit(k.ctx, c.Hang)
	defer cancel()
	work := c.owner.Begin(ctx, c.sightings.about(f.Run, f.named()), c.Experiments)
	defer work.End()
	return c.diagnoserOf(f.Scenario).NeedsOtherTests(made, f.named().Violations[0], work)
}

// repeatsCause reports whether an earlier failure of the run has the cause of the finding.
func (f found) repeatsCause() bool {
	all := f.result.Violations
	first := slices.IndexFunc(all, func(v checker.Violation) bool { return v.Cause == f.Cause })
	return f.Cause != "" && first >= 0 && all[first].Identity() != f.Identity
}

// keepInherited is keep without a further run.
func (k *keeper) keepInherited(f found, test string) Kept {
	kept := Kept{Finding: f.Finding, Result: f.named(), Inherited: true, isBehind: true}
	kept.Diagnosis = summary.Diagnosis{Class: summary.Unsettled, Test: test, Reason: "it repeats an earlier failure of its run"}
	kept.Written.Result = kept.Result
	kept.Written.Case, kept.Problem = CaseOfRun(k.config.Catalogue, f.Run, k.config.Set, f.result)
	if kept.Problem != nil || k.config.Out == "" {
		return kept
	}
	return k.config.write(kept)
}
