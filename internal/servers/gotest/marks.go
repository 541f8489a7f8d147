package gotest

// A known entry must cover one failure. So a mark has the test, the failing call, the words of its message, and the package:
//
//	TestVote: t.Fatal(err): address in use, in example.org/raft
//
// It has no line number and no value, which change while the bug stays. Commit 2b2c81b5 had shorter marks, each for several
// failures. No mark of today has such a form, so only the entries of that time cover all those failures.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/servers/logs"
	"raftsim/sim"
)

func inPackage(mark, name string) string { return mark + ", in " + name }

// formerIdentity returns the checker.Violation.Former of a failure.
func formerIdentity(f failure) string {
	mark := strings.Join(strings.Fields(sim.Printable(logs.Shortened(f.former))), " ")
	return checker.Violation{Property: checker.Test, Rule: f.rule, Mark: mark}.Identity()
}

// joined puts a colon between the parts that are not empty.
func joined(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// wordsOf returns a message without its values. It keeps both words of state=lost.
func wordsOf(message string) string { return logs.Words(strings.ReplaceAll(message, "=", " ")) }

// assertionOf names a failing call by its line of source, which outlasts changes of other lines, and by the lines of its message.
func (m *moduleCopy) assertionOf(message []string) (now, former string) {
	parts := logged.FindStringSubmatch(message[0])
	file, first := parts[1], parts[3]
	whole := first + strings.Join(message[1:], "")
	number, _ := strconv.Atoi(parts[2]) // the pattern has only digits
	source, nth := m.line(file, number)
	if source == "" {
		return wordsOf(whole) + ", in " + file, logs.Words(whole) + ", in " + file
	}
	now, former = source, source
	if words := logs.Words(first); !strings.Contains(source, `"`) || strings.Contains(source, "err") {
		former = joined(source, words)
	}
	if nth > 1 {
		now += fmt.Sprintf(" #%d", nth)
	}
	if !strings.Contains(source, `"`+whole+`"`) { // the source does not say it all
		now = joined(now, wordsOf(whole))
	}
	return now, former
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
