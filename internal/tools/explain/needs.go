package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"raftsim/internal/report/faultname"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// maxNeeds is the number of disturbances, and of operations, up to which each has a sentence of its
// own. Above it they are counted by kind.
const maxNeeds = 12

// shrunk reports whether a case is so small that shrinking it would probably change little.
func shrunk(s *record.Summary) bool {
	if s.System == realServers && len(linesOf(s, sim.ClassOperation)) > 3*maxNeeds { // a campaign lists all operations of its hit
		return false
	}
	return !s.Noisy && len(linesOf(s, sim.ClassFault)) <= 2*maxNeeds && len(options(s)) <= maxNeeds
}

// linesOf returns the lines of a case that have a class.
func linesOf(s *record.Summary, class sim.Class) (all []record.Event) {
	for _, e := range s.Given {
		if e.Kind == kind.Line && e.Str("class") == class.String() {
			all = append(all, e)
		}
	}
	return all
}

// options returns the options that the failure may need. Those of random faults mean nothing
// without them, and the application belongs to the scenario.
func options(s *record.Summary) (all []record.Event) {
	for _, e := range s.Given {
		key := e.Str("key")
		if e.Kind == kind.Option && !onlySize(key) && key != "workload.application" && (s.Noisy || !ofNoise(key)) &&
			!(s.ListedOperations && strings.HasPrefix(key, "workload.read_")) {
			all = append(all, e)
		}
	}
	return all
}

func ofNoise(key string) bool {
	switch key {
	case "network.lost", "network.doubled", "network.doubled_delay", "network.late", "network.late_shape", "network.late_mean", "disk.torn", "disk.slow",
		"disk.slow_min", "disk.slow_max", "disk.fails", "disk.full", "disk.full_bytes", "disk.full_min", "disk.full_max":
		return true
	}
	return strings.HasPrefix(key, "faults.")
}

// onlySize reports whether an option only makes a case larger or smaller, or its clients faster or
// slower.
func onlySize(key string) bool {
	switch key {
	case "cluster.nodes", "cluster.election_timeout", "cluster.heartbeat_interval", "cluster.keep_alive", "workload.clients", "workload.keys",
		"workload.classes", "workload.hot", "workload.interval", "workload.pause", "workload.attempt_timeout", "workload.operation_timeout":
		return true
	}
	return strings.HasPrefix(key, "run.") && key != "run.absent"
}

// needs says in sentences what a case has that a calm run does not have. It leaves out what strikes
// after the violation, and what has no part in it.
func (h *history) needs(shrunk bool) []string {
	servers := sentences.Counted(h.Servers, "server")
	if h.Spares > 0 {
		servers += fmt.Sprintf(", up to %d that join later,", h.Spares)
	}
	all := []string{fmt.Sprintf("%s and %s.", servers, sentences.Counted(h.Clients, "client"))}
	if shrunk && h.System == realServers && h.ListedOperations {
		return slices.Concat(all, h.realNeeds(), h.optionNeeds())
	}
	all = append(all, h.sentences(h.faults(), "fault")...)
	all = append(all, h.sentences(h.settings(), "setting")...)
	if !shrunk {
		if n := len(options(&h.Summary)); n > 0 {
			all = append(all, sentences.Counted(n, "option")+" with other values than the defaults. Shrinking shows which of them matter.")
		}
		return all
	}
	all = append(all, h.sentences(linesOf(&h.Summary, sim.ClassTiming), "timing")...)
	all = append(all, h.sentences(linesOf(&h.Summary, sim.ClassOperation), "operation")...)
	return slices.Concat(all, h.otherOperations(), h.optionNeeds())
}

func (h *history) optionNeeds() (all []string) {
	for _, e := range options(&h.Summary) {
		all = append(all, fmt.Sprintf("%s = %s (default %s): %s.", e.Str("key"), e.Str("value"), e.Str("default"), gist(e.Text)))
	}
	return all
}

// faults returns the faults in the past of the violation, and those of the case that have no events.
func (h *history) faults() (all []record.Event) {
	given := make(map[string]string) // a system may know better words after the run
	var untraced []record.Event
	for _, e := range linesOf(&h.Summary, sim.ClassFault) {
		if given[e.Str("line")] = e.Text; e.Int("traced") == 0 {
			untraced = append(untraced, e)
		}
	}
	for i, e := range h.before {
		if e.Kind != kind.Fault || !h.past[i] {
			continue
		}
		if text := given[e.Str("line")]; text != "" {
			e.Text = text
		}
		e.Text += h.fileOfSync(&e) + cmp.Or(h.endsEarly(&e), h.startsOtherwise(&e))
		if e.Int("timed") == 0 {
			e.At = 0
		}
		all = append(all, e)
	}
	return append(all, untraced...)
}

