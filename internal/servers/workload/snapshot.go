package workload

import (
	"fmt"

	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

// keepWhole follows the event that ends an operation. It gives an exported history all that the client has reported.
func (w *Workload) keepWhole(o *history.Operation, m *messages.Message) {
	collector := machinecopy.Of(w.config.Run.Events)
	if collector == nil {
		return
	}
	text := fmt.Sprintf("gets an error for %s (%s) at %s: %s", o.Label(), o.What(), o.EndedAt, m.Text)
	if o.Outcome == history.Answered {
		answer := string(o.Answer)
		if answer == "null" {
			answer = o.AnswerText()
		}
		text = fmt.Sprintf("has the response to %s (%s) from %s: %s", o.Label(), o.What(), o.EndedAt, answer)
		if m.Text != "" {
			text += "; error: " + m.Text
		}
	}
	if o.Tried != nil {
		text += "; it tried " + string(o.Tried)
	}
	collector.SetText(text)
	w.config.Run.Events.Add(stage.ClientBase+sim.ProcID(o.ClientID), kind.Reported, "", "number", o.Number, "whole", string(o.Answer))
}
