package server

import (
	"errors"

	"raftsim/raft"
	"raftsim/raft/client"
)

// reads has the reads that wait for an index from the core, or for the state machine to reach that
// index. Each read has a row, and a context under which the core knows it. The context is a rising
// number, followed by the number of the row in the lowest bits.
type reads struct {
	pending   table[read]
	contexts  uint64 // made so far
	confirmed int    // reads whose index is known
}

type read struct {
	context   uint64 // of the last question
	oldest    uint64 // context of the oldest question whose answer counts
	questions int    // that the server has asked for this read, at most maxIgnored
	index     uint64 // the state must contain the entries up to here
	confirmed bool
	attempt   uint32
	via       uint64 // the front end that forwarded that attempt
	heard     int64  // when the client last asked
	query     []byte // a copy; the buffer stays with the row
}

// maxIgnored is the number of questions for the index of a read after which the answer to an earlier
// question counts, too. It is as good, because the read began before all questions. Without this, a
// client that repeats a read faster than the leader answers would never get a result.
const maxIgnored = 8

// readRowBits is the number of bits of a context that name the row. They leave 2^48 reads until the
// next restart of the server.
const readRowBits = 16

// read handles a read that bypasses the log.
//
//   - ReadStale and ReadSequential are answered from the state of this server, as soon as it is as
//     new as what the client has seen (Request.Index).
//   - ReadFollower asks the core for an index. Every server accepts it.
//   - ReadLeader and ReadLease are for the leader. A server that forwards requests does not forward
//     such a read. Its core asks the leader for the index, and the server answers the client
//     itself. A server that does not forward requests redirects the client, and so does one whose
//     core cannot ask the leader.
func (s *Server) read(r *client.Request) {
	if r.Read.Own() && r.Index <= s.applied.Index {
		s.answerRead(r.Client, r.Seq, r.Attempt, r.Via, r.Command)
		return
	}
	lead := s.core.Status().Lead
	if !r.Read.Local() && lead != s.cfg.Raft.ID && !s.cfg.Forward {
		if lead == raft.None {
			s.refuseRead(r.Client, r.Seq, r.Attempt, r.Via)
		} else {
			s.redirect(r, lead)
		}
		return
	}
	i := s.reads.pending.find(r.Client, r.Seq)
	switch {
	case i != noRow && s.reads.pending.rows[i].value.confirmed:
		// This is another attempt of a read with a known index. That index is valid for it too,
		// because the read began before the core returned the index. The client may have seen a
		// later one since.
		old := &s.reads.pending.rows[i].value
		old.index = max(old.index, r.Index)
		if old.heard = s.now; r.Attempt >= old.attempt {
			old.attempt, old.via = r.Attempt, r.Via
		}
		return
	case i == noRow && !s.readRoom():
		s.busy(r)
		return
	case i == noRow:
		i = s.reads.pending.add(r.Client, r.Seq)
		s.reads.pending.rows[i].value.attempt = 0
		s.reads.pending.rows[i].value.questions = 0
	}
	// The question of an earlier attempt may be lost, so each attempt asks again. The server
	// ignores the answer to an earlier question, but not for ever: see maxIgnored.
	s.reads.contexts++
	n := &s.reads.pending.rows[i].value
	n.context = s.reads.contexts<<readRowBits | uint64(i)
	if n.questions < maxIgnored {
		n.oldest = n.context
		n.questions++
	}
	n.index, n.confirmed, n.heard = r.Index, false, s.now
	if r.Attempt >= n.attempt {
		n.attempt, n.via = r.Attempt, r.Via
	}
	n.query = append(n.query[:0], r.Command...)
	if r.Read.Own() {
		n.confirmed = true
		s.reads.confirmed++
		if s.waiter != nil && lead != s.cfg.Raft.ID {
			// The read does not wait for this answer. It tells this server the commit index, which
			// it might otherwise learn only with the next heartbeat.
			_ = s.askIndex(n.context, false)
		}
		return
	}
	err := s.askIndex(n.context, r.Read == client.ReadLease)
	switch {
	case err == nil:
		return
	case errors.Is(err, raft.ErrNotLeader) && lead != raft.None && lead != s.cfg.Raft.ID:
		s.redirect(r, lead)
	default:
		s.refuseRead(r.Client, r.Seq, n.attempt, n.via)
	}
	s.reads.pending.remove(i)
}

