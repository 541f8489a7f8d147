package main

import (
	"slices"

	"raftsim/raft"
	"raftsim/raft/server"
)

// can says what the Raft of raft.go can do.
var can = server.Abilities{Snapshots: true, SingleChanges: true}

var newCore = server.Drive(start, can)

// adapter translates between that Raft and the simulator.
type adapter struct {
	driver *server.Driver
	raft   *Raft
}

// start starts a server with what is on its disk.
func start(driver *server.Driver, s server.Start) server.Adapter {
	a := &adapter{driver: driver}
	snapshot := Entry{Index: s.SnapshotIndex, Term: s.SnapshotTerm, Members: s.Members.Voters}
	a.raft = NewRaft(s.Config.ID, a, s.Term, s.Vote, snapshot, unpackEntries(s.Entries))
	return a
}

// The simulator calls these methods.

func (a *adapter) Step(m raft.Message)             { a.raft.Step(unpack(m)) }
func (a *adapter) Tick()                           { a.raft.Heartbeat() }
func (a *adapter) Campaign()                       { a.raft.Campaign() }
func (a *adapter) Propose(command []byte)          { a.raft.Propose(command) }
func (a *adapter) ProposeChange(c raft.ConfChange) { a.raft.ChangeMembers(c.Result.Voters) }

func (a *adapter) Compact(s raft.SnapshotMeta) {
	a.raft.Compact(Entry{Index: s.Index, Term: s.Term, Members: s.ConfState.Voters})
}

func (a *adapter) Flush() server.State {
	r, snapshot := a.raft, a.raft.log[0]
	return server.State{
		Role: roles[r.role], Term: r.term, Vote: r.vote, Commit: r.commit, LastIndex: r.last().Index,
		Members:  raft.ConfState{Voters: r.config.Members},
		Snapshot: raft.SnapshotMeta{Index: snapshot.Index, Term: snapshot.Term, ConfState: raft.ConfState{Voters: snapshot.Members}},
	}
}

// The Raft calls these.

func (a *adapter) SaveVote(term, vote uint64) { a.driver.Save(term, vote) }
func (a *adapter) SaveEntries(log []Entry)    { a.driver.Write(packEntries(log)) }
func (a *adapter) SaveSnapshot()              { a.driver.Install() }
func (a *adapter) Send(m Message)             { a.driver.Send(pack(m)) }

var (
	roles = [...]raft.Role{Follower: raft.StateFollower, Candidate: raft.StateCandidate, Leader: raft.StateLeader}
	types = [...]raft.MessageType{AskVote: raft.MsgVote, GiveVote: raft.MsgVoteResp, Append: raft.MsgApp, Appended: raft.MsgAppResp, Snapshot: raft.MsgSnap}
)

// pack translates a message for the simulator.
func pack(m Message) raft.Message {
	out := raft.Message{
		Type: types[m.Kind], From: m.From, To: m.To, Term: m.Term, Reject: m.Refused,
		Index: m.Index, LogTerm: m.LogTerm, Commit: m.Commit, Entries: packEntries(m.Entries),
	}
	if m.Kind == Snapshot {
		out.Conf = &raft.ConfState{Voters: m.Members}
	}
	return out
}

func unpack(m raft.Message) Message {
	out := Message{
		Kind: Kind(slices.Index(types[:], m.Type)), From: m.From, To: m.To, Term: m.Term, Refused: m.Reject,
		Index: m.Index, LogTerm: m.LogTerm, Commit: m.Commit, Entries: unpackEntries(m.Entries),
	}
	if m.Type == raft.MsgSnap {
		out.Members = m.Conf.Voters
	}
	return out
}

func packEntries(log []Entry) []raft.Entry {
	list := make([]raft.Entry, len(log))
	for i, e := range log {
		list[i] = raft.Entry{Index: e.Index, Term: e.Term, Data: e.Command}
		if e.Members != nil {
			change := raft.ConfChange{Result: raft.ConfState{Voters: e.Members}}
			list[i].Type, list[i].Data = raft.EntryConfChange, raft.AppendConfChange(nil, &change)
		}
	}
	return list
}

func unpackEntries(list []raft.Entry) []Entry {
	log := make([]Entry, len(list))
	for i, e := range list {
		log[i] = Entry{Index: e.Index, Term: e.Term, Command: e.Data}
		if change, ok := e.Change(); ok {
			log[i].Command, log[i].Members = nil, change.Result.Voters
		}
	}
	return log
}
