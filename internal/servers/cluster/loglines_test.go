package cluster

import (
	"cmp"
	"testing"
)

func TestReadable(t *testing.T) {
	for _, c := range []struct {
		line, text string // "": the line itself
		routine    bool
	}{
		{`{"level":"warn","ts":"2027","caller":"a.go:1","msg":"slow \"sync\"","took":"2s","tries":[1, 2]}`, `warn: slow "sync" took="2s" tries=[1, 2]`, false},
		{`{"time":"2027","level":"INFO","msg":"serves"}`, "info: serves", true},
		{`{"level":"info"}`, "", false},
		{`{"msg":"cut`, "", false},
		{"2027/01/01 00:00:00 [INFO]  raft: entering follower state", "", true},
		{"2027/01/01 00:00:00 [ERROR] raft: failed", "", false},
		{"", "", false},
	} {
		if text, routine := readable(c.line); text != cmp.Or(c.text, c.line) || routine != c.routine {
			t.Errorf("%s: %q, %v", c.line, text, routine)
		}
	}
}
