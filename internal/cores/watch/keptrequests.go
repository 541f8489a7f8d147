package watch

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/client"
)

// These judges follow the requests that a follower keeps for the next leader, if its configuration
// allows that (server.Config.Reforward).

// keptRequests has the facts about one process.
type keptRequests struct {
	asked   int         // commands and requests for sessions that clients have sent it
	current operationID // the last of them
	// answered has the last operation that it has answered, by client modulo the length.
	answered [32]operationID
}

// operationID names an operation by the number in its requests, as servers do. The checkers and the
// history have workload.Operation of that number.
type operationID struct{ client, seq uint64 }

// arrived notes a request that the server is given.
func (k *keptRequests) arrived(r *client.Request) {
	k.current = operationID{}
	if r.Hops > 0 || r.Kind != client.KindCommand && r.Kind != client.KindOpen {
		return
	}
	k.asked++
	k.current = operationID{r.Client, r.Seq}
	if last := &k.answered[r.Client%uint64(len(k.answered))]; *last == k.current {
		*last = operationID{}
	}
}

// judgeUnkept checks an answer which says that no leader is known. As long as the server has been
// given fewer requests than it may keep, it must keep them instead.
func (n *Server) judgeUnkept(r *client.Reply) {
	w, k := n.watcher, &n.kept
	id := operationID{r.Client, r.Seq}
	if r.Status == client.ReplyOK {
		k.answered[r.Client%uint64(len(k.answered))] = id
	}
	c := &w.Config.Server
	if r.Status != client.ReplyUnavailable || id != k.current || k.asked > c.Reforward || c.MaxWaiting < facts.ManyWaiting || w.Config.Raft.MaxUncommittedBytes < facts.RoomyLog {
		return
	}
	if st := n.Host.Status(); st.Role != raft.StateLeader {
		w.AddFinding(checker.Routing, "request-not-kept", n.ID, fmt.Sprintf(
			"n%d refuses c%d's request #%d because it knows no leader, but may keep %d requests and was only given %d", n.ID, r.Client, r.Seq, c.Reforward, k.asked))
	}
}

// judgeForwardedAgain checks a request that a server forwards.
func (n *Server) judgeForwardedAgain(r *client.Request) {
	if id := (operationID{r.Client, r.Seq}); n.kept.answered[r.Client%uint64(len(n.kept.answered))] == id {
		n.watcher.AddFinding(checker.Routing, "forwarded-after-answer", n.ID, fmt.Sprintf(
			"n%d forwards c%d's request #%d, which it has answered", n.ID, r.Client, r.Seq))
	}
}
