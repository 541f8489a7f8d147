package server

import (
	"testing"

	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
)

// This test has the reaction of a follower to a request, for each state of the leadership.
func TestRouteOfAFollower(t *testing.T) {
	fresh, relayed := ask(5, 2, 1), forwardedBy(3, ask(5, 2, 1))
	for _, test := range []struct {
		name    string
		lead    uint64
		forward bool
		request client.Request
		want    string
	}{
		{"forwards to the leader", 2, true, fresh, "forward to n2: command c5 #2 try 1 from n1 session 5 after #1 ack #2: 10 bytes"},
		{"redirects with a hint", 2, false, fresh, "reply c5 #2 try 1 redirect, leader n2"},
		{"forwards once only", 2, true, relayed, "reply c5 #2 try 1 redirect, leader n2"},
		{"no leader", 0, true, fresh, "reply c5 #2 try 1 unavailable"},
		{"no leader, redirecting", 0, false, fresh, "reply c5 #2 try 1 unavailable"},
		{"no leader for a forwarded one", 0, true, relayed, "reply c5 #2 try 1 unavailable"},
		{"not to itself", 1, true, fresh, "reply c5 #2 try 1 unavailable"},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := newRig(t, 1, 3)
			r.cfg.Forward = test.forward
			core := r.scripted()
			r.running().opened(core)
			core.status.Lead = test.lead
			r.request(test.request)
			r.want(test.want)
			if core.proposes > 0 {
				t.Error("a follower proposed")
			}
		})
	}
}

// If a leader loses its leadership while it proposes, it handles the request like a follower.
func TestLeadLostWhileProposing(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	core.proposed = func() error {
		core.status.Role, core.status.Lead = raft.StateFollower, raft.None
		return raft.ErrNotLeader
	}
	r.request(ask(5, 2, 1))
	r.want("reply c5 #2 try 1 unavailable")
	if r.server.waiting.len()+r.server.proposals.current.len() > 0 {
		t.Error("the refused request is remembered")
	}
}

// If the core has too many uncommitted entries, the server answers "busy". An earlier attempt in
// the log is still answered.
func TestBusyWhenTooMuchIsUncommitted(t *testing.T) {
	r := newRig(t, 1, 1)
	r.cfg.Raft.MaxUncommitted = 1
	r.running().lead().open(5, 6)
	r.request(ask(5, 2, 1))
	r.request(ask(6, 2, 1))
	r.want("write", "sync 8", "reply c6 #2 try 1 busy")
	r.request(ask(6, 2, 2))
	r.want("reply c6 #2 try 2 busy")
	r.request(ask(5, 2, 2)) // already in the log, so not refused
	r.sync()
	r.want("reply c5 #2 try 2 ok, leader n1, index 7: 1 bytes")
	r.request(ask(6, 2, 3))
	r.sync()
	r.want("write", "sync 9", "reply c6 #2 try 3 ok, leader n1, index 8: 1 bytes")
}

// If a retry is refused, the server still answers the earlier attempt, which this leader proposed
// in an earlier term.
func TestRefusedRetryKeepsTheWaiter(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	r.request(ask(5, 2, 1))
	core.status.Term = 2
	core.proposed = func() error { return raft.ErrProposalDropped }
	r.request(ask(5, 2, 2))
	r.want("reply c5 #2 try 2 busy")
	core.readies = []raft.Ready{committed(entry(1, 9, 5, 2))}
	r.step(raft.Message{})
	r.want("reply c5 #2 try 1 ok, leader n1, index 9: 1 bytes")
}

// The number of waiting clients is bounded, at a leader and at a server that forwards. A refused
// request is never proposed.
func TestBusyWhenTooManyWait(t *testing.T) {
	for _, role := range []raft.Role{raft.StateLeader, raft.StateFollower} {
		r := newRig(t, 1, 3)
		r.cfg.MaxWaiting = 2
		core := r.scripted()
		r.running().opened(core)
		core.status.Role, core.status.Lead = role, 2
		r.request(ask(5, 2, 1))
		r.request(ask(6, 2, 1))
		proposes := core.proposes
		r.host.lines = nil
		r.request(ask(7, 2, 1))
		r.want("reply c7 #2 try 1 busy")
		if core.proposes != proposes {
			t.Errorf("%v: the refused request was proposed", role)
		}
		again := ask(5, 3, 1)
		// This replaces the request before it, whose answer the client no longer expects.
		r.request(again)
		if got := r.server.Counters().Busy; got != 1 {
			t.Errorf("%v: %d requests refused, want 1", role, got)
		}
		// A forwarded request needs no place, because another server answers it.
		r.request(forwardedBy(3, ask(8, 2, 1)))
		if role == raft.StateLeader && core.proposes != proposes+2 {
			t.Errorf("a forwarded request was refused for want of a place")
		}
		if r.server.waiting.len() != 2 {
			t.Errorf("%v: %d wait, want 2", role, r.server.waiting.len())
		}
	}
}

