package dump

import "testing"

func TestMark(t *testing.T) {
	for output, want := range map[string]string{
		"": "",
		"starts\n12:00:01 open /data/3: no space\n": "open no space",
		"panic: entry 7 is lost\n\ngoroutine 1 [running]:\ngo.uber.org/zap/zapcore.(*CheckedEntry).Write(0x1)\n\t/zap/entry.go:2 +0x1\n" +
			"main.(*log).open(0x1)\n\t/src/a.go:4 +0x1\nmain.main()\n\t/src/a.go:9\n": "panic entry is lost, in log.open, called by main.main",
		"panic: first [recovered]\n\ngoroutine 7 [running]:\nmain.guard()\n\t/src/a.go:2\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:860 +0x1\n" +
			"main.f(...)\n\t/src/a.go:9\n\ngoroutine 8 [select]:\nmain.g()\n\t/src/a.go:12\n": "panic first, in main.f",
	} {
		if got := Mark(output); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
