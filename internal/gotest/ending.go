package gotest

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/crash/panicstack"
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// ending is how a start of the program has ended.
type ending struct {
	whole      bool     // it came after the last test
	failsAfter bool     // the program has failed after that, by more than the exit code for failed tests
	isBeside   bool     // a goroutine that does not run a test has crashed
	culprits   []string // the tests that have ended the program, if that is certain
	unwound    []string // the tests around a panic: they have a result, but have not come to their end
	refusal    string   // what the simulator lacks, if that has ended the program
}

// wrongFlag matches the errors of package flag.
var wrongFlag = regexp.MustCompile(`(?m)^(flag provided but not defined: |flag needs an argument: |bad flag syntax: |invalid (boolean )?value ".*" for (flag )?-).*`)

// end judges how the program has ended. It returns an error if the real machine has failed.
func (j *judge) end(exit native.Exit) (ending, error) {
	j.Flush()
	j.endCalls()
	j.endSpecs()
	e := ending{whole: len(j.open) == 0 && (j.ended || exit == native.Exit{})}
	text := strings.Join(j.tail, "\n")
	_, stacks, _ := strings.Cut(text, "\ngoroutine ")
	limit, _ := errors.AsType[*native.LimitError](exit.Err)
	crash := logs.Crash(text)
	if exit.Err != nil || exit.Code <= 1 && exit.Signal == 0 { // the program has only logged a panic
		crash = nil
	}
	if crash != nil && isInTest(crash) && len(j.results) > 0 {
		return j.endWithPanic(crash), nil
	}
	j.endSilence()
	switch {
	case limit != nil && (limit.Limit == native.Hang || limit.Limit == native.Lost):
		return e, exit.Err
	case limit != nil:
		e.culprits = j.soleTest()
		j.findEnd(failure{rule: ruleStuck, text: limit.Error(), mark: markOfLimit(limit.Limit), stacks: limit.Stacks})
	case errors.Is(exit.Err, native.ErrDeadlock):
		e.culprits = j.watch.culprits
	case errors.Is(exit.Err, native.ErrStuck):
		e.culprits = j.findStuck(exit.Err.Error()+whyStuck(dump.ReadGoroutines("goroutine "+stacks)), stacks)
	case exit.Err != nil:
		e.culprits, e.refusal = j.soleTest(), strings.Join(strings.Fields(exit.Err.Error()), " ")
	case crash != nil && strings.Contains(crash.Text, "test timed out after"):
		why := cmp.Or(whyStuck(j.watch.atTimeout), whyStuck(dump.ReadGoroutines("goroutine "+stacks)))
		e.culprits = j.findStuck(firstLine(crash.Text)+why, stacks)
	case crash != nil:
		e.isBeside = true
		j.findBeside(crash)
	case exit.Signal != 0:
		j.findEnd(failure{rule: ruleExited, text: fmt.Sprintf("signal %d has ended the tests", exit.Signal), mark: fmt.Sprint("signal ", exit.Signal)})
	case e.whole && (exit.Code == 0 || exit.Code == 1 && (len(j.failed) > 0 || j.hasRace)):
		return e, nil
	case exit.Code == 2 && len(j.world.begun) == 0 && len(j.world.flags.Args) > 0 && wrongFlag.MatchString(text):
		return e, fmt.Errorf("the tests refuse the words after -args: %s", wrongFlag.FindString(text))
	default: // as after log.Fatal
		j.findExit(exit.Code)
	}
	e.failsAfter = e.whole
	return e, nil
}

// registers matches what follows the line of a call in the stacks after a signal.
var registers = regexp.MustCompile(` fp=0x.*`)

// whereAt names the tests that ran when the caller stopped the program, and the line of a loop without a pause.
func (j *judge) whereAt(exit native.Exit) string {
	j.Flush()
	where := cmp.Or(strings.Join(innermost(j.running, j.running), ", "), "no test")
	if limit, ok := errors.AsType[*native.LimitError](exit.Err); ok {
		for _, g := range dump.ReadGoroutines(registers.ReplaceAllString(limit.Stacks, "")) {
			if strings.HasPrefix(g.State, "running") {
				return where + ", at " + g.Stack.String()
			}
		}
	}
	return where
}

// failedBefore names the first failures of a run that the caller has stopped, because that run has no result.
func (j *judge) failedBefore() (text string) {
	const mostNamed = 5
	j.endCalls()
	j.endSilence()
	all := j.world.stage.Findings.All()
	for _, v := range all[:min(len(all), mostNamed)] {
		text += "; failed before: " + sim.Printable(v.Detail)
	}
	return text
}

