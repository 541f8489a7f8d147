package server

import (
	"bytes"
	"cmp"

	"raftsim/raft"
)

// This file gives a MsgSnap its data. Only the server's snapshots have data, and a Raft's own snapshot can be ahead of them.

// peer is what a leader has sent to another server, or could not send.
type peer struct {
	lastRequest raft.Message // an append or a heartbeat
	owed        uint64       // the oldest snapshot that has no data yet; 0 for none
}

// prepare reports whether a message can leave. So that a leader does not seem silent while its snapshot has no data, each tick
// repeats its last request in place of that snapshot, as the network might.
func (d *Driver) prepare(m *raft.Message) bool {
	if m.Type != raft.MsgApp && m.Type != raft.MsgHeartbeat && m.Type != raft.MsgSnap {
		return true
	}
	p := d.peers[m.To]
	if p == nil {
		p = new(peer)
		d.peers[m.To] = p
	}
	switch {
	case m.Type != raft.MsgSnap:
		p.lastRequest = *m
		p.lastRequest.Entries, p.lastRequest.Data = cloneEntries(m.Entries), bytes.Clone(m.Data) // a Raft may shorten its log in place
	case d.addSnapshot(m, p):
	case d.isTicking && p.lastRequest.Term == m.Term:
		*m = p.lastRequest
	default:
		return false
	}
	return true
}

// addSnapshot makes a message carry the newest snapshot, and reports whether that is new enough. It is if it replaces an earlier
// message that had no data: a busy Raft is always ahead. addSnapshot also asks for another snapshot if the receiver has joined since,
// because some Rafts refuse one that does not list them.
func (d *Driver) addSnapshot(m *raft.Message, p *peer) bool {
	d.notes.noteSent(m)
	s := d.snapshot
	isBehind := s.Index == 0 || s.Index < m.Index
	isNewEnough := !isBehind || p.owed > 0 && s.Index >= p.owed
	if isNewEnough {
		p.owed = 0
	}
	if isBehind {
		p.owed = cmp.Or(p.owed, m.Index)
	}
	hasJoined := !s.ConfState.IsMember(m.To) && d.configAt(d.disk.applied).conf.IsMember(m.To)
	d.wantsSnapshot = d.wantsSnapshot || isBehind || hasJoined
	m.Index, m.LogTerm, m.Conf, m.Offset, m.Length, m.Size = s.Index, s.Term, &s.ConfState, 0, s.Size, s.Size
	return isNewEnough
}
