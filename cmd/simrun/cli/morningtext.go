//go:build !js

package cli

import (
	"fmt"
	"io"
	"strings"

	"raftsim/internal/morning"
)

// screenLines is the height of a small terminal. A longer report ends with its verdict, too.
const screenLines = 24

// writeMorningText writes the report about a night for a terminal.
func (a *app) writeMorningText(o *morning.Outline) error {
	w := new(strings.Builder)
	wrap(w, "", "  ", a.paint(verdictColour(o.Code), o.Headline()))
	for _, why := range o.Reasons {
		wrap(w, "  - ", "    ", why.Text)
	}
	wrap(w, "", "", o.Summary)
	for _, g := range o.Groups {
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
	writeExplanations(w, o.Groups)
	for _, section := range o.Lists {
		fmt.Fprintf(w, "\n== %s\n", section.Title)
		for _, l := range section.Lines {
			wrap(w, "", "  ", l.Text)
			for _, part := range l.Parts {
				wrap(w, "  - ", "    ", part)
			}
		}
	}
	if strings.Count(w.String(), "\n") > screenLines {
		fmt.Fprintln(w)
		wrap(w, "", "  ", a.paint(verdictColour(o.Code), o.Headline()))
	}
	_, err := io.WriteString(a.out, w.String())
	return a.wrote(err)
}

func (a *app) writeCard(w io.Writer, c *morning.Card) {
	title := c.Title
	if c.Counts {
		title = a.paint(red, title)
	}
	wrap(w, "", "    ", title)
	if !c.Open {
		wrap(w, "  ", "  ", c.Brief)
		writeCommands(w, "  ", c.Replay())
		return
	}
	wrap(w, "  ", "  ", c.Sentence)
	wrap(w, "  ", "  ", c.Brief)
	for _, f := range c.Facts {
		wrap(w, fmt.Sprintf("  %-10s ", f.Name+":"), strings.Repeat(" ", 13), f.Text)
	}
	if c.Page != "" {
		fmt.Fprintf(w, "  %-10s %s\n", "page:", c.Page)
	}
	writeCommands(w, "  ", c.Commands)
	if len(c.KnownLines) > 0 {
		fmt.Fprintf(w, "  To list it as known, add to the file of --known:\n    %s\n", strings.Join(c.KnownLines, "\n    "))
	}
}

// writeExplanations comes after all findings, because one explanation fills a screen.
func writeExplanations(w io.Writer, groups []morning.Group) {
	for _, g := range groups {
		for _, c := range g.Cards {
			if len(c.Explanation) > 0 {
				fmt.Fprintln(w)
				wrap(w, "== ", "   ", "Explanation of "+c.Title)
			}
			for _, line := range c.Explanation {
				fmt.Fprintln(w, strings.TrimRight("| "+line, " "))
			}
		}
	}
}
