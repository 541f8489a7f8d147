package gotest

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/servers/dump"
	"raftsim/internal/servers/logs"
	"raftsim/internal/servers/native"
)

const ruleFailed, rulePanicked, ruleExited, ruleStuck = "failed", "panicked", "exited", "stuck"

// TestOf returns the test or subtest that has a violation, or "".
func TestOf(v checker.Violation) string {
	if test, _, _ := strings.Cut(v.Detail, ": "); !strings.Contains(test, " ") {
		return test
	}
	return ""
}

// judge finds the failures in the output of a run. Each failing assertion is one.
type judge struct {
	Lines
	world  *world
	counts Counts
	begun  string // the last top-level test
	none   bool   // --run has selected no test, or no subtest

	tail          []string        // the last lines since that test began
	last          Line            // the last one that is not empty
	failed        map[string]bool // tests with a failure, also one of a subtest
	running       []string        // tests that have begun, and neither ended nor paused
	ended         bool            // the last test has
	message       *message        // that a failing test is writing
	silent        string          // a test that has failed without a message, unless a panic follows
	beforeSilence Line
}

// message is the call of t.Error, t.Fatal or their like.
type message struct {
	test  string
	lines []string
}

const (
	tailLines    = 5000 // hold the stacks of a panic
	excerptLines = 15
)

// logged matches the first line of a message of package testing.
var logged = regexp.MustCompile(`^ {4}(\S+\.go):(\d+): ?(.*)`)

func (j *judge) take(l Line) {
	if m := j.message; m != nil {
		switch first := len(m.lines) == 0; {
		case first && l.Test == m.test && logged.MatchString(l.Text), !first && strings.HasPrefix(l.Text, "        "):
			m.lines = append(m.lines, l.Text)
		case !first, l.Action == "fail":
			j.endMessage()
		}
	}
	j.follow(l)
	if l.Hidden() {
		return
	}
	if strings.TrimSpace(l.Text) != "" {
		j.last = l
	}
	if j.tail = append(j.tail, l.Text); len(j.tail) == 2*tailLines {
		j.tail = slices.Delete(j.tail, 0, tailLines)
	}
	j.world.logged(l.Text)
}

// follow notes what a line says about the tests.
func (j *judge) follow(l Line) {
	switch l.Action {
	case "":
		j.none = j.none || l.Text == "testing: warning: no tests to run" && len(j.running) == 0
		return
	case actionName:
		j.ended = j.ended || l.Text == "PASS" || l.Text == "FAIL"
		return
	case actionFails:
		j.endMessage()
		j.fail(l.Test)
		j.message = &message{test: l.Test}
		return
	case "run", "cont":
		j.running = append(j.running, l.Test)
		if j.endSilence(); l.Action == "run" && topLevel(l.Test) == l.Test {
			j.begun, j.tail, j.ended = l.Test, j.tail[:0], false
		}
		return
	case "pass":
		j.counts.Passed++
	case "skip":
		j.counts.Skipped++
	case "fail":
		if j.counts.Failed++; !j.failed[l.Test] {
			j.endSilence()
			j.fail(l.Test)
			j.silent, j.beforeSilence = l.Test, j.last
		}
	}
	j.running = slices.DeleteFunc(j.running, func(test string) bool { return test == l.Test })
}

// fail notes a failure in a test, and in the tests around it.
func (j *judge) fail(test string) {
	for end := len(test); end > 0; end = strings.LastIndexByte(test[:end], '/') {
		j.failed[test[:end]] = true
	}
}

// current returns the test that runs, or "" if there is none or several run in parallel.
func (j *judge) current() (test string) {
	for _, name := range j.running {
		if test != "" && !strings.HasPrefix(name, test+"/") {
			return ""
		}
		test = name
	}
	return test
}

func (j *judge) endMessage() {
	m := j.message
	if j.message = nil; m == nil {
		return
	}
	text, mark := "it fails", m.test
	if len(m.lines) > 0 {
		text = strings.Join(strings.Fields(strings.Join(m.lines, " ")), " ")
		mark += ": " + j.assertionOf(m)
	}
	j.find(ruleFailed, m.test, text, mark, "")
}

