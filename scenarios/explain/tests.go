package explain

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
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
		return []string{"No delay. The test fails always, or with the random numbers and the order of goroutines of this seed. A goroutine also loses its turn after a millisecond of work." + h.testOrder()}
	case len(delays) > maxNeeds:
		return []string{fmt.Sprintf("%d delays of goroutines, of at most %s.", len(delays), sentences.Roughly(longest))}
	}
	for _, e := range delays {
		all = append(all, fmt.Sprintf("At %s %s. %s", seconds(e.At), sim.Printable(e.Text), h.overtaking(e.Str("line"))))
	}
	return all
}

// testOrder returns the order of goroutines before a failure, with a line for each passage, or "". A failure can repeat, and its first time counts.
func (h *history) testOrder() string {
	var order *record.Event
	for i := range h.Events {
		e := &h.Events[i]
		if e.Kind == kind.Order && e.Str("reason") == h.finding.Detail && (order == nil || e.Int("passages") == order.Int("passages")) {
			order = e
		}
	}
	if order == nil || len(order.Strs("before")) == 0 {
		return h.firstPassages()
	}
	text := " These are the last uses of shared locks and channels, and the last other places, in their order:"
	for _, passage := range order.Strs("before") {
		text += "\n" + sim.Printable(passage) + ";"
	}
	text += "\nthe test fails."
	if late := order.Str("late"); late != "" {
		text += "\nOnly then, " + sim.Printable(late) + "."
	}
	return text
}

// firstPassages is testOrder for older records, which have only the first passage of each place.
func (h *history) firstPassages() string {
	const most = 10
	var texts []string
	for _, e := range h.before {
		if e.Kind == kind.Passes && e.Str("line") == "" {
			texts = append(texts, sim.Printable(e.Text))
		}
	}
	if len(texts) < 2 {
		return ""
	}
	return " These are the last places that the run reaches for the first time, in their order: " +
		strings.Join(texts[max(0, len(texts)-most):], "; ") + "."
}

// overtaking names the sleeps of tests that ended during the delay of a line. It also says what others did meanwhile: at the next lock
// or channel of the delayed goroutine that they have used, or else last in its package, or last at all.
func (h *history) overtaking(line string) string {
	var own, others, wakes []record.Event
	for _, e := range h.before {
		switch {
		case e.Kind != kind.Passes || e.Str("line") != line:
		case e.Int("wakes") == 1:
			wakes = append(wakes, e)
		case e.Int("own") == 1:
			own = append(own, e)
		default:
			others = append(others, e)
		}
	}
	var texts []string
	if len(wakes) > 0 {
		texts = append(texts, "During that wait, "+passages(wakes, func(*record.Event) bool { return true }))
	}
	for _, next := range own {
		if same := passages(others, func(e *record.Event) bool { return e.Int("object") == next.Int("object") }); same != "" && next.Int("object") != 0 {
			return strings.Join(slices.Insert(texts, 0, "Meanwhile, at the lock or channel that it uses next: "+same), " ")
		}
	}
	if len(others) > 0 {
		near := passages(others, func(e *record.Event) bool { return e.Int("near") == 1 })
		texts = append(texts, "Meanwhile, at other locks or channels: "+cmp.Or(near, passages(others, func(*record.Event) bool { return true })))
	}
	return cmp.Or(strings.Join(texts, " "), "No other goroutine passes a place meanwhile.")
}

// passages names the last events that fit, one for each place, or returns "".
func passages(events []record.Event, fit func(*record.Event) bool) string {
	var places, texts []string
	for i := range events {
		if e := &events[i]; fit(e) && !slices.Contains(places, e.Str("place")) {
			places, texts = append(places, e.Str("place")), append(texts, sim.Printable(e.Text))
		}
	}
	if len(texts) == 0 {
		return ""
	}
	if more := len(texts) - overtakers; more > 0 {
		texts = append([]string{"others pass " + sentences.Counted(more, "place")}, texts[more:]...)
	}
	return strings.Join(texts, "; ") + "."
}

// testStacks returns a line for each group of goroutines at the end of the tests.
func (h *history) testStacks() []string {
	if e := h.newest(func(e *record.Event) bool { return e.Kind == kind.Panicked && e.Str("reason") == h.finding.Detail }); e != nil {
		return titledStacks(e.Str("stack"))
	}
	return nil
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
	p.list("Where goroutines are", e.Stack)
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
