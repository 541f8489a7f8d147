package story

import (
	"fmt"

	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

func (s *Story) RequestArrived(n *Server, r *client.Request) {
	if s == nil || r.Kind == client.KindWho {
		return
	}
	seq := workload.Operation(r.Seq)
	by := fmt.Sprintf("c%d", r.Client)
	if r.Hops > 0 {
		by = fmt.Sprintf("n%d", r.Origin)
	}
	s.addClause(n.Proc, handled(r.Client, seq), "gets %s from %s", s.operationText(r.Kind == client.KindOpen, r.Client, seq), by)
	s.asked = turn{s.run.Now(), n.Proc}
	if r.Read == client.ReadLease {
		s.leaseRead = operation{r.Client, seq}
	}
}

// ReadConfirmed is called when the server knows which state a read that bypasses the log must see.
func (s *Story) ReadConfirmed(n *Server, id, seq uint64) {
	if s == nil {
		return
	}
	s.startLine(n.Proc)
	switch last := s.justReceived(n); {
	case n.Status.Role != raft.StateLeader && s.justAsked(n): // no answer can have arrived since
		s.addClause(n.Proc, as(kind.ConfirmedRead).about(id, seq), "takes a read index, without waiting for a leader")
	case n.Status.Role != raft.StateLeader && last.kind == raft.MsgReadIndexResp:
		s.addClause(n.Proc, as(kind.ConfirmedRead, "peer", sim.ProcID(last.from)).about(id, seq), "receives the read index from n%d", last.from)
	case n.Status.Role != raft.StateLeader:
		s.addClause(n.Proc, as(kind.ConfirmedRead).about(id, seq), "takes a read index")
	case s.leaseRead == operation{id, seq} && s.config.LeaseReads: // the server did not have to ask other servers
		s.addClause(n.Proc, as(kind.UsedLease, "term", n.Status.Term).about(id, seq), "relies on its lease")
	default:
		s.leadershipConfirmed(n)
	}
}

// justAsked reports whether the server is handling the read itself, and not an answer of another
// server.
func (s *Story) justAsked(n *Server) bool { return s.asked == turn{s.run.Now(), n.Proc} }

func (s *Story) leadershipConfirmed(n *Server) {
	s.startLine(n.Proc)
	if !s.saidLeads {
		s.saidLeads = true
		text := "takes a read index as the leader"
		if s.justAsked(n) { // no answer can have arrived since
			text += ", without waiting for other servers"
		}
		s.addClause(n.Proc, as(kind.ConfirmedRead, "term", n.Status.Term), "%s", text)
	}
}

func (s *Story) RequestForwarded(n *Server, to uint64, r *client.Request) {
	if s != nil {
		seq := workload.Operation(r.Seq)
		s.addClause(n.Proc, handled(r.Client, seq).with("peer", sim.ProcID(to)), "forwards c%d#%d to %s", r.Client, seq, s.receiverText(n, to))
	}
}

func (s *Story) ReplySent(n *Server, r *client.Reply) {
	if s == nil {
		return
	}
	if r.Status == client.ReplyWho {
		return
	}
	seq := workload.Operation(r.Seq)
	what := fmt.Sprintf("c%d#%d", r.Client, seq)
	if s.run.Blocked(n.Proc, stage.ClientBase+sim.ProcID(r.Client)) {
		what += " (cut off)"
	}
	reply := handled(r.Client, seq).with("reply", r.Status.String())
	switch r.Status {
	case client.ReplyOK:
		s.addClause(n.Proc, reply, "answers %s", what)
	case client.ReplyRedirect:
		s.addClause(n.Proc, reply, "tells %s that n%d leads", what, r.Leader)
	case client.ReplyDropped:
		s.addClause(n.Proc, reply, "tells %s that this attempt is lost", what)
	case client.ReplyExpired:
		s.addClause(n.Proc, reply, "tells %s that its session has expired", what)
	case client.ReplyTaken:
		s.addClause(n.Proc, reply, "tells %s that its id has a session, so it must use higher numbers", what)
	case client.ReplyUnavailable:
		s.addClause(n.Proc, reply.routine(), "knows no leader: %s must be retried", what)
	default:
		s.addClause(n.Proc, reply, "is busy, and refuses %s", what)
	}
}
