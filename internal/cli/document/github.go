package document

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/run/variables"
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

// Annotation returns the line with which GitHub shows an error.
func Annotation(title, text string) string {
	return fmt.Sprintf("::error title=%s::%s\n", gitHubProperty.Replace(sim.Printable(title)), gitHubData.Replace(text))
}

// annotate writes the annotation of a check that did not pass.
func annotate(w io.Writer, c check) error {
	lines := []string{c.text}
	if !strings.HasPrefix(c.text, "First in ") {
		lines = []string{c.group + " " + c.name, c.text}
	}
	if c.more > 0 {
		lines = append(lines, fmt.Sprintf("%s more with this rule", layout.Counted(uint64(c.more), "seed file")))
	}
	if len(c.commands) > 0 {
		lines = append(lines, c.commands[0].What+": "+sim.Printable(c.commands[0].Line))
	}
	_, err := io.WriteString(w, Annotation(c.title, strings.Join(lines, "\n")))
	return err
}

// Annotate writes the annotation of a finding.
func (f *FindingReport) Annotate(w io.Writer) error { return annotate(w, f.check()) }

// WithoutCommands returns a text in which GitHub finds no command.
func WithoutCommands(text string) string { return gitHubPlain.Replace(text) }

// WriteGitHub writes an annotation for each check that did not pass, the notes and the headline.
func (r *Report) WriteGitHub(w io.Writer) error {
	for _, c := range r.checks() {
		if c.code != exit.Pass && !c.told {
			if err := annotate(w, c); err != nil {
				return err
			}
		}
	}
	for _, line := range append(r.remarks(), r.words) {
		if _, err := fmt.Fprintln(w, WithoutCommands(sim.Printable(line))); err != nil {
			return err
		}
	}
	return nil
}

// AppendJobSummary adds the report to the summary of the job, if GitHub has named a file for it.
func (r *Report) AppendJobSummary(program string, paths *variables.Paths) error {
	path := os.Getenv("GITHUB_STEP_SUMMARY")
	if path == "" {
		return nil
	}
	summary := r.summary
	if summary == "" {
		summary = jobSummary(program+" "+r.Command+": "+r.words, r.checks()) + summaryNotes(r.remarks())
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = io.WriteString(file, paths.Text(summary))
		err = cmp.Or(err, file.Close())
	}
	if err != nil {
		return fmt.Errorf("GITHUB_STEP_SUMMARY: %w", err)
	}
	return nil
}

// jobSummary returns Markdown.
func jobSummary(title string, checks []check) string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n", campaign.Markdown(title))
	shown, more := 0, uint64(0)
	for _, c := range checks {
		if c.code == exit.Pass || c.again {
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
		fmt.Fprintf(&b, "%s more did not pass.\n\n", layout.Counted(more, "result"))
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
