// Package accounts keeps the accounts of a process: what it owes to clients and to other servers, and how much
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
package accounts

import (
	"cmp"
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// Server keeps the accounts of one server.
type Server struct {
	*facts.Node
	others   Others
	sessions *Sessions
	accounts accounts

	snapshotWanted bool       // the core has asked for a snapshot, and the server has taken none since
	times          []sim.Time // scratch of lastContact
}

// Others is what the accounts need to know from the other watchers of a server.
type Others interface {
	// Request returns the message that the server handles, or nil.
	Request() *raft.Message
	// IsReordered reports whether so many appends of a term were early that package raft may keep even an empty one.
	IsReordered(term uint64) bool
	// WrittenTerm returns the term that the server was last asked to write.
	WrittenTerm() uint64
	// Follower returns what the server has heard from a follower, or nil if it has never led.
	Follower(id uint64) *facts.Follower
	// OwedRead returns the asker of the oldest read that the server has taken as the leader of a term, and has left open.
	OwedRead(term uint64) (asker uint64, isOwed bool)
}

// Reset begins a new run, and reuses the memory of the last one. All servers of a run share sessions.
func (n *Server) Reset(node *facts.Node, others Others, sessions *Sessions) {
	*n = Server{Node: node, others: others, sessions: sessions, accounts: n.accounts.emptied(), times: n.times}
}

// Options returns those of the last process, with the defaults.
func (n *Server) Options() *server.Config { return &n.accounts.options }

// ProcessEnded closes the accounts.
func (n *Server) ProcessEnded() { n.accounts.open = false }

// operationID names an operation by the number in its requests, as servers do. The checkers and the
// history have workload.Operation of that number.
type operationID struct{ client, seq uint64 }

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
	a := &n.accounts
	*a = a.emptied()
	a.options, a.known = *c, true
	o := &a.options
	o.Raft = o.Raft.WithDefaults()
	o.MaxWaiting, o.MaxReads = cmp.Or(o.MaxWaiting, defaultPlaces), cmp.Or(o.MaxReads, defaultPlaces)
	o.ApplyBatch, o.MaxCommand = cmp.Or(o.ApplyBatch, defaultApplyBatch), cmp.Or(o.MaxCommand, defaultMaxCommand)
	_, a.snapshots.possible = machine.(statemachine.Snapshotter)
}

// Recovered is called when the process has recovered.
func (n *Server) Recovered(initial *raft.InitialState) {
	a, c := &n.accounts, &n.Cluster.Config
	if a.open = a.known && !c.NoRequests && !c.NoDuties && !c.NoReactions && !c.NoStates; !a.open {
		return
	}
	a.ownCore, a.applied = c.OwnCore, initial.Applied
	a.pages.handed = initial.Applied
	a.snapshots.newest, a.snapshots.first = initial.Snapshot.Index, initial.Offset+1
	a.answers.leaderAt = n.Host.LocalTime()
}

// ReadyReceived is called with a Ready, while n.status is still the status before it.
func (n *Server) ReadyReceived(rd *raft.Ready, st *raft.Status) {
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

// Applied is called when the state machine has executed an entry, before any client hears of that.
func (n *Server) Applied(e *raft.Entry, outcomes []statemachine.Outcome) {
	a := &n.accounts
	if !a.open {
		return
	}
	a.applied = e.Index
	a.pages.batch++
	n.countForSnapshot(e)
	n.judgeSessionLimits(e, outcomes)
	if len(a.commands.list) > 0 {
		n.commandsDecided(e, outcomes)
	}
}

// SnapshotInstalled is called when a snapshot of the leader has replaced the state.
func (n *Server) SnapshotInstalled(index uint64) {
	a := &n.accounts
	if !a.open {
		return
	}
	a.applied, a.installing = index, false
	a.pages.handed = max(a.pages.handed, index)
	n.snapshotLoaded(index)
	n.commandsRestored(index)
}

// MessageArrived is called before the server handles a message of another server.
func (n *Server) MessageArrived(m *raft.Message) {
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

// MessageSent is called when the server sends a message to another server.
func (n *Server) MessageSent(m *raft.Message) {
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

// EventHandled checks a running server after each event.
func (n *Server) EventHandled() {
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
	if len(a.answers.list) > 0 && len(n.Writes) == 0 {
		n.judgeAnswers()
	}
	if !a.ownCore {
		return
	}
	n.judgeQuestions()
	n.judgeIdlePages()
	n.judgeRetained()
	if n.Status.Role == raft.StateLeader {
		n.judgeIdleWindows()
	}
}

// limitExceeded reports a server that does more than an option allows.
func (n *Server) limitExceeded(option string, limit int, what string) {
	n.Cluster.AddMarked(checker.Evidence{}, checker.Bound, "limit-exceeded", option, n.ID, fmt.Sprintf("n%d %s, but %s is %d", n.ID, what, option, limit))
}

// stoppedBelowLimit reports a server that refuses, cuts or delays something although its limits leave
// room. mark names the kind of work.
func (n *Server) stoppedBelowLimit(mark, what string) {
	n.Cluster.AddMarked(checker.Evidence{}, checker.Liveness, "stopped-below-limit", mark, n.ID, fmt.Sprintf("n%d %s, although its limits leave room", n.ID, what))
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
	e, held, _ := n.Host.Entry(index)
	return len(e.Data), held
}
