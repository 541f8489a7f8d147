package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// This file bounds what servers send to each other while no fault disturbs them. It counts messages
// and bytes over calmTimeouts election timeouts in which all members work and reach the leader
// without losses. Then it compares the sums with what the members needed:
//
//   - Each follower needs messages for each heartbeat interval, each entry and each read.
//   - Each follower needs the data of each entry once, also of one that was under way when that time began.
//     After a snapshot, it needs the later entries again, because it may discard its log (paper, Figure 13).
//   - A message that was sent before that time, or a copy of it, needs one answer when it arrives.
//   - Each duplicate that the network has made of a later message may cause one answer. Only as many duplicates
//     count as messages were needed, so that needless messages cannot raise their own bound without limit.
//
// Parts of snapshots do not count. The two rules do not apply while the membership changes, after a
// clock has exceeded its bound, or if applying entries takes time.

const (
	// calmTimeouts is the number of election timeouts over which traffic is added up.
	calmTimeouts = 8
	// needMessages is the number of messages for one need of a follower. The leader sends at most two:
	// a heartbeat and an append that asks for the end of the log, or an entry and the commit index. The
	// follower answers both. A third pair is allowed for an append that the leader repeats.
	needMessages = 6
	// needCopies is the number of times that a follower may get the data of an entry. A leader sends
	// entries again if an append overtakes another one.
	needCopies = 2
)

// traffic is what a server has sent to other servers, and the reads that its core has taken as a
// leader.
type traffic struct {
	messages, reads uint64
	bytes           uint64 // data of entries
	needed          uint64 // the part of it that the followers lacked, as far as the leader could know
	resent          uint64 // appends whose entries a follower had been sent before, and needed again
}

// calm is a time in which a leader leads and nothing disturbs its members.
type calm struct {
	leader  *Server
	term    uint64
	since   sim.Time
	earlier uint64 // messages that have arrived since then, and were sent before
	doubled uint64 // the other messages that have arrived, and of which the network has made a duplicate
	// isReordered: an append has arrived after one that was sent later.
	isReordered bool
}

// arrivals has the times at which two messages to a server were sent.
type arrivals struct{ current, newestAppend sim.Time }

// noteOrder is called when an append arrives.
func (n *Server) noteOrder() {
	a := &n.arrivals
	if a.current < a.newestAppend {
		n.watcher.calm.isReordered = true
	}
	a.newestAppend = max(a.newestAppend, a.current)
}

// judgeTraffic is called once per election timeout. leader is nil if there is none.
func (w *Watcher) judgeTraffic(leader *Server, members faults.Side) {
	if w.isCalm(leader, members) {
		if w.Run.Now() < w.calm.since.Add(leader.Timeouts(calmTimeouts)) {
			return
		}
		w.judgeMessages(leader, members)
		leader.judgeBytes()
	}
	w.calm = calm{leader: leader, since: w.Run.Now()}
	if leader != nil {
		w.calm.term = leader.Status.Term
		for i := range leader.followers {
			leader.followers[i].mayLackAfter(0)
		}
	}
	for _, n := range w.servers {
		n.sentBefore, n.lastBefore = n.sent, n.Reported.Last
	}
}

// isCalm reports whether the calm that began at the last judgement lasts.
func (w *Watcher) isCalm(leader *Server, members faults.Side) bool {
	c := &w.calm
	if leader == nil || leader != c.leader || !leader.Leads(c.term) || !w.Run.MembershipSettled() || w.HasBrokenClocks || w.Config.Costs {
		return false
	}
	for _, n := range w.servers {
		if members.Has(n.Proc) && max(leader.ReachesSince(&n.Node), n.ConfiguredAt, n.CommittedAt) > c.since {
			return false
		}
	}
	return true
}

