package bugreport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/report/sentences"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// shellLine returns the command of an event with the values args and env.
func shellLine(e *record.Event) string {
	words := slices.Concat(e.Strs("env"), e.Strs("args"))
	for i, word := range words {
		words[i] = campaign.Quoted(word)
	}
	if len(e.Strs("env")) > 0 {
		words = slices.Insert(words, 0, "env", "--")
	}
	return strings.Join(words, " ")
}

// code returns a code span of one line.
func code(text string) string {
	text = sim.Printable(text)
	mark := markFor(text, "`")
	if len(mark) > 1 || text == "" {
		text = " " + text + " "
	}
	return mark + text + mark
}

func codes(texts []string) string {
	var all []string
	for _, text := range texts {
		all = append(all, code(text))
	}
	return strings.Join(all, ", ")
}

func fenced(language, text string) string {
	mark := markFor(text, "```")
	return mark + language + "\n" + sentences.PrintableLines(text) + "\n" + mark
}

// markFor lengthens a mark until the text cannot end it.
func markFor(text, mark string) string {
	for strings.Contains(text, mark) {
		mark += "`"
	}
	return mark
}

func shortened(text string) string {
	const mostLetters = 1500
	if letters := []rune(text); len(letters) > mostLetters {
		return string(letters[:mostLetters]) + " ..."
	}
	return text
}

func seconds(at sim.Time) string { return fmt.Sprintf("%d.%06d s", at/1e9, at/1e3%1e6) }

func millis(nanoseconds int64) string {
	return strconv.FormatFloat(float64(time.Duration(nanoseconds).Microseconds())/1e3, 'f', -1, 64) + " ms"
}
