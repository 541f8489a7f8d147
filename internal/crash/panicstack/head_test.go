package panicstack

import "testing"

func TestLabelsChangeNoHead(t *testing.T) {
	const plain = "goroutine 7 [chan send (leaked), 2 minutes]:"
	for _, line := range []string{
		plain,
		"goroutine 7 [chan send (leaked), 2 minutes] {shard: a}:",
		"goroutine 7 [chan send (leaked), 2 minutes] {empty: , path: a/b.c}:",
		`goroutine 7 [chan send (leaked), 2 minutes] {"a]:": "[running], {b}:", quote: "\"}:\\", line: "a\ngoroutine 8 [running]:"}:`,
		`goroutine 7 [chan send (leaked), 2 minutes labels:{"a]:": "}]:", "b": "{"}]:`,
	} {
		head, frames, found := CutHead(line + "\nmain.f()")
		if want := (Head{ID: 7, State: "chan send (leaked)"}); !found || head != want || frames != "main.f()" {
			t.Errorf("%s: got %+v and %q", line, head, frames)
		}
		const before, after = "a goroutine has failed: ", " main.f() created by main.g in goroutine 1 "
		if got := WithoutLabels(before + line + after + line); got != before+plain+after+plain {
			t.Errorf("%s: got %s", line, got)
		}
	}
}

func TestWhatIsAHead(t *testing.T) {
	for line, state := range map[string]string{
		"goroutine 1 gp=0xc000002380 m=0 mp=0x5d0 [running] {a: b}:": "running",
		"goroutine 2 gp=0xc000002380 m=nil [select (no cases)]:\r":   "select (no cases)",
		`goroutine 3 [select labels:{"a": "b, c"}]:`:                 "select",
		"goroutine 4 [worker] has failed:":                           "",
		"goroutine 5 [worker]: it has failed":                        "",
		"goroutine 6 [select] {a: b":                                 "",
		"goroutine pool [full]:":                                     "",
		"goroutine ":                                                 "",
	} {
		if head, _, found := CutHead(line); head.State != state || found != (state != "") {
			t.Errorf("%q: got %+v, %v", line, head, found)
		}
	}
}
