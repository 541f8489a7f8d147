package client_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
)

// cluster is the minimum that clients need: a log, a state machine, and a network that randomly
// loses, duplicates and delays messages. All its servers are one.
type cluster struct {
	t        *rapid.T
	now      int64
	machine  *ledger
	sessions *statemachine.Sessions
	index    uint64
	inbound  []client.Request // not delivered yet, in any order
	outbound []client.Reply
	clients  []*party
	noDedupe bool // X01: executes every copy of a command
	buf      []byte
}

// ledger is a state machine that records the commands that it executes.
type ledger struct{ entries []string }

func (m *ledger) Apply(_ uint64, command, dst []byte) []byte {
	m.entries = append(m.entries, string(command))
	return fmt.Appendf(dst, "%s at %d", command, len(m.entries))
}

func (m *ledger) Hash() uint64 { return uint64(len(m.entries)) }

func (m *ledger) Query(_, dst []byte) []byte { return fmt.Append(dst, len(m.entries)) }

// party is a client with the answers that it got.
type party struct {
	*client.Client
	cluster *cluster
	id      uint64
	results map[uint64]string // by number of completed commands
	begun   []uint64          // numbers of commands
	expired map[uint64]bool
}

func (p *party) SendRequest(_ uint64, r *client.Request) {
	copied := *r
	copied.Command = append([]byte(nil), r.Command...)
	p.cluster.inbound = append(p.cluster.inbound, copied)
}

func (p *party) Completed(r *client.Reply) { p.results[r.Seq] = string(r.Result) }

func (p *party) Abandoned(seq uint64, why client.Reason) {
	p.expired[seq] = why == client.ReasonExpired
}

func (p *party) begin() {
	read := client.ReadLog
	if rapid.IntRange(0, 3).Draw(p.cluster.t, "reads") == 3 {
		read = client.ReadStale
	}
	if !p.CanBegin(read) {
		return
	}
	seq := p.NextSeq(read)
	if read == client.ReadLog {
		p.begun = append(p.begun, seq)
	}
	p.Begin(p.cluster.now, read, name(p.id, seq), p)
}

func name(id, seq uint64) []byte { return fmt.Appendf(nil, "c%d#%d", id, seq) }

// receive handles a request like a server.
func (c *cluster) receive(r *client.Request) {
	c.index++
	e := statemachine.Envelope{
		Kind: statemachine.EnvelopeCommand, Client: r.Client, Seq: r.Seq, Stamp: c.now,
		Session: r.Session, Prev: r.Prev, Ack: r.Ack, Command: r.Command,
	}
	switch r.Kind {
	case client.KindRead:
		result, _ := c.sessions.Query(r.Command, nil)
		c.reply(client.Reply{Client: r.Client, Seq: r.Seq, Status: client.ReplyOK, Result: result, Index: c.sessions.Applied()})
		return
	case client.KindOpen:
		e.Kind = statemachine.EnvelopeOpen
	}
	if c.noDedupe && r.Kind == client.KindCommand {
		c.reply(client.Reply{Client: r.Client, Seq: r.Seq, Status: client.ReplyOK, Result: c.machine.Apply(c.index, r.Command, nil)})
		return
	}
	c.buf = statemachine.AppendEnvelope(c.buf[:0], &e)
	for _, o := range c.sessions.Apply(c.index, c.buf) {
		reply := client.Reply{Client: o.Client, Seq: o.Seq, Index: c.index}
		switch o.Status {
		case statemachine.StatusApplied, statemachine.StatusRepeated:
			reply.Status, reply.Result = client.ReplyOK, append([]byte(nil), o.Result...)
			if o.Kind == statemachine.EnvelopeOpen {
				reply.Session = o.Session
			}
		case statemachine.StatusExpired:
			reply.Status = client.ReplyExpired
		case statemachine.StatusTooEarly:
			c.t.Fatalf("%v is too early", r)
		default:
			continue
		}
		c.reply(reply)
	}
}

// reply answers some attempt of the operation: which one makes no difference to a client.
func (c *cluster) reply(r client.Reply) {
	r.Attempt = 1
	c.outbound = append(c.outbound, r)
}

// take chooses one of n messages, and whether a copy of it stays on the wire.
func (c *cluster) take(n int) (at int, again bool) {
	return rapid.IntRange(0, n-1).Draw(c.t, "message"), rapid.IntRange(0, 2).Draw(c.t, "again") == 2
}

