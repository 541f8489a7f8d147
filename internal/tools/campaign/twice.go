package campaign

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/sim"
)

// DivergedError reports that two runs of the same case differ. It has the first difference and its
// likely cause. The text of Error is complete. A report that has already named the finding prints
// Explain instead.
type DivergedError struct {
	Scenario string
	Seed     uint64
	Digests  [2]uint64
	Finding  string         // the violation of the first run in one sentence; "" if it has none
	Where    sim.Difference // zero if no two traced runs differed
	Cause    string         // the likely cause in one sentence; "" if no cause was looked for
	Traced   int            // number of runs that were traced to find the difference
}

// Error returns the whole explanation in several lines.
func (e *DivergedError) Error() string {
	text := fmt.Sprintf("%s, seed %s: not deterministic", e.Scenario, scenarios.FormatSeed(e.Seed))
	if e.Digests[0] != e.Digests[1] {
		text += fmt.Sprintf(": digest %s, then %s", scenarios.FormatDigest(e.Digests[0]), scenarios.FormatDigest(e.Digests[1]))
	}
	if lines := e.Explain(); len(lines) > 0 {
		text += "; " + strings.Join(lines, "\n")
	}
	if e.Finding != "" {
		text += "\n  the first run broke: " + e.Finding
	}
	return text
}

// Explain returns lines about the first difference and its likely cause. All lines except the first
// are indented.
func (e *DivergedError) Explain() []string {
	var lines []string
	if e.Where != (sim.Difference{}) {
		lines = strings.Split(e.Where.String(), "\n")
		if e.Where.A == e.Where.B {
			lines = append(lines, "  (the lines are equal; the bytes of the message differ)")
		}
	}
	switch {
	case e.Cause != "" && len(lines) > 0:
		lines = append(lines, "  likely cause: "+e.Cause)
	case e.Cause != "":
		lines = append(lines, "likely cause: "+e.Cause)
	}
	return lines
}

// Twice runs a case two times with the same runner and returns the first result. If the runs
// differ, it returns a *DivergedError.
func Twice(cat *scenarios.Catalogue, c *scenarios.Case, hang time.Duration) (*scenarios.Result, error) {
	runner := scenarios.NewRunner(cat)
	first, err := GuardedBy(runner, c, scenarios.RunOptions{}, hang)
	if err != nil {
		return nil, err
	}
	second, err := GuardedBy(runner, c, scenarios.RunOptions{}, hang)
	if err != nil {
		return nil, err
	}
	return first, compare(cat, [2]*scenarios.Case{c, c}, first, second, hang)
}

// Confirm runs a case again and records it. first is the result of the first run. found is the
// result for a seed file: the result of first, with the disturbances that the second run recorded.
// If the two runs differ, diverged explains the difference, and found is still valid. err is the
// error of the second run.
func Confirm(cat *scenarios.Catalogue, c *scenarios.Case, first *scenarios.Result, hang time.Duration) (found *scenarios.Result, diverged *DivergedError, err error) {
	again, err := Record(cat, c, hang)
	if err != nil {
		return nil, nil, err
	}
	for _, v := range first.Violations { // Known.addRepeats may have added it
		isRepeated := func(o checker.Violation) bool {
			return o.Repeats != "" && o.Step == v.Step && o.Identity() == v.Identity()
		}
		if slices.ContainsFunc(again.Violations, isRepeated) && !listsViolation(again.Violations, v) {
			again.Violations = append(slices.Clip(again.Violations), v)
		}
	}
	again.Accept(func(v checker.Violation) bool {
		return !listsViolation(first.Violations, v) &&
			slices.ContainsFunc(first.Known, func(known checker.Violation) bool { return known.Signature() == v.Signature() })
	})
	if same(first, again) {
		return again, nil, nil
	}
	with := *first
	with.Recorded = again.Recorded
	return &with, Diverged(cat, c, first, again, hang), nil
}

