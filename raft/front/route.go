package front

import (
	"slices"

	"raftsim/raft/client"
)

// HandleRequest handles a request of a client. The front does not keep r.
func (f *Front) HandleRequest(now int64, r *client.Request, env Env) {
	f.enter(now)
	if r.Client == 0 || r.Seq == 0 || r.Attempt == 0 || r.Hops > 0 {
		return
	}
	if r.Kind == client.KindWho {
		f.counters.Told++
		f.reply = client.Reply{
			Client: r.Client, Seq: r.Seq, Attempt: r.Attempt, Status: client.ReplyWho, Leader: f.leader, Term: f.term, Members: f.members,
		}
		env.SendReply(&f.reply)
		return
	}
	f.counters.Requests++
	if f.cfg.Mode == Registry {
		f.refuse(r, client.ReplyUnavailable, env)
		return
	}
	w := f.find(r.Client, r.Seq)
	if w == nil && f.kept == f.cfg.Queue {
		f.displace(r)
	}
	switch {
	case w == nil && f.kept == f.cfg.Queue:
		f.counters.Refused++
		f.refuse(r, client.ReplyBusy, env)
		return
	case w == nil:
		w = f.add()
	case r.Attempt < w.request.Attempt:
		return
	case r.Attempt > w.request.Attempt:
		f.suspect(w) // the client's attempt has timed out
	}
	command := append(w.request.Command[:0], r.Command...)
	w.request = *r
	w.request.Command, w.request.Via = command, f.cfg.ID
	w.tries, w.end = 0, later(f.now, f.cfg.Patience)
	f.send(w, f.choose(w), env)
}

// HandleReply handles the answer of a server. The front does not keep r.
//
// Servers forward requests, so another server than the one that was asked may refuse. A late refusal
// of a server that was asked earlier looks the same. It costs one more copy of the request, or a wait
// until the next beacon.
func (f *Front) HandleReply(now int64, r *client.Reply, env Env) {
	f.enter(now)
	w := f.find(r.Client, r.Seq)
	if w == nil {
		f.counters.Strays++
		return
	}
	f.trust(w.server)
	if f.cfg.Mode == Frontend && !own(&w.request) {
		switch r.Status {
		case client.ReplyRedirect, client.ReplyUnavailable, client.ReplyDropped:
			if r.Attempt == w.request.Attempt {
				f.refused(w, r, env)
			} else {
				f.counters.Strays++
			}
			return
		}
	}
	f.pass(w, r, env)
}

// HandleBeacon handles the announcement of a leader.
func (f *Front) HandleBeacon(now int64, b *client.Beacon, env Env) {
	f.enter(now)
	f.learn(b.Members)
	if b.Term < f.term || !f.known(b.Leader) {
		return
	}
	f.trust(b.Leader)
	another := b.Leader != f.leader || b.Term != f.term
	f.leader, f.term, f.heard = b.Leader, b.Term, f.now
	if f.cfg.Mode != Frontend || !another {
		return
	}
	for i := range f.rows {
		w := &f.rows[i]
		if w.request.Client == 0 || own(&w.request) || w.server == f.leader {
			continue
		}
		if w.server != 0 {
			f.counters.Resent++
		}
		w.tries = 0
		f.send(w, f.leader, env)
	}
}

// displace makes room for a command by removing the last later command of the same client. Servers
// do not answer a later command before the earlier one. If later commands filled the queue, the
// earlier one would be refused, and all would wait for it.
func (f *Front) displace(r *client.Request) {
	if r.Kind != client.KindCommand {
		return
	}
	var last *row
	for i := range f.rows {
		w := &f.rows[i]
		if o := &w.request; o.Client == r.Client && o.Kind == r.Kind && o.Seq > r.Seq && (last == nil || o.Seq > last.request.Seq) {
			last = w
		}
	}
	if last != nil {
		f.free(last)
		f.counters.Displaced++
	}
}

// refused sends a refused request to another server, or keeps it until the next beacon.
func (f *Front) refused(w *row, r *client.Reply, env Env) {
	if f.leader == w.server {
		f.leader = 0
	}
	next := r.Leader
	if next == w.server || !f.known(next) {
		next = f.leader
	}
	if next == 0 || w.tries >= f.redirects() {
		if w.server != 0 {
			f.counters.Held++
		}
		w.server = 0
		return
	}
	if f.leader == 0 {
		f.leader, f.heard = next, f.now
	}
	w.tries++
	f.counters.Redirects++
	f.send(w, next, env)
}

