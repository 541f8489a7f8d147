package world_test

import (
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/world"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/sim"
)

// lyingCore is a core with a bug in what it tells others, or in what it does for an operator.
type lyingCore struct {
	*buggyCore
	lie *lie
}

// lie is such a bug, and the rule that it breaks.
type lie struct {
	name, rule string
	anyCore    bool // the rule holds for the cores of users too
	bug        bug
	transfer   func(c lyingCore, now int64, to uint64) error
	change     func(c *raft.ConfChange)
}

func (l *lie) newCore(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	core, err := l.bug.newCore(cfg, now, initial)
	return lyingCore{core.(*buggyCore), l}, err
}

func (c lyingCore) TransferLeader(now int64, to uint64) error {
	if c.lie.transfer != nil {
		return c.lie.transfer(c, now, to)
	}
	return c.Raft.TransferLeader(now, to)
}

func (c lyingCore) ProposeConfChange(now int64, change *raft.ConfChange) (index, term uint64, err error) {
	own := raft.ConfChange{Transition: change.Transition, Changes: slices.Clone(change.Changes)}
	if c.lie.change != nil {
		c.lie.change(&own)
	}
	return c.Raft.ProposeConfChange(now, &own)
}

// sending returns a bug that changes the messages of a type which a core sends.
func sending(t raft.MessageType, change func(*raft.Message)) bug {
	return bug{ready: func(_ *buggyCore, rd *raft.Ready) {
		rd.Messages, rd.Dependent = slices.Clone(rd.Messages), slices.Clone(rd.Dependent)
		for _, messages := range [][]raft.Message{rd.Messages, rd.Dependent} {
			for i := range messages {
				if messages[i].Type == t {
					change(&messages[i])
				}
			}
		}
	}}
}

// getting returns a bug that changes the messages of a type which a core gets.
func getting(t raft.MessageType, change func(*raft.Message)) bug {
	return bug{step: func(_ *buggyCore, m *raft.Message) {
		if m.Type == t {
			change(m)
		}
	}}
}

func reporting(change func(*raft.Status)) bug {
	return bug{status: func(_ *buggyCore, st *raft.Status) { change(st) }}
}

