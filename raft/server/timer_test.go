package server

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"raftsim/raft"
)

// A core with a Timer has the same deadlines as this project's own core, in any sequence of events.
func TestTimerKeepsTheTimeOfRaft(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg := raft.Config{
			ID: 1, ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond,
			DisablePreVote: rapid.Bool().Draw(t, "without pre-vote"),
			// Timer does not handle the limits of leadership and leases.
			DisableCheckQuorum: true,
			Jitter:             func(term uint64) time.Duration { return time.Duration(term*317%1000) * time.Millisecond },
		}
		now := int64(5)
		core, err := raft.New(cfg, now, raft.InitialState{ConfState: raft.ConfState{Voters: []uint64{1, 2, 3}}})
		if err != nil {
			t.Fatal(err)
		}
		timer := NewTimer(cfg, now, raft.HardState{})
		for range rapid.IntRange(1, 60).Draw(t, "events") {
			now += rapid.Int64Range(0, int64(700*time.Millisecond)).Draw(t, "later")
			st := core.Status()
			var m *raft.Message
			switch event := rapid.IntRange(0, 5).Draw(t, "event"); event {
			case 0, 1:
				due := now >= core.Deadline()
				if timer.Due(now) != due {
					t.Fatalf("at %d, with the deadline %d: due %v", now, core.Deadline(), !due)
				}
				core.Tick(now)
			case 2:
				if st.Role == raft.StatePreCandidate {
					continue // the status does not show a restart of a campaign before its time
				}
				core.Campaign(now)
			default:
				types := []raft.MessageType{
					raft.MsgHeartbeat, raft.MsgApp, raft.MsgVote, raft.MsgPreVote, raft.MsgVoteResp, raft.MsgPreVoteResp,
				}
				m = &raft.Message{
					Type: rapid.SampledFrom(types).Draw(t, "message"), From: rapid.Uint64Range(2, 3).Draw(t, "from"), To: 1,
					Term: max(1, st.Term+rapid.Uint64Range(0, 2).Draw(t, "newer")-rapid.Uint64Range(0, 1).Draw(t, "older")&st.Term),
				}
				elected := st.Role == raft.StateLeader || st.Lead != raft.None && st.Lead != m.From
				if m.Term == st.Term && (elected && (m.Type == raft.MsgHeartbeat || m.Type == raft.MsgApp) || m.Type == raft.MsgVote && st.Vote == m.From) {
					continue // a second leader, or a repeated vote
				}
				if rapid.Bool().Draw(t, "behind") {
					m.Reject = m.Type == raft.MsgVoteResp || m.Type == raft.MsgPreVoteResp
				} else if m.Type == raft.MsgVote || m.Type == raft.MsgPreVote {
					m.Index, m.LogTerm = 100, m.Term
				}
				if err := core.Step(now, m); err != nil {
					t.Fatal(err)
				}
			}
			st = core.Status()
			timer.Observe(now, m, &st)
			for core.HasReady() {
				core.Advance(now, core.Ready().Ticket)
				st = core.Status()
				timer.Observe(now, nil, &st)
			}
			if got, want := timer.Deadline(), core.Deadline(); got != want {
				t.Fatalf("after %v at %d: deadline %d, want %d: %s", m, now, got, want, raft.DescribeStatus(nil, st))
			}
		}
	})
}

// A server that has heard its leader does not vote for another one for an election timeout, and
// then it does.
func TestTimerSilence(t *testing.T) {
	cfg := raft.Config{ID: 1, ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond}
	timer := NewTimer(cfg, 0, raft.HardState{Term: 1})
	st := raft.Status{ID: 1, Term: 1, Lead: 2}
	at := int64(300 * time.Millisecond)
	timer.Observe(at, &raft.Message{Type: raft.MsgHeartbeat, From: 2, To: 1, Term: 1}, &st)
	timer.Observe(2*at, &raft.Message{Type: raft.MsgHeartbeat, From: 3, To: 1, Term: 1}, &st)
	until := at + int64(time.Second)
	if timer.Silent(until-1) || !timer.Silent(until) {
		t.Errorf("silent at %d: %v, and then: %v", until-1, timer.Silent(until-1), timer.Silent(until))
	}
}
