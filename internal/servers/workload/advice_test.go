package workload

import (
	"strings"
	"testing"

	"raftsim/internal/servers/requests"
)

func TestAdviceIfOnlySomeServersRefuse(t *testing.T) {
	get, put := new(verb), new(verb)
	w := &runState{history: []*operation{{verb: get, endedAt: "n1", outcome: answered}, {verb: put, endedAt: "n1", outcome: failed}}}
	for _, c := range []struct {
		verb       *verb
		text, want string
	}{
		{get, "n2 403 read-only replica", "add redirect = [403]"},
		{get, "n2 PermissionDenied: read-only", `add redirect = ["PermissionDenied"]`},
		{get, "n2 401", "credentials"},
		{get, "n1 403", "credentials"},
		{put, "n2 403", "credentials"},
	} {
		if got := w.adviceOf(&operation{verb: c.verb, endedAt: c.text[:2]}, &message{Response: c.text[3:], Advice: requests.AdviceOnLogin}); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestAnOperatorUsesNoKey(t *testing.T) {
	for name, want := range map[string]string{requests.ReplaceMember: "replace-member", "get": "get k0"} {
		if got := withKey(name, "k0"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
