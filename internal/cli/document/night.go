//go:build !js

package document

import (
	"slices"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/nightreport"
)

// SetNight gives the formats of CI systems the findings and the lists of a night.
func (r *Report) SetNight(m *nightreport.Report, o *nightreport.Outline) {
	r.listed, r.Notes, r.summary = nightChecks(m, o), nightNotes(o), o.Markdown(false)
}

// nightChecks returns a check for the shards and runs of the night, and one for each finding.
func nightChecks(m *nightreport.Report, o *nightreport.Outline) (all []check) {
	for i := range m.Findings {
		f := &m.Findings[i]
		c := f.Card(true)
		lines := []string{c.Sentence, c.Brief}
		for _, fact := range c.Facts {
			lines = append(lines, fact.Name+": "+fact.Text)
		}
		if c.Page != "" {
			lines = append(lines, "page: "+c.Page)
		}
		one := check{group: "finding", name: c.Title, commands: c.Commands, notes: append([]string{c.State}, lines...)}
		if f.Counts {
			one.code, one.title, one.text = exit.Violation, c.State+": "+c.Title, layout.Lines(lines)
			one.long = append(c.Explanation, c.KnownLines...)
		}
		all = append(all, one)
	}
	whole := check{group: "night", name: "all shards and runs", notes: []string{o.Summary}}
	var lines []string
	for _, why := range m.Reasons {
		if why.Identity == "" {
			lines = append(lines, why.Text)
			whole.code, whole.title = exit.Inconclusive, "shards or runs have no result"
		}
	}
	if m.Evidence.Lacks() && whole.code != 0 {
		whole.title = "a check had nothing to check"
	}
	if m.Lost {
		whole.title = "the store was lost"
	} else if m.Gap > 0 {
		whole.title = "the store has lost a night"
	}
	whole.text = layout.Lines(lines)
	return append([]check{whole}, all...) // GitHub shows only the first annotations
}

// nightNotes returns the lists of a report as lines.
func nightNotes(o *nightreport.Outline) []string {
	notes := []string{o.Summary}
	for _, list := range slices.Concat(o.Causes, o.Lists) {
		for _, l := range list.Lines {
			notes = append(notes, list.Title+": "+l.Text)
		}
	}
	return notes
}
