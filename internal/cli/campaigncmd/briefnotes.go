package campaigncmd

import (
	"slices"
	"strings"

	"raftsim/internal/cli/knowntext"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// addBriefNotes adds the short form of campaignNotes to a summary.
func (a *app) addBriefNotes(sum *summary.Summary, s *campaign.Summary, silent silentFaults, f *campaignFlags) {
	const warning = "warning:"
	sum.Notes = append(sum.Notes, stopNotes(s, f)...)
	var warnings, unchecked layout.BriefLine
	if campaign.Exceeds(s.Verdicts[scenarios.Inconclusive], s.Runs, f.share) {
		sum.Notes = append(sum.Notes, unfinishedNotes(s, warning)...)
		warnings = append(warnings, tooInconclusive(f.share))
	} else {
		warnings.Count(unfinishedWords(s), s.Unfinished.Count, "run")
		warnings.Count("without responses", s.Unanswered.Count, "run")
	}
	warnings.Count("without a seed file", uint64(len(s.Surplus)), "finding")
	warnings.Count("left out by --set", s.Refused.Count, "case")
	if len(warnings) > 0 {
		warnings[0] = warning + " " + warnings[0]
	}
	addBriefKnown(sum, s, f.night)
	sum.Warnings = append(sum.Warnings, strings.Join(warnings, "; "))
	if sum.Evidence == nil { // the evidence names them
		unchecked.Name("faults that never took effect", silent.idle)
	}
	unchecked.Name("faults that are switched off", silent.off)
	unchecked.Name("assertions never met", unmetAssertions(s))
	unchecked.Name("what server.Abilities does not declare", s.Untried().Names())
	sum.Unchecked = unchecked
}

// knownFindings adds up the runs of each finding that entries cover.
func knownFindings(s *campaign.Summary) (all []summary.Known) {
	for _, h := range s.Hidden {
		name := sim.Printable(h.Identity)
		at := slices.IndexFunc(all, func(k summary.Known) bool { return k.Name == name })
		if at < 0 {
			at, all = len(all), append(all, summary.Known{Name: name, Tried: s.Runs - s.Known[h.Entry].Steered})
		}
		all[at].Runs += h.Count
	}
	return all
}

// addBriefKnown adds the known findings, and names the entries that need a look.
func addBriefKnown(sum *summary.Summary, s *campaign.Summary, night *storedCampaign) {
	var line layout.BriefLine
	var broad, expired, unused []string
	for i, u := range s.Known {
		switch {
		case u.Tried == 0:
		case u.Expired:
			expired = append(expired, u.Place)
		case u.Runs == 0:
			unused = append(unused, u.Place)
		case knowntext.IsBroad(u, s.HiddenBy(i)):
			broad = append(broad, u.Place)
		}
	}
	line.Count("hidden, but new or back again", uint64(len(night.hiddenNotes(s))), "finding")
	line.Name("broad entries", broad)
	line.Name("expired entries", expired)
	line.Name("entries that matched no run", unused)
	sum.Known = knownFindings(s)
	sum.Warnings = append(sum.Warnings, strings.Join(append(line, night.replayNotes()...), "; "))
}
