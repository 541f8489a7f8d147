package status

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestBoardIsNeverSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines []string
		b := New(Output{Print: func(_, line string) { lines = append(lines, line) }})
		stop := b.Start()
		build := b.Begin("a", "building a")
		time.Sleep(3 * time.Second)
		build.End()
		b.SetTotals("0/1 runs")
		b.Begin("a", "").Set("TestA")
		for _, text := range []string{"it fails", "it fails twice", "another row fails"} {
			b.Announce("late", "a", text)
		}
		b.Announce("soon", "a", "it has its report")
		b.Reported("soon")
		time.Sleep(30 * time.Second)
		stop()
		want := []string{"2s: building a", "it fails twice"}
		for _, at := range strings.Fields("4s 8s 16s 24s 32s") {
			want = append(want, at+": 0/1 runs; TestA")
		}
		if !slices.Equal(lines, want) {
			t.Errorf("got %q", lines)
		}
	})
}

func TestTerminalKeepsOtherLinesWhole(t *testing.T) {
	var screen strings.Builder
	b := New(Output{Terminal: &screen, Columns: func() int { return 10 }})
	b.Begin("a", "TestLong")
	for _, part := range []string{"FA", "IL\n"} {
		b.tick(b.began)
		io.WriteString(b.Guard(&screen), part)
	}
	if want := "\r0s: TestL\r         \rFAIL\n"; screen.String() != want {
		t.Errorf("got %q", &screen)
	}
}
