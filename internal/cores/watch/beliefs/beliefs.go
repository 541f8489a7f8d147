// Package beliefs compares what a server believes about itself with the truth: its status, its hard state
// and the number of its start. claims.go, claimedanswers.go and claimedreplies.go do so for what it
// tells others, and outcomes.go and handovers.go for what it tells an operator.
package beliefs

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
)

// Truths has the facts of a run with which the judges compare the beliefs of all servers.
type Truths struct {
	judged         bool // the run has all watchers that these judges need
	configurations []appliedConfiguration
	changes        []wantedChange
	lateCommits    []raft.EntryID // the commit index and the term of each leader that has committed what a later one had
}

// Reset begins a new run.
func (t *Truths) Reset(s *facts.Selection) {
	*t = Truths{
		judged:         !s.NoReactions && !s.NoRequests && !s.NoStates,
		configurations: t.configurations[:0], changes: t.changes[:0], lateCommits: t.lateCommits[:0],
	}
}

// AreJudged reports whether the run compares beliefs with the truth.
func (t *Truths) AreJudged() bool { return t.judged }

// Server follows the beliefs of one server.
type Server struct {
	*facts.Node
	others    Others
	truths    *Truths
	beliefs   beliefs
	readNames readNames
}

// Others is what these judges need to know from the other watchers of a server.
type Others interface {
	// Follower returns what the server has heard from a follower, or nil if it has never led.
	Follower(id uint64) *facts.Follower
	// IsUntouched reports whether the server handles this command of a client, and has neither answered nor forwarded anything.
	IsUntouched(client, seq uint64) bool
}

// Reset begins a new run, and reuses the memory of the last one. All servers of a run share truths.
func (n *Server) Reset(node *facts.Node, others Others, truths *Truths) {
	*n = Server{Node: node, others: others, truths: truths, readNames: readNames{sorted: n.readNames.sorted[:0]}}
}

// ProcessStarting is called before a process reads the disk.
func (n *Server) ProcessStarting() {
	n.beliefs = beliefs{incarnation: n.beliefs.incarnation, syncs: n.Disk.Stats().Syncs}
}

// SyncArrived is called before the server handles a completed sync.
func (n *Server) SyncArrived() { n.beliefs.syncs++ }

// Applied is called when the state machine has executed an entry.
func (n *Server) Applied(index uint64) { n.beliefs.applied = index }

// Lost returns the entry that the disk has lost, while the log is older than that.
func (n *Server) Lost() raft.EntryID { return n.beliefs.lost }

// WrittenTerm returns the term that the server was last asked to write.
func (n *Server) WrittenTerm() uint64 { return n.beliefs.hardState.Term }

// Request returns the message that the server handles, or nil.
func (n *Server) Request() *raft.Message { return n.beliefs.request }

// beliefs has the facts about one process.
type beliefs struct {
	incarnation uint64
	syncs       uint64         // of the disk that it has handled, or that were submitted before it began
	startedAt   int64          // by the clock of its machine
	hadTerm     bool           // its disk had a term then
	promised    facts.Heard    // the newest message of a leader that it has answered; a lease may count from there
	hardState   raft.HardState // the last one that it was asked to write
	lead        uint64         // of its last status
	commit      uint64         // of its last Ready
	learned     uint64         // the commit index of its last status
	applied     uint64         // the last entry in its state machine
	configured  bool           // its state machine has a configuration
	inForce     roles          // its newest configuration that the judges know
	learner     bool           // it is a learner there

	lost    raft.EntryID // its log is older than this entry, which its disk has lost
	outside bool         // it joins, and its log has no configuration from after that
	joining bool         // it joins, and may not know that it is a member

	request  *raft.Message // the message that it handles
	unsynced bool          // writes were under way when that arrived
	early    earlyRounds
	received receivedPart
	ballots  ballots
	wanted   handover // during the call of the operator
	handover handover // that has begun
	snapshot ownSnapshot
	attempts [32]newestAttempt // by client modulo the length
	seen     seenCounts
}

