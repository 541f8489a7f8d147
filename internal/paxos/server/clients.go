package server

import (
	"slices"

	"raftsim/internal/paxos"
	"raftsim/raft/client"
)

// session is the id of all sessions. The store finds retries by client and number, so a session needs no command.
const session = 1

// clients has the newest request of each client. Requests wait for room in the window in the order of their
// arrival. If the server refused them instead, fast clients could take all room for ever.
type clients struct {
	requests []request
	queue    []int // positions in requests
}

type request struct {
	client, seq uint64
	attempt     uint32 // 0: it is answered
	payload     []byte
	why         paxos.Event
}

func (c *clients) reset() { c.requests, c.queue = c.requests[:0], c.queue[:0] }

// find returns the position of the request of a client.
func (c *clients) find(id uint64) int {
	for i := range c.requests {
		if c.requests[i].client == id {
			return i
		}
	}
	n := len(c.requests)
	c.requests = slices.Grow(c.requests, 1)[:n+1]
	c.requests[n] = request{client: id, payload: c.requests[n].payload}
	return n
}

func (c *clients) enqueue(i int, why paxos.Event) {
	if c.requests[i].why = why; !slices.Contains(c.queue, i) {
		c.queue = append(c.queue, i)
	}
}

// Request handles an attempt of a client. Each attempt becomes a command, also that of a read.
func (s *Server) Request(now int64, r *client.Request) {
	if s.Replica.Now = now; s.full() {
		return
	}
	i := s.clients.find(r.Client)
	switch w := &s.clients.requests[i]; {
	case r.Kind == client.KindOpen:
		s.reply(client.Reply{Client: r.Client, Seq: r.Seq, Attempt: r.Attempt, Session: session})
	case r.Seq >= w.seq:
		w.seq, w.attempt, w.payload = r.Seq, r.Attempt, paxos.AppendPayload(w.payload[:0], r.Client, r.Seq, r.Command)
		s.clients.enqueue(i, paxos.Proposed)
	}
	s.flush()
}

// admit proposes the oldest requests, as long as the window has room.
func (s *Server) admit() {
	for c := &s.clients; !s.dead && len(c.queue) > 0 && s.Replica.HasRoom(); {
		w := &c.requests[c.queue[0]]
		if c.queue = slices.Delete(c.queue, 0, 1); w.attempt != 0 {
			s.Replica.Propose(w.payload, w.why)
		}
	}
}

// reply names this server as the leader, so that the client stays with it.
func (s *Server) reply(r client.Reply) {
	r.Status, r.Leader = client.ReplyOK, uint64(s.Replica.Self)
	s.letters = client.AppendReply(s.letters, &r)
	s.outbox = append(s.outbox, letter{client: r.Client, seq: r.Seq, end: len(s.letters), after: s.disk.saved})
}

func (e env) Answer(c *paxos.Command, version uint32, result []byte) {
	i := e.clients.find(c.Client)
	if w := &e.clients.requests[i]; w.seq == c.Seq && w.attempt != 0 {
		e.reply(client.Reply{Client: c.Client, Seq: c.Seq, Attempt: w.attempt, Index: uint64(version), Result: result})
		w.attempt = 0
	}
}

func (e env) Dropped(c *paxos.Command) {
	if i := e.clients.find(c.Client); e.clients.requests[i].seq == c.Seq {
		e.clients.enqueue(i, paxos.ProposedAgain)
	}
}
