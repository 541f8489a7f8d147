package cli

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"raftsim/internal/check/evidence"
	"raftsim/internal/report/summary"
	"raftsim/internal/report/wrap"
	"raftsim/internal/tools/campaign"
)

// columns is the width of text reports. Only words that are longer stand out: paths, and commands
// to paste.
const columns = summary.Width

// addVolume gives a command the flags that say how much it prints.
func (a *app) addVolume(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&a.verbose, "verbose", "v", false, "also print the counters of the runs, and a campaign's findings and notes in full")
	cmd.Flags().BoolVarP(&a.quiet, "quiet", "q", false, "print findings and errors only")
}

// writeWrapped writes text in lines of at most 80 columns. The first line begins with first, the others
// with rest.
func writeWrapped(w io.Writer, first, rest, text string) {
	wrapWords(w, first, rest, strings.Fields(text))
}

// wrapWords is writeWrapped for text whose words may hold spaces.
func wrapWords(w io.Writer, first, rest string, words []string) {
	fmt.Fprintln(w, strings.Join(wrap.Lines(first, rest, words, columns), "\n"))
}

// row is a name and its explanation.
type row struct{ name, doc string }

// writeTable writes rows in two columns. The first one has room for most letters; longer names have
// a line of their own.
func writeTable(w io.Writer, indent string, most int, rows []row) {
	column := 0
	for _, r := range rows {
		if n := wrap.Width(r.name); n <= most {
			column = max(column, n)
		}
	}
	rest := indent + strings.Repeat(" ", column+2)
	for _, r := range rows {
		first := indent + r.name
		if gap := wrap.Width(rest) - wrap.Width(first); gap < 2 {
			fmt.Fprintln(w, first)
			first = rest
		} else {
			first += strings.Repeat(" ", gap)
		}
		writeWrapped(w, first, rest, r.doc)
	}
}

// writeCommands writes commands to paste. If one is too long for a line, the lines end in a
// backslash, so that a shell reads them as one.
func writeCommands(w io.Writer, indent string, commands []campaign.Command) {
	for _, c := range commands {
		fmt.Fprintln(w, foldCommand(fmt.Sprintf("%s%-10s ", indent, c.What+":"), indent+"    ", c.Line))
	}
}

// foldCommand returns a command in lines that end in a backslash, but for the last one. The first
// line begins with first, the others with rest.
func foldCommand(first, rest, command string) string {
	if utf8.RuneCountInString(first+command) <= columns {
		return first + command
	}
	text, line := "", first
	for i, word := range shellWords(command) {
		switch {
		case i > 0 && utf8.RuneCountInString(line+word)+3 > columns:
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

func list(words []string) string { return strings.Join(words, ", ") }

func counted(n uint64, noun string) string { return evidence.Counted(n, noun) }
