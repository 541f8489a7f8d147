package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// This file follows requests on their way through servers and fronts, and reports them to the judge
// of routes.

// requestResponse counts the actions of a server on the request that it is handling.
type requestResponse struct{ forwards, replies int }

// reportMisrouted records the violation of a request that took a wrong way.
func (w *Watcher) reportMisrouted(by sim.ProcID, broken, what string, to, believed, id, seq uint64) {
	name := fmt.Sprintf("n%d", by)
	if by > stage.FrontBase {
		name = fmt.Sprintf("f%d", by-stage.FrontBase)
	}
	w.AddFinding(checker.Routing, broken, uint64(by), fmt.Sprintf("%s %s n%d, although it knows n%d as the leader (c%d#%d)", name, what, to, believed, id, seq))
}

// routedRequestArrived is called when a request has arrived at a server.
func (n *Server) routedRequestArrived(r *client.Request) {
	n.response = requestResponse{}
	if r.Kind != client.KindCommand && r.Kind != client.KindOpen {
		return
	}
	routes := &n.watcher.routes
	if r.Hops == 0 {
		routes.Took(n.ID, r.Client, workload.Operation(r.Seq))
	}
	if r.Kind == client.KindOpen {
		routes.Opens(r.Client, workload.Operation(r.Seq))
	}
	routes.Waits(r.Client, workload.Operation(r.Ack))
}

// judgeForward checks the server that a request is forwarded to.
func (n *Server) judgeForward(to uint64, r *client.Request) {
	n.response.forwards++
	leader := n.Host.Status().Lead
	if broken := n.watcher.routes.Forwarded(n.ID, to, leader, r.Client, workload.Operation(r.Seq)); broken != "" {
		n.watcher.reportMisrouted(n.Proc, broken, "forwards to", to, leader, r.Client, workload.Operation(r.Seq))
	}
}

// judgeReplyRoute checks whether this server may send this reply.
func (n *Server) judgeReplyRoute(r *client.Reply) {
	w := n.watcher
	n.response.replies++
	switch r.Status {
	case client.ReplyOK:
		if r.Session != 0 || w.Config.Session.Asked(r.Client, workload.Operation(r.Seq)) == client.ReadLog {
			if broken := w.routes.Answered(n.ID, r.Client, workload.Operation(r.Seq)); broken != "" {
				w.AddFinding(checker.Routing, broken, n.ID, fmt.Sprintf("n%d answers c%d's operation #%d, which was sent to another server", n.ID, r.Client, workload.Operation(r.Seq)))
			}
		}
		if r.Leader != 0 {
			n.judgeNamedLeader(r)
		}
	case client.ReplyRedirect, client.ReplyWho:
		n.judgeNamedLeader(r)
	}
}

// judgeNamedLeader checks the leader that a server names to a client.
func (n *Server) judgeNamedLeader(r *client.Reply) {
	leader := n.Host.Status().Lead
	if broken := n.watcher.routes.Named(n.ID, r.Leader, leader, r.Status == client.ReplyRedirect); broken != "" {
		n.watcher.reportMisrouted(n.Proc, broken, "names", r.Leader, leader, r.Client, workload.Operation(r.Seq))
	}
}

// judgeSwallowedRequest checks whether a server that does not lead has forwarded or answered a
// command. It need not do so if the operation is already over, or waits in the state machine for
// the previous one. It may also keep the command for the next leader if it knows no leader. Only
// the judge of states knows which operations are over.
func (n *Server) judgeSwallowedRequest(r *client.Request) {
	w := n.watcher
	if w.Config.NoStates || r.Kind != client.KindCommand || n.response != (requestResponse{}) || n.Host.Dying() || !n.Host.Running() || n.Status.Role == raft.StateLeader {
		return
	}
	st := n.Host.Status()
	if st.Role == raft.StateLeader || r.Hops == 0 && w.Config.Server.Reforward > 0 && (st.Lead == raft.None || n.Status.Lead == raft.None) {
		return
	}
	if w.routes.Forgotten(r.Client, workload.Operation(r.Seq)) || w.Checker.TookEffect(r.Client, workload.Operation(r.Seq)) {
		return
	}
	if !w.Checker.TookEffect(r.Client, workload.Operation(r.Prev)) && !w.routes.Begins(r.Client, workload.Operation(r.Prev)) {
		return
	}
	w.AddFinding(checker.Routing, "request-swallowed", n.ID,
		fmt.Sprintf("n%d is not the leader and neither forwarded nor answered c%d's request (#%d.%d, forwarded %d times)", n.ID, r.Client, workload.Operation(r.Seq), r.Attempt, r.Hops))
}

// judgeBalancing checks the server that a front sends a request to. A balancer that has recently
// heard from the leader must send it every request that only a leader can answer.
func (f *Front) judgeBalancing(to uint64, r *client.Request) {
	w := f.watcher
	if w.Config.Front.Mode != front.Balancer || r.Kind == client.KindRead && (r.Read == client.ReadFollower || r.Read.Own()) {
		return
	}
	if leader := f.announcedLeader(); leader != 0 && to != leader {
		w.reportMisrouted(f.proc, "balanced-elsewhere", "sends to", to, leader, r.Client, workload.Operation(r.Seq))
	}
}

// judgeNamedLeader checks the answer of a registry to a leader lookup.
func (f *Front) judgeNamedLeader(r *client.Reply) {
	if f.watcher.Config.Front.Mode != front.Registry || r.Status != client.ReplyWho {
		return
	}
	if leader := f.announcedLeader(); r.Leader != leader {
		f.watcher.reportMisrouted(f.proc, "named-elsewhere", "names", r.Leader, leader, r.Client, workload.Operation(r.Seq))
	}
}

func (f *Front) announcedLeader() uint64 {
	return f.announced.Leader(int64(f.watcher.Run.Now()), int64(f.watcher.Config.Front.KeepAlive))
}

// judgeQueueLength checks that a front keeps no more requests than allowed.
func (f *Front) judgeQueueLength(kept int) {
	if most := f.watcher.Config.Front.Queue; most > 0 && kept > most {
		f.watcher.AddFinding(checker.Bound, "front-queue", uint64(f.proc), fmt.Sprintf("f%d keeps %d requests, but may keep at most %d", f.proc-stage.FrontBase, kept, most))
	}
}
