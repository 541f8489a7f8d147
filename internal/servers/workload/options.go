package workload

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// takeOptions takes what a client says about an operation at its end: see simclient/options.go.
func (w *Workload) takeOptions(o *history.Operation, m *messages.Message) {
	w.involve(o.Name, o.EndedAt, m.Positions)
	options := history.Distinct(m.Options)
	if listener := w.config.Run.Fates.OptionListener(); listener != nil {
		for _, option := range options {
			word, _, _ := strings.Cut(option, "=")
			listener.Chose(o.Line, word)
		}
	}
	if len(options) > 0 {
		o.Details = fmt.Sprintf(" (%s)", history.Joined(options, ", "))
	}
	if o.Is(workplan.Txn) {
		o.Details += " " + o.StepsText()
	}
	if len(m.Requests) > 0 && !slices.Equal(m.Requests, []string{o.What()}) {
		o.Details += ": " + history.Joined(m.Requests, "; ")
	}
	if events := w.config.Run.Events; events != nil {
		events.Extend(o.Invoked, "what", o.Details)
	}
}

// Words implements scenarios.Wording for the lines of operations whose client has named options or requests.
func (w *Workload) Words(d sim.Disturbance) string {
	at := slices.IndexFunc(w.History, func(o *history.Operation) bool { return o.Line == d.Key && o.Details != "" })
	if at < 0 {
		return ""
	}
	return w.Plan.Sentence(d) + w.History[at].Details
}
