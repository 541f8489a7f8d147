package workload

import (
	"strings"
	"testing"
)

func TestAdviceOnCredentials(t *testing.T) {
	const usual = "add no_effect = [401] to [[client]]"
	for _, c := range []struct {
		text, advice string
		replaced     bool
	}{
		{"n1 answers 401 unauthorized", usual, true},
		{"setup: n2 answers 403", "list it under ok", true},
		{"n1 answers Unauthenticated: no token", usual, true},
		{"n1 answers PermissionDenied: no", usual, true},
		{"n1 answers NOAUTH Authentication required.", usual, true},
		{"n1 answers 503 401 requests wait", usual, false},
		{"n1 answers 403 not the leader", `add redirect = ["not the leader"] to [[client]]`, false},
		{"n1 answers 401 a rule covers it", "", false},
	} {
		got := adviceOf(&message{Text: c.text, Advice: c.advice})
		if c.replaced != strings.Contains(got, "headers") || !c.replaced && got != c.advice {
			t.Errorf("%s: got %q", c.text, got)
		}
	}
}
