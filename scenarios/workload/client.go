package workload

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/network"
	"raftsim/raft/client"
	"raftsim/sim"
)

// Pace determines when a client begins its operations. With a window of one the client is a closed
// loop: it chooses the next operation when the last one has ended. With a larger window it chooses
// the next one as soon as the last one has begun, and begins it when the window has room.
type Pace struct {
	Interval time.Duration // least time from the beginning of one operation to the next
	// Pause: in the calm world: time from an answer (or a beginning) to the next beginning.
	Pause time.Duration
	// Listed: until the final phase, a client does only the operations in the overrides of the
	// case, in their order.
	Listed bool
	// RecordCalm: also record operations without an override in a calm world, so that the list of
	// operations is complete.
	RecordCalm bool
	// Walk is the pause before the last operations of the final phase (see Session.Finals). Earlier
	// pauses of the final phase are not longer than Walk. 0: use Pause.
	Walk time.Duration
	// MaxCommand: servers refuse larger commands. The client then goes on with its next operation.
	// 0: the application must not have commands that servers refuse.
	MaxCommand int
	// SessionTTL is the time for which servers keep a session after its last command; 0: for ever.
	SessionTTL time.Duration
}

// EventKinds are the kinds of events that a client handles.
type EventKinds struct{ Message, Timer, Final uint8 }

// gate is a Session that can keep an operation from beginning. The client then asks again after Pace.Walk.
type gate interface {
	Admits(client, seq uint64, read client.ReadKind) bool
}

// Client is one client process.
type Client struct {
	kernel  *sim.Kernel
	network *network.Network
	session Session
	gate    gate // may be nil
	core    tested
	proc    sim.ProcID
	id      uint64
	pace    Pace
	kinds   EventKinds
	request uint8 // message kind
	window  int   // highest number of concurrent operations

	asked     uint64   // operations chosen before the final phase
	listed    []uint64 // with Pace.Listed: the numbers of these operations
	idle      bool     // the client has done them all, or its session has no final operation for it
	finals    uint64   // operations begun in the final phase
	choice    int64    // the operation to begin next
	chosen    uint64   // its k in the lines of the case
	beginAt   sim.Time // when to begin it; Never if no operation is chosen
	blocked   bool     // the operation was due, but the window was full
	lastBegin sim.Time
	begun     [client.ReadSequential + 1]bool // by kind of read
	alarm     sim.Alarm
	final     bool
	write     uint64 // number of final operation 0, after it has begun
	wrote     bool   // final operation 0 has completed
	// owed: numbers of the final operations that must complete; 0: not begun, or completed.
	owed    [MaxFinals]uint64
	failure error
	broken  *ApplicationError // failure of user code in the application
	largest struct {
		seq   uint64
		bytes int
	} // the largest command so far
	directory func() []uint64 // returns the current members; may be nil
	looked    uint64          // number of calls of directory
	home      home
	redirects redirects
	conduct   conduct
	refresh   time.Duration // see Refresh
	waits     waits
	tenure    tenure
	starts    starts
	attempts  *attempts // nil unless the run has a record
	// sizes of the commands under way, by number modulo the length
	sizes  [2 * client.MaxWindow]int32
	undone []uint64 // numbers of the abandoned operations that certainly have no effect

	command []byte
	reply   client.Reply
	// copies of a request and a reply with the numbers of the history
	sent     client.Request
	received client.Reply
}

// Reset prepares c for a new run. The caller then adds it to the kernel and calls Start.
func (c *Client) Reset(k *sim.Kernel, n *network.Network, s Session, proc sim.ProcID, cfg client.Config, pace Pace, kinds EventKinds, request uint8) error {
	core := c.core
	if core.Client == nil {
		core.Client = new(client.Client)
	}
	if core.code == nil {
		core.code = new(sim.Code)
	}
	if err := core.Reset(cfg); err != nil {
		return err
	}
	*c = Client{
		kernel: k, network: n, session: s, core: core, proc: proc, id: cfg.Client, pace: pace, kinds: kinds, request: request,
		window: max(cfg.Window, 1), command: c.command[:0], undone: c.undone[:0], home: newHome(&cfg), redirects: redirects{most: cfg.MaxRedirects},
		listed: c.listed[:0], waits: waits{commands: c.waits.commands[:0]}, tenure: tenure{ttl: pace.SessionTTL},
		starts: starts{config: cfg, next: sim.Never, pending: c.starts.pending[:0]},
	}
	c.gate, _ = s.(gate)
	c.conduct.reset(cfg, core.Client)
	if cfg.Locate == client.LocateHints {
		c.refresh = cfg.Refresh
	}
	return nil
}

