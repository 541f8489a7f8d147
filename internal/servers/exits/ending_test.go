package exits

import (
	"cmp"
	"strconv"
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/native"
)

// endedWith returns the ending of a program that has written all its output just before.
func endedWith(code int, output string) ending {
	return endingOf(native.Exit{Code: code}, output, func(int) time.Duration { return 0 }, time.Second)
}

func TestEndsHaveMarks(t *testing.T) {
	for output, want := range map[string]string{
		"12:00:01 cannot open segment 17\n": "exit code 2: cannot open segment",
		"level=ERROR msg=\"no segment\"\n":  "exit code 2: no segment",
		"":                                  "exit code 2 for an unknown reason",
		"panic: lost entry 5\n\ngoroutine 1 [running]:\nmain.open()\n\t/src/a.go:4 +0x1\n": "panic: lost entry, in main.open",
	} {
		if e := endedWith(panicCode, output); e.mark != want {
			t.Errorf("got %q, want %q", e.mark, want)
		}
	}
}

// A logger names the error of a panic long before the runtime writes the panic. Another line with the error explains nothing.
func TestPanicWithAnEarlierError(t *testing.T) {
	rest := strings.Repeat("stops a part\n", 500) + "panic: cannot save\n\ngoroutine 1 [running]:\nmain.save()\n\t/src/a.go:4 +0x1\n"
	for line, want := range map[string]bool{"cannot save: no space left\n": true, "cannot rotate: no space left\n": false} {
		if got := strings.Contains(endedWith(panicCode, line+rest).panic.Text, "no space left"); got != want {
			t.Errorf("after %q, the panic names the error: %v", line, got)
		}
		again := strings.Replace(rest, "cannot save", "cannot save [recovered, repanicked]", 1)
		if got := strings.Contains(endedWith(panicCode, line+again).panic.Text, "no space left"); got != want {
			t.Errorf("after %q, the repeated panic names the error: %v", line, got)
		}
	}
}

func TestExitQuotesTheError(t *testing.T) {
	const zap = `{"level":"fatal","ts":"1","msg":"no commit","error":"bad","stacktrace":"main.main"}`
	if got := endedWith(1, zap).reason; got != `exit code 1: fatal: no commit error="bad"` {
		t.Error(got)
	}
	const usage = "\nUsage of server:\n  -peer string\n    \taddress of the backup\n"
	for _, c := range []struct{ before, want, after string }{
		{"", "flag provided but not defined: -per", usage},
		{"", `invalid value "x" for flag -n: parse error`, "\nserver [flags]\nSee the manual.\n"},
		{"", "Error: unknown flag: --per", "\nRun 'server --help' for usage.\n"},
		{"starts\n", "-peer is missing", "\n" + usage},
		{"", "Usage: server [flags]", "\n  -peer string\n"},
		{"starts" + usage, "-peer is missing", "\n"},
		{"starts\nUsage of the disk: 99%\n", "no space", "\n"},
	} {
		if got := endedWith(2, c.before+c.want+c.after).reason; got != "exit code 2: "+c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestLabelsNameNoExit(t *testing.T) {
	const stack = "goroutine 7 [running]LABELS:\nruntime/debug.Stack()\n\t/src/stack.go:26 +0x5e\nmain.put()\n\t/src/a.go:4 +0x1\n"
	for _, c := range []struct{ output, older string }{
		{"the index is damaged\n" + stack, "exit code 1: goroutine running"},
		{"the index is damaged " + stack, ""},
		{`{"level":"fatal","msg":` + strconv.Quote("the index is damaged\n"+stack) + "}\n", "exit code 1: the index is damaged goroutine running"},
	} {
		want := endedWith(1, strings.Replace(c.output, "LABELS", "", 1)).mark
		e := endedWith(1, strings.Replace(c.output, "LABELS", " {key: k0}", 1))
		if e.mark != want || !strings.Contains(want, "damaged") || e.renamed.older != cmp.Or(c.older, want) {
			t.Errorf("%.40q: got %q, formerly %q; want %q", c.output, e.mark, e.renamed.older, want)
		}
		labels := ` {job: "a} err=panic ]:"}`
		if strings.HasPrefix(c.output, "{") {
			labels = strings.ReplaceAll(labels, `"`, `\"`)
		}
		if got := endedWith(1, strings.Replace(c.output, "LABELS", labels, 1)).mark; got != want {
			t.Errorf("%.40q: got %q, want %q", c.output, got, want)
		}
	}
}

func TestBothWordingsOfJSONNameOneExit(t *testing.T) {
	for _, verb := range []string{"cannot", "unable to"} {
		if got := endedWith(1, "load: json: "+verb+" unmarshal JSON string\n").mark; got != "exit code 1: load json cannot unmarshal JSON string" {
			t.Errorf("got %q", got)
		}
	}
}
