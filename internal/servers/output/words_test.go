package output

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
		if text, routine := Readable(c.line); text != cmp.Or(c.text, c.line) || routine != c.routine {
			t.Errorf("%s: %q, %v", c.line, text, routine)
		}
	}
}

func TestTemplatesOfLogLines(t *testing.T) {
	for line, want := range map[string]string{
		`{"level":"info","ts":"2027-01-01T00:00:01Z","msg":"8e9e05c5 became leader at term 2","id":"x"}`: "became leader at term",
		`2027-01-01T00:00:01.000Z [INFO]  raft: entering follower state: follower="Node at n1" leader=`:  "[INFO] raft: entering follower state:",
		`time=2027-01-01T00:00:01Z level=INFO msg="saved a snapshot" index=7`:                            `"saved a snapshot"`,
		`[100] 2027/01/01 00:00:00.1 [INF] a b c d e f g h i`:                                            "[INF] a b c d e f g",
		"": "",
	} {
		if got := TemplateText([]byte(line)); got != want {
			t.Errorf("%s has the template %q, want %q", line, got, want)
		}
	}
}
