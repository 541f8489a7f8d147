package workload

import (
	"fmt"

	"raftsim/internal/run/machinecopy"
)

// keepWhole follows the event that ends an operation. It gives an exported history all that the client has reported.
func (w *Workload) keepWhole(o *operation, m *message) {
	collector := machinecopy.Of(w.config.Run.Events)
	if collector == nil {
		return
	}
	text := fmt.Sprintf("gets an error for %s (%s) at %s: %s", o.name(), o.what(), o.endedAt, m.Text)
	if o.outcome == answered {
		answer := string(o.answer)
		if answer == "null" {
			answer = o.answerText()
		}
		text = fmt.Sprintf("has the response to %s (%s) from %s: %s", o.name(), o.what(), o.endedAt, answer)
		if m.Text != "" {
			text += "; error: " + m.Text
		}
	}
	if o.tried != nil {
		text += "; it tried " + string(o.tried)
	}
	collector.SetText(text)
}
