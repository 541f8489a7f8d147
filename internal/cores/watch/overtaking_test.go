package watch

import (
	"testing"
	"time"

	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/raft"
)

// logHost is a follower of n1 in term 2 whose log ends at last.
type logHost struct {
	factstest.RunningHost
	last uint64
	now  int64
}

func (h *logHost) ReadStatus(st *raft.Status) {
	*st = raft.Status{ID: 2, Term: 2, Lead: 1, LastIndex: h.last}
}
func (h *logHost) Entry(index uint64) (e raft.Entry, held, known bool) {
	return raft.Entry{Index: index, Term: 2}, index <= h.last, true
}
func (h *logHost) LocalTime() int64 { return h.now }

// A follower stores an append that came too early when it accepts the missing one. If a snapshot brings
// the missing entries, it does so with the next append that it accepts.
func TestEarlyAppends(t *testing.T) {
	type arrival struct{ before, end uint64 } // an append with the entry after before; the log ends at end then
	for name, tc := range map[string]struct {
		snapshot uint64
		later    []arrival
		want     int
	}{
		"the missing append arrives":             {0, []arrival{{1, 3}}, 0},
		"the follower forgets the early one":     {0, []arrival{{1, 2}}, 1},
		"a snapshot replaces the missing append": {2, []arrival{{3, 2}, {2, 3}}, 0},
	} {
		w, _ := newCalmRun()
		w.Config.OwnCore, w.Config.Raft.HeartbeatInterval = true, time.Second
		h := &logHost{}
		n := w.servers[1]
		n.Host = h
		handle := func(a arrival) {
			m := &raft.Message{Type: raft.MsgApp, From: 1, To: 2, Term: 2, Index: a.before, Entries: []raft.Entry{{Index: a.before + 1, Term: 2}}}
			n.Status.LastIndex = h.last
			n.appendArrived(m)
			h.last = a.end
			n.appendHandled(m)
		}
		handle(arrival{0, 1})
		handle(arrival{2, 1}) // too early
		h.last = max(h.last, tc.snapshot)
		for _, a := range tc.later {
			handle(a)
		}
		if found := w.Config.Findings.All(); len(found) != tc.want {
			t.Errorf("%s: %d reports, want %d: %v", name, len(found), tc.want, found)
		}
	}
}
