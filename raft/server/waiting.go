package server

import (
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
)

// waiter is an operation that this server must answer.
type waiter struct {
	attempt uint32 // the latest
	via     uint64 // the front end that forwarded that attempt
	kind    statemachine.EnvelopeKind
	session uint64
	heard   int64  // when the client last asked
	heardIn uint64 // the server's term at that time
	// index and term are those of the entry with the latest attempt. index is 0 if this server did
	// not propose that attempt, or if there are several copies of it, because then the loss of one
	// copy proves nothing.
	index, term uint64
}

// patience is the number of election timeouts after which a silent client may lose its place to
// another one.
const patience = 64

// impatient reports whether a client that was last heard at this time may lose its place.
func (s *Server) impatient(heard int64) bool {
	return (s.now-heard)/patience >= int64(s.cfg.Raft.ElectionTimeout)
}

// room reports whether this server can accept an operation that it must answer. If all places are
// taken, an operation may take the place of another one, which then gets no answer. That is always
// allowed. It takes the place of a later operation of the same client, because servers answer that
// one after it. If later operations filled all places, the earlier ones would be refused, and all
// would wait for ever. A request for a session takes the place of an earlier one, because a client
// that asks again has given that up. Or the operation takes the place of the client that has been
// silent longest, because clients may go away for good, or of one that an earlier leader has left behind.
// At the limit this costs O(waiting clients).
func (s *Server) room(r *client.Request) bool {
	if r.Hops > 0 || s.waiting.len() < s.cfg.MaxWaiting || s.waiting.find(r.Client, r.Seq) != noRow {
		return true
	}
	if last := s.lastAfter(r); last != noRow {
		s.waiting.remove(last)
		return true
	}
	if old := s.earlierOpening(r); old != noRow {
		s.waiting.remove(old)
		return true
	}
	oldest := noRow
	for i := range s.waiting.rows {
		w := &s.waiting.rows[i]
		if w.client != 0 && (oldest == noRow || w.value.heard < s.waiting.rows[oldest].value.heard) {
			oldest = int32(i)
		}
	}
	if w := &s.waiting.rows[oldest].value; !s.impatient(w.heard) && !s.isLeftBehind(w) {
		return false
	}
	s.waiting.remove(oldest)
	return true
}

// isLeftBehind reports whether a leader has waited for an election timeout for an operation that it has forwarded in an
// earlier term. Its client avoids a server that was silent. If such operations had all places, no client would be served.
func (s *Server) isLeftBehind(w *waiter) bool {
	st := s.core.Status()
	isOfEarlierLeader := w.index == 0 && w.heardIn < st.Term
	return st.Role == raft.StateLeader && isOfEarlierLeader && s.now-w.heard >= int64(s.cfg.Raft.ElectionTimeout)
}

// makeRoom frees the place of an operation that was refused, if all places are taken. Its client may
// have given it up, and would then keep the place from others. An entry that this server has
// proposed for it will be committed or lost soon, so that operation keeps its place.
func (s *Server) makeRoom(r *client.Request) {
	if r.Hops > 0 || s.waiting.len() < s.cfg.MaxWaiting {
		return
	}
	if i := s.waiting.find(r.Client, r.Seq); i != noRow && s.waiting.rows[i].value.index == 0 {
		s.waiting.remove(i)
	}
}

// earlierOpening returns an earlier request for a session of the client of r if r is one too, or noRow.
// If the client may have restarted, it also returns an earlier command, whose start may be gone.
func (s *Server) earlierOpening(r *client.Request) int32 {
	if r.Kind != client.KindOpen {
		return noRow
	}
	mayBeRestart := client.Generation(r.Seq) > 0
	for i := s.waiting.first(r.Client); i != noRow; i = s.waiting.rows[i].next {
		w := &s.waiting.rows[i]
		if w.seq < r.Seq && (mayBeRestart || w.value.kind == statemachine.EnvelopeOpen) {
			return i
		}
	}
	return noRow
}

// lastAfter returns the last waiting operation of the client of r that is later than r, or noRow.
func (s *Server) lastAfter(r *client.Request) int32 {
	last, seq := noRow, r.Seq
	for i := s.waiting.first(r.Client); i != noRow; i = s.waiting.rows[i].next {
		if s.waiting.rows[i].seq > seq {
			last, seq = i, s.waiting.rows[i].seq
		}
	}
	return last
}

