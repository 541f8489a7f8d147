package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// waits returns the open operations and connections of each process when the violation shows. Servers come first: many clients would hide them.
func (h *history) waits() []string {
	var servers, others []string
	for i := range h.Events {
		e := &h.Events[i]
		if e.Kind != kind.Waits || e.At != h.shows.At || e.Int("mark") < 0 || e.Text == "" {
			continue
		}
		text := e.Proc + " " + sim.Printable(e.Text)
		list := &others
		if h.isServer(e.Proc) {
			list = &servers
		}
		if text += "."; !slices.Contains(*list, text) {
			*list = append(*list, text)
		}
	}
	return append(servers, others...)
}

// unanswered names the operations that wait at a standstill, if other ones still get responses: "get of c1". Otherwise it returns "".
func (h *history) unanswered() string {
	first := h.firstUnanswered()
	if first == nil {
		return ""
	}
	if last := h.newest(func(e *record.Event) bool { return e.Kind == kind.Completed }); last == nil || last.Number < first.Number {
		return ""
	}
	return sim.Printable(fmt.Sprintf("%s of %s", verbOf(first), first.Proc))
}

// stopped returns the time of the last answer before the standstill; without such an answer, the beginning of the standstill.
func (h *history) stopped() sim.Time {
	first := h.firstUnanswered()
	if first == nil {
		return 0
	}
	answer := h.newest(func(e *record.Event) bool { return e.Kind == kind.Completed && e.Number < first.Number })
	return cmp.Or(answer, first).At
}

// firstUnanswered returns the event that begins a standstill, or nil. Other clients and verbs may still get answers. So it
// takes the client and the verb of the operation that the violation names, and finds the first attempt since their last answer.
func (h *history) firstUnanswered() (first *record.Event) {
	if len(h.named) == 0 {
		return nil
	}
	id, answered := h.named[0], make(map[int64]bool)
	for i := len(h.before) - 1; i >= 0; i-- {
		switch e := &h.before[i]; {
		case operationOf(e).client != id.client || e.Int("number") > id.number:
		case e.Kind == kind.Completed:
			answered[e.Int("number")] = true
		case e.Kind != kind.Invoked, first != nil && verbOf(e) != verbOf(first):
		case answered[e.Int("number")]:
			return first
		default:
			first = e
		}
	}
	return first
}

// errors counts the failed attempts of clients by server and error, the most frequent first. If the faults
// have ended, only later attempts count. Else those of real servers count since the responses stopped.
func (h *history) errors() (all []string) {
	type tally struct {
		last    *record.Event
		clients []string
		count   int
	}
	var since sim.Time
	if h.FaultsEnd < h.shows.At {
		since = h.FaultsEnd
	} else if h.System == realServers {
		since = h.stopped()
	}
	var tallies []*tally
	byError := make(map[[2]string]*tally)
	for i := range h.before {
		e := &h.before[i]
		if e.Kind != kind.Failed || e.At < since {
			continue
		}
		key := [2]string{e.Str("server"), shape(e.Str("error"))}
		if byError[key] == nil {
			byError[key] = new(tally)
			tallies = append(tallies, byError[key])
		}
		t := byError[key]
		if t.last, t.count = e, t.count+1; !slices.Contains(t.clients, e.Proc) {
			t.clients = append(t.clients, e.Proc)
		}
	}
	slices.SortStableFunc(tallies, func(a, b *tally) int { return b.count - a.count })
	for _, t := range tallies {
		slices.Sort(t.clients)
		asked := ""
		if server := t.last.Str("server"); server != "" {
			asked = " at " + server
		}
		all = append(all, fmt.Sprintf("%s of %s%s, the last at %s: %s", sentences.Counted(t.count, "attempt"), sentences.List(t.clients), asked,
			seconds(t.last.At), sim.Printable(t.last.Str("error"))))
	}
	return all
}

// maxEntries is the number of entries that a picture of logs shows. It shows the last ones.
const maxEntries = 20

// states returns a line for each server that has a state. If the states have logs, the lines are a picture
// of those, and drawn is true.
func (h *history) states() (lines []string, drawn bool) { return h.statesOf(h.servers()) }

func (h *history) statesOf(servers []string) (lines []string, drawn bool) {
	var states []*record.Event
	first, last, wide := int64(1<<62), int64(0), 1
	for _, name := range servers {
		s := h.stateOf(name)
		if s == nil || s.Str("status") == "spare" {
			continue
		}
		states = append(states, s)
		if terms := s.Ints("terms"); len(terms) > 1 {
			first, last = min(first, s.Int("first")), max(last, s.Int("last"))
			wide = max(wide, len(fmt.Sprint(terms[len(terms)-1])))
		}
	}
	for _, s := range states {
		if last > 0 {
			lines = append(lines, drawLog(s, max(first, last-maxEntries+1, 1), last, wide))
			continue
		}
		text := sim.Printable(cmp.Or(s.Text, s.Str("status")))
		if h.System == realServers { // it need not report that it steps down
			text = strings.Replace(text, ", leads", ", has reported that it leads", 1)
		}
		lines = append(lines, s.Proc+" "+text+h.cutsOf(s))
	}
	return lines, last > 0
}

// cutsOf returns words to append to the state of a real server that does not hear some others.
func (h *history) cutsOf(state *record.Event) string {
	var others []string
	var since sim.Time
	for _, other := range h.servers() {
		link := h.newest(func(e *record.Event) bool { return e.Kind == kind.Link && e.Proc == other && e.Str("to") == state.Proc })
		if link != nil && link.Int("cut") == 1 {
			others, since = append(others, other), max(since, link.At)
		}
	}
	if len(others) == 0 || h.System != realServers {
		return ""
	}
	return fmt.Sprintf(", cut off from %s since %s", sentences.List(others), seconds(since))
}

// drawLog returns the row of a server: "n1   t2   leads  1 1 2|2".
func drawLog(s *record.Event, from, to int64, wide int) string {
	status := s.Str("status")
	up := (status == "up" || status == "paused") && s.Value("role") != ""
	term, role := "-", "down"
	if status == "up" && !up {
		role = "starts"
	} else if up {
		term, role = fmt.Sprintf("t%d", s.Int("term")), map[string]string{"leader": "leads", "candidate": "stands", "asks": "asks"}[s.Str("role")]
	}
	if status == "paused" {
		role = status
	}
	row := fmt.Sprintf("%-4s %-4s %-6s", s.Proc, term, role)
	if last := s.Int("last"); last > 0 && last < from { // a blank row would look like an empty log
		return row + fmt.Sprintf("%*s", int(to-from+1)*(wide+1), fmt.Sprintf("(%d entries behind)", to-last))
	}
	for n := range to - from + 1 {
		index, bar, entry := from+n, " ", ""
		if up && index == s.Int("commit")+1 {
			bar = "|"
		}
		terms := s.Ints("terms")
		for i := 0; i+1 < len(terms) && terms[i] <= index && index <= s.Int("last"); i += 2 {
			entry = fmt.Sprint(terms[i+1])
		}
		if index < s.Int("first") {
			entry = "."
		}
		row += fmt.Sprintf("%s%*s", bar, wide, entry)
	}
	if up && s.Int("commit") == to {
		row += "|"
	}
	return strings.TrimRight(row, " ")
}
