package campaigncmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// entry is a finding in the summary, with the failures of Go tests that probably have its cause.
type entry struct {
	campaign.Kept
	others   []string        // further tests
	later    []campaign.Kept // see campaign.Finding.Follows
	sameExit []campaign.Kept // see withOneEntryPerExit
	surplus  int             // further failures without a seed file
}

// entriesOf has the order of the first runs.
func entriesOf(s *campaign.Summary) (all []entry) {
	positions := map[string]int{} // by identity
	for _, f := range s.Findings {
		k := keptOf(s, f)
		if k.Diagnosis.Class == summary.Limit {
			if !slices.ContainsFunc(all, entry.isOfLimits) {
				all = append(all, entry{Kept: k})
			}
		} else if at, follows := positions[f.Follows]; follows && !k.Inherited && all[at].Diagnosis.Class <= k.Diagnosis.Class {
			all[at].later = append(all[at].later, k)
		} else if at := slices.IndexFunc(all, func(e entry) bool { return e.isRepeatedBy(k) }); at >= 0 {
			all[at].others = append(all[at].others, cmp.Or(k.Diagnosis.Test, k.Scenario))
		} else {
			if k.Diagnosis.Class != 0 {
				positions[f.Identity] = len(all)
			}
			all = append(all, entry{Kept: k})
		}
	}
	for _, f := range s.Surplus {
		if at := slices.IndexFunc(all, func(e entry) bool { return e.hasCause(f.Cause) && !e.isOfLimits() }); at >= 0 {
			all[at].surplus++
		}
	}
	return all
}

// withOneEntryPerExit adds each exit without a known cause to another entry with that exit. Two causes stay apart.
func withOneEntryPerExit(entries []entry) (all []entry) {
	entries = slices.Clone(entries)
	slices.SortStableFunc(entries, func(a, b entry) int {
		return cmp.Compare(evidence.One(!names.IsOfTrials(a.Identity)), evidence.One(!names.IsOfTrials(b.Identity)))
	})
	for _, e := range entries {
		at := slices.IndexFunc(all, func(other entry) bool { return other.exit() == e.exit() })
		if at < 0 || e.exit() == "" || names.IsOfTrials(e.Identity) {
			all = append(all, e)
		} else {
			all[at].sameExit = append(all[at].sameExit, e.Kept)
		}
	}
	return all
}

// exit returns the name that the log gives to the end of a program, or "".
func (e entry) exit() string {
	if v, _ := e.Result.Primary(); v.Signature() == "CRASH/program-ended" && strings.Count(names.Symptom(v), ": ") > 1 { // it has a message
		return names.Symptom(v)
	}
	return ""
}

// shownEntries returns the entries of the summary.
func (a *app) shownEntries(s *campaign.Summary) []entry {
	if a.isBrief() {
		return withOneEntryPerExit(entriesOf(s))
	}
	return entriesOf(s)
}

func (e entry) isRepeatedBy(k campaign.Kept) bool {
	if e.isOfLimits() {
		return false
	}
	return k.Repeats(e.Kept) || k.Inherited && e.hasCause(k.Cause)
}

func (e entry) hasCause(cause string) bool {
	return cause != "" && (e.Cause == cause || slices.ContainsFunc(e.later, func(k campaign.Kept) bool { return k.Cause == cause }))
}

func (e entry) ranked() summary.Finding {
	return summary.Finding{Harm: summary.HarmOf(e.Identity), Class: e.Diagnosis.Class, Runs: e.Count}
}

// titleOf names the test of a failure, and its packages with their failing seeds.
func (a *app) titleOf(s *campaign.Summary, e entry) string {
	var places []string
	for _, f := range s.ByScenario {
		if f.Identity == e.Identity {
			totals := &s.Totals[slices.Index(s.Scenarios, f.Scenario)]
			seeds := totals.Runs - totals.SecondRuns
			places = append(places, fmt.Sprintf("%s, in %d of %s", a.packageOf(f.Scenario), min(f.Count, seeds), layout.Counted(seeds, "seed")))
		}
	}
	return cmp.Or(e.Diagnosis.Test, "The tests") + " of " + strings.Join(places, "; ")
}

func (a *app) packageOf(scenario string) string {
	if s, err := a.Catalogue().Lookup(scenario); err == nil {
		if tests, ok := s.Protocol.(interface{ ImportPath() string }); ok {
			return tests.ImportPath()
		}
	}
	return scenario
}

// writeFailure writes the lines below that title. In the brief form, a command with the seed file follows.
func (e entry) writeFailure(w io.Writer, isBrief bool) {
	v, _ := e.Result.Primary()
	layout.Wrap(w, "  | ", "  | ", cmp.Or(v.Message, v.Detail))
	if _, remark, _ := strings.Cut(v.Detail, v.Parts.Failure); isBrief && v.Message != "" && v.Parts.Failure != "" {
		layout.Item(w, "", remark)
	}
	if e.Diagnosis.Reason != "" {
		layout.Wrap(w, "  ", "    ", e.Diagnosis.Reason)
	}
	writeLimitations(w, v)
	if len(e.others) > 0 {
		layout.Wrap(w, "  ", "    ", "the same cause fails "+strings.Join(e.others, ", "))
	}
	if e.surplus > 0 {
		layout.Wrap(w, "  ", "    ", "with this cause, but without a seed file or a class: "+layout.Counted(uint64(e.surplus), "more failure"))
	}
	if e.File != "" && !isBrief {
		fmt.Fprintf(w, "  %s\n", cmp.Or(e.Small, e.File))
	}
	for _, k := range e.later {
		v, _ := k.Result.Primary()
		layout.Wrap(w, "  then: ", "    ", cmp.Or(v.Message, v.Detail))
		if k.File != "" {
			fmt.Fprintf(w, "    %s\n", cmp.Or(k.Small, k.File))
		}
	}
}

// unlisted returns the findings without a seed file that no entry counts.
func unlisted(s *campaign.Summary) []campaign.Finding {
	entries, refused := entriesOf(s), refusedTests(s)
	return slices.DeleteFunc(slices.Clone(s.Surplus), func(f campaign.Finding) bool {
		isRefused := slices.ContainsFunc(refused, func(t refusedTest) bool { return t.Finding == names.Listed(f.Identity) })
		return slices.ContainsFunc(entries, func(e entry) bool {
			if e.isOfLimits() {
				return isRefused
			}
			return e.hasCause(f.Cause)
		})
	})
}

// timingNotes names the failures that --allow-timing has let pass.
func timingNotes(s *campaign.Summary) (notes []string) {
	for i := range s.Totals {
		for _, failure := range s.Totals[i].Evidence.Timing {
			_, text, _ := strings.Cut(sim.Printable(failure.Name), " ")
			notes = append(notes, fmt.Sprintf("timing, not counted in %s: %s", layout.Counted(failure.Count, "seed"), text))
		}
	}
	return notes
}
