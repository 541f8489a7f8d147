package beliefs

import (
	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/sim"
)

// This file compares with the truth what a server tells clients and fronts, and what its counters say.

// newestAttempt is the last attempt of a client's newest operation.
type newestAttempt struct {
	seq, via   uint64
	attempt    uint32
	unanswered int  // requests for the operation, less its results
	read       bool // it bypasses the log
	certain    bool // all attempts came in order and from the client, and the server refused none
}

// seenCounts counts what a process was seen to do.
type seenCounts struct {
	replies                                          [client.ReplyTaken + 1]uint64 // by status
	proposed, forwards, snapshots, installed, chunks uint64
}

// RequestForwarded is called when the server forwards a request.
func (n *Server) RequestForwarded() { n.beliefs.seen.forwards++ }

// ChunkSent is called when the server sends a part of a snapshot.
func (n *Server) ChunkSent() { n.beliefs.seen.chunks++ }

// RequestArrived is called before the server handles a request.
func (n *Server) RequestArrived(r *client.Request) {
	if a := &n.beliefs.attempts[r.Client%32]; r.Kind != client.KindWho && r.Seq >= a.seq {
		inOrder := r.Seq > a.seq || a.certain && (r.Attempt > a.attempt || r.Attempt == a.attempt && r.Via == a.via)
		if r.Seq > a.seq {
			a.unanswered = 0
		}
		*a = newestAttempt{r.Seq, r.Via, r.Attempt, a.unanswered + 1, r.Kind == client.KindRead, inOrder && r.Hops == 0}
	}
}

// ReplySent checks a reply against the comments of client.Reply.
func (n *Server) ReplySent(r *client.Reply) {
	w, b := n.Cluster, &n.beliefs
	if !n.truths.judged || r.Status > client.ReplyTaken {
		return
	}
	b.seen.replies[r.Status]++
	if r.Status == client.ReplyWho {
		if term := n.Host.Status().Term; r.Term != term {
			n.Violated(checker.Routing, "reply-untrue", "tells c%d that it is in term %d; it is in term %d", r.Client, r.Term, term)
		}
		n.judgeMembers(r.Members)
		return
	}
	a := &b.attempts[r.Client%32]
	switch ok := r.Status == client.ReplyOK; {
	case (ok || r.Status == client.ReplyExpired) && r.Index != b.applied:
		n.Violated(checker.Routing, "reply-untrue", "answers c%d#%d and names entry %d as the last that it has applied; that is entry %d", r.Client, r.Seq, r.Index, b.applied)
	case ok && a.seq == r.Seq && a.certain && (r.Attempt != a.attempt || r.Via != a.via):
		n.Violated(checker.Routing, "reply-untrue", "answers attempt %d of c%d#%d by way of %d; the newest attempt is %d, and came by way of %d", r.Attempt, r.Client, r.Seq, r.Via, a.attempt, a.via)
	case ok && r.Leader == raft.None:
		if lead := n.Host.Status().Lead; lead != raft.None {
			n.Violated(checker.Routing, "reply-untrue", "answers c%d#%d and says that it knows no leader, but it knows n%d", r.Client, r.Seq, lead)
		}
	case r.Status == client.ReplyUnavailable && n.others.IsUntouched(r.Client, r.Seq) && w.Config.Server.MaxWaiting >= facts.ManyWaiting && !w.Config.NoDuties:
		if lead := n.Host.Status().Lead; lead != raft.None && lead != n.ID {
			n.Violated(checker.Routing, "reply-untrue", "refuses c%d#%d because it knows no leader, but it follows n%d", r.Client, r.Seq, lead)
		}
	}
	if a.seq != r.Seq {
		return
	}
	a.certain = false
	if a.read && r.Status == client.ReplyOK { // a leader may answer a command once more for a copy that it has kept
		if a.unanswered--; a.unanswered < 0 {
			n.Violated(checker.Routing, "answered-twice", "sends the result of c%d#%d more often than it was asked for it", r.Client, r.Seq)
		}
	}
}

// BeaconMade is called with a beacon that the server sends to a front.
func (n *Server) BeaconMade(b *client.Beacon) {
	if !n.truths.judged {
		return
	}
	if st := n.Host.Status(); b.Leader != n.ID || st.Role != raft.StateLeader || b.Term != st.Term {
		n.Violated(checker.Routing, "reply-untrue", "tells a frontend that n%d leads term %d; it is a %v in term %d", b.Leader, b.Term, st.Role, st.Term)
	}
	n.judgeMembers(b.Members)
}

// judgeMembers checks a list of members. It is that of the configuration after the last applied entry.
func (n *Server) judgeMembers(list client.Members) {
	b := &n.beliefs
	var listed, members faults.Side
	for i := range list.Len() {
		listed |= faults.SideOf(sim.ProcID(list.ID(i)))
	}
	index := uint64(0)
	if b.configured {
		members, index = n.truths.configurationAt(b.applied).members(), b.applied
	}
	if listed != members || list.Len() != members.Len() || list.Index() != index {
		n.Violated(checker.Routing, "members-untrue", "lists %d members, %v, as of entry %d; after entry %d, which it has applied last, it knows the members %v",
			list.Len(), listed, list.Index(), b.applied, members)
	}
}

// JudgeCounters compares the counters of a process with what it was seen to do.
func (n *Server) JudgeCounters(c *server.Counters) {
	if !n.truths.judged {
		return
	}
	s := &n.beliefs.seen
	for _, k := range [...]struct {
		name               string
		count, least, most uint64
	}{
		{"Answered, AnsweredFromSession and Reads", c.Answered + c.AnsweredFromSession + c.Reads, s.replies[client.ReplyOK], s.replies[client.ReplyOK]},
		{"Redirected", c.Redirected, s.replies[client.ReplyRedirect], s.replies[client.ReplyRedirect]},
		{"Busy", c.Busy, s.replies[client.ReplyBusy], s.replies[client.ReplyBusy]},
		{"Expired", c.Expired, s.replies[client.ReplyExpired], s.replies[client.ReplyExpired]},
		{"TooLarge", c.TooLarge, s.replies[client.ReplyTooLarge], s.replies[client.ReplyTooLarge]},
		{"Told", c.Told, s.replies[client.ReplyWho], s.replies[client.ReplyWho]},
		{"Unavailable, ReadsRefused and Dropped", c.Unavailable + c.ReadsRefused + c.Dropped, s.refusals(), s.refusals()},
		{"Proposed", c.Proposed, s.proposed, s.proposed},
		{"Forwarded", c.Forwarded, s.forwards - min(s.forwards, c.Reforwarded), s.forwards},                       // it may forward to itself
		{"SnapshotsTaken", c.SnapshotsTaken, s.snapshots - min(s.snapshots, c.SnapshotsPostponed+1), s.snapshots}, // it may halt at the last one
		{"SnapshotsInstalled", c.SnapshotsInstalled, s.installed, s.installed},
		{"ChunksSent", c.ChunksSent, s.chunks, s.chunks},
	} {
		if k.count < k.least || k.count > k.most {
			n.Violated(checker.Liveness, "counter-untrue", "counts %d as %s; the checkers have seen from %d to %d", k.count, k.name, k.least, k.most)
		}
	}
}

func (s *seenCounts) refusals() uint64 {
	return s.replies[client.ReplyUnavailable] + s.replies[client.ReplyDropped]
}
