package nightreport

// This file has the advice on entries for symptoms. The summary of a campaign gives it too.

import (
	"slices"

	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
)

// UnfinishedAdvice takes the place of the known entry for a finding whose experiments are unfinished.
const UnfinishedAdvice = "The search for its cause is unfinished, and an entry for a symptom does not cover a missing sync."

// ReplacedAdvice is for an entry whose symptom has shown only with a missing sync.
func ReplacedAdvice(cause string) string {
	return "Delete this entry, unless it stands for another bug. It names a symptom of " + cause + ", which needs its own entry, and it can hide new bugs."
}

// replacingCause returns the missing sync that has had the symptom of an entry, or "" if the night has needed that entry.
func (r *Report) replacingCause(e *Entry) string {
	isNeeded := slices.ContainsFunc(r.Findings, func(f Finding) bool { return isSeen(f.State) && f.Entry != nil && f.Entry.Place == e.Place })
	if isNeeded || e.Version == 0 || names.IsMissingSync(e.Finding) {
		return ""
	}
	for i := range r.Findings {
		if f := &r.Findings[i]; names.IsMissingSync(f.Identity) && slices.Contains(f.earlier, e.Finding) {
			return f.Identity
		}
	}
	return ""
}

// afterKnown returns the hint for a finding that may follow from a known violation, if it needs one.
func (f *Finding) afterKnown() []string {
	if f.knownBefore == "" {
		return nil
	}
	return []string{line("%s", summary.KnownBefore(f.knownBefore))}
}

// lacksCause reports whether the case of a finding has had only a part of its experiments.
func (f *Finding) lacksCause() bool { return f.Case != nil && f.Case.IsCutShort }
