package requests

import (
	"strconv"
	"strings"
)

// HeaderPrefix begins the place of a number that is in a header of HTTP: "header:ETag".
const HeaderPrefix = "header:"

// notePositions adds the positions that a response names.
func (r Request) notePositions(op operation, end *report) {
	if end.Is != answered {
		return
	}
	if r.Extras.Position != "" {
		end.results.Position = end.last.numberAt(op.fillPath(r.Extras.Position))
	}
	if r.Extras.CurrentPosition != "" {
		end.results.CurrentPosition = end.last.numberAt(op.fillPath(r.Extras.CurrentPosition))
	}
}

// numberAt returns the number at a place, or nil.
func (a answer) numberAt(place string) *uint64 {
	return numberIn(strings.TrimPrefix(a.textAt(place), "W/"))
}

// textAt returns the text at a place, or "". The place is a header, a path in JSON, or "." for the whole response.
// In a response that is not JSON, such as an array of Redis, it can be the number of a line, from 0.
func (a answer) textAt(place string) string {
	if name, isHeader := strings.CutPrefix(place, HeaderPrefix); isHeader && a.header != nil {
		return a.header.Get(strings.TrimSpace(name))
	}
	if place == "." {
		return a.text
	}
	if texts, _ := valuesAt(a.text, place); len(texts) == 1 {
		return texts[0]
	}
	lines := strings.Split(a.text, "\n")
	if at, err := strconv.ParseUint(place, 10, 16); err == nil && int(at) < len(lines) {
		return lines[at]
	}
	return ""
}

// numberIn reads a decimal number, which may be in quotes. It returns nil for any other text.
func numberIn(text string) *uint64 {
	number, err := strconv.ParseUint(strings.Trim(text, "\" \r\n"), 10, 64)
	if err != nil {
		return nil
	}
	return &number
}
