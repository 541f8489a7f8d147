package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// This file judges what a follower does with an append that overtakes another one. Package raft keeps
// the first such append for an eighth of a heartbeat interval. If the missing append arrives by then,
// the follower stores both. If it refused the early one, the leader would send all entries again.

// overtaking is what a follower knows about the appends of its leader.
type overtaking struct {
	// In this term, the follower has accepted an append to the member with this epoch.
	term, epoch uint64
	// All appends that came too early in the term highestTerm begin after entry highest or before.
	highest, highestTerm uint64
	early                early
	arrived              early // the append that is being handled, if the follower must keep it
	quiet                bool  // the message that is being handled must not be answered
}

// early is an append that the follower keeps.
type early struct {
	term, epoch, round uint64
	before, last       uint64 // the entry before it, and its last entry
	until              int64  // the follower keeps it until then, by the clock of its machine
}

// appendArrived is called before the server handles an append.
func (n *Server) appendArrived(m *raft.Message) {
	o := &n.overtaking
	o.arrived, o.quiet = early{}, false
	if !n.watcher.Config.OwnCore || !n.Host.Running() || !m.Quiet && m.Index <= n.Status.LastIndex {
		return // the usual case: the log has the entry before the append
	}
	st := n.FreshStatus()
	first := false // no other append waits for a missing one
	if len(m.Entries) > 0 && m.Index > st.LastIndex && m.Term >= st.Term {
		first = o.highestTerm != m.Term || o.highest == 0
		if first {
			o.highest, o.highestTerm = 0, m.Term
		}
		o.highest = max(o.highest, m.Index)
	}
	if st.Term != m.Term || st.Lead != m.From || n.JoinedAfter > 0 && m.Epoch <= n.JoinedAfter {
		return
	}
	// While writes are under way, the core may keep back answers to earlier messages.
	o.quiet = m.Quiet && len(n.Writes) == 0
	if first && o.term == m.Term && o.epoch == m.Epoch {
		last := &m.Entries[len(m.Entries)-1]
		o.arrived = early{m.Term, m.Epoch, m.Round, m.Index, last.Index, n.Host.LocalTime() + int64(n.watcher.Config.Raft.HeartbeatInterval)/8}
	}
}

// appendHandled is called when the server has handled an append.
func (n *Server) appendHandled(m *raft.Message) {
	o := &n.overtaking
	kept := o.early
	if o.arrived.term != 0 {
		o.early = o.arrived
	}
	o.arrived, o.quiet = early{}, false
	if !n.watcher.Config.OwnCore || len(m.Entries) == 0 || !n.Host.Running() ||
		o.highest == 0 && kept.term == 0 && o.term == m.Term && o.epoch == m.Epoch {
		return
	}
	st := n.FreshStatus()
	if st.Term != m.Term || st.Lead != m.From {
		return
	}
	if o.term != m.Term || o.epoch != m.Epoch {
		last := &m.Entries[len(m.Entries)-1]
		if e, held, _ := n.Host.Entry(last.Index); held && e.Term == last.Term {
			o.term, o.epoch = m.Term, m.Epoch
		}
	}
	if o.highestTerm == m.Term && o.highest <= st.LastIndex && m.Index+uint64(len(m.Entries)) <= st.LastIndex {
		o.highest = 0
	}
	if kept.term != m.Term || st.LastIndex < kept.before {
		return
	}
	// A snapshot may have brought the missing entries. Then the follower looks at the early append when
	// it accepts the next one.
	last := &m.Entries[len(m.Entries)-1]
	if e, held, _ := n.Host.Entry(last.Index); !held || e.Term != last.Term {
		return
	}
	o.early = early{}
	if st.LastIndex < kept.last && kept.epoch == m.Epoch && n.Host.LocalTime() < kept.until {
		n.watcher.AddFinding(checker.Liveness, "early-append-lost", n.ID, fmt.Sprintf(
			"n%d got the entries from %d to %d of term %d before the append in front of them. That append has arrived, but the log of n%d ends at %d",
			n.ID, kept.before+1, kept.last, m.Term, n.ID, st.LastIndex))
	}
}

// judgeRefusals looks at the answers that a server gives to the append which it handles. It refuses no
// append that it must keep, and does not answer a quiet one.
func (n *Server) judgeRefusals(answers []raft.Message) {
	o := &n.overtaking
	if o.arrived.term == 0 && !o.quiet || len(n.Writes) > 0 {
		return
	}
	for i := range answers {
		m := &answers[i]
		if m.Type != raft.MsgAppResp || !m.Reject {
			continue
		}
		switch {
		case o.quiet && m.Round == 0:
			n.watcher.AddFinding(checker.Bound, "needless-refusal", n.ID, fmt.Sprintf(
				"n%d refuses an append of n%d in term %d that only announces a commitment, and that needs no answer", n.ID, m.To, m.Term))
		case o.arrived.term == m.Term && o.arrived.before == m.Index && o.arrived.round == m.Round:
			n.watcher.AddFinding(checker.Bound, "needless-refusal", n.ID, fmt.Sprintf(
				"n%d refuses the entries from %d on of term %d at once, although the append in front of them may still arrive", n.ID, m.Index+1, m.Term))
		}
	}
}
