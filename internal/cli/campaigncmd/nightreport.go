package campaigncmd

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/progress"
	"raftsim/internal/store"
	"raftsim/internal/store/night"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// state returns the state of a finding that the campaign has seen, or "" without a store.
func (n *storedCampaign) state(identity string) string {
	if n == nil {
		return ""
	}
	return string(n.State(sim.Printable(identity)))
}

// label returns the words that follow the name of a finding.
func (n *storedCampaign) label(identity string) string {
	if n == nil {
		return ""
	}
	return " (" + store.State(n.state(identity)).Words() + ")"
}

// tell prints the result of a stored case at once, if it counts or if the case cannot be replayed.
func (n *storedCampaign) tell(r night.Replayed, show *progress.Line) {
	a := n.app
	told := func(o night.Replayed) bool { return o.Counts() && o.Finding() == r.Finding() }
	switch {
	case r.Outcome == store.Unreadable:
		a.Complain(fmt.Errorf("cannot replay %s, a case of %s: %s", n.fileOf(&r), r.Identity, r.Detail))
	case !r.Counts() || slices.ContainsFunc(n.replayed[:len(n.replayed)-1], told):
	case a.Format() == console.GitHub:
		finding := n.findingReport(&r)
		finding.Annotate(a.Out()) // an error shows when the report is written
	default:
		where := "in a stored case"
		switch r.Outcome {
		case store.Moved:
			where = "in a run that is similar to a stored case"
		case store.Another:
			where = "in a stored case of " + r.Identity
		}
		var text strings.Builder
		layout.Wrap(&text, "", "  ", a.Paint(console.Red, sim.Printable(r.Finding()))+n.label(r.Finding())+", "+sim.Printable(where))
		layout.Wrap(&text, "  ", "  ", sim.Printable(r.Detail))
		layout.Commands(&text, "  ", a.Hints(r.Scenario).File(n.fileOf(&r))[:1])
		show.Find(text.String() + "\n")
	}
}

func (n *storedCampaign) fileOf(r *night.Replayed) string { return n.Path(r.Stored.File) }

func (n *storedCampaign) findingReport(r *night.Replayed) document.FindingReport {
	identity, file := r.Finding(), n.fileOf(r)
	signature, _ := checker.SplitIdentity(identity)
	return document.FindingReport{
		Identity: identity, Signature: signature, State: n.state(identity), Scenario: r.Stored.Scenario, Seed: scenarios.FormatSeed(r.Stored.Seed),
		Violation: document.Violation{Signature: signature, Identity: identity, Detail: r.Detail}, File: file,
		Commands: n.app.Hints(r.Scenario).File(file), Scenarios: []document.PlaceReport{},
	}
}

// counting returns a stored case for each finding that counts, and that no run has shown.
func (n *storedCampaign) counting(s *campaign.Summary) (all []night.Replayed) {
	if n == nil {
		return nil
	}
	for _, r := range n.replayed {
		if r.Counts() && !slices.ContainsFunc(s.Findings, func(f campaign.Finding) bool { return sim.Printable(f.Identity) == r.Finding() }) &&
			!slices.ContainsFunc(all, func(o night.Replayed) bool { return o.Finding() == r.Finding() }) {
			all = append(all, r)
		}
	}
	return all
}

// onlyStored returns the findings of counting.
func (n *storedCampaign) onlyStored(s *campaign.Summary) (all []campaign.Finding) {
	for _, r := range n.counting(s) {
		all = append(all, campaign.Finding{Run: campaign.Run{Identity: r.Finding()}})
	}
	return all
}

// countingNotes names the findings that only stored cases have shown.
func (n *storedCampaign) countingNotes(s *campaign.Summary) (notes []string) {
	for _, r := range n.counting(s) {
		notes = append(notes, n.countingNote(&r))
	}
	return notes
}

func (n *storedCampaign) countingNote(r *night.Replayed) string {
	return sim.Printable(r.Finding()) + n.label(r.Finding()) + " in a stored case, but in no new run"
}

