package watch

import (
	"cmp"
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
)

// This file keeps the accounts of a process: what it owes to clients and to other servers, and how much
// of each limit it uses. Retries hide a missing answer, and a wrong limit changes only the speed. So
// these rules compare the accounts with what the process does in the same event.
//
//	commands.go, readreplies.go  replies to clients, and the places of those who wait
//	questions.go                 questions of a host for a read index
//	answers.go                   answers to other servers
//	windows.go                   limits of appends
//	chunks.go                    the transfer of a snapshot
//	awaited.go                   commitments that a follower waits for
//	pages.go                     limits of proposals, writes and entries to apply
//	snapshots.go                 the distance of snapshots, and the entries that a log retains
//	tenure.go                    how long a leader leads without answers

// accounts has the facts about one process.
type accounts struct {
	options server.Config // of this process, with the defaults
	known   bool          // the host has told the options
	open    bool          // the process has recovered, and the run has these judges
	ownCore bool          // open, and the core is package raft

	applied    uint64 // the last entry in its state machine
	installing bool   // a Ready has had a snapshot, which is not loaded yet

	request   handledRequest
	commands  waitingCommands
	reads     waitingReads
	questions []question
	answers   owedAnswers
	windows   []window // by id - 1, while it leads
	pages     pages
	snapshots snapshotAccount
	tenure    tenure
}

// emptied returns accounts without facts that have the memory of a.
func (a *accounts) emptied() accounts {
	return accounts{
		commands: waitingCommands{list: a.commands.list[:0]}, reads: waitingReads{list: a.reads.list[:0]},
		questions: a.questions[:0], answers: owedAnswers{list: a.answers.list[:0]}, windows: a.windows[:0],
	}
}

// The defaults that server.Config documents.
const (
	defaultPlaces     = 1024
	defaultApplyBatch = 64
	defaultMaxCommand = 1 << 20
)

// OptionsChosen is called before a process starts with these options and this state machine.
func (n *Server) OptionsChosen(c *server.Config, machine statemachine.StateMachine) {
	if n == nil {
		return
	}
	a := &n.accounts
	*a = a.emptied()
	a.options, a.known = *c, true
	o := &a.options
	o.Raft = o.Raft.WithDefaults()
	o.MaxWaiting, o.MaxReads = cmp.Or(o.MaxWaiting, defaultPlaces), cmp.Or(o.MaxReads, defaultPlaces)
	o.ApplyBatch, o.MaxCommand = cmp.Or(o.ApplyBatch, defaultApplyBatch), cmp.Or(o.MaxCommand, defaultMaxCommand)
	_, a.snapshots.possible = machine.(statemachine.Snapshotter)
}

// openAccounts is called when the process has recovered.
func (n *Server) openAccounts(initial *raft.InitialState) {
	a, c := &n.accounts, &n.watcher.config
	if a.open = a.known && !c.NoRequests && !c.NoDuties && !c.NoReactions && !c.NoStates; !a.open {
		return
	}
	a.ownCore, a.applied = c.OwnCore, initial.Applied
	a.pages.handed = initial.Applied
	a.snapshots.newest, a.snapshots.first = initial.Snapshot.Index, initial.Offset+1
	a.answers.leaderAt = n.host.LocalTime()
}

// accountReady is called with a Ready, while n.status is still the status before it.
func (n *Server) accountReady(rd *raft.Ready, st *raft.Status) {
	a := &n.accounts
	if !a.open {
		return
	}
	n.judgeMissingSnapshot()
	if len(rd.Reads) > 0 {
		n.indexesReturned(rd.Reads)
		n.questionsAnswered(rd.Reads)
	}
	if rd.Snapshot != nil {
		a.installing, a.snapshots.received = true, rd.Snapshot.Index
	}
	if a.ownCore {
		n.judgePages(rd, st)
		if st.Role == raft.StateLeader {
			n.judgeWindows(rd.Messages, st)
		}
	}
	if k := len(rd.Committed); k > 0 {
		a.pages.handed = rd.Committed[k-1].Index
	}
}

