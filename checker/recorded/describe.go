package recorded

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"raftsim/checker"
)

// Lines names the lines of an operation.
func (o *Operation) Lines() string {
	if o.EndLine == 0 || o.EndLine == o.Line {
		return fmt.Sprintf("line %d", o.Line)
	}
	return fmt.Sprintf("lines %d and %d", o.Line, o.EndLine)
}

// Describe says what an operation did, and what its answer was.
func (h *History) Describe(o *Operation) string {
	text := o.Verb
	switch {
	case h.Model == Lock || o.Verb == "delete" || o.Kind == checker.OpGet && o.failed:
	case o.Kind == checker.OpGet && o.Outcome == checker.OutcomeUnknown:
		return text + ", without a response"
	case o.Kind == checker.OpGet:
		return text + " returned " + Show(o.Seen)
	case o.Kind == checker.OpCAS:
		text += " from " + Show(o.Expect) + " to " + Show(o.Value)
	case o.Kind == checker.OpAppend && strings.Count(o.Value.Text, beginOfItem) == 1:
		text += " " + abridged(strings.Trim(o.Value.Text, beginOfItem+endOfItem))
	default:
		text += " " + Show(o.Value)
	}
	switch {
	case o.failed:
		text += ", failed"
	case o.Outcome == checker.OutcomeUnknown:
		text += ", outcome unknown"
	case o.Outcome == checker.OutcomeRefused && o.Shown:
		return text + ", refused: the value was " + Show(o.Seen)
	case o.Outcome == checker.OutcomeRefused:
		text += ", refused"
	}
	if o.reason != "" {
		text += " (" + shortened(o.reason) + ")"
	}
	return text
}

var listMarks = strings.NewReplacer(endOfItem+beginOfItem, " ", beginOfItem, "[", endOfItem, "]")

// Show returns a value as a report shows it: nothing for a missing one, and of a long one the
// beginning and the end. A text has quotes unless it is a simple word.
func Show(c checker.Content) string {
	text := c.Text
	switch odd := func(r rune) bool {
		return !unicode.IsGraphic(r) || unicode.IsSpace(r) || strings.ContainsRune(`,:"\`, r)
	}; {
	case c == checker.Content{}:
		return "nothing"
	case strings.HasPrefix(text, beginOfItem):
		text = listMarks.Replace(text)
	case c.Present && !isNotation(text) && (text == "" || text == "nothing" || strings.ContainsFunc(text, odd)):
		text = strconv.Quote(text)
	}
	return abridged(text)
}

func abridged(text string) string {
	if len(text) <= 42 {
		return text
	}
	begin, end := 16, len(text)-21
	for begin > 0 && !utf8.RuneStart(text[begin]) {
		begin--
	}
	for end < len(text) && !utf8.RuneStart(text[end]) {
		end++
	}
	return text[:begin] + "..." + text[end:]
}
