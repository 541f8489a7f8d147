package panicstack

// This file has the only parser of the first line of a goroutine's stack. The runtime writes these forms:
//
//	goroutine 7 [chan send (leaked), 2 minutes]:
//	goroutine 7 gp=0xc000007340 m=nil [select]:
//	goroutine 7 [select] {shard: a, peer: "[::1]:80"}:
//	goroutine 7 [select labels:{"shard": "a"}]:
//
// The last two have labels of runtime/pprof, in Go 1.27 and in Go 1.26. A label in quotes can have any text.

import (
	"slices"
	"strconv"
	"strings"
)

// Head is the first line of a stack.
type Head struct {
	ID    uint64
	State string // "chan send (leaked)"
}

// IsRunning reports whether the goroutine ran when its stack was written.
func (h Head) IsRunning() bool { return strings.HasPrefix(h.State, "running") }

const startOfHead = "goroutine "

// CutHead returns the first line of a stack, and the lines after it. If the text has no such line, frames is all of it.
func CutHead(stack string) (h Head, frames string, found bool) {
	line, frames, _ := strings.Cut(stack, "\n")
	h, _, rest, found := scanHead(line)
	if !found || strings.TrimSpace(rest) != "" {
		return Head{}, stack, false
	}
	return h, frames, true
}

// IsHead reports whether a line is the first one of a stack.
func IsHead(line string) bool {
	_, _, found := CutHead(line)
	return found
}

// WithoutLabels returns a text without the labels of its stacks. A stack may begin within a line, as in a log.
func WithoutLabels(text string) string {
	if !strings.Contains(text, startOfHead) {
		return text
	}
	var out strings.Builder
	for at := strings.Index(text, startOfHead); at >= 0; at = strings.Index(text, startOfHead) {
		_, plain, rest, found := scanHead(text[at:])
		if !found {
			plain, rest = startOfHead, text[at+len(startOfHead):]
		}
		out.WriteString(text[:at] + plain)
		text = rest
	}
	return out.String() + text
}

// scanHead reads the head at the start of a text. plain is that head without its labels.
func scanHead(text string) (h Head, plain, rest string, found bool) {
	rest, hasStart := strings.CutPrefix(text, startOfHead)
	number, rest, _ := strings.Cut(rest, " ")
	id, err := strconv.ParseUint(number, 10, 64)
	for slices.ContainsFunc([]string{"gp=", "m=", "mp="}, func(name string) bool { return strings.HasPrefix(rest, name) }) {
		_, rest, _ = strings.Cut(rest, " ")
	}
	rest, hasBracket := strings.CutPrefix(rest, "[")
	end := strings.IndexAny(rest, "]{\n")
	if !hasStart || err != nil || !hasBracket || end < 0 {
		return Head{}, "", "", false
	}
	status := strings.TrimSuffix(rest[:end], " labels:")
	rest = rest[len(status):]
	plain = text[:len(text)-len(rest)] + "]:"
	switch {
	case strings.HasPrefix(rest, "] {"):
		rest, found = afterLabels(rest, "}:")
	case strings.HasPrefix(rest, " labels:{"):
		rest, found = afterLabels(rest, "}]:")
	default:
		rest, found = strings.CutPrefix(rest, "]:")
	}
	state, _, _ := strings.Cut(status, ",")
	return Head{ID: id, State: state}, plain, rest, found
}

// afterLabels returns what follows the first end that is outside of quotes, and within the line.
func afterLabels(text, end string) (rest string, found bool) {
	for text != "" && text[0] != '\n' && !strings.HasPrefix(text, end) {
		length := 1
		if text[0] == '"' {
			quoted, _ := strconv.QuotedPrefix(text) // a lone quote is a plain character
			length = max(length, len(quoted))
		}
		text = text[length:]
	}
	return strings.CutPrefix(text, end)
}
