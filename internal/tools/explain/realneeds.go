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

// asked is an operation of the case, and those like it that its client did next.
type asked struct {
	begin, end *record.Event // end is the answer or the error, or nil
	redirects  []Redirect
	times      int
	until      sim.Time
}

// realNeeds is needs for a shrunk case of real servers. It has the faults and the operations in the order of the run, with
// their times and outcomes.
func (h *history) realNeeds() (all []string) {
	steps, operations := h.faults(), h.asked()
	if len(steps) > maxNeeds {
		all, steps = h.sentences(steps, "fault"), nil
	}
	if len(operations) > 2*maxNeeds {
		var verbs []record.Event
		for _, a := range operations {
			verbs = append(verbs, slices.Repeat([]record.Event{{Values: []record.Value{{Name: "name", Is: verbOf(a.begin)}}}}, a.times)...)
		}
		all, operations = append(all, h.sentences(verbs, "operation")...), nil
	}
	for _, a := range operations {
		steps = append(steps, record.Event{Number: a.begin.Number, Text: a.words()})
	}
	steps = slices.Concat(steps, h.shortfalls(kind.BlockedWrite), h.shortfalls(kind.ShortRead))
	slices.SortStableFunc(steps, func(a, b record.Event) int { return cmp.Compare(a.Number, b.Number) })
	for _, e := range steps {
		text := sim.Printable(e.Text)
		if happened := h.Event(e.Number); happened != nil {
			text = "at " + seconds(timeOf(happened)) + " " + text
		}
		all = append(all, h.capital(text)+".")
	}
	all = append(all, h.sentences(h.settings(), "setting")...)
	timings := slices.DeleteFunc(linesOf(&h.Summary, sim.ClassTiming), func(line record.Event) bool {
		// These say how a seed has chosen the lines that the case now lists.
		return slices.Contains([]string{"search", "wide", "triggers", "sweep"}, line.Str("name"))
	})
	for len(timings) > 0 {
		first, before := timings[0], len(timings)
		timings = slices.DeleteFunc(timings, func(e record.Event) bool { return e.Str("name") == first.Str("name") })
		if more := before - len(timings) - 1; more > 0 {
			first.Text += fmt.Sprintf(", and %s like it", sentences.Counted(more, "line"))
		}
		all = append(all, h.sentences([]record.Event{first}, "timing")...)
	}
	return all
}

// shortfalls returns the last blocked writes or short reads before the violation. A shrunk case has them only if the failure
// needs a small send buffer or a split write.
func (h *history) shortfalls(of string) (last []record.Event) {
	const most = 3
	for i, e := range slices.Backward(h.before) {
		if e.Kind == of && h.past[i] && len(last) < most {
			e.Text = e.Proc + " " + e.Text
			last = append(last, e)
		}
	}
	return last
}

// settings returns the lines of settings, without those whose value is the default.
func (h *history) settings() []record.Event {
	return slices.DeleteFunc(linesOf(&h.Summary, sim.ClassSetting), func(line record.Event) bool {
		return slices.ContainsFunc(h.before, func(e record.Event) bool {
			return e.Int("default") == 1 && strings.HasPrefix(line.Str("line"), e.Str("key")+" = ")
		})
	})
}

// asked returns the operations of the case. It leaves out those with which clients wait for the first answer, and end
// the run, except the two between which locks have stopped the responses. Three or more with one verb, key and outcome in a
// row are one.
func (h *history) asked() (all []asked) {
	var each []asked
	serves, listed, open := false, -1, make(map[operationID]int)
	for i := range h.before {
		switch e := &h.before[i]; e.Kind {
		case kind.Step:
			if listed < 0 && e.Str("what") == "last-operations" {
				listed = len(each)
			}
		case kind.Invoked:
			if serves {
				open[operationOf(e)] = len(each)
				each = append(each, asked{begin: e, times: 1})
			}
		case kind.Told:
			if at, ok := open[operationOf(e)]; ok && isRedirect(e) {
				each[at].redirects = append(each[at].redirects, redirectOf(e))
			}
		case kind.Completed, kind.Failed:
			if at, ok := open[operationOf(e)]; ok {
				each[at].end = e
			}
			serves = serves || e.Kind == kind.Completed
		}
	}
	if listed >= 0 && h.finding.Parts.Locks != "" {
		each = append(each[:listed], aroundLastResponse(each[listed:])...)
	} else if listed >= 0 {
		each = each[:listed]
	}
	for len(each) > 0 {
		a, n := each[0], 1
		for n < len(each) && each[n].sort() == a.sort() {
			n++
		}
		if n >= 3 {
			a.times, a.until = n, each[n-1].begin.At
		}
		all, each = append(all, a), each[a.times:]
	}
	return all
}

// aroundLastResponse returns the last operation that has a response, if any, and the next one.
func aroundLastResponse(all []asked) []asked {
	for i, a := range slices.Backward(all) {
		if a.end != nil && a.end.Kind == kind.Completed {
			return all[i:min(i+2, len(all))]
		}
	}
	return all[:min(1, len(all))]
}

func verbOf(invoked *record.Event) string {
	verb, _, _ := strings.Cut(invoked.Str("what"), " ")
	return verb
}

// sort is equal for operations that one sentence can tell.
func (a *asked) sort() [6]string {
	end := cmp.Or(a.end, new(record.Event))
	return [...]string{a.begin.Proc, verbOf(a.begin), a.begin.Str("key"), end.Kind, end.Str("server"), fmt.Sprint(len(a.redirects))}
}

func (a *asked) words() string {
	const most = 180 // bytes of an answer
	what, request := splitRequest(a.begin.Str("what"))
	text := a.begin.Proc + " " + strings.Replace(a.begin.Text, a.begin.Str("what"), what, 1)
	if a.end != nil && a.end.Str("server") != "" && len(a.redirects) == 0 { // a client may ignore the server that it is given
		text = fmt.Sprintf("%s begins %v at %s: %s", a.begin.Proc, operationOf(a.begin), a.end.Str("server"), what)
	}
	switch {
	case a.end == nil:
		text += "; it has no response yet"
	case a.end.Kind == kind.Failed:
		text += fmt.Sprintf("; it fails at %s: %s", seconds(a.end.At), clipped(a.end.Str("error"), most))
	default:
		text += fmt.Sprintf("; the response at %s is %s", seconds(a.end.At), clipped(plainJSON(a.end.Str("answer")), most))
	}
	text += redirectWords(a.redirects) + request
	if a.times > 1 {
		text += fmt.Sprintf("; %d more like it follow, until %s", a.times-1, seconds(a.until))
	}
	return text
}
