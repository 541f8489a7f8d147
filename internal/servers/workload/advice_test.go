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
		{"n1 answers 429 401 requests wait", usual, false},
		{"n1 answers 403 not the leader", `add redirect = ["not the leader"] to [[client]]`, false},
		{"n1 answers 401 a rule covers it", "", false},
	} {
		got := new(runState).adviceOf(new(operation), &message{Text: c.text, Advice: c.advice})
		if c.replaced != strings.Contains(got, "headers") || !c.replaced && got != c.advice {
			t.Errorf("%s: got %q", c.text, got)
		}
	}
}

func TestAdviceIfOnlySomeServersRefuse(t *testing.T) {
	get, put := new(verb), new(verb)
	w := &runState{history: []*operation{{verb: get, endedAt: "n1", outcome: answered}, {verb: put, endedAt: "n1", outcome: failed}}}
	for _, c := range []struct {
		verb       *verb
		text, want string
	}{
		{get, "n2 answers 403 read-only replica", "add redirect = [403]"},
		{get, "n2 answers PermissionDenied: read-only", `add redirect = ["PermissionDenied"]`},
		{get, "n2 answers 401", "credentials"},
		{get, "n1 answers 403", "credentials"},
		{put, "n2 answers 403", "credentials"},
	} {
		if got := w.adviceOf(&operation{verb: c.verb, endedAt: c.text[:2]}, &message{Text: c.text, Advice: "any"}); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestAdviceOnAnswersThatCanFollowAWrite(t *testing.T) {
	const advice = `If it always means that the request had no effect, add no_effect = ["x"] to [[client]]`
	for answer, canFollow := range map[string]bool{
		"500 internal": true, "502": true, "503 request timed out": true, "504": true, "408": true, "499": true, `200 {"ok":false}`: true,
		"Unavailable: leader changed": true, "Internal: x": true, "DeadlineExceeded: x": true, "ERR leadership lost": true,
		"400 bad key": false, "429": false, "InvalidArgument: x": false, "LOADING wait": false,
	} {
		got := new(runState).adviceOf(new(operation), &message{Text: "n1 answers " + answer, Advice: advice})
		if canFollow && (strings.Contains(got, "effect") || !strings.Contains(got, `add error = ["x"]`) || !strings.Contains(got, "under redirect")) || !canFollow && got != advice {
			t.Errorf("%s: got %q", answer, got)
		}
	}
}
