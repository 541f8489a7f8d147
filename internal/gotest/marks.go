package gotest

// A known entry must cover one failure. So a mark has the test, the failing call, the words of its message, and the package:
//
//	TestVote: t.Fatal(err): address in use, in example.org/raft
//
// It has no line number and no value, which change while the bug stays.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/crash/logs"
)

func inPackage(mark, name string) string { return mark + ", in " + name }

// joined puts a colon between the parts that are not empty.
func joined(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// wordsOf returns a message without its values. It keeps both words of state=lost.
func wordsOf(message string) string { return logs.Words(strings.ReplaceAll(message, "=", " ")) }

// assertionOf names a failing call by its line of source, which outlasts changes of other lines, and by the lines of its message.
func (m *moduleCopy) assertionOf(message []string) string {
	at, first := siteOf(message[0]), logged.FindStringSubmatch(message[0])[3]
	whole := first + strings.Join(message[1:], "")
	source, _ := m.line(at.file, at.line)
	if source == "" {
		return wordsOf(whole) + ", in " + at.file
	}
	if strings.Contains(source, `"`+whole+`"`) { // the source says it all
		return m.nameOf(at)
	}
	return joined(m.nameOf(at), wordsOf(whole))
}

// siteOf returns the call that has written the first line of a message.
func siteOf(first string) callSite {
	parts := logged.FindStringSubmatch(first)
	line, _ := strconv.Atoi(parts[2]) // the pattern has only digits
	return callSite{file: parts[1], line: line}
}

// nameOf names a call by its line of source, or by its file if that is not of the tested package.
func (m *moduleCopy) nameOf(at callSite) string {
	source, nth := m.line(at.file, at.line)
	if nth > 1 {
		return fmt.Sprintf("%s #%d", source, nth)
	}
	return cmp.Or(source, at.file)
}

// line returns a line of a file of the tested package, or "". It is the nth with this text in its function.
func (m *moduleCopy) line(name string, number int) (text string, nth int) {
	lines := strings.Split(string(m.sources[name]), "\n")
	if number < 1 || number > len(lines) {
		return "", 0
	}
	text = strings.TrimSpace(lines[number-1])
	for _, line := range slices.Backward(lines[:number]) {
		if strings.TrimSpace(line) == text {
			nth++
		}
		if strings.HasPrefix(line, "func ") {
			break
		}
	}
	return strings.Join(strings.Fields(text), " "), nth
}
