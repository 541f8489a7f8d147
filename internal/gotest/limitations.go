package gotest

// A test can fail because the simulated kernel lacks something. So a failure names all that the kernel has ignored or refused
// during its test. The kernel cannot tell parallel tests apart, nor whether a limitation is the cause.

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/native"
	"raftsim/scenarios"
	"raftsim/sim"
)

var limitationTexts = [linux.LimitationKinds]string{
	linux.IgnoredOption:  "the simulator ignored socket options: %s",
	linux.RefusedOption:  "the simulator refused socket options: %s",
	linux.RefusedSocket:  "the simulator has only TCP, UDP and Unix sockets, and refused %s",
	linux.RefusedCall:    "the simulator refused system calls: %s",
	linux.NoMulticast:    "the simulator has no multicast or broadcast, and refused %s",
	linux.NoDNS:          "the simulator has no DNS, and did not find %s",
	linux.NoNetwork:      "the simulator has no outside network, and refused %s",
	linux.NoService:      "the simulator has no services such as syslog or Docker, and did not find %s",
	linux.NoProgram:      "the simulator has only the programs of the module, and did not find %s",
	linux.NoFile:         "the simulator lacks files of the system: %s",
	linux.RootPermission: "only root passes the permission check of %s; --user runs the tests as an ordinary user",
}

// mostSubjects bounds the subjects of one kind that a failure names.
const mostSubjects = 3

// limitations has the first subjects of each kind.
type limitations map[limitationKey][]limitationSubject

type limitationKey struct {
	start int    // of the program
	test  string // the innermost one, or "" outside the tests
	kind  linux.LimitationKind
}

type limitationSubject struct {
	name     string
	step     uint64
	isShared bool // other tests were running too
}

// isIn reports whether the text of an error names a path, a host or a program. Package exec quotes that.
func (s limitationSubject) isIn(text string) bool {
	return strings.Contains(text, strconv.Quote(s.name)) || strings.ContainsAny(s.name, "./") && len(s.name) > 1 && strings.Contains(text, s.name)
}

// setUpKernel gives the machine of a run its user and its PATH, and listens for limitations.
func (w *world) setUpKernel(a *native.Alone) {
	w.limitations, w.refused = limitations{}, evidence.Counts{}
	a.Limited = w.noteLimitation
	if w.flags.User {
		a.User = linux.OrdinaryUser
	}
	a.Env = append(slices.Clip(a.Env), "PATH=/usr/bin") // without it, exec.LookPath does not ask the kernel
}

func (w *world) noteLimitation(l linux.Limitation) {
	tests := innermost(w.output.running, w.output.running)
	if len(tests) == 0 {
		tests = []string{""}
	}
	for _, test := range tests {
		key := limitationKey{start: w.agenda.starts, test: test, kind: l.Kind}
		known := w.limitations[key]
		if len(known) < mostSubjects && !slices.ContainsFunc(known, func(s limitationSubject) bool { return s.name == l.Subject }) {
			w.limitations[key] = append(known, limitationSubject{name: l.Subject, step: w.stage.Kernel.Steps(), isShared: len(tests) > 1})
		}
	}
}

// limitationsOf returns checker.Violation.Limitations for a violation of the current start, and the lines of it that are
// refusals. A limitation that may be of another test or of a subtest, or a missing file, is one only if the failure names the subject.
// A data race or a deadlock is a bug, whatever has led to it.
func (w *world) limitationsOf(v checker.Violation) (text string, refusals []string) {
	test, isBug := v.Test, v.Harm.Deadlock || isOfGoroutines(v)
	isMeant := func(other string) bool {
		if test == "" {
			return other == "" || slices.Contains(w.output.running, other)
		}
		return other == test || isInside(test, other) || isInside(other, test)
	}
	var byKind [linux.LimitationKinds][]string
	var isRefusal [linux.LimitationKinds]bool
	for key, subjects := range w.limitations {
		isOfSetup := key.test == "" && slices.Contains([]linux.LimitationKind{linux.NoProgram, linux.NoService, linux.NoDNS}, key.kind)
		isMostlyHarmless := slices.Contains([]linux.LimitationKind{linux.IgnoredOption, linux.NoFile}, key.kind)
		for _, s := range subjects {
			if key.start != w.agenda.starts || s.step > v.Step {
				continue
			}
			isNamed := s.isIn(v.Parts.Failure)
			if isNamed || isOfSetup || isMeant(key.test) {
				byKind[key.kind] = append(byKind[key.kind], sim.Printable(s.name))
			}
			isOwn := isMeant(key.test) && !s.isShared && !isInside(key.test, test)
			mayBeCause := isNamed || isOwn && !isMostlyHarmless
			if mayBeCause && !isBug {
				isRefusal[key.kind] = true
			}
		}
	}
	for i, names := range byKind {
		if len(names) == 0 {
			continue
		}
		slices.Sort(names)
		kind, names := linux.LimitationKind(i), slices.Compact(names)
		line := fmt.Sprintf(limitationTexts[kind], strings.Join(names[:min(len(names), mostSubjects)], ", "))
		if isRefusal[kind] {
			refusals = append(refusals, line)
		}
		if kind == linux.NoProgram && isRefusal[kind] && test != "" {
			line += w.adviceToSkip([]string{test})
		}
		text += line + "\n"
	}
	if note := w.output.suite.noteOn(test); note != "" {
		text += note + "\n"
	}
	return text, refusals
}

// noteRefusals takes those before a violation.
func (w *world) noteRefusals(v checker.Violation, refusals []string) {
	if refusals != nil {
		w.refused.AddRefused(evidence.RefusedTest{Test: v.Test, Finding: names.Listed(v.Identity()), Refusal: strings.Join(refusals, "; ")})
	}
}

// refusalIn returns what the simulator has refused before the failure in a run, or "".
func (e *experiment) refusalIn(res *scenarios.Result) string {
	for _, t := range res.Evidence.RefusedIn(1) {
		if t.Finding == names.Listed(e.failure.Identity()) && t.Test == e.failure.Test {
			return t.Refusal
		}
	}
	return ""
}

// refusedTests returns the tests that have ended the program because the simulator lacks something, such as another program.
func (a *agenda) refusedTests() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(a.tests)), func(test string) bool { return !a.tests[test].culprit || a.tests[test].ended })
}

// adviceToSkip returns the end of a sentence, or "" for no tests.
func (w *world) adviceToSkip(tests []string) string {
	if len(tests) == 0 {
		return ""
	}
	return "; for this package alone, run the other tests with " + w.system.SkipFlag(tests)
}

// SkipFlag returns the flag that leaves out some tests, for a shell. It includes the user's own.
func (s *System) SkipFlag(tests []string) string {
	var alternatives []string
	for _, test := range tests {
		alternatives = append(alternatives, "^"+strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^")+"$")
	}
	if s.Flags.Skip != "" {
		alternatives = append(alternatives, s.Flags.Skip)
	}
	return "-skip '" + strings.ReplaceAll(strings.Join(alternatives, "|"), "'", `'\''`) + "'"
}