// isInTest reports whether package testing has seen a panic. It then prints the results of that test and of those around it.
func isInTest(crash *logs.Panic) bool {
	stack, _, _ := strings.Cut(crash.Stack, "\n\n") // of the first goroutine
	isTest := strings.Contains(stack, "testing.tRunner.func") && !strings.Contains(stack, "testing.testingSynctestTest")
	isExample := strings.Contains(stack, ".processRunResult(")
	return strings.HasPrefix(crash.Text, "panic: ") && (isTest || isExample)
}

// endWithPanic is end for such a panic.
func (j *judge) endWithPanic(crash *logs.Panic) ending {
	chain := j.falling[topLevel(j.results[len(j.results)-1].Test)]
	if len(chain) == 0 {
		j.endSilence()
		j.find(panicOf(j.current(), crash))
		return ending{}
	}
	if strings.Contains(crash.Stack, "created by testing.(*T).Run in goroutine 1\n") { // its subtests have failed on their own
		chain = chain[len(chain)-1:]
	}
	if j.silent != chain[0] {
		j.endSilence()
	}
	j.find(panicOf(chain[0], crash))
	return ending{culprits: chain[:1], unwound: chain[1:]}
}

// findBeside adds the crash of a goroutine that does not run a test.
func (j *judge) findBeside(crash *logs.Panic) {
	test, remark := j.blamed()
	f := panicOf(test, crash)
	f.isBeside, f.remark = true, remark
	j.find(f)
}

// findOutlived adds a panic that has ended only its goroutine. Its lines say nothing about the end of the program.
func (j *judge) findOutlived() {
	if crash := logs.Crash(strings.Join(j.tail, "\n")); crash != nil {
		j.findBeside(crash)
	}
	j.tail, j.afterEnd, j.owners.crashed = j.tail[:0], "", ""
}

func panicOf(test string, crash *logs.Panic) failure {
	stacks := "goroutine " + crash.Stack
	head, _, _ := panicstack.CutHead(stacks)
	return failure{rule: rulePanicked, test: test, text: firstLine(crash.Text), mark: crash.Mark, stacks: stacks, goroutine: head.ID}
}

// soleTest returns the current test as a list.
func (j *judge) soleTest() []string { return strings.Fields(j.current()) }

const markOfSpin = "computes without a pause"

func markOfLimit(limit native.Limit) string {
	if limit == native.Memory {
		return "needs too much memory"
	}
	return markOfSpin
}

const markOfStuck = "does not end"

// findStuck adds a violation for each test that runs at the timeout, and returns these tests.
func (j *judge) findStuck(text, stacks string) []string {
	f := failure{rule: ruleStuck, text: text, mark: markOfStuck, stacks: "goroutine " + stacks, isCostly: j.isCostly()}
	tests := innermost(j.running, j.open) // the others wait for their subtests
	if len(tests) == 0 {
		tests = innermost(j.running, j.running)
	}
	if len(tests) == 0 {
		j.findEnd(f)
	}
	for _, test := range tests {
		f.test, f.mark = test, joined(test, markOfStuck)
		j.find(f)
	}
	return tests
}

func (j *judge) findExit(code int) {
	line := j.last.Text
	f := failure{rule: ruleExited, mark: fmt.Sprint("exit code ", code)}
	if j.ended {
		line = j.afterEnd
	} else if j.last.Action != "" { // it is a line of package testing
		line = ""
	}
	f.text = f.mark + " after: " + cmp.Or(line, j.last.Text)
	f.mark = joined(f.mark, logs.WordsOfLine(line))
	if isLeftOver := j.owners.crashed != "" && !slices.Contains(j.running, j.owners.crashed); isLeftOver {
		f.test, f.remark = j.blamed()
	}
	j.findEnd(f)
}

// findEnd adds a failure that has ended the program, and puts its test before its mark. If several tests run, a later start
// repeats the failure in one of them, and that is not a second finding. f has a test only if that one does not run any more.
func (j *judge) findEnd(f failure) {
	w, cause, owner := j.world, f.mark, f.test
	f.test = j.current()
	where := f.test
	switch {
	case f.test != "" && cause == w.unnamed:
		if len(j.results) == 0 { // no further start will repeat it
			w.unnamed = ""
		}
		return
	case f.test != "":
	case len(j.running) > 0:
		where, w.unnamed = "parallel tests", cause
	case j.ended:
		where = "after the tests"
	default:
		where = "outside the tests"
	}
	f.mark = joined(where, cause)
	if owner != "" {
		f.test, f.mark, f.olderMark = owner, joined(owner, cause), f.mark
	}
	j.find(f)
}

func firstLine(text string) string {
	first, _, _ := strings.Cut(text, "\n")
	return first
}
