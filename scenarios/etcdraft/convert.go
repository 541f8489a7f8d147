package etcdraft

import (
	"encoding/binary"
	"fmt"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
)

// transfer is what etcd writes into a request for votes that the leader itself asked for.
const transfer = "CampaignTransfer"

var roles = [...]raft.Role{
	etcd.StateFollower: raft.StateFollower, etcd.StateCandidate: raft.StateCandidate,
	etcd.StateLeader: raft.StateLeader, etcd.StatePreCandidate: raft.StatePreCandidate,
}

// kinds pairs the messages that travel. Proposals stay within a server.
var kinds = [...]struct {
	ours raft.MessageType
	etcd raftpb.MessageType
}{
	{raft.MsgApp, raftpb.MsgApp}, {raft.MsgAppResp, raftpb.MsgAppResp},
	{raft.MsgHeartbeat, raftpb.MsgHeartbeat}, {raft.MsgHeartbeatResp, raftpb.MsgHeartbeatResp},
	{raft.MsgVote, raftpb.MsgVote}, {raft.MsgVoteResp, raftpb.MsgVoteResp},
	{raft.MsgPreVote, raftpb.MsgPreVote}, {raft.MsgPreVoteResp, raftpb.MsgPreVoteResp},
	{raft.MsgTimeoutNow, raftpb.MsgTimeoutNow}, {raft.MsgSnap, raftpb.MsgSnap},
	{raft.MsgReadIndex, raftpb.MsgReadIndex}, {raft.MsgReadIndexResp, raftpb.MsgReadIndexResp},
}

// toEtcd converts a copy of m. etcd may keep the message and its data.
func toEtcd(m *raft.Message) (*raftpb.Message, error) {
	for _, k := range kinds {
		if k.ours != m.Type {
			continue
		}
		e := &raftpb.Message{
			Type: k.etcd.Enum(), From: new(m.From), To: new(m.To), Term: new(m.Term), LogTerm: new(m.LogTerm),
			Index: new(m.Index), Commit: new(m.Commit), Reject: new(m.Reject), RejectHint: new(m.RejectHint),
		}
		for i := range m.Entries {
			e.Entries = append(e.Entries, toEntry(&m.Entries[i]))
		}
		context := binary.BigEndian.AppendUint64(nil, m.Context)
		switch {
		case m.Type == raft.MsgReadIndex || m.Type == raft.MsgReadIndexResp:
			e.Entries = []*raftpb.Entry{{Data: context}}
		case m.Transfer:
			e.Context = []byte(transfer)
		case m.Context != 0:
			e.Context = context
		}
		return e, nil
	}
	return nil, fmt.Errorf("etcdraft: %w: message %s", raft.ErrUnsupported, m.Type)
}

func fromEtcd(e *raftpb.Message) raft.Message {
	for _, k := range kinds {
		if k.etcd != e.GetType() {
			continue
		}
		m := raft.Message{
			Type: k.ours, From: e.GetFrom(), To: e.GetTo(), Term: e.GetTerm(), LogTerm: e.GetLogTerm(),
			Index: e.GetIndex(), Commit: e.GetCommit(), Reject: e.GetReject(), RejectHint: e.GetRejectHint(),
		}
		switch context := e.GetContext(); {
		case m.Type == raft.MsgReadIndex || m.Type == raft.MsgReadIndexResp:
			m.Context = binary.BigEndian.Uint64(e.GetEntries()[0].GetData())
			return m
		case string(context) == transfer:
			m.Transfer = true
		case len(context) > 0:
			m.Context = binary.BigEndian.Uint64(context)
		}
		for _, entry := range e.GetEntries() {
			m.Entries = append(m.Entries, fromEntry(entry))
		}
		return m
	}
	panic(fmt.Sprintf("etcdraft: etcd sends a message of type %s, which the features in use here never do", e.GetType()))
}

// toEntry copies e.
func toEntry(e *raft.Entry) *raftpb.Entry {
	if e.Type == raft.EntryConfChange {
		return toChangeEntry(e)
	}
	return &raftpb.Entry{
		Type: raftpb.EntryNormal.Enum(), Term: new(e.Term), Index: new(e.Index), Data: append([]byte(nil), e.Data...),
	}
}

// fromEntry is the inverse of toEntry.
func fromEntry(e *raftpb.Entry) raft.Entry {
	if e.GetType() == raftpb.EntryConfChangeV2 {
		return fromChangeEntry(e)
	}
	return raft.Entry{Term: e.GetTerm(), Index: e.GetIndex(), Data: e.GetData()}
}
