package cli

// This file prints the entries for the file of --known.

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/check/names"
	"raftsim/internal/store/night"
	"raftsim/internal/tools/campaign"
)

// writeKnownLines prints the entries that make findings known, and those that have followed a renamed function.
func (a *app) writeKnownLines(w io.Writer, s *campaign.Summary, stored *storedCampaign) {
	findings := slices.Concat(s.Findings, stored.onlyStored(s))
	if len(findings) > 0 {
		fmt.Fprintln(w, "To list a finding as known, add its lines to the file of --known:")
	}
	for _, f := range findings {
		seen := seenOf(s, f.Identity)
		if stored != nil {
			seen = seen.With(stored.Limits(f.Identity))
		}
		limits := seen.With(limitsOf(s, f.Identity))
		lines := a.messages.knownLines(f.Identity, limits)
		for _, u := range s.Known {
			if advice := a.adviceOnEntry(s, u, f.Identity, seen); advice != "" {
				writeWrapped(w, "  # ", "  # ", advice)
				lines = replacement(u, f.Identity, limits)
			} else if u.Finding != f.Identity && u.Named().HasSameCall(f.Identity, seen) {
				writeWrapped(w, "  # ", "  # ", u.Place+" has the same call, but this finding has other callers.")
			}
		}
		fmt.Fprintf(w, "  %s\n", strings.Join(lines, "\n  "))
	}
	if stored == nil {
		return
	}
	for _, e := range stored.Renamed() {
		writeWrapped(w, "", "  ", e.RenameNote())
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
func (a *app) adviceOnEntry(s *campaign.Summary, u campaign.KnownUse, identity string, seen names.Limits) string {
	entry := u.Named()
	if at := slices.IndexFunc(s.Kept, func(k campaign.Kept) bool { return k.Identity == identity && k.Result != nil }); at >= 0 {
		gone := night.Gone(a.cat, entry)
		for _, v := range s.Kept[at].Result.Violations {
			if _, change := entry.Renamed(gone, v); change != "" && names.Of(v) == identity {
				return fmt.Sprintf("If %s, replace %s by this one.", change, u.Place)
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