// Recovered is called when a process has recovered.
func (n *Server) Recovered(initial *raft.InitialState) {
	if !n.truths.judged {
		return
	}
	if before := n.beliefs.incarnation; initial.Incarnation <= before && !n.Health.Damaged {
		n.Violated(checker.Durability, "incarnation-repeated", "starts as incarnation %d, and it has run as incarnation %d before", initial.Incarnation, before)
	}
	last := initial.Offset + uint64(len(initial.Entries))
	joining := initial.ConfState.IsEmpty() || initial.JoinedAfter > 0
	n.beliefs = beliefs{
		incarnation: initial.Incarnation, syncs: n.beliefs.syncs, startedAt: n.Host.LocalTime(), hardState: initial.HardState, applied: initial.Applied,
		hadTerm: initial.HardState.Term != 0, lost: initial.Lost, joining: joining, outside: joining && last <= initial.JoinedAfter,
		snapshot: ownSnapshot{newest: initial.Snapshot.Index},
	}
	n.beliefs.hardState.Commit = min(initial.HardState.Commit, last) // damage may have taken committed entries
	n.stateRestored(initial.Applied, &initial.ConfState)
}

// ConfigurationInForce is called when another configuration is in force at the server.
func (n *Server) ConfigurationInForce(conf *raft.ConfState) {
	n.beliefs.inForce, n.beliefs.learner = rolesOf(conf), conf.IsMember(n.ID) && !conf.IsVoter(n.ID)
}

// ReadyReceived is called with each Ready, after the judges know the new state.
func (n *Server) ReadyReceived(rd *raft.Ready, st *raft.Status) {
	if !n.truths.judged {
		return
	}
	b := &n.beliefs
	n.JudgeStatus(st)
	if n.Cluster.Config.OwnCore {
		if field := n.wrongField(st); field != "" {
			n.Cluster.AddMarked(checker.Evidence{}, checker.Liveness, "status-untrue", field, n.ID, fmt.Sprintf(
				"n%d reports a status whose field %s is wrong: %+v; its state machine is at entry %d", n.ID, field, *st, b.applied))
		}
		if rd.Ticket != 0 {
			n.judgeHardState(rd, st)
		}
		n.judgeLeaseInTransfer(st)
		n.judgeInstallation(rd)
	}
	for i := range rd.Chunks {
		n.chunkStored(&rd.Chunks[i], st.Term)
	}
	if rd.Snapshot != nil {
		b.snapshot.installing = true
	}
	for i := range rd.Messages {
		n.judgeClaims(&rd.Messages[i], st)
	}
	for i := range rd.Dependent {
		n.judgeClaims(&rd.Dependent[i], st)
	}
	if b.ballots.asking {
		n.judgeAskedVoters(st)
	}
	b.commit = st.Commit
}

// JudgeStatus is called with each status, also without a Ready. It checks the leader and the transfer there.
func (n *Server) JudgeStatus(st *raft.Status) {
	w, b := n.Cluster, &n.beliefs
	if !n.truths.judged {
		return
	}
	if w.Config.OwnCore && st.Commit > b.learned {
		n.judgeTermOfCommitment(st)
	}
	if st.Lead != b.lead {
		b.lead = st.Lead
		if st.Lead != raft.None && st.Lead != w.Checker.Leader(st.Term) && st.Role != raft.StateLeader {
			n.Violated(checker.Liveness, "leader-not-elected", "takes n%d for the leader of term %d, but that server was not the winner of this term", st.Lead, st.Term)
		}
	}
	if !w.Config.OwnCore {
		return
	}
	if h := &b.handover; h.to != raft.None && st.Transferee == raft.None && st.Role == raft.StateLeader && st.Term == h.term {
		n.judgeHandoverEnd()
	}
	if b.joining || b.lost.Term != 0 {
		n.noteReturn(st)
	}
	if st.Role != raft.StateFollower && (st.Replacing || b.snapshot.installing) {
		n.actsDuringInstall("stands for election")
	}
}

