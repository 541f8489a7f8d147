// Package client is the client of a replicated state machine. It opens sessions, numbers
// operations, finds a server, retries, and gives up. It is driven by events and has no clock, I/O
// or goroutine: its host passes in the time and carries messages.
//
// Terms:
//
//   - An operation is one command or one read, with one number. Numbers rise for the whole life of
//     a client, and are never used twice. Up to Config.Window operations are under way at a time.
//   - A session is how servers recognise the commands of a client. The client opens one when its
//     first command needs it, and another one when servers have ended the last. To open it is an
//     operation with a number too. Commands wait for their session. Reads need none.
//   - An attempt is one request for an operation. All attempts of an operation have the same client
//     and number, so the session executes a command at most once, however many attempts enter the
//     log. The commands of a session take effect in the order of their numbers.
//   - A start is the life of one Client. A program may start again with the same id, and needs to
//     store nothing for that. Its requests have other numbers than its operations ([Generation]).
//
// # How operations end
//
// The first ReplyOK to any attempt completes an operation.
//
// An operation is abandoned when its time is up or when its session has ended. The outcome of a
// command is then unknown. If its time was up, it may still take effect once, but not after a
// command that the client begins when no earlier operation is under way. If its session has ended,
// it no longer takes effect. The client gives up an opening when no command waits for it, but only
// four times in a row. It repeats the fifth until it has a session.
//
// A refusal (redirect, busy, unavailable, dropped) is about one attempt. It does not say that the
// operation will not happen, because an earlier attempt may be in a log. There are two exceptions:
//
//   - If the first attempt is dropped, the operation has no effect unless the client tries again.
//     With Config.GiveUpDropped it does not.
//   - If a command is too large for the server (ReplyTooLarge), no retry helps, and the operation
//     ends. It has no effect if this was the first attempt. Otherwise its outcome is unknown,
//     because another server may have a higher limit.
//
// # Which server is next
//
// This is not random: the same events lead to the same choices.
//
//   - After a redirect, the server that it names, at once. After Config.MaxRedirects in a row, as
//     after "unavailable". The same holds for "dropped" with a hint.
//   - After "busy", the same server once more after Config.RetryDelay, then the next one in turn.
//   - After "unavailable", or a hint that leads nowhere, the next one in turn after
//     Config.RetryDelay.
//   - After no reply within Config.AttemptTimeout, the next one in turn at once.
//
// Redirects do not change whose turn it is, so a hint that keeps naming a dead server cannot keep
// the client from the others. A server that leaves an attempt unanswered loses its turn for four
// times as long, or until it answers something, unless no other server is left. If later commands
// keep finding a server silent, the first one asks it too, because they may wait for it there. Follower
// reads and stale reads have turns of their own, and follow no hints.
//
// The first command is the earliest one that is under way. If no command gets a result, the client makes
// sure that the first one reaches each server. A server that it has not asked for six times
// Config.AttemptTimeout is next. If the client gives up the first command, the following one asks such a
// server at once.
//
// With Config.Locate the client asks who leads before it sends operations that need the leader
// ([Locate]), and again if that leader is busy twice in a row. With Config.Refresh it also learns which
// servers there are, from hints and from lists of the members.
package client

import (
	"fmt"
	"math"
	"time"
)

// Env has the callbacks of a client. Completed and Abandoned may call Begin (if CanBegin allows
// it), but no other method that changes the client. SendRequest must not call the client.
type Env interface {
	// SendRequest sends r to a server. The request may get lost. r and its command are valid only
	// during the call. r.Seq is the number for servers, and not the one that Begin has returned.
	SendRequest(server uint64, r *Request)
	// Completed reports that the operation r.Seq took effect exactly once, with r.Result, or that
	// the read was answered. r is valid only during the call.
	Completed(r *Reply)
	// Abandoned reports that the client gave up an operation. Its outcome is unknown: a command
	// took effect at most once, and may still do so later, unless the reason excludes it. The
	// client does not use its number again.
	Abandoned(seq uint64, why Reason)
}

// Reason says why an operation was abandoned.
type Reason uint8

