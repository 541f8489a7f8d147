package workload

import (
	"strings"
	"testing"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

func TestAdviceIfOnlySomeServersRefuse(t *testing.T) {
	get, put := new(workplan.Verb), new(workplan.Verb)
	w := &runState{Log: &history.Log{History: []*history.Operation{{Verb: get, EndedAt: "n1", Outcome: history.Answered}, {Verb: put, EndedAt: "n1", Outcome: history.Failed}}}}
	for _, c := range []struct {
		verb       *workplan.Verb
		text, want string
	}{
		{get, "n2 403 read-only replica", "add redirect = [403]"},
		{get, "n2 PermissionDenied: read-only", `add redirect = ["PermissionDenied"]`},
		{get, "n2 401", "credentials"},
		{get, "n1 403", "credentials"},
		{put, "n2 403", "credentials"},
	} {
		if got := w.adviceOf(&history.Operation{Verb: c.verb, EndedAt: c.text[:2]}, &messages.Message{Response: c.text[3:], Advice: requests.AdviceOnLogin}); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.text, got, c.want)
		}
	}
}