// NoteCode makes the client note in code whether its own code runs, for panics. Call it before Reset.
func (c *Client) NoteCode(code *sim.Code) { c.core.code = code }

// Reads sets a directory of the members, which the client reads if the servers that it knows do not
// help.
func (c *Client) Reads(directory func() []uint64) { c.directory = directory }

// DirectoryReads returns how often the client has read the directory.
func (c *Client) DirectoryReads() uint64 { return c.looked }

// Start chooses the first operation. Clients begin at slightly different times.
func (c *Client) Start() {
	if c.pace.Listed {
		c.listed = c.kernel.Fates().Epochs(c.listed, PurposeOperation, c.proc)
	}
	c.plan(sim.Time(c.id) * sim.Time(time.Millisecond))
	c.arm()
}

// ID returns the client's id.
func (c *Client) ID() uint64 { return c.id }

// Wrote reports whether the write of the final phase has completed.
func (c *Client) Wrote() bool { return c.wrote }

// Asked reports whether the client has begun a read of this kind. Commands count as client.ReadLog.
func (c *Client) Asked(kind client.ReadKind) bool { return c.begun[kind] }

// LastBegin returns the time at which the client began its latest operation. If it is long ago, the
// client is waiting for an answer.
func (c *Client) LastBegin() sim.Time { return c.lastBegin }

// Owed returns how many of the required final operations have not completed.
func (c *Client) Owed() (n uint64) {
	all, _ := c.session.Finals()
	for k := range all {
		if k >= c.finals || c.owed[k] != 0 {
			n++
		}
	}
	return n
}

// Served reports whether the client has completed all final operations at the usual pace, and waits for no
// answer.
func (c *Client) Served() bool {
	_, brisk := c.session.Finals()
	n := c.core.Counters()
	return c.wrote && (c.idle || c.finals >= brisk) && n.Operations == n.Completed+n.Abandoned
}

// Undone returns the numbers of the abandoned operations that certainly have no effect. The caller
// must not change the slice.
func (c *Client) Undone() []uint64 { return c.undone }

// Err returns the first impossible answer as an error, or nil.
func (c *Client) Err() error { return c.failure }

// MalformedError says that a process has sent a reply that cannot be decoded. The network damages no
// replies.
type MalformedError struct {
	From    sim.ProcID
	Client  uint64
	Problem error // of the decoder
}

// Error implements error.
func (e *MalformedError) Error() string {
	return fmt.Sprintf("c%d cannot decode a reply: %v", e.Client, e.Problem)
}

// malformed records a reply that cannot be decoded.
func (c *Client) malformed(from sim.ProcID, problem error) {
	if c.failure == nil {
		c.failure = &MalformedError{from, c.id, problem}
	}
}

// Broken returns the failure of user code in the application, or nil. The caller sets its
// Application.
func (c *Client) Broken() *ApplicationError { return c.broken }

// Counters returns the counters of all starts of the client.
func (c *Client) Counters() client.Counters {
	n := c.core.Counters()
	n.Add(c.starts.counters)
	return n
}

