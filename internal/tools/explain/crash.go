package explain

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// stack returns the frames of the panic that shows the violation. A violation without a panic has none,
// even if the process has panicked before.
func (h *history) stack() []string {
	e := h.newest(func(e *record.Event) bool {
		return e.Kind == kind.Panicked && (h.shows.Proc == "" || e.Proc == h.shows.Proc)
	})
	if e == nil || e.At != h.shows.At && !h.afterRun() {
		return nil
	}
	if e.Int("race") == 1 {
		return titledStacks(e.Str("stack"))
	}
	return frames(runningFirst(e.Str("stack")))
}

// titledStacks returns a line for each of several stacks.
func titledStacks(stacks string) (all []string) {
	for group := range strings.SplitSeq(stacks, "\n\n") {
		head, _, _ := strings.Cut(group, "\n")
		all = append(all, sim.Printable(head)+" "+strings.Join(frames(group), ", called by "))
	}
	return all
}

// frames returns a line for each frame in the first stack of a traceback of Go: "main.(*node).open
// (raft/main.go:63)". Those of the runtime and of loggers come last. A text in another form is returned line by line.
func frames(stack string) []string {
	var own, runtime, plain []string
	lines, ofPlace := strings.Split(stack, "\n"), ".go:"
	if !strings.Contains(stack, ofPlace) {
		ofPlace = ":+0x" // a binary has offsets
	}
	for i, line := range lines {
		if line = strings.TrimSpace(line); line == "" && len(own)+len(runtime) > 0 {
			break
		} else if line != "" {
			plain = append(plain, sim.Printable(line))
		}
		if i == 0 || !strings.HasPrefix(lines[i], "\t") || !strings.Contains(line, ofPlace) {
			continue
		}
		function := strings.TrimSpace(lines[i-1])
		if arguments := strings.LastIndexByte(function, '('); arguments > 0 && strings.HasSuffix(function, ")") {
			function = function[:arguments]
		}
		place, _, _ := strings.Cut(line, " +0x")
		frame := sim.Printable(fmt.Sprintf("%s (%s)", function, path.Join(path.Base(path.Dir(place)), path.Base(place))))
		if function == "panic" || slices.ContainsFunc([]string{"runtime.", "runtime/", "log.", "go.uber.org/zap"}, func(p string) bool { return strings.HasPrefix(function, p) }) {
			runtime = append(runtime, frame)
		} else {
			own = append(own, frame)
		}
	}
	if len(own)+len(runtime) == 0 {
		return plain
	}
	return append(own, runtime...)
}

// losses says what the last power loss of the process that shows the violation took from its files. It
// adds the last other events about its files, such as a write that found the disk full.
func (h *history) losses() (all []string) {
	proc := h.actor()
	at := func(e *record.Event) string {
		return fmt.Sprintf("At %s %s %s.", seconds(e.At), proc, sim.Printable(e.Text))
	}
	if lost := h.newest(func(e *record.Event) bool { return e.Kind == kind.Ended && e.Proc == proc && e.Str("how") == "power" }); lost != nil {
		all = append(all, at(lost))
		for _, e := range h.before[h.Index(lost.Number):] {
			if e.Kind == kind.DiskLoss && e.Proc == proc {
				all = append(all, "It "+sim.Printable(e.Text)+".")
			}
		}
		if len(all) == 1 {
			all[0] += " The record shows no change of its files."
		}
	}
	var failed []string
	for i := range h.before {
		if e := &h.before[i]; e.Kind != kind.DiskLoss && e.Proc == proc && e.Str("file") != "" {
			failed = append(failed, at(e))
		}
	}
	return append(all, failed[max(0, len(failed)-3):]...)
}

func isAssertion(v *checker.Violation) bool { return strings.HasPrefix(v.Rule, "assertion-") }

// serverAsserts reports whether a real server has failed an assertion. Its goroutine has gone on by the end of that step,
// so only another run can show the stacks that matter.
func (e *Explanation) serverAsserts() bool {
	return e.real && isAssertion(&e.Violation) && e.Violation.Node != 0
}
