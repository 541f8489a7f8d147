package gotest

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/crash/panicstack"
	"raftsim/sim"
)

const ruleFailed, rulePanicked, ruleExited, ruleStuck = "failed", "panicked", "exited", "stuck"

// judge finds the failures in the output of one start of the program. Each failing assertion is one.
type judge struct {
	Lines
	world *world
	begun string // the last top-level test
	none  bool   // --run has selected no test, or no subtest
	// rechecks: the tests have their results. This start only shows what TestMain and the goroutines of passed tests do.
	rechecks bool
	watch    watch
	owners   owners
	hasRace  bool
	suite    suite
	order    *order
	changed  moment // when a test has last begun or ended

	tail          []string            // the last lines since that test began
	last          Line                // the last one that is not empty
	afterEnd      string              // the last one after the last test
	results       []Line              // of the tests that have ended
	failed        map[string]bool     // tests with a failure, also one of a subtest
	open          []string            // tests that have begun, and not ended
	running       []string            // those that have not paused
	falling       map[string][]string // by top-level test: its last subtest that failed, and those around it that failed since
	ended         bool                // the last test has
	message       *message            // the newest failing call, until it has its next message
	calls         []*message          // the failing calls of known goroutines that have not ended
	silent        string              // a test that has failed without a call, as an example does, unless a panic follows
	silentBy      writer
	beforeSilence Line
	afterSilence  []string // the lines of that test after its result
	bare          *bareCall
	since         map[string]sinceFailure // by test
	said          map[string]string       // by test: its last message
}

func newJudge(w *world) *judge {
	j := &judge{world: w, failed: map[string]bool{}, falling: map[string][]string{}, since: map[string]sinceFailure{}, said: map[string]string{}}
	j.Take, j.mask, j.changed = j.take, w.system.mask, w.now()
	return j
}

// moment is a step of a run with its time. The zero value is the current one.
type moment struct {
	step uint64
	at   int64
}

const (
	tailLines    = 5000 // hold the stacks of a panic
	excerptLines = 15
)

func (j *judge) take(l Line) {
	if l.Action == actionFailed {
		j.endCall(j.callBy(l.by))
		return
	}
	if l.Action != actionName {
		j.endBare(l)
	}
	isOfFailure := j.addToMessage(l)
	open, running := len(j.open), len(j.running)
	j.follow(l)
	if len(j.open) != open || len(j.running) != running {
		j.changed = j.world.now()
	}
	j.noteMessage(l)
	if l.Hidden() {
		return
	}
	if strings.TrimSpace(l.Text) != "" {
		j.last = l
		if l.Action == "" && !isOfFailure {
			j.since[l.Test] = j.since[l.Test].with(l)
		}
		if j.ended {
			j.afterEnd = l.Text
		}
	}
	if j.silent != "" && l.Test == j.silent && l.Action == "" && len(j.afterSilence) < tailLines {
		j.afterSilence = append(j.afterSilence, l.Text)
	}
	j.tail = append(j.tail, l.Text)
	if len(j.tail) >= 2*tailLines && len(j.tail)%tailLines == 0 {
		j.trimTail()
	}
	j.world.logged(withoutColours(l.Text))
}

// trimTail drops old lines. The stacks of a crash can be far longer than the tail, and their start says what has happened.
func (j *judge) trimTail() {
	const longestStack, mostLines = 300, 40 * tailLines
	switch end := len(j.tail); {
	case !slices.ContainsFunc(j.tail[end-longestStack:], panicstack.IsHead):
		j.tail = slices.Delete(j.tail, 0, end-tailLines)
	case end >= mostLines:
		j.tail = slices.Delete(j.tail, end/2, end-tailLines)
	}
}

// follow notes what a line says about the tests.
func (j *judge) follow(l Line) {
	if l.isOfSpecs() {
		j.followSpec(l)
		return
	}
	switch l.Action {
	case "":
		j.none = j.none || l.Text == "testing: warning: no tests to run" && len(j.running) == 0
		return
	case actionName:
		j.ended = j.ended || l.Text == "PASS" || l.Text == "FAIL"
		return
	case ActionAttr, ActionCut:
		return
	case actionFails:
		j.beginMessage(l)
		return
	case actionBare:
		j.endMessage()
		j.beginBare(l)
		return
	case actionOutlived:
		j.findOutlived()
		return
	case "run":
		j.begin(l.Test)
		return
	case "cont":
		j.endSilence()
		j.running = append(j.running, l.Test)
		return
	case "fail":
		j.fall(l.Test, l.by)
	}
	isMeant := func(test string) bool { return test == l.Test }
	j.running = slices.DeleteFunc(j.running, isMeant)
	if l.Action != "pause" {
		j.open = slices.DeleteFunc(j.open, isMeant)
		j.results = append(j.results, l)
		delete(j.since, l.Test)
	}
}

func (j *judge) begin(test string) {
	j.endSilence()
	j.open = append(j.open, test)
	j.running = append(j.running, test)
	delete(j.falling, topLevel(test))
	if topLevel(test) == test {
		j.begun, j.tail, j.ended, j.afterEnd = test, j.tail[:0], false, ""
		j.world.begun = append(j.world.begun, test)
		j.suite.broken = nil
		j.order.begin()
	}
}

