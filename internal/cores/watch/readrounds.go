package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// maxReadRounds is the number of unanswered rounds that a leader of package raft begins for reads.
// Later reads wait, and share the next round. Otherwise each read would cost a message to every
// follower, however slow the answers are.
const maxReadRounds = 8

// readRounds has the heartbeats that a leader has sent before the next ones were due. Reads are the
// reason for them.
type readRounds struct {
	newest uint64 // round of the newest heartbeats
	at     int64  // when they left, by the clock of the leader's machine
	begun  [maxReadRounds]uint64
	next   int
}

// judgeReadRound is called when a leader sends a heartbeat.
func (n *Server) judgeReadRound(m *raft.Message) {
	r := &n.readRounds
	if m.Round <= r.newest || !n.Leads(m.Term) || !n.watcher.Config.OwnCore {
		return // to another follower
	}
	now := n.Host.LocalTime()
	due := now-r.at >= int64(n.watcher.Config.Raft.HeartbeatInterval)
	r.newest, r.at = m.Round, now
	if due {
		return
	}
	oldest := r.begun[r.next]
	r.begun[r.next] = m.Round
	r.next = (r.next + 1) % maxReadRounds
	if oldest == 0 {
		return
	}
	contacts := faults.SideOf(n.Proc)
	for i := range n.followers {
		if n.followers[i].round >= oldest {
			contacts |= faults.SideOf(sim.ProcID(i + 1))
		}
	}
	conf := n.Host.Configuration()
	if !contacts.HasMajorityOf(conf.Voters) || !contacts.HasMajorityOf(conf.Outgoing) {
		n.watcher.AddFinding(checker.Bound, "read-rounds-without-answer", n.ID, fmt.Sprintf(
			"n%d leads term %d and sends heartbeats for reads again, although no majority has answered any of the last %d such rounds", n.ID, m.Term, maxReadRounds))
	}
}
