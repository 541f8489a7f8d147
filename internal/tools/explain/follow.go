package explain

import (
	"slices"
	"strings"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
)

// follow returns all events of the run that have one of the user's words, or a name that they lead to. Before each one
// stands the last end of its process. It also returns all these words.
func (h *history) follow(words []string) (events []Event, all []string) {
	all = slices.Clone(words)
	v := h.vocabulary()
	names := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == "" || !v.isName(word) })
	all = append(all, v.withRelated(names)[len(names):]...)
	for i := range h.Events {
		e := &h.Events[i]
		if !tells(e) {
			continue
		}
		text := strings.ToLower(withoutTime(e.Text))
		has := slices.ContainsFunc(all, func(word string) bool { return indexBetween(text, strings.ToLower(word), isDigit) >= 0 })
		if has || e.Kind == kind.Ended {
			one := h.event(e)
			one.subject = has
			events = append(events, one)
		}
	}
	return withoutIdleEnds(events), all
}

// withoutIdleEnds keeps the end of a process only if the next event of that process has a word.
func withoutIdleEnds(events []Event) (kept []Event) {
	needed := make(map[string]bool)
	for _, e := range slices.Backward(events) {
		proc := strings.Join(e.Procs, ",")
		if e.subject || needed[proc] {
			kept = append(kept, e)
		}
		needed[proc] = e.subject
	}
	slices.Reverse(kept)
	return kept
}

// withoutRepeats counts the events that say the same as the last one of their process and shape. Of the others of one
// process and shape, it keeps the first ones and the last ones.
func withoutRepeats(events []Event) (kept []Event) {
	const atEachEnd = 2
	keyOf := func(e *Event) string { return strings.Join(e.Procs, ",") + " " + shape(e.Text) }
	var changes []Event
	last, total, seen := make(map[string]int), make(map[string]int), make(map[string]int)
	for _, e := range events {
		key := keyOf(&e)
		if at, known := last[key]; known && e.subject && changes[at].Text == e.Text {
			changes[at].Times++
			changes[at].until = e.At
			continue
		}
		last[key] = len(changes)
		total[key]++
		changes = append(changes, e)
	}
	for _, e := range changes {
		key := keyOf(&e)
		seen[key]++
		if !e.subject || seen[key] <= atEachEnd || seen[key] > total[key]-atEachEnd {
			kept = append(kept, e)
		}
	}
	return withoutIdleEnds(kept)
}

func (e *Explanation) writeFollowed(p *page) {
	if len(e.followed) == 0 {
		return
	}
	p.head("The words that you follow")
	words := strings.Join(e.followed, " or ")
	if len(e.Followed) == 0 {
		p.paragraph("  ", "No log line and no other event has "+words+".")
		return
	}
	events, text := e.Followed, "These events of the whole run have "+words+"."
	if !p.All {
		events = withoutRepeats(events)
	}
	if left := len(e.Followed) - len(events); left > 0 {
		text += " --all adds " + sentences.Counted(left, "similar event") + "."
	}
	p.paragraph("  ", text)
	var rows []row
	for _, event := range events {
		rows = append(rows, row{Event: event})
	}
	p.events(nil, rows, true)
}
