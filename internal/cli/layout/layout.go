// Package layout fills lines, tables and commands to the width of the text reports.
package layout

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"raftsim/internal/report/summary"
	"raftsim/internal/report/wrap"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// Columns is the width of text reports. Only words that are longer stand out: paths, and commands
// to paste.
const Columns = summary.Width

// Wrap writes text in lines of at most 80 columns. The first line begins with first, the others
// with rest.
func Wrap(w io.Writer, first, rest, text string) {
	WrapWords(w, first, rest, strings.Fields(text))
}

// WrapWords is Wrap for text whose words may hold spaces.
func WrapWords(w io.Writer, first, rest string, words []string) {
	fmt.Fprintln(w, strings.Join(wrap.Lines(first, rest, words, Columns), "\n"))
}

// Row is a name and its explanation.
type Row struct{ Name, Doc string }

// Table writes rows in two columns. The first one has room for most letters; longer names have
// a line of their own.
func Table(w io.Writer, indent string, most int, rows []Row) {
	column := 0
	for _, r := range rows {
		if n := wrap.Width(r.Name); n <= most {
			column = max(column, n)
		}
	}
	rest := indent + strings.Repeat(" ", column+2)
	for _, r := range rows {
		first := indent + r.Name
		if gap := wrap.Width(rest) - wrap.Width(first); gap < 2 {
			fmt.Fprintln(w, first)
			first = rest
		} else {
			first += strings.Repeat(" ", gap)
		}
		Wrap(w, first, rest, r.Doc)
	}
}

// Commands writes commands to paste. If one is too long for a line, the lines end in a
// backslash, so that a shell reads them as one.
func Commands(w io.Writer, indent string, commands []campaign.Command) {
	for _, c := range commands {
		fmt.Fprintln(w, FoldCommand(fmt.Sprintf("%s%-10s ", indent, c.What+":"), indent+"    ", c.Line))
	}
}

// FoldCommand returns a command in lines that end in a backslash, but for the last one. The first
// line begins with first, the others with rest.
func FoldCommand(first, rest, command string) string {
	if utf8.RuneCountInString(first+command) <= Columns {
		return first + command
	}
	text, line := "", first
	for i, word := range shellWords(command) {
		switch {
		case i > 0 && utf8.RuneCountInString(line+word)+3 > Columns:
			text += line + " \\\n"
			line = rest
		case i > 0:
			line += " "
		}
		line += word
	}
	return text + line
}

// shellWords splits a command at the spaces that are not in single quotes. campaign.Quoted uses no
// others.
func shellWords(command string) (words []string) {
	begin, quoted := 0, false
	for i := 0; i < len(command); i++ {
		switch {
		case command[i] == '\\' && !quoted:
			i++
		case command[i] == '\'':
			quoted = !quoted
		case command[i] == ' ' && !quoted:
			words = append(words, command[begin:i])
			begin = i + 1
		}
	}
	return append(words, command[begin:])
}

// Lines joins lines. What the application wrote in them stays in its line.
func Lines(lines []string) string {
	for i := range lines {
		lines[i] = sim.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}

// Item writes nothing for an empty text.
func Item(w io.Writer, title, text string) {
	if text != "" {
		fmt.Fprint(w, summary.Wrapped("  ", title+sim.Printable(strings.TrimSpace(text))))
	}
}

// CommandLines returns the command at the end of a block.
func CommandLines(c campaign.Command) string {
	return FoldCommand("  "+c.What+": ", "      ", c.Line) + "\n"
}

// Notes writes each note as a paragraph.
func Notes(w io.Writer, indent string, notes []string) {
	for _, note := range notes {
		Wrap(w, indent, indent+"  ", note)
	}
}

// Tested writes the line that names the code under test, unless tested is "".
func Tested(w io.Writer, indent, tested string) {
	if tested != "" {
		Wrap(w, indent+"tested: ", indent+"  ", tested)
	}
}
