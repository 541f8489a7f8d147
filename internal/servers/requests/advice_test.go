package requests

import (
	"slices"
	"strings"
	"testing"
)

func TestAdviceFollowsTheKindOfError(t *testing.T) {
	grpc := func(code string) answer { return answer{status: FirstCode + slices.Index(Codes(), code), text: "x"} }
	for want, all := range map[string][]answer{
		"credentials":      {{status: 401}, {status: 403}, grpc("Unauthenticated"), grpc("PermissionDenied"), {text: "NOAUTH Authentication required."}},
		"add redirect = ":  {{status: 403, text: "not the leader"}},
		"add no_effect = ": {{status: 400}, {status: 429, text: "401 requests wait"}, grpc("InvalidArgument"), {text: "LOADING wait"}},
		"add error = ": {
			{status: 500}, {status: 502}, {status: 503}, {status: 504}, {status: 408}, {status: 499},
			grpc("Unavailable"), grpc("Internal"), grpc("DeadlineExceeded"), {text: "ERR leadership lost"},
		},
	} {
		for _, a := range all {
			a.failed = true
			if got := (Request{Result: Nothing}).advice(a); !strings.Contains(got, want) {
				t.Errorf("%v: got %q, want %q", a, got, want)
			}
		}
	}
	_, got := Request{Result: Nothing, Field: "ok"}.result(answer{status: 200, text: `{"ok":false}`}, Success)
	if !strings.Contains(got, "add error = ") {
		t.Errorf("a false field: got %q", got)
	}
}