// Later commands of a client, which wait for an earlier one, do not keep that one out. If they did,
// all would wait for ever.
func TestEarlierCommandTakesThePlaceOfALaterOne(t *testing.T) {
	r := newRig(t, 1, 3)
	r.cfg.MaxWaiting = 2
	core := r.scripted()
	r.running().opened(core)
	core.status.Role = raft.StateLeader
	after := func(seq, prev uint64) client.Request {
		q := ask(5, seq, 1)
		q.Prev, q.Ack = prev, 2
		return q
	}
	r.request(after(3, 2))
	r.request(after(4, 3))
	r.request(ask(6, 2, 1))
	r.want("reply c6 #2 try 1 busy")
	r.request(after(2, 1))
	r.want()
	if w := &r.server.waiting; w.len() != 2 || w.find(5, 2) == noRow || w.find(5, 3) == noRow {
		t.Errorf("%d commands wait, which should be #2 and #3", w.len())
	}
}

// A new leader does not keep its only place for long for a command that it has forwarded to the earlier one.
func TestLeaderFreesThePlaceOfAForwardedCommand(t *testing.T) {
	r := newRig(t, 1, 3)
	r.cfg.MaxWaiting, r.cfg.Forward = 1, true
	core := r.scripted()
	r.running().opened(core)
	core.status.Lead = 2
	r.request(ask(5, 2, 1))
	core.status.Role, core.status.Lead, core.status.Term = raft.StateLeader, 1, core.status.Term+1
	r.host.lines = nil
	r.request(ask(6, 2, 1))
	r.want("reply c6 #2 try 1 busy")
	r.server.waiting.rows[r.server.waiting.find(5, 2)].value.heard -= int64(r.cfg.Raft.ElectionTimeout)
	r.request(ask(6, 2, 2))
	if w := &r.server.waiting; w.len() != 1 || w.find(6, 2) == noRow {
		t.Errorf("the command of c6 has no place: %v", r.host.lines)
	}
}

// A command that a follower refuses takes no place from a later one, which then gets its answer.
func TestRefusedCommandTakesNoPlace(t *testing.T) {
	r := newRig(t, 1, 3)
	r.cfg.MaxWaiting = 1
	core := r.scripted()
	r.running().opened(core)
	core.status.Lead = 2
	r.request(ask(5, 3, 1))
	core.status.Lead = raft.None
	r.host.lines = nil
	r.request(ask(5, 2, 1))
	r.want("reply c5 #2 try 1 unavailable")
	if r.server.waiting.find(5, 3) == noRow {
		t.Error("#3 does not wait for its answer any more")
	}
}

// An operation that waited at a follower, and that the core refuses when the server leads, does not
// keep its place from others. Its client may have given it up.
func TestRefusedOperationMakesRoom(t *testing.T) {
	r := newRig(t, 1, 3)
	r.cfg.Forward, r.cfg.MaxWaiting = true, 1
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateFollower, 2
	r.request(ask(5, 2, 1))
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	core.proposed = func() error { return raft.ErrProposalDropped }
	r.host.lines = nil
	r.request(ask(5, 2, 2))
	r.want("reply c5 #2 try 2 busy")
	core.proposed = nil
	r.request(ask(6, 2, 1))
	r.want()
	if w := &r.server.waiting; w.len() != 1 || w.find(6, 2) == noRow {
		t.Errorf("%d clients wait, which should be c6", w.len())
	}
}

// A client that asks for a session again has given up its earlier request, which a follower may have
// forwarded to a leader that is gone. So the new request takes the place of that one.
func TestNewSessionTakesThePlaceOfTheLast(t *testing.T) {
	r := newRig(t, 1, 3)
	r.cfg.Forward, r.cfg.MaxWaiting = true, 1
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateFollower, 2
	r.request(opening(9, 1, 1))
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	r.host.lines = nil
	r.request(opening(9, 3, 1))
	r.want()
	if w := &r.server.waiting; w.len() != 1 || w.find(9, 3) == noRow {
		t.Errorf("%d requests wait, which should be #3", w.len())
	}
}