// assertionOf names a failing call by its line of source, which outlasts changes of other lines. If that line passes on
// an error or a text, the words of the message follow.
func (j *judge) assertionOf(m *message) string {
	parts := logged.FindStringSubmatch(m.lines[0])
	number, _ := strconv.Atoi(parts[2]) // the pattern has only digits
	source, words := j.world.system.module.line(parts[1], number), logs.Words(parts[3])
	switch {
	case source == "":
		return logs.Words(parts[3]+strings.Join(m.lines[1:], "")) + ", in " + parts[1]
	case words != "" && (!strings.Contains(source, `"`) || strings.Contains(source, "err")):
		return source + ": " + words
	}
	return source
}

func (j *judge) endSilence() {
	if test := j.silent; test != "" {
		j.silent = ""
		text := "it fails without a message"
		if l := j.beforeSilence; l.Action == "" && l.Test == test { // a helper may print in place of t.Error
			text = "it fails after: " + strings.TrimSpace(l.Text)
		}
		j.find(ruleFailed, test, text, test, "")
	}
}

// end judges how the program has ended. It returns an error if the simulator could not go on.
func (j *judge) end(exit native.Exit) error {
	j.Flush()
	j.endMessage()
	text, test := strings.Join(j.tail, "\n"), cmp.Or(j.silent, j.current())
	limit, _ := errors.AsType[*native.LimitError](exit.Err)
	crash := logs.Crash(text)
	_, stacks, _ := strings.Cut(text, "\ngoroutine ")
	switch {
	case limit != nil && (limit.Limit == native.Spin || limit.Limit == native.Memory):
		j.find(ruleStuck, test, limit.Error(), topLevel(test), limit.Stacks)
	case errors.Is(exit.Err, native.ErrStuck):
		j.find(ruleStuck, test, exit.Err.Error(), topLevel(test), "goroutine "+stacks)
	case exit.Err != nil && test != "":
		return fmt.Errorf("in %s (--skip leaves out a test): %w", test, exit.Err)
	case exit.Err != nil:
		return exit.Err
	case exit == native.Exit{}:
	case crash != nil && strings.Contains(crash.Text, "test timed out after"):
		j.find(ruleStuck, test, firstLine(crash.Text), topLevel(test), "goroutine "+stacks)
	case crash != nil && exit.Code != 1:
		j.find(rulePanicked, test, firstLine(crash.Text), crash.Mark, "goroutine "+crash.Stack)
	case exit.Signal != 0:
		j.find(ruleExited, test, fmt.Sprintf("signal %d has ended the tests", exit.Signal), "", "")
	case !j.ended || len(j.failed) == 0: // as after log.Fatal
		j.endSilence()
		j.find(ruleExited, j.current(), fmt.Sprintf("exit code %d after: %s", exit.Code, j.last.Text), logs.WordsOfLine(j.last.Text), "")
	default:
		j.endSilence()
	}
	return nil
}

func firstLine(text string) string {
	first, _, _ := strings.Cut(text, "\n")
	return first
}

// find adds a violation, and keeps the end of the log before it. stacks replaces those in the log.
func (j *judge) find(rule, test, text, mark, stacks string) {
	const mostBytes = 1000
	if len(text) > mostBytes {
		text = strings.ToValidUTF8(text[:mostBytes], "") + " ..."
	}
	lines := j.tail
	if stacks != "" {
		if at := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "goroutine ") }); at >= 0 {
			lines = lines[:at]
		}
		stacks = dump.GroupStacks(stacks)
	}
	excerpt := strings.TrimRight(strings.Join(lines[max(0, len(lines)-excerptLines):], "\n")+"\n"+stacks, "\n")
	j.world.find(checker.Violation{Property: checker.Test, Rule: rule, Detail: cmp.Or(test, "in no single test") + ": " + text, Mark: logs.Shortened(mark)}, excerpt, stacks)
}
