package server

import (
	"raftsim/raft"
)

// turn takes Readies from the core and carries them out until the core has no more.
func (s *Server) turn() {
	s.closeGaps()
	for s.phase == phaseRunning && s.core.HasReady() {
		rd := s.core.Ready()
		st := &s.status
		s.readStatus(st)
		if s.observer != nil {
			s.observer.Turn(rd, st)
		}
		if !s.note(st) || len(rd.Chunks) > 0 && !s.keep(rd.Chunks) || rd.Ticket != 0 && !s.persist(rd) {
			return
		}
		for i := range rd.Messages {
			s.send(&rd.Messages[i])
		}
		for i := range rd.Dependent {
			if s.issued == s.durable {
				s.send(&rd.Dependent[i])
			} else {
				s.hold(&rd.Dependent[i])
			}
		}
		if s.phase == phaseHalted || len(rd.Messages)+len(rd.Dependent) > 0 && !s.moment(MomentSent) {
			return
		}
		if len(rd.Committed) > 0 && !s.commit(rd.Committed) {
			return
		}
		if len(rd.Reads) > 0 {
			s.readable(rd.Reads)
		}
		if rd.WantsSnapshot {
			_ = s.force() // after a refusal, the core asks again
		}
		if s.phase != phaseRunning {
			return
		}
		s.reforward(st)
		s.closeGaps()
		if !s.compact(st.FirstIndex) {
			return
		}
	}
}

// note records the role and term of a turn. It reports whether the server is still alive.
func (s *Server) note(st *raft.Status) bool {
	leading := st.Role == raft.StateLeader
	same := leading == s.leading && st.Term == s.term
	s.leading, s.term = leading, st.Term
	if same {
		return true
	}
	s.proposals.deposed()
	s.epoch = s.sessions.LogTime() - s.now
	if !leading {
		return true
	}
	if !s.moment(MomentElected) {
		return false
	}
	s.announce()
	return true
}

// send sends a message, unless the server has halted.
func (s *Server) send(m *raft.Message) {
	if s.phase == phaseHalted {
		return
	}
	if m.Type == raft.MsgSnap {
		s.sendChunk(m)
		return
	}
	s.host.SendMessage(m)
}