// listsViolation reports whether a list has a violation. A checkpoint keeps no repetitions, and a first run may lack
// remarks, so these do not count.
func listsViolation(list []checker.Violation, v checker.Violation) bool {
	return slices.ContainsFunc(list, func(other checker.Violation) bool {
		other.Repeats = v.Repeats
		return other.WithoutRemark() == v.WithoutRemark()
	})
}

// Diverged looks for the first difference between two runs of a case with different results, and
// for its likely cause. It makes more runs for that. Each may take as long as hang.
func Diverged(cat *scenarios.Catalogue, c *scenarios.Case, first, second *scenarios.Result, hang time.Duration) *DivergedError {
	return diverged(cat, [2]*scenarios.Case{c, c}, first, second, hang)
}

// compare returns nil if two results are from equal runs, and a *DivergedError otherwise.
func compare(cat *scenarios.Catalogue, cases [2]*scenarios.Case, a, b *scenarios.Result, hang time.Duration) error {
	if same(a, b) {
		return nil
	}
	return diverged(cat, cases, a, b, hang)
}

func same(a, b *scenarios.Result) bool {
	return a.Digest == b.Digest && a.Steps == b.Steps && a.Verdict == b.Verdict && a.Signature == b.Signature
}

// tracedRuns is the number of runs to compare with the first traced one. Two runs may agree by
// chance: a map with two keys has only two orders.
const tracedRuns = 5

// tracedSteps limits the memory of a traced run to about 200 MB. Most runs have fewer than 50,000
// steps.
const tracedSteps = 1_000_000

func diverged(cat *scenarios.Catalogue, cases [2]*scenarios.Case, a, b *scenarios.Result, hang time.Duration) *DivergedError {
	e := &DivergedError{Scenario: cases[0].Scenario, Seed: cases[0].Seed, Digests: [2]uint64{a.Digest, b.Digest}}
	if v, ok := a.Primary(); ok {
		e.Finding = ViolationLine(v)
	}
	if a.Digest == b.Digest && a.Steps == b.Steps {
		e.Cause = fmt.Sprintf("both runs took the same steps, and the checkers first said %s and then %s: the model of the application %s",
			verdict(a), verdict(b), dependsOnMore("input"))
		return e
	}
	runner := scenarios.NewRunner(cat)
	trace := func(c *scenarios.Case) (*sim.Trail, error) {
		trail := &sim.Trail{Most: tracedSteps}
		_, err := GuardedBy(runner, c, scenarios.RunOptions{Tracer: trail}, hang)
		e.Traced++
		return trail, err
	}
	first, err := trace(cases[0])
	for i := 0; i < tracedRuns && err == nil; i++ {
		var next *sim.Trail
		if next, err = trace(cases[1]); err != nil {
			break
		}
		if where, differ := sim.FirstDifference(first, next); differ {
			e.Where, e.Cause = where, cause(&where)
			return e
		}
	}
	switch {
	case err != nil:
		e.Cause = fmt.Sprintf("not found: run %d with a trace failed: %v", e.Traced, err)
	case alone(a) || alone(b):
		e.Cause = "servers that applied the same entries have different states in one and the same run: the state machine " + dependsOnMore("commands")
	default:
		e.Cause = fmt.Sprintf("not found: %d more runs with a trace agreed with each other in their first %d steps. Look for code of the scenario that %s",
			e.Traced, min(a.Steps, tracedSteps), dependsOnMore("input"))
	}
	return e
}

func verdict(r *scenarios.Result) string {
	return strings.TrimSpace(r.Verdict.String() + " " + r.Signature)
}

// alone reports whether the states of servers differ although they applied the same entries.
func alone(r *scenarios.Result) bool {
	found := false
	for _, v := range r.Violations {
		switch {
		case v.Signature() == "SMS/state-differs":
			found = true
		case v.Property == checker.StateMachineSafety, v.Property == checker.LogMatching, v.Property == checker.ExactlyOnce:
			return false
		}
	}
	return found
}

