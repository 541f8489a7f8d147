package workload

// A client holds the messages that it has taken, and an ack is for the newest one of its key. After the faults, the client that
// ends its final operations last drains all queues. It leaves out the acks of earlier takes, so these messages must come back.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// queueCheck checks the model queue.
type queueCheck struct {
	idleCheck
	held        [][]heldMessage // by client; the newest last
	hasEnqueued bool            // after the faults
	drain       drain
}

type heldMessage struct {
	value string
	take  *history.Operation
}

// drain is the last part of a run.
type drain struct {
	client     *client // nil before it begins
	isOver     bool
	server     int             // position in client.servers
	patience   time.Duration   // for a message that a queue owes
	emptyAt    []sim.Time      // by key: the beginning of the last take without a message
	quietSince sim.Time        // no operation has got a message, or may have got one, since then
	seen       map[string]bool // its deliveries and its successful acks
	progressAt sim.Time        // the last new one of these
	lastError  string
}

func newQueueCheck(base idleCheck, _ []check) check {
	return &queueCheck{idleCheck: base, held: make([][]heldMessage, len(base.clients))}
}

func (ch *queueCheck) ackVerb() int { return workplan.IndexOf(ch.Plan.Verbs, workplan.Ack) }

// redraw lets an ack follow most takes. The seed says how many, and the other messages get a late ack or none.
func (ch *queueCheck) redraw(c *client, words *sim.Words, drawn sim.Value, isOrdinary bool) sim.Value {
	if !ch.Plan.Queue.HasAck() || c.habits.weights[ch.ackVerb()] == 0 {
		return drawn
	}
	chosen, held, visibility := workplan.ChoiceOf(drawn.N), ch.held[c.id-1], ch.Plan.Queue.Visibility
	knob := sim.KnobWords(ch.config.Seed, "acks")
	percent := workplan.OneOf[uint64](&knob, 25, 75, 100)
	isFresh := len(held) > 0 && ch.Now() < held[len(held)-1].take.Began.Add(visibility)
	switch {
	case isOrdinary && isFresh && words.Below(100) < percent:
		chosen.Verb, chosen.Key = ch.ackVerb(), held[len(held)-1].take.KeyNumber
		drawn.For = min(drawn.For, int64(visibility/4))
		c.habits.most++
	case chosen.Verb != ch.ackVerb():
	case len(held) == 0:
		chosen.Verb = ch.Plan.Final[0]
	default:
		chosen.Key = held[0].take.KeyNumber
	}
	drawn.N = chosen.Number()
	return drawn
}

// newestHeld returns the position of the message for an ack, or -1.
func (ch *queueCheck) newestHeld(id uint64, key int) int {
	for at, h := range slices.Backward(ch.held[id-1]) {
		if h.take.KeyNumber == key {
			return at
		}
	}
	return -1
}

// lacksMessage reports whether the next operation is an ack without a message, as after a take was shrunk away.
func (ch *queueCheck) lacksMessage(c *client) bool {
	return ch.Plan.Verbs[c.next.Verb].Does == workplan.Acks && ch.newestHeld(c.id, c.next.Key) < 0
}

func (ch *queueCheck) begin(o *history.Operation) {
	if o.Verb.Does == workplan.Acks {
		held, at := &ch.held[o.ClientID-1], ch.newestHeld(o.ClientID, o.KeyNumber)
		o.Value = (*held)[at].value
		*held = slices.Delete(*held, at, at+1)
	}
}

func (ch *queueCheck) takeAnswer(_ *client, o *history.Operation) (needs string) {
	q := ch.Plan.Queue
	if o.Verb.Does == workplan.Takes && len(o.List) > q.Batch && (q.Ordered || !q.HasAck()) {
		return fmt.Sprintf("batch = %d or more under [workload] for that", len(o.List))
	}
	return ""
}

func (ch *queueCheck) end(c *client, o *history.Operation, _ *messages.Message) {
	isAnswered := o.Outcome == history.Answered
	switch does := o.Verb.Does; {
	case does == workplan.Enqueues:
		ch.hasEnqueued = ch.hasEnqueued || o.Final && isAnswered
	case does == workplan.Acks && o.Final && isAnswered: // see lacksTime
		c.served += o.Ended.Sub(o.Began)
	case does == workplan.Takes && ch.Plan.Queue.HasAck():
		for _, value := range o.List {
			others := slices.DeleteFunc(ch.held[c.id-1], func(h heldMessage) bool { return h.value == value })
			ch.held[c.id-1] = append(others, heldMessage{value: value, take: o})
		}
	}
	if c == ch.drain.client && !ch.drain.isOver {
		ch.drain.note(o)
	}
}

func (d *drain) note(o *history.Operation) {
	done := o.List
	switch {
	case o.Outcome != history.Answered:
		d.server++
		d.lastError = fmt.Sprintf(" (%s got %.200q%s)", o.Name, o.Reason, history.WithAdvice(o.Advice))
	case o.Refused():
		d.lastError = " (ack was refused)"
	case o.Did:
		done = []string{o.Value}
	case len(o.List) == 0:
		d.emptyAt[o.KeyNumber] = o.Began
		return
	}
	if o.Outcome != history.Failed {
		d.quietSince = o.Ended
	}
	for _, value := range done {
		if !d.seen[o.Name+value] {
			d.seen[o.Name+value], d.progressAt = true, o.Ended
		}
	}
}