// Deliver implements sim.Process.
func (c *Client) Deliver(ev sim.Event) {
	now := int64(c.kernel.Now())
	switch ev.Kind {
	case c.kinds.Message:
		if p := c.network.Arrive(ev.Payload); p != nil {
			if err := c.core.decode(p.Bytes, &c.reply); err != nil {
				c.malformed(p.From, err)
				c.network.Release(ev.Payload)
				break
			}
			c.received = c.reply
			c.received.Seq = Operation(c.reply.Seq)
			c.home.hears(p.From, &c.received)
			c.redirects.hears(&c.received, c.kernel.Now())
			c.conduct.hears(&c.received, c.kernel.Now())
			c.noteAnswer(&c.received)
			c.attempts.hears(&c.received)
			c.core.HandleReply(now, &c.reply, c)
			c.conduct.heard(&c.received, c.kernel.Now())
			c.network.Release(ev.Payload)
		}
	case c.kinds.Timer:
		c.alarm.Rang(ev.At)
		if c.starts.next <= c.kernel.Now() {
			c.restart()
		} else if c.beginAt <= c.kernel.Now() {
			c.begin()
		} else if now >= c.core.Deadline() {
			c.core.Tick(now, c)
		}
	case c.kinds.Final:
		c.final = true
		c.starts.next = sim.Never
		c.core.SetSpread(true)
		c.core.SetGiveUpDropped(false)
		c.core.SetWays(false) // some routes may lead to servers that are down
		c.conduct.cfg.GiveUpDropped, c.conduct.cfg.Ways = false, false
		// Operations of the final phase must complete, so they have no timeout.
		c.core.SetOperationTimeout(0)
		if c.beginAt != sim.Never || c.blocked || c.idle {
			c.planFinal(c.kernel.Now())
		}
	}
	if c.directory != nil && c.core.Lost() {
		c.looked++
		c.core.SetServers(c.directory())
		c.conduct.leader = 0
	}
	c.home.listed(c.core.Knows)
	c.arm()
}

// Fold implements sim.Process.
func (c *Client) Fold(ev sim.Event, d *sim.Digest) {
	if ev.Kind == c.kinds.Message {
		c.network.Fold(ev.Payload, d)
	}
}

// Describe implements sim.Process.
func (c *Client) Describe(ev sim.Event, dst []byte) []byte {
	dst = fmt.Appendf(dst, "c%d ", c.id)
	switch ev.Kind {
	case c.kinds.Message:
		return c.network.AppendLoss(c.describeReply(c.network.Packet(ev.Payload), dst), ev.Payload)
	case c.kinds.Timer:
		return append(dst, "timer"...)
	}
	return append(dst, "final phase"...)
}

func (c *Client) describeReply(p *network.Packet, dst []byte) []byte {
	var r client.Reply
	if err := client.DecodeReply(p.Bytes, &r); err != nil {
		return fmt.Appendf(dst, "damaged reply: %v", err)
	}
	r.Seq = Operation(r.Seq)
	by := fmt.Sprintf("n%d", p.From)
	if p.From > 2048 {
		by = fmt.Sprintf("f%d", p.From-2048)
	}
	dst = fmt.Appendf(dst, "reply from %s #%d.%d %v", by, r.Seq, r.Attempt, r.Status)
	if r.Leader != 0 {
		dst = fmt.Appendf(dst, " leader n%d", r.Leader)
	}
	if r.Status == client.ReplyOK && r.Session != 0 {
		return fmt.Appendf(dst, ": session %d", r.Session)
	}
	if r.Status == client.ReplyOK {
		dst = append(dst, ": "...)
		dst = c.session.Describe(dst, c.id, r.Seq)
		dst = c.interpret(append(dst, " -> "...), &r)
	}
	return dst
}

// interpret appends an answer in the application's words. If these are missing, it appends the
// bytes.
func (c *Client) interpret(dst []byte, r *client.Reply) []byte {
	if in, ok := c.session.(Interpreter); ok {
		before := len(dst)
		if dst = in.Interpret(dst, c.id, r.Seq, r.Result); len(dst) > before {
			return dst
		}
	}
	return fmt.Appendf(dst, "%x", r.Result)
}

// FoldState adds the final state to the digest.
func (c *Client) FoldState(d *sim.Digest) {
	n := c.Counters()
	d.Word(c.id)
	d.Word(n.Completed)
	d.Word(n.Abandoned)
	d.Word(n.Attempts)
}

