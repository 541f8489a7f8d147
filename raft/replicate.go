package raft

import "fmt"

// This file is about replication: proposals, appends, their answers, and commitments.

// Propose appends a command to the leader's log and returns the index and term of its entry. The
// entry is not committed yet. Propose copies data. The error is ErrNotLeader, ErrTransferring,
// ErrProposalDropped or ErrProposalTooLarge. After an error the command is not in any log.
func (r *Raft) Propose(now int64, data []byte) (index, term uint64, err error) {
	r.raiseClock(now)
	r.expireLeadership()
	if r.role != StateLeader {
		return 0, 0, ErrNotLeader
	}
	if r.transferee != None {
		return 0, 0, ErrTransferring
	}
	if err := r.admit(len(data)); err != nil {
		return 0, 0, err
	}
	// The next Ready sends the append, so that several proposals share a message.
	r.appendPending = true
	r.entryWaits()
	return r.log.appendOwn(r.term, data), r.term, nil
}

// broadcastAppend sends new entries and commit indexes to all followers, within the limits of flow
// control.
func (r *Raft) broadcastAppend() {
	r.appendPending = false
	for i := range r.tracker.peers {
		if pr := &r.tracker.peers[i]; pr.id != r.id {
			r.sendAppends(pr)
		}
	}
}

// sendAppends sends appends until there is nothing new, or flow control stops them.
func (r *Raft) sendAppends(pr *progress) {
	for r.sendAppend(pr, false) {
	}
}

// sendAppend sends one append, if flow control allows it and there is something new. force sends it
// even if there is nothing new. It reports whether it has sent one.
//
// A new commit index is a reason for an append, unless the follower's host does not wait for
// commitments. Such a follower learns the index from the next append (paper §5.3) or heartbeat,
// which saves two messages.
func (r *Raft) sendAppend(pr *progress, force bool) bool {
	if pr.paused {
		return false
	}
	if pr.state == progressSnapshot {
		return false // chunks go at their own pace
	}
	prev := pr.next - 1
	prevTerm, ok := r.log.term(prev)
	if !ok {
		return r.sendSnapshot(pr)
	}
	var entries []Entry
	var size uint64
	if pr.state == progressProbe || !pr.inflight.full() {
		entries, size = r.page(pr.next, pr.inflight.bytes)
	}
	last := prev + uint64(len(entries))
	// alone means that the append can only have a new commit index.
	alone := len(entries) == 0 && !force && pr.state == progressReplicate
	if len(entries) == 0 && !force && min(r.log.commit, last) <= pr.sentCommit || alone && pr.patient {
		return false
	}
	m := r.compose(MsgApp)
	m.To = pr.id
	m.Term = r.term
	m.LogTerm = prevTerm
	m.Index = prev
	m.Commit = r.log.commit
	m.Epoch = pr.epoch
	if alone {
		m.Quiet = true
		pr.told(min(r.log.commit, last))
		return true
	}
	m.Round = r.rounds.at(r.now)
	m.Entries = entries
	pr.sent(len(entries), size, last, r.log.commit)
	return true
}

func (r *Raft) broadcastHeartbeat() {
	r.heartbeatAt = after(r.now, int64(r.cfg.HeartbeatInterval))
	r.giveUpSending()
	round := r.beginReadRound()
	for i := range r.tracker.peers {
		pr := &r.tracker.peers[i]
		if pr.id == r.id {
			continue
		}
		pr.sentBefore = pr.next - 1
		r.send(&Message{
			Type: MsgHeartbeat,
			To:   pr.id,
			Term: r.term,
			// A heartbeat does not verify the log, so its commit index covers only entries that the
			// follower is known to have.
			Commit: min(pr.match, r.log.commit),
			Round:  round,
			Epoch:  pr.epoch,
		})
	}
	r.advanceReads() // a single voter needs no answers
}

// AwaitCommits tells the core whether the host waits for entries to be committed, because it owes a
// client an answer. The setting holds until the next call. If the host of a follower does not wait,
// the leader announces commitments to it later, which saves messages. This affects only speed.
func (r *Raft) AwaitCommits(on bool) { r.patient = !on }

// follow accepts the sender of an append, heartbeat or snapshot as the leader of this term (paper
// §5.2). It reports whether the server may use the message.
//
// A message from an older round than the newest one is late or a duplicate. The server uses it, but
// does not reset its election timer. Otherwise late messages of a dead leader would delay the next
// election. If the server has already given up the leader, it ignores the message.
//
// Leases depend on the times of rounds. They remain safe: a server that answers an old round has
// heard a newer one, and its promise counts from that.
func (r *Raft) follow(m *Message) bool {
	if r.role == StateLeader || r.lead != None && r.lead != m.From {
		panic(fmt.Sprintf("raft: n%d and n%d both lead term %d, as n%d sees it", r.lead, m.From, m.Term, r.id))
	}
	old := m.Round < r.heardRound
	if old && r.lead == None {
		return false
	}
	r.becomeFollower(m.Term, m.From)
	if !old {
		r.heardRound, r.heardAt = m.Round, r.now
		r.resetElectionTimer()
	}
	return true
}

