package dump

import "testing"

func TestLastWords(t *testing.T) {
	for _, c := range []struct{ output, want string }{
		{"", "it wrote nothing"},
		{"panic: a recovered one\nserves\nfatal error: concurrent map writes\n", "fatal error: concurrent map writes"},
		{"starts\nopen /data: no space\n", "open /data: no space"},
		{"starts\npanic: no leader\n\ngoroutine 1 [running]:\nmain.(*server).do(0x1)\n\t/src/node/main.go:7 +0x2\nmain.main()\n\t/src/node/main.go:3 +0x2\n",
			"panic: no leader, in main.(*server).do (main.go:7)"},
		{"panic: first\n[recovered]\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:860 +0x1\nmain.f(...)\n\t/src/a.go:9\n",
			"panic: first, in main.f (a.go:9)"},
		{"panic: lost\n\ngoroutine 1 [running]:\ngo.uber.org/zap/zapcore.(*CheckedEntry).Write(0x1)\n\t/zap/entry.go:2 +0x1\nmain.(*logger).Panicf(0x1)\n\t/src/log.go:5\nmain.open()\n\t/src/a.go:4 +0x1\n",
			"panic: lost, in main.open (a.go:4)"},
		{"fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [chan receive]:\nmain.main()\n\t/src/a.go:4 +0x1\n",
			"fatal error: all goroutines are asleep - deadlock!, in main.main (a.go:4)"},
	} {
		if got := LastWords(c.output); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
