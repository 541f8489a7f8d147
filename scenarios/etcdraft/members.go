package etcdraft

import (
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/confchange"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"raftsim/raft"
)

// members are the configurations that committed entries make. In etcd, a configuration takes effect
// when its entry is applied.
type members struct {
	now     configuration
	handed  []configuration // of entries that were handed out and are not applied yet
	pending uint64          // a leader accepts no change before this entry is applied
}

type configuration struct {
	index  uint64 // of the entry that made it
	state  raft.ConfState
	change *raftpb.ConfChangeV2
}

// ConfState implements server.Core.
func (c *Core) ConfState(index uint64) raft.ConfState {
	for _, made := range slices.Backward(c.members.handed) {
		if made.index <= index {
			return made.state
		}
	}
	return c.members.now.state
}

// ProposeConfChange implements server.Core. etcd puts an empty entry in the place of a change that it
// refuses, so this method refuses the same changes first. A bare core lets etcd decide whether
// another change is pending.
func (c *Core) ProposeConfChange(now int64, cc *raft.ConfChange) (index, term uint64, err error) {
	st := c.Status()
	pending := c.members.pending > c.raw.BasicStatus().Applied
	own := raft.ConfChange{Transition: cc.Transition, Changes: cc.Changes}
	own.Result, err = after(&c.members.now.state, toChange(cc))
	switch {
	case st.Role != raft.StateLeader:
		return 0, 0, raft.ErrNotLeader
	case st.Transferee != raft.None:
		return 0, 0, raft.ErrTransferring
	case pending && (!c.bare || err != nil), c.members.now.state.IsJoint() != (len(cc.Changes) == 0):
		if c.members.pending > c.last.Index && c.raw.Propose(nil) == nil { // etcd waits for an entry that it has dropped
			c.appended(st.Term)
		}
		return 0, 0, raft.ErrConfChangePending
	case err != nil:
		return 0, 0, err
	}
	entry := toChangeEntry(&raft.Entry{Data: raft.AppendConfChange(nil, &own)})
	proposal := &raftpb.Message{Type: raftpb.MsgProp.Enum(), Entries: []*raftpb.Entry{entry}}
	if c.raw.Step(proposal) != nil {
		c.members.pending = c.last.Index + 1 // too many bytes are uncommitted; etcd counts the change as pending all the same
		return 0, 0, raft.ErrProposalDropped
	}
	c.appended(st.Term)
	if proposal.Entries[0] != entry { // etcd has put an empty entry in its place
		return 0, 0, raft.ErrConfChangePending
	}
	c.members.pending = c.last.Index
	c.observe(now, nil)
	return c.last.Index, st.Term, nil
}

// after returns the configuration that a change makes, by etcd's own rules.
func after(s *raft.ConfState, change *raftpb.ConfChangeV2) (raft.ConfState, error) {
	t := tracker.MakeProgressTracker(1, 0)
	config, progress, err := confchange.Restore(confchange.Changer{Tracker: t, LastIndex: 1}, toConfState(s))
	if err != nil {
		return raft.ConfState{}, err
	}
	t.Config, t.Progress = config, progress
	changer := confchange.Changer{Tracker: t, LastIndex: 1}
	if autoLeave, joint := change.EnterJoint(); change.LeaveJoint() {
		config, progress, err = changer.LeaveJoint()
	} else if joint {
		config, progress, err = changer.EnterJoint(autoLeave, change.Changes...)
	} else {
		config, progress, err = changer.Simple(change.Changes...)
	}
	if err != nil {
		return raft.ConfState{}, err
	}
	t.Config, t.Progress = config, progress
	return fromConfState(t.ConfState()), nil
}

// handOut notes the configuration that a committed entry makes. A leader leaves a joint configuration
// by an entry that does not say what the next configuration is.
func (m *members) handOut(e *raft.Entry) {
	var cc raft.ConfChange
	must(raft.DecodeConfChange(e.Data, &cc))
	if made := (configuration{e.Index, cc.Result, toChange(&cc)}); !cc.Result.IsEmpty() {
		m.handed = append(m.handed, made)
		return
	}
	before := &m.now
	if n := len(m.handed); n > 0 {
		before = &m.handed[n-1]
	}
	state, err := after(&before.state, new(raftpb.ConfChangeV2))
	must(err)
	m.handed = append(m.handed, configuration{e.Index, state, new(raftpb.ConfChangeV2)})
}