const (
	// ReasonTimeout: OperationTimeout has passed.
	ReasonTimeout Reason = iota + 1
	// ReasonExpired: the session has ended. If the command has not taken effect yet, it never will.
	ReasonExpired
	// ReasonTooLarge: the first server refused the operation because of its size. A command has no
	// effect, now or later. This holds if all servers have the same limit, or if the transport
	// delivers each request once. Otherwise one server may accept a copy of the attempt that
	// another one refuses.
	ReasonTooLarge
	// ReasonTooLargeLater: a server refused the operation because of its size, after an earlier
	// attempt got no answer. If all servers have the same limit, a command had no effect. Otherwise
	// the outcome is unknown.
	ReasonTooLargeLater
	// ReasonDropped: the only attempt was lost for good (Config.GiveUpDropped). The operation never
	// takes effect.
	ReasonDropped
)

func (r Reason) String() string {
	switch r {
	case ReasonTimeout:
		return "timeout"
	case ReasonExpired:
		return "expired"
	case ReasonTooLarge:
		return "too large"
	case ReasonTooLargeLater:
		return "too large, after earlier attempts"
	case ReasonDropped:
		return "dropped"
	}
	return fmt.Sprintf("Reason(%d)", uint8(r))
}

// Counters count the events of a client since New or Reset.
type Counters struct {
	Operations  uint64 // operations begun
	Reads       uint64 // operations begun that are reads outside the log
	Completed   uint64
	Answered    [ReadSequential + 1]uint64 // completed, by kind of read; ReadLog: commands
	Abandoned   uint64
	Expired     uint64 // abandoned because their session had ended
	TooLarge    uint64 // abandoned because a server refused their size
	Opened      uint64 // sessions opened
	Attempts    uint64 // requests sent
	Detours     uint64 // retries of commands at another server or front than before
	Redirects   uint64 // redirects followed
	Bounced     uint64 // redirects not followed: too many in a row, or a useless hint
	Busy        uint64 // attempts refused as busy
	Unavailable uint64 // attempts refused because no leader was known
	Dropped     uint64 // attempts that a server accepted and then lost
	Timeouts    uint64 // attempts without a reply in time
	Ignored     uint64 // replies that match no outstanding attempt

	Lookups        uint64 // requests sent to find the leader
	LookupTimeouts uint64 // lookups that found no leader in time
	Misled         uint64 // refusals by a server that a lookup had named as the leader

	Rereads uint64 // requests sent only to get the list of members
	Learnt  uint64 // lists of members that differed from the previous one
	Met     uint64 // servers learned from hints that were on no list
}

// Add adds other to c.
func (c *Counters) Add(other Counters) {
	c.Operations += other.Operations
	c.Reads += other.Reads
	c.Completed += other.Completed
	c.Abandoned += other.Abandoned
	c.Expired += other.Expired
	c.TooLarge += other.TooLarge
	c.Opened += other.Opened
	c.Attempts += other.Attempts
	c.Detours += other.Detours
	c.Redirects += other.Redirects
	c.Bounced += other.Bounced
	c.Busy += other.Busy
	c.Unavailable += other.Unavailable
	c.Dropped += other.Dropped
	c.Timeouts += other.Timeouts
	c.Ignored += other.Ignored
	c.Lookups += other.Lookups
	c.LookupTimeouts += other.LookupTimeouts
	c.Misled += other.Misled
	c.Rereads += other.Rereads
	c.Learnt += other.Learnt
	c.Met += other.Met
	for read, n := range other.Answered {
		c.Answered[read] += n
	}
}

// Client is one client. Create it with New; the zero value is not usable.
type Client struct {
	cfg     Config
	now     int64  // the largest time passed in
	seq     uint64 // the last number used
	seen    uint64 // the highest log index in any answer
	sending bool   // inside Env.SendRequest

	offset   uint64  // added to the numbers of new operations in their requests
	outgoing Request // scratch
	incoming Reply   // scratch

	given     []uint64 // the servers last set by the host
	listed    uint64   // the index of the newest list of members
	refresh   int64    // when to ask for a newer list
	fruitless int      // failed attempts since the last completed operation

	routes  routes
	lookup  lookup
	search  search
	session uint64 // 0: no session is known
	last    uint64 // number of the session's last command, or of its opening
	givenUp int    // openings given up since the last session

	// ops are the outstanding operations in the order of their numbers: at most Window, and the
	// opening of a session. The slice keeps the buffers of removed operations behind its end.
	ops      []operation
	counters Counters
}

