package gotest

import (
	"bytes"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/run/variables"
)

// Line is a line in the output of tests.
type Line struct {
	Text string // without its end
	// Action is "" for a line that the tests have written. Those of package testing have the actions of go tool test2json,
	// "name" if another test goes on to write, and "fails" before the message of a failure. The simulator adds ActionCut,
	// "bare" for a call of t.Fail, and "outlived" after a panic that has not ended the program.
	Action  string
	Test    string  // that the line is about, or that has written it; "" for none
	Seconds float64 // that the test took, with its result
	// Key and Value are those of t.Attr.
	Key, Value string
	call       callSite // of t.Fail
	stops      bool     // that call is t.FailNow
	goroutine  uint64   // that has made the call, or has written a line through package testing; 0 if that is unknown
	by         writer
}

// writer tells the goroutines apart that write output, in any way. A transcript and Ginkgo's reports do not know it for a failing call.
type writer int64

const unknownWriter writer = 0

// frame begins each line of package testing, with -test.v=test2json.
const frame = "\x16"

// From Go 1.27 on, marks stand around the message of a failure. An escape comes before such a byte in the message.
const errorBegins, errorEnds, escape = "\x0f", "\x0e", "\x1b"

var withoutMarks = strings.NewReplacer(
	escape+escape, escape, escape+frame, frame, escape+errorBegins, errorBegins, escape+errorEnds, errorEnds, errorBegins, "", errorEnds, "")

var (
	beginning = regexp.MustCompile(`^=== (RUN|PAUSE|CONT|NAME|CALLER|FAILS|FAILED|CUT|OUTLIVED|SPEC|RECOVERED|REPORTED|PLANNED) *(.*)`)
	attribute = regexp.MustCompile(`^=== ATTR +(\S+) (\S*) (.*)`)
	bare      = regexp.MustCompile(`^=== BARE (\S+) (.*):(\d+) (\w+) (\d+)$`)
	ofSuite   = regexp.MustCompile(`^=== (WHOLE|ALSO) (.*)`)
	byNumber  = regexp.MustCompile(`^=== (WRITER|BREAKS) (\d+)$`)
	result    = regexp.MustCompile(`^ *--- (PASS|FAIL|SKIP): (.*) \(([0-9.]+)s\)$`)
)

var colour = regexp.MustCompile(escape + `\[[0-9;]*m`)

// withoutColours drops the codes with which a test colours its output, because reports would quote them.
func withoutColours(text string) string {
	if !strings.Contains(text, escape) {
		return text
	}
	return colour.ReplaceAllString(text, "")
}

// Lines splits the output of tests into lines.
type Lines struct {
	Take func(Line)

	mask      *variables.Mask
	rest      []byte
	by        writer // of the current Write
	restBy    writer
	caller    writer // of the next failing call
	test      string
	writer    uint64 // the goroutine of the next messages
	inMessage bool   // the last line is part of one
}

// longestLine is the length at which a line is cut in two.
const longestLine = 1 << 20

// Write implements io.Writer. A test may leave a line open, so a frame begins a new one, too.
func (l *Lines) Write(b []byte) (int, error) {
	isLeftOpen := len(l.rest) > 0 && l.by != l.restBy // by another goroutine
	if isLeftOpen && (logged.Match(bytes.TrimPrefix(b, []byte(errorBegins))) || bytes.HasPrefix(b, []byte(continued))) {
		l.Flush()
	}
	for rest := b; len(rest) > 0; {
		if len(l.rest) == 0 {
			l.restBy = l.by
		}
		end := bytes.IndexAny(rest, "\n"+frame)
		if end < 0 {
			l.rest = append(l.rest, rest...)
			break
		}
		l.rest = append(l.rest, rest[:end]...)
		switch escapes := len(l.rest) - len(bytes.TrimRight(l.rest, escape)); {
		case rest[end] == '\n':
			l.end()
		case escapes%2 == 1:
			l.rest = append(l.rest, frame...)
		default:
			l.Flush()
			l.rest, l.restBy = append(l.rest, frame...), l.by
		}
		rest = rest[end+1:]
	}
	if len(l.rest) > longestLine {
		l.end()
	}
	return len(b), nil
}

// Flush ends a line that is open.
func (l *Lines) Flush() {
	if len(l.rest) > 0 {
		l.end()
	}
}

