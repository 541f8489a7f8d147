package knowntext

// This file prints the entries for the file of --known.

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/names"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/nightreport"
	"raftsim/internal/store/night"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Unfinished has the findings whose search for a cause is unfinished, by identity, with the command that finishes it.
type Unfinished map[string]string

// WriteEntries prints the entries that make findings known, and those that have followed a renamed function.
// stored may be nil, and onlyStored has the findings that only its cases have shown. The findings of unfinished get no entry.
func (t *Messages) WriteEntries(w io.Writer, cat *scenarios.Catalogue, s *campaign.Summary, stored *night.Shard, onlyStored []campaign.Finding, unfinished Unfinished) {
	findings := slices.DeleteFunc(slices.Concat(s.Findings, onlyStored), func(f campaign.Finding) bool { return unfinished[f.Identity] != "" })
	for _, identity := range slices.Sorted(maps.Keys(unfinished)) {
		layout.Wrap(w, "", "  ", "Do not list "+sim.Printable(identity)+" yet. "+nightreport.UnfinishedAdvice)
		fmt.Fprint(w, layout.CommandLines(campaign.Command{What: "finish", Line: unfinished[identity]}))
	}
	for _, u := range s.Known {
		if u.IsReplaced() {
			layout.Wrap(w, "", "  ", u.Place+": "+nightreport.ReplacedAdvice(u.Cause))
		}
	}
	if len(findings) > 0 {
		fmt.Fprintln(w, "To list a finding as known, add its lines to the file of --known:")
	}
	for _, f := range findings {
		seen := seenOf(s, f.Identity)
		if stored != nil {
			seen = seen.With(stored.Limits(f.Identity))
		}
		limits := seen.With(limitsOf(s, f.Identity))
		lines := t.knownLines(f.Identity, limits)
		for _, u := range s.Known {
			if advice := adviceOnEntry(cat, s, u, f.Identity, seen); advice != "" {
				layout.Wrap(w, "  # ", "  # ", advice)
				lines = replacement(u, f.Identity, limits)
			} else if u.Finding != f.Identity && u.Named().HasSameCall(f.Identity, seen) {
				layout.Wrap(w, "  # ", "  # ", u.Place+" has the same call, but this finding has other callers.")
			}
		}
		fmt.Fprintf(w, "  %s\n", strings.Join(lines, "\n  "))
	}
	if stored == nil {
		return
	}
	for _, e := range stored.Renamed() {
		layout.Wrap(w, "", "  ", e.RenameNote())
		fmt.Fprintf(w, "  %s\n", strings.Join(e.Lines(), "\n  "))
	}
}

// replacement returns an entry for a finding, with the reason and the conditions of the one that it replaces.
func replacement(u campaign.KnownUse, identity string, limits names.Limits) []string {
	u.Finding = identity
	u.Symptoms, u.Stacks = strings.Join(limits.Symptoms, "\n"), strings.Join(limits.Callers, "\n")
	return night.EntryOf(u.KnownEntry).Lines()
}

// adviceOnEntry says why an entry does not cover a finding that it may be meant for, or returns "".
func adviceOnEntry(cat *scenarios.Catalogue, s *campaign.Summary, u campaign.KnownUse, identity string, seen names.Limits) string {
	entry := u.Named()
	if at := slices.IndexFunc(s.Kept, func(k campaign.Kept) bool { return k.Identity == identity && k.Result != nil }); at >= 0 {
		gone := night.Gone(cat, entry)
		for _, v := range s.Kept[at].Result.Violations {
			if _, change := entry.Renamed(gone, v); change != "" && names.Of(v) == identity {
				return fmt.Sprintf("If %s, replace %s by this one.", change, u.Place)
			}
			if u.Runs == 0 && names.Of(v) == identity && u.Finding != identity && u.MayHaveMeant(v) {
				return u.Place + " has a name of an older release. If it means this finding, replace it by this one."
			}
		}
	}
	switch news := entry.News(seen); {
	case u.Finding != identity:
	case news != "":
		return fmt.Sprintf("%s does not cover %s. If that is the known bug, replace the entry by this one.", u.Place, news)
	case entry.Checksums != "":
		return fmt.Sprintf("%s lacks the checksum of a caller. If these callers have the known bug, replace the entry by this one.", u.Place)
	}
	return ""
}
