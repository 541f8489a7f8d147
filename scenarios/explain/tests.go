package explain

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"raftsim/internal/kind"
	"raftsim/internal/sentences"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// overtakers is the number of goroutines that a text names for one delay.
const overtakers = 4

// testNeeds is needs for Go tests.
func (h *history) testNeeds() (all []string) {
	var delays []record.Event
	var longest time.Duration
	for _, e := range h.before {
		if e.Kind == kind.Fault {
			delays, longest = append(delays, e), max(longest, time.Duration(e.Int("for")))
		}
	}
	switch {
	case len(delays) == 0:
		return []string{"No delay: the order of goroutines and the random numbers of the seed are enough, or the test always fails."}
	case len(delays) > maxNeeds:
		return []string{fmt.Sprintf("%d delays of goroutines, of at most %s.", len(delays), sentences.Roughly(longest))}
	}
	for _, e := range delays {
		all = append(all, fmt.Sprintf("At %s %s. %s", seconds(e.At), sim.Printable(e.Text), h.overtaking(e.Str("line"))))
	}
	return all
}

// overtaking says what others did during the delay of a line. Those at the same lock or channel matter most.
func (h *history) overtaking(line string) string {
	var same, other []string
	for _, e := range h.before {
		if e.Kind == kind.Overtakes && e.Str("line") == line && e.Int("same") == 1 {
			same = append(same, sim.Printable(e.Text))
		} else if e.Kind == kind.Overtakes && e.Str("line") == line {
			other = append(other, sim.Printable(e.Text))
		}
	}
	head, all := "Meanwhile, at the same lock or channel: ", same
	if len(same) == 0 {
		head, all = "Meanwhile: ", other
	}
	if len(all) == 0 {
		return "No other goroutine passes a place meanwhile."
	}
	if more := len(all) - overtakers; more > 0 {
		all = append(all[:overtakers], sentences.Counted(more, "more place"))
	}
	return head + strings.Join(all, "; ") + "."
}

// testLog returns the log lines and the delays up to the violation.
func (h *history) testLog(small bool) (all []Event) {
	for i := range h.before {
		if e := &h.before[i]; e.Kind == kind.Log || e.Kind == kind.Fault && small {
			all = append(all, Event{Number: e.Number, At: e.At, Text: sim.Printable(e.Text), Log: e.Kind == kind.Log, Disturbance: e.Kind == kind.Fault})
		}
	}
	return all
}

// writeTests writes all but the first part of the explanation of a Go test.
func (e *Explanation) writeTests(p *page) {
	const lastLines = 20
	p.list("The stack", e.Stack)
	e.writeNeeds(p)
	lines, head := e.LastLines, "The log and the delays"
	if left := len(lines) - lastLines; left > 0 && !p.All {
		earlier := slices.DeleteFunc(slices.Clone(lines[:left]), func(l Event) bool { return l.Log })
		lines, head = append(earlier, lines[left:]...), "The delays, and the end of the log (--all shows all of it)"
	}
	p.head(head)
	p.block(func(w io.Writer) {
		for _, l := range lines {
			sign := "!"
			if l.Log {
				sign = ">"
			}
			wrap(w, fmt.Sprintf("%11s %s ", seconds(l.At), sign), "                ", p.short(l.Text, maxLines*Width))
		}
	})
}
