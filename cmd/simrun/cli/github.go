package cli

import (
	"fmt"
	"io"
	"os"
	"strings"

	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// GitHub Actions reads lines that begin with "::" as commands. An annotation is such a line:
//
//	::error title=ES/two-leaders::First in mixed seed 42%0An1, at 0.8s: ...
//
// GitHub also reads "##[" as the start of a command, anywhere in a line.

// summaryChecks limits the job summary, because GitHub refuses one that is larger than 1 MiB.
const summaryChecks = 100

var (
	gitHubData     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	gitHubProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
	gitHubPlain    = strings.NewReplacer("::", ": :", "##[", "## [")
)

func annotation(title, text string) string {
	return fmt.Sprintf("::error title=%s::%s\n", gitHubProperty.Replace(sim.Printable(title)), gitHubData.Replace(text))
}

// annotate writes the annotation of a check that did not pass.
func annotate(w io.Writer, c check) error {
	lines := []string{c.text}
	if !strings.HasPrefix(c.text, "First in ") {
		lines = []string{c.group + " " + c.name, c.text}
	}
	if c.more > 0 {
		lines = append(lines, fmt.Sprintf("%s more with this rule", counted(uint64(c.more), "seed file")))
	}
	if len(c.commands) > 0 {
		lines = append(lines, c.commands[0].What+": "+sim.Printable(c.commands[0].Line))
	}
	_, err := io.WriteString(w, annotation(c.title, strings.Join(lines, "\n")))
	return err
}

// writeGitHub writes an annotation for each check that did not pass, and the summary of the job.
func (a *app) writeGitHub(r *Report) error {
	checks := r.checks()
	for _, c := range checks {
		if c.code != ExitPass && !c.told {
			if err := annotate(a.out, c); err != nil {
				return a.wrote(err)
			}
		}
	}
	for _, line := range append(r.remarks(), r.words) {
		if _, err := fmt.Fprintln(a.out, gitHubPlain.Replace(sim.Printable(line))); err != nil {
			return a.wrote(err)
		}
	}
	path := os.Getenv("GITHUB_STEP_SUMMARY")
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		summary := r.summary
		if summary == "" {
			summary = jobSummary(a.name+" "+r.Command+": "+r.words, checks) + summaryNotes(r.remarks())
		}
		_, err = io.WriteString(file, summary)
		if e := file.Close(); err == nil {
			err = e
		}
	}
	if err != nil {
		return a.after(fmt.Errorf("GITHUB_STEP_SUMMARY: %w", err))
	}
	return nil
}

// jobSummary returns Markdown.
func jobSummary(title string, checks []check) string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n", campaign.Markdown(title))
	shown, more := 0, uint64(0)
	for _, c := range checks {
		if c.code == ExitPass || c.again {
			continue
		}
		if shown++; shown > summaryChecks {
			more++
			continue
		}
		fmt.Fprintf(&b, "**%s**\n\n", campaign.Markdown(c.title))
		if c.name != c.title {
			fmt.Fprintf(&b, "In %s\n\n", campaign.Markdown(c.group+" "+c.name))
		}
		for line := range strings.SplitSeq(c.text, "\n") {
			fmt.Fprintf(&b, "> %s  \n", campaign.Markdown(line))
		}
		b.WriteString("\n")
		writeIndented(&b, c.commands)
	}
	if more > 0 {
		fmt.Fprintf(&b, "%s more did not pass.\n\n", counted(more, "result"))
	}
	return b.String()
}

// summaryNotes returns the notes of a report as a list in Markdown.
func summaryNotes(notes []string) string {
	var b strings.Builder
	for _, note := range notes {
		fmt.Fprintf(&b, "- %s\n", campaign.Markdown(sim.Printable(note)))
	}
	if b.Len() > 0 {
		b.WriteString("\n")
	}
	return b.String()
}

// writeIndented writes commands as a code block, which no character of theirs can end.
func writeIndented(b *strings.Builder, commands []campaign.Command) {
	for _, c := range commands {
		fmt.Fprintf(b, "    %s\n", strings.ReplaceAll(c.Line, "\n", "\n    "))
	}
	b.WriteString("\n")
}
