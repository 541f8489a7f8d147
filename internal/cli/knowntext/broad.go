package knowntext

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/check/names"
	"raftsim/internal/cli/layout"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// IsBroad reports whether a known entry hides findings that it does not name. The rule of an assertion has its name.
func IsBroad(u campaign.KnownUse, hidden []campaign.Finding) bool {
	if u.Finding == "" && len(hidden) == 1 && strings.HasPrefix(u.Rule, "CRASH/assertion-") {
		return false
	}
	return hidesOthers(u, hidden) || len(hidden) > 0 && u.Named().LacksLimits()
}

func hidesOthers(u campaign.KnownUse, hidden []campaign.Finding) bool {
	return slices.ContainsFunc(hidden, func(f campaign.Finding) bool {
		name := sim.Printable(f.Identity)
		return name != cmp.Or(u.Finding, u.Rule) && !u.Named().Means(name)
	})
}

// hiddenNotes lists the findings that a broad entry hides.
func hiddenNotes(u campaign.KnownUse, hidden []campaign.Finding) []string {
	if !IsBroad(u, hidden) {
		return nil
	}
	if !hidesOthers(u, hidden) {
		return []string{u.Place + " is broad: it lacks the key symptoms or callers, so it also hides other bugs with that name"}
	}
	why := "it hides " + layout.Counted(uint64(len(hidden)), "finding")
	if u.Finding != "" {
		why = "it has the name of an earlier version, which can hide several bugs"
	}
	advice := fmt.Sprintf(`%s is broad: %s. To see new ones, list each as finding = "..."`, u.Place, why)
	return slices.Insert(FindingNotes(u.Place+" hides", hidden), 0, advice)
}

// ExactEntries returns the entries that replace a broad one, or nil.
func ExactEntries(s *campaign.Summary, entry int) (all []string) {
	u, hidden := s.Known[entry], s.HiddenBy(entry)
	if !IsBroad(u, hidden) {
		return nil
	}
	for _, f := range hidden {
		lines := names.EntryLines(f.Identity, limitsOf(s, f.Identity))
		if !hidesOthers(u, hidden) {
			lines = replacement(u, f.Identity, limitsOf(s, f.Identity))
		}
		all = append(all, strings.Join(lines, "\n"))
	}
	return all
}

// WriteExactEntries prints the entries that replace the broad ones of a file.
func WriteExactEntries(w io.Writer, s *campaign.Summary) {
	var printed []string
	for i, u := range s.Known {
		entries := ExactEntries(s, i)
		if len(entries) == 0 || u.Reason == "" { // --ignore has no reason
			continue
		}
		if !slices.ContainsFunc(entries, func(e string) bool { return !slices.Contains(printed, e) }) {
			fmt.Fprintf(w, "%s is broad too, and the entries above replace it.\n", u.Place)
			continue
		}
		printed = append(printed, entries...)
		writeOlderName(w, u, s.HiddenBy(i))
		layout.Wrap(w, "", "  ", u.Place+" is broad, and can hide new bugs. These entries replace it:")
		shown := entries[:min(len(entries), campaign.MaxFindingsOfARule)]
		fmt.Fprintf(w, "  %s\n", strings.ReplaceAll(strings.Join(shown, "\n"), "\n", "\n  "))
		if more := len(entries) - len(shown); more > 0 {
			fmt.Fprintf(w, "  %d more, see --format json\n", more)
		}
	}
}

// writeOlderName says which other findings a broad entry with the key finding covers.
func writeOlderName(w io.Writer, u campaign.KnownUse, hidden []campaign.Finding) {
	if u.Finding == "" || !hidesOthers(u, hidden) {
		return
	}
	var others []string
	for _, f := range hidden {
		if name := sim.Printable(f.Identity); !u.Named().Means(name) {
			others = append(others, name)
		}
	}
	var line layout.BriefLine
	line.Name(u.Place+" also covers, through an older name", others)
	layout.Wrap(w, "", "  ", line[0]+".")
}

// seenOf returns what the runs of a campaign have shown of a finding.
func seenOf(s *campaign.Summary, identity string) (seen names.Limits) {
	for i := range s.Totals {
		counts := &s.Totals[i].Evidence
		seen = seen.With(names.Limits{Symptoms: counts.Symptoms.About(identity), Callers: counts.Callers.About(identity)})
	}
	return seen
}

// limitsOf returns the limits that cover the runs of a finding, and the entries for it.
func limitsOf(s *campaign.Summary, identity string) names.Limits {
	all := seenOf(s, identity)
	for _, u := range s.Known {
		if u.Finding == identity {
			all = all.With(u.Named().Limits)
		}
	}
	return all
}