func (l *Lines) end() {
	text, framed := strings.CutPrefix(string(l.rest), frame)
	text, l.rest = withoutMarks.Replace(text), l.rest[:0]
	line := Line{Text: l.mask.Text(text), Test: l.test, by: l.restBy} // Test has no mask, because names say which test contains which
	l.inMessage = !framed && (logged.MatchString(line.Text) || l.inMessage && strings.HasPrefix(text, continued))
	if l.inMessage {
		line.goroutine = l.writer
	}
	if !framed {
		l.Take(line)
		return
	}
	if m := beginning.FindStringSubmatch(text); m != nil {
		line.Action, line.Test = strings.ToLower(m[1]), m[2]
	} else if m := result.FindStringSubmatch(text); m != nil {
		line.Action, line.Test = strings.ToLower(m[1]), m[2]
		line.Seconds, _ = strconv.ParseFloat(m[3], 64) // the pattern has only digits
	} else if m := attribute.FindStringSubmatch(text); m != nil {
		line.Action, line.Test, line.Key, line.Value = ActionAttr, m[1], l.mask.Text(m[2]), l.mask.Text(m[3])
	} else if m := bare.FindStringSubmatch(text); m != nil {
		line.Action, line.Test, line.call.file = actionBare, m[1], m[2]
		line.call.line, _ = strconv.Atoi(m[3]) // the pattern has only digits
		line.stops, line.goroutine = m[4] == "FailNow", numberOf(m[5])
	} else if m := ofSuite.FindStringSubmatch(text); m != nil {
		line.Action, line.Value = strings.ToLower(m[1]), l.mask.Text(m[2])
	} else if m := byNumber.FindStringSubmatch(text); m != nil {
		line.Action, line.goroutine = strings.ToLower(m[1]), numberOf(m[2])
	} else if text == "PASS" || text == "FAIL" {
		line.Action, line.Test = actionName, ""
	}
	switch line.Action {
	case actionWriter:
		l.writer = line.goroutine
		return
	case actionCaller:
		l.caller = line.by
		return
	case actionFails:
		line.by, l.caller = l.caller, unknownWriter
	}
	if !line.Hidden() || line.Action == actionName {
		l.test = line.Test
	}
	l.Take(line)
}

// numberOf returns the number of a goroutine, or 0 for another text.
func numberOf(digits string) uint64 {
	number, _ := strconv.ParseUint(digits, 10, 64)
	return number
}

// These are the actions that go test does not print.
const actionName, actionFails, actionBare, actionOutlived = "name", "fails", "bare", "outlived"

const (
	actionWriter = "writer" // Lines takes it itself
	actionCaller = "caller" // the same
	actionFailed = "failed" // the message of a failing call has ended

	actionSpec      = "spec"      // the last subtest is a spec of this suite
	actionBreaks    = "breaks"    // a goroutine of that spec fails
	actionRecovered = "recovered" // the last lines are a panic of this spec
	actionReported  = "reported"  // this suite has reported the last failure
	actionPlanned   = "planned"   // this spec must get a result
	actionWhole     = "whole"     // the current suite does not report its specs; Value says why
	actionAlso      = "also"      // it fails even without failing specs; Value says why
)

const (
	ActionAttr = "attr"
	// ActionCut says that the program has ended in a test, which will not run again.
	ActionCut = "cut"
	cutLine   = frame + "=== CUT "
)

// Hidden reports whether the line only tells the simulator about the others.
func (l Line) Hidden() bool {
	return slices.Contains([]string{actionName, actionFails, actionFailed, actionBare, actionOutlived}, l.Action) || l.isOfSpecs()
}

func (l Line) isOfSpecs() bool {
	switch l.Action {
	case actionSpec, actionBreaks, actionRecovered, actionReported, actionPlanned, actionWhole, actionAlso:
		return true
	}
	return false
}

// topLevel returns the test that has a subtest.
func topLevel(test string) string {
	top, _, _ := strings.Cut(test, "/")
	return top
}

// isInside reports whether a test is a subtest of another, at any depth.
func isInside(test, outer string) bool {
	return len(test) > len(outer) && test[len(outer)] == '/' && strings.HasPrefix(test, outer)
}

// withOuter yields a test, and then the tests around it.
func withOuter(test string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for end := len(test); end > 0 && yield(test[:end]); {
			end = strings.LastIndexByte(test[:end], '/')
		}
	}
}

// innermost returns those of some tests that have no subtest among others.
func innermost(tests, others []string) []string {
	return slices.DeleteFunc(slices.Clone(tests), func(test string) bool {
		return slices.ContainsFunc(others, func(other string) bool { return isInside(other, test) })
	})
}
