package gotest

// A call of t.Fail or t.FailNow has no message, so the simulator adds a line with its place. Such a bare call is a failure of
// its own, unless it only repeats one: testify calls t.FailNow after each message, and so do many tests. The mark has
// the line before the call, and the one after t.Fail. Lines of other goroutines do not count, because their order varies.

import (
	"cmp"
	"fmt"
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
	test      string
	at        callSite
	goroutine uint64
	by        writer
	stops     bool
	said      string // the lines for the mark
	message   string // the whole one that ends with said, or ""
	around    string // the lines of the test directly before and after the call, from any goroutine
	next      moment // of the first line after the call
	order     *snapshot
}

// sinceFailure is the last failing call of a test, and its last lines after that.
type sinceFailure struct {
	at   callSite
	text string
	by   map[uint64]string // by goroutine. A line of an unknown one, 0, replaces all.
	own  map[writer]ownLines
}

// ownLines is sinceFailure for one goroutine.
type ownLines struct {
	at   callSite
	text string
}

func (s sinceFailure) with(l Line) sinceFailure {
	if s.by == nil {
		s = s.afterCall(callSite{}, l.by)
	} else if l.goroutine == 0 {
		clear(s.by)
	}
	s.text, s.by[l.goroutine] = l.Text, l.Text
	s.own[l.by] = ownLines{at: s.own[l.by].at, text: l.Text}
	return s
}

func (s sinceFailure) afterCall(at callSite, by writer) sinceFailure {
	if s.own == nil {
		s.own = map[writer]ownLines{}
	}
	s.own[by] = ownLines{at: at}
	return sinceFailure{at: at, by: map[uint64]string{}, own: s.own}
}

// beginBare takes the line about a bare call.
func (j *judge) beginBare(l Line) {
	since := j.since[l.Test]
	call := bareCall{test: l.Test, at: l.call, goroutine: l.goroutine, by: l.by, stops: l.stops, around: since.text}
	call.said = since.own[l.by].text
	if l.by == unknownWriter {
		call.said = cmp.Or(since.by[l.goroutine], since.by[0])
	}
	if call.said != "" && strings.Contains(j.said[l.Test], call.said) {
		call.message = j.said[l.Test]
	}
	switch {
	case j.suite.hasReported && l.Test == j.suite.test && !j.hasOpenSubtest(l.Test):
		j.suite.hasReported = false // Ginkgo ends with this call, after it has reported each failing spec
	case !j.repeats(call):
		call.order = j.order.now()
		j.bare = &call
	}
	j.fail(l.Test)
	j.since[l.Test] = since.afterCall(l.call, l.by)
}

func (j *judge) hasOpenSubtest(test string) bool {
	return slices.ContainsFunc(j.open, func(other string) bool { return isInside(other, test) })
}

// asksForFailure matches a condition that holds after a failure of the test, or of a subtest.
var asksForFailure = regexp.MustCompile(`\bif (\w+\.Failed\(\) \{|!\w+\.Run\(.*\) \{)`)

// repeats reports whether a bare call only follows from an earlier failure of its test.
func (j *judge) repeats(call bareCall) bool {
	if !j.failed[call.test] {
		return false
	}
	last := cmp.Or(j.since[call.test].own[call.by].at, j.since[call.test].at)
	text, line, found := j.world.system.module.statementBefore(call.at)
	if !found { // the call is in a library
		return call.at.file == "synctest.go" || last.file != "" && call.said == ""
	}
	return last == call.at && call.said == "" || last == callSite{file: call.at.file, line: line} || asksForFailure.MatchString(text)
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

// endBare takes a line after a bare call. It adds the failure, unless the goroutine of the call may still say the reason.
func (j *judge) endBare(next Line) {
	call := j.bare
	if call == nil {
		return
	}
	isMessage := next.Action == "" && next.Test == call.test && logged.MatchString(next.Text)
	if call.next == (moment{}) {
		call.next = j.world.now()
		if isMessage {
			call.around += next.Text
		}
	}
	isOfOther := next.Action == "" && next.goroutine != 0 && next.goroutine != call.goroutine
	if call.by != unknownWriter {
		isOfOther = next.Action == "" && next.by != call.by && next.by != unknownWriter
	}
	switch {
	case call.stops: // only the clean-up follows
	case isOfOther:
		return
	case isMessage:
		call.said += next.Text
		call.message += next.Text
	}
	j.bare = nil
	f := failure{rule: ruleFailed, test: call.test, text: "it fails without a message", began: call.next, order: call.order}
	if said := cmp.Or(call.said, call.around); said != "" { // a helper may print in place of t.Error
		f.text = "it fails after: " + strings.Join(strings.Fields(said), " ")
	}
	f.message = cmp.Or(call.message, fmt.Sprintf("%s:%d: %s", call.at.file, call.at.line, f.text))
	f.mark = joined(call.test, j.world.system.module.nameOf(call.at), wordsOf(call.said))
	if j.endsSuite(*call) {
		j.suite.whole = append(j.suite.whole, call.test)
		j.suite.whyWhole = cmp.Or(j.suite.whyWhole, "a library calls t.Fail without a message")
	}
	j.find(f)
}

// endsSuite reports whether a call may stand for many failures. A library that runs a suite, as gocheck does, prints its
// own report, and calls t.Fail once.
func (j *judge) endsSuite(call bareCall) bool {
	isInLibrary := j.world.system.module.sources[call.at.file] == nil
	return isInLibrary && !call.stops && call.message == "" && !logged.MatchString(call.said)
}

// hidesBareFuzzCall says why a run cannot pass even if its violations are known, or returns "". Calls of f.Fail and f.FailNow
// get no line of their own, so any other failure of that fuzz test may hide one.
func (m *moduleCopy) hidesBareFuzzCall(all []checker.Violation) string {
	for _, v := range all {
		test, _, _ := strings.Cut(v.Test, "/")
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