// Clients that have disappeared do not keep their places for ever. The one that has been silent
// longest makes room.
func TestGoneClientsMakeRoom(t *testing.T) {
	r := newRig(t, 1, 3)
	r.cfg.MaxWaiting = 2
	core := r.scripted()
	r.running().opened(core)
	core.status.Role = raft.StateLeader
	r.request(ask(5, 2, 1))
	r.request(ask(6, 2, 1))
	r.now = patience*int64(electionTimeout) - 1
	r.request(ask(5, 2, 2))
	r.request(ask(7, 2, 1))
	r.want("reply c7 #2 try 1 busy")
	r.now++
	r.request(ask(7, 2, 2))
	r.want()
	core.readies = []raft.Ready{committed(entry(1, 9, 5, 2), entry(1, 10, 6, 2), entry(1, 11, 7, 2))}
	r.step(raft.Message{})
	r.want("reply c5 #2 try 2 ok, index 9: 1 bytes", "reply c7 #2 try 2 ok, index 11: 1 bytes")
}

// The server does not propose a command that may be too large for the log, because then the leader
// would halt. It tells the client not to retry. If another server has accepted the command and it
// is done, the client gets its answer.
func TestLargeCommandIsRefused(t *testing.T) {
	r := newRig(t, 1, 1)
	r.cfg.MaxCommand = 12
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	core.readies = []raft.Ready{committed(entry(1, 9, 5, 2))}
	r.step(raft.Message{})
	r.want()
	large, question := ask(6, 2, 1), query(client.ReadStale, 6, 3, 1)
	large.Command, question.Command = put(6, "1234"), put(6, "1234")
	r.request(large)
	r.want("reply c6 #2 try 1 too-large")
	r.request(forwardedBy(2, large))
	r.want("reply c6 #2 try 1 too-large")
	r.request(question)
	r.want("reply c6 #3 try 1 too-large")
	if n := r.server.Counters(); n.TooLarge != 3 || n.Proposed != 0 || r.server.waiting.len() != 0 {
		t.Errorf("%+v, %d waiting", n, r.server.waiting.len())
	}
	done := ask(5, 2, 2)
	done.Command = put(5, "a long one")
	r.request(done)
	r.want("reply c5 #2 try 2 ok, leader n1, index 9: 1 bytes")
	fits := ask(6, 2, 2)
	fits.Command = put(6, "123")
	r.request(fits)
	if n := r.server.Counters(); n.Proposed != 1 {
		t.Errorf("%+v after a command that fits", n)
	}
}

// The server ignores requests that no client sends.
func TestRequestOfNobody(t *testing.T) {
	r := newRig(t, 1, 1).running().lead().open(5)
	for _, change := range []func(r *client.Request){
		func(r *client.Request) { r.Client = 0 },
		func(r *client.Request) { r.Seq = 0 },
		func(r *client.Request) { r.Attempt = 0 },
		func(r *client.Request) { r.Session = 0 },
		func(r *client.Request) { r.Prev = 0 },
		func(r *client.Request) { r.Prev = r.Seq },
		func(r *client.Request) { r.Ack = 0 },
		func(r *client.Request) { r.Ack = r.Seq + 1 },
	} {
		req := ask(5, 2, 1)
		change(&req)
		r.request(req)
		r.want()
	}
}

// An operation that was applied is answered from the session, without another entry. The server
// does not answer an older one.
func TestAnswersFromTheSession(t *testing.T) {
	r := newRig(t, 1, 1).running().lead().open(5)
	before := r.server.Counters()
	for seq := uint64(2); seq <= 3; seq++ {
		r.request(ask(5, seq, 1))
		r.sync()
	}
	r.host.lines = nil
	r.request(ask(5, 3, 2))
	r.want("reply c5 #3 try 2 ok, leader n1, index 7: 1 bytes")
	r.request(opening(5, 1, 2))
	r.want("reply c5 #1 try 2 ok, leader n1, index 7, session 5")
	r.request(ask(5, 2, 9))
	r.request(forwardedBy(3, ask(5, 2, 9)))
	r.want()
	r.request(forwardedBy(3, ask(5, 3, 2))) // n3 answers when it has applied the entry
	r.want()
	if n := r.server.Counters(); n.Proposed-before.Proposed != 2 || n.AnsweredFromSession != 2 {
		t.Errorf("proposed %d, answered %d from sessions, want 2 and 2", n.Proposed-before.Proposed, n.AnsweredFromSession)
	}
}