// wait records that this server must answer r, if r came from a client and not from another server.
// The caller has checked that there is room. index and term are those of the entry that the server
// has just proposed, or 0.
func (s *Server) wait(r *client.Request, index, term uint64) {
	if r.Hops > 0 {
		return
	}
	i, heardIn := s.waiting.find(r.Client, r.Seq), s.core.Status().Term
	if i == noRow {
		i = s.waiting.add(r.Client, r.Seq)
		s.waiting.rows[i].value = waiter{
			attempt: r.Attempt, via: r.Via, kind: envelopeKind(r), session: r.Session, heard: s.now, heardIn: heardIn, index: index, term: term,
		}
		return
	}
	w := &s.waiting.rows[i].value
	w.heard, w.heardIn = s.now, heardIn
	switch {
	case r.Attempt > w.attempt:
		w.attempt, w.via, w.index, w.term = r.Attempt, r.Via, index, term
	case r.Attempt < w.attempt || index == w.index && term == w.term:
		// An old attempt, whose loss proves nothing about the latest one, or nothing new.
	default:
		w.index = 0 // another copy of the same attempt, in this log or in that of another server
	}
}

// forgetAcknowledged forgets the operations that the client of r no longer waits for. A command of an
// earlier session must not remove losses: it may be from an earlier start with higher numbers.
func (s *Server) forgetAcknowledged(r *client.Request) {
	s.waiting.removeBelow(r.Client, r.Ack)
	if s.losses.len() > 0 && r.Session >= s.sessions.Of(r.Client).ID {
		s.losses.removeBelow(r.Client, r.Ack)
	}
}

// answer sends the result of an operation to its client.
func (s *Server) answer(o *statemachine.Outcome, attempt uint32, via uint64) {
	s.reply = client.Reply{
		Client: o.Client, Seq: o.Seq, Attempt: attempt, Via: via, Status: client.ReplyOK, Result: o.Result, Index: s.applied.Index,
		Leader: s.core.Status().Lead, // the client can send its next command there
	}
	if o.Kind == statemachine.EnvelopeOpen {
		s.reply.Session = o.Session
	}
	s.host.SendReply(&s.reply)
}

// reject tells a client that this attempt was not executed and will not be, if the outcome proves
// that.
func (s *Server) reject(o *statemachine.Outcome, attempt uint32, via uint64) {
	switch o.Status {
	case statemachine.StatusExpired:
		s.reply = client.Reply{Client: o.Client, Seq: o.Seq, Attempt: attempt, Via: via, Status: client.ReplyExpired, Index: s.applied.Index}
		s.host.SendReply(&s.reply)
		s.counters.Expired++
	case statemachine.StatusTooEarly:
		s.dropped(o.Client, o.Seq, attempt, via)
	}
}

// loss is an attempt that the server reported as lost. Until the client continues, no late copy of
// it may get into a log. Config.MaxWaiting bounds the number of losses.
type loss struct {
	attempt uint32
	at      int64
}

// dropped tells a client that this attempt was lost: no state machine will ever execute it. If
// there is no room to remember this, the server cannot promise it, and only asks the client to try
// again.
func (s *Server) dropped(id, seq uint64, attempt uint32, via uint64) {
	s.reply = client.Reply{Client: id, Seq: seq, Attempt: attempt, Via: via, Status: client.ReplyDropped}
	if !s.noteLoss(id, seq, attempt) {
		s.reply.Status = client.ReplyUnavailable
	}
	s.host.SendReply(&s.reply)
	s.counters.Dropped++
}

func (s *Server) noteLoss(id, seq uint64, attempt uint32) bool {
	t := &s.losses
	i := t.find(id, seq)
	if i == noRow && t.len() >= s.cfg.MaxWaiting {
		for k := range t.rows {
			if r := &t.rows[k]; r.client != 0 && s.impatient(r.value.at) {
				t.remove(int32(k))
			}
		}
		if t.len() >= s.cfg.MaxWaiting {
			return false
		}
	}
	if i == noRow {
		i = t.add(id, seq)
	}
	t.rows[i].value = loss{attempt, s.now}
	return true
}

// lost reports whether r is another copy of a lost attempt. If it is, lost repeats the answer.
func (s *Server) lost(r *client.Request) bool {
	if s.losses.len() == 0 || r.Hops > 0 {
		return false
	}
	i := s.losses.find(r.Client, r.Seq)
	if i == noRow || s.losses.rows[i].value.attempt != r.Attempt {
		return false
	}
	s.dropped(r.Client, r.Seq, r.Attempt, r.Via)
	return true
}

// refuse tells the client that this server has not acted on r.
func (s *Server) refuse(r *client.Request, status client.ReplyStatus, leader uint64) {
	s.reply = client.Reply{Client: r.Client, Seq: r.Seq, Attempt: r.Attempt, Via: r.Via, Status: status, Leader: leader}
	s.host.SendReply(&s.reply)
}

// tooLarge tells the client that this server will never accept r.
func (s *Server) tooLarge(r *client.Request) {
	s.refuse(r, client.ReplyTooLarge, 0)
	s.counters.TooLarge++
}

// busy tells the client that this server has no room for r.
func (s *Server) busy(r *client.Request) {
	s.refuse(r, client.ReplyBusy, 0)
	s.counters.Busy++
}