func lies() []lie {
	return []lie{
		{name: "an append announces its own entries", rule: "SMS/uncommitted-announced", anyCore: true,
			bug: sending(raft.MsgApp, func(m *raft.Message) { m.Commit = m.Index + uint64(len(m.Entries)) })},
		{name: "an append names the leader's term", rule: "LM/append-not-from-log", anyCore: true,
			bug: sending(raft.MsgApp, func(m *raft.Message) { m.LogTerm = m.Term * min(m.Index, 1) })},
		{name: "a candidate names a longer log", rule: "LC/log-overstated", anyCore: true,
			bug: sending(raft.MsgVote, func(m *raft.Message) { m.Index++ })},
		{name: "a follower takes its candidate for the leader", rule: "LIVE/leader-not-elected", anyCore: true,
			bug: reporting(func(st *raft.Status) {
				if st.Role == raft.StateFollower && st.Lead == raft.None {
					st.Lead = st.Vote
				}
			})},
		{name: "a follower refuses what fits", rule: "LIVE/fitting-append-refused", anyCore: true,
			bug: getting(raft.MsgApp, func(m *raft.Message) {
				if len(m.Entries) > 0 && m.Entries[0].Term > m.LogTerm && m.Index > 0 {
					m.LogTerm++
				}
			})},
		{name: "a new voter becomes a learner", rule: "CFG/change-differs", anyCore: true,
			change: func(c *raft.ConfChange) {
				if len(c.Changes) > 0 && c.Changes[0].Type == raft.ConfChangeAddVoter {
					c.Changes[0].Type = raft.ConfChangeAddLearner
				}
			}},
		{name: "every change is joint", rule: "CFG/change-differs",
			change: func(c *raft.ConfChange) { c.Transition = raft.ConfTransitionJoint }},
		{name: "a snapshot lacks a voter", rule: "CFG/committed-config-differs", anyCore: true,
			bug: sending(raft.MsgSnap, func(m *raft.Message) { m.Conf = &raft.ConfState{Voters: []uint64{m.From}} })},
		{name: "a transfer does not wait for its target", rule: "LIVE/transfer-not-as-asked", anyCore: true,
			bug: bug{ready: func(c *buggyCore, rd *raft.Ready) {
				if st := c.Status(); st.Transferee != raft.None {
					rd.Messages = append(slices.Clone(rd.Messages), raft.Message{Type: raft.MsgTimeoutNow, From: st.ID, To: st.Transferee, Term: st.Term})
				}
			}}},
		{name: "a transfer is accepted and forgotten", rule: "LIVE/reason-untrue",
			transfer: func(lyingCore, int64, uint64) error { return nil }},
		{name: "a leader says that it is not one", rule: "LIVE/reason-untrue",
			bug: bug{propose: func(*buggyCore) (bool, error) { return false, raft.ErrNotLeader }}},
		{name: "a leader accepts proposals during a transfer", rule: "LIVE/accepted-during-transfer",
			bug: bug{propose: func(c *buggyCore) (bool, error) { return c.Status().Transferee != raft.None, nil }}},
		{name: "the target does not stand", rule: "LIVE/transfer-disregarded",
			bug: getting(raft.MsgTimeoutNow, func(m *raft.Message) { m.To = raft.None })},
		{name: "voters protect a leader that has handed over", rule: "LIVE/transfer-disregarded",
			bug: getting(raft.MsgVote, func(m *raft.Message) { m.Transfer = false })},
		{name: "the status has the commit index as applied", rule: "LIVE/status-untrue",
			bug: reporting(func(st *raft.Status) { st.Applied = st.Commit })},
		{name: "the status has no learners", rule: "LIVE/status-untrue",
			bug: reporting(func(st *raft.Status) { st.Learner = false })},
		{name: "each write has the hard state", rule: "LIVE/hard-state-untrue",
			bug: bug{ready: func(_ *buggyCore, rd *raft.Ready) { rd.HardStateChanged = rd.Ticket != 0 }}},
		{name: "each election is a transfer", rule: "LIVE/request-untrue",
			bug: sending(raft.MsgVote, func(m *raft.Message) { m.Transfer = true })},
		{name: "an answer names an older round", rule: "LIVE/answer-untrue",
			bug: sending(raft.MsgHeartbeatResp, func(m *raft.Message) { m.Round /= 2 })},
		{name: "a heartbeat has no commit index", rule: "LIVE/match-untrue",
			bug: sending(raft.MsgHeartbeat, func(m *raft.Message) { m.Commit = 0 })},
		{name: "a vote has no commit index", rule: "LIVE/commit-understated",
			bug: sending(raft.MsgVoteResp, func(m *raft.Message) { m.Commit, m.CommitTerm = 0, 0 })},
		{name: "a leader takes no follower for patient", rule: "BOUND/needless-announcement",
			bug: getting(raft.MsgAppResp, func(m *raft.Message) { m.Patient = false })},
		{name: "a follower ignores the commit index of heartbeats", rule: "LIVE/commit-not-learned",
			bug: getting(raft.MsgHeartbeat, func(m *raft.Message) { m.Commit = 0 })},
		{name: "a hint is too low", rule: "LIVE/hint-untrue",
			bug: sending(raft.MsgAppResp, func(m *raft.Message) { m.RejectHint /= 2 })},
		{name: "a follower names too few bytes", rule: "LIVE/snapshot-offset-untrue",
			bug: sending(raft.MsgSnapResp, func(m *raft.Message) { m.Offset /= 2 })},
		{name: "a voter needs a newer log", rule: "LIVE/vote-refused-without-reason",
			bug: getting(raft.MsgVote, func(m *raft.Message) { m.Index -= min(m.Index, 1) })},
		{name: "a candidate ignores refusals", rule: "LIVE/lost-election-continued",
			bug: bug{step: func(_ *buggyCore, m *raft.Message) {
				if m.Reject && (m.Type == raft.MsgVoteResp || m.Type == raft.MsgPreVoteResp) {
					m.To = raft.None
				}
			}}},
	}
}

// Each lie breaks its rule under ordinary faults, and the watchers that the rule selects see it in the same step.
func TestLiesAreFoundOut(t *testing.T) {
	for _, l := range lies() {
		t.Run(l.name, func(t *testing.T) {
			scenario, options := scenarios.Scenario{}, scenarios.RunOptions{Until: l.rule, NoDigest: true, Tracer: world.InPlaceOfOwnCore(l.newCore)}
			if l.anyCore {
				scenario, options.Tracer = scenarios.Scenario{NewCore: l.newCore, Abilities: &complete}, nil
			}
			search := newSeedSearch(t, scenario)
			stepOf := func(seed uint64, selection facts.Selection) (step uint64, found bool) {
				c, err := search.catalogue.Case("short", seed)
				if err != nil {
					t.Fatal(err)
				}
				reconfigure(c)
				c.Options.Faults.AimTransfer = faults.Slots{Count: 4, Chance: sim.Ratio{Num: 1, Den: 1}}
				options.Watch = selection
				res, err := search.runner.Run(c, options)
				if err != nil {
					t.Fatal(err)
				}
				i := slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == l.rule })
				if i < 0 {
					return 0, false
				}
				return res.Violations[i].Step, true
			}
			for seed := uint64(1); seed <= seedsMax; seed++ {
				if step, found := stepOf(seed, facts.Selection{}); found {
					if few, _ := stepOf(seed, facts.SelectionFor(l.rule)); few != step {
						t.Errorf("seed %d: all watchers see %s in step %d, the selected ones in step %d", seed, l.rule, step, few)
					}
					return
				}
			}
			t.Errorf("none of %d seeds breaks %s", seedsMax, l.rule)
		})
	}
}
