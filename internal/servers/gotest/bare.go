package gotest

// A call of t.Fail or t.FailNow has no message, so the simulator adds a line with its place. Such a bare call is a failure of
// its own, unless it only repeats one: testify calls t.FailNow after each message, and so do many tests.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
)

// callSite is a line in a file.
type callSite struct {
	file string
	line int
}

// bareCall is a failure that waits for the next line, which may say its reason.
type bareCall struct {
	test   string
	at     callSite
	before string // the last line of the test since its last failure, or ""
}

// sinceFailure is the last failing call of a test, and its last line after that.
type sinceFailure struct {
	at   callSite
	text string
}

// beginBare takes the line about a bare call.
func (j *judge) beginBare(l Line) {
	call := bareCall{test: l.Test, at: l.call, before: j.since[l.Test].text}
	if !j.repeats(call) {
		j.bare = &call
	}
	j.fail(l.Test)
	j.since[l.Test] = sinceFailure{at: l.call}
}

// asksForFailure matches a condition that holds after a failure of the test, or of a subtest.
var asksForFailure = regexp.MustCompile(`\bif (\w+\.Failed\(\) \{|!\w+\.Run\(.*\) \{)`)

// repeats reports whether a bare call only follows from an earlier failure of its test.
func (j *judge) repeats(call bareCall) bool {
	if !j.failed[call.test] {
		return false
	}
	last := j.since[call.test].at
	text, line, found := j.world.system.module.statementBefore(call.at)
	if !found { // the call is in a library
		return call.at.file == "synctest.go" || last.file != "" && call.before == ""
	}
	return last == call.at && call.before == "" || last == callSite{file: call.at.file, line: line} || asksForFailure.MatchString(text)
}

// statementBefore returns the first line of the statement before a call, or of the one that has the call as its first.
// It relies on the indentation of gofmt. found is false if the package does not have the file.
func (m *moduleCopy) statementBefore(call callSite) (text string, line int, found bool) {
	lines := strings.Split(string(m.sources[call.file]), "\n")
	if m.sources[call.file] == nil || call.line < 1 || call.line > len(lines) {
		return "", 0, false
	}
	depthOf := func(text string) int { return len(text) - len(strings.TrimLeft(text, "\t")) }
	depth := depthOf(lines[call.line-1])
	for line = call.line - 1; line > 0; line-- {
		text = strings.TrimSpace(lines[line-1])
		if text != "" && !strings.HasPrefix(text, "//") && text[0] != ')' && depthOf(lines[line-1]) <= depth {
			break
		}
	}
	if !strings.HasSuffix(lines[call.line-1], ".Fail()") && !strings.HasSuffix(lines[call.line-1], ".FailNow()") {
		return lines[call.line-1], 0, true // the line has its own condition, or calls a helper
	}
	return text, line, true
}

// endBare adds the failure of a bare call. next is the line after it.
func (j *judge) endBare(next Line) {
	call := j.bare
	if j.bare = nil; call == nil {
		return
	}
	f := failure{rule: ruleFailed, test: call.test, text: "it fails without a message", former: call.test}
	said := call.before
	if next.Action == "" && next.Test == call.test && logged.MatchString(next.Text) {
		said += next.Text
	}
	if said != "" { // a helper may print in place of t.Error
		f.text = "it fails after: " + strings.Join(strings.Fields(said), " ")
	}
	f.mark = joined(call.test, j.world.system.module.nameOf(call.at), wordsOf(said))
	j.find(f)
}

// hidesBareFuzzCall says why a run cannot pass even if its violations are known, or returns "". Calls of f.Fail and f.FailNow
// get no line of their own, so any other failure of that fuzz test may hide one.
func (m *moduleCopy) hidesBareFuzzCall(all []checker.Violation) string {
	for _, v := range all {
		test, _, _ := strings.Cut(TestOf(v), "/")
		if !strings.HasPrefix(test, "Fuzz") || v.Mark == test { // that is the bare call itself
			continue
		}
		bareCall := regexp.MustCompile(`(?m)^func ` + regexp.QuoteMeta(test) + `\(.*\n(?:[^}\n].*\n|\n)*?.*\bf\.Fail(Now)?\(\)`)
		if slices.ContainsFunc(slices.Collect(maps.Values(m.sources)), bareCall.Match) {
			return "the failure of " + test + " may hide its call of f.Fail or f.FailNow: use f.Error or f.Fatal there"
		}
	}
	return ""
}
