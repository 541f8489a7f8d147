package gotest

// A call of t.Error, t.Fatal or their like has a marker before and after its message. Other goroutines can log in between, and so
// can the String method of an argument. The failure is the last message of the calling goroutine, which begins with the call site.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// logged matches the first line of a message of package testing. Further lines begin with continued.
var logged = regexp.MustCompile(`^ {4}(\S+\.go):(\d+): ?(.*)`)

const continued = "        "

// message is such a call.
type message struct {
	test  string
	by    writer
	lines []string
	// next is the first message of the test after the marker, from any goroutine. It names the failure if by is unknown.
	next  []string
	began moment
	order *snapshot
}

// isGuessed reports whether a short next message stands for the call.
func (m *message) isGuessed() bool {
	return m.by == unknownWriter && len(m.next) > 0 && len(m.next) <= excerptLines
}

func (j *judge) beginMessage(l Line) {
	j.endMessage()
	j.fail(l.Test)
	j.message = &message{test: l.Test, by: l.by, began: j.world.now(), order: cmp.Or(j.suite.broken, j.order.now())}
	if l.by != unknownWriter {
		j.calls = append(j.calls, j.message)
	}
}

// addToMessage reports whether a line belongs to a failing call.
func (j *judge) addToMessage(l Line) (belongs bool) {
	if m := j.message; m != nil {
		switch isFirst, writing := len(m.next) == 0, j.callBy(l.by); {
		case isFirst && writing != nil && writing != m && logged.MatchString(l.Text): // an entry for that call must not cover this one
			j.endMessage()
		case isFirst && l.Test == m.test && logged.MatchString(l.Text), !isFirst && strings.HasPrefix(l.Text, continued):
			m.next = append(m.next, l.Text)
		case !isFirst, l.Action == "fail":
			j.endMessage()
		}
	}
	m := j.callBy(l.by)
	switch {
	case m == nil:
		return j.message != nil && j.message.by == unknownWriter
	case logged.MatchString(l.Text):
		m.lines = []string{l.Text}
	case m.lines != nil && strings.HasPrefix(l.Text, continued):
		m.lines = append(m.lines, l.Text)
	}
	return true
}

// callBy returns the innermost failing call of a goroutine, or nil.
func (j *judge) callBy(w writer) *message {
	for _, m := range slices.Backward(j.calls) {
		if m.by == w {
			return m
		}
	}
	return nil
}

// endCall takes the marker after a message. m may be nil.
func (j *judge) endCall(m *message) {
	j.calls = slices.DeleteFunc(j.calls, func(open *message) bool { return open == m })
	switch {
	case m == nil:
	case m.lines == nil && m == j.message: // TestMain may send the output through a pipe
		m.by = unknownWriter
	default:
		j.findMessage(m)
	}
}

// endMessage completes message.next.
func (j *judge) endMessage() {
	m := j.message
	j.message = nil
	if m != nil && m.by == unknownWriter {
		m.lines = m.next
		j.findMessage(m)
	}
}

// endCalls takes the end of the output.
func (j *judge) endCalls() {
	j.endMessage()
	for len(j.calls) > 0 {
		j.endCall(j.calls[0])
	}
	j.endBare(Line{})
}

func (j *judge) findMessage(m *message) {
	f := failure{rule: ruleFailed, test: m.test, text: "it fails", began: m.began, order: m.order}
	if len(m.lines) > 0 {
		f.text = strings.Join(strings.Fields(strings.Join(m.lines, " ")), " ")
		f.message = withoutTrace(m.lines)
		j.since[m.test] = j.since[m.test].afterCall(siteOf(m.lines[0]), m.by)
		if j.hasRace && siteOf(m.lines[0]).file == "testing.go" && strings.HasSuffix(f.text, raceMessage) {
			return
		}
	}
	f.mark = j.markOf(m.test, m.lines)
	j.find(f)
}

// labelled matches a line that begins a part of testify's messages. Its further lines have spaces in place of the label.
var labelled = regexp.MustCompile(`^ *\t([A-Z][A-Za-z ]*): *\t(.*)`)

// withoutTrace returns a message that has such parts with its reason first: without the paths of its callers, and without the
// name of its test. It returns "" for any other message.
func withoutTrace(lines []string) string {
	var kept []string
	label := ""
	for _, line := range lines {
		if part := labelled.FindStringSubmatch(line); part != nil {
			label, line = part[1], part[2]
			if label != "Error" {
				line = label + ": " + line
			}
		}
		if label != "Error Trace" && label != "Test" {
			kept = append(kept, line)
		}
	}
	if label == "" {
		return ""
	}
	return strings.Join(kept, " ")
}

func (j *judge) markOf(test string, message []string) string {
	if len(message) == 0 {
		return test
	}
	return test + ": " + j.world.system.module.assertionOf(j.world.withoutInputs(message))
}
