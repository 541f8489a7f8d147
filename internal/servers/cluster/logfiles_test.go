//go:build linux && amd64

package cluster

import (
	"testing"

	"raftsim/internal/run/kind"
)

func TestLogFileIsInTheRecordOnce(t *testing.T) {
	for _, where := range []string{"logs-to-file", "logs-twice"} {
		lines := play(t, systemOf(t, where)).events("n1", kind.Log, "serves")
		if len(lines) != 1 || lines[0].Int("like") == 0 {
			t.Errorf("%s: want one line with its kind, got %v", where, lines)
		}
	}
}
