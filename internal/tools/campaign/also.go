package campaign

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/scenarios"
)

// Also is a violation that runs had besides the one for which they count. It may follow from that one, or be another bug.
type Also struct {
	Finding
	Besides string // the identity for which the runs count
}

// countAlso adds the other violations of a failing run to the summary. Call it after Accept.
func (s *Summary) countAlso(run Run, res *scenarios.Result) {
	besides := run.Identity
	for _, v := range Others(res.Violations, besides) {
		run.Signature, run.Identity = v.Signature(), names.Of(v)
		at := slices.IndexFunc(s.Also, func(a Also) bool { return a.Besides == besides && a.Identity == run.Identity })
		if at < 0 {
			at, s.Also = len(s.Also), append(s.Also, Also{Finding{Run: run}, besides})
		}
		s.Also[at].Count++
	}
}

// Besides returns the other violations in the runs of a finding.
func (s *Summary) Besides(identity string) (all []Finding) {
	for _, a := range s.Also {
		if a.Besides == identity {
			all = append(all, a.Finding)
		}
	}
	return all
}

// Others returns the first violation of each finding, except for the one with an identity.
func Others(violations []checker.Violation, identity string) (all []checker.Violation) {
	seen := map[string]bool{identity: true}
	for _, v := range violations {
		if its := names.Of(v); !seen[its] {
			seen[its] = true
			all = append(all, v)
		}
	}
	return all
}