// endsEarly returns words to append to a fault whose stated length goes beyond the end of all faults.
func (h *history) endsEarly(fault *record.Event) string {
	due := fault.At + sim.Time(fault.Int("for"))
	if fault.At >= h.FaultsEnd || due <= h.FaultsEnd || fault.Int("message") == 1 {
		return ""
	}
	return fmt.Sprintf("; all faults end at %v", h.FaultsEnd)
}

// startsOtherwise returns words to append to a fault that ends a server, if the server does not start again when the fault says.
func (h *history) startsOtherwise(fault *record.Event) string {
	const tolerance = 10 // the words of a fault round its length
	length, struck := sim.Time(fault.Int("for")), fault.Strs("strikes")
	if length == 0 || len(struck) != 1 {
		return ""
	}
	hasEnded := false
	for i := h.Index(fault.Number) + 1; i < len(h.Events); i++ {
		switch e := &h.Events[i]; {
		case !hasEnded && e.At > fault.At:
			return ""
		case e.Proc != struck[0]:
		case e.Kind == kind.Ended:
			hasEnded = true
		case e.Kind == kind.Started && hasEnded:
			if miss := e.At - fault.At - length; max(miss, -miss) > length/tolerance {
				return fmt.Sprintf("; in this run, %s starts again at %v", e.Proc, e.At)
			}
			return ""
		}
	}
	return ""
}

// otherOperations names the operations before the violation that the case has no lines for.
func (h *history) otherOperations() []string {
	invoked, final := 0, sim.Never
	for i := range h.before {
		switch e := &h.before[i]; {
		case e.Kind == kind.Invoked && (final == sim.Never || !h.ListedOperations):
			invoked++
		case e.Kind == kind.Step && e.Str("what") == "last-operations" && h.past[i]:
			final = min(final, e.At)
		}
	}
	var all []string
	if listed := len(linesOf(&h.Summary, sim.ClassOperation)); invoked > listed && listed > 0 && h.ListedOperations {
		all = append(all, fmt.Sprintf("%s, which the clients begin by themselves.", sentences.Counted(invoked-listed, "further operation")))
	} else if invoked > listed && listed > 0 {
		all = append(all, fmt.Sprintf("The clients go on after these operations, and begin %d in all.", invoked))
	} else if invoked > listed {
		all = append(all, fmt.Sprintf("The clients begin %s.", sentences.Counted(invoked, "operation")))
	}
	if final != sim.Never && h.ListedOperations {
		all = append(all, fmt.Sprintf("The operations with which each client ends every run, from %v on.", final))
	}
	return all
}

// gist returns the documentation of an option without its limits and special values.
func gist(doc string) string {
	doc, _, _ = strings.Cut(doc, ";")
	doc, _, _ = strings.Cut(doc, ":")
	parts := strings.Split(doc, ", ")
	for i, part := range parts {
		if word, _, _ := strings.Cut(part, " "); i > 0 && (word == "at" || word == "above" || word == "below" || strings.IndexFunc(word, isDigit) == 0) {
			return strings.Join(parts[:i], ", ")
		}
	}
	return doc
}

// sentences has one sentence for each disturbance, or one with numbers if there are too many.
func (h *history) sentences(of []record.Event, noun string) (all []string) {
	if len(of) <= maxNeeds {
		for _, e := range of {
			text := sim.Printable(e.Text)
			if e.At > 0 {
				text = "at " + e.At.String() + " " + text
			}
			all = append(all, h.capital(text)+".")
		}
		return all
	}
	count := make(map[string]int)
	var names []string
	for _, e := range of {
		name, _ := faultname.Split(cmp.Or(e.Str("label"), e.Str("name")))
		if count[name]++; count[name] == 1 {
			names = append(names, name)
		}
	}
	if len(names) == 1 && noun == "operation" {
		return []string{sentences.Counted(len(of), noun) + "."}
	} else if len(names) == 1 && of[0].Str("label") == "" {
		return []string{fmt.Sprintf("%s (lines %q).", sentences.Counted(len(of), noun), names[0])}
	}
	slices.SortStableFunc(names, func(a, b string) int { return count[b] - count[a] })
	for i, name := range names {
		names[i] = fmt.Sprintf("%s (%d)", name, count[name])
	}
	return []string{sentences.Counted(len(of), noun) + ": " + sentences.List(names) + "."}
}

// capital begins a sentence with a capital letter, unless its first word names a process.
func (h *history) capital(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if end := strings.IndexAny(text, " ,:"); size == 0 || end > 0 && h.Role(text[:end]) != "" {
		return text
	}
	return string(unicode.ToUpper(first)) + text[size:]
}