// judgeMessages compares the number of messages with the needs of the followers.
func (w *Watcher) judgeMessages(leader *Server, members faults.Side) {
	if !w.Config.Abilities.Strict {
		return
	}
	sent, allowed, most, by := w.countMessages(leader, members)
	if sent > allowed {
		w.AddFinding(checker.Bound, "messages-without-need", by.ID, fmt.Sprintf(
			"the members have sent each other %d messages since %v, and n%d most of them, %d. Heartbeats, entries, reads and duplicates need at most %d%s",
			sent, w.calm.since, by.ID, most, allowed, w.causeOfExcess(leader, sent-allowed)))
	}
}

// causeOfExcess names the cause if reordered appends explain all messages above the bound.
func (w *Watcher) causeOfExcess(leader *Server, excess uint64) string {
	const withResponse = 2
	resent := leader.sent.resent - leader.sentBefore.resent
	if !w.calm.isReordered || excess > withResponse*resent {
		return ""
	}
	return fmt.Sprintf(". The network has reordered appends, and the leader has sent %d of them again", resent)
}

// countMessages returns how many messages the members have sent in the calm, and how many they needed at most.
// It also returns the most that one server has sent, and that server.
func (w *Watcher) countMessages(leader *Server, members faults.Side) (sent, allowed, most uint64, by *Server) {
	beats := uint64(w.Run.Now().Sub(w.calm.since)/w.Config.Raft.HeartbeatInterval) + 1
	reads := leader.sent.reads - leader.sentBefore.reads
	needs := beats // a former member may ask for votes
	by = leader
	for _, n := range w.servers {
		if !members.Has(n.Proc) {
			continue
		}
		messages := n.sent.messages - n.sentBefore.messages
		if sent += messages; messages > most {
			by, most = n, messages
		}
		if n != leader {
			needs += beats + reads + leader.Status.LastIndex - min(n.lastBefore, leader.Status.LastIndex)
		}
	}
	needed := needMessages * needs
	return sent, needed + w.calm.earlier + min(w.calm.doubled, needed), most, by
}

// judgeBytes compares the data that a leader has sent with the data that its followers lacked. A core
// without limits may send all entries that are not acknowledged with each new one.
func (n *Server) judgeBytes() {
	if !n.watcher.Config.Limited {
		return
	}
	bytes, needed := n.sent.bytes-n.sentBefore.bytes, n.sent.needed-n.sentBefore.needed
	if bytes > needCopies*needed {
		n.watcher.AddFinding(checker.Bound, "entries-sent-again", n.ID, fmt.Sprintf(
			"n%d leads term %d and has sent %d bytes of entries since %v, but its followers needed only %d. No message was lost",
			n.ID, n.Status.Term, bytes, n.watcher.calm.since, needed))
	}
}

// entriesSent adds the data of an append to the traffic of a leader.
func (n *Server) entriesSent(f *follower, entries []raft.Entry) {
	if first := entries[0].Index; f.sent < first && first <= f.highest {
		n.sent.resent++
	}
	f.highest = max(f.highest, entries[len(entries)-1].Index)
	for i := range entries {
		size := uint64(len(entries[i].Data))
		n.sent.bytes += size
		if entries[i].Index > f.sent {
			f.sent = entries[i].Index
			n.sent.needed += size
		}
	}
}

// mayLackAfter lets the entries after an index count as needed once more, unless the follower has acknowledged them.
func (f *follower) mayLackAfter(index uint64) { f.sent = min(f.sent, max(index, f.Acked)) }

// owesNothing reports whether no rule waits for a leader, and its cluster has sent no more than it needs.
func (n *Server) owesNothing(members faults.Side) bool {
	w, st := n.watcher, n.FreshStatus()
	if len(n.owed.reads) > 0 || n.leaseless > 0 || n.leavesJoint || st.Transferee != raft.None || n.transfer.asked != sim.Never {
		return false
	}
	if w.calm.leader != n {
		return true
	}
	sent, allowed, _, _ := w.countMessages(n, members)
	return sent <= allowed && n.sent.bytes-n.sentBefore.bytes <= needCopies*(n.sent.needed-n.sentBefore.needed)
}