// accountEntry is called when the state machine has executed an entry, before any client hears of that.
func (n *Server) accountEntry(e *raft.Entry, outcomes []statemachine.Outcome) {
	a := &n.accounts
	if !a.open {
		return
	}
	a.applied = e.Index
	a.pages.batch++
	n.countForSnapshot(e)
	n.watcher.judgeSessionLimits(n, e, outcomes)
	if len(a.commands.list) > 0 {
		n.commandsDecided(e, outcomes)
	}
}

// accountInstalled is called when a snapshot of the leader has replaced the state.
func (n *Server) accountInstalled(index uint64) {
	a := &n.accounts
	if !a.open {
		return
	}
	a.applied, a.installing = index, false
	a.pages.handed = max(a.pages.handed, index)
	n.snapshotLoaded(index)
	n.commandsRestored(index)
}

// accountArrival is called before the server handles a message of another server.
func (n *Server) accountArrival(m *raft.Message) {
	a := &n.accounts
	if !a.open {
		return
	}
	n.answerAsked(m)
	switch m.Type {
	case raft.MsgAppResp:
		a.tenure.moved = true
		n.windowAnswered(m)
	case raft.MsgHeartbeatResp:
		n.windowAnswered(m)
	case raft.MsgSnapResp:
		a.tenure.moved = true
	case raft.MsgReadIndexResp:
		n.indexArrived(m)
	}
}

// accountMessage is called when the server sends a message to another server.
func (n *Server) accountMessage(m *raft.Message) {
	if !n.accounts.open {
		return
	}
	switch m.Type {
	case raft.MsgApp, raft.MsgSnap, raft.MsgVote, raft.MsgPreVote, raft.MsgTimeoutNow:
	case raft.MsgHeartbeat:
		n.judgeTenure()
	case raft.MsgReadIndex:
		n.questionSent(m)
	default:
		n.answerSent(m)
	}
}

// judgeAccounts checks a running server after each event.
func (n *Server) judgeAccounts() {
	a := &n.accounts
	if !a.open {
		return
	}
	n.judgeMissingSnapshot()
	n.judgeBatch()
	if a.commands.due {
		n.judgeCommandReplies()
	}
	if len(a.reads.list) > 0 {
		n.judgeReadReplies()
	}
	if len(a.answers.list) > 0 && len(n.writes) == 0 {
		n.judgeAnswers()
	}
	if !a.ownCore {
		return
	}
	n.judgeQuestions()
	n.judgeIdlePages()
	n.judgeRetained()
	if n.status.Role == raft.StateLeader {
		n.judgeIdleWindows()
	}
}

// freshStatus returns the status of the server now. It is valid until the next judge asks for one.
func (n *Server) freshStatus() *raft.Status {
	n.host.ReadStatus(&n.scratch)
	return &n.scratch
}

// isLate reports whether a deadline has passed, by the clock of the machine, and the server has had the
// time to act on it.
func (n *Server) isLate(deadline int64) bool {
	w := n.watcher
	timeout := w.config.Raft.ElectionTimeout
	return n.host.LocalTime() > deadline+int64(timeout)/8 && !w.clocksBroken && !w.config.Costs &&
		!n.host.Paused() && w.run.Now() > max(n.resumedAt, n.slowUntil).Add(timeout/4) && !n.excusesDelay()
}

// limitExceeded reports a server that does more than an option allows.
func (n *Server) limitExceeded(option string, limit int, what string) {
	n.watcher.addMarked(checker.Evidence{}, checker.Bound, "limit-exceeded", option, n.id, fmt.Sprintf("n%d %s, but %s is %d", n.id, what, option, limit))
}

// stoppedBelowLimit reports a server that refuses, cuts or delays something although its limits leave
// room. mark names the kind of work.
func (n *Server) stoppedBelowLimit(mark, what string) {
	n.watcher.addMarked(checker.Evidence{}, checker.Liveness, "stopped-below-limit", mark, n.id, fmt.Sprintf("n%d %s, although its limits leave room", n.id, what))
}

// dataSize returns the bytes of data in entries.
func dataSize(entries []raft.Entry) (size int) {
	for i := range entries {
		size += len(entries[i].Data)
	}
	return size
}

// sizeOf returns the bytes of data in an entry of the log. held is false if the log lacks it.
func (n *Server) sizeOf(index uint64) (size int, held bool) {
	e, held, _ := n.host.Entry(index)
	return len(e.Data), held
}
