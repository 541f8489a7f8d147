package watch

import (
	"testing"
	"time"
)

// A member is left behind if its leader has committed more, and not if another leader has.
func TestLagIsThatOfTheLeader(t *testing.T) {
	for name, tc := range map[string]struct {
		later uint64 // commit index of the leader after the first look
		want  int
	}{
		"the leader keeps its entries":        {16, 1},
		"a former leader has committed fewer": {11, 0},
	} {
		w, run := newCalmRun()
		n, leader := w.servers[0], w.servers[1]
		n.Reported.Last, n.Reported.Commit, leader.Reported.Commit = 11, 11, 16
		for range 2 * lagTimeouts {
			run.Time = run.Time.Add(time.Second)
			n.judgeLag(leader)
			leader.Reported.Commit = tc.later
		}
		if found := w.Config.Findings.All(); len(found) != tc.want {
			t.Errorf("%s: %d reports, want %d: %v", name, len(found), tc.want, found)
		}
	}
}
