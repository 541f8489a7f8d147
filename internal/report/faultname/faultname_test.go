package faultname

import (
	"strings"
	"testing"
)

func TestGrouped(t *testing.T) {
	labels := Labels{
		"fault_term": "sigterm (at a call)", "fault_term_at": "sigterm (at any time)", "fault_sync_fails": "failed-sync",
		"fault_clock": "clock (drifts)", "fault_clock_step": "clock (jumps)", "fault_clock_rate": "clock (changes its rate)",
	}
	for _, c := range []struct{ counters, others, want string }{
		{"fault_term fault_sync_fails", "", "failed-sync; sigterm (at a call)"},
		{"fault_term fault_term_at", "", "sigterm"},
		{"fault_term", "fault_term_at fault_clock", "sigterm"},
		{"fault_clock fault_clock_step", "", "clock (drifts, jumps)"},
		{"fault_aim_members", "", "aim-members"},
	} {
		if got := strings.Join(labels.Grouped(strings.Fields(c.counters), strings.Fields(c.others)), "; "); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
