package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// This file turns the state that a server shows into the calls that the judges expect.

func (n *Server) recovered(initial *raft.InitialState) {
	j := &n.watcher.Checker
	j.RestartedAfter(n.ID, initial.Offset, initial.OffsetTerm)
	for i := range initial.Entries {
		n.reportEntry(&initial.Entries[i])
	}
	if s := initial.Snapshot; s.Index > 0 {
		_, hash := n.Host.Applied()
		j.Restored(n.ID, s.Index, s.Term, hash)
		n.traceRestored(s.Index, hash)
	}
	n.Writes = n.Writes[:0]
	n.upkeep.compacted = initial.Offset
	n.JoinedAfter = n.Host.JoinedAfter()
	hs := initial.HardState
	j.HardState(n.ID, hs.Term, hs.Vote)
	n.watcher.disks.Recovered(&n.Node, initial.Lost)
	j.Recovered(n.ID)
	n.Status = raft.Status{Term: hs.Term, Vote: hs.Vote, ConfIndex: facts.NoConfiguration}
	n.Reported = facts.ReportedLog{Last: initial.Offset + uint64(len(initial.Entries)), UnwrittenTerms: n.Reported.UnwrittenTerms[:0]}
	if len(initial.Entries) > 0 {
		n.Reported.NewestTerm = initial.Entries[len(initial.Entries)-1].Term
	}
	if initial.JoinedAfter != n.Host.JoinedAfter() {
		n.watcher.AddFinding(checker.Durability, "joined-otherwise", n.ID,
			fmt.Sprintf("n%d starts as a member that joined after entry %d, but it joined after entry %d", n.ID, initial.JoinedAfter, n.Host.JoinedAfter()))
	}
	if initial.Lost.Index > 0 {
		n.watcher.Tally.DamageRecognised++
	}
	n.timeoutBegins()
	n.beliefs.Recovered(initial)
	n.watcher.Story.Recovered(&n.Told, initial)
}

func (n *Server) readyReceived(rd *raft.Ready, st *raft.Status) {
	for i := range rd.Reads {
		n.readSettled(n.ID, rd.Reads[i].Context)
	}
	if rd.WantsSnapshot {
		n.accounts.SnapshotWanted()
	}
	n.reportLastOwnEntries(st, rd.Entries)
	n.observeRole(st)
	n.judgeRefusals(rd.Dependent)
	n.judgeNewEntries(rd)
	if rd.Snapshot != nil {
		n.watcher.Story.SnapshotInstalled(&n.Told, rd.Snapshot.Index, rd.Snapshot.Term)
		n.watcher.Checker.Installed(n.ID, rd.Snapshot.Index, rd.Snapshot.Term)
		n.Reported.Commit = max(n.Reported.Commit, rd.Snapshot.Index)
		n.Reported.Conf = facts.NoConfiguration
		n.Reported.Last = rd.Snapshot.Index
	}
	for i := range rd.Entries {
		e := &rd.Entries[i]
		if e.Index <= n.Reported.Unwritten {
			if e.Term == n.Reported.UnwrittenTerm(e.Index) {
				continue
			}
			n.Reported.Unwritten = 0
		}
		if e.Index <= n.Reported.Last {
			n.watcher.Tally.Truncations++
			n.watcher.situations.LogTruncated(&n.Node, e.Index)
			n.Reported.Truncated(e.Index)
		}
		n.watcher.Checker.KeptBack(n.Reported.IsKeptBack(e.Index, n.Status.LastIndex, st.Term))
		n.entryAppended(e)
		n.Reported.Last = e.Index
	}
	n.watcher.Checker.KeptBack(false)
	n.Reported.AppendTerm = 0
	n.writeSubmitted(rd, st.Handed)
	n.observeLog(st)
	n.beliefs.ReadyReceived(rd, st)
	n.observed = true
}