func dependsOnMore(than string) string {
	return "depends on something besides its " + than + ", such as time, map order, a global variable or math/rand"
}

// cause returns the likely cause of a difference. All earlier steps and states are equal, so the
// cause is in the code that produced the first different step or state.
func cause(d *sim.Difference) string {
	a, b := &d.States[0], &d.States[1]
	machine := dependsOnMore("commands")
	switch {
	case a.By == 0 || b.By == 0:
		return causeOfStep(d)
	case a.By == sim.ByEntry && a.Entry == b.Entry && a.Input != b.Input:
		return fmt.Sprintf("the bytes of entry %d differ between two runs in which all messages were the same: the core or the state machine "+
			"changes bytes of the log, and %s", a.Entry, dependsOnMore("input"))
	case a.By == sim.ByEntry && a.Answers != b.Answers:
		return fmt.Sprintf("the state machine's answers to the commands of entry %d differ between two runs of the same commands: it %s", a.Entry, machine)
	case a.By == sim.ByEntry:
		return fmt.Sprintf("the state machine's state after entry %d differs between two runs of the same commands: it %s", a.Entry, machine)
	case a.By == sim.BySnapshot:
		return fmt.Sprintf("the state that the state machine restored from the snapshot of entry %d differs between two runs of the same commands: it %s", a.Entry, machine)
	case a.Hash != b.Hash:
		return "the hash of the state differs although it was the same after every entry: the state machine's Hash " + dependsOnMore("state")
	}
	return "the disks hold other bytes at the end of two runs of the same steps: AppendSnapshot of the state machine " + dependsOnMore("state")
}

// causeOfStep names the code that produces an event of this kind.
func causeOfStep(d *sim.Difference) string {
	sender, kind := message(d.A)
	otherSender, otherKind := message(d.B)
	same := sender == otherSender && kind == otherKind
	switch {
	case same && kind == "request" && strings.HasPrefix(sender, "c"):
		return "client " + sender + " sends another command: the application's choice of operations, or the Command of a choice, " + dependsOnMore("arguments")
	case same && kind == "reply" && question(d.A) == question(d.B):
		return sender + " gives another answer after the same commands: the Query of the state machine " + dependsOnMore("state")
	}
	who := actor(d)
	switch {
	case strings.HasPrefix(who, "n"):
		return "server " + who + " did something else after the same input: its core " + dependsOnMore("input")
	case strings.HasPrefix(who, "c"):
		return "client " + who + " did something else after the same input: the application's choice of operations " + dependsOnMore("arguments")
	}
	return "after the same input something else happened: code of the scenario (a core, a protocol, an application) " + dependsOnMore("input")
}

// actor returns the process that produced the earlier one of two events. The other run lacks this
// event or has it later.
func actor(d *sim.Difference) string {
	line, first := "", time.Duration(1<<63-1)
	for _, l := range [...]string{d.A, d.B} {
		at, _, _ := strings.Cut(l, " ")
		if t, err := time.ParseDuration(at); err == nil && t < first {
			line, first = l, t
		}
	}
	if sender, _ := message(line); sender != "" {
		return sender
	}
	words := strings.Fields(line)
	if len(words) < 2 {
		return ""
	}
	return words[1]
}

// question returns the line of a reply without the answer.
func question(line string) string {
	before, _, _ := strings.Cut(line, " -> ")
	return before
}

// message returns the sender and the kind of the message that a step delivers. It parses both forms
// of lines:
//
//	1.2ms n1 c2>n1 request t2.1 ...
//	1.2ms c2 reply from n1 #2.1 ok ...
func message(line string) (sender, kind string) {
	words := strings.Fields(line)
	if len(words) < 4 {
		return "", ""
	}
	if len(words) > 4 && words[2] == "reply" && words[3] == "from" {
		return words[4], "reply"
	}
	sender, _, link := strings.Cut(words[2], ">")
	if !link {
		return "", ""
	}
	return sender, words[3]
}
