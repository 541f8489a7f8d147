package accounts

import (
	"fmt"
	"math"

	"raftsim/raft"
)

// This file judges the limits of what a leader of package raft sends to a follower, in both directions.
// No append and no window of unanswered appends exceeds its limit. No append ends, and no leader waits,
// while the next entry fits. The account follows from the messages alone.

// window is what a leader has sent to a follower since it last went back to an earlier entry.
type window struct {
	term, epoch  uint64
	before, last uint64 // the entry before the newest append, and the last one that was sent or acknowledged
	// streams says that the follower has accepted the beginning of an append and has refused none since. So
	// the leader knows where the logs agree, and need not wait for answers.
	streams        bool
	snapshot       uint64 // the last entry of the snapshot that is being sent; 0: none
	chunk          sentChunk
	flights        []flight
	appends, empty int // in flights, with and without entries
	bytes          int

	told   uint64 // the highest commit index that appends have brought, as far as their entries reached
	round  uint64 // the newest that the follower has answered
	awaits bool   // its answers since the last heartbeat say that a client waits for a commitment
}

// flight stands for the unanswered appends that end with an entry.
type flight struct {
	last                  uint64
	appends, empty, bytes int
}

func (w *window) clear() { w.flights, w.appends, w.empty, w.bytes = w.flights[:0], 0, 0, 0 }

func (w *window) add(f flight) {
	w.appends, w.empty, w.bytes = w.appends+f.appends, w.empty+f.empty, w.bytes+f.bytes
	if k := len(w.flights) - 1; k >= 0 && w.flights[k].last == f.last && f.appends == 0 {
		w.flights[k].empty++
		return
	}
	w.flights = append(w.flights, f)
}

// windowOf returns the window for the receiver of a message of this leader.
func (n *Server) windowOf(m *raft.Message) *window {
	a := &n.accounts
	for uint64(len(a.windows)) < m.To {
		if k := len(a.windows); k < cap(a.windows) {
			a.windows = a.windows[:k+1]
			a.windows[k].term = 0
		} else {
			a.windows = append(a.windows, window{})
		}
	}
	w := &a.windows[m.To-1]
	if w.term != m.Term || w.epoch != m.Epoch {
		*w = window{term: m.Term, epoch: m.Epoch, flights: w.flights[:0]}
	}
	return w
}

// windowAnswered is called before a leader handles the answer to an append or a heartbeat.
func (n *Server) windowAnswered(m *raft.Message) {
	w := n.windowTo(m.From, m.Term, m.Epoch)
	if w == nil {
		return
	}
	w.awaits = !m.Patient && (w.awaits || m.Type == raft.MsgHeartbeatResp && m.Round >= w.round)
	if w.round = max(w.round, m.Round); m.Type == raft.MsgHeartbeatResp {
		return
	}
	w.chunk.awaited = false // the follower may not need the snapshot any more
	if m.Reject {
		if w.streams = false; n.HearsOfLoss {
			w.clear()
		}
		return
	}
	w.streams, w.last = w.streams || m.Index >= w.before, max(w.last, m.Index)
	done := 0
	for ; done < len(w.flights) && w.flights[done].last <= m.Index; done++ {
		f := &w.flights[done]
		w.appends, w.empty, w.bytes = w.appends-f.appends, w.empty-f.empty, w.bytes-f.bytes
	}
	w.flights = w.flights[:copy(w.flights, w.flights[done:])]
}

// judgeWindows checks the messages in the Ready of a leader.
func (n *Server) judgeWindows(messages []raft.Message, st *raft.Status) {
	n.tenureGoesOn(st)
	for i := range messages {
		switch m := &messages[i]; {
		case m.Term != st.Term || m.To == 0 || m.To > uint64(len(n.Cluster.Nodes)):
		case m.Type == raft.MsgSnap:
			w := n.windowOf(m)
			n.judgeChunk(w, m, st)
			w.clear()
			w.streams, w.before, w.snapshot = false, math.MaxUint64, m.Index
		case m.Type == raft.MsgHeartbeat:
			n.noteStalledTransfer(m)
		case m.Type == raft.MsgApp:
			w := n.windowOf(m)
			if w.told = max(w.told, min(m.Commit, m.Index+uint64(len(m.Entries)))); !m.Quiet {
				n.judgeAppend(w, m)
			}
		}
	}
}

func (n *Server) judgeAppend(w *window, m *raft.Message) {
	c := &n.accounts.options.Raft
	if m.Index < w.last {
		w.clear()
	}
	count, size := len(m.Entries), dataSize(m.Entries)
	w.before, w.last, w.snapshot = m.Index, m.Index+uint64(count), 0
	if count == 0 {
		w.add(flight{last: w.last, empty: 1})
		return
	}
	alone := count == 1 && w.bytes == 0
	w.add(flight{last: w.last, appends: 1, bytes: size})
	switch {
	case count > c.MaxEntriesPerMessage:
		n.limitExceeded("MaxEntriesPerMessage", c.MaxEntriesPerMessage, fmt.Sprintf("sends n%d %d entries in one append", m.To, count))
	case size > c.MaxBytesPerMessage && count > 1:
		n.limitExceeded("MaxBytesPerMessage", c.MaxBytesPerMessage, fmt.Sprintf("sends n%d %d entries with %d bytes in one append", m.To, count, size))
	case w.appends > c.MaxInflight:
		n.limitExceeded("MaxInflight", c.MaxInflight, fmt.Sprintf("has sent n%d %d appends that are not answered", m.To, w.appends))
	case w.bytes > c.MaxInflightBytes && !alone:
		n.limitExceeded("MaxInflightBytes", c.MaxInflightBytes, fmt.Sprintf("has sent n%d %d bytes that are not acknowledged", m.To, w.bytes))
	case count < c.MaxEntriesPerMessage && n.Leads(m.Term):
		// The log had at least the entries of n.status when the core made the message.
		if next, ok := n.nextToSend(w); ok && size+next <= c.MaxBytesPerMessage && w.bytes+next <= c.MaxInflightBytes {
			n.stoppedBelowLimit("the size of an append", fmt.Sprintf("ends its append to n%d with entry %d of %d", m.To, w.last, n.Status.LastIndex))
		}
	}
}

// nextToSend returns the size of the entry after a window, if the leader may send it.
func (n *Server) nextToSend(w *window) (size int, ok bool) {
	if w.last >= n.Status.LastIndex {
		return 0, false
	}
	if n.accounts.options.Raft.DisableParallelAppend {
		if stable, _ := n.Host.Stable(); w.last >= stable {
			return 0, false
		}
	}
	return n.sizeOf(w.last + 1)
}

// judgeIdleWindows checks after each event that a leader has sent all that its windows allow.
func (n *Server) judgeIdleWindows() {
	a := &n.accounts
	c := &a.options.Raft
	for i := range a.windows {
		w, to := &a.windows[i], uint64(i+1)
		if !w.streams || w.term != n.Status.Term || w.appends+w.empty >= c.MaxInflight {
			continue
		}
		if w.awaits && w.told < min(n.Status.Commit, w.last) {
			n.judgeUntoldCommit(w, to)
		}
		if next, ok := n.nextToSend(w); !ok || w.bytes > 0 && w.bytes+next > c.MaxInflightBytes {
			continue
		}
		w.streams = false
		if conf := n.Host.Configuration(); conf.IsMember(to) && n.FreshStatus().Role == raft.StateLeader {
			n.stoppedBelowLimit("the window of appends", fmt.Sprintf(
				"does not send n%d entry %d while %d appends with %d bytes are not answered", to, w.last+1, w.appends+w.empty, w.bytes))
		}
	}
}
