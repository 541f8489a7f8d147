package gotest

// Each seed gives testing/quick other inputs, and all fail at one bug. So a mark leaves them out, and keeps the test's own words.

import (
	"go/ast"
	"go/parser"
	"regexp"
	"strconv"
	"strings"
)

var (
	quickError  = regexp.MustCompile(`#\d+: failed on input`)
	quickOutput = regexp.MustCompile(`^\. Output \d:`) // of quick.CheckEqual
)

// withoutInputs returns the lines of a message for its mark. A case that begins at midnight keeps its input, and so its mark.
func (w *world) withoutInputs(message []string) (lines []string) {
	if w.clockSpan == 0 {
		return message
	}
	for _, line := range message {
		lines = append(lines, withoutQuickValues(line))
	}
	return lines
}

// withoutQuickValues deletes the inputs and outputs from each error of testing/quick in a line.
func withoutQuickValues(line string) string {
	at := quickError.FindStringIndex(line)
	if at == nil {
		return line
	}
	rest := afterValues(line[at[1]:])
	for quickOutput.MatchString(rest) {
		rest = afterValues(quickOutput.ReplaceAllString(rest, ""))
	}
	return line[:at[1]] + withoutQuickValues(rest)
}

// afterValues returns what follows a space and a list of values in the format %#v.
func afterValues(text string) string {
	for separator := " "; ; separator = ", " {
		rest, ok := strings.CutPrefix(text, separator)
		end := endOfValue(rest)
		if !ok || !isValue(rest[:end]) {
			return text
		}
		text = rest[end:]
	}
}

// endOfValue returns the length of the text up to the first space or punctuation outside of quotes and brackets.
func endOfValue(text string) (end int) {
	for depth := 0; end < len(text); end++ {
		before, rest := text[:end], text[end:]
		switch c := rest[0]; {
		case c == '"':
			quoted, _ := strconv.QuotedPrefix(rest) // "" if it does not end
			end += max(len(quoted)-1, 0)
		case c == '(', c == '[', c == '{':
			depth++
		case depth > 0 && (c == ')' || c == ']' || c == '}'):
			depth--
		case depth > 0, c == ' ' && (strings.HasSuffix(before, "struct") || strings.HasSuffix(before, "interface")):
		case strings.IndexByte(" ,:;)]}", c) >= 0, rest == ".", strings.HasPrefix(rest, ". "):
			return end
		}
	}
	return end
}

// isValue tells a value from a word of a sentence. The parser may refuse the fields of a structure, such as <nil>.
func isValue(text string) bool {
	switch expression, _ := parser.ParseExpr(text); expression.(type) {
	case *ast.BasicLit, *ast.UnaryExpr, *ast.CallExpr, *ast.ParenExpr:
		return true
	}
	return text == "true" || text == "false" || text == "<nil>" || strings.HasSuffix(text, "}")
}
