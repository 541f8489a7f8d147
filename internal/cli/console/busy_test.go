package console

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"time"
)

func TestLongWorkSaysWhatItIs(t *testing.T) {
	r, w := io.Pipe()
	a := &Console{err: w}
	done := a.Busy(time.Millisecond, "shrinking")
	lines := bufio.NewScanner(r)
	for range 2 {
		if !lines.Scan() || !strings.HasPrefix(lines.Text(), "shrinking, for ") {
			t.Errorf("got %q", lines.Text())
		}
	}
	r.Close()
	done()
	if a.err != w {
		t.Error("stderr is not restored")
	}
}

func TestQuickWorkAddsNoLine(t *testing.T) {
	var text strings.Builder
	a := &Console{err: &text}
	done := a.Busy(time.Hour, "shrinking")
	io.WriteString(a.err, "its own line\n")
	a.err.(*busyWriter).breakSilence("there was no silence")
	done()
	if text.String() != "its own line\n" {
		t.Errorf("got %q", &text)
	}
}