// A server that knows that a session has ended tells the client at once.
func TestExpiredSessionIsTold(t *testing.T) {
	r := newRig(t, 1, 1)
	r.cfg.SessionTTL = electionTimeout
	r.running().lead().open(5, 6)
	r.now += int64(electionTimeout) + 1
	r.request(ask(6, 2, 1)) // shows that log time has advanced
	r.sync()
	r.want("write", "sync 8", "reply c6 #2 try 1 expired, index 7")
	r.request(ask(5, 2, 1))
	r.want("reply c5 #2 try 1 expired, index 7")
	r.request(forwardedBy(3, ask(5, 2, 1)))
	r.want("reply c5 #2 try 1 expired, index 7")
	if n := r.server.Counters().Expired; n != 3 {
		t.Errorf("%d counted as expired, want 3", n)
	}
	// A session that this server does not know may exist. Only the log can tell.
	late := ask(9, 2, 1)
	late.Session = 100
	r.request(late)
	r.want("write", "sync 9")
}

// The envelope has the leader's time at the proposal, which is the log time.
func TestLeaderStampsTheEntry(t *testing.T) {
	r := newRig(t, 1, 1).running().lead().open(5)
	r.now = 7 * millisecond
	r.request(ask(5, 2, 1))
	r.now = 9 * millisecond
	r.sync()
	if got := r.server.sessions.LogTime(); got != 7*millisecond {
		t.Errorf("log time is %d, want the leader's clock at the proposal", got)
	}
}

// window returns an attempt of a command whose client expects the answers from ack on.
func window(id, seq, ack uint64, attempt uint32) client.Request {
	r := ask(id, seq, attempt)
	r.Ack = ack
	return r
}

// A leader proposes an operation once per term, even if others of its client are pending.
func TestOperationIsProposedOncePerTerm(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role = raft.StateLeader
	for _, step := range []struct {
		seq, term uint64
		proposed  uint64
	}{
		{2, 1, 1}, {2, 1, 1}, // a retry
		{4, 1, 2}, {2, 1, 2}, {4, 1, 2}, // a later one, and repetitions of both
		{3, 1, 3}, {3, 1, 3}, // one in between
		{4, 2, 4}, {4, 2, 4}, {2, 2, 5}, // another term, whose log may not have them
	} {
		core.status.Term = step.term
		r.request(window(5, step.seq, 2, 1))
		if got := r.server.Counters().Proposed; got != step.proposed {
			t.Fatalf("#%d in term %d: %d proposals so far, want %d", step.seq, step.term, got, step.proposed)
		}
	}
	r.want()
}

// A client has several pending operations. Each is answered after it was executed, and one entry
// may cause several answers.
func TestSeveralOperationsUnderWay(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	for _, seq := range []uint64{4, 3, 2} { // the network has reversed their order
		r.request(window(5, seq, 2, 1))
	}
	early := func(index, seq uint64) raft.Entry {
		e := statemachine.Envelope{
			Kind: statemachine.EnvelopeCommand, Client: 5, Seq: seq, Session: 5, Prev: seq - 1, Ack: 2, Command: put(5, "x"),
		}
		return raft.Entry{Term: 1, Index: index, Data: statemachine.AppendEnvelope(nil, &e)}
	}
	core.readies = []raft.Ready{committed(early(9, 4), early(10, 3))}
	r.step(raft.Message{})
	r.want()
	r.request(window(5, 4, 2, 2)) // it waits in the session, and another entry would not help
	if core.proposes != 3 {
		t.Errorf("%d proposals, want 3", core.proposes)
	}
	core.readies = []raft.Ready{committed(early(11, 2))}
	r.step(raft.Message{})
	r.want("reply c5 #2 try 1 ok, leader n1, index 11: 1 bytes", "reply c5 #3 try 1 ok, leader n1, index 11: 1 bytes", "reply c5 #4 try 2 ok, leader n1, index 11: 1 bytes")
	if r.server.waiting.len()+r.server.proposals.current.len()+len(r.server.proposals.queue) > 0 {
		t.Error("applied operations are still remembered as pending")
	}
}

