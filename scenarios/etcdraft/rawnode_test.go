package etcdraft

import (
	"errors"
	"strings"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/server/servertest"
)

// careless is rawNode with one mistake.
type careless struct {
	*rawNode
	start     func(*server.Start)
	step      func(*raft.Message)
	state     func(*rawNode, *server.State)
	keepsLog  bool
	noChanges bool
}

func (c careless) Step(m raft.Message) {
	if c.step != nil {
		c.step(&m)
	}
	c.rawNode.Step(m)
}

func (c careless) Flush() server.State {
	s := c.rawNode.Flush()
	if c.state != nil {
		c.state(c.rawNode, &s)
	}
	return s
}

func (c careless) Compact(s raft.SnapshotMeta) {
	if !c.keepsLog {
		c.rawNode.Compact(s)
	}
}

func (c careless) ProposeChange(change raft.ConfChange) {
	if c.noChanges {
		c.Propose(raft.AppendConfChange(nil, &change))
		return
	}
	c.rawNode.ProposeChange(change)
}

func wantMistake(t *testing.T, name string, found []string, want string) {
	t.Helper()
	if len(found) != 1 || !strings.Contains(found[0], want) {
		t.Errorf("%s: found %q, want one with %q", name, found, want)
	}
}

// CheckCore names the method and the field of each mistake of an adapter.
func TestMistakesOfAnAdapter(t *testing.T) {
	for _, tc := range []struct {
		name    string
		adapter careless
		declare func(*server.Abilities)
		want    string
	}{
		{name: "the commit index is not restored", adapter: careless{start: func(s *server.Start) { s.Commit = s.SnapshotIndex }},
			want: "Flush: after a restart, State.Members has the voters [1 2 3], but they are [1 3]"},
		{name: "a restart takes the first members", adapter: careless{start: func(s *server.Start) {
			if s.SnapshotIndex > 0 {
				s.Members.Voters = []uint64{1, 2, 3}
			}
		}},
			want: "Flush: after a restart, State.Members has the voters [1 2 3]"},
		{name: "a server that joins has no members", adapter: careless{start: func(s *server.Start) {
			if !s.Members.IsMember(s.Config.ID) {
				s.Members = raft.ConfState{}
			}
		}}, want: "n4: Flush: State.Members has the voters [], but Start.Members had [1 2 3]"},
		{name: "the log is not restored", adapter: careless{start: func(s *server.Start) { s.Entries, s.Commit = nil, s.SnapshotIndex }},
			want: "Flush: Start had Entries up to"},
		{name: "the vote is not restored", adapter: careless{start: func(s *server.Start) { s.Vote = 0 }}, want: "Flush: Start had Term"},
		{name: "State lacks the vote", adapter: careless{state: func(_ *rawNode, s *server.State) { s.Vote = 0 }}, want: "Flush: State.Vote is 0"},
		{name: "a request for a vote has index and term swapped", adapter: careless{step: func(m *raft.Message) {
			if m.Type == raft.MsgVote || m.Type == raft.MsgPreVote {
				m.Index, m.LogTerm = m.LogTerm, m.Index
			}
		}}, want: "Step: this server is elected although it lacks committed entries"},
		{name: "the whole log counts as committed", adapter: careless{start: func(s *server.Start) { s.Commit = s.SnapshotIndex + uint64(len(s.Entries)) }},
			want: "after a restart, but no other server has entry"},
		{name: "the moment of a change is not declared", declare: func(can *server.Abilities) { can.AppliedConfigurations = false },
			want: "set Abilities.AppliedConfigurations"},
		{name: "early changes are not declared", declare: func(can *server.Abilities) { can.EarlyChanges = false }, want: "set Abilities.EarlyChanges"},
		{name: "ids are used again", declare: func(can *server.Abilities) { can.ReusedIDs = true }, want: "Abilities.ReusedIDs"},
		{name: "a change is a command", adapter: careless{noChanges: true}, want: "ProposeChange: it refused to change the voters"},
		{name: "a change loses its type", adapter: careless{step: func(m *raft.Message) {
			for i := range m.Entries {
				m.Entries[i].Type = raft.EntryNormal
			}
		}}, want: "Step: entry 8 has the Type normal"},
		{name: "messages lose the commit index", adapter: careless{step: func(m *raft.Message) { m.Commit = 0 }}, want: "Flush: State.Commit never reached entry"},
		{name: "the log is not compacted", adapter: careless{keepsLog: true}, want: "Driver.Install was not called; Compact must"},
		{name: "entries are not written", adapter: careless{state: func(_ *rawNode, s *server.State) { s.LastIndex += s.Term }},
			want: "Flush: State.LastIndex is 1, but Driver.Write"},
		{name: "Install has no snapshot", adapter: careless{state: func(a *rawNode, _ *server.State) { a.driver.Install() }},
			want: "Driver.Install: the Raft is not handling a MsgSnap"},
	} {
		can := rawNodeAbilities()
		if tc.declare != nil {
			tc.declare(&can)
		}
		newCore := server.Drive(func(d *server.Driver, s server.Start) server.Adapter {
			a := tc.adapter
			if a.start != nil {
				a.start(&s)
			}
			a.rawNode = startRawNode(d, s).(*rawNode)
			return a
		}, can)
		wantMistake(t, tc.name, servertest.Mistakes(newCore, can), tc.want)
	}
}

