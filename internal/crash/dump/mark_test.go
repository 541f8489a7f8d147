package dump

import "testing"

func TestPlace(t *testing.T) {
	for frames, want := range map[string]string{
		"go.uber.org/zap/zapcore.(*CheckedEntry).Write(0x1)\n\t/zap/entry.go:2 +0x1\n" +
			"main.(*log).open(0x1)\n\t/src/a.go:4 +0x1\nmain.main()\n\t/src/a.go:9\n": "in log.open, called by main.main",
		"main.guard()\n\t/src/a.go:2\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:860 +0x1\n" +
			"main.f(...)\n\t/src/a.go:9\n\ngoroutine 8 [select]:\nmain.g()\n\t/src/a.go:12\n": "in main.f",
	} {
		if got := Place(frames); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
