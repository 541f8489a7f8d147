package watch

import (
	"slices"
	"testing"
	"time"

	"raftsim/raft"
)

// timedHost is a leader whose clock shows the time of the run.
type timedHost struct {
	leadingHost
	run *calmRun
}

func (h *timedHost) LocalTime() int64 { return int64(h.run.now) }

// A leader must step down if no majority answers, or if entries wait and no append is answered.
func TestTenure(t *testing.T) {
	for name, tc := range map[string]struct {
		heartbeats, appends bool // a follower answers them
		last                uint64
		want                []string
	}{
		"all is answered":            {true, true, 6, nil},
		"no entry waits":             {true, false, 5, nil},
		"only heartbeats get across": {true, false, 6, []string{"LIVE/leads-without-answers"}},
		"nothing is answered":        {false, false, 5, []string{"LIVE/leads-without-quorum"}},
	} {
		w, run, n := newLeadingRun()
		n.host, n.status.LastIndex = &timedHost{*n.host.(*leadingHost), run}, tc.last
		n.accounts.ownCore = true
		n.forgetFollowers()
		n.tenureGoesOn(&n.status)
		for range 2 * (raft.StalledTimeouts + 3) {
			run.now = run.now.Add(time.Second / 2)
			n.judgeTenure()
			if n.accounts.tenure.moved = tc.appends; tc.heartbeats {
				n.followers[1].answered = sentRound{round: 1, local: int64(run.now)}
			}
		}
		if got := slices.Compact(signatures(w)); !slices.Equal(got, tc.want) {
			t.Errorf("%s: found %v, want %v", name, got, tc.want)
		}
	}
}
