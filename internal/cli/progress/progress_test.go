package progress

import (
	"io"
	"strings"
	"testing"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/tools/campaign"
)

func TestProgressLine(t *testing.T) {
	p := campaign.Progress{Runs: 71, Total: 100, Virtual: time.Minute, Wall: 10 * time.Second, Violations: 2}
	if got, want := progressLine(p, 0, 80), "10s: 71/100 runs, 7.1 runs/s, 1m0s virtual, 2 violations"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	p.Shrinking, p.ShrinkMost = 2, 12*time.Second+time.Millisecond
	if got, want := progressLine(p, 0, 80), "10s: 71 runs made; looking for smaller cases of 2 kinds, for at most 13s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	p.ShrinkMost, p.ShrinkRuns = 0, 200
	if got, want := progressLine(p, 0, 80), "10s: 71 runs made; looking for smaller cases of 2 kinds, for at most 200 runs"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProgressLineOfFurtherRuns(t *testing.T) {
	const doing = "mixed seed 6: looking for a smaller case, run 13 of at most 100"
	for want, p := range map[string]campaign.Progress{
		"12/20 runs, 12 violations; looking for a smaller case, run 13 of at most 100": {Runs: 2, Total: 20, Violations: 12, Doing: doing},
		"looking for a smaller case, run 13 of at most 100; Ctrl-C prints the report":  {Runs: 20, Total: 20, Violations: 13, Doing: doing},
	} {
		if got := progressLine(p, 0, 79); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The log of a nightly job is not filled with progress.
func TestProgressInLogs(t *testing.T) {
	var log strings.Builder
	p := New(console.New("simrun", io.Discard, &log), nil, 0)
	for wall := p.every; wall <= 30*time.Minute; wall += p.every {
		p.Update(campaign.Progress{Wall: wall})
	}
	lines := strings.Split(log.String(), "\n")
	if len(lines) > 40 || !strings.HasPrefix(lines[0], "2s: ") || !strings.HasPrefix(lines[2], "8s: ") {
		t.Errorf("%d lines:\n%s", len(lines), &log)
	}
}

// However large the numbers are, progress fits a narrow terminal.
func TestProgressFits(t *testing.T) {
	for _, test := range []struct {
		p     campaign.Progress
		limit time.Duration
		width int
		want  string
	}{
		{campaign.Progress{Runs: 71, Total: 100, Wall: 10 * time.Second}, 0, 40, "10s: 71/100 runs, 0 violations"},
		{campaign.Progress{Runs: 71, Wall: 10 * time.Second}, time.Hour, 40, "10s/1h0m0s: 71 runs, 0 violations"},
		{campaign.Progress{Runs: 12345678, Total: 20000000, Violations: 1234, Wall: 100 * time.Hour}, 0, 40, "12345678/20000000 runs, 1234 violations"},
		{campaign.Progress{Runs: 1 << 60, Total: 1 << 61, Wall: time.Hour}, 0, 40, "1152921504606846976/2305843009213693952 "},
		{campaign.Progress{Runs: 71, Shrinking: 12, ShrinkMost: time.Hour, Wall: time.Hour}, 0, 40, "shrinking 12 kinds, at most 1h0m0s"},
		{campaign.Progress{Runs: 71, Wall: time.Hour}, 0, 0, ""},
	} {
		if got := progressLine(test.p, test.limit, test.width); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
