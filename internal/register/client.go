package register

import (
	"fmt"
	"math"
	"time"

	"raftsim/checker"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// client is one client process. It is a closed loop: it chooses its next operation when the last
// one has ended.
type client struct {
	world *World
	core  abd.Client
	proc  sim.ProcID
	id    uint64

	asked     uint64   // operations chosen before the final phase
	listed    []uint64 // with Config.Listed: the numbers of these operations
	idle      bool     // with Config.Listed: the client has done them all
	finals    uint64   // operations begun in the final phase
	seq       uint64
	choice    int64    // the operation to begin next
	beginAt   sim.Time // when to begin it; Never if no operation is chosen
	lastBegin sim.Time
	alarm     sim.Alarm
	final     bool
	wrote     bool // a write of the final phase has completed
	message   abd.Message
	round     round
}

func (c *client) reset(w *World, id int) error {
	*c = client{world: w, core: c.core, proc: stage.ClientBase + sim.ProcID(id), id: uint64(id), listed: c.listed[:0]}
	return c.core.Reset(abd.ClientConfig{
		ID: c.id, Replicas: w.replicas, AttemptTimeout: w.config.AttemptTimeout, OperationTimeout: w.config.OperationTimeout,
	})
}

// start chooses the first operation. Clients begin at slightly different times.
func (c *client) start() {
	if c.world.config.Listed {
		c.listed = c.world.stage.Fates.Epochs(c.listed, PurposeOperation, c.proc)
	}
	c.plan(sim.Time(c.id) * sim.Time(time.Millisecond))
	c.arm()
}

// Deliver implements sim.Process.
func (c *client) Deliver(ev sim.Event) {
	k, net := &c.world.stage.Kernel, &c.world.stage.Network
	now := int64(k.Now())
	switch ev.Kind {
	case stage.EventMessage:
		if p := net.Arrive(ev.Payload); p != nil {
			if err := abd.DecodeMessage(p.Bytes, &c.message); err != nil {
				panic(fmt.Sprintf("register: c%d: the network delivered a damaged message: %v", c.id, err))
			}
			c.round.hears(p.From, &c.message)
			c.core.HandleMessage(now, uint64(p.From), &c.message, c)
			net.Release(ev.Payload)
		}
	case stage.EventTimer:
		c.alarm.Rang(ev.At)
		if c.beginAt <= k.Now() {
			c.begin()
		} else if now >= c.core.Deadline() {
			c.recordTimeout()
			c.core.Tick(now, c)
		}
	case stage.EventLastOperations:
		c.final = true
		// Operations of the final phase must complete, so they have no timeout.
		c.core.SetOperationTimeout(0)
		if c.beginAt != sim.Never || c.idle {
			c.plan(k.Now())
		}
	}
	c.arm()
}

// plan chooses the next operation. It begins after from and its pause.
func (c *client) plan(from sim.Time) {
	w := c.world
	if c.final {
		choice, ok := w.config.final(c.id, c.finals)
		if c.choice, c.beginAt = choice, from; !ok {
			c.beginAt = sim.Never
		} else if c.finals > 0 {
			c.beginAt = from.Add(w.config.Pause)
		}
		return
	}
	k := c.asked
	if w.config.Listed {
		if c.idle = k == uint64(len(c.listed)); c.idle {
			c.beginAt = sim.Never
			return
		}
		k = c.listed[k]
	}
	c.asked++
	v := sim.Value{}
	key := sim.MakeKey(PurposeOperation, sim.Subject{A: c.proc, Epoch: k})
	if w.stage.Fates.Active(PurposeOperation) {
		v = w.stage.Fates.Ask(key, w.stage.Kernel.Now(), 0)
	}
	pause := time.Duration(v.For)
	c.choice = v.N
	if v.Calm() {
		c.choice, pause = w.config.calm(c.id, k), w.config.Pause
		if w.config.RecordCalm {
			w.stage.Fates.RecordCalm(key, sim.Value{N: c.choice, For: int64(pause)}, 0)
		}
	}
	c.beginAt = max(from, c.lastBegin.Add(w.config.Interval)).Add(pause)
}

// begin starts the chosen operation.
func (c *client) begin() {
	w := c.world
	now := w.stage.Kernel.Now()
	c.beginAt, c.lastBegin = sim.Never, now
	c.seq++
	if c.final {
		c.finals++
	}
	write, key := chosen(c.choice)
	if w.told() {
		what := fmt.Sprintf("%s k%d", operationName(write), key)
		w.tell(c.proc, kind.Invoked, fmt.Sprintf("begins c%d#%d, %s", c.id, c.seq, what), "number", c.seq, "what", what, "key", keyName(key))
	}
	if err := w.history.invoke(c.id, c.seq, key, write, w.stage.Kernel.Steps()); err != nil {
		panic(fmt.Sprintf("register: c%d: %v", c.id, err))
	}
	if write {
		c.core.Write(int64(now), c.seq, key, uniqueWord(c.id, c.seq), c)
	} else {
		c.core.Read(int64(now), c.seq, key, c)
	}
}

// Send implements abd.Env.
func (c *client) Send(to uint64, m *abd.Message) {
	c.round.asks(sim.ProcID(to), m)
	c.world.send(c.proc, sim.ProcID(to), m)
}

// Chosen implements abd.Env.
func (c *client) Chosen(operation uint64, t abd.Timestamp) {
	_, key := chosen(c.choice)
	w := c.world
	if w.told() {
		w.tell(c.proc, kind.Stamped, fmt.Sprintf("takes %s for c%d#%d", t.AppendText(nil), c.id, operation),
			append(versionValues(key, t), "client", c.proc, "number", operation)...)
	}
	w.history.chosen(c.id, operation, key, t)
}

// Completed implements abd.Env.
func (c *client) Completed(operation uint64, v abd.Version, how abd.Course) {
	w := c.world
	if err := w.history.complete(c.id, operation, w.stage.Kernel.Steps(), v, how); err != nil {
		w.addAgainst(checker.Evidence{}.With(c.id, operation),
			checker.Linearizability, "answer-makes-no-sense", 0, err.Error())
	}
	write, key := chosen(c.choice)
	if w.told() {
		c.tellReturn(operation, key, write, v, how)
	}
	w.judgeMajority(c.id, operation, key, v.Timestamp)
	c.wrote = c.wrote || c.final && c.finals > 0 && write
	c.plan(w.stage.Kernel.Now())
}

// Abandoned implements abd.Env.
func (c *client) Abandoned(operation uint64) {
	w := c.world
	if w.told() {
		w.tell(c.proc, kind.Abandoned, fmt.Sprintf("gives up c%d#%d: its outcome is unknown", c.id, operation), "number", operation)
	}
	w.history.count.abandoned++
	c.plan(w.stage.Kernel.Now())
}

// arm sets the timer for the next thing to do.
func (c *client) arm() {
	due := c.beginAt
	if d := c.core.Deadline(); d != math.MaxInt64 {
		due = min(due, sim.Time(d))
	}
	c.alarm.Set(&c.world.stage.Kernel, c.proc, stage.EventTimer, due)
}

// Fold implements sim.Process.
func (c *client) Fold(ev sim.Event, d *sim.Digest) {
	if ev.Kind == stage.EventMessage {
		c.world.stage.Network.Fold(ev.Payload, d)
	}
}

// Describe implements sim.Process.
func (c *client) Describe(ev sim.Event, dst []byte) []byte {
	dst = fmt.Appendf(dst, "c%d ", c.id)
	switch ev.Kind {
	case stage.EventMessage:
		return c.world.stage.Network.AppendLoss(c.world.describePacket(ev.Payload, dst), ev.Payload)
	case stage.EventTimer:
		return append(dst, "timer"...)
	}
	return append(dst, "final phase"...)
}

// foldState adds the final state to the digest.
func (c *client) foldState(d *sim.Digest) {
	s := c.core.Stats()
	for _, w := range [...]uint64{c.id, c.seq, s.Completed, s.Abandoned, s.Repeats, s.Late} {
		d.Word(w)
	}
}