// plan chooses the next operation. It begins after from and its pause.
func (c *Client) plan(from sim.Time) {
	if c.final {
		c.planFinal(from)
		return
	}
	k := c.asked
	if c.pace.Listed {
		if c.idle = k == uint64(len(c.listed)); c.idle {
			c.beginAt, c.blocked = sim.Never, false
			return
		}
		k = c.listed[k]
	}
	c.asked++
	c.chosen = k
	v := sim.Value{}
	fates := c.kernel.Fates()
	key := sim.MakeKey(PurposeOperation, sim.Subject{A: c.proc, Epoch: k})
	if fates.Active(PurposeOperation) {
		v = fates.Ask(key, c.kernel.Now(), 0)
	}
	pause := time.Duration(v.For)
	c.choice = v.N
	if v.Calm() {
		c.choice = c.session.Calm(c.id, k)
		pause = c.pace.Pause + c.session.Lapse(c.choice)
		if c.pace.RecordCalm {
			fates.RecordCalm(key, sim.Value{N: c.choice, For: int64(pause)}, 0)
		}
	}
	c.session.Chosen(c.id, c.choice)
	c.beginAt, c.blocked = max(from, c.lastBegin.Add(c.pace.Interval)).Add(pause), false
}

func (c *Client) planFinal(from sim.Time) {
	c.blocked = false
	choice, ok := c.session.Final(c.id, c.finals)
	if c.idle = !ok; c.idle { // another event of the kind Final asks again
		c.beginAt = sim.Never
		return
	}
	c.choice = choice
	c.beginAt = from
	switch _, brisk := c.session.Finals(); {
	case c.finals == 0:
	case c.pace.Walk == 0:
		c.beginAt = from.Add(c.pace.Pause)
	case c.finals < brisk:
		c.beginAt = from.Add(min(c.pace.Pause, c.pace.Walk))
	default:
		c.beginAt = from.Add(c.pace.Walk)
	}
}

// begin starts the chosen operation. If the window is full, it marks the client as blocked.
func (c *Client) begin() {
	now := c.kernel.Now()
	read := c.session.Read(c.choice)
	c.beginAt = sim.Never
	if c.blocked = !c.core.CanBegin(read); c.blocked {
		return
	}
	seq := c.core.earlier + c.core.NextSeq(read)
	if c.gate != nil && !c.gate.Admits(c.id, seq, read) {
		c.beginAt = now.Add(c.pace.Walk)
		return
	}
	c.lastBegin, c.begun[read] = now, true
	if c.final {
		if c.finals == 0 {
			c.write, c.owed = seq, [MaxFinals]uint64{}
		}
		if owed, _ := c.session.Finals(); c.finals < owed {
			c.owed[c.finals] = seq
		}
		c.finals++
	}
	command, err := c.session.Invoke(c.id, seq, c.choice, c.kernel.Steps(), c.command[:0])
	if err != nil {
		c.refused(err)
		return
	}
	c.command = command
	c.sizes[seq%uint64(len(c.sizes))] = int32(len(command))
	if len(command) > c.largest.bytes {
		c.largest.seq, c.largest.bytes = seq, len(command)
	}
	c.starts.pending = append(c.starts.pending, seq)
	c.planRestart()
	if c.window > 1 {
		c.plan(now)
	}
	if read == client.ReadLog {
		c.waits.begin(seq, now)
	}
	c.core.Begin(int64(now), read, command, c)
}

// refused handles an error of the session, which does not accept an operation.
func (c *Client) refused(err error) {
	var full *checker.BoundError
	switch {
	case errors.As(err, &full):
		c.kernel.Exceed(full.What, full.Bound)
	case errors.As(err, &c.broken):
		c.final, c.finals = true, math.MaxUint64 // stop asking, because the run does not count
	default:
		panic(fmt.Sprintf("workload: c%d: %v", c.id, err))
	}
}

// over continues after an operation has ended.
func (c *Client) over() {
	switch {
	case c.blocked:
		c.beginAt, c.blocked = c.kernel.Now(), false
	case c.window == 1:
		c.plan(c.kernel.Now())
	}
}

