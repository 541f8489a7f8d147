package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// This file turns the state that a server shows into the calls that the judges expect.

func (n *Server) recovered(initial *raft.InitialState) {
	j := &n.watcher.judges
	j.RestartedAfter(n.id, initial.Offset, initial.OffsetTerm)
	for i := range initial.Entries {
		n.reportEntry(&initial.Entries[i])
	}
	if s := initial.Snapshot; s.Index > 0 {
		_, hash := n.host.Applied()
		j.Restored(n.id, s.Index, s.Term, hash)
		n.traceRestored(s.Index, hash)
	}
	n.writes = n.writes[:0]
	n.upkeep.compacted = initial.Offset
	n.joinedAfter = n.host.JoinedAfter()
	hs := initial.HardState
	j.HardState(n.id, hs.Term, hs.Vote)
	n.watcher.disks.recovered(n, initial.Lost)
	j.Recovered(n.id)
	n.status = raft.Status{Term: hs.Term, Vote: hs.Vote, ConfIndex: noConfiguration}
	n.reported = reportedLog{last: initial.Offset + uint64(len(initial.Entries)), unwrittenTerms: n.reported.unwrittenTerms[:0]}
	if len(initial.Entries) > 0 {
		n.reported.newestTerm = initial.Entries[len(initial.Entries)-1].Term
	}
	if initial.JoinedAfter != n.host.JoinedAfter() {
		n.watcher.addFinding(checker.Durability, "joined-otherwise", n.id,
			fmt.Sprintf("n%d starts as a member that joined after entry %d, but it joined after entry %d", n.id, initial.JoinedAfter, n.host.JoinedAfter()))
	}
	if initial.Lost.Index > 0 {
		n.watcher.counts.DamageRecognised++
	}
	n.timeoutBegins()
	n.beliefsBegin(initial)
	n.watcher.story.Recovered(&n.told, initial)
}

func (n *Server) readyReceived(rd *raft.Ready, st *raft.Status) {
	for i := range rd.Reads {
		n.readSettled(n.id, rd.Reads[i].Context)
	}
	if rd.WantsSnapshot {
		n.snapshotWanted, n.accounts.snapshots.asked = true, true
	}
	n.observeRole(st)
	n.judgeRefusals(rd.Dependent)
	n.judgeNewEntries(rd)
	if rd.Snapshot != nil {
		n.watcher.story.SnapshotInstalled(&n.told, rd.Snapshot.Index, rd.Snapshot.Term)
		n.watcher.judges.Installed(n.id, rd.Snapshot.Index, rd.Snapshot.Term)
		n.reported.commit = max(n.reported.commit, rd.Snapshot.Index)
		n.reported.conf = noConfiguration
		n.reported.last = rd.Snapshot.Index
	}
	for i := range rd.Entries {
		e := &rd.Entries[i]
		if e.Index <= n.reported.unwritten {
			if e.Term == n.reported.unwrittenTerm(e.Index) {
				continue
			}
			n.reported.unwritten = 0
		}
		if e.Index <= n.reported.last {
			n.watcher.counts.Truncations++
			n.watcher.logTruncated(n, e.Index)
			n.reported.truncated(e.Index)
		}
		n.watcher.judges.KeptBack(n.reported.last < e.Index && e.Index <= n.status.LastIndex)
		n.entryAppended(e)
		n.reported.last = e.Index
	}
	n.watcher.judges.KeptBack(false)
	n.writeSubmitted(rd, st.Handed)
	n.observeLog(st)
	n.judgeReady(rd, st)
	n.observed = true
}