func (r *Raft) handleAppend(m *Message) {
	last, ok := r.accept(m)
	if !ok {
		if m.Quiet || r.keepOvertaking(m) {
			// A quiet append arrived before the entries that it covers, or those are lost. The
			// answer to the next heartbeat will show it.
			return
		}
		r.refuseAppend(m, last)
		return
	}
	if r.agreed.term != r.term || r.agreed.epoch < m.Epoch { // a late append of a former membership changes nothing
		r.agreed = agreed{r.term, m.Epoch}
	}
	m, last = r.acceptBuffered(m, last)
	if next := r.overtook(m.Epoch); next != nil {
		if end, ok := r.accept(next); ok && end >= last {
			m, last = r.acceptBuffered(next, end)
		}
	}
	if !m.Quiet {
		r.answerAppend(m, last)
	}
}

// accept updates the log from an append, and returns the last entry that the append has verified.
// ok is false if the log does not have the entry before the append. Then last is the index of that
// entry.
func (r *Raft) accept(m *Message) (last uint64, ok bool) {
	index, logTerm, entries := m.Index, m.LogTerm, m.Entries
	if index < r.log.commit {
		// Every later leader has the entries that are committed here (Leader Completeness), and so
		// has the sender. So this part of the append must agree with the log. It counts as verified
		// even if it begins before this log does.
		n := min(uint64(len(entries)), r.log.commit-index)
		r.mustAgree(entries[:n])
		entries = entries[n:]
		index = r.log.commit
		logTerm, _ = r.log.term(index)
	}
	if !r.log.matches(index, logTerm) {
		return index, false
	}
	first := r.log.lastIndex() + 1
	if truncated := r.log.follow(entries); truncated != 0 {
		r.tickets.truncated(truncated)
		r.answered = min(r.answered, truncated-1)
		first = truncated
	}
	r.followConf(first)
	last = index + uint64(len(entries))
	// The commit index of a message counts only for the entries that the message has verified.
	// Later entries in the log may be from another leader.
	r.log.commitTo(max(r.log.commit, min(m.Commit, last)))
	return last, true
}

// refuseAppend tells a leader that this log does not have the entry at index, which comes before
// the append m.
func (r *Raft) refuseAppend(m *Message, index uint64) {
	reply := r.answerAppend(m, index)
	reply.Reject = true
	reply.RejectHint, reply.LogTerm = r.log.conflictByTerm(index, m.LogTerm)
}

// answerAppend queues an answer to m with this index.
func (r *Raft) answerAppend(m *Message, index uint64) (reply *Message) {
	reply = r.compose(MsgAppResp)
	reply.To = m.From
	reply.Term = r.term
	reply.Index = index
	reply.Round = m.Round
	reply.Epoch = m.Epoch
	reply.Abstaining = r.abstaining()
	// A server that abstains ignores the commit index of heartbeats.
	reply.Patient = r.patient && !reply.Abstaining
	return reply
}

// answerInPart acknowledges the entries that are durable while the answers to their appends still
// wait for later entries. With a slow disk, all of them can take longer than a leader waits for an
// answer (StalledTimeouts).
func (r *Raft) answerInPart() {
	if r.log.stable <= r.answered || r.durable.Term != r.term || r.installing.active {
		return
	}
	for i := len(r.dependent) - 1; i >= 0; i-- {
		m := &r.dependent[i]
		if m.Type != MsgAppResp || m.Reject || m.To != r.lead || m.Term != r.term {
			continue
		}
		if part := min(m.Index, r.log.stable); part > r.answered {
			r.messages = append(r.messages, *m)
			r.messages[len(r.messages)-1].Index = part
			r.answered = part
		}
		return
	}
}

// mustAgree panics if an entry contradicts a committed one.
func (r *Raft) mustAgree(entries []Entry) {
	for i := range entries {
		e := &entries[i]
		if term, ok := r.log.term(e.Index); ok && term != e.Term {
			r.log.truncate(e.Index, e.Term) // panics, naming the entry
		}
	}
}

func (r *Raft) handleHeartbeat(m *Message) {
	// The leader sends a commit index up to an entry that this server has acknowledged. A server
	// that may have lost that entry waits for an append.
	abstaining := r.abstaining()
	if !abstaining {
		r.log.commitTo(m.Commit)
	}
	r.send(&Message{Type: MsgHeartbeatResp, To: m.From, Term: r.term, Round: m.Round, Epoch: m.Epoch,
		Patient: r.patient && !abstaining, Abstaining: r.lost.Term != 0})
}

