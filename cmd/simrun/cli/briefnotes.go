package cli

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/report/summary"
	"raftsim/internal/report/wrap"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// addBriefNotes adds the short form of campaignNotes to a summary.
func (a *app) addBriefNotes(sum *summary.Summary, s *campaign.Summary, silent silentFaults, f *campaignFlags) {
	const warning = "warning:"
	sum.Notes = append(sum.Notes, stopNotes(s, f)...)
	var warnings, unchecked briefLine
	if campaign.Exceeds(s.Verdicts[scenarios.Inconclusive], s.Runs, f.share) {
		sum.Notes = append(sum.Notes, unfinishedNotes(s, warning)...)
		warnings = append(warnings, tooInconclusive(f.share))
	} else {
		warnings.count(unfinishedWords(s), s.Unfinished.Count, "run")
		warnings.count("without responses", s.Unanswered.Count, "run")
	}
	warnings.count("without a seed file", uint64(len(s.Surplus)), "finding")
	warnings.count("left out by --set", s.Refused.Count, "case")
	if len(warnings) > 0 {
		warnings[0] = warning + " " + warnings[0]
	}
	addBriefKnown(sum, s, f.night)
	sum.Warnings = append(sum.Warnings, strings.Join(warnings, "; "))
	if sum.Evidence == nil { // the evidence names them
		unchecked.name("faults that never took effect", silent.idle)
	}
	unchecked.name("faults that are switched off", silent.off)
	unchecked.name("assertions never met", unmetAssertions(s))
	unchecked.name("what server.Abilities does not declare", s.Untried().Names())
	sum.Unchecked = unchecked
}

// briefLine has the items of one line of notes.
type briefLine []string

// briefWidth is the room for the names of one item.
const briefWidth = 60

// name adds an item with the first name, the further ones that fit, and the number of the others.
func (l *briefLine) name(title string, names []string) {
	var shown []string
	for _, name := range names {
		if more := append(shown, name); len(shown) == 0 || wrap.Width(list(more)) <= briefWidth {
			shown = more
		}
	}
	switch rest := len(names) - len(shown); {
	case len(names) == 0:
	case rest == 0:
		*l = append(*l, title+": "+list(shown))
	default:
		*l = append(*l, fmt.Sprintf("%s: %s and %d more", title, list(shown), rest))
	}
}

func (l *briefLine) count(title string, n uint64, noun string) {
	if n > 0 {
		*l = append(*l, title+": "+counted(n, noun))
	}
}

// knownFindings adds up the runs of each finding that entries cover.
func knownFindings(s *campaign.Summary) (all []summary.Known) {
	for _, h := range s.Hidden {
		name := sim.Printable(h.Identity)
		at := slices.IndexFunc(all, func(k summary.Known) bool { return k.Name == name })
		if at < 0 {
			at, all = len(all), append(all, summary.Known{Name: name, Tried: s.Runs})
		}
		all[at].Runs += h.Count
	}
	return all
}

// addBriefKnown adds the known findings, and names the entries that need a look.
func addBriefKnown(sum *summary.Summary, s *campaign.Summary, night *storedCampaign) {
	var line briefLine
	var broad, expired, unused []string
	for i, u := range s.Known {
		switch {
		case u.Tried == 0:
		case u.Expired:
			expired = append(expired, u.Place)
		case u.Runs == 0:
			unused = append(unused, u.Place)
		case isBroad(u, s.HiddenBy(i)):
			broad = append(broad, u.Place)
		}
	}
	line.count("hidden, but new or back again", uint64(len(night.hiddenNotes(s))), "finding")
	line.name("broad entries", broad)
	line.name("expired entries", expired)
	line.name("entries that matched no run", unused)
	sum.Known = knownFindings(s)
	sum.Warnings = append(sum.Warnings, strings.Join(append(line, night.replayNotes()...), "; "))
}