func (n *Server) applied(e *raft.Entry, outcomes []statemachine.Outcome, hash uint64) {
	w := n.watcher
	j := &w.judges
	if !w.config.NoLogs {
		j.Used(n.id, e.Index, e.Term, e.Data, e.Type == raft.EntryConfChange)
		j.Applied(n.id, e.Index, hash)
	}
	if len(outcomes) == 0 {
		w.addFinding(checker.SessionOrder, "no-outcome", n.id, fmt.Sprintf(
			"n%d has applied entry %d, and its sessions do not say what became of it", n.id, e.Index))
	}
	n.beliefs.applied = e.Index
	w.story.Applied(&n.told, e.Index)
	if w.states != nil {
		n.traceEntry(e, outcomes, hash)
	}
	if !w.config.NoRequests || !w.config.NoAnswers {
		w.reportStamp(e)
	}
	for i := range outcomes {
		switch o := &outcomes[i]; o.Status {
		case statemachine.StatusApplied:
			if o.Kind == statemachine.EnvelopeCommand {
				known, seq := len(j.Executions()), workload.Operation(o.Seq)
				if w.config.NoLogs {
					j.ExecutedFirst(e.Index, o.Client, seq)
				} else {
					j.Executed(n.id, e.Index, o.Client, seq)
				}
				if len(j.Executions()) > known {
					w.tookEffect(o.Client, seq)
				}
				if w.executor != nil {
					w.executor.Executed(o.Client, seq, o.Result)
				}
			} else {
				w.counts.SessionsOpened++
			}
		case statemachine.StatusRepeated, statemachine.StatusStale:
			w.counts.Repeats++
			w.countSituation(n, counters.SituationDuplicateSuppressed)
		case statemachine.StatusWaiting:
			w.counts.Reordered++
			w.countSituation(n, counters.SituationEarlyHeld)
		case statemachine.StatusExpired:
			w.counts.SessionsGone++
		}
	}
}

// eventHandled looks at a server that has survived an event.
func (n *Server) eventHandled() {
	if n.watcher.config.NoRequests || n.watcher.config.NoDuties {
		return
	}
	// Only a Ready changes the state that the judges look at, and readyReceived has handled it.
	running := n.host.Running()
	if !n.observed && running {
		st := &n.status
		if !n.watcher.config.NoSituations {
			st = &n.scratch
			n.host.ReadStatus(st)
			n.observe(st)
		}
		n.judgeSilence(st)
	}
	n.observed = false
	if running {
		n.judgeRest()
		n.judgeAccounts()
	}
	if n.upkeep.saved > 0 {
		n.judgeCompacted()
	}
	n.judgeOwed()
}

// judgeRest checks that a running server has carried out all that its core had for it. Otherwise that
// would wait for the next event, which may come late.
func (n *Server) judgeRest() {
	if n.host.HasReady() {
		n.watcher.addFinding(checker.Liveness, "work-left-over", n.id, fmt.Sprintf(
			"n%d has handled an event, but its core still has something to write, send or apply", n.id))
	}
}

// observe tells the judges which parts of a server's status have changed.
func (n *Server) observe(st *raft.Status) {
	n.observeRole(st)
	n.observeLog(st)
	n.judgeStatus(st)
}

