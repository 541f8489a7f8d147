package explain

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// These are the numbers of distinct log lines in Explanation.LastLines, for each server.
const linesBeforeCrash, linesAtStandstill = 6, 5

// lineTest selects log lines.
type lineTest func(*record.Event) bool

func anyLine(*record.Event) bool { return true }

// lastLines returns the last distinct log lines of servers that fit. Lines that differ only in their numbers are one
// line, and the newest stands for them. Times counts those since the last start of the server.
func (h *history) lastLines(servers []string, most int, fits lineTest) (all []Event) {
	for _, name := range servers {
		var lines []Event
		counts := true
		for i := len(h.before) - 1; i >= 0 && (counts || len(lines) < most); i-- {
			e := &h.before[i]
			if e.Proc != name || e.Kind != kind.Log || !tells(e) || !fits(e) {
				counts = counts && (e.Proc != name || e.Kind != kind.Started)
				continue
			}
			line := h.event(e)
			if at := slices.IndexFunc(lines, func(l Event) bool { return l.same == line.same }); at >= 0 && counts {
				lines[at].Times++
			} else if at < 0 && len(lines) < most {
				lines = append(lines, line)
			}
		}
		slices.Reverse(lines)
		all = append(all, lines...)
	}
	return all
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

// shape returns a log line with one sign for each word that has a digit, and without values like key=value after its
// message. The lines of one statement in a program mostly have one shape.
func shape(line string) string {
	var b strings.Builder
	number := false
	if head, _, found := strings.Cut(line, "="); found && strings.Count(head, " ") >= 3 { // a message, and then its values
		line = head[:strings.LastIndexByte(head, ' ')]
	}
	for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return strings.ContainsRune(" =:,()[]{}\"", r) }) {
		if was := number; strings.ContainsFunc(word, isDigit) {
			if word, number = "#", true; was {
				continue // a list of any length
			}
		} else {
			number = false
		}
		b.WriteString(word + " ")
	}
	return b.String()
}

func numbersIn(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !isDigit(r) })
}

// findNumbers finds the numbers by which a program's log lines may name what the violation is about: the
// index of an entry, and the values of operations. A number that many lines have means other things too.
func (h *history) findNumbers(operations []Operation) {
	const mostLines = 30
	lines := make(map[string]int)
	if index := h.finding.Against.Index; index > 0 {
		lines[fmt.Sprint(index)] = 0
	}
	for _, o := range operations {
		for _, word := range strings.Fields(o.What + " " + o.Answer) {
			if strings.TrimFunc(word, isDigit) == "" {
				lines[word] = 0
			}
		}
	}
	for i := 0; i < len(h.before) && len(lines) > 0; i++ {
		if e := &h.before[i]; e.Kind == kind.Log {
			for _, number := range numbersIn(withoutTime(e.Text)) {
				if _, wanted := lines[number]; wanted {
					lines[number]++
				}
			}
		}
	}
	for _, number := range slices.Sorted(maps.Keys(lines)) {
		if lines[number] <= mostLines {
			h.numbers = append(h.numbers, number)
		}
	}
}

// withoutTime returns a log line without the date and the time at its beginning, and a process id before them. The event has the time.
func withoutTime(line string) string {
	if pid, rest, _ := strings.Cut(line, "] "); len(pid) > 1 && strings.TrimRightFunc(pid, isDigit) == "[" && withoutTime(rest) != rest {
		line = rest
	}
	for range 2 {
		word, rest, found := strings.Cut(line, " ")
		word = strings.Trim(strings.TrimPrefix(word, "time="), `[]"`)
		if !found || strings.Trim(word, "0123456789/:-+.TZ") != "" || strings.Count(word, ":") < 2 && strings.Count(word, "/") != 2 && strings.Count(word, "-") != 2 {
			break
		}
		line = strings.TrimLeft(rest, " ")
	}
	return line
}