// hiddenNotes names the hidden findings that need a look.
func (n *storedCampaign) hiddenNotes(s *campaign.Summary) (notes []string) {
	if n == nil {
		return nil
	}
	hidden := func(identity, place string) {
		note := fmt.Sprintf("%s, but %s hides it: %s", n.state(identity), place, sim.Printable(identity))
		isNamed := slices.ContainsFunc(s.Known, func(u campaign.KnownUse) bool { return u.Place == place && u.Stacks != "" })
		if n.state(identity) != string(store.Known) && !isNamed && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	for _, h := range s.Hidden {
		hidden(h.Identity, s.Known[h.Entry].Place)
	}
	for _, r := range n.replayed {
		if r.Known != "" {
			hidden(r.Finding(), r.Known)
		}
	}
	return notes
}

// replayNotes sums up the stored cases.
func (n *storedCampaign) replayNotes() (notes []string) {
	if n == nil {
		return nil
	}
	var outcomes []store.Outcome
	counts := make(map[store.Outcome]int)
	for i, r := range n.replayed {
		if i > 0 && r.Case == n.replayed[i-1].Case {
			continue // its second finding
		}
		if counts[r.Outcome]++; counts[r.Outcome] == 1 {
			outcomes = append(outcomes, r.Outcome)
		}
	}
	var words []string
	for _, outcome := range outcomes {
		words = append(words, fmt.Sprintf("%s %d", outcome, counts[outcome]))
	}
	if len(words) > 0 {
		notes = append(notes, "stored cases: "+strings.Join(words, ", "))
	}
	if len(words) > 0 && !n.HasTimeForSeeds() {
		notes = append(notes, "the stored cases have left no time for new seeds: give a longer --time, or more shards")
	}
	for _, identity := range n.Undecided() {
		notes = append(notes, store.UnfinishedSearch(identity))
	}
	return notes
}

// words is the verdict in a line.
func (n *storedCampaign) words(s *campaign.Summary) string {
	text := n.app.runsWords(s, n.flags.out)
	if stored := len(n.counting(s)); stored > 0 {
		text = fmt.Sprintf("%s only in stored cases; %s", layout.Counted(uint64(stored), "finding"), text)
	}
	if n.app.Code() == exit.Inconclusive && n.lacksBuild() {
		text = "inconclusive, because " + unbuiltWords + "; " + text
	} else if n.app.Code() == exit.Inconclusive && len(n.Undecided()) > 0 {
		text = "inconclusive, because the search that confirms a fix is unfinished; " + text
	}
	if n.unstored {
		return "the store could not be written, after " + text
	}
	return text
}

// addTo adds what the store knows to the report of a campaign.
func (n *storedCampaign) addTo(r *document.Report, s *campaign.Summary) {
	if n == nil {
		return
	}
	c := r.Campaign
	c.Store = &document.StoreReport{Night: n.Night, Build: n.Build().Hash, Digest: scenarios.FormatDigest(n.Digest()), Replays: []document.StoredReplayReport{}}
	if n.Resumed != nil {
		c.Store.Resumed = n.Resumed.Tally.Total().Judged()
	}
	for _, file := range n.Skipped {
		c.Store.Skipped = append(c.Store.Skipped, file.Path)
	}
	for _, replayed := range n.replayed {
		c.Store.Replays = append(c.Store.Replays, document.StoredReplayReport{
			Identity: replayed.Identity, File: n.fileOf(&replayed), Outcome: string(replayed.Outcome), Shows: replayed.Shows, Known: replayed.Known, Detail: replayed.Detail,
			Similar: document.SimilarReport{Before: shareOf(replayed.Similar.Before), Now: shareOf(replayed.Similar.Now)},
		})
	}
	for i := range c.Findings {
		c.Findings[i].State = n.state(c.Findings[i].Identity)
	}
	for _, replayed := range n.counting(s) {
		c.Findings = append(c.Findings, n.findingReport(&replayed))
	}
	switch {
	case len(c.Findings) > 0:
		r.Verdict, r.Signature = scenarios.Violation.String(), c.Findings[0].Signature
	case n.unstored:
		r.Verdict = scenarios.Inconclusive.String()
	}
	c.Interrupted = c.Interrupted || n.unstored // so that the formats of CI systems show a failure
}

func shareOf(s store.Share) scenarios.Share { return scenarios.Share{Failed: s.Failed, Runs: s.Runs} }
