package nightreport

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

// Summary returns the report for a terminal, without the next command and the verdict. A verbose one follows the cards of
// the findings. fold returns the lines of a command.
func (r *Report) Summary(o *Outline, verbose bool, fold func(campaign.Command) string) *summary.Summary {
	s := &summary.Summary{
		Notes: []string{o.Summary}, Subject: line("%s", strings.Join(r.Tested, "; ")),
		Evidence: r.Evidence, SelfCheck: r.Control, TestFlags: r.testFlags,
		Passed: r.Green, Failed: len(r.causes) > 0, Verbose: verbose,
	}
	if len(r.Nights) > 0 {
		s.Notes[0] = r.summary(nil)
	}
	for _, c := range r.causes[:min(len(r.causes), mostCauses)] {
		f := summary.Finding{Harm: c.harm, Class: c.class, Runs: c.runs, Text: c.words(), Details: summary.Items(c.parts())}
		if !verbose && c.class != summary.Limit {
			f.Text, f.Details = c.title(), summary.Items(c.brief())
			for _, command := range c.findings[0].firstCommand() {
				f.Details += fold(command)
			}
		}
		s.Findings = append(s.Findings, f)
	}
	if more := len(r.causes) - mostCauses; more > 0 {
		s.Notes = append(s.Notes, "Further causes: "+count(more, "cause")+" of no worse harm")
	}
	for _, l := range slices.Concat(r.setupLines(), o.Reasons) {
		s.Notes = append(s.Notes, l.Text)
	}
	if a := r.Availability; a != nil && (verbose || !s.Failed) { // findings often cause the outages
		text := o.Availability
		if r.Evidence != nil && !verbose { // the line "tested" counts the operations
			text = a.outageWords() + r.lowestShare()
		}
		s.Lines = summary.Wrapped("", text)
		if a.View != "" {
			s.Lines += fold(campaign.Command{What: "view it", Line: a.View})
		}
	}
	for _, f := range r.Findings {
		wasSeen := f.State == store.New || f.State == store.Known
		if wasSeen && !f.Counts {
			s.Known = append(s.Known, summary.Known{Name: name(f.Identity), Runs: f.Runs, Tried: f.Tried})
		}
	}
	for _, e := range r.Entries {
		if e.Renamed != "" {
			s.Warnings = append(s.Warnings, line("%s has old names: %s (the campaign prints the changed entry)", e.Place, e.Renamed))
		}
	}
	if broad := r.broadEntries(); len(broad) > 0 && !verbose {
		s.Warnings = append(s.Warnings, line("broad entries, which can hide new bugs: %s", some(broad, mostReasons)))
	}
	for _, used := range r.Exemptions {
		if e, found := exemptionNamed(used.Name); found {
			s.Exemptions.Add(e)
		} else {
			s.Unchecked = append(s.Unchecked, uncheckedWords(used.Doc))
		}
	}
	if len(r.Nights) > 0 && r.Last().Inconclusive > 0 {
		s.Unchecked = append(s.Unchecked, count(r.Last().Inconclusive, "inconclusive run"))
	}
	return s
}

// title is words with the number of all runs. The findings of a group can be from different scenarios.
func (c cause) title() string {
	lead := c.findings[0]
	if c.runs == 0 || len(c.findings) > 1 {
		return c.words()
	}
	return line("%s (%s), in %s of %s", name(lead.Identity), lead.heading(), number(c.runs), count(lead.Tried, "run"))
}

// brief returns the items below the title. Of the cases, it has only what hints at a second bug.
func (c cause) brief() (items []string) {
	lead := c.findings[0]
	ofCase := []string{lead.Detail}
	if lead.Case != nil && lead.Case.brief != nil {
		ofCase = lead.Case.brief[:min(len(lead.Case.brief), mostLines)]
	}
	items = c.knownCauses()
	for _, item := range ofCase {
		if lead.Cause == "" || !strings.HasPrefix(item, summary.CauseTitle) { // the case can have the lines of an older build
			items = append(items, line("%s", item))
		}
	}
	items = slices.Concat(items, lead.afterKnown(), c.also())
	if needs := c.needs(); len(needs) > 1 {
		items = append(items, needs...)
	}
	if !names.IsOfTrials(lead.Identity) { // all its runs have the same bug
		items = append(items, c.further()...)
	}
	return append(items, lead.standing())
}

// firstCommand returns the command that explains the finding, or else the one that repeats it. It may return none.
func (f *Finding) firstCommand() []campaign.Command {
	card := f.card(false)
	if at := slices.IndexFunc(card.Commands, func(c campaign.Command) bool { return c.What == "explain" }); at >= 0 {
		return card.Commands[at : at+1]
	}
	return card.Replay()
}

// testFlagsOf returns what each package of Go tests has had in some campaign of a night, or nil without such packages.
func testFlagsOf(plans []store.PlanResult) (least *summary.TestFlags) {
	byPackage := map[string]summary.TestFlags{}
	for i := range plans {
		for scenario, scope := range plans[i].Scopes {
			if scope[evidence.DemandTimeout] == 0 {
				continue
			}
			f := summary.TestFlags{Leaks: scope[evidence.DemandLeaks] > 0, MaxDelay: time.Duration(scope[evidence.DemandDelay])}
			for demand := range scope {
				f.Selects = f.Selects || strings.HasPrefix(demand, evidence.DemandRun) || strings.HasPrefix(demand, evidence.DemandSkip)
			}
			if o, has := byPackage[scenario]; has {
				f = summary.TestFlags{Leaks: f.Leaks || o.Leaks, MaxDelay: max(f.MaxDelay, o.MaxDelay), Selects: f.Selects && o.Selects}
			}
			byPackage[scenario] = f
		}
	}
	for _, f := range byPackage {
		o := cmp.Or(least, &f)
		least = &summary.TestFlags{Leaks: f.Leaks && o.Leaks, MaxDelay: min(f.MaxDelay, o.MaxDelay), Selects: f.Selects || o.Selects}
	}
	return least
}

// broadEntries returns the places of the entries that can hide a new bug.
func (r *Report) broadEntries() (places []string) {
	for _, e := range r.Entries {
		if e.Broad && e.Runs > 0 {
			places = append(places, name(e.Place))
		}
	}
	return places
}

// uncheckedWords gives the stored sentence of an exemption the form that those of this version have in the summary.
func uncheckedWords(doc string) string {
	if subject, reason, ok := strings.Cut(doc, " not checked: "); ok {
		return line("%s (%s)", subject, reason)
	}
	return line("%s", doc)
}

// exemptionNamed does not find an exemption that only another version has.
func exemptionNamed(name string) (checker.Exemption, bool) {
	for e := range checker.AllExemptions.All() {
		if e.String() == name {
			return e, true
		}
	}
	return 0, false
}
