package client

import (
	"math"
	"slices"
)

// routes is what a client knows about the servers. All operations share it.
type routes struct {
	cursor int    // position in the rotation where the next operation begins
	reader int    // position in the rotation for follower and stale reads
	home   uint64 // the server that answered last; operations begin there if no leader is known
	leader uint64 // the last known leader, 0 if unknown
	term   uint64 // of the leader that a lookup has named last

	// rest holds, by position in the rotation, the time until which the client skips a server that
	// did not answer in time. Without this, a client with several dead servers would spend most of
	// its time waiting for them, and would learn of a new leader late.
	rest []int64
}

// restAttempts is for how many attempt timeouts the client skips a silent server. A dead server
// thus costs a client at most a fifth of its time.
const restAttempts = 4

// begin returns the server for the first attempt of an operation.
func (r *routes) begin(cfg *Config, read ReadKind, now int64) uint64 {
	if read.Local() {
		if cfg.Spread {
			r.reader = r.after(cfg, r.reader, 0, now)
		}
		return cfg.Servers[r.reader]
	}
	if cfg.Ways && cfg.Locate == LocateHints {
		r.cursor = r.after(cfg, r.cursor, 0, now)
		return cfg.Servers[r.cursor]
	}
	if !cfg.Sticky && r.leader != 0 {
		return r.leader
	}
	return r.home
}

// place returns the position in the rotation where an operation begins. Call it after begin.
func (r *routes) place(read ReadKind) int {
	if read.Local() {
		return r.reader
	}
	return r.cursor
}

// answered records that a server has answered an operation.
func (r *routes) answered(cfg *Config, op *operation, server uint64) {
	place := cfg.place(server)
	switch {
	case place < 0: // the server has left the list
	case op.request.Read.Local():
		r.reader = place
	default:
		r.home = server
	}
}

// place returns the position of a server in the rotation, or -1. Cost: O(servers).
func (c *Config) place(server uint64) int { return slices.Index(c.Servers, server) }

// trustAll lets all n servers take their turns again.
func (r *routes) trustAll(n int) {
	r.rest = r.rest[:0]
	for range n {
		r.rest = append(r.rest, math.MinInt64)
	}
}

// trust lets a server take its turns again, because it has answered.
func (r *routes) trust(cfg *Config, server uint64) {
	if place := cfg.place(server); place >= 0 {
		r.rest[place] = math.MinInt64
	}
}

// after returns the next position in the rotation whose server is not skipped for silence and is
// not the one asked last (0: none). If all are skipped, it returns the one that has been silent the
// longest, so that each server gets its turn even if many operations share this state.
func (r *routes) after(cfg *Config, place int, asked uint64, now int64) int {
	n := len(cfg.Servers)
	best := -1
	for i := 1; i <= n; i++ {
		at := (place + i) % n
		switch {
		case cfg.Servers[at] == asked && n > 1:
		case now >= r.rest[at]:
			return at
		case best < 0 || r.rest[at] < r.rest[best]:
			best = at
		}
	}
	return best
}

// silent moves an operation to the next server after a timeout.
func (c *Client) silent(op *operation) {
	c.counters.Timeouts++
	c.vain(1)
	c.refresh = c.now
	c.guideFirstCommand(op)
	op.redirects, op.busy = 0, false
	if place := c.cfg.place(op.server); place >= 0 {
		c.routes.rest[place] = later(c.now, restAttempts*int64(min(c.cfg.AttemptTimeout, math.MaxInt64/restAttempts)))
	}
	if op.request.Read.Local() {
		c.rotate(op)
		return
	}
	if c.routes.leader == op.server {
		c.routes.leader = 0
	}
	c.rotate(op)
	c.routes.home = op.server
}

// maxBypasses is the number of timeouts of later commands, at servers that the first one has not asked, after which it follows them.
const maxBypasses = 3

// guideFirstCommand is called at the timeout of op. Its server may work, and keep op until an earlier command arrives. That
// command skips the silent server, perhaps for ever. So it asks this server next, if that has happened several times.
func (c *Client) guideFirstCommand(op *operation) {
	if op.request.Kind != KindCommand {
		return
	}
	first := c.firstCommand()
	if first == op || slices.Contains(first.asked[:], op.server) {
		return
	}
	first.bypasses++
	if first.bypasses >= maxBypasses && first.awaitedAt == 0 {
		first.awaitedAt = op.server
	}
}

// redirected follows a hint to another known server, up to the limit of redirects in a row.
func (c *Client) redirected(i int, leader uint64, env Env) {
	op := &c.ops[i]
	c.meet(leader)
	if op.request.Read.Local() || leader == op.server || c.cfg.place(leader) < 0 || op.redirects >= c.cfg.redirects() {
		c.counters.Bounced++
		c.refused(op)
		return
	}
	c.counters.Redirects++
	op.redirects++
	op.busy = false
	c.routes.leader = leader
	op.server = leader
	c.attempt(i, env)
}

// refused plans the next attempt at the next server in the rotation, and forgets the leader.
func (c *Client) refused(op *operation) {
	c.vain(1)
	c.refresh = c.now
	if !op.request.Read.Local() {
		c.routes.leader = 0
	}
	op.busy = false
	c.rotate(op)
	c.pause(op)
}

// pause plans the next attempt, at op.server, after a RetryDelay. It also resets the count of
// redirects.
func (c *Client) pause(op *operation) {
	op.redirects = 0
	op.phase = phaseWaiting
	op.wake = later(c.now, int64(c.cfg.RetryDelay))
}

// rotate moves an operation to the next server in the rotation (see after). Each operation has its
// own position. With a shared one, each of several concurrent operations would reach only some of
// the servers, possibly only dead ones.
func (c *Client) rotate(op *operation) {
	op.place = c.routes.after(&c.cfg, op.place, op.server, c.now)
	op.server = c.cfg.Servers[op.place]
	if c.cfg.place(op.awaitedAt) >= 0 && !slices.Contains(op.asked[:], op.awaitedAt) {
		op.server = op.awaitedAt
	}
	if server := c.overdue(op, op.asked[op.request.Attempt%remembered]); server != 0 {
		op.server = server
	}
	op.awaitedAt = 0
	if op.request.Read.Local() {
		c.routes.reader = op.place
	} else {
		c.routes.cursor = op.place
	}
}

// misled handles a refusal by a server that a lookup had named as the leader. It counts the
// refusal. If a registry had named the server, the client ignores the server's redirect and asks
// the registry again.
func (c *Client) misled(op *operation, r *Reply) bool {
	if !c.locates(op) || r.Status != ReplyRedirect && r.Status != ReplyUnavailable {
		return false
	}
	c.counters.Misled++
	if c.cfg.Locate != LocateRegistry || r.Status != ReplyRedirect {
		return false
	}
	c.counters.Bounced++
	c.refused(op)
	return true
}