// askIndex asks the core for the index of a read.
func (s *Server) askIndex(context uint64, lease bool) error {
	err := s.core.ReadIndex(s.now, context, lease)
	if s.asked != nil {
		s.asked.ReadAsked(context, err)
	}
	return err
}

// readRoom reports whether there is room for another read. If there is none, it removes the read
// whose client has been silent longest, if that was long enough ago. That client has given up, or
// its question was lost. At the limit this costs O(waiting reads).
func (s *Server) readRoom() bool {
	t := &s.reads.pending
	if t.len() < s.cfg.MaxReads {
		return true
	}
	oldest := noRow
	for i := range t.rows {
		if r := &t.rows[i]; r.client != 0 && (oldest == noRow || r.value.heard < t.rows[oldest].value.heard) {
			oldest = int32(i)
		}
	}
	if !s.impatient(t.rows[oldest].value.heard) {
		return false
	}
	s.forgetRead(oldest)
	return true
}

func (s *Server) forgetRead(i int32) {
	if s.reads.pending.rows[i].value.confirmed {
		s.reads.confirmed--
	}
	s.reads.pending.remove(i)
}

// readable handles the core's answers to ReadIndex.
func (s *Server) readable(answers []raft.ReadState) {
	for _, a := range answers {
		i := int32(a.Context & (1<<readRowBits - 1))
		if int(i) >= len(s.reads.pending.rows) {
			continue
		}
		r := &s.reads.pending.rows[i]
		if r.client == 0 || a.Context < r.value.oldest || a.Context > r.value.context || r.value.confirmed {
			continue
		}
		if a.Refused {
			s.refuseRead(r.client, r.seq, r.value.attempt, r.value.via)
			s.reads.pending.remove(i)
			continue
		}
		r.value.index, r.value.confirmed = max(r.value.index, a.Index), true
		if s.observer != nil {
			s.observer.ReadConfirmed(r.client, r.seq, s.term)
		}
		s.reads.confirmed++
	}
	s.serveReads()
}

// serveReads answers the reads whose index the state machine has reached. It costs O(waiting reads)
// if any of them has an index.
func (s *Server) serveReads() {
	if s.reads.confirmed == 0 {
		return
	}
	t := &s.reads.pending
	for i := range t.rows {
		r := &t.rows[i]
		if r.client == 0 || !r.value.confirmed || r.value.index > s.applied.Index {
			continue
		}
		s.answerRead(r.client, r.seq, r.value.attempt, r.value.via, r.value.query)
		s.forgetRead(int32(i))
	}
}

// answerRead answers a read from the current state.
func (s *Server) answerRead(id, seq uint64, attempt uint32, via uint64, query []byte) {
	result, ok := s.sessions.Query(query, s.result[:0])
	s.result = result
	if !ok {
		s.refuseRead(id, seq, attempt, via)
		return
	}
	s.reply = client.Reply{
		Client: id, Seq: seq, Attempt: attempt, Via: via, Status: client.ReplyOK, Result: result, Index: s.applied.Index,
		Leader: s.core.Status().Lead, // the client can send its next read there
	}
	s.host.SendReply(&s.reply)
	s.counters.Reads++
}

// refuseRead tells the client that this server did nothing, so that it tries again.
func (s *Server) refuseRead(id, seq uint64, attempt uint32, via uint64) {
	s.reply = client.Reply{Client: id, Seq: seq, Attempt: attempt, Via: via, Status: client.ReplyUnavailable}
	s.host.SendReply(&s.reply)
	s.counters.ReadsRefused++
}
