package accounts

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
		n.Violated(checker.Bound, "entries-removed-too-early", "sends n%d the snapshot of entry %d, but its log begins with entry %d, so n%d will need another one", m.To, m.Index, st.FirstIndex, m.To)
	}
	q, continues := n.others.Request(), w.snapshot == m.Index
	isAnswered := q != nil && q.From == m.To
	if continues && m.Offset > 0 && !(isAnswered && w.chunk.isFollowedAfter(q)) {
		n.Violated(checker.Bound, "chunk-without-need", "sends n%d the snapshot of entry %d from byte %d on, although the chunk from byte %d on may still be on its way", m.To, m.Index, m.Offset, w.chunk.offset)
	}
	next := sentChunk{offset: m.Offset, round: m.Round, awaited: true, movedAt: n.Host.LocalTime()}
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
	if w != nil && w.snapshot != 0 && n.Host.LocalTime()-w.chunk.movedAt >= int64(n.Timeouts(1)) {
		w.snapshot = 0
	}
}

// ChunkAnswered is called when a leader has handled the answer m to a chunk. If that shows progress, the next chunk has left.
func (n *Server) ChunkAnswered(m *raft.Message) {
	w := n.windowTo(m.From, m.Term, m.Epoch)
	if w == nil || w.snapshot != m.Index || !w.chunk.awaited || m.Offset <= w.chunk.offset {
		return
	}
	w.chunk.awaited = false
	if conf := n.Host.Configuration(); n.Leads(m.Term) && conf.IsMember(m.From) && !n.others.Follower(m.From).Away && n.FreshStatus().Role == raft.StateLeader {
		n.Violated(checker.Liveness, "chunk-held-back", "hears that n%d has %d bytes of the snapshot of entry %d, and does not send the next ones", m.From, m.Offset, m.Index)
	}
}