// If another leader's entry takes the place of a proposal, the proposal is lost for good, and the
// server tells the client at once. If a proposal may still be in a log, the server sends no answer
// (X07, X11).
func TestLostProposalIsTold(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	r.request(ask(5, 2, 1))                 // entry 9 of term 1
	r.request(ask(6, 2, 1))                 // entry 10
	r.request(forwardedBy(3, ask(7, 2, 1))) // entry 11: another server waits for it
	core.status.Role, core.status.Lead, core.status.Term = raft.StateFollower, 2, 2
	core.readies = []raft.Ready{ack(2)}
	r.step(raft.Message{}) // deposed, and the log may be cut: no answer
	core.readies = []raft.Ready{committed(entry(1, 9, 5, 2))}
	r.step(raft.Message{})
	r.want("send n1>n2 heartbeat-resp t2", "reply c5 #2 try 1 ok, leader n2, index 9: 1 bytes")
	core.readies = []raft.Ready{committed(raft.Entry{Term: 2, Index: 10}, raft.Entry{Term: 2, Index: 11})}
	r.step(raft.Message{})
	r.want("reply c6 #2 try 1 dropped")
	if n := r.server.Counters().Dropped; n != 1 || r.server.waiting.len() > 0 {
		t.Errorf("%d dropped, %d waiting, want 1 and 0", n, r.server.waiting.len())
	}
	// The client may have given up because of that answer. So late copies of this attempt must not
	// take effect.
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	r.request(ask(6, 2, 1))
	r.want("reply c6 #2 try 1 dropped")
	proposes := core.proposes
	r.request(ask(6, 2, 2))
	if r.want(); core.proposes != proposes+1 {
		t.Error("the next attempt is none that was lost")
	}
	next := ask(6, 3, 1)
	next.Prev, next.Ack = 2, 3
	if r.request(next); r.server.losses.len() != 0 {
		t.Error("the client has gone on, and its loss is still remembered")
	}
}

// If there are several copies of an attempt, the loss of one means nothing. The same is true of an
// attempt before the latest. The server reports the loss of the latest attempt, even if a late copy
// of an earlier one has arrived after it.
func TestLossOfOneOfSeveralCopies(t *testing.T) {
	for _, test := range []struct {
		attempts [2]uint32
		told     [2]string // the answer when the first, and the second proposal is lost
	}{
		{[2]uint32{1, 1}, [2]string{"", ""}},
		{[2]uint32{1, 2}, [2]string{"", "reply c5 #2 try 2 dropped"}},
		{[2]uint32{2, 1}, [2]string{"reply c5 #2 try 2 dropped", ""}},
	} {
		r := newRig(t, 1, 3)
		core := r.scripted()
		r.running().opened(core)
		core.status.Role, core.status.Lead = raft.StateLeader, 1
		r.request(ask(5, 2, test.attempts[0])) // entry 9 of term 1
		core.status.Term, core.index = 3, 9
		r.request(ask(5, 2, test.attempts[1])) // entry 10 of term 3
		for i, lost := range []raft.Entry{{Term: 2, Index: 9}, {Term: 4, Index: 10}} {
			core.readies = []raft.Ready{committed(lost)}
			r.step(raft.Message{})
			if test.told[i] == "" {
				r.want()
			} else {
				r.want(test.told[i])
			}
		}
	}
}

// A copy that this server has forwarded may be executed, even if the one that it proposed earlier
// is lost. A late copy of an earlier attempt proves nothing.
func TestLossBesideAForwardedCopy(t *testing.T) {
	for attempt, want := range map[uint32][]string{
		1: {"reply c5 #2 try 2 dropped"},
		2: {"reply c5 #2 try 2 ok, leader n2, index 10: 1 bytes"},
		3: {"reply c5 #2 try 3 ok, leader n2, index 10: 1 bytes"},
	} {
		r := newRig(t, 1, 3)
		core := r.scripted()
		r.running().opened(core)
		core.status.Role, core.status.Lead = raft.StateLeader, 1
		r.request(ask(5, 2, 2)) // entry 9 of term 1
		core.status.Role, core.status.Lead, core.status.Term = raft.StateFollower, 2, 2
		core.readies = []raft.Ready{ack(2)}
		r.step(raft.Message{})
		r.request(ask(5, 2, attempt)) // n2 makes it entry 10 of term 2
		r.host.take()
		core.readies = []raft.Ready{committed(raft.Entry{Term: 2, Index: 9}), committed(entry(2, 10, 5, 2))}
		r.step(raft.Message{})
		r.want(want...)
	}
}