func (n *Server) observeLog(st *raft.Status) {
	if st.Replacing {
		return // the log becomes known with the Ready that contains the snapshot
	}
	j := &n.watcher.judges
	// The judges see a server's log up to the last entry that was handed out to be written. Of a
	// leader they see the whole log. Entries that a follower has not handed out yet do not count.
	if st.Role == raft.StateLeader && st.LastIndex > n.reported.last {
		n.reportUnwritten(st)
	}
	for n.reported.unwritten > st.Handed && !n.hasEntry(n.reported.unwritten, n.reported.unwrittenTerm(n.reported.unwritten)) {
		// The server no longer leads, and entries of another leader have replaced this one.
		n.reported.unwritten--
	}
	known := max(st.Handed, n.reported.unwritten)
	if known < n.reported.last {
		n.watcher.logTruncated(n, known+1)
		j.Truncated(n.id, known)
		n.reported.truncated(known + 1)
		n.reported.last = known
		n.watcher.counts.Truncations++
	}
	if st.ConfIndex != n.reported.conf && st.ConfIndex <= known || n.status.ConfIndex == noConfiguration {
		n.reported.conf = st.ConfIndex
		conf := n.host.Configuration()
		n.configurationChanged(max(len(conf.Voters), len(conf.Outgoing)))
		n.membershipChanged(st.ConfIndex, &conf)
		n.configurationInForce(&conf)
		n.leavesJoint = len(conf.Outgoing) > 0 && conf.AutoLeave
		if len(conf.Voters) > 0 {
			j.Configured(n.id, st.ConfIndex, checker.Configuration{
				Voters: conf.Voters, Outgoing: conf.Outgoing, Learners: conf.Learners, LearnersNext: conf.LearnersNext, AutoLeave: conf.AutoLeave,
			})
		}
	}
	if st.Commit < n.reported.commit && st.Commit != n.status.Commit {
		j.Committed(n.id, st.Commit) // breaks a rule
	}
	if commit := min(st.Commit, known); commit > n.reported.commit {
		known := j.LedgerEnd()
		n.watcher.story.Committed(&n.told, n.reported.commit+1, commit, commit > known)
		j.Committed(n.id, commit)
		if commit > known {
			if !n.watcher.config.NoSituations {
				n.watcher.recordCommitTimes(commit)
				n.watcher.commitAdvanced(n)
			}
			n.watcher.disks.compareRecovery(n, commit)
		} else {
			n.watcher.countSituation(n, counters.SituationCommitLearnt)
		}
		n.reported.commit = commit
		n.commitRose(st)
	}
	if st.Transferee != 0 && n.status.Transferee == 0 {
		n.watcher.counts.Transfers++
	}
	if st.Transferee != n.status.Transferee {
		n.transferChanged(st)
		n.transferredAt = n.watcher.run.Now()
	}
	n.status = *st
}

func (n *Server) observeRole(st *raft.Status) {
	j := &n.watcher.judges
	if n.watcher.story != nil {
		n.watcher.story.RoleChanged(&n.told, st)
	}
	if s := &n.status; st.Term == s.Term && st.Vote == s.Vote && st.Role == s.Role && st.Lead == s.Lead {
		return
	}
	was, is := n.status.Role == raft.StateLeader, st.Role == raft.StateLeader
	if was && (!is || st.Term != n.status.Term) {
		j.SteppedDown(n.id, n.status.Term)
		if st.Term == n.status.Term {
			n.judgeStepDown()
		}
		n.watcher.counts.StepDowns++
		n.watcher.leaderSteppedDown(n, st)
		if n.status.Transferee != 0 {
			n.watcher.counts.Transferred++
		}
	}
	if st.Term != n.status.Term || st.Vote != n.status.Vote {
		n.watcher.termChanged(n, n.status.Term, st.Term)
		j.HardState(n.id, st.Term, st.Vote)
	}
	if is && (!was || st.Term != n.status.Term) {
		j.Elected(n.id, st.Term)
		n.forgetFollowers()
		n.watcher.counts.Elections++
		n.watcher.leaderElected(n, st.Term)
		n.judgeLeases(st.Term)
	}
	if st.Role == raft.StateCandidate && (n.status.Role != raft.StateCandidate || st.Term != n.status.Term) {
		n.watcher.counts.Candidacies++
		n.watcher.candidacyStarted(n, st.Term)
	}
	if st.Role != n.status.Role {
		n.timeoutBegins()
		if was {
			n.standing.since += int64(n.watcher.config.Raft.ElectionTimeout) // a leader without answers waits for longer
		}
	} else if st.Role == raft.StateFollower && st.Term == n.status.Term && st.Lead == raft.None && n.status.Lead != raft.None {
		n.judgeForgottenLeader()
	}
	if n.status.Role == raft.StateFollower && (st.Role == raft.StatePreCandidate || st.Role == raft.StateCandidate) {
		n.judgeCandidacy()
	}
	n.status.Term, n.status.Vote, n.status.Role = st.Term, st.Vote, st.Role
}
