package campaign

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/scenarios"
)

// countKnown adds a run to the counters of the entries. Call it after Accept.
func countKnown(uses []KnownUse, run Run, res *scenarios.Result) {
	scenario := run.Scenario
	for i := range uses {
		u := &uses[i]
		if u.Scenario != "" && u.Scenario != scenario {
			continue
		}
		if !u.follows(res.Known) {
			continue
		}
		u.noteCause(slices.Concat(res.Violations, res.Known))
		matches := func(v checker.Violation) bool {
			return u.covers(scenario, v, res.Known) && (u.With == "" || !slices.ContainsFunc(uses, func(o KnownUse) bool {
				return o.With == "" && !o.Expired && o.Matches(scenario, v)
			}))
		}
		if slices.ContainsFunc(res.Known, matches) || u.Expired && slices.ContainsFunc(res.Violations, matches) {
			u.Runs++
			if !slices.ContainsFunc(res.Violations, matches) {
				u.Covered++
			}
		} else if !u.Expired && run.IsSteeredPast(u.Finding) {
			u.Steered++
			continue
		}
		u.Tried++
	}
}

// noteCause sets Cause if a missing sync has taken a violation away from the entry for its symptom.
func (u *KnownUse) noteCause(violations []checker.Violation) {
	for _, v := range violations {
		if v.MissingSync.Identity != "" && u.Finding == names.Listed(v.Identity()) {
			u.Cause = names.Listed(v.MissingSync.Identity)
		}
	}
}

// IsReplaced reports whether the symptom of the entry has shown only with a cause that the entry does not cover.
func (u *KnownUse) IsReplaced() bool { return u.Cause != "" && u.Runs == 0 && u.Version > 0 }

// Hidden is a finding that does not count, because an entry of the known violations covers it.
type Hidden struct {
	Finding
	// Entry is the position in Summary.Known of the entry that names the finding, or else of the first that
	// covers it.
	Entry int
}

// countHidden adds the known findings of a run to the summary. Call it after Accept.
func (s *Summary) countHidden(run Run, res *scenarios.Result) {
	counted := map[string]bool{} // a run counts once for a finding, also if several entries cover its symptoms
	for _, h := range hiddenIn(s.Known, run.Scenario, res) {
		run.Signature, run.Identity = h.violation.Signature(), names.Of(h.violation)
		at := slices.IndexFunc(s.Hidden, func(o Hidden) bool { return o.Entry == h.entry && o.Identity == run.Identity })
		if at < 0 {
			at, s.Hidden = len(s.Hidden), append(s.Hidden, Hidden{Finding{Run: run}, h.entry})
		}
		if !counted[run.Identity] {
			s.Hidden[at].Count++
		}
		counted[run.Identity] = true
	}
}

// HiddenBy returns the findings that the entry at a position of Known has hidden.
func (s *Summary) HiddenBy(entry int) (all []Finding) {
	for _, h := range s.Hidden {
		if h.Entry == entry {
			all = append(all, h.Finding)
		}
	}
	return all
}

// hidden is a finding of a run that an entry of the known violations covers.
type hidden struct {
	violation checker.Violation
	entry     int // position in the list
}

// hiddenIn returns the known findings of a run: the first known violation of each identity. Each belongs to
// one entry: the one that names it, or else the first that covers it. Call it after Accept.
func hiddenIn(uses []KnownUse, scenario string, res *scenarios.Result) (all []hidden) {
	seen := make(map[[2]string]bool) // by cause and symptom, which an older entry names
	for _, v := range res.Known {
		key := [...]string{names.Of(v), v.Identity()}
		if seen[key] {
			continue
		}
		covers := func(u KnownUse) bool { return !u.Expired && u.covers(scenario, v, res.Known) }
		at := slices.IndexFunc(uses, func(u KnownUse) bool { return u.Named().Names(v) && covers(u) })
		if at < 0 {
			at = slices.IndexFunc(uses, func(u KnownUse) bool { return u.Finding != "" && covers(u) })
		}
		if at < 0 {
			at = slices.IndexFunc(uses, covers)
		}
		seen[key] = at >= 0
		if at >= 0 && !slices.ContainsFunc(all, func(h hidden) bool { return h.entry == at && names.Of(h.violation) == names.Of(v) }) {
			all = append(all, hidden{v, at})
		}
	}
	return all
}

// KnownLines returns the entry of a file of known violations that names a finding. The user has to
// complete its reason.
func KnownLines(identity string) []string { return names.EntryLines(identity, names.Limits{}) }
