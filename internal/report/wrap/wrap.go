// Package wrap breaks text into lines.
package wrap

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// Lines fills lines of at most so many columns. The first one begins with first and the first word, and the others with rest.
// A word that is too long stands out.
func Lines(first, rest string, words []string, columns int) (lines []string) {
	line, column := first, Width(first)
	for i, word := range words {
		wide := Width(word)
		switch {
		case i == 0:
		case column+1+wide > columns:
			lines = append(lines, line)
			line, column = rest, Width(rest)
		default:
			line, column = line+" ", column+1
		}
		line, column = line+word, column+wide
	}
	return append(lines, strings.TrimRight(line, " "))
}

var colour = regexp.MustCompile("\x1b[^m]*m")

// Width returns the columns that a text takes. The codes of colours take none.
func Width(text string) int {
	if strings.Contains(text, "\x1b") {
		text = colour.ReplaceAllString(text, "")
	}
	return utf8.RuneCountInString(text)
}
