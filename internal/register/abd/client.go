package abd

import (
	"fmt"
	"math"
	"time"
)

// ClientConfig configures a client.
type ClientConfig struct {
	ID       uint64   // not 0, and unique among the clients
	Replicas []uint64 // ids of all replicas, at most 64
	// AttemptTimeout: time after which the client asks silent replicas again, above 0.
	AttemptTimeout   time.Duration
	OperationTimeout time.Duration // time after which the client gives up an operation; 0: never
}

// Env has the callbacks of a client.
type Env interface {
	// Send sends a message to a replica. It must not keep m.
	Send(to uint64, m *Message)
	// Chosen reports the timestamp of a write before the client sends it to any replica.
	Chosen(operation uint64, t Timestamp)
	// Completed reports that the current operation has ended, and the version that it read or
	// wrote.
	Completed(operation uint64, v Version, how Course)
	// Abandoned reports that the client gave up the current operation. Its outcome is unknown: it
	// may take effect later.
	Abandoned(operation uint64)
}

// Course says which steps an operation needed.
type Course struct {
	WroteBack bool // a read stored the version that it returned
	Disagreed bool // the replicas that answered had different versions
}

// ClientStats counts the events of a client.
type ClientStats struct {
	Completed, Abandoned uint64
	Repeats              uint64 // messages sent again
	Late                 uint64 // answers to an earlier phase, or duplicate answers of a replica
}

// Client runs one operation at a time. It is not safe for concurrent use. Times are in nanoseconds
// of any one clock.
type Client struct {
	config ClientConfig
	// counter is the highest counter that the client has used. After it has given up a write, a
	// later query may not find that write's timestamp. Without counter, two writes could then have
	// the same timestamp.
	counter uint64

	phase     phase
	operation uint64
	key       uint64
	writes    bool
	value     uint64
	best      Version // highest version so far; in the second phase the version to store
	course    Course
	answered  uint64 // replicas that have answered, as bits by position
	count     int
	askAgain  int64
	giveUp    int64
	message   Message
	stats     ClientStats
}

type phase uint8

const (
	idle phase = iota
	querying
	storing
)

// Reset makes c a new client.
func (c *Client) Reset(config ClientConfig) error {
	if config.ID == 0 || len(config.Replicas) == 0 || len(config.Replicas) > 64 || config.AttemptTimeout <= 0 || config.OperationTimeout < 0 {
		return fmt.Errorf("abd: a client needs an id, 1 to 64 replicas and timeouts above 0, not %+v", config)
	}
	*c = Client{config: config}
	return nil
}

// SetOperationTimeout changes the timeout of operations, including the current one. 0: no timeout.
func (c *Client) SetOperationTimeout(d time.Duration) {
	c.config.OperationTimeout = d
	if d == 0 {
		c.giveUp = math.MaxInt64
	}
}

// Busy reports whether the client has a current operation.
func (c *Client) Busy() bool { return c.phase != idle }

// Stats returns the counters.
func (c *Client) Stats() ClientStats { return c.stats }

// Read begins to read a key. The numbers of operations must rise. It panics if the client is busy.
func (c *Client) Read(now int64, operation, key uint64, env Env) { c.begin(now, operation, key, env) }

// Write begins to write a key. It panics if the client is busy.
func (c *Client) Write(now int64, operation, key, value uint64, env Env) {
	c.writes, c.value = true, value
	c.begin(now, operation, key, env)
}

func (c *Client) begin(now int64, operation, key uint64, env Env) {
	if c.Busy() {
		panic(fmt.Sprintf("abd: client %d begins operation %d while %d is under way", c.config.ID, operation, c.operation))
	}
	c.operation, c.key = operation, key
	c.best, c.course = Version{}, Course{}
	c.giveUp = math.MaxInt64
	if c.config.OperationTimeout > 0 {
		c.giveUp = now + int64(c.config.OperationTimeout)
	}
	c.enter(now, querying, env)
}

// enter begins a phase by asking all replicas.
func (c *Client) enter(now int64, p phase, env Env) {
	c.phase, c.answered, c.count = p, 0, 0
	c.ask(now, env)
}

// ask sends the message of the current phase to all replicas that have not answered it.
func (c *Client) ask(now int64, env Env) {
	c.askAgain = now + int64(c.config.AttemptTimeout)
	for i, to := range c.config.Replicas {
		if c.answered>>i&1 == 1 {
			continue
		}
		c.message = Message{Kind: Query, Client: c.config.ID, Operation: c.operation, Key: c.key}
		if c.phase == storing {
			c.message.Kind, c.message.Version = Store, c.best
		}
		env.Send(to, &c.message)
	}
}

// HandleMessage handles an answer of a replica.
func (c *Client) HandleMessage(now int64, from uint64, m *Message, env Env) {
	place := c.place(from)
	fits := c.phase == querying && m.Kind == Answer || c.phase == storing && m.Kind == Stored
	if !fits || m.Operation != c.operation || place < 0 || c.answered>>place&1 == 1 {
		c.stats.Late++
		return
	}
	c.answered |= 1 << place
	c.count++
	if c.phase == querying {
		c.course.Disagreed = c.course.Disagreed || c.count > 1 && m.Version.Timestamp != c.best.Timestamp
		if c.best.Less(m.Version.Timestamp) {
			c.best = m.Version
		}
	}
	if c.count < Majority(len(c.config.Replicas)) {
		return
	}
	switch {
	case c.phase == storing:
		c.complete(env)
	case c.writes:
		// This counter is above all timestamps that a majority has, and so above every write that
		// ended before this one began.
		c.counter = max(c.counter, c.best.Counter) + 1
		c.best = Version{Timestamp{c.counter, c.config.ID}, c.value}
		env.Chosen(c.operation, c.best.Timestamp)
		c.enter(now, storing, env)
	case c.course.Disagreed:
		// Later reads must not return an older version, even if another majority answers them.
		c.course.WroteBack = true
		c.enter(now, storing, env)
	default:
		// A majority already has the version.
		c.complete(env)
	}
}

// place returns the position of a replica, or -1 if the id is unknown.
func (c *Client) place(id uint64) int {
	for i, r := range c.config.Replicas {
		if r == id {
			return i
		}
	}
	return -1
}

func (c *Client) complete(env Env) {
	c.end()
	c.stats.Completed++
	env.Completed(c.operation, c.best, c.course)
}

func (c *Client) end() { c.phase, c.writes = idle, false }

// Tick does all work that is due.
func (c *Client) Tick(now int64, env Env) {
	switch {
	case c.phase == idle:
	case now >= c.giveUp:
		c.end()
		c.stats.Abandoned++
		env.Abandoned(c.operation)
	case now >= c.askAgain:
		c.stats.Repeats += uint64(len(c.config.Replicas) - c.count)
		c.ask(now, env)
	}
}

// Deadline returns when the client next needs a Tick, or math.MaxInt64 for never.
func (c *Client) Deadline() int64 {
	if c.phase == idle {
		return math.MaxInt64
	}
	return min(c.askAgain, c.giveUp)
}
