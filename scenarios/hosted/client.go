package hosted

import (
	"encoding/binary"
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// client is one client process. It begins its next operation when the last one has ended.
//
// It sends a request to one server. If the server refuses, it asks the next one. If no answer comes in
// time, a get is sent again, to the next server. A set is given up, because it may have taken effect.
// A client with a home asks the server there first for each operation, as a program on the same machine
// does. So deposed leaders have requests, too. After an operation that it has given up, a client goes on
// with the next server instead. So one server cannot keep a client from all answers.
type client struct {
	world *World
	proc  sim.ProcID
	id    uint64

	asked      uint64 // operations chosen before the final phase
	seq        uint64
	choice     operation
	busy       bool
	beginAt    sim.Time // when to begin the chosen operation; Never if none is chosen
	retryAt    sim.Time // when to ask the next server; Never while no operation is under way
	giveUpAt   sim.Time
	server     int      // the one that it asks, from 0
	home       int      // the number of the server at home; 0 if there is none
	away       bool     // it has given up its last operation, and does not begin the next one at home
	attempts   uint64   // requests that it has sent
	first      uint64   // the first of them for this operation
	refused    bool     // the last request had and will have no effect
	replied    bool     // the last request has a reply
	answeredAt sim.Time // when it had its last answer
	alarm      sim.Alarm
	final      bool
	last       bool   // the operation was chosen in the final phase
	finalGets  uint64 // gets of the final phase that were answered
	wrote      bool   // a set of the final phase has taken effect
	failed     failures
}

// failures describes the replies that a client has had since its last answer, and since the faults
// have ended.
type failures struct {
	errors, refusals int
	server           int    // the number of the server that sent the last error
	text             string // of that error
}

// String returns a sentence for a report.
func (f failures) String() string {
	switch {
	case f.errors > 0:
		return fmt.Sprintf("It got only errors (%d) and refusals (%d); the last error, from n%d, was %.200q", f.errors, f.refusals, f.server, f.text)
	case f.refusals > 0:
		return fmt.Sprintf("It got only refusals (%d)", f.refusals)
	}
	return "It got no reply"
}

// refusedPause is the time that a client waits after a refusal, before it asks the next server.
const refusedPause = 10 * time.Millisecond

func (c *client) reset(w *World, id int) {
	*c = client{world: w, proc: stage.ClientBase + sim.ProcID(id), id: uint64(id), retryAt: sim.Never, server: id % w.config.Servers}
}

func (c *client) now() sim.Time { return c.world.stage.Kernel.Now() }

func (c *client) start() {
	if f := &c.world.stage.Fates; f.Active(PurposeHome) {
		c.home = int(f.Ask(sim.MakeKey(PurposeHome, sim.Subject{A: c.proc}), c.now(), 0).N)
	}
	c.plan(sim.Time(c.id) * sim.Time(time.Millisecond))
	c.arm()
}

// Deliver implements sim.Process.
func (c *client) Deliver(ev sim.Event) {
	switch ev.Kind {
	case stage.EventMessage:
		if p := c.world.stage.Network.Arrive(ev.Payload); p != nil {
			c.answered(p.From, p.Bytes)
			c.world.stage.Network.Release(ev.Payload)
		}
	case stage.EventTimer:
		c.alarm.Rang(ev.At)
	case stage.EventLastOperations:
		if c.final, c.failed = true, (failures{}); !c.busy {
			c.plan(c.now())
		}
	}
	now := c.now()
	switch {
	case c.busy && now >= c.giveUpAt:
		if !c.replied {
			c.noteFailure("timeout", nil)
		}
		c.abandon()
	case c.busy && now >= c.retryAt:
		c.timedOut()
	}
	if !c.busy && now >= c.beginAt {
		c.begin()
	}
	c.arm()
}

// plan chooses the next operation, which begins at or after from.
func (c *client) plan(from sim.Time) {
	w := c.world
	if c.last = c.final; c.last {
		c.planFinal(from)
		return
	}
	key := sim.MakeKey(PurposeOperation, sim.Subject{A: c.proc, Epoch: c.asked})
	v := sim.Value{}
	if w.stage.Fates.Active(PurposeOperation) {
		v = w.stage.Fates.Ask(key, c.now(), 0)
	}
	pause := time.Duration(v.For)
	if c.choice = operationOf(v.N); v.Calm() {
		keys := uint64(w.config.Keys)
		c.choice, pause = operation{set: c.asked%2 == 0, key: (c.id + c.asked/2) % keys}, w.config.Pause
		if w.config.RecordCalm {
			w.stage.Fates.RecordCalm(key, sim.Value{N: c.choice.number(), For: int64(pause)}, 0)
		}
	}
	c.asked++
	c.beginAt = from.Add(pause)
}

// finalPause is the time between the sets of a client that has done all that must work after the faults.
const finalPause = 2 * time.Second

// done reports whether the client has done that.
func (c *client) done() bool { return c.wrote && c.finalGets == uint64(c.world.config.Keys) }

// planFinal chooses the operations after the faults: sets until one has taken effect, then gets until
// every key was read, then sets until the run ends.
func (c *client) planFinal(from sim.Time) {
	keys := uint64(c.world.config.Keys)
	switch {
	case !c.wrote:
		c.choice = operation{set: true, key: c.id % keys}
	case c.finalGets < keys:
		c.choice = operation{key: c.finalGets}
	default:
		c.choice = operation{set: true, key: c.id % keys}
		c.beginAt = from.Add(finalPause)
		return
	}
	c.beginAt = from.Add(refusedPause)
}

// begin starts the chosen operation.
func (c *client) begin() {
	w := c.world
	c.seq++
	in := checker.Invocation{Client: c.id, Seq: c.seq, Key: c.choice.key, Kind: checker.OpGet, Step: w.stage.Kernel.Steps()}
	if c.choice.set {
		in.Kind, in.Value = checker.OpPut, binary.BigEndian.AppendUint64(nil, c.value())
	}
	if err := w.history.Invoke(in); err != nil {
		panic(fmt.Sprintf("hosted: c%d: %v", c.id, err))
	}
	w.counts.Operations.Invoked++
	c.first = c.attempts + 1
	c.busy, c.beginAt, c.giveUpAt = true, sim.Never, c.now().Add(w.config.OperationTimeout)
	w.tell(c.proc, "begins c%d#%d: %v", c.id, c.seq, c.choice)
	if e := w.stage.Events; e != nil {
		what := string(c.command())
		e.Add(c.proc, kind.Invoked, fmt.Sprintf("begins c%d#%d: %s", c.id, c.seq, what), "number", c.seq, "what", what, "key", fmt.Sprintf("k%d", c.choice.key))
	}
	if c.home != 0 && !c.away {
		c.server = c.home - 1
	}
	c.send()
}

// value is what a set writes. It differs for all operations of a run.
func (c *client) value() uint64 { return c.id<<40 | c.seq }

// command returns the operation as the program gets it.
func (c *client) command() []byte {
	if c.choice.set {
		return fmt.Appendf(nil, "set k%d %d", c.choice.key, c.value())
	}
	return fmt.Appendf(nil, "get k%d", c.choice.key)
}

// send sends the operation to the server whose turn it is.
func (c *client) send() {
	w := c.world
	c.retryAt = c.now().Add(w.config.AttemptTimeout)
	c.attempts++
	c.refused, c.replied = false, false
	label := requestLabel(packetRequest, c.id, c.seq)
	label.Alias = c.attempts
	w.stage.Network.Send(c.proc, sim.ProcID(c.server+1), label,
		appendFrame(w.stage.Network.Buffer(), c.id, numberOf(c.seq, c.attempts-c.first), c.command()))
}

func (c *client) nextServer() { c.server = (c.server + 1) % c.world.config.Servers }

// timedOut is called when a server has not answered in time, or the pause after a refusal is over.
func (c *client) timedOut() {
	if !c.replied {
		c.noteFailure("timeout", nil)
	}
	if c.choice.set && !c.refused {
		c.abandon()
		return
	}
	c.nextServer()
	c.send()
}

// answered takes a reply.
func (c *client) answered(server sim.ProcID, frame []byte) {
	w := c.world
	number := binary.LittleEndian.Uint64(frame[12:])
	if !c.busy || operationNumber(number) != c.seq {
		return // to an operation that the client has given up
	}
	if status(frame[frameHead]) != statusDone && (c.refused || number != numberOf(c.seq, c.attempts-c.first)) {
		return // a second copy, or to an earlier request: the last request may still take effect
	}
	result := frame[frameHead+1:]
	switch status(frame[frameHead]) {
	case statusRefused:
		w.counts.Refused++
		c.failed.refusals++
		c.refused, c.replied = true, true
		c.noteFailure("refused", nil)
		c.retryAt = c.now().Add(refusedPause)
		return
	case statusUnknown:
		w.counts.Errors++
		c.failed.errors++
		c.failed.server, c.failed.text = c.server+1, string(result)
		w.tell(c.proc, "gets an error from n%d for c%d#%d: %.200q", c.server+1, c.id, c.seq, result)
		c.replied = true
		c.noteFailure("error", result)
		if c.choice.set {
			c.abandon()
		} else {
			c.retryAt = c.now().Add(refusedPause)
		}
		return
	}
	if e := w.stage.Events; e != nil {
		answer := answerText(result)
		e.Add(c.proc, kind.Completed, fmt.Sprintf("has the response to c%d#%d from n%d: %s", c.id, c.seq, server, answer), "number", c.seq, "answer", answer, "server", server)
	}
	out := checker.Completion{Client: c.id, Seq: c.seq, Step: w.stage.Kernel.Steps()}
	if !c.choice.set && len(result) > 0 {
		var value uint64
		if _, err := fmt.Sscan(string(result), &value); err != nil {
			w.find(checker.Linearizability, "answer-makes-no-sense", 0,
				fmt.Sprintf("c%d#%d, %v, was answered with %.40q: that is no value that a client has set", c.id, c.seq, c.choice, result), c.evidence())
			c.moveOn()
			return
		}
		out.Seen = checker.SeenValue(binary.BigEndian.AppendUint64(nil, value))
	}
	if err := w.history.Return(out); err != nil {
		w.find(checker.Linearizability, "answer-makes-no-sense", 0, err.Error(), c.evidence())
	}
	w.counts.Operations.Completed++
	if c.choice.set {
		w.counts.Sets++
	}
	w.tell(c.proc, "has the response to c%d#%d: %s", c.id, c.seq, result)
	if c.last && !c.choice.set {
		c.finalGets++
	}
	c.wrote = c.wrote || c.final && c.choice.set
	c.away, c.failed, c.answeredAt = false, failures{}, c.now()
	c.end()
}

// abandon gives up an operation. Its outcome is unknown.
func (c *client) abandon() {
	if e := c.world.stage.Events; e != nil {
		e.Add(c.proc, kind.Abandoned, fmt.Sprintf("gives up c%d#%d: its outcome is unknown", c.id, c.seq), "number", c.seq)
	}
	c.moveOn()
}

// moveOn ends an operation without an answer in the history.
func (c *client) moveOn() {
	c.world.counts.Operations.Abandoned++
	c.world.tell(c.proc, "gives up c%d#%d: its outcome is unknown", c.id, c.seq)
	c.away = true
	c.nextServer()
	c.end()
}

func (c *client) end() {
	c.busy, c.retryAt = false, sim.Never
	c.plan(c.now())
}

// arm sets the alarm for the next thing to do.
func (c *client) arm() {
	due := c.beginAt
	if c.busy {
		due = min(c.retryAt, c.giveUpAt)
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
		return c.world.stage.Network.Describe(ev.Payload, dst, c.world.stage.Vocabulary)
	case stage.EventTimer:
		return append(dst, "timer"...)
	}
	return append(dst, "final phase"...)
}