// fall takes the result of a test that has failed.
func (j *judge) fall(test string, by writer) {
	chain := j.falling[topLevel(test)]
	if len(chain) > 0 && !isInside(chain[len(chain)-1], test) {
		chain = nil
	}
	j.falling[topLevel(test)] = append(chain, test)
	if !j.failed[test] {
		j.endSilence()
		j.fail(test)
		j.silent, j.beforeSilence, j.afterSilence = test, j.last, nil
		j.silentBy = by
	}
}

// fail notes a failure in a test, and in the tests around it.
func (j *judge) fail(test string) {
	for name := range withOuter(test) {
		j.failed[name] = true
	}
}

// current returns the test that runs, or "" if there is none or several run in parallel.
func (j *judge) current() string {
	if tests := innermost(j.running, j.running); len(tests) == 1 {
		return tests[0]
	}
	return ""
}

func (j *judge) endSilence() {
	test := j.silent
	if test == "" {
		return
	}
	j.silent = ""
	f := failure{rule: ruleFailed, test: test, text: "it fails without a message", mark: test}
	if l := j.beforeSilence; l.Action == "" && l.Test == test && l.by == j.silentBy { // a helper may print in place of t.Error
		f.text, f.mark = "it fails after: "+strings.TrimSpace(l.Text), joined(test, wordsOf(l.Text))
	}
	f.message = wrongOutputIn(j.afterSilence)
	if got := outputOfExample(j.afterSilence); f.message != "" {
		f.mark = joined(test, wordsOf("got "+got))
	}
	j.find(f)
}

// failure is a violation as the output shows it.
type failure struct {
	rule, test, text string
	message          string // for people, if text lacks a part
	remark           string // follows the message
	mark             string // see marks.go
	olderMark        string // see names.AddOlder; "" if it is the same
	stacks           string // replace those in the log
	isGrouped        bool   // they have the form of dump.GroupStacks
	calls            string // for the fingerprint
	cause            string // see causeOf
	began            moment
	order            *snapshot // nil for the current one
	goroutine        uint64    // of a panic
	isBeside         bool      // it is of a goroutine that does not run a test
	waitsForLock     bool      // its test is stuck there
	isCostly         bool      // see checker.Harm
}

// violation returns the part of its violation that needs nothing else of the run.
func (f failure) violation() checker.Violation {
	v := checker.Violation{Property: checker.Test, Rule: f.rule, Test: f.test, Cause: f.cause}
	v.Parts.Failure, v.Harm.Deadlock, v.Harm.Costly = f.text, f.waitsForLock, f.isCostly
	v.Detail = cmp.Or(f.test, "in no single test") + ": " + f.text
	if call := logged.FindStringSubmatch("    " + f.text); call != nil {
		v.Parts.Line = call[1] + ":" + call[2]
	}
	return v
}

// shown returns the checker.Violation.Message.
func (f failure) shown() string {
	const mostShown = 400
	words := strings.Fields(withoutColours(cmp.Or(f.message, f.text)))
	return sim.Printable(shortened(strings.Join(words, " "), mostShown))
}

// mostBytes bounds the text of a failure.
const mostBytes = 1000

func shortened(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:bytes], "") + " ..."
}

// find adds a violation, and keeps the end of the log before it.
func (j *judge) find(f failure) {
	if j.rechecks && !j.ended && !f.isBeside {
		return
	}
	f = j.suite.rename(f)
	if note := j.suite.noteOn(f.test); note != "" && f.rule != ruleRace {
		j.giveUp(note)
	}
	f.cause = causeOf(f, j.world.system.Package.Name)
	f.text = shortened(f.text, mostBytes)
	lines, calls := j.tail, f.calls
	if f.rule == rulePanicked {
		calls = dump.Calls(f.stacks)
		f.message = strings.TrimSuffix(f.text+", in "+dump.LineOfPanic(f.stacks), ", in ")
	}
	if f.remark != "" {
		f.message = cmp.Or(f.message, f.text) + "; " + f.remark
	}
	if f.stacks != "" && !f.isGrouped {
		if at := slices.IndexFunc(lines, panicstack.IsHead); at >= 0 {
			lines = lines[:at]
		}
		f.stacks = dump.GroupStacks(f.stacks)
	}
	excerpt := strings.TrimRight(strings.Join(lines[max(0, len(lines)-excerptLines):], "\n")+"\n"+f.stacks, "\n")
	v := f.violation()
	when := cmp.Or(f.began, j.world.now())
	v.Step, v.At = when.step, when.at
	v.Mark = j.wholeMark(f, f.mark)
	names.AddOlder(&v, j.wholeMark(f, cmp.Or(f.olderMark, panicstack.OtherWording(f.mark))))
	v.Fingerprint.Calls = calls
	v.Message = f.shown()
	if f.order == nil {
		f.order = j.order.beforePanic(f.goroutine)
	}
	j.order.tell(f.order, v.Detail)
	j.world.find(v, withoutColours(excerpt), f.stacks)
}

func (j *judge) wholeMark(f failure, mark string) string {
	if f.rule == rulePanicked { // that mark has the function, with its package
		return logs.Shortened(mark)
	}
	return inPackage(logs.Shortened(mark), j.world.system.Package.Name)
}
