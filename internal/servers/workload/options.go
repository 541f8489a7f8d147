package workload

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/sim"
)

// takeOptions takes what a client says about an operation at its end: see simclient/options.go.
func (w *Workload) takeOptions(o *operation, m *message) {
	w.involve(o.Name, o.endedAt, m.Positions)
	options := distinct(m.Options)
	if listener := w.config.Run.Fates.OptionListener(); listener != nil {
		for _, option := range options {
			word, _, _ := strings.Cut(option, "=")
			listener.Chose(o.line, word)
		}
	}
	if len(options) > 0 {
		o.details = fmt.Sprintf(" (%s)", joined(options, ", "))
	}
	if o.is(Txn) {
		o.details += " " + o.stepsText()
	}
	if len(m.Requests) > 0 && !slices.Equal(m.Requests, []string{o.what()}) {
		o.details += ": " + joined(m.Requests, "; ")
	}
	if events := w.config.Run.Events; events != nil {
		events.Extend(o.invoked, "what", o.details)
	}
}

// joined returns a list as a text that is short enough for a sentence.
func joined(list []string, between string) string {
	const most = 240
	text := sim.Printable(strings.Join(list, between))
	if short := fmt.Sprintf("%.*s", most, text); short != text {
		return short + "..."
	}
	return text
}

// Words implements scenarios.Wording for the lines of operations whose client has named options or requests.
func (w *Workload) Words(d sim.Disturbance) string {
	at := slices.IndexFunc(w.history, func(o *operation) bool { return o.line == d.Key && o.details != "" })
	if at < 0 {
		return ""
	}
	return w.plan.sentence(d) + w.history[at].details
}