// planFinal begins with an enqueue, because each take that a recovering cluster leaves open could excuse a loss.
func (ch *queueCheck) planFinal(c *client, part finalPart) bool {
	d, held := &ch.drain, ch.held[c.id-1]
	isBusy := func(other client) bool { return other.id != c.id && other.kind.Only == nil && !other.finished }
	switch {
	case !ch.Plan.IsQueue(), c.kind.Only != nil, d.isOver:
		return false
	case !ch.hasEnqueued:
		c.next = c.inTurn(ch.Plan.FirstWrite(), int(c.id)%ch.config.Keys, 0)
	case len(held) > 0 && held[len(held)-1].take.Final:
		take := held[len(held)-1].take
		c.next = workplan.Choice{Verb: ch.ackVerb(), Key: take.KeyNumber, Server: take.Asked}
	case part != afterReads, slices.ContainsFunc(ch.clients, isBusy):
		return false
	default:
		ch.planDrain(c)
	}
	c.next.IsExtra = true
	return !d.isOver
}

// planDrain plans a take, or ends the drain. A queue must stay empty for longer than its visibility timeout, and
// much longer if it owes a message: servers may look for expired messages only now and then, and by a clock that has fallen behind.
func (ch *queueCheck) planDrain(c *client) {
	d, usual := &ch.drain, ch.Plan.Queue.Visibility*3/2
	if d.client == nil {
		*d = drain{
			client: c, emptyAt: make([]sim.Time, ch.config.Keys), seen: map[string]bool{}, quietSince: ch.Now(), progressAt: ch.Now(),
			patience: usual + ch.config.Recovery/2 + ch.ClockLag(0, ch.Now()),
		}
	}
	key, due := -1, sim.Never
	for other, emptyAt := range d.emptyAt {
		quiet := emptyAt.Sub(d.quietSince)
		next := emptyAt.Add(max(messages.RetryPause, usual/4, quiet/4))
		if quiet < 0 {
			next = emptyAt // so the client stays with a queue that has messages
		}
		if next < due && (quiet < usual || quiet < d.patience && ch.judges.Queue(other).Lacks()) {
			key, due = other, next
		}
	}
	d.isOver = key < 0
	if !d.isOver {
		c.next = workplan.Choice{Verb: ch.Plan.Final[0], Key: key, Server: c.servers[d.server%len(c.servers)]}
		c.beginAt = max(c.beginAt, due)
	}
}

// NeedsTime reports whether a drain is under way, and is not stuck. It may outlast the recovery.
func (ch *queueCheck) NeedsTime() bool {
	d := &ch.drain
	return d.client != nil && !d.isOver && ch.Now() < d.progressAt.Add(3*d.patience)
}

func (ch *queueCheck) judge(j *verdicts) {
	if !ch.Plan.IsQueue() {
		return
	}
	var delivered uint64
	for key := range ch.config.Keys {
		q := ch.judges.Queue(key)
		q.Judge(&j.Verdict, ch.drain.isOver)
		count, _, _ := q.Counts()
		delivered += count
	}
	switch {
	case !ch.hasHadLastPhase():
	case !ch.drain.isOver:
		ch.cutOff = cmp.Or(ch.cutOff, "the clients could not drain the queue, so a lost message would not show")
	case delivered == 0:
		ch.cutOff = cmp.Or(ch.cutOff, "no take has returned a message")
	}
}

func (ch *queueCheck) addEvidence(c *evidence.Counts) {
	if !ch.Plan.IsQueue() {
		return
	}
	promise := ch.Plan.Queue
	off := func(isOff bool, name, text, help string) {
		if isOff {
			c.AddNeed(evidence.Need{Name: name, Text: text, Help: help, Optional: true})
		}
	}
	off(!promise.Ordered, "ordered", "the order of messages", "set ordered")
	off(!promise.ExactlyOnce, "exactly-once", "duplicate deliveries", "set exactly_once")
	off(ch.Bulk.Responses() > 0, "bulk-writes", "the messages of bulk writes", "")
	for key := range ch.config.Keys {
		delivered, acks, showsEachLoss := ch.judges.Queue(key).Counts()
		c.Checked.Add("message", delivered)
		if promise.HasAck() {
			c.AddNeed(evidence.Need{Name: "no-ack", Text: "no ack has succeeded in time", Help: "check the request for ack, and visibility_timeout", Met: acks})
		} else {
			c.AddNeed(evidence.Need{
				Name: "no-single-loss", Text: "the loss of a single message, which takes without a response could always explain",
				Help: "list errors without effect under no_effect or redirect", Met: evidence.One(showsEachLoss), Optional: true,
			})
		}
	}
}

func (ch *queueCheck) hadWork(c *evidence.Counts) bool {
	return ch.drain.isOver && c.Checked.Of("message") > 0
}
