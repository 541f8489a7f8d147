package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// This file judges how package raft sends and installs a snapshot. One chunk is on its way at a time, a follower stores
// only the next chunk of its leader's newest snapshot, and it does nothing else while it installs the whole.

// sentChunk is the last chunk that a leader has sent to a follower.
type sentChunk struct {
	offset, round uint64
	repeated      bool  // it was sent again, so the follower may have fewer bytes
	awaited       bool  // the leader waits for the answer to it
	movedAt       int64 // when the transfer began or last made progress, by the clock of the leader's machine
}

// isFollowedAfter reports whether the answer q of the follower is a reason for another chunk.
func (c *sentChunk) isFollowedAfter(q *raft.Message) bool {
	switch q.Type {
	case raft.MsgSnapResp:
		return q.Offset > c.offset || q.Offset < c.offset && c.repeated
	case raft.MsgHeartbeatResp:
		return q.Round > c.round
	}
	return false
}

// judgeChunk is called when a leader sends a chunk, before its window knows that.
func (n *Server) judgeChunk(w *window, m *raft.Message, st *raft.Status) {
	switch limit := n.accounts.options.Raft.MaxChunkBytes; {
	case m.Length > uint64(limit):
		n.limitExceeded("MaxChunkBytes", limit, fmt.Sprintf("sends n%d %d bytes of a snapshot in one message", m.To, m.Length))
	case m.Length < uint64(limit) && m.Offset+m.Length < m.Size:
		n.stoppedBelowLimit("a part of a snapshot", fmt.Sprintf("sends n%d only %d bytes of the remaining %d of a snapshot", m.To, m.Length, m.Size-m.Offset))
	}
	if st.FirstIndex > m.Index+1 {
		n.untrue(checker.Bound, "entries-removed-too-early", "sends n%d the snapshot of entry %d, but its log begins with entry %d, so n%d will need another one", m.To, m.Index, st.FirstIndex, m.To)
	}
	q, continues := n.beliefs.request, w.snapshot == m.Index
	isAnswered := q != nil && q.From == m.To
	if continues && m.Offset > 0 && !(isAnswered && w.chunk.isFollowedAfter(q)) {
		n.untrue(checker.Bound, "chunk-without-need", "sends n%d the snapshot of entry %d from byte %d on, although the chunk from byte %d on may still be on its way", m.To, m.Index, m.Offset, w.chunk.offset)
	}
	next := sentChunk{offset: m.Offset, round: m.Round, awaited: true, movedAt: n.host.LocalTime()}
	if continues && isAnswered && q.Type == raft.MsgHeartbeatResp {
		next.repeated, next.movedAt = true, w.chunk.movedAt
	}
	w.chunk = next
}

// windowTo returns the window of the follower id in a term, or nil if the leader has sent it no append and no chunk.
func (n *Server) windowTo(id, term, epoch uint64) *window {
	if all := n.accounts.windows; id > 0 && id <= uint64(len(all)) && all[id-1].term == term && all[id-1].epoch == epoch {
		return &all[id-1]
	}
	return nil
}

// noteStalledTransfer is called when a leader sends a heartbeat. It must then give up a transfer that has made no progress for an
// election timeout, so judgeRetained no longer lets it keep entries for that one.
func (n *Server) noteStalledTransfer(m *raft.Message) {
	w := n.windowTo(m.To, m.Term, m.Epoch)
	if w != nil && w.snapshot != 0 && n.host.LocalTime()-w.chunk.movedAt >= int64(n.timeouts(1)) {
		w.snapshot = 0
	}
}

// judgeNextChunk is called when a leader has handled the answer m to a chunk. If that shows progress, the next chunk has left.
func (n *Server) judgeNextChunk(m *raft.Message) {
	w := n.windowTo(m.From, m.Term, m.Epoch)
	if w == nil || w.snapshot != m.Index || !w.chunk.awaited || m.Offset <= w.chunk.offset {
		return
	}
	w.chunk.awaited = false
	if conf := n.host.Configuration(); n.leads(m.Term) && conf.IsMember(m.From) && !n.followers[m.From-1].away && n.freshStatus().Role == raft.StateLeader {
		n.untrue(checker.Liveness, "chunk-held-back", "hears that n%d has %d bytes of the snapshot of entry %d, and does not send the next ones", m.From, m.Offset, m.Index)
	}
}

// receivedPart is the beginning of a snapshot that a server has stored.
type receivedPart struct {
	index, term, bytes uint64
	leaderTerm         uint64 // in which it has arrived
}

// chunkStored is called with each chunk of a Ready. Two leaders may encode one state in different ways.
func (n *Server) chunkStored(c *raft.Chunk, term uint64) {
	before, why := n.beliefs.received, ""
	n.beliefs.received = receivedPart{index: c.Index, term: c.Term, bytes: c.Offset + uint64(len(c.Data)), leaderTerm: term}
	switch {
	case !n.watcher.config.OwnCore:
	case c.Index <= n.beliefs.commit:
		why = "it has committed all entries of that snapshot"
	case c.Offset > 0 && before.leaderTerm != term:
		why = "the bytes before them are from another leader"
	case c.Index < before.index && before.leaderTerm == term:
		why = "its leader has begun to send a newer snapshot"
	}
	if why != "" {
		n.watcher.addMarked(checker.Evidence{}, checker.StateMachineSafety, "wrong-chunk-stored", why, n.id, fmt.Sprintf(
			"n%d stores the bytes from %d on of the snapshot of entry %d, although %s", n.id, c.Offset, c.Index, why))
	}
}

// judgeInstallation is called with each Ready of package raft. A snapshot replaces the log, so its write must be the only one.
func (n *Server) judgeInstallation(rd *raft.Ready) {
	installing := n.beliefs.snapshot.installing
	if installing && rd.Ticket != 0 || rd.Snapshot != nil && len(n.writes) > 1 { // writes has that of this Ready
		n.actsDuringInstall("has another write under way")
	}
	for i := range rd.Messages {
		if installing && rd.Messages[i].Type == raft.MsgHeartbeatResp {
			n.actsDuringInstall("answers a heartbeat")
		}
	}
}

func (n *Server) actsDuringInstall(act string) {
	n.watcher.addMarked(checker.Evidence{}, checker.Durability, "acts-during-install", act, n.id, fmt.Sprintf(
		"n%d %s while a snapshot replaces its log, and is not durable yet", n.id, act))
}
