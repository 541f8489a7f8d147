// Package knowntext says what the entries of --known have done in a campaign, and proposes entries for its findings.
package knowntext

import (
	"cmp"
	"fmt"

	"raftsim/internal/cli/document"
	"raftsim/internal/cli/layout"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// FindingNotes returns a line for each of the first findings, and one that counts the others.
func FindingNotes(prefix string, findings []campaign.Finding) (notes []string) {
	for i, f := range document.CountedFindings(findings) {
		if i == campaign.MaxFindingsOfARule {
			return append(notes, fmt.Sprintf("%s %d more, see --format json", prefix, len(findings)-i))
		}
		notes = append(notes, fmt.Sprintf("%s %q in %s, first %s seed %s", prefix, f.Identity, layout.Counted(f.Runs, "run"), f.Scenario, f.Seed))
	}
	return notes
}

// Notes says which known violations occurred, and which entries are to be looked at.
func Notes(s *campaign.Summary) (notes []string) {
	for i, u := range s.Known {
		why := u.Place
		if u.Reason != "" {
			why += ": " + sim.Printable(u.Reason)
		}
		runs, name := layout.Counted(u.Tried, "run"), cmp.Or(u.Finding, u.Rule)
		switch {
		case u.Tried == 0:
		case u.Expired && u.Runs > 0 && u.Covered == u.Runs:
			notes = append(notes, fmt.Sprintf("expired, but another entry covers it: %s in %d of %s (%s)", name, u.Runs, runs, why))
		case u.Expired && u.Runs > 0:
			notes = append(notes, fmt.Sprintf("expired, so it counts: %s in %d of %s (%s)", name, u.Runs, runs, why))
		case u.Expired:
			notes = append(notes, fmt.Sprintf("expired, and did not occur in %s: %s (%s)", runs, name, why))
		case u.Runs > 0:
			notes = append(notes, fmt.Sprintf("known, not counted: %s in %d of %s (%s)", name, u.Runs, runs, why))
		case u.IsReplaced():
			notes = append(notes, fmt.Sprintf("known, but only as a symptom of %s: %s (%s)", u.Cause, name, why))
		default:
			notes = append(notes, fmt.Sprintf("known, but did not occur in %s: %s (%s)", runs, name, why))
		}
		if u.Steered > 0 {
			notes = append(notes, fmt.Sprintf("steered past %s: %s", u.Place, layout.Counted(u.Steered, "run")))
		}
		notes = append(notes, hiddenNotes(u, s.HiddenBy(i))...)
	}
	return notes
}
