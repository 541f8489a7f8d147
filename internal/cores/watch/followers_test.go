package watch

import (
	"testing"

	"raftsim/raft"
)

// A leader goes back when a follower has refused an append. One that was sent before the refusal
// arrived, and an acknowledgement that comes later, are no reason for a report.
func TestLeaderGoesBackAfterRefusal(t *testing.T) {
	const acknowledge = true
	for name, tc := range map[string]struct {
		steps []any // the entry before an append that n1 sends; or an acknowledgement of entry 20 from n2
		want  int
	}{
		"the leader goes back":           {[]any{9, 4, 9, 10, 11}, 0},
		"it goes back late":              {[]any{9, 10, 4, 9, 10}, 0},
		"the follower has the entry now": {[]any{9, acknowledge, 20, 20, 20}, 0},
		"the leader never goes back":     {[]any{9, 9, 9}, 1},
		"it sends only later entries":    {[]any{10, 11, 12, 13}, 1},
	} {
		w, _ := newCalmRun()
		w.Config.OwnCore = true
		n := w.servers[0]
		n.Status = raft.Status{ID: 1, Role: raft.StateLeader, Term: 2, FirstIndex: 1}
		n.forgetFollowers()
		answer := func(index uint64, refused bool) {
			n.followerAnswered(&raft.Message{Type: raft.MsgAppResp, From: 2, To: 1, Term: 2, Index: index, Reject: refused})
			n.duty = duty{} // other tests judge what the leader does at once
		}
		answer(9, true)
		for _, step := range tc.steps {
			if before, ok := step.(int); ok {
				n.judgeReplication(&raft.Message{Type: raft.MsgApp, From: 1, To: 2, Term: 2, Index: uint64(before)})
			} else {
				answer(20, false)
			}
		}
		if found := w.Config.Findings.All(); len(found) != tc.want {
			t.Errorf("%s: %d reports, want %d: %v", name, len(found), tc.want, found)
		}
	}
}

// A leader sends new entries at once to a follower that has acknowledged everything before. If the
// follower says that it has lost entries, the leader first waits for the answer to an append.
func TestNewEntriesLeaveAtOnce(t *testing.T) {
	for name, tc := range map[string]struct {
		answers []raft.Message
		want    int
	}{
		"nothing acknowledged":  {nil, 0},
		"all acknowledged":      {[]raft.Message{{Type: raft.MsgAppResp, Index: 5}}, 1},
		"acknowledged and lost": {[]raft.Message{{Type: raft.MsgAppResp, Index: 5}, {Type: raft.MsgHeartbeatResp, Abstaining: true}}, 0},
	} {
		w, _ := newCalmRun()
		w.Config.OwnCore = true
		n := w.servers[0]
		n.Status = raft.Status{ID: 1, Role: raft.StateLeader, Term: 2, FirstIndex: 1}
		n.forgetFollowers()
		n.judgeReplication(&raft.Message{Type: raft.MsgApp, From: 1, To: 2, Term: 2, Index: 4, Entries: []raft.Entry{{Index: 5, Term: 2}}})
		for _, m := range tc.answers {
			m.From, m.To, m.Term = 2, 1, 2
			n.followerAnswered(&m)
		}
		n.judgeNewEntries(&raft.Ready{Entries: []raft.Entry{{Index: 6, Term: 2}}}) // without a message
		if found := w.Config.Findings.All(); len(found) != tc.want {
			t.Errorf("%s: %d reports, want %d: %v", name, len(found), tc.want, found)
		}
	}
}
