package accounts

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// This file judges the limits of sessions from the entries of the log, when the first server applies them.
// A session ends exactly when log time is more than its TTL after its last entry. It keeps each result until
// its client acknowledges that, and accepts the numbers of its window.

// Sessions has the sessions after the last entry that any server has applied. A run begins with the zero value.
type Sessions struct {
	index   uint64
	lost    bool // the judges have missed an entry
	logTime int64
	ttl     int64
	clients [32]bookedSession // by id
}

type bookedSession struct {
	id     uint64 // 0: the client has no session
	opened uint64 // number of the request for it
	ack    uint64
	active int64 // log time of its last entry
}

// keepsResult reports whether no entry has made a session drop the result of a command so far. A later session of its
// client does not have it. The numbers cannot tell, because a client that restarts may continue with lower ones.
func (b *Sessions) keepsResult(id operationID, session uint64) bool {
	if b.lost || id.client >= uint64(len(b.clients)) {
		return false
	}
	s := &b.clients[id.client]
	return s.id != 0 && s.id == session && s.ack <= id.seq && (b.ttl == 0 || b.logTime-s.active <= b.ttl)
}

// judgeSessionLimits is called when a server has applied an entry.
func (n *Server) judgeSessionLimits(e *raft.Entry, outcomes []statemachine.Outcome) {
	b := n.sessions
	if e.Index <= b.index {
		return
	}
	b.lost, b.index, b.ttl = b.lost || e.Index != b.index+1, e.Index, int64(n.accounts.options.SessionTTL)
	var in statemachine.Envelope
	if b.lost || e.Type != raft.EntryNormal || len(e.Data) == 0 || statemachine.DecodeEnvelope(e.Data, &in) != nil {
		return
	}
	if b.logTime = max(b.logTime, in.Stamp); in.Client >= uint64(len(b.clients)) {
		return
	}
	s := &b.clients[in.Client]
	idle := b.logTime - s.active
	alive := s.id != 0 && (b.ttl == 0 || idle <= b.ttl)
	if !alive {
		s.id = 0
	}
	for i := range outcomes {
		o := &outcomes[i]
		if o.Client != in.Client || o.Seq != in.Seq || o.Kind != in.Kind {
			continue
		}
		if wrong := n.bookOutcome(s, &in, o.Status, o.Session); wrong != "" {
			n.Cluster.AddMarked(checker.Evidence{}.With(in.Client, workload.Operation(in.Seq)), checker.SessionOrder, "session-limit-missed", wrong, n.ID, fmt.Sprintf(
				"n%d applies c%d#%d in entry %d, and the session %s. The session was idle for %v of log time, and the TTL is %v",
				n.ID, in.Client, in.Seq, e.Index, wrong, time.Duration(idle), time.Duration(b.ttl)))
			b.lost = true
		}
	}
}

// bookOutcome updates a session from the outcome of an envelope. It returns what is wrong with the outcome,
// "" if nothing is.
func (n *Server) bookOutcome(s *bookedSession, in *statemachine.Envelope, status statemachine.Status, session uint64) string {
	now, opens := n.sessions.logTime, in.Kind == statemachine.EnvelopeOpen
	switch {
	case opens && status == statemachine.StatusApplied:
		repeated := s.id != 0 && s.opened == in.Seq
		if *s = (bookedSession{id: session, opened: in.Seq, ack: in.Seq, active: now}); repeated {
			return "has ended too early"
		}
		return ""
	case opens && s.id == 0, !opens && s.id != in.Session && status != statemachine.StatusExpired:
		return "should have ended"
	case opens && status != statemachine.StatusRepeated, !opens && s.id != in.Session:
		return ""
	}
	if s.active = now; !opens {
		s.ack = max(s.ack, in.Ack)
	}
	switch {
	case status == statemachine.StatusExpired:
		return "has ended too early"
	case status == statemachine.StatusTooEarly && in.Seq < s.ack+statemachine.Window:
		return "refuses a number within its window"
	case status == statemachine.StatusStale && in.Seq >= s.ack && n.Cluster.Checker.TookEffect(in.Client, workload.Operation(in.Seq)):
		return "has dropped a result that is not acknowledged"
	case status == statemachine.StatusRepeated && !opens && in.Seq < s.ack:
		return "keeps a result that is acknowledged"
	}
	return ""
}
