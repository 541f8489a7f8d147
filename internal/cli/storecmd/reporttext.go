//go:build !js

package storecmd

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/nightreport"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// screenLines is the height of a small terminal. A longer report begins with its verdict, too.
const screenLines = 24

// writeNightText writes the report about a night for a terminal.
func (a *app) writeNightText(m *nightreport.Report, o *nightreport.Outline) error {
	s := m.Summary(o, a.Verbose(), layout.CommandLines)
	s.Verdict = a.VerdictLines(o.Headline())
	w := new(strings.Builder)
	if a.Verbose() {
		a.writeGroups(w, o.Groups)
		a.writeLists(w, o.Lists)
	} else {
		a.writeWarnings(w, o.Lists)
		s.Next = a.Again(notRepeated, "-v")
	}
	if len(m.Causes) > 0 {
		s.Next = a.Again(notRepeated, campaign.Quoted(sim.Printable(m.Causes[0].Findings[0])))
	}
	s.Next = a.Folded(s.Next)
	if w.Len() > 0 {
		fmt.Fprintln(w)
	}
	text := w.String() + s.String()
	if strings.Count(text, "\n") > screenLines {
		text = s.Verdict + text
	}
	_, err := io.WriteString(a.Out(), strings.TrimLeft(text, "\n"))
	return exit.Unwritten(err)
}

func partLines(parts []string) string {
	var text strings.Builder
	for _, part := range parts {
		layout.Wrap(&text, "  - ", "    ", part)
	}
	return text.String()
}

func (a *app) writeLists(w io.Writer, lists []nightreport.List) {
	for i, section := range lists {
		if i == 0 || a.Verbose() {
			fmt.Fprintln(w)
		}
		fmt.Fprintf(w, "== %s\n", section.Title)
		for _, l := range section.Lines {
			layout.Wrap(w, "", "  ", l.Text)
			fmt.Fprint(w, partLines(l.Parts))
		}
	}
}

// writeWarnings writes the lines of the lists on which the reader should act.
func (a *app) writeWarnings(w io.Writer, lists []nightreport.List) {
	for _, section := range lists {
		warnings := slices.DeleteFunc(slices.Clone(section.Lines), func(l nightreport.Line) bool { return !l.Warn })
		if len(warnings) > 0 && section.ID != "evidence" { // the summary has that
			a.writeLists(w, []nightreport.List{{Title: section.Title, Lines: warnings}})
		}
	}
}

func (a *app) writeGroups(w io.Writer, groups []nightreport.Group) {
	for _, g := range groups {
		fmt.Fprintf(w, "\n== %s\n", g.Title)
		for i := range g.Cards {
			if i > 0 && g.Cards[i-1].Open {
				fmt.Fprintln(w)
			}
			a.writeCard(w, &g.Cards[i])
		}
		if g.More != "" {
			fmt.Fprintln(w, g.More)
		}
	}
	writeExplanations(w, groups)
}

// writeNamed writes the details of the findings whose identity contains a text.
func (a *app) writeNamed(m *nightreport.Report, text string) error {
	g := m.Named(text)
	if len(g.Cards) == 0 {
		return fmt.Errorf("no finding has %q in its name: report -v lists them", text)
	}
	g.Title = fmt.Sprintf("Findings with %q (%d)", text, len(g.Cards))
	w := bufio.NewWriter(a.Out())
	a.writeGroups(w, []nightreport.Group{g})
	return exit.Unwritten(w.Flush())
}

func (a *app) writeCard(w io.Writer, c *nightreport.Card) {
	title := c.Title
	if c.Counts {
		title = a.Paint(console.Red, title)
	}
	layout.Wrap(w, "", "    ", title)
	if !c.Open {
		layout.Wrap(w, "  ", "  ", c.Brief)
		layout.Commands(w, "  ", c.Replay())
		return
	}
	layout.Wrap(w, "  ", "  ", c.Sentence)
	layout.Wrap(w, "  ", "  ", c.Brief)
	for _, f := range c.Facts {
		layout.Wrap(w, fmt.Sprintf("  %-10s ", f.Name+":"), strings.Repeat(" ", 13), f.Text)
	}
	if c.Page != "" {
		fmt.Fprintf(w, "  %-10s %s\n", "page:", c.Page)
	}
	layout.Commands(w, "  ", c.Commands)
	writeEntryOf(w, c)
}

func writeEntryOf(w io.Writer, c *nightreport.Card) {
	if len(c.KnownLines) > 0 {
		fmt.Fprintf(w, "  To list it as known, add to the file of --known:\n    %s\n", strings.Join(c.KnownLines, "\n    "))
	}
}

// writeExplanations comes after all findings, because one explanation fills a screen.
func writeExplanations(w io.Writer, groups []nightreport.Group) {
	for _, g := range groups {
		for _, c := range g.Cards {
			if len(c.Explanation) > 0 {
				fmt.Fprintln(w)
				layout.Wrap(w, "== ", "   ", "Explanation of "+c.Title)
			}
			for _, line := range c.Explanation {
				fmt.Fprintln(w, strings.TrimRight("| "+line, " "))
			}
		}
	}
}

// notRepeated has the flags that the next command of a report leaves out. A report makes no run that could wait for a debugger.
var notRepeated = []string{"out", "debug"}
