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

// testNeeds is needs for Go tests. whole adds the operations inside package testing, logging and output.
func (h *history) testNeeds(whole bool) (all []string) {
	var delays []record.Event
	var longest time.Duration
	yields := 0
	for _, e := range h.before {
		if e.Kind == kind.Fault {
			delays, longest = append(delays, e), max(longest, time.Duration(e.Int("for")))
			yields += btoi(e.Int("for") == 0)
		}
	}
	switch {
	case len(delays) == 0:
		return []string{"No delay." + h.testOrder(whole)}
	case len(delays) > maxNeeds:
		text := fmt.Sprintf("%s of goroutines, of at most %s", sentences.Counted(len(delays)-yields, "delay"), sentences.Roughly(longest))
		if yields > 0 {
			text += ", and " + sentences.Counted(yields, "yield")
		}
		return []string{text + "." + h.testOrder(whole)}
	}
	for _, e := range delays {
		all = append(all, strings.TrimSpace(fmt.Sprintf("At %s %s. %s", seconds(e.At), sim.Printable(e.Text), h.overtaking(e.Str("line"), whole))))
	}
	if order := h.testOrder(whole); order != "" {
		all = append(all, "The order of goroutines of this seed."+order)
	}
	return all
}

// orderAtFailure returns nil for an older record. A failure can repeat, and its first time counts.
func (h *history) orderAtFailure() (order *record.Event) {
	for i := range h.Events {
		e := &h.Events[i]
		if e.Kind == kind.Order && e.Str("reason") == h.finding.Detail && (order == nil || e.Int("passages") == order.Int("passages")) {
			order = e
		}
	}
	return order
}

// testChannels returns what selects have decided before a failure.
func (h *history) testChannels() (all []string) {
	if order := h.orderAtFailure(); order != nil {
		for _, text := range order.Strs("channels") {
			all = append(all, sim.Printable(text)+".")
		}
	}
	return all
}

// testOrder returns the order of goroutines before a failure, with a line for each passage, or "".
func (h *history) testOrder(whole bool) string {
	order, list := h.orderAtFailure(), "before"
	if whole && order != nil && len(order.Strs("whole")) > 0 {
		list = "whole"
	}
	if order == nil || len(order.Strs(list)) == 0 {
		return ""
	}
	text := " These are the last conflicting operations, and the last two before the failure, in their order:"
	for _, passage := range order.Strs(list) {
		text += "\n" + sim.Printable(passage) + ";"
	}
	text += "\nthe test fails."
	if late := order.Str("late"); late != "" {
		text += "\nOnly then, " + sim.Printable(late) + "."
	}
	return text
}

// overtaking says which operations during the delay of a line conflict with the next ones of its goroutine, and names the sleeps
// of tests that ended. Without a conflict, a plain variable may be the cause, so it says how far the other goroutines have come.
func (h *history) overtaking(line string, whole bool) string {
	var own, others, wakes []record.Event
	failure := h.orderAtFailure()
	for i, e := range h.Events {
		switch {
		case e.Kind != kind.Passes || e.Str("line") != line, e.Int("incidental") == 1 && !whole:
		case e.Int("own") == 1:
			own = append(own, e)
		case i >= len(h.before), failure != nil && e.Int("passages") > failure.Int("passages"):
		case e.Int("wakes") == 1:
			wakes = append(wakes, e)
		default:
			others = append(others, e)
		}
	}
	var texts []string
	if len(wakes) > 0 {
		texts = append(texts, "\nDuring that wait, "+passages(wakes, func(*record.Event) bool { return true }))
	}
	if conflicts := conflictsOf(own, others); conflicts != nil {
		return strings.Join(append(conflicts, texts...), " ")
	}
	others = slices.DeleteFunc(others, func(e record.Event) bool { return e.Int("reads") == 1 })
	if len(others) > 0 {
		near := passages(others, func(e *record.Event) bool { return e.Int("near") == 1 })
		texts = append(texts, "Meanwhile: "+cmp.Or(near, passages(others, func(*record.Event) bool { return true })))
	}
	return strings.Join(texts, " ")
}

// conflictsOf has a text for each of the first few places of a delayed goroutine at which others have overtaken it.
func conflictsOf(own, others []record.Event) (texts []string) {
	const most = 3
	for isNext := true; len(own) > 0 && len(texts) < most; isNext = false {
		end := 1 // a select has an event for each case, before and after its choice
		for end < len(own) && own[end].Str("place") == own[0].Str("place") {
			end++
		}
		conflicts := func(other *record.Event) bool {
			return other.Int("object") != 0 && slices.ContainsFunc(own[:end], func(e record.Event) bool {
				return e.Int("object") == other.Int("object") && e.Int("reads")+other.Int("reads") < 2
			})
		}
		same, late := passages(others, conflicts), sim.Printable(own[end-1].Text)
		if same != "" && isNext {
			texts = append(texts, "\nMeanwhile, at the lock, channel or variable that it uses next: "+same+" Then "+late+".")
		} else if same != "" {
			texts = append(texts, "\nMeanwhile, at a lock, channel or variable that it uses later: "+same+" Then "+late+".")
		}
		others = slices.DeleteFunc(slices.Clone(others), func(e record.Event) bool { return conflicts(&e) })
		own = own[end:]
	}
	return texts
}

// passages names the last events that fit, one for each place, or returns "".
func passages(events []record.Event, fit func(*record.Event) bool) string {
	var places, texts []string
	for i := range events {
		e := &events[i]
		switch at := slices.Index(places, e.Str("place")); {
		case !fit(e):
		case at >= 0: // a select has made its choice by now
			texts[at] = sim.Printable(e.Text)
		default:
			places, texts = append(places, e.Str("place")), append(texts, sim.Printable(e.Text))
		}
	}
	if len(texts) == 0 {
		return ""
	}
	if more := len(texts) - overtakers; more > 0 {
		texts = append([]string{sentences.Counted(more, "earlier operation") + " left out"}, texts[more:]...)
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
	if e.channels != nil {
		p.head("What happened at channels, which need not be the cause")
		p.block(func(w io.Writer) {
			for _, text := range e.channels {
				writeWrapped(w, "  - ", "    ", text)
			}
		})
	}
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
			writeWrapped(w, fmt.Sprintf("%11s %s ", seconds(l.At), sign), "                ", p.short(l.Text, maxLines*Width))
		}
	})
}
