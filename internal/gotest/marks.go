package gotest

// A known entry must cover one failure. So a mark has the test, the failing call, the words of its message, and the package:
//
//	TestVote: t.Fatal(err): address in use, in example.org/raft
//
// It has no line number and no value, which change while the bug stays. Commit 2b2c81b5 had shorter marks, each for several
// failures. No mark of today has such a form, so only the entries of that time cover all those failures.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/sim"
)

func inPackage(mark, name string) string { return mark + ", in " + name }

// formerIdentity returns the name of a failure in names.Commit42a42530.
func formerIdentity(f failure) string {
	return listedIdentity(cmp.Or(f.formerRule, f.rule), logs.Shortened(f.former))
}

// previousIdentity returns the name of a failure in names.Commit7ad81bb7.
func (j *judge) previousIdentity(f failure) string {
	if f.previous == "" || f.previous == f.mark {
		return ""
	}
	return j.identityOf(f.rule, f.previous)
}

// identityOf returns the identity of a failure with this mark, as a list has it.
func (j *judge) identityOf(rule, mark string) string {
	return listedIdentity(rule, inPackage(logs.Shortened(mark), j.world.system.Package.Name))
}

func listedIdentity(rule, mark string) string {
	mark = strings.Join(strings.Fields(sim.Printable(mark)), " ")
	return checker.Violation{Property: checker.Test, Rule: rule, Mark: mark}.Identity()
}

// joined puts a colon between the parts that are not empty.
func joined(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// wordsOf returns a message without its values. It keeps both words of state=lost.
func wordsOf(message string) string { return logs.Words(strings.ReplaceAll(message, "=", " ")) }

// assertionOf names a failing call by its line of source, which outlasts changes of other lines, and by the lines of its message.
func (m *moduleCopy) assertionOf(message []string) (now, former string) {
	at, first := siteOf(message[0]), logged.FindStringSubmatch(message[0])[3]
	whole := first + strings.Join(message[1:], "")
	source, _ := m.line(at.file, at.line)
	if source == "" {
		return wordsOf(whole) + ", in " + at.file, logs.Words(whole) + ", in " + at.file
	}
	now, former = m.nameOf(at), source
	if words := logs.Words(first); !strings.Contains(source, `"`) || strings.Contains(source, "err") {
		former = joined(source, words)
	}
	if !strings.Contains(source, `"`+whole+`"`) { // the source does not say it all
		now = joined(now, wordsOf(whole))
	}
	return now, former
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