// pass forwards an answer to the client.
func (f *Front) pass(w *row, r *client.Reply, env Env) {
	if r.Status == client.ReplyOK || r.Attempt == w.request.Attempt {
		f.free(w)
	}
	f.counters.Answered++
	f.reply = *r
	f.reply.Via = 0
	if r.Status == client.ReplyDropped {
		// Other copies may have reached other servers, so the front cannot know that all are lost.
		f.reply.Status = client.ReplyUnavailable
	}
	env.SendReply(&f.reply)
	f.reply.Result = nil
}

// choose returns the server for a request.
func (f *Front) choose(w *row) uint64 {
	if !own(&w.request) && f.cfg.Mode != Any && f.leader != 0 {
		return f.leader
	}
	if f.cfg.Spread != 0 {
		f.turn = f.turnOf(&w.request)
	}
	for range f.cfg.Servers {
		f.turn = (f.turn + 1) % len(f.cfg.Servers)
		if f.now >= f.rest[f.turn] {
			return f.cfg.Servers[f.turn]
		}
	}
	f.turn = (f.turn + 1) % len(f.cfg.Servers) // all are skipped: take the next one anyway
	return f.cfg.Servers[f.turn]
}

// turnOf returns the position of an attempt in the rotation of its operation. The multiplier is odd and has
// no pattern, so each bit of the operation's name changes the upper half of the product.
func (f *Front) turnOf(r *client.Request) int {
	const multiplier, half = 0x9e3779b97f4a7c15, 32
	ofClient := (f.cfg.Spread ^ r.Client) * multiplier
	first := (ofClient ^ r.Seq) * multiplier >> half
	return int((first + uint64(r.Attempt)) % uint64(len(f.cfg.Servers)))
}

// suspect skips the server that did not answer a request, for four times Config.Patience.
//
// A server that works keeps a command until the earlier ones of its client have arrived. If it lost its
// turn for that, the rotation of the earliest command could pass over it each time.
func (f *Front) suspect(w *row) {
	followsOpenCommand := w.request.Kind == client.KindCommand && w.request.Prev >= w.request.Ack
	if f.cfg.Spread != 0 && followsOpenCommand {
		return
	}
	if i := slices.Index(f.cfg.Servers, w.server); i >= 0 {
		f.rest[i] = later(f.now, 4*f.cfg.Patience)
		f.counters.Suspected++
	}
}

// trust ends the effect of suspect, because the server has answered.
func (f *Front) trust(server uint64) {
	if i := slices.Index(f.cfg.Servers, server); i >= 0 {
		f.rest[i] = f.now
	}
}

// send sends a request to a server.
func (f *Front) send(w *row, server uint64, env Env) {
	w.server = server
	f.counters.Sent++
	f.request = w.request
	env.SendRequest(server, &f.request)
	f.request = client.Request{}
}

func (f *Front) refuse(r *client.Request, status client.ReplyStatus, env Env) {
	f.reply = client.Reply{Client: r.Client, Seq: r.Seq, Attempt: r.Attempt, Status: status}
	env.SendReply(&f.reply)
}

// own reports whether the server that receives the request answers it, even if it is not the
// leader.
func own(r *client.Request) bool {
	return r.Kind == client.KindRead && r.Read.Local()
}

// find returns the row of an operation, or nil. Cost: O(Config.Queue).
func (f *Front) find(id, seq uint64) *row {
	for i := range f.rows {
		if r := &f.rows[i].request; r.Client == id && r.Seq == seq && id != 0 {
			return &f.rows[i]
		}
	}
	return nil
}

// add returns a free row.
func (f *Front) add() *row {
	f.kept++
	for i := range f.rows {
		if f.rows[i].request.Client == 0 {
			return &f.rows[i]
		}
	}
	f.rows = append(f.rows, row{})
	return &f.rows[len(f.rows)-1]
}

func (f *Front) free(w *row) {
	f.kept--
	w.request.Client = 0
}
