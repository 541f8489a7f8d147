package watch

import (
	"fmt"

	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

func (s *story) requestArrived(n *Server, r *client.Request) {
	if s == nil || r.Kind == client.KindWho {
		return
	}
	seq := workload.Operation(r.Seq)
	by := fmt.Sprintf("c%d", r.Client)
	if r.Hops > 0 {
		by = fmt.Sprintf("n%d", r.Origin)
	}
	s.addClause(n.proc, handled(r.Client, seq), "gets %s from %s", s.operationText(r.Kind == client.KindOpen, r.Client, seq), by)
	s.asked = turn{s.watcher.run.Now(), n.proc}
	if r.Read == client.ReadLease {
		s.leaseRead = operation{r.Client, seq}
	}
}

// readConfirmed is called when the server knows which state a read that bypasses the log must see.
func (s *story) readConfirmed(n *Server, id, seq uint64) {
	if s == nil {
		return
	}
	s.startLine(n.proc)
	switch last := s.justReceived(n); {
	case n.status.Role != raft.StateLeader && s.justAsked(n): // no answer can have arrived since
		s.addClause(n.proc, as(kind.ConfirmedRead).about(id, seq), "takes a read index, without waiting for a leader")
	case n.status.Role != raft.StateLeader && last.kind == raft.MsgReadIndexResp:
		s.addClause(n.proc, as(kind.ConfirmedRead, "peer", sim.ProcID(last.from)).about(id, seq), "receives the read index from n%d", last.from)
	case n.status.Role != raft.StateLeader:
		s.addClause(n.proc, as(kind.ConfirmedRead).about(id, seq), "takes a read index")
	case s.leaseRead == operation{id, seq} && s.watcher.config.Raft.LeaseReads: // the server did not have to ask other servers
		s.addClause(n.proc, as(kind.UsedLease, "term", n.status.Term).about(id, seq), "relies on its lease")
	default:
		s.leadershipConfirmed(n)
	}
}

// justAsked reports whether the server is handling the read itself, and not an answer of another
// server.
func (s *story) justAsked(n *Server) bool { return s.asked == turn{s.watcher.run.Now(), n.proc} }

func (s *story) leadershipConfirmed(n *Server) {
	if s.startLine(n.proc); !s.saidLeads {
		s.saidLeads = true
		confirmed := as(kind.ConfirmedRead, "term", n.status.Term)
		switch last := s.justReceived(n); {
		case !s.justAsked(n) && last.from != 0:
			s.addClause(n.proc, confirmed, "believes that it still leads, after a message from n%d", last.from)
		case !s.justAsked(n):
			s.addClause(n.proc, confirmed, "believes that it still leads")
		case s.watcher.run.Voters() == faults.SideOf(n.proc):
			s.addClause(n.proc, confirmed, "still leads: it is the only voter")
		default: // no answer can have arrived since
			s.addClause(n.proc, confirmed, "assumes that it still leads, without waiting for other servers")
		}
	}
}

func (s *story) requestForwarded(n *Server, to uint64, r *client.Request) {
	if s != nil {
		seq := workload.Operation(r.Seq)
		s.addClause(n.proc, handled(r.Client, seq).with("peer", sim.ProcID(to)), "forwards c%d#%d to %s", r.Client, seq, s.receiverText(n, to))
	}
}

func (s *story) replySent(n *Server, r *client.Reply) {
	if s == nil {
		return
	}
	if r.Status == client.ReplyWho {
		return
	}
	seq := workload.Operation(r.Seq)
	what := fmt.Sprintf("c%d#%d", r.Client, seq)
	if s.watcher.run.Blocked(n.proc, stage.ClientBase+sim.ProcID(r.Client)) {
		what += " (cut off)"
	}
	reply := handled(r.Client, seq).with("reply", r.Status.String())
	switch r.Status {
	case client.ReplyOK:
		s.addClause(n.proc, reply, "answers %s", what)
	case client.ReplyRedirect:
		s.addClause(n.proc, reply, "tells %s that n%d leads", what, r.Leader)
	case client.ReplyDropped:
		s.addClause(n.proc, reply, "tells %s that this attempt is lost", what)
	case client.ReplyExpired:
		s.addClause(n.proc, reply, "tells %s that its session has expired", what)
	case client.ReplyTaken:
		s.addClause(n.proc, reply, "tells %s that its id has a session, so it must use higher numbers", what)
	case client.ReplyUnavailable:
		s.addClause(n.proc, reply.routine(), "knows no leader: %s must be retried", what)
	default:
		s.addClause(n.proc, reply, "is busy, and refuses %s", what)
	}
}
