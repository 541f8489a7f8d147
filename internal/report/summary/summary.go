// Package summary writes the last lines of the commands campaign, test and report. They have one order: the findings, what
// was tested, what was not checked, the next command, and the verdict.
package summary

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/report/wrap"
)

// Summary has the result of many runs. Its texts must be printable.
type Summary struct {
	Findings []Finding // in any order
	Notes    []string  // sentences about stores, and about runs without a verdict
	Known    []Known   // in any order
	Warnings []string  // about known entries, and about runs that were left out
	Lines    string    // whole lines, which end in a command

	Subject    string            // "the servers of cluster.toml"
	Origin     string            // of its build, or ""
	Evidence   *evidence.Verdict // nil for Raft cores
	SelfCheck  *evidence.Control // nil without such a run
	Facts      []string          // further figures, for Verbose
	Faults     []string          // of a pass of Raft: the families that took effect
	Checked    string            // of such a pass
	Exemptions checker.Exemptions
	TestFlags  *TestFlags // nil without Go tests, and for older stores
	Unchecked  []string   // what else was not checked

	Next    string // a command for a shell, or ""
	Verdict string // whole lines
	Verbose bool   // it also has the figures on which a user cannot act
	Passed  bool   // the exit code is 0
	Failed  bool   // runs have violations, which often cause the gaps in their evidence
}

// NextTitle stands before Summary.Next.
const NextTitle = "next: "

// Finding is a kind of violation, or several with one probable cause.
type Finding struct {
	Harm    Harm
	Class   Class
	Runs    uint64
	Text    string // its name, and how often it occurred
	Details string // whole lines
}

// Compare puts the worst finding first.
func (f Finding) Compare(other Finding) int {
	return cmp.Or(cmp.Compare(f.Class, other.Class), cmp.Compare(f.Harm, other.Harm), cmp.Compare(other.Runs, f.Runs))
}

// Known is a finding that a known entry covers.
type Known struct {
	Name  string
	Runs  uint64 // 0 if only a stored case has shown it
	Tried uint64 // 0 if it is unknown how many runs could show it
}

func (k Known) where() string {
	switch {
	case k.Runs == 0:
		return "a stored case"
	case k.Tried == 0:
		return evidence.Counted(k.Runs, "run")
	}
	return fmt.Sprintf("%d of %s", k.Runs, evidence.Counted(k.Tried, "run"))
}

// knownLines has the most frequent findings first, so that one which grows stays in sight.
func (s *Summary) knownLines() (lines []string) {
	const title, mostShown = "known, not counted: ", 5
	known := slices.SortedStableFunc(slices.Values(s.Known), func(a, b Known) int { return cmp.Compare(b.Runs, a.Runs) })
	for i, k := range known {
		if rest := len(known) - i; i == mostShown && rest > 1 {
			return append(lines, fmt.Sprintf("%s%d more, each in at most %s", title, rest, evidence.Counted(k.Runs, "run")))
		}
		lines = append(lines, title+k.Name+" in "+k.where())
	}
	return lines
}

// String returns the lines.
func (s *Summary) String() string {
	p := new(page)
	findings := slices.SortedStableFunc(slices.Values(s.Findings), Finding.Compare)
	for i, f := range findings {
		if i == 0 || f.heading() != findings[i-1].heading() {
			p.line("== " + f.heading())
		}
		p.paragraph("", f.Text)
		p.WriteString(f.Details)
	}
	if len(findings) > 0 {
		p.line("")
	}
	for _, note := range slices.Concat(s.Notes, s.knownLines(), s.Warnings) {
		p.paragraph("", note)
	}
	p.WriteString(s.Lines)
	p.paragraph("origin: ", s.Origin)
	p.paragraph("tested: ", s.tested()...)
	p.paragraph("faults: ", strings.Join(s.Faults, ", "))
	p.paragraph("checked: ", s.Checked)
	p.paragraph("not checked: ", s.unchecked()...)
	for _, problem := range s.problems() {
		p.paragraph("", problem)
	}
	if s.Next != "" {
		p.line(NextTitle + s.Next)
	} else if s.Evidence.Lacks() && !s.Failed {
		p.line(NextTitle + "make that change, and repeat the command")
	}
	p.WriteString(s.Verdict)
	return p.String()
}

// Width is the number of columns of all prose.
const Width = 80

// word matches a key of TOML with its value, a flag with the word after it, or any other word.
var word = regexp.MustCompile(`\S+ = ("[^"\n]*"|\[[^]\n]*]|{.*?})?\S*|\(?--?[a-z][\w-]*[ =]('[^'\n]*'|[^\s-])\S*|\S+`)

// Words splits a text where a line may end. That is not inside a setting or a flag, which a user may copy.
func Words(text string) []string { return word.FindAllString(text, -1) }

// Wrapped returns a paragraph. Its further lines have two more blanks than indent.
func Wrapped(indent, text string) string {
	p := &page{indent: indent}
	p.paragraph(indent, text)
	return p.String()
}

// Titled returns a paragraph whose title keeps its blanks.
func Titled(title, text string) string {
	p := &page{indent: "    "}
	p.paragraph(title, text)
	return p.String()
}

// page collects lines.
type page struct {
	strings.Builder
	indent string
}

func (p *page) line(text string) { p.WriteString(text + "\n") }

// paragraph writes items with semicolons between them. It breaks only an item that is longer than a line.
func (p *page) paragraph(title string, items ...string) {
	indent := p.indent + "  "
	var pieces []string
	for i, item := range items {
		if i < len(items)-1 {
			item += ";"
		}
		if i == 0 || utf8.RuneCountInString(indent+item) > Width {
			pieces = append(pieces, Words(item)...)
		} else {
			pieces = append(pieces, item)
		}
	}
	if len(pieces) == 0 {
		return
	}
	for _, line := range wrap.Lines(title, indent, pieces, Width) {
		p.line(line)
	}
}
