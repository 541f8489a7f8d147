package workload

import (
	"strings"
	"testing"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
)

func TestAWrongPathIsNamed(t *testing.T) {
	const note = "Each delete got 404 page not found, "
	for _, firstWrong := range []int{1, 3} {
		deletes, s := 0, newStore()
		o := newBench(t, workplan.Settings{Model: "kv"}).play(func(o messages.Op) messages.Message {
			if o.Name == "delete" {
				deletes++
			}
			if o.Name == "delete" && deletes >= firstWrong {
				return messages.Message{Is: "ok", Text: "404 page not found"}
			}
			return s.serve(o)
		})
		wantViolation(t, o, "LIN/not-linearizable", "")
		detail := o.Violations[0].Detail
		if always := firstWrong == 1; strings.Contains(detail, note) != always || always && strings.Contains(detail, "weaker guarantee") {
			t.Error(detail)
		}
	}
}