// New returns an idle client, or an error if the configuration is invalid.
func New(cfg Config) (*Client, error) {
	c := new(Client)
	if err := c.Reset(cfg); err != nil {
		return nil, err
	}
	return c, nil
}

// Reset has the effect of New and reuses the memory of c. After an error c is unchanged.
func (c *Client) Reset(cfg Config) error {
	cfg, err := cfg.validate()
	if err != nil {
		return err
	}
	cfg.Servers = append(c.cfg.Servers[:0], cfg.Servers...)
	given := append(c.given[:0], cfg.Servers...)
	cfg.Registries = append(c.cfg.Registries[:0], cfg.Registries...)
	cursor := int(cfg.Client % uint64(len(cfg.Servers)))
	*c = Client{
		cfg:    cfg,
		now:    math.MinInt64,
		seq:    cfg.LastSeq,
		offset: firstOffset(&cfg),
		given:  given,
		routes: routes{cursor: cursor, reader: cursor, home: cfg.Servers[cursor], rest: c.routes.rest},
		search: search{visits: c.search.visits[:0]},
		ops:    c.ops[:0],
	}
	c.routes.trustAll(len(cfg.Servers))
	return nil
}

// CanBegin reports whether the window has room for another operation of this kind. ReadLog stands
// for a command.
func (c *Client) CanBegin(read ReadKind) bool {
	next := c.NextSeq(read)
	for i := range c.ops {
		if op := &c.ops[i]; op.request.Kind != KindOpen {
			return next-op.request.Seq < uint64(c.cfg.Window)
		}
	}
	return true
}

// NextSeq returns the number that an operation of this kind would get if it began now. The client
// uses the skipped numbers to open sessions.
func (c *Client) NextSeq(read ReadKind) uint64 {
	if c.mustOpen(read) {
		return c.seq + 2
	}
	return c.seq + 1
}

func (c *Client) mustOpen(read ReadKind) bool {
	return read == ReadLog && c.session == 0 && c.opening() < 0
}

// Begin starts the next operation, a command (ReadLog) or a query, and returns its number (see
// NextSeq). It sends the first attempt. A command without a session waits, and Begin requests a
// session first. The command is copied. Begin panics if the window is full or all numbers are used
// up.
func (c *Client) Begin(now int64, read ReadKind, command []byte, env Env) (seq uint64) {
	c.enter(now)
	if read > ReadSequential {
		panic(fmt.Sprintf("client %d: operation with read kind %d", c.cfg.Client, read))
	}
	if c.seq > math.MaxUint64-2 {
		panic(fmt.Sprintf("client %d: out of sequence numbers", c.cfg.Client))
	}
	if !c.CanBegin(read) {
		panic(fmt.Sprintf("client %d: operation %d begun with operation %d outstanding", c.cfg.Client, c.NextSeq(read), c.lowest()))
	}
	end := int64(math.MaxInt64)
	if c.cfg.OperationTimeout > 0 {
		end = later(c.now, int64(c.cfg.OperationTimeout))
	}
	if c.mustOpen(read) {
		c.attempt(c.add(KindOpen, ReadLog, nil), env)
	}
	c.counters.Operations++
	kind := KindCommand
	if read != ReadLog {
		kind = KindRead
		c.counters.Reads++
	}
	i := c.add(kind, read, command)
	op := &c.ops[i]
	op.end = end
	seq = op.request.Seq
	if kind == KindCommand {
		if c.session == 0 {
			return seq // waits for its session
		}
		c.join(op)
	}
	c.attempt(i, env)
	return seq
}

