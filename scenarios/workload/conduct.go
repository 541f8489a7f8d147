package workload

import (
	"fmt"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/raft/client"
	"raftsim/sim"
)

// conduct checks that a client chooses servers and retries as package client documents under "Which
// server is next". A client that does otherwise may still get all its answers, but later, or with
// more work for the servers. The judge follows the operations of clients that find the leader by
// hints. Of other clients, it judges only the questions for the leader.
type conduct struct {
	cfg        client.Config // without the lists
	servers    int           // that it knows at first
	registries int
	core       interface{ Knows(server uint64) bool }

	ops [client.MaxWindow]pursuit // by number modulo the length
	// leader is the server at which the next operation must begin: the leader that the last answer
	// named. 0: something else has happened since, which may have changed it.
	leader uint64
	news   bool   // the reply that the client is handling refuses the latest attempt
	seen   uint64 // highest index of any answer that arrived
	listed uint64 // index of the newest list of members that arrived

	registry uint64   // the last registry that it asked
	last     uint64   // number of the last operation that it sent
	lastAt   sim.Time // when it sent it
	gaveUpAt sim.Time // when it last gave up an operation
	broken   error
}

// pursuit is the latest attempt of an operation, and what the client must do next.
type pursuit struct {
	seq       uint64 // 0: the operation is over
	attempt   uint32
	command   bool
	local     bool // a read that any server answers
	opens     bool
	server    uint64
	refused   bool // the server has refused it
	alone     bool // the client knew no other server then
	again     bool // it went to the server that was busy with the attempt before
	unsure    bool // the judge does not know whether the server was busy with the attempt before
	redirects int  // redirects in a row that led to it
	// stopped: a session that the client may not need any more, because it has given up a command.
	stopped bool

	next step
	at   sim.Time // when the next attempt is due
	hint uint64   // the leader that the refusal named
}

// step says what a client must do after an attempt.
type step uint8

const (
	askAny    step = iota // ask any server at the due time
	askOther              // ask another server then, if it knew one when it chose
	askAgain              // ask the same server once more at the due time
	askLeader             // ask the leader that the refusal named, at once; if it is unknown, askOther
	askEither             // askLeader or askOther, because there may have been too many redirects
	giveUp                // abandon the operation at once
)

// reset prepares c for a new client.
func (h *conduct) reset(cfg client.Config, core interface{ Knows(server uint64) bool }) {
	if cfg.RetryDelay == 0 {
		cfg.RetryDelay = max(cfg.AttemptTimeout/8, 1)
	}
	*h = conduct{cfg: cfg, servers: len(cfg.Servers), registries: len(cfg.Registries), core: core, gaveUpAt: sim.Never}
	h.cfg.Servers, h.cfg.Registries = nil, nil
}

// restart forgets the operations and lists of the last start.
func (h *conduct) restart(cfg client.Config) {
	broken := h.broken
	h.reset(cfg, h.core)
	h.broken = broken
}

func name(server uint64) string { return stage.NameOf(sim.ProcID(server)) }

func (h *conduct) fail(now sim.Time, format string, values ...any) {
	if h.broken == nil {
		h.broken = fmt.Errorf("c%d %s, at %v", h.cfg.Client, fmt.Sprintf(format, values...), time.Duration(now))
	}
}

// asks judges a request when the client sends it.
func (h *conduct) asks(server uint64, r *client.Request, now sim.Time) {
	if r.Kind == client.KindWho {
		h.asksForLeader(server, r.Seq, now)
		return
	}
	h.last, h.lastAt = r.Seq, now
	if h.cfg.Locate != client.LocateHints {
		return
	}
	p := &h.ops[r.Seq%client.MaxWindow]
	switch fresh := (pursuit{seq: r.Seq, command: r.Kind == client.KindCommand, opens: r.Kind == client.KindOpen, local: r.Kind == client.KindRead && r.Read.Local()}); {
	case r.Attempt == 1:
		*p = fresh
		h.judgeBeginning(p, server, now)
	case p.seq != r.Seq || p.attempt+1 != r.Attempt:
		*p = fresh // another operation had the place
		p.unsure = true
	default:
		h.judgeRetry(p, server, now)
	}
	if r.Attempt > 1 {
		h.leader = 0
	}
	p.attempt, p.server, p.refused, p.alone, p.stopped = r.Attempt, server, false, false, false
	p.next, p.at = askOther, now.Add(h.cfg.AttemptTimeout)
}

// judgeBeginning judges where an operation begins.
func (h *conduct) judgeBeginning(p *pursuit, server uint64, now sim.Time) {
	switch {
	case !h.core.Knows(server):
		h.fail(now, "begins #%d at %s, which is not in its list of servers", p.seq, name(server))
	case h.leader != 0 && server != h.leader && !p.local && !h.cfg.Sticky && !h.cfg.Ways:
		h.fail(now, "begins #%d at %s, although the last answer named n%d as the leader", p.seq, name(server), h.leader)
	}
}

