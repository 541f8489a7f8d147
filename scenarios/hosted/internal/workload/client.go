package workload

import (
	"fmt"
	"time"

	"raftsim/internal/kind"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// client is what the simulator knows about a client machine. It outlives the processes there.
type client struct {
	workload *Workload
	proc     sim.ProcID
	id       uint64
	ran      bool     // a process has called simclient.Run
	listed   []uint64 // with Pace.Listed: the numbers of the operations in the case that are still to do
	asked    uint64   // operations that the fates have chosen

	planned bool // next and beginAt are set
	next    choice
	beginAt sim.Time
	probing bool // next only finds out whether the cluster serves

	begun    uint64         // operations
	current  *operation     // nil between operations
	known    map[int]string // by key: the value that the client saw or wrote last
	paid     int            // the final operations that were answered
	finished bool           // these are all
	served   time.Duration  // what the answered final operations have taken

	failures  int // since the last answer, and since the faults ended
	lastError string
	failedAt  sim.ProcID // the server of the last final operation that failed
}

const (
	// retryPause is the shortest time before a client repeats an operation of the first or the last phase.
	retryPause = 100 * time.Millisecond
	// longestSleep bounds the time until a client learns that a phase has ended.
	longestSleep = 250 * time.Millisecond
)

func (c *client) reset(w *Workload, id int) {
	*c = client{workload: w, proc: stage.ClientBase + sim.ProcID(id), id: uint64(id), known: map[int]string{}}
	if w.config.Pace.Listed {
		c.listed = w.config.Run.Fates.Epochs(nil, PurposeOperation, c.proc)
	}
}

// instruct returns what the client does next.
func (c *client) instruct() reply {
	w := c.workload
	if !c.planned || c.probing && w.serves {
		c.plan()
	}
	if c.id == 1 && w.judging == judgeWaits && (w.closed || w.owing() == nil) {
		w.judging = judgeRuns
		return reply{Judge: true, History: w.records()}
	}
	if w.closed {
		return reply{Wait: longestSleep}
	}
	if c.beginAt > w.now() {
		return reply{Wait: min(time.Duration(c.beginAt-w.now()), longestSleep)}
	}
	return reply{Op: c.begin(), Timeout: w.config.Timeout}
}

// plan chooses the next operation.
func (c *client) plan() {
	w := c.workload
	c.planned, c.probing, c.beginAt = true, false, w.now()
	if c.failures > 0 {
		c.beginAt = w.now().Add(c.pauseAfterError())
	}
	switch servers := w.config.Servers; {
	case w.final:
		c.planFinal()
	case !w.serves:
		c.next, c.probing = choice{verb: w.plan.final[0], server: servers[(c.id-1+c.begun)%uint64(len(servers))]}, true
	case w.config.Pace.Listed && len(c.listed) == 0:
		c.beginAt = sim.Never
	default:
		c.askFates()
	}
}

// pauseAfterError grows in the last phase, so that a standstill costs few operations.
func (c *client) pauseAfterError() time.Duration {
	w := c.workload
	if !w.final {
		return retryPause
	}
	return max(retryPause, min(retryPause*time.Duration(c.failures)/2, w.config.Timeout/4))
}

func (c *client) askFates() {
	w := c.workload
	fates, pace := &w.config.Run.Fates, &w.config.Pace
	if pace.Listed {
		c.asked, c.listed = c.listed[0], c.listed[1:]
	}
	key := sim.MakeKey(PurposeOperation, sim.Subject{A: c.proc, Epoch: c.asked})
	var v sim.Value
	if fates.Active(PurposeOperation) {
		v = fates.Ask(key, w.now(), 0)
	}
	if v.Calm() {
		// A write and a read of each key take turns.
		final, servers := w.plan.final, w.config.Servers
		calm := choice{
			verb:   final[(c.asked+1)%uint64(len(final))],
			key:    int((c.id + c.asked/uint64(len(final))) % uint64(w.config.Keys)),
			server: servers[(c.id+c.asked)%uint64(len(servers))],
		}
		if v = (sim.Value{N: calm.number(), For: int64(pace.Pause)}); pace.RecordCalm {
			fates.RecordCalm(key, v, 0)
		}
	}
	c.asked++
	c.next, c.beginAt = choiceOf(v.N), w.now().Add(time.Duration(v.For))
}

// planFinal chooses the first operation that the client still owes.
func (c *client) planFinal() {
	w := c.workload
	keys, servers, final := w.config.Keys, w.config.Servers, w.plan.final
	reads := keys * len(servers)
	for ; c.paid < reads; c.paid++ {
		c.next = choice{verb: final[0], key: c.paid % keys, server: servers[(int(c.id)-1+c.paid/keys)%len(servers)]}
		// A server that owes no answers is asked until it fails, because its answers must be right.
		if c.failedAt != c.next.server || w.config.Gone == nil || !w.config.Gone(c.next.server) {
			return
		}
	}
	if at := c.paid - reads + 1; at < len(final) {
		c.next = choice{verb: final[at], key: int(c.id) % keys, server: servers[(int(c.id)-1+c.failures)%len(servers)]}
		return
	}
	// An operation that only gets errors has an unknown outcome each time, so the model would accept it.
	for at := range w.plan.verbs {
		if o := w.neverAnswered(at); o != nil && o.client == c.id && o.verb.does != unjudged {
			c.next = choice{verb: at, key: o.key, server: servers[(int(c.id)-1+c.failures)%len(servers)]}
			return
		}
	}
	c.finished, c.beginAt = true, sim.Never
}

// debt returns the rule that the client breaks if it gets no further answer, and a text about it.
func (c *client) debt() (rule, text string) {
	w := c.workload
	if !w.serves {
		return "no-progress", "no client has had an answer"
	}
	rule = "no-progress"
	if c.paid > 0 && c.next.verb == w.plan.final[0] {
		rule = "no-final-reads"
	}
	return rule, fmt.Sprintf("c%d has no answer to %s k%d (for which it was told to ask n%d)", c.id, w.plan.verbs[c.next.verb].name, c.next.key, c.next.server)
}

// lacksTime reports whether the client gets its final answers, and has spent most of the last phase on them.
// It then has more to ask than fits into that phase, which says nothing about the servers.
func (c *client) lacksTime() bool {
	w := c.workload
	late := c.current != nil && w.now() > c.current.began.Add(w.config.Timeout)
	return c.failures == 0 && !late && 2*c.served > time.Duration(w.now()-w.finalAt)
}

// failuresText returns a sentence about the failures.
func (c *client) failuresText() string {
	if c.failures == 0 {
		return fmt.Sprintf("c%d got no error", c.id)
	}
	return fmt.Sprintf("c%d got only errors (%d); the last one was %.200q", c.id, c.failures, c.lastError)
}

// begin starts the planned operation.
func (c *client) begin() *op {
	w := c.workload
	c.begun++
	w.events++
	o := &operation{
		op: op{
			Client: stage.NameOf(c.proc), Number: c.begun, Name: w.plan.verbs[c.next.verb].name, Server: stage.NameOf(c.next.server),
			Key: fmt.Sprintf("k%d", c.next.key), Value: fmt.Sprintf("c%d-%d", c.id, c.begun), Old: c.known[c.next.key], Final: w.final, Draw: c.next.draw,
		},
		client: c.id, verb: &w.plan.verbs[c.next.verb], key: c.next.key,
		began: w.now(), beganStep: w.config.Run.Kernel.Steps(), call: w.events,
	}
	c.current, c.planned = o, false
	w.history = append(w.history, o)
	w.counts.operations.Invoked++
	if w.listens() {
		w.note(c.proc, kind.Invoked, fmt.Sprintf("begins %s at %s: %s", o.name(), o.Server, o.what()), "number", o.Number, "what", o.what(), "key", o.Key)
	}
	return &o.op
}

// complete ends the current operation with an answer in JSON.
func (c *client) complete(answer []byte) {
	w, o := c.workload, c.current
	if problem := o.takeAnswer(answer); problem != "" {
		w.misuse(c.proc, "answers %s with %.60s, but the model %s needs %s", o.Name, answer, w.plan.model, problem)
		return
	}
	w.events++
	o.outcome, o.ret, o.endedStep = answered, w.events, w.config.Run.Kernel.Steps()
	o.ended, c.current, c.failures = w.now(), nil, 0
	w.counts.operations.Completed++
	if value, known := o.leaves(); known {
		c.known[o.key] = value
	}
	if o.Final {
		c.paid, c.served = c.paid+1, c.served+time.Duration(w.now()-o.began)
	}
	if w.listens() {
		w.note(c.proc, kind.Completed, fmt.Sprintf("has the answer to %s: %s", o.name(), o.answerText()), "number", o.Number, "answer", o.answerText(), "server", o.Server)
	}
	if !w.serves {
		if w.serves = true; w.config.Serves != nil {
			w.config.Serves()
		}
	}
}

// abandon ends the current operation without an answer.
func (c *client) abandon(how outcome, reason string) {
	w, o := c.workload, c.current
	o.outcome, o.ended, o.reason, c.current = how, w.now(), fmt.Sprintf("%.500s", reason), nil
	c.failures++
	if c.lastError = reason; o.Final {
		c.failedAt = c.next.server
	}
	w.counts.operations.Abandoned++
	means := "its outcome is unknown"
	if how == failed {
		w.events++
		o.ret, o.endedStep = w.events, w.config.Run.Kernel.Steps()
		w.counts.failed++
		means = "it had no effect"
	}
	if w.listens() {
		w.note(c.proc, kind.Failed, fmt.Sprintf("gets an error for %s at %s: %.200s", o.name(), o.Server, reason), "number", o.Number, "error", fmt.Sprintf("%.200s", reason), "server", o.Server)
		w.note(c.proc, kind.Abandoned, fmt.Sprintf("gives up %s: %s", o.name(), means), "number", o.Number)
	}
}
