package nightreport

import (
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/summary"
	"raftsim/internal/store"
)

// Summary returns the report for a terminal, without the next command and the verdict. details makes the lines below a cause.
func (r *Report) Summary(o *Outline, details func(parts []string) string) *summary.Summary {
	s := &summary.Summary{
		Notes: []string{o.Summary}, Evidence: r.Evidence, SelfCheck: r.Control, Passed: r.Green, Failed: len(r.causes) > 0,
	}
	if len(r.Tested) > 0 {
		s.Subject, s.Notes[0] = line("%s", strings.Join(r.Tested, "; ")), r.summary(nil)
	}
	for _, c := range r.causes[:min(len(r.causes), mostCauses)] {
		s.Findings = append(s.Findings, summary.Finding{Harm: c.harm, Class: c.class, Runs: c.runs, Text: c.words(), Details: details(c.parts())})
	}
	if more := len(r.causes) - mostCauses; more > 0 {
		s.Notes = append(s.Notes, "Further causes: "+count(more, "cause")+" of no worse harm")
	}
	for _, l := range slices.Concat(r.setupLines(), o.Reasons) {
		s.Notes = append(s.Notes, l.Text)
	}
	if o.Availability != "" {
		s.Notes = append(s.Notes, o.Availability)
	}
	if o.ViewOutage != "" {
		s.Lines = append(s.Lines, "view it: "+o.ViewOutage)
	}
	for _, f := range r.Findings {
		wasSeen := f.State == store.New || f.State == store.Known
		if wasSeen && !f.Counts {
			s.Known = append(s.Known, summary.Known{Name: name(f.Identity), Runs: f.Runs, Tried: f.Tried})
		}
	}
	for _, used := range r.Exemptions {
		if e, found := exemptionNamed(used.Name); found {
			s.Exemptions.Add(e)
		} else {
			s.Unchecked = append(s.Unchecked, line("%s", used.Doc))
		}
	}
	if len(r.Nights) > 0 && r.Last().Inconclusive > 0 {
		s.Unchecked = append(s.Unchecked, count(r.Last().Inconclusive, "inconclusive run"))
	}
	return s
}

// exemptionNamed does not find an exemption of a newer version.
func exemptionNamed(name string) (checker.Exemption, bool) {
	for e := range checker.AllExemptions.All() {
		if e.String() == name {
			return e, true
		}
	}
	return 0, false
}