// After a leader was deposed, its earlier proposals do not prevent another proposal, and need no
// memory.
func TestDeposedLeaderForgetsItsProposals(t *testing.T) {
	p := proposals{current: newTable[proposal]()}
	p.add(proposed{index: 9, term: 1, client: 5, seq: 2})
	p.add(proposed{index: 10, term: 1, client: 6, seq: 2})
	p.deposed()
	if n := p.current.len(); n != 0 {
		t.Errorf("%d operations are remembered", n)
	}
	p.add(proposed{index: 9, term: 3, client: 7, seq: 2})
	if len(p.queue) != 1 || p.current.len() != 1 {
		t.Errorf("%d proposals and %d operations are remembered, want 1 and 1", len(p.queue), p.current.len())
	}
}

// If a leader proposes at an index that it has used in an earlier term, it no longer knows whether
// the earlier proposal is lost. Its own log has lost that entry, but other logs may have it.
func TestProposalAtAnIndexUsedBefore(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	r.request(ask(5, 2, 1))
	r.request(ask(6, 2, 1)) // entry 10 of term 1
	core.status.Term, core.index = 3, 8
	r.request(ask(7, 2, 1)) // entry 9 of term 3
	core.readies = []raft.Ready{committed(entry(1, 9, 5, 2))}
	r.step(raft.Message{}) // another leader had the entries of term 1
	r.want("reply c5 #2 try 1 ok, leader n1, index 9: 1 bytes", "reply c7 #2 try 1 dropped")
	core.readies = []raft.Ready{committed(entry(1, 10, 6, 2))}
	r.step(raft.Message{})
	r.want("reply c6 #2 try 1 ok, leader n1, index 10: 1 bytes")
}

// If a client has sent a later operation, it gets no answer to the earlier one.
func TestClientThatWentOnGetsTheLaterAnswerOnly(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role = raft.StateLeader
	core.readies = []raft.Ready{ack(1)}
	r.step(raft.Message{}) // the server learns that it leads
	r.host.lines = nil
	r.request(ask(5, 2, 1))
	r.request(ask(5, 3, 3))
	r.request(ask(5, 3, 2)) // late
	core.readies = []raft.Ready{committed(entry(1, 9, 5, 2))}
	r.step(raft.Message{})
	r.want()
	core.readies = []raft.Ready{committed(entry(1, 10, 5, 3))}
	r.step(raft.Message{})
	r.want("reply c5 #3 try 3 ok, index 10: 1 bytes")
	if r.server.waiting.len()+r.server.proposals.current.len() > 0 {
		t.Error("applied operations are still remembered as pending")
	}
}

// If a client sends a later operation through another server, this server forgets the earlier one.
func TestClientThatWentElsewhereIsForgotten(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Lead = 2
	r.request(ask(5, 2, 1))
	core.readies = []raft.Ready{committed(entry(1, 9, 5, 3))}
	r.step(raft.Message{})
	r.want("forward to n2: command c5 #2 try 1 from n1 session 5 after #1 ack #2: 10 bytes")
	if r.server.waiting.len() > 0 {
		t.Error("the client is still waited for")
	}
}

// The server detects at once a core that does not return the index of a proposal. It would never
// forget such a proposal, and would treat every later attempt as a duplicate.
func TestProposalWithoutAnIndex(t *testing.T) {
	r := newRig(t, 1, 3)
	core := r.scripted()
	r.running().opened(core)
	core.status.Role, core.status.Lead = raft.StateLeader, 1
	core.index = ^uint64(0) // the next one is 0
	defer func() {
		const want = "server: n1: the core has proposed a command as entry 0, but entry 8 is applied"
		if got := recover(); got != want {
			t.Errorf("%v, want %s", got, want)
		}
	}()
	r.request(ask(5, 2, 1))
}

// A server accepts a command of the largest size that Config.MaxCommand allows.
func TestLargestCommand(t *testing.T) {
	r := newRig(t, 1, 1)
	r.cfg.MaxCommand = largestCommand
	r.running().lead().open(5)
	req := ask(5, 2, 1)
	req.Command = make([]byte, largestCommand)
	r.request(req)
	r.syncAll()
	if len(r.host.replies) != 1 || r.host.replies[0].Status != client.ReplyOK {
		t.Errorf("%v", r.host.replies)
	}
}
