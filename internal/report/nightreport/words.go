package nightreport

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"raftsim/sim"
)

// These limits keep a report small, whatever a store has. The JSON form has no limits.
const (
	longestName      = 300  // bytes of an identity, a night or a build
	longestLine      = 1000 // bytes of a sentence
	longestPaste     = 4000 // bytes of a command, or of a line for the list of known violations
	explanationLines = 80
	explanationBytes = 8000
	mostOpen         = 25  // findings with all their details
	mostOfAState     = 100 // findings
	mostFixed        = 5   // findings, apart from those that became fixed or gone in the night
	mostLines        = 100 // of a list
	mostReasons      = 6   // apart from findings
	mostCauses       = 25
)

// clip returns text as one printable line of about limit bytes at most.
func clip(text string, limit int) string {
	text = sim.Printable(text)
	if len(text) <= limit {
		return text
	}
	for !utf8.RuneStart(text[limit]) {
		limit--
	}
	return text[:limit] + "..."
}

func name(text string) string { return clip(text, longestName) }

// line formats a sentence that has text from a store.
func line(format string, args ...any) string { return clip(fmt.Sprintf(format, args...), longestLine) }

// paragraphs returns the first lines of a text, and whether these are all.
func paragraphs(text string) (lines []string, whole bool) {
	size := 0
	for one := range strings.Lines(strings.Trim(text, "\r\n")) {
		if len(lines) == explanationLines || size > explanationBytes {
			return lines, false
		}
		one = clip(strings.ReplaceAll(strings.TrimRight(one, "\r\n"), "\t", "    "), longestLine)
		lines, size = append(lines, one), size+len(one)
	}
	return lines, true
}

// number writes n with a comma between thousands.
func number(n uint64) string {
	text := strconv.FormatUint(n, 10)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

// count returns "1 run" or "2 runs".
func count[N int | uint64](n N, noun string) string { return either(n, noun, noun+"s") }

// either returns a number with the words for one or for several.
func either[N int | uint64](n N, one, several string) string {
	if n == 1 {
		return "1 " + one
	}
	return number(uint64(n)) + " " + several
}

// rate returns "7 of 377 runs (1 in 54)".
func rate(hits, runs uint64) string {
	text := number(hits) + " of " + count(runs, "run")
	switch {
	case hits <= 1 || hits >= runs:
		return text
	case hits > runs/10:
		return fmt.Sprintf("%s (%.0f %%)", text, min(99, 100*float64(hits)/float64(runs)))
	}
	unit := uint64(1) // two digits are all that a few hits can tell
	for runs/hits/unit >= 100 {
		unit *= 10
	}
	return fmt.Sprintf("%s (1 in %s)", text, number(uint64(math.Round(float64(runs)/float64(hits)/float64(unit)))*unit))
}

// some joins the first words of a list, and counts the others.
func some(words []string, most int) string {
	if len(words) <= most {
		return strings.Join(words, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(words[:most], ", "), len(words)-most)
}

// leftOut says that a report does not list n things.
func leftOut(n int) string { return fmt.Sprintf("%s more: see --format json", number(uint64(n))) }