// HandleReply handles a reply. Replies may be late, duplicated or lost. The client ignores a reply
// to an operation that is not outstanding, and a refusal of any attempt but the latest. It does not
// keep r.
func (c *Client) HandleReply(now int64, r *Reply, env Env) {
	c.enter(now)
	if r.Status == ReplyWho {
		c.told(r, env)
		return
	}
	i := c.find(r.Seq)
	if i < 0 || r.Client != c.cfg.Client || r.Attempt == 0 || r.Attempt > c.ops[i].request.Attempt {
		c.counters.Ignored++
		return
	}
	op := &c.ops[i]
	if op.request.Attempt-r.Attempt < remembered {
		c.routes.trust(&c.cfg, op.asked[r.Attempt%remembered])
	}
	current := op.phase == phaseSent && r.Attempt == op.request.Attempt
	switch {
	case r.Status == ReplyOK && (op.request.Kind == KindOpen) == (r.Session != 0):
		c.complete(i, r, env)
	case r.Status == ReplyExpired && op.request.Kind == KindCommand:
		c.expire(i, env)
	case r.Status == ReplyTaken && op.request.Kind == KindOpen:
		c.renumber(i, r.Used, env)
	case !current:
		c.counters.Ignored++
	case c.misled(op, r):
	case r.Status == ReplyRedirect:
		c.redirected(i, r.Leader, env)
	case r.Status == ReplyDropped:
		c.counters.Dropped++
		if c.cfg.GiveUpDropped && op.request.Kind == KindCommand && op.request.Attempt == 1 {
			c.abandon(i, ReasonDropped, env)
			return
		}
		if r.Leader != 0 {
			c.redirected(i, r.Leader, env)
		} else {
			c.refused(op)
		}
	case r.Status == ReplyBusy:
		c.counters.Busy++
		if op.busy {
			c.rotate(op)
		}
		op.busy = !op.busy
		c.pause(op)
		c.doubtLeader(op, env)
	case r.Status == ReplyTooLarge && op.request.Kind != KindOpen:
		c.tooLarge(i, env)
	case r.Status == ReplyUnavailable:
		c.counters.Unavailable++
		c.refused(op)
	default:
		c.counters.Ignored++
	}
}

// Tick does all work that is due at now. Pass in the replies that arrived at the same time first,
// because they may make a retry unnecessary.
func (c *Client) Tick(now int64, env Env) {
	c.enter(now)
	for i := c.due(0); i >= 0; {
		op := &c.ops[i]
		seq := op.request.Seq
		if op.phase == phaseSent && c.now >= op.wake {
			c.silent(op)
		}
		c.attempt(i, env)
		i = c.due(seq) // operations begun by callbacks have higher numbers and are not due
	}
	c.lookupDue(env)
}

// Deadline returns when the client next needs a Tick, or MaxInt64 if it is idle. The time may be in
// the past.
func (c *Client) Deadline() int64 {
	at := int64(math.MaxInt64)
	if c.lookup.seq != 0 {
		at = c.lookup.wake
	}
	for i := range c.ops {
		at = min(at, c.ops[i].wake, c.ops[i].end)
	}
	return at
}

// SetOperationTimeout changes Config.OperationTimeout for operations that begin later. 0 means no
// timeout. Any other value is raised to at least AttemptTimeout.
func (c *Client) SetOperationTimeout(d time.Duration) {
	if d > 0 {
		d = max(d, c.cfg.AttemptTimeout)
	}
	c.cfg.OperationTimeout = max(d, 0)
}

// SetWays changes Config.Ways for operations that begin later.
func (c *Client) SetWays(on bool) { c.cfg.Ways = on }

// SetSpread changes Config.Spread for operations that begin later.
func (c *Client) SetSpread(on bool) { c.cfg.Spread = on }

// SetGiveUpDropped changes Config.GiveUpDropped.
func (c *Client) SetGiveUpDropped(on bool) { c.cfg.GiveUpDropped = on }

// Outstanding returns the number of operations that are neither completed nor abandoned.
func (c *Client) Outstanding() int {
	if c.opening() >= 0 {
		return len(c.ops) - 1
	}
	return len(c.ops)
}

// LastSeq returns the highest number of an operation so far.
func (c *Client) LastSeq() uint64 { return c.seq }

// Session returns the id of the session that the next command will use, or 0 if the client must
// open one first.
func (c *Client) Session() uint64 { return c.session }

// Counters returns the counters.
func (c *Client) Counters() Counters { return c.counters }

// enter begins every call. It keeps the client's time from going back. It panics inside
// SendRequest, when the operation's state is incomplete.
func (c *Client) enter(now int64) {
	if c.sending {
		panic(fmt.Sprintf("client %d: called from inside Env.SendRequest", c.cfg.Client))
	}
	c.now = max(c.now, now)
}

// later returns t + d, or MaxInt64 on overflow.
func later(t, d int64) int64 {
	if t > math.MaxInt64-d {
		return math.MaxInt64
	}
	return t + d
}