// judgeTermOfCommitment is called when the commit index of a server has risen, or is that of a start. A leader
// of its term or an earlier one must have committed that entry. Other cores may cope with a later one.
func (n *Server) judgeTermOfCommitment(st *raft.Status) {
	t, b := n.truths, &n.beliefs
	b.learned = st.Commit
	line, known := n.Cluster.Checker.LedgerAt(st.Commit)
	covers := func(late raft.EntryID) bool { return late.Term <= st.Term && late.Index >= st.Commit }
	switch {
	case !known, line.Term <= st.Term, n.Health.Damaged:
	case st.Role == raft.StateLeader || b.lead == n.ID: // it was deposed, and has got late acknowledgements
		t.lateCommits = append(t.lateCommits, raft.EntryID{Index: st.Commit, Term: st.Term})
	case !slices.ContainsFunc(t.lateCommits, covers):
		n.Violated(checker.StateMachineSafety, "commit-of-later-term", "is in term %d and knows that entry %d/t%d is committed. That happened in term %d, so a leader that it still obeys may lack the entry",
			st.Term, st.Commit, line.EntryTerm, line.Term)
	}
}

// noteReturn follows a server that abstains on its way back to a vote.
func (n *Server) noteReturn(st *raft.Status) {
	b := &n.beliefs
	if !b.lost.NewerThan(raft.EntryID{Index: st.LastIndex, Term: st.LastTerm}) {
		b.lost = raft.EntryID{}
	}
	if b.joining && st.ConfIndex > n.JoinedAfter {
		b.outside = false
		b.joining = !n.knowsConfiguration(st) || !b.inForce.members().Has(n.Proc)
	}
}

// knowsConfiguration reports whether beliefs.inForce is the configuration of this status.
func (n *Server) knowsConfiguration(st *raft.Status) bool {
	return st.ConfIndex == n.Reported.Conf && st.Handed == st.LastIndex && !st.Replacing
}

// wrongField returns the name of a field of the status that is not as raft.Status documents, or "".
func (n *Server) wrongField(st *raft.Status) string {
	b, leads := &n.beliefs, st.Role == raft.StateLeader
	switch {
	case st.ID != n.ID:
		return "ID"
	case leads != (st.Lead == n.ID), st.Lead != raft.None && !leads && st.Role != raft.StateFollower:
		return "Lead"
	case st.Transferee != raft.None && !leads:
		return "Transferee"
	case st.Applied != b.applied:
		return "Applied"
	case st.Handed > st.LastIndex:
		return "Handed"
	case st.FirstIndex == 0, st.FirstIndex > st.Commit+1:
		return "FirstIndex"
	case st.Abstaining && !b.joining && b.lost.Term == 0, !st.Abstaining && (b.outside || b.lost.Term != 0):
		return "Abstaining"
	case st.Stalled && len(n.Writes) == 0 && st.Applied == st.Commit:
		return "Stalled"
	case st.Learner != b.learner && n.knowsConfiguration(st):
		return "Learner"
	}
	return ""
}

// judgeHardState checks a Ready that has something to write. See raft.Ready.HardStateChanged.
func (n *Server) judgeHardState(rd *raft.Ready, st *raft.Status) {
	before, hs := n.beliefs.hardState, rd.HardState
	changed := hs.Term != before.Term || hs.Vote != before.Vote || len(rd.Entries) > 0 && hs.Commit != before.Commit
	if rd.HardStateChanged != changed || hs.Term != st.Term || hs.Vote != st.Vote || hs.Commit > st.Commit {
		n.Violated(checker.Liveness, "hard-state-untrue", "writes %d entries in term %d, and says that the hard state %+v has changed: %t; the one before was %+v",
			len(rd.Entries), st.Term, hs, rd.HardStateChanged, before)
	}
	if rd.HardStateChanged {
		n.beliefs.hardState = hs
	}
}