// judgeRetry judges the next attempt of an operation.
func (h *conduct) judgeRetry(p *pursuit, server uint64, now sim.Time) {
	mayTakeOver := p.command && now == h.gaveUpAt // as the first command
	if (p.next == askLeader || p.next == askEither) && now < p.at && !mayTakeOver {
		if server != p.hint {
			h.fail(now, "asks %s for #%d, although %s has named n%d as the leader", name(server), p.seq, name(p.server), p.hint)
		}
		p.redirects, p.again, p.unsure = p.redirects+1, false, false
		return
	}
	p.redirects, p.again, p.unsure = 0, p.next == askAgain, p.next == askAny
	switch {
	case mayTakeOver:
		p.again, p.unsure = false, true
	case now != p.at:
		h.fail(now, "makes attempt %d of #%d, which is due at %v", p.attempt+1, p.seq, time.Duration(p.at))
	case p.again && server != p.server:
		h.fail(now, "asks %s for #%d, although %s was busy only once", name(server), p.seq, name(p.server))
	case p.next != askAny && !p.again && server == p.server && !p.alone && (p.refused || h.hasOther(server)):
		h.fail(now, "asks %s for #%d again, although it knows other servers", name(server), p.seq)
	}
}

// hasOther reports whether the client knows another server.
func (h *conduct) hasOther(server uint64) bool {
	if h.cfg.Refresh == 0 {
		return h.servers > 1
	}
	for id := uint64(1); id <= maxKnown; id++ {
		if id != server && h.core.Knows(id) {
			return true
		}
	}
	return false
}

// asksForLeader judges a question for the leader. Clients that find the leader by hints only ask for
// the list of members in this way.
func (h *conduct) asksForLeader(server, seq uint64, now sim.Time) {
	if h.cfg.Locate == client.LocateHints {
		return
	}
	if seq == h.last && now == h.lastAt {
		h.fail(now, "asks %s for the leader, although it has just sent #%d to the leader", name(server), seq)
	}
	if h.cfg.Locate == client.LocateRegistry {
		if server == h.registry && h.registries > 1 {
			h.fail(now, "asks the same registry for the leader twice in a row, although it has %d", h.registries)
		}
		h.registry = server
	}
}

// hears notes what a reply demands, before the client handles it.
func (h *conduct) hears(r *client.Reply, now sim.Time) {
	h.leader, h.news = 0, false
	if r.Status == client.ReplyOK {
		h.seen = max(h.seen, r.Index)
	}
	p := &h.ops[r.Seq%client.MaxWindow]
	if r.Status == client.ReplyOK && p.opens && r.Session != 0 && p.seq == r.Seq {
		p.seq = 0
	}
	if p.seq != r.Seq || p.attempt != r.Attempt || p.refused {
		return
	}
	next, hint := askOther, uint64(0)
	switch r.Status {
	case client.ReplyUnavailable:
	case client.ReplyBusy:
		switch {
		case p.unsure:
			next = askAny
		case !p.again:
			next = askAgain
		}
	case client.ReplyRedirect, client.ReplyDropped:
		hint = r.Leader
		switch {
		case r.Status == client.ReplyDropped && h.cfg.GiveUpDropped && p.command && p.attempt == 1:
			next = giveUp
		case hint == 0 || hint == p.server || p.local:
		case p.redirects == 0 && !p.unsure:
			next = askLeader
		default:
			next = askEither
		}
	case client.ReplyTooLarge:
		if p.opens {
			return
		}
		next = giveUp
	default:
		return
	}
	h.news = true
	p.refused, p.next, p.at, p.hint = true, next, now.Add(h.cfg.RetryDelay), hint
}

// heard judges what the client has done at once, after it has handled the reply.
func (h *conduct) heard(r *client.Reply, now sim.Time) {
	if r.Status == client.ReplyWho {
		h.judgeList(r.Members, now)
		return
	}
	p := &h.ops[r.Seq%client.MaxWindow]
	if !h.news || p.seq != r.Seq || p.attempt != r.Attempt {
		return
	}
	p.alone = p.next != askAgain && !h.hasOther(p.server)
	switch {
	case p.stopped:
	case p.next == giveUp:
		h.fail(now, "does not give up #%d after the answer %v", p.seq, r.Status)
	case p.next == askLeader && h.core.Knows(p.hint):
		h.fail(now, "does not ask the leader n%d that %s has named for #%d", p.hint, name(p.server), p.seq)
	}
}

// judgeList checks that the client uses a new list of members. If the list is older than an answer,
// the client may keep other servers.
func (h *conduct) judgeList(m client.Members, now sim.Time) {
	if h.cfg.Refresh == 0 || h.cfg.Locate != client.LocateHints || m.Len() == 0 || m.Index() <= h.listed {
		return
	}
	h.listed = m.Index()
	known := 0
	for id := uint64(1); id <= maxKnown; id++ {
		if h.core.Knows(id) {
			known++
		}
	}
	for i := range m.Len() {
		if !h.core.Knows(m.ID(i)) {
			h.fail(now, "does not use n%d, which is in the list of members as of entry %d", m.ID(i), m.Index())
		}
	}
	if known > m.Len() && m.Index() >= h.seen {
		h.fail(now, "keeps servers that are not in the list of members as of entry %d", m.Index())
	}
}

// completed notes an answer that ends an operation.
func (h *conduct) completed(seq, leader uint64) {
	h.ends(seq)
	if h.core.Knows(leader) {
		h.leader = leader
	}
}

// ends notes that an operation is over.
func (h *conduct) ends(seq uint64) {
	if p := &h.ops[seq%client.MaxWindow]; p.seq == seq {
		p.seq = 0
	}
	h.leader = 0
}

// abandoned notes that the client has given up an operation. It may also have given up the session
// that the operation was waiting for.
func (h *conduct) abandoned(seq uint64, now sim.Time) {
	h.ends(seq)
	h.gaveUpAt = now
	for i := range h.ops {
		if h.ops[i].opens {
			h.ops[i].stopped = true
		}
	}
}

// Conduct returns an error if the client has chosen a server or retried otherwise than it should.
func (c *Client) Conduct() error { return c.conduct.broken }