func (c *cluster) step() {
	t := c.t
	switch action := rapid.IntRange(0, 9).Draw(t, "action"); {
	case action < 4 && len(c.inbound) > 0:
		at, again := c.take(len(c.inbound))
		r := c.inbound[at]
		if !again {
			c.inbound[at] = c.inbound[len(c.inbound)-1]
			c.inbound = c.inbound[:len(c.inbound)-1]
		}
		if rapid.IntRange(0, 5).Draw(t, "lost") < 5 {
			c.receive(&r)
		}
	case action < 7 && len(c.outbound) > 0:
		at, again := c.take(len(c.outbound))
		r := c.outbound[at]
		if !again {
			c.outbound[at] = c.outbound[len(c.outbound)-1]
			c.outbound = c.outbound[:len(c.outbound)-1]
		}
		if rapid.IntRange(0, 3).Draw(t, "lost") < 3 {
			p := c.clients[r.Client-1]
			p.HandleReply(c.now, &r, p)
		}
	case action == 7:
		c.now += rapid.Int64Range(0, 30).Draw(t, "pause")
		for _, p := range c.clients {
			p.Tick(c.now, p)
		}
	default:
		c.clients[rapid.IntRange(0, len(c.clients)-1).Draw(t, "client")].begin()
	}
}

// settle delivers all messages in order until every operation is answered.
func (c *cluster) settle() {
	for round := 0; ; round++ {
		for len(c.inbound)+len(c.outbound) > 0 {
			if len(c.outbound) > 0 {
				r := c.outbound[0]
				c.outbound = c.outbound[1:]
				p := c.clients[r.Client-1]
				p.HandleReply(c.now, &r, p)
				continue
			}
			r := c.inbound[0]
			c.inbound = c.inbound[1:]
			c.receive(&r)
		}
		next := int64(math.MaxInt64)
		for _, p := range c.clients {
			next = min(next, p.Deadline())
		}
		if next == math.MaxInt64 {
			return
		}
		if round > 100 {
			c.t.Fatalf("still waiting after %d rounds", round)
		}
		c.now = max(c.now, next)
		for _, p := range c.clients {
			p.Tick(c.now, p)
		}
	}
}

// judge: every command was executed at most once, and if it was answered exactly once, with the
// answer it gave then; those of one client in the order of their numbers.
func (c *cluster) judge() error {
	at := map[string]int{}
	for i, entry := range c.machine.entries {
		if before, twice := at[entry]; twice {
			return fmt.Errorf("%s was executed as number %d and as number %d", entry, before, i+1)
		}
		at[entry] = i + 1
	}
	for _, p := range c.clients {
		last := 0
		for _, seq := range p.begun {
			command := string(name(p.id, seq))
			place := at[command]
			if place != 0 && place < last {
				return fmt.Errorf("%s was executed out of order: %v", command, c.machine.entries)
			}
			last = max(last, place)
			if result, done := p.results[seq]; done && result != fmt.Sprintf("%s at %d", command, place) {
				return fmt.Errorf("%s was executed as number %d and answered %q", command, place, result)
			}
		}
	}
	return nil
}

func play(t *rapid.T, noDedupe bool) (*cluster, error) {
	c := &cluster{t: t, machine: new(ledger), noDedupe: noDedupe}
	ttl := rapid.SampledFrom([]time.Duration{0, 40}).Draw(t, "ttl")
	c.sessions = statemachine.NewSessions(c.machine, ttl)
	for i := range 2 {
		cfg := client.Config{
			Client: uint64(i + 1), FirstNumber: 1, Servers: []uint64{1, 2, 3}, AttemptTimeout: 10, RetryDelay: 1,
			Window: rapid.SampledFrom([]int{1, 4}).Draw(t, "window"),
		}
		if rapid.Bool().Draw(t, "gives up") {
			cfg.OperationTimeout = 25
		}
		core, err := client.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		c.clients = append(c.clients, &party{
			Client: core, cluster: c, id: cfg.Client, results: map[uint64]string{}, expired: map[uint64]bool{},
		})
	}
	for range rapid.IntRange(1, 150).Draw(t, "steps") {
		c.step()
	}
	c.settle()
	return c, c.judge()
}

// Clients and sessions together guarantee that no command is executed twice or out of order, and
// that no answer is wrong, for any behaviour of the network. When the network works, all operations
// end.
func TestExactlyOnce(t *testing.T) {
	var completed, unknown, expired int
	property := func(t *rapid.T) {
		c, err := play(t, false)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range c.clients {
			n := p.Counters()
			if n.Completed+n.Abandoned != n.Operations {
				t.Fatalf("c%d: %+v", p.id, n)
			}
			completed += int(n.Completed)
			unknown += int(n.Abandoned - n.Expired)
			expired += int(n.Expired)
		}
	}
	fixedseed.Check(t, 100, property)
	if completed < 300 || unknown < 50 || expired < 5 {
		t.Fatalf("%d operations completed, %d given up, %d lost their session: too few to mean anything", completed, unknown, expired)
	}
	rapid.Check(t, property)
}

// X01: the test detects servers that execute a command again for every copy.
func TestExactlyOnceBites(t *testing.T) {
	found := 0
	fixedseed.Check(t, 40, func(t *rapid.T) {
		if _, err := play(t, true); err != nil {
			found++
		}
	})
	if found < 15 {
		t.Errorf("%d of 40 runs without sessions are found out", found)
	}
}

// Packages client and statemachine allow the same number of pending operations.
func TestWindows(t *testing.T) {
	if client.MaxWindow > statemachine.Window {
		t.Errorf("clients go up to %d, sessions up to %d", client.MaxWindow, statemachine.Window)
	}
}
