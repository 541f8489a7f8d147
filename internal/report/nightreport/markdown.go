package nightreport

import (
	"fmt"
	"strings"

	"raftsim/internal/tools/campaign"
)

// markdownLimit leaves room in the summary of a job. GitHub refuses one of more than 1 MiB.
const markdownLimit = 900 << 10

// markdownNights is the number of nights in the table.
const markdownNights = 14

// Markdown returns the report for GitHub and GitLab. With links, it links to the files of the store.
func (o *Outline) Markdown(links bool) string {
	var b strings.Builder
	for _, part := range o.markdownParts(links) {
		if b.Len()+len(part) > markdownLimit {
			b.WriteString("\nThe rest of the report is too long for this page: see `--format json`.\n")
			break
		}
		b.WriteString(part)
	}
	return b.String()
}

// markdownParts returns the text in parts, after each of which it may end.
func (o *Outline) markdownParts(links bool) (parts []string) {
	add := func(format string, args ...any) { parts = append(parts, fmt.Sprintf(format, args...)) }
	addLists := func(lists []List) {
		for _, list := range lists {
			add("\n### %s\n\n", list.Title)
			for _, l := range list.Lines {
				add("%s", l.markdown())
			}
		}
	}
	add("## %s\n\n%s\n\n", campaign.Markdown(o.Headline()), campaign.Markdown(o.Summary))
	for _, why := range o.Reasons {
		add("- %s\n", campaign.Markdown(why.Text))
	}
	addLists(o.Causes)
	if o.Availability != "" {
		add("\n### Availability\n\n%s\n", campaign.Markdown(o.Availability))
	}
	if o.ViewOutage != "" {
		add("\n%s", fenced("sh", []string{o.ViewOutage}))
	}
	for _, g := range o.Groups {
		add("\n### %s\n\n", g.Title)
		for _, c := range g.Cards {
			if c.Open {
				add("%s", c.markdown(links))
				continue
			}
			add("- **%s**  \n  %s\n", campaign.Markdown(c.Title), campaign.Markdown(c.Brief))
			for _, command := range c.Replay() {
				add("  %s\n", strings.Replace(fenced("sh", []string{command.Line}), "\n", "\n  ", 2))
			}
		}
		if g.More != "" {
			add("- %s\n", campaign.Markdown(g.More))
		}
	}
	addLists(o.Lists)
	if len(o.Nights) > 1 {
		add("\n### Last nights\n\n| %s |\n|---|---%s|\n", strings.Join(nightColumns, " | "), strings.Repeat("|--:", len(nightColumns)-2))
		for _, row := range o.NightRows(markdownNights) {
			row[0] = campaign.Markdown(row[0])
			add("| %s |\n", strings.Join(row, " | "))
		}
	}
	return append(parts, "\n")
}

func (l Line) markdown() string {
	const longList = 10 // a longer one is folded
	text := "- " + campaign.Markdown(l.Text) + "\n"
	var parts string
	for _, part := range l.Parts {
		parts += "  - " + campaign.Markdown(part) + "\n"
	}
	if len(l.Parts) > longList {
		return text + "  <details><summary>Show them</summary>\n\n" + parts + "\n  </details>\n"
	}
	return text + parts
}

func (c *Card) markdown(links bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "#### %s\n\n> %s\n\n%s\n\n", campaign.Markdown(c.Title), campaign.Markdown(c.Sentence), campaign.Markdown(c.Brief))
	for _, f := range c.Facts {
		fmt.Fprintf(&b, "- %s: %s\n", f.Name, campaign.Markdown(f.Text))
	}
	if links && c.FileLink != "" {
		fmt.Fprintf(&b, "- [seed file](%s)\n", c.FileLink)
	}
	if links && c.PageLink != "" {
		fmt.Fprintf(&b, "- [page of a failing run](%s)\n", c.PageLink)
	} else if c.Page != "" {
		fmt.Fprintf(&b, "- page: %s\n", campaign.Markdown(c.Page))
	}
	var commands []string
	for _, command := range c.Commands {
		commands = append(commands, command.Line)
	}
	if len(commands) > 0 {
		b.WriteString("\n" + fenced("sh", commands))
	}
	folded := func(title, language string, lines []string) {
		if len(lines) > 0 {
			fmt.Fprintf(&b, "\n<details><summary>%s</summary>\n\n%s\n</details>\n", title, fenced(language, lines))
		}
	}
	folded("Explanation", "text", c.Explanation)
	folded("Lines for known.toml", "toml", c.KnownLines)
	return b.String() + "\n"
}

// fenced returns a code block that none of its lines can end.
func fenced(language string, lines []string) string {
	text, fence := strings.Join(lines, "\n"), "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + language + "\n" + text + "\n" + fence + "\n"
}
