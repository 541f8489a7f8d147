package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// breaking returns the event that breaks the rule.
func (h *history) breaking() Event {
	shows := *h.shows
	if shows.Proc = h.actor(); shows.Kind != kind.Completed {
		shows.Kind = kind.Violation // if a judge spoke late, any event of its step shows it
	}
	last := h.event(&shows)
	last.Breaks, last.Contradicted, last.tie = true, false, h.tie
	if shows.Kind == kind.Violation {
		detail := names.AfterLocks(h.finding.WithoutRemark()) // the first parts of the text have the rest
		last.Text = strings.TrimRight(sim.Printable(detail), ".")
	}
	if h.afterRun() {
		last.At = sim.Never
	}
	if first := h.firstOfStep(h.shows); last.server && last.fromServer && !sentences.IsPacket(first.Str("type")) {
		last.On = h.message(first)
	}
	return last
}

// message names a message that arrives: "a request for a vote". One of an earlier term is named with that
// term, because the mistake is often that a server took it into account.
func (h *history) message(e *record.Event) string {
	name := e.Str("type")
	if name == "" {
		return "a message"
	}
	text := sentences.Message(name)
	if strings.IndexByte("aeiou", text[0]) >= 0 {
		text = "an " + text
	} else {
		text = "a " + text
	}
	if state := h.stateOf(e.Proc); state != nil && h.isServer(e.Str("from")) && e.Int("epoch") > 0 && e.Int("epoch") < state.Int("term") {
		text += fmt.Sprintf(" of term %d", e.Int("epoch"))
	}
	return text
}

// stateOf returns the last state of a process before the violation, or nil.
func (h *history) stateOf(proc string) *record.Event {
	return h.newest(func(e *record.Event) bool { return e.Kind == kind.State && e.Proc == proc })
}

// newest returns the last event up to the violation that fits, or nil.
func (h *history) newest(fits func(*record.Event) bool) *record.Event {
	for i := len(h.before) - 1; i >= 0; i-- {
		if fits(&h.before[i]) {
			return &h.before[i]
		}
	}
	return nil
}

// broken says which step broke the rule, and which earlier events that has to be compared with.
func (h *history) broken(last *Event) []string {
	if h.finding.Property == checker.Test {
		return []string{"The failure shows at " + seconds(last.At) + "."}
	}
	who, it := "The violation shows", "a process"
	if len(last.Procs) > 0 {
		it = last.Procs[0]
	}
	if last.server && !h.tie {
		who, it = who+" on "+it, "it"
	}
	when := " at " + seconds(last.At)
	switch first := h.firstOfStep(h.shows); {
	case h.afterRun():
		when = " at the end of the run, where all responses are compared"
	case h.shows.Kind == kind.Completed:
		when += ", when " + it + " had its response"
	case first == nil:
	case first.Proc == "" && (first.Str("what") == "deadline" || first.Str("what") == "faults-end"):
		when += ", where all servers are compared"
	case first.Proc != h.actor(), sentences.IsPacket(first.Str("type")):
	case first.Kind == kind.Delivered:
		when += fmt.Sprintf(", when %s handled %s from %s", it, h.message(first), last.From)
	case first.Str("what") == "sync":
		when += ", when a sync of its disk had completed"
	case first.Str("what") == "timer" && last.server:
		when += ", when its timer had expired"
	case first.Str("what") == "restart":
		when += ", when " + it + " started again"
	}
	all := []string{who + when + "."}
	for _, number := range h.against {
		if e := h.Event(number); e != nil && e.Text != "" && e.Kind != kind.Panicked && e.Kind != kind.Differed && !slices.Contains(h.named, operationOf(e)) {
			all = append(all, fmt.Sprintf("Compare that with %s: %s.", seconds(e.At), strings.TrimSpace(e.Proc+" "+sim.Printable(e.Text))))
		}
	}
	return all
}

// These bound the key events: all with the violation, and those of two sorts.
const maxKey, keyFaults, keyMilestones = 9, 3, 3

// key returns the key events before the violation: those that it contradicts, and the newest faults and
// milestones of its past. A wrong answer without those has its server's part in it.
// It prefers those on the servers that the violation is about.
func (h *history) key() (all []Event) {
	involved := []string{h.actor()}
	for _, number := range h.against {
		e := h.Event(number)
		if e == nil {
			continue
		}
		involved = append(involved, e.Proc, e.Str("server"))
		if e.Number < h.shows.Number && (e.Kind != kind.Invoked || !h.hasEnd(operationOf(e))) { // an operation needs only one
			all = append(all, h.event(e))
		}
	}
	wrong := h.shows.Kind == kind.Completed
	contradicted := len(all)
	take := func(most int, on []string, fits func(*record.Event) bool) (left int) {
		for i := len(h.before) - 1; i >= 0 && most > 0 && len(all) < maxKey-1; i-- {
			e := &h.before[i]
			if !h.past[i] || e.Number >= h.shows.Number || !tells(e) || !fits(e) || slices.ContainsFunc(all, func(k Event) bool { return k.Number == e.Number }) {
				continue
			}
			if one := h.event(e); on == nil || slices.ContainsFunc(one.Procs, func(name string) bool { return slices.Contains(on, name) }) {
				all = append(all, one)
				most--
			}
		}
		return most
	}
	// In a case that is not shrunk, single messages hardly matter.
	small := shrunk(&h.Summary)
	fault := func(e *record.Event) bool {
		return e.Kind == kind.Fault && e.Int("message") == 0 && (small || e.Int("timed") == 1 || e.Int("for") > 0)
	}
	milestone := func(e *record.Event) bool {
		return e.Int("mark") > 0 && !slices.Contains([]string{kind.Ended, kind.DiskLoss, kind.Panicked}, e.Kind) && (e.Kind != kind.Started && !wrong || e.At >= firstStarts)
	}
	wiped := func(e *record.Event) bool { return e.Kind == kind.DiskWiped }
	wipes := take(1, nil, func(e *record.Event) bool { return wiped(e) && h.event(e).matters })
	take(take(wipes, involved, wiped), nil, wiped)
	if len(h.damages) > 0 {
		take(1, nil, func(e *record.Event) bool { return e.Number == h.damages[0] })
	} else {
		take(1, involved, isDamage)
	}
	milestones := take(keyMilestones, []string{h.actor()}, milestone)
	faults := take(take(keyFaults, involved, fault), nil, fault)
	if small {
		take(faults, nil, func(e *record.Event) bool { return e.Kind == kind.Fault })
	}
	take(take(milestones, involved, milestone), nil, milestone)
	if answer := h.newest(func(e *record.Event) bool {
		return wrong && e.Kind == kind.Handled && e.Number < h.shows.Number && operationOf(e) == operationOf(h.shows) && e.Proc == cmp.Or(h.shows.Str("server"), e.Proc)
	}); answer != nil && len(all) == contradicted && len(all) < maxKey-1 {
		all = append(all, h.event(answer))
	}
	slices.SortFunc(all, func(a, b Event) int { return h.Index(a.Number) - h.Index(b.Number) })
	return all
}

// hasEnd reports whether the violation contradicts the end of an operation.
func (h *history) hasEnd(id operationID) bool {
	return slices.ContainsFunc(h.against, func(number uint64) bool {
		e := h.Event(number)
		return e != nil && e.Kind == kind.Completed && operationOf(e) == id
	})
}
