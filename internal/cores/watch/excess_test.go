package watch

import (
	"testing"

	"raftsim/raft"
	"raftsim/sim"
)

// A finding names reordered appends only if there were some, and the repeated appends explain the whole excess.
func TestCauseOfExcess(t *testing.T) {
	for name, tc := range map[string]struct {
		sentAt    []sim.Time // of the appends that arrive
		isRefused bool
		excess    uint64
		isNamed   bool
	}{
		"an append and its response": {[]sim.Time{2, 1}, true, 2, true},
		"further messages":           {[]sim.Time{2, 1}, true, 3, false},
		"in their order":             {[]sim.Time{1, 1, 2}, true, 2, false},
		"repeated without a need":    {[]sim.Time{2, 1}, false, 2, false},
	} {
		w, _ := newCalmRun()
		n, f, entries := w.servers[0], new(follower), []raft.Entry{{Index: 1}}
		for _, sent := range tc.sentAt {
			n.PacketArrived(sent, false)
			n.noteOrder()
		}
		n.entriesSent(f, entries)
		if tc.isRefused {
			f.sent = 0
		}
		n.entriesSent(f, entries)
		if cause := w.causeOfExcess(n, tc.excess); (cause != "") != tc.isNamed {
			t.Errorf("%s: the cause is %q", name, cause)
		}
	}
}