func (n *Server) applied(e *raft.Entry, outcomes []statemachine.Outcome, hash uint64) {
	w := n.watcher
	j := &w.Checker
	if !w.Config.NoLogs {
		j.Used(n.ID, e.Index, e.Term, e.Data, e.Type == raft.EntryConfChange)
		j.Applied(n.ID, e.Index, hash)
	}
	if len(outcomes) == 0 {
		w.AddFinding(checker.SessionOrder, "no-outcome", n.ID, fmt.Sprintf(
			"n%d has applied entry %d, and its sessions do not say what became of it", n.ID, e.Index))
	}
	n.beliefs.Applied(e.Index)
	w.Story.Applied(&n.Told, e.Index)
	if w.states != nil {
		n.traceEntry(e, outcomes, hash)
	}
	if !w.Config.NoRequests || !w.Config.NoAnswers {
		w.reportStamp(e)
	}
	for i := range outcomes {
		switch o := &outcomes[i]; o.Status {
		case statemachine.StatusApplied:
			if o.Kind == statemachine.EnvelopeCommand {
				known, seq := len(j.Executions()), workload.Operation(o.Seq)
				if w.Config.NoLogs {
					j.ExecutedFirst(e.Index, o.Client, seq)
				} else {
					j.Executed(n.ID, e.Index, o.Client, seq)
				}
				if len(j.Executions()) > known {
					w.progress.TookEffect(o.Client, seq)
				}
				if w.executor != nil {
					w.executor.Executed(o.Client, seq, o.Result)
				}
			} else {
				w.Tally.SessionsOpened++
			}
		case statemachine.StatusRepeated, statemachine.StatusStale:
			w.Tally.Repeats++
			w.CountSituation(&n.Node, counters.SituationDuplicateSuppressed)
		case statemachine.StatusWaiting:
			w.Tally.Reordered++
			w.CountSituation(&n.Node, counters.SituationEarlyHeld)
		case statemachine.StatusExpired:
			w.Tally.SessionsGone++
		}
	}
}

// eventHandled looks at a server that has survived an event.
func (n *Server) eventHandled() {
	if n.watcher.Config.NoRequests || n.watcher.Config.NoDuties {
		return
	}
	// Only a Ready changes the state that the judges look at, and readyReceived has handled it.
	running := n.Host.Running()
	if !n.observed && running {
		st := &n.Status
		if !n.watcher.Config.NoSituations {
			st = n.FreshStatus()
			n.observe(st)
		}
		n.judgeSilence(st)
	}
	n.observed = false
	if running {
		n.judgeRest()
		n.accounts.EventHandled()
	}
	if n.upkeep.saved > 0 {
		n.judgeCompacted()
	}
	n.judgeOwed()
}

// judgeRest checks that a running server has carried out all that its core had for it. Otherwise that
// would wait for the next event, which may come late.
func (n *Server) judgeRest() {
	if n.Host.HasReady() {
		n.watcher.AddFinding(checker.Liveness, "work-left-over", n.ID, fmt.Sprintf(
			"n%d has handled an event, but its core still has something to write, send or apply", n.ID))
	}
}

// observe tells the judges which parts of a server's status have changed.
func (n *Server) observe(st *raft.Status) {
	n.reportLastOwnEntries(st, nil)
	n.observeRole(st)
	n.observeLog(st)
	n.beliefs.JudgeStatus(st)
}

