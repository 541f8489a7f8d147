package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/summary"
	"raftsim/scenarios/campaign"
	"raftsim/sim"
)

// entry is a finding in the summary, with the failures of further Go tests that have its cause.
type entry struct {
	campaign.Kept
	others []string // their tests
}

// entriesOf has the order of the first runs.
func entriesOf(s *campaign.Summary) (all []entry) {
	for _, f := range s.Findings {
		k := keptOf(s, f)
		if at := slices.IndexFunc(all, func(e entry) bool { return k.Repeats(e.Kept) }); at >= 0 {
			all[at].others = append(all[at].others, cmp.Or(k.Diagnosis.Test, k.Scenario))
		} else {
			all = append(all, entry{Kept: k})
		}
	}
	return all
}

func (e entry) ranked() summary.Finding {
	return summary.Finding{Harm: summary.HarmOf(e.Identity), Class: e.Diagnosis.Class, Runs: e.Count}
}

// writeClass writes what the summary says about the failure of a Go test.
func (e entry) writeClass(w io.Writer, s *campaign.Summary) {
	if e.Diagnosis.Reason != "" {
		wrap(w, "  ", "    ", e.Diagnosis.Reason)
	}
	if len(e.others) > 0 {
		wrap(w, "  ", "    ", "the same cause fails "+strings.Join(e.others, ", "))
	}
	surplus := slices.DeleteFunc(slices.Clone(s.Surplus), func(f campaign.Finding) bool { return f.Cause == "" || f.Cause != e.Cause })
	if len(surplus) > 0 {
		wrap(w, "  ", "    ", "with this cause, but without a seed file or a class: "+counted(uint64(len(surplus)), "more failure"))
	}
	if e.File != "" {
		fmt.Fprintf(w, "  %s\n", cmp.Or(e.Small, e.File))
	}
}

// unlisted returns the findings without a seed file that no entry counts.
func unlisted(s *campaign.Summary) []campaign.Finding {
	return slices.DeleteFunc(slices.Clone(s.Surplus), func(f campaign.Finding) bool {
		return f.Cause != "" && slices.ContainsFunc(s.Findings, func(kept campaign.Finding) bool { return kept.Cause == f.Cause })
	})
}

// timingNotes names the failures that --allow-timing has let pass.
func timingNotes(s *campaign.Summary) (notes []string) {
	for i := range s.Totals {
		for _, failure := range s.Totals[i].Evidence.Timing {
			_, text, _ := strings.Cut(sim.Printable(failure.Name), " ")
			notes = append(notes, fmt.Sprintf("timing, not counted in %s: %s", counted(failure.Count, "seed"), text))
		}
	}
	return notes
}