// byHand stands for a server.Core that its author has written without a driver.
type byHand struct {
	server.Core
	restartedAt uint64 // the last entry of its log at the start
	hasLed      bool
	ready       func(*raft.Ready)
	status      func(*byHand, *raft.Status)
	refusal     error
}

func (c *byHand) Ready() *raft.Ready {
	rd := c.Core.Ready()
	if c.ready != nil {
		c.ready(rd)
	}
	return rd
}

func (c *byHand) Status() raft.Status {
	st := c.Core.Status()
	c.hasLed = c.hasLed || st.Role == raft.StateLeader
	if c.status != nil {
		c.status(c, &st)
	}
	return st
}

func (c *byHand) Propose(now int64, data []byte) (index, term uint64, err error) {
	index, term, err = c.Core.Propose(now, data)
	if c.refusal != nil && errors.Is(err, raft.ErrTransferring) {
		err = c.refusal
	}
	return index, term, err
}

func (c *byHand) voters(st *raft.Status) []uint64 { return c.ConfState(st.ConfIndex).Voters }

// These are the wrong guesses of a first adapter that had no driver.
func TestMistakesOfACore(t *testing.T) {
	for _, tc := range []struct {
		name string
		core byHand
		want string
	}{
		{"ConfIndex is 0 after a restart", byHand{status: func(c *byHand, st *raft.Status) {
			if st.ConfIndex <= c.restartedAt {
				st.ConfIndex = 0
			}
		}}, "Status: after a restart, ConfIndex is 0"},
		{"the commit index is not stored", byHand{ready: func(rd *raft.Ready) { rd.HardState.Commit = 0 }}, "Ready: HardState.Commit on the disk is 0"},
		{"a refusal during a transfer has the wrong error", byHand{refusal: raft.ErrProposalDropped, status: func(_ *byHand, st *raft.Status) { st.Transferee = 0 }},
			"Propose: it refused a command during a transfer with ErrProposalDropped"},
		{"a removed leader goes on", byHand{status: func(c *byHand, st *raft.Status) {
			if voters := c.voters(st); c.hasLed && len(voters) == 1 && voters[0] == 5 && st.ID != 5 {
				st.Role, st.Term = raft.StateLeader, st.Term+1
			}
		}}, "Status: Role is still leader"},
		{"a single voter commits ahead of its disk", byHand{status: func(c *byHand, st *raft.Status) {
			if st.ConfIndex > 0 && len(c.voters(st)) == 1 && st.Role == raft.StateLeader {
				st.Commit = st.LastIndex
			}
		}}, "Status: Commit is"},
		{"a snapshot has no configuration", byHand{ready: func(rd *raft.Ready) {
			if rd.Snapshot != nil {
				rd.Snapshot.ConfState = raft.ConfState{}
			}
		}}, "Ready: Snapshot has Term 1 and the voters [] in ConfState"},
		{"an append has the current term as its LogTerm", byHand{ready: func(rd *raft.Ready) {
			for _, messages := range [][]raft.Message{rd.Messages, rd.Dependent} {
				for i, m := range messages {
					if m.Type == raft.MsgApp && m.Index > 0 {
						messages[i].LogTerm = m.Term
					}
				}
			}
		}}, "an append has LogTerm"},
		{"the data of a snapshot are not kept", byHand{ready: func(rd *raft.Ready) { rd.Chunks = nil }}, "but Chunks had"},
	} {
		newCore := func(cfg raft.Config, now int64, in raft.InitialState) (_ server.Core, err error) {
			c := tc.core
			c.restartedAt = in.Offset + uint64(len(in.Entries))
			c.Core, err = server.Drive(startRawNode, rawNodeAbilities())(cfg, now, in)
			return &c, err
		}
		wantMistake(t, tc.name, servertest.Mistakes(newCore, rawNodeAbilities()), tc.want)
	}
}

// The library applies a change in the call that commits it here, and no run may blame it for that.
func TestRunsOfRawNode(t *testing.T) {
	var list []numbered
	for seed := range uint64(20) {
		list = append(list, numbered{"rawnode", seed + 1})
	}
	digests(t, catalogue(t), list)
}
