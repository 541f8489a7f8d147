package etcdraft

import (
	"encoding/binary"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// rawNode is the adapter for the library's usual mode, in which a loop writes each Ready and then calls
// Advance. It is the example of docs/raft/connect-a-core.md for that shape.
type rawNode struct {
	driver  *server.Driver
	raw     *etcd.RawNode
	store   *storage
	members *raftpb.ConfState
}

func rawNodeAbilities() server.Abilities {
	return server.Abilities{
		ReadIndex: true, Transfer: true, Snapshots: true, SingleChanges: true, JointChanges: true, Learners: true,
		AppliedConfigurations: true, EarlyChanges: true, CheckQuorum: true,
	}
}

func rawNodeScenario(makeCase func(seed uint64) *scenarios.Case) scenarios.Scenario {
	return scenarios.Scenario{
		Name: "rawnode", Doc: "mixed and membership in turn, with a loop that waits for each write", ByName: true,
		NewCore: server.Drive(startRawNode, rawNodeAbilities()), Abilities: new(rawNodeAbilities()), Make: makeCase,
	}
}

func startRawNode(driver *server.Driver, s server.Start) server.Adapter {
	a := &rawNode{driver: driver, members: toConfState(&s.Members)}
	a.store = &storage{etcd.NewMemoryStorage(), a.members}
	if s.SnapshotIndex > 0 {
		must(a.store.ApplySnapshot(snapshotOf(s.SnapshotIndex, s.SnapshotTerm, s.Members)))
	}
	for i := range s.Entries {
		must(a.store.Append([]*raftpb.Entry{toEntry(&s.Entries[i])}))
	}
	must(a.store.SetHardState(&raftpb.HardState{Term: &s.Term, Vote: &s.Vote, Commit: &s.Commit}))
	var err error
	a.raw, err = etcd.NewRawNode(newConfig(s.Config, a.store, s.SnapshotIndex, false))
	must(err)
	return a
}

func (a *rawNode) Step(m raft.Message) {
	if (m.Type == raft.MsgVote || m.Type == raft.MsgPreVote) && a.driver.LeaderIsSilent() {
		_ = a.raw.ForgetLeader()
	}
	e, err := toEtcd(&m)
	must(err)
	if m.Type == raft.MsgSnap {
		e.Snapshot = snapshotOf(m.Index, m.LogTerm, *m.Conf)
	}
	_ = a.raw.Step(e) // it ignores some messages
}

// The driver sees by itself whether the library has refused one of these calls.

func (a *rawNode) Tick()                  { a.raw.Tick() }
func (a *rawNode) Campaign()              { _ = a.raw.Campaign() }
func (a *rawNode) Propose(command []byte) { _ = a.raw.Propose(command) }
func (a *rawNode) Transfer(to uint64)     { a.raw.TransferLeader(to) }
func (a *rawNode) ReadIndex(name uint64, _ bool) {
	a.raw.ReadIndex(binary.BigEndian.AppendUint64(nil, name))
}

func (a *rawNode) ProposeChange(c raft.ConfChange) {
	entry := toChangeEntry(&raft.Entry{Data: raft.AppendConfChange(nil, &c)})
	_ = a.raw.Step(&raftpb.Message{Type: raftpb.MsgProp.Enum(), Entries: []*raftpb.Entry{entry}})
}

func (a *rawNode) Compact(s raft.SnapshotMeta) {
	_, err := a.store.CreateSnapshot(s.Index, toConfState(&s.ConfState), nil)
	must(err)
	must(a.store.Compact(s.Index))
}

func (a *rawNode) Flush() server.State {
	for a.raw.HasReady() {
		rd := a.raw.Ready()
		a.save(&rd)
		a.deliver(&rd)
		a.raw.Advance(rd)
	}
	st := a.raw.BasicStatus()
	last, _ := a.store.LastIndex() // memory cannot fail
	return server.State{
		Role: roles[st.RaftState], Term: st.GetTerm(), Vote: st.GetVote(), Commit: st.GetCommit(), LastIndex: last, Members: fromConfState(a.members),
	}
}

// save stores a Ready in the driver, and in the storage from which the library reads.
func (a *rawNode) save(rd *etcd.Ready) {
	if !etcd.IsEmptyHardState(rd.HardState) {
		a.driver.Save(rd.HardState.GetTerm(), rd.HardState.GetVote())
	}
	if !etcd.IsEmptySnap(rd.Snapshot) {
		a.driver.Install()
		must(a.store.ApplySnapshot(rd.Snapshot))
		a.members = rd.Snapshot.GetMetadata().GetConfState()
	}
	for _, e := range rd.Entries {
		a.driver.Write([]raft.Entry{fromEntry(e)})
	}
	must(a.store.Append(rd.Entries))
}

// deliver passes on the messages and reads of a Ready, and applies its changes of the membership.
func (a *rawNode) deliver(rd *etcd.Ready) {
	for _, m := range rd.Messages {
		out := fromEtcd(m)
		if out.Type == raft.MsgSnap {
			out.Index, out.LogTerm = m.GetSnapshot().GetMetadata().GetIndex(), m.GetSnapshot().GetMetadata().GetTerm()
			a.raw.ReportSnapshot(m.GetTo(), etcd.SnapshotFinish) // if it is lost, the follower refuses the next append
		}
		a.driver.Send(out)
	}
	for _, r := range rd.ReadStates {
		a.driver.Confirm(binary.BigEndian.Uint64(r.RequestCtx), r.Index)
	}
	for _, e := range rd.CommittedEntries {
		entry := fromEntry(e)
		if change, ok := entry.Change(); ok {
			a.members = a.raw.ApplyConfChange(toChange(&change))
		}
	}
}

func snapshotOf(index, term uint64, members raft.ConfState) *raftpb.Snapshot {
	return &raftpb.Snapshot{Metadata: metadata(&raft.SnapshotMeta{Index: index, Term: term, ConfState: members})}
}
