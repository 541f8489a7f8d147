package watch

import (
	"cmp"
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// This file judges what a leader sends to a follower. It compares that with the answers of the
// follower, because the leader knows nothing else about the log there.

// follower adds what only the judges of this package need.
type follower struct {
	facts.Follower
	known   bool // the leader has sent it something
	refused bool // the follower has refused an append
	// asked: the follower has said that it may have lost entries, even if that was long ago. The leader
	// then sends it an append without entries, and waits for the answer.
	asked bool
	// lossRound is the newest round of a refusal that said so. A leader of package raft begins again only
	// for the first of these refusals in a round, and not for late ones.
	lossRound uint64
	refusal   refusedAppend
	hint      newestHint
	waiting   int // appends with entries since its last answer
	// sent is the last entry that it was sent and does not need again, and last is the last
	// entry of the newest append.
	sent, last uint64
	repeats    repeats
	round      uint64 // of Answered. Rounds that begin at the same time share that.
	// reached is the last entry that was sent before the newest heartbeat. It is 0 if the follower has
	// answered an append since.
	reached  uint64
	lastRead uint64   // the highest name of its reads that the leader has confirmed
	searched uint64   // see noteSearch; 0 for none
	highest  uint64   // the last entry that it was ever sent
	heardAt  sim.Time // when its last message arrived
}

// refusedAppend is an append that a follower refused, and that the leader has not gone back from.
type refusedAppend struct {
	at     uint64 // the entry before the append, which the follower lacks, or 0
	passed int    // appends that the leader has sent since, all of them from there or later
}

// newestHint is from the refusal with the highest round.
type newestHint struct{ round, index uint64 }

// outdates reports whether the refusal m is older than the hint. A leader that follows the hint may then ignore m.
func (h newestHint) outdates(m *raft.Message) bool {
	return m.Round < h.round || m.Round == h.round && m.Index < h.index
}

// maxPassed is the number of appends after which a leader must have gone back from a refusal. A refusal
// that is late can be left out.
const maxPassed = 3

// duty is what a leader must do after the message that it handles.
type duty struct {
	to uint64 // a follower; 0: nothing
	// The follower lacks the entries after has. So the next append must not begin behind them.
	lacks bool
	has   uint64
	// The follower may have lost an append, so the leader must send it one.
	append bool
}

// forgetFollowers is called when the server begins to lead a term.
func (n *Server) forgetFollowers() {
	n.followers = n.followers[:0]
	for range n.watcher.servers {
		n.followers = append(n.followers, follower{})
	}
	n.newestRound, n.rounds, n.readRounds = 0, [roundsKept]facts.SentRound{}, readRounds{}
	n.ElectedAt = n.watcher.Run.Now()
}

// isNewLoss reports whether a message tells a leader for the first time that a follower may have lost entries.
func (n *Server) isNewLoss(m *raft.Message) bool {
	if m.Type != raft.MsgAppResp || !m.Reject || !m.Abstaining {
		return false
	}
	return !n.watcher.Config.OwnCore || m.From == 0 || m.From > uint64(len(n.followers)) || m.Round > n.followers[m.From-1].lossRound
}

// followerAnswered is called when an answer of a follower arrives.
func (n *Server) followerAnswered(m *raft.Message) {
	if !n.Leads(m.Term) || m.From > uint64(len(n.followers)) {
		return
	}
	f := &n.followers[m.From-1]
	f.heardAt = n.watcher.Run.Now()
	n.roundAnswered(f, m)
	f.round = max(f.round, m.Round)
	if f.Epoch != m.Epoch {
		return
	}
	f.waiting = 0
	f.notePatience(m)
	switch {
	case m.Type == raft.MsgHeartbeatResp:
		f.repeats.excused()
		f.asked = f.asked || m.Abstaining
		if f.Acked < f.reached && !f.Away && f.Acked+1 >= n.Status.FirstIndex {
			n.duty = duty{to: m.From, append: true}
		}
	case m.Type != raft.MsgAppResp:
	case !m.Reject:
		n.noteAcknowledgement(f, m)
		f.Acked, f.reached, f.refusal = max(f.Acked, m.Index), 0, refusedAppend{}
		f.asked = f.asked && m.Index < f.last
	default:
		f.refused, f.sent, f.last, f.reached = true, 0, 0, 0
		f.repeats.excused()
		if n.HearsOfLoss {
			f.Acked, f.lossRound = 0, m.Round
		}
		if n.HearsOfLoss || m.Index > f.Acked {
			n.duty = duty{to: m.From, lacks: true, has: max(m.RejectHint, f.Acked)}
			if !f.hint.outdates(m) {
				f.refusal.at = m.Index
			}
		}
		if !f.hint.outdates(m) {
			f.hint = newestHint{round: m.Round, index: m.RejectHint}
		}
	}
}

// heartbeatSent is called when a leader sends a heartbeat.
func (n *Server) heartbeatSent(m *raft.Message) {
	if n.Leads(m.Term) && m.To <= uint64(len(n.followers)) {
		f := &n.followers[m.To-1]
		f.reached = f.last
	}
}

// judgeDuty is called when a server has handled a message. If a follower has answered a heartbeat, and
// not the appends before it, the leader must send an append. The answer shows what the follower lacks.
func (n *Server) judgeDuty(m *raft.Message) {
	d := n.duty
	n.duty = duty{}
	if !d.append || !n.watcher.Config.OwnCore || !n.Host.Running() || n.Host.Dying() {
		return
	}
	st, f := n.FreshStatus(), &n.followers[d.to-1]
	if st.Role == raft.StateLeader && st.Term == m.Term {
		n.watcher.AddFinding(checker.Liveness, "loss-not-noticed", n.ID, fmt.Sprintf(
			"n%d leads term %d. n%d has answered a heartbeat, but not the append of entry %d before it, and n%d does not ask for that",
			n.ID, m.Term, d.to, f.reached, n.ID))
		f.reached = 0
	}
}

// judgeReplication is called when a leader sends entries or a part of a snapshot to a follower.
func (n *Server) judgeReplication(m *raft.Message) {
	if !n.Leads(m.Term) || m.To > uint64(len(n.followers)) {
		return
	}
	f := &n.followers[m.To-1]
	if f.Epoch != m.Epoch {
		if f.known && !f.Away && n.watcher.Config.OwnCore {
			n.watcher.AddFinding(checker.ConfigurationSafety, "member-counted-anew", n.ID, fmt.Sprintf(
				"n%d leads term %d and takes n%d for a new member since entry %d. It was a member all the time, and the leader knew it since entry %d",
				n.ID, m.Term, m.To, m.Epoch, f.Epoch))
		}
		*f = follower{Epoch: m.Epoch, heardAt: f.heardAt, Answered: f.Answered, round: f.round, lastRead: f.lastRead}
	}
	f.known = true
	n.noteSearch(f, m)
	if d := &n.duty; d.to == m.To {
		d.append = false
		if d.lacks && m.Type == raft.MsgApp && m.Index > d.has && n.watcher.Config.OwnCore {
			n.watcher.AddFinding(checker.Bound, "refusal-disregarded", n.ID, fmt.Sprintf(
				"n%d leads term %d. n%d has refused an append because it lacks the entries after %d, and the next one begins after entry %d",
				n.ID, m.Term, m.To, d.has, m.Index))
		}
		d.lacks = false
	}
	n.judgeRefused(f, m)
	switch {
	case m.Type == raft.MsgSnap:
		f.last, f.reached = 0, 0
		f.mayLackAfter(m.Index)
		if m.Index != f.Snapshot || n.watcher.Config.OwnCore && f.Acked+1 >= n.Status.FirstIndex {
			f.Snapshot = m.Index
			n.judgeSnapshotNeeded(f, m)
		}
	case len(m.Entries) > 0:
		if f.waiting++; f.waiting == n.maxWaiting() && n.watcher.Config.Limited {
			n.watcher.AddFinding(checker.Bound, "appends-without-answer", n.ID, fmt.Sprintf(
				"n%d has sent %d appends with entries to n%d since it last got an answer from there", n.ID, f.waiting, m.To))
		}
		first := m.Entries[0].Index
		if first <= f.last && !n.judgeRepeat(f, m) {
			f.sent = first - 1 // the follower may need them again
		}
		f.last = m.Entries[len(m.Entries)-1].Index
		n.entriesSent(f, m.Entries)
	}
}

// judgeRefused checks that a leader goes back when a follower lacks the entry before an append.
func (n *Server) judgeRefused(f *follower, m *raft.Message) {
	r := &f.refusal
	if m.Type != raft.MsgApp || m.Index < r.at {
		*r = refusedAppend{}
	}
	if r.at == 0 {
		return
	}
	if r.passed++; r.passed == maxPassed && n.watcher.Config.OwnCore {
		n.watcher.AddFinding(checker.Liveness, "refused-again", n.ID, fmt.Sprintf(
			"n%d leads term %d. n%d has refused an append because it lacks entry %d, and n%d has sent it %d more appends, none of them with earlier entries",
			n.ID, m.Term, m.To, r.at, n.ID, maxPassed))
	}
}

// judgeNewEntries is called when a leader has new entries for its disk. In the same Ready, it sends them
// to each follower that has acknowledged everything before. Otherwise they would wait for the answer to
// the next heartbeat.
func (n *Server) judgeNewEntries(rd *raft.Ready) {
	w := n.watcher
	if len(rd.Entries) == 0 || w.Config.NoReactions || !w.Config.OwnCore || w.Config.Raft.DisableParallelAppend || !n.Leads(n.Status.Term) {
		return
	}
	if w.Exempt(checker.ExemptChangingOptions, n.accounts.Options().Raft.DisableParallelAppend) {
		return
	}
	newest := &rd.Entries[len(rd.Entries)-1]
	if newest.Term != n.Status.Term {
		return
	}
	for i := range rd.Entries {
		if rd.Entries[i].Type == raft.EntryConfChange {
			return // it may change who follows
		}
	}
	for i := range n.followers {
		f, to := &n.followers[i], uint64(i+1)
		if f.last == 0 || f.Acked != f.last || f.asked || f.waiting > 0 || f.Away || newest.Index <= f.last {
			continue
		}
		if !sendsEntries(rd.Messages, to) {
			w.AddFinding(checker.Liveness, "entries-held-back", n.ID, fmt.Sprintf(
				"n%d leads term %d and does not send n%d the new entry %d, although n%d has acknowledged everything that it was sent, up to entry %d",
				n.ID, n.Status.Term, to, newest.Index, to, f.last))
		}
	}
}

// sendsEntries reports whether one of these messages brings entries to a server.
func sendsEntries(messages []raft.Message, to uint64) bool {
	for i := range messages {
		if m := &messages[i]; m.To == to && m.Type == raft.MsgApp && len(m.Entries) > 0 {
			return true
		}
	}
	return false
}

// maxRepeats is the number of times that a leader may send entries again without a reason.
const maxRepeats = 16

// repeats counts how often a leader goes back and sends entries again, although the follower has
// refused nothing. Each answer to a heartbeat is a reason to do so once, and so is half a heartbeat
// interval without such a repeat. A refusal is a reason to do so twice: when the leader looks for the
// common entry, and when it has found it.
type repeats struct {
	answered bool     // a heartbeat, or an append with a refusal, since the last repeat
	at       sim.Time // the last repeat for which time was the reason
	idle     int      // repeats without a reason, less these answers
}

func (r *repeats) excused() { r.answered, r.idle = true, max(r.idle-1, 0) }

// judgeRepeat is called when a leader sends entries again. It reports whether the leader has no
// reason to do so.
func (n *Server) judgeRepeat(f *follower, m *raft.Message) (idle bool) {
	r, now := &f.repeats, n.watcher.Run.Now()
	switch {
	case r.answered:
		r.answered = false
		return false
	case now.Sub(r.at) >= n.watcher.Config.Raft.HeartbeatInterval/2:
		r.at = now
		return false
	}
	if r.idle++; r.idle == maxRepeats && n.watcher.Config.Limited {
		n.watcher.AddFinding(checker.Bound, "repeated-too-often", n.ID, fmt.Sprintf(
			"n%d leads term %d and sends n%d the entries from %d on again. It has now done so %d times without a reason: n%d refused nothing and answered no heartbeat",
			n.ID, m.Term, m.To, m.Entries[0].Index, maxRepeats, m.To))
	}
	return true
}

// maxWaiting returns a number of appends that no leader sends without an answer. It allows for a few
// more than the limit, because the leader begins anew when the membership changes.
func (n *Server) maxWaiting() int {
	limit := cmp.Or(n.watcher.Config.Raft.MaxInflight, 256)
	return limit + 16
}

// judgeSnapshotNeeded checks a leader that begins to send a snapshot, or goes on with it. Its log must lack an entry that
// the follower needs. So the follower has not acknowledged all entries before the first one of the
// log. And if the leader has had the log since its election, the follower has refused an append,
// because the leader begins with an append after its last entry (paper §5.3). Other cores may begin
// elsewhere.
func (n *Server) judgeSnapshotNeeded(f *follower, m *raft.Message) {
	if !n.watcher.Config.Limited {
		return
	}
	before := n.Status.FirstIndex - 1
	why := ""
	switch {
	case f.Acked >= before:
		why = fmt.Sprintf("n%d has acknowledged the log up to entry %d", m.To, f.Acked)
	case n.watcher.Config.OwnCore && !f.refused && before <= n.LastAtElection && n.ConfiguredAt < n.ElectedAt:
		why = fmt.Sprintf("n%d has refused no entry in this term", m.To)
	default:
		return
	}
	n.watcher.AddFinding(checker.Bound, "needless-snapshot", n.ID, fmt.Sprintf(
		"n%d leads term %d and sends n%d the snapshot of entry %d, but its log has all entries from %d on, and %s",
		n.ID, n.Status.Term, m.To, m.Index, n.Status.FirstIndex, why))
}

// notePatience is called when an answer of the follower arrives.
func (f *follower) notePatience(m *raft.Message) {
	if m.Round >= f.round && (m.Type == raft.MsgHeartbeatResp || m.Type == raft.MsgAppResp && m.Index >= f.Acked) {
		f.Told.Patient = m.Patient
	}
	if m.Reject || m.Type == raft.MsgSnapResp {
		f.Told.Index = 0 // the appends may be lost
	}
}