func (n *Server) observeLog(st *raft.Status) {
	if st.Replacing {
		return // the log becomes known with the Ready that contains the snapshot
	}
	j := &n.watcher.Checker
	// The judges see a server's log up to the last entry that was handed out to be written. Of a
	// leader they see the whole log. Entries that a follower has not handed out yet do not count.
	if st.Role == raft.StateLeader && st.LastIndex > n.Reported.Last {
		n.reportUnwritten(st)
	}
	for n.Reported.Unwritten > st.Handed && !n.HasEntry(n.Reported.Unwritten, n.Reported.UnwrittenTerm(n.Reported.Unwritten)) {
		// The server no longer leads, and entries of another leader have replaced this one.
		n.Reported.Unwritten--
	}
	known := max(st.Handed, n.Reported.Unwritten)
	if known < n.Reported.Last {
		n.watcher.situations.LogTruncated(&n.Node, known+1)
		j.Truncated(n.ID, known)
		n.Reported.Truncated(known + 1)
		n.Reported.Last = known
		n.watcher.Tally.Truncations++
	}
	if st.ConfIndex != n.Reported.Conf && st.ConfIndex <= known || n.Status.ConfIndex == facts.NoConfiguration {
		n.Reported.Conf = st.ConfIndex
		conf := n.Host.Configuration()
		n.configurationChanged(max(len(conf.Voters), len(conf.Outgoing)))
		n.membershipChanged(st.ConfIndex, &conf)
		n.beliefs.ConfigurationInForce(&conf)
		n.leavesJoint = len(conf.Outgoing) > 0 && conf.AutoLeave
		if len(conf.Voters) > 0 {
			j.Configured(n.ID, st.ConfIndex, checker.Configuration{
				Voters: conf.Voters, Outgoing: conf.Outgoing, Learners: conf.Learners, LearnersNext: conf.LearnersNext, AutoLeave: conf.AutoLeave,
			})
		}
	}
	if st.Commit < n.Reported.Commit && st.Commit != n.Status.Commit {
		j.Committed(n.ID, st.Commit) // breaks a rule
	}
	if commit := min(st.Commit, known); commit > n.Reported.Commit {
		known := j.LedgerEnd()
		n.watcher.Story.Committed(&n.Told, n.Reported.Commit+1, commit, commit > known)
		j.Committed(n.ID, commit)
		if commit > known {
			if !n.watcher.Config.NoSituations {
				n.watcher.situations.RecordCommitTimes(commit)
				n.watcher.situations.CommitAdvanced(&n.Node)
			}
			n.watcher.disks.CompareRecovery(&n.Node, commit)
		} else {
			n.watcher.CountSituation(&n.Node, counters.SituationCommitLearnt)
		}
		n.Reported.Commit = commit
		n.commitRose(st)
	}
	if st.Transferee != 0 && n.Status.Transferee == 0 {
		n.watcher.Tally.Transfers++
	}
	if st.Transferee != n.Status.Transferee {
		n.transferChanged(st)
		n.TransferredAt = n.watcher.Run.Now()
	}
	n.Status = *st
}

func (n *Server) observeRole(st *raft.Status) {
	j := &n.watcher.Checker
	if n.watcher.Story != nil {
		n.watcher.Story.RoleChanged(&n.Told, st)
	}
	if s := &n.Status; st.Term == s.Term && st.Vote == s.Vote && st.Role == s.Role && st.Lead == s.Lead {
		return
	}
	was, is := n.Status.Role == raft.StateLeader, st.Role == raft.StateLeader
	if was && (!is || st.Term != n.Status.Term) {
		j.SteppedDown(n.ID, n.Status.Term)
		if st.Term == n.Status.Term {
			n.judgeStepDown()
		}
		n.watcher.Tally.StepDowns++
		n.watcher.situations.LeaderSteppedDown(&n.Node, st)
		if n.Status.Transferee != 0 {
			n.watcher.Tally.Transferred++
		}
	}
	if st.Term != n.Status.Term || st.Vote != n.Status.Vote {
		n.watcher.situations.TermChanged(&n.Node, n.Status.Term, st.Term)
		j.HardState(n.ID, st.Term, st.Vote)
	}
	if is && (!was || st.Term != n.Status.Term) {
		j.Elected(n.ID, st.Term)
		n.forgetFollowers()
		n.watcher.Tally.Elections++
		n.LastAtElection = n.Reported.Last
		n.watcher.situations.LeaderElected(&n.Node, st.Term)
		n.judgeLeases(st.Term)
	}
	if st.Role == raft.StateCandidate && (n.Status.Role != raft.StateCandidate || st.Term != n.Status.Term) {
		n.watcher.Tally.Candidacies++
		n.watcher.situations.CandidacyStarted(&n.Node, st.Term)
	}
	if st.Role != n.Status.Role {
		n.timeoutBegins()
		if was {
			n.standing.since += int64(n.watcher.Config.Raft.ElectionTimeout) // a leader without answers waits for longer
		}
	} else if st.Role == raft.StateFollower && st.Term == n.Status.Term && st.Lead == raft.None && n.Status.Lead != raft.None {
		n.judgeForgottenLeader()
	}
	if n.Status.Role == raft.StateFollower && (st.Role == raft.StatePreCandidate || st.Role == raft.StateCandidate) {
		n.judgeCandidacy()
	}
	n.Status.Term, n.Status.Vote, n.Status.Role = st.Term, st.Vote, st.Role
}