// configure makes the configurations of the entries up to index take effect. A server that was made to
// join knows no configuration before its first change: it takes over the members that this one leaves
// as they are.
func (c *Core) configure(index uint64) {
	m := &c.members
	for len(m.handed) > 0 && m.handed[0].index <= index {
		next := m.handed[0]
		m.handed = m.handed[1:]
		if m.now.state.IsEmpty() {
			voters := next.state.Voters
			if next.state.IsJoint() {
				voters = next.state.Outgoing
			}
			for _, id := range voters {
				c.raw.ApplyConfChange(single(raftpb.ConfChangeAddNode, id))
			}
			for _, id := range next.state.Learners {
				c.raw.ApplyConfChange(single(raftpb.ConfChangeAddLearnerNode, id))
			}
			if next.state.IsJoint() {
				c.raw.ApplyConfChange(next.change)
			}
		} else {
			c.raw.ApplyConfChange(next.change)
		}
		m.now = next
	}
}

// writeCommit returns the second write of a request with a change of the membership. See write.
func (c *Core) writeCommit() *raft.Ready {
	rd := new(raft.Ready)
	c.issue(rd, c.hs, nil)
	c.respond(rd, c.halfDone)
	c.halfDone = nil
	return rd
}

// leavesJoint reports whether etcd's leader appends the end of a joint configuration once it knows that
// the entry at index is applied.
func (c *Core) leavesJoint(index uint64) bool {
	st := c.raw.BasicStatus()
	return c.members.now.state.AutoLeave && st.RaftState == etcd.StateLeader && st.LeadTransferee == raft.None && max(index, st.Applied) >= c.members.pending
}

func single(kind raftpb.ConfChangeType, id uint64) *raftpb.ConfChangeV2 {
	return &raftpb.ConfChangeV2{Changes: []*raftpb.ConfChangeSingle{{Type: kind.Enum(), NodeId: &id}}}
}

// TransferLeader implements server.Core.
func (c *Core) TransferLeader(now int64, to uint64) error {
	if c.Status().Role != raft.StateLeader {
		return raft.ErrNotLeader
	}
	c.raw.TransferLeader(to)
	c.observe(now, nil)
	return nil
}

func toChange(cc *raft.ConfChange) *raftpb.ConfChangeV2 {
	change := &raftpb.ConfChangeV2{Transition: raftpb.ConfChangeTransition(cc.Transition).Enum()}
	for _, s := range cc.Changes {
		kind := [...]raftpb.ConfChangeType{
			raft.ConfChangeAddVoter: raftpb.ConfChangeAddNode, raft.ConfChangeAddLearner: raftpb.ConfChangeAddLearnerNode,
			raft.ConfChangeRemove: raftpb.ConfChangeRemoveNode,
		}[s.Type]
		change.Changes = append(change.Changes, &raftpb.ConfChangeSingle{Type: kind.Enum(), NodeId: new(s.ID)})
	}
	if len(cc.Changes) == 0 {
		change.Transition = nil // only so does it leave a joint configuration
	}
	return change
}

func toConfState(s *raft.ConfState) *raftpb.ConfState {
	return &raftpb.ConfState{
		Voters: slices.Clone(s.Voters), VotersOutgoing: slices.Clone(s.Outgoing), Learners: slices.Clone(s.Learners),
		LearnersNext: slices.Clone(s.LearnersNext), AutoLeave: new(s.AutoLeave),
	}
}

func fromConfState(s *raftpb.ConfState) raft.ConfState {
	return raft.ConfState{
		Voters: slices.Clone(s.Voters), Outgoing: slices.Clone(s.VotersOutgoing), Learners: slices.Clone(s.Learners),
		LearnersNext: slices.Clone(s.LearnersNext), AutoLeave: s.GetAutoLeave(),
	}
}

// toChangeEntry copies e, a change of the membership. This project's encoding travels within etcd's.
func toChangeEntry(e *raft.Entry) *raftpb.Entry {
	var cc raft.ConfChange
	must(raft.DecodeConfChange(e.Data, &cc))
	out := &raftpb.Entry{Type: raftpb.EntryConfChangeV2.Enum(), Term: new(e.Term), Index: new(e.Index)}
	if !cc.Result.IsEmpty() {
		change := toChange(&cc)
		change.Context = append([]byte(nil), e.Data...)
		_, data, err := raftpb.MarshalConfChange(change)
		must(err)
		out.Data = data
	}
	return out
}

// fromChangeEntry is the inverse of toChangeEntry. The entry by which etcd's leader ends a joint
// configuration has no data.
func fromChangeEntry(e *raftpb.Entry) raft.Entry {
	var change raftpb.ConfChangeV2
	must(proto.Unmarshal(e.GetData(), &change))
	data := change.GetContext()
	if len(data) == 0 {
		data = raft.AppendConfChange(nil, new(raft.ConfChange))
	}
	return raft.Entry{Type: raft.EntryConfChange, Term: e.GetTerm(), Index: e.GetIndex(), Data: data}
}
