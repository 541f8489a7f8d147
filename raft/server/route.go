package server

import (
	"fmt"

	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
)

// HandleRequest handles a request from a client, or one that another server has forwarded. r and
// its command belong to the caller again when the call returns.
func (s *Server) HandleRequest(now int64, r *client.Request) {
	if s.phase != phaseRunning {
		return
	}
	s.enter(now)
	if s.moment(MomentReceived) {
		s.request(r)
		s.turn()
	}
	s.inside = false
}

func (s *Server) request(r *client.Request) {
	if r.Client == 0 || r.Seq == 0 || r.Attempt == 0 {
		return
	}
	if r.Kind == client.KindWho {
		s.who(r)
		return
	}
	large := len(r.Command) > s.cfg.MaxCommand
	if r.Kind == client.KindRead {
		switch {
		case r.Hops > 0:
		case large:
			s.tooLarge(r)
		default:
			s.read(r)
		}
		return
	}
	e := statemachine.Envelope{
		Kind: envelopeKind(r), Client: r.Client, Seq: r.Seq, Stamp: s.stamp(),
		Session: r.Session, Prev: r.Prev, Ack: r.Ack, Command: r.Command,
	}
	if e.Kind == statemachine.EnvelopeCommand && (e.Session == 0 || e.Prev == 0 || e.Prev >= e.Seq || e.Ack == 0 || e.Ack > e.Seq) {
		return // clients do not send this, and the state machine would ignore it in the log
	}
	s.forgetAcknowledged(r)
	s.ackEarly(r.Client, r.Session, r.Ack)
	if s.taken(r) || s.recalled(r, &e) || s.lost(r) {
		return
	}
	// This check comes after those for known operations, because another server with a larger limit
	// may have proposed the command.
	if large {
		s.tooLarge(r)
		return
	}
	st := &s.status
	s.readStatus(st)
	if st.Role != raft.StateLeader {
		s.route(r, st.Lead)
		return
	}
	// Check for room before the proposal. A refusal afterwards would claim that the command is not
	// in any log.
	if !s.room(r) {
		s.busy(r)
		return
	}
	if index, ok := s.proposals.has(r.Client, r.Seq, st.Term); ok {
		s.wait(r, index, st.Term)
		s.counters.Suppressed++
		return
	}
	if s.keepEarly(r, st.Term) {
		s.wait(r, 0, 0)
		return
	}
	s.envelope = statemachine.AppendEnvelope(s.envelope[:0], &e)
	index, term, err := s.core.Propose(s.now, s.envelope)
	if s.asked != nil {
		s.asked.Proposed(index, term, err)
	}
	if err != nil {
		// This attempt is not in any log. An earlier one may be, so its client continues to wait.
		if now := s.core.Status(); now.Role != raft.StateLeader {
			s.route(r, now.Lead)
		} else {
			s.busy(r)
			s.makeRoom(r)
		}
		return
	}
	if index <= s.applied.Index {
		// The server would never forget a proposal with a wrong index, and it would block every
		// later attempt.
		panic(fmt.Sprintf("server: n%d: the core has proposed a command as entry %d, but entry %d is applied", s.cfg.Raft.ID, index, s.applied.Index))
	}
	s.wait(r, index, term)
	s.proposals.add(proposed{index: index, term: term, client: r.Client, seq: r.Seq})
	s.counters.Proposed++
}

// stamp returns the log time for a new entry. The leader continues log time from its value when it
// began to lead, by its own clock. The clocks of two servers are unrelated, so log time stands
// still between two leaders. Sessions live longer by that time.
func (s *Server) stamp() int64 {
	if known := s.sessions.LogTime(); s.now+s.epoch < known {
		s.epoch = known - s.now // entries of an earlier leader were applied in the meantime
	}
	return s.now + s.epoch
}

func envelopeKind(r *client.Request) statemachine.EnvelopeKind {
	if r.Kind == client.KindOpen {
		return statemachine.EnvelopeOpen
	}
	return statemachine.EnvelopeCommand
}

// recalled handles a request whose outcome the state machine already knows, and reports whether r
// was one. If r was forwarded and is done, the server that accepted it from the client answers it,
// because that server applies the operation too.
func (s *Server) recalled(r *client.Request, e *statemachine.Envelope) bool {
	o, ok := s.sessions.Recall(e)
	if !ok {
		return false
	}
	switch o.Status {
	case statemachine.StatusRepeated:
		if r.Hops == 0 {
			s.answer(&o, r.Attempt, r.Via)
			s.counters.AnsweredFromSession++
		}
	case statemachine.StatusWaiting:
		// The operation is in the log, and waits for earlier operations of its session. Another
		// proposal would not help.
		if !s.room(r) {
			s.busy(r)
			break
		}
		s.wait(r, 0, 0)
		s.counters.Suppressed++
	default:
		// If the session has expired, or the operation came too early, reject tells the client. The
		// result of an old operation is no longer known, so reject sends no reply.
		s.reject(&o, r.Attempt, r.Via)
	}
	return true
}

// route forwards r to the leader, redirects the client, keeps r for the next leader, or refuses it.
func (s *Server) route(r *client.Request, lead uint64) {
	switch {
	case (lead == raft.None || lead == s.cfg.Raft.ID) && s.retains(r) && s.room(r) && s.retain(r):
		s.wait(r, 0, 0)
		s.held.leader = raft.None
		s.counters.Held++
	case lead == raft.None || lead == s.cfg.Raft.ID:
		s.refuse(r, client.ReplyUnavailable, 0)
		s.counters.Unavailable++
	case !s.cfg.Forward || r.Hops > 0:
		s.redirect(r, lead)
	case !s.room(r):
		s.busy(r)
	default:
		s.wait(r, 0, 0)
		s.retain(r)
		s.forwardOnce(lead, r)
		s.counters.Forwarded++
	}
}

// redirect tells the client to ask the leader.
func (s *Server) redirect(r *client.Request, lead uint64) {
	s.refuse(r, client.ReplyRedirect, lead)
	s.counters.Redirected++
}

// who answers with the leader that this server knows, its term, and the members.
func (s *Server) who(r *client.Request) {
	if r.Hops > 0 {
		return
	}
	st := s.core.Status()
	s.reply = client.Reply{
		Client: r.Client, Seq: r.Seq, Attempt: r.Attempt, Via: r.Via, Status: client.ReplyWho, Leader: st.Lead, Term: st.Term,
		Members: s.listMembers(),
	}
	s.host.SendReply(&s.reply)
	s.counters.Told++
}