func (r *Raft) handleAppendResp(m *Message) error {
	pr := r.followerOf(m)
	if pr == nil {
		return nil
	}
	if last := r.log.lastIndex(); m.Index > last {
		return fmt.Errorf("raft: n%d answered an append up to entry %d, but n%d leads term %d with a log up to %d",
			m.From, m.Index, r.id, r.term, last)
	}
	r.recordContact(pr, m.Round)
	if m.Round >= pr.round && m.Index >= pr.match { // ignore older answers
		pr.patient = m.Patient
	}
	if m.Reject {
		// The follower's entries after the hint have terms that are too large to match. The leader
		// skips its own entries after the hint in the same way. So a divergent end of the log costs
		// one round trip per term, and not one per entry.
		hint, _ := r.log.conflictByTerm(m.RejectHint, m.LogTerm)
		if m.Abstaining && pr.reportsLoss(m.Round) && pr.match > 0 {
			pr.forgotten(min(hint, m.Index))
			r.sendAppend(pr, true)
			return nil
		}
		if pr.rejected(m.Index, hint) {
			r.sendAppend(pr, true)
		}
		return nil
	}
	wasPaused := pr.paused || pr.inflight.full() // the answer to a heartbeat ends a pause, but frees no place
	news := pr.acked(m.Index)
	switch pr.state {
	case progressProbe:
		if m.Index >= pr.next-1 {
			// The logs agree up to the probed entry, or further.
			pr.becomeReplicate()
		}
	case progressSnapshot:
		r.leaveSnapshot(pr)
	}
	if news && r.maybeCommit() {
		r.appendPending = true
	}
	if news || wasPaused {
		r.sendAppends(pr)
	}
	r.advanceTransfer(pr)
	return nil
}

func (r *Raft) handleHeartbeatResp(m *Message) {
	pr := r.followerOf(m)
	if pr == nil {
		return
	}
	r.recordContact(pr, m.Round)
	if m.Round >= pr.round {
		pr.patient = m.Patient
	}
	if pr.state == progressSnapshot {
		r.repeatChunk(pr, m.Round)
		return
	}
	// Appends that were sent before the heartbeat should have arrived. If they have not, ask for
	// the state of the follower's log. Do the same if the window is full, because the appends in
	// it, or their answers, may be lost. Do it also if the follower has lost part of its log. Then
	// it refuses the append, and the leader sends the missing entries again.
	lost := pr.match < pr.sentBefore || pr.paused && pr.match < r.log.lastIndex() || m.Abstaining
	pr.paused = false
	if lost || pr.state == progressProbe {
		r.sendAppend(pr, true)
		return
	}
	r.sendAppends(pr)
}

// followerOf returns the follower that has answered this leader. It returns nil if this server does
// not lead, or if the answer is from a server that is not a member, or from a former member with
// the same id (R10).
func (r *Raft) followerOf(m *Message) *progress {
	if r.role != StateLeader {
		return nil
	}
	pr := r.tracker.peer(m.From)
	if pr == nil || pr.epoch != m.Epoch {
		return nil
	}
	return pr
}

// noteOwnProgress counts the leader's own durable entries (C11).
func (r *Raft) noteOwnProgress() {
	if pr := r.tracker.peer(r.id); pr != nil {
		pr.acked(r.log.stable)
	}
}

// maybeCommit commits the entries that a quorum has on disk, if the last one is of this leader's
// term. Older entries are committed together with a later one, and never by counting alone (paper
// §5.4.2, figure 8, C01).
func (r *Raft) maybeCommit() bool {
	index := r.tracker.config.CommittedIndex(matched{&r.tracker})
	return index > r.log.commit && r.log.matches(index, r.term) && r.log.commitTo(index)
}

// send queues a message.
func (r *Raft) send(m *Message) {
	queued := r.compose(m.Type)
	*queued = *m
	queued.From = r.id
}

// saysNothingNew reports whether messages of this type promise nothing that is not durable yet.
func (r *Raft) saysNothingNew(t MessageType) bool {
	switch t {
	case MsgApp, MsgHeartbeat, MsgSnap, MsgTimeoutNow, MsgReadIndex, MsgReadIndexResp:
		return true
	case MsgHeartbeatResp:
		// The answer promises to stay in the term, and nothing about entries. If it waited for
		// pending writes of entries, reads would take as long as writes.
		return r.durable.Term == r.term && !r.installing.active
	}
	return false
}

// compose queues an empty message and returns it. The caller must fill it in before it queues
// another one.
//
// Messages of a leader depend only on durable state (see the beginning of election.go). Messages
// about reads promise nothing. A power loss may take back the term in them. All other messages
// promise something about a term, a vote or entries, so they wait for the disk.
func (r *Raft) compose(t MessageType) *Message {
	queue := &r.dependent
	if r.saysNothingNew(t) {
		queue = &r.messages
	} else if len(r.dependent) >= maxWithheld && r.withholds() {
		return new(Message) // dropped
	}
	*queue = append(*queue, Message{})
	m := &(*queue)[len(*queue)-1]
	m.Type, m.From = t, r.id
	return m
}