// SendRequest implements client.Env. A request that no process can receive is a mistake of the
// client.
func (c *Client) SendRequest(server uint64, r *client.Request) {
	c.core.leave()
	if !c.network.Attached(sim.ProcID(server)) {
		c.core.enter()
		panic(fmt.Sprintf("c%d sends a request to process %d, which does not exist", c.id, server))
	}
	c.home.listed(c.core.Knows)
	c.starts.carryFloor(r)
	c.sent = *r
	c.sent.Seq = Operation(r.Seq)
	if c.starts.renumbers(r) {
		c.conduct.ends(c.sent.Seq) // the client does not wait before this attempt
	}
	c.home.asks(sim.ProcID(server), &c.sent)
	c.redirects.asks(&c.sent, c.kernel.Now(), c.core.Knows)
	c.conduct.asks(server, &c.sent, c.kernel.Now())
	c.tenure.asks(&c.sent, c.kernel.Now())
	c.attempts.asks(sim.ProcID(server), &c.sent)
	c.network.Send(c.proc, sim.ProcID(server),
		network.Label{Kind: c.request, Epoch: sim.PairedEpoch(r.Client, c.sent.Seq), Alias: uint64(r.Attempt)},
		client.AppendRequest(c.network.Buffer(), r))
	c.core.enter()
}

// Completed implements client.Env.
func (c *Client) Completed(r *client.Reply) {
	c.core.leave()
	seq := c.core.earlier + r.Seq
	err := c.session.Complete(c.id, seq, c.kernel.Steps(), r.Index, r.Result)
	if !errors.As(err, &c.broken) && err != nil && c.failure == nil {
		c.failure = err
	}
	c.wrote = c.wrote || seq == c.write && c.final
	c.conduct.completed(seq, r.Leader)
	c.attempts.end(seq)
	c.waits.end(seq, c.kernel.Now())
	c.tenure.executed(seq)
	c.starts.ended(seq)
	c.starts.seen = max(c.starts.seen, r.Index)
	c.settle(seq)
	c.over()
	c.core.enter()
}

// settle removes an operation from the required ones.
func (c *Client) settle(seq uint64) {
	for k := range c.owed {
		if c.owed[k] == seq {
			c.owed[k] = 0
		}
	}
}

// Abandoned implements client.Env.
func (c *Client) Abandoned(seq uint64, why client.Reason) {
	c.core.leave()
	c.gaveUp(c.core.earlier+seq, why)
	c.core.enter()
}

// gaveUp notes that the client has abandoned an operation, and continues.
func (c *Client) gaveUp(seq uint64, why client.Reason) {
	c.starts.ended(seq)
	c.home.gives()
	c.attempts.givesUp(seq)
	c.conduct.abandoned(seq, c.kernel.Now())
	c.waits.end(seq, c.kernel.Now())
	if why == client.ReasonExpired {
		c.tenure.ended(c.id, seq, c.kernel.Now())
	}
	if why == client.ReasonDropped || why == client.ReasonTooLarge {
		c.undone = append(c.undone, seq)
	}
	c.session.Abandon(c.id, seq, c.kernel.Steps())
	if (why == client.ReasonTooLarge || why == client.ReasonTooLargeLater) && !c.mayRefuse(seq) {
		// All servers have the same limit, so the largest command is too large too.
		c.broken = &ApplicationError{Problem: fmt.Sprintf("%s: a command of %d bytes is more than servers take: cluster.max_command must be larger",
			c.session.Describe(nil, c.id, c.largest.seq), c.largest.bytes)}
	} else if c.final && seq == c.write {
		c.finals = 0 // the session had expired: write again
		c.planFinal(c.kernel.Now())
		return
	}
	c.settle(seq) // an expired session is an answer, too
	c.over()
}

// mayRefuse reports whether servers may refuse an operation because of its size. They must not
// refuse the operations that the final phase requires.
func (c *Client) mayRefuse(seq uint64) bool {
	if c.pace.MaxCommand == 0 || slices.Contains(c.owed[:], seq) {
		return false
	}
	if size := int(c.sizes[seq%uint64(len(c.sizes))]); size <= c.pace.MaxCommand && c.failure == nil {
		c.failure = fmt.Errorf("%s: servers refuse a command of %d bytes as too large, but their limit is %d", c.session.Describe(nil, c.id, seq), size, c.pace.MaxCommand)
	}
	return true
}

// arm sets the timer for the next thing to do.
func (c *Client) arm() {
	due := min(c.beginAt, c.starts.next)
	if d := c.core.Deadline(); d != math.MaxInt64 {
		due = min(due, sim.Time(d))
	}
	c.alarm.Set(c.kernel, c.proc, c.kinds.Timer, due)
}
