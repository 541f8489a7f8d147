package judge

// Each message of the model queue is unique, so its check needs no search. An operation with an unknown outcome may take
// effect at any later time, or never:
//
//   - Such an enqueue may deliver its message. From the first delivery on, the queue owes that message like any other.
//   - Such an ack may remove its message, which may also come back.
//   - Such a take may get a batch of any messages. Without ack these are gone, and with ack they come back out of order.

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// Queue is the history of one key of the model queue.
type Queue struct {
	run      *Keys
	messages []*message           // in the order of their enqueues
	byValue  map[string]*message  // the same ones
	takes    []*history.Operation // with a response
	unknown  []*history.Operation // the takes with an unknown outcome
}

// message has the operations about one value.
type message struct {
	enqueue *history.Operation
	takes   []*history.Operation // that have returned it, once for each copy
	acks    []*history.Operation // that may have taken effect
}

// Queue returns the history of a key so far.
func (run *Keys) Queue(key int) *Queue {
	q := &Queue{run: run, byValue: map[string]*message{}}
	for _, o := range run.History {
		switch does := o.Verb.Does; {
		case o.KeyNumber != key:
		case does == workplan.Enqueues:
			q.byValue[o.Value] = &message{enqueue: o}
			q.messages = append(q.messages, q.byValue[o.Value])
		case o.Outcome == history.Failed, o.Refused():
		case does == workplan.Takes && o.Outcome == history.Answered:
			q.takes = append(q.takes, o)
		case does == workplan.Takes:
			q.unknown = append(q.unknown, o)
		case does == workplan.Acks && q.byValue[o.Value] != nil:
			q.byValue[o.Value].acks = append(q.byValue[o.Value].acks, o)
		}
	}
	for _, take := range q.takes {
		for _, value := range take.List {
			if m := q.messageIn(take, value); m != nil {
				m.takes = append(m.takes, take)
			}
		}
	}
	return q
}

// messageIn returns nil for a value of a take that no client had enqueued.
func (q *Queue) messageIn(take *history.Operation, value string) *message {
	if m := q.byValue[value]; m != nil && m.enqueue.Call < take.Return {
		return m
	}
	return nil
}

// owed returns the messages that must still be in the queue, unless unknown takes have removed them.
func (q *Queue) owed() []*message {
	return slices.DeleteFunc(slices.Clone(q.messages), func(m *message) bool {
		if len(m.takes) == 0 {
			return m.enqueue.Outcome != history.Answered
		}
		return len(m.acks) > 0 || !q.run.Plan.Queue.HasAck()
	})
}

// excused returns how many messages the unknown takes may have removed.
func (q *Queue) excused() int {
	if q.run.Plan.Queue.HasAck() {
		return 0
	}
	return len(q.unknown) * q.run.Plan.Queue.Batch
}

// Lacks reports whether the queue has lost a message, unless it delivers a further one.
func (q *Queue) Lacks() bool { return len(q.owed()) > q.excused() }

// Counts returns the delivered messages and the acks that forbid a further delivery. It also reports whether one more
// missing message would be a violation.
func (q *Queue) Counts() (delivered, acks uint64, showsEachLoss bool) {
	for _, m := range q.messages {
		delivered += uint64(min(len(m.takes), 1))
		if q.bindingAck(m) != nil {
			acks++
		}
	}
	return delivered, acks, delivered > 0 && len(q.owed()) >= q.excused()
}

// Judge adds the wrong deliveries. If the clients have drained the queue, it also adds its losses.
func (q *Queue) Judge(j *Verdict, isDrained bool) {
	for _, take := range slices.SortedFunc(slices.Values(q.takes), history.ByAnswer) {
		for at := range take.List {
			if v := q.judgeDelivery(take, at); v.Rule != "" {
				j.Violations = withNew(j.Violations, v)
			}
		}
	}
	owed, excused := q.owed(), q.excused()
	if !isDrained || len(owed) <= excused {
		return
	}
	text := fmt.Sprintf("%s is empty, but still owes %d of its messages", q.takes[0].Key, len(owed))
	if excused > 0 {
		text += fmt.Sprintf(", and takes without a response explain at most %d", excused)
	}
	// Other faults may have come between the first loss and the last one.
	for _, m := range []*message{owed[0], owed[len(owed)-1-excused]} {
		empty, since := q.takes[len(q.takes)-1], m.enqueue
		if len(m.takes) > 0 {
			since = m.takes[len(m.takes)-1]
		}
		v := unmarked(checker.Durability, WriteLost, text, history.Distinct([]*history.Operation{empty, m.enqueue, since}))
		j.Violations = withNew(j.Violations, q.run.lossOf(m.enqueue, since, empty).named(v))
	}
}

// judgeDelivery returns the violation of the message at a position of a response, or the zero value.
func (q *Queue) judgeDelivery(take *history.Operation, at int) checker.Violation {
	value := take.List[at]
	m := q.messageIn(take, value)
	if m == nil {
		text := fmt.Sprintf("%s has %.60q, which no client has enqueued to %s", take.Label(), value, take.Key)
		v := Contradiction(workplan.WrongDelivery, text, []*history.Operation{take})
		if take.Response != "" && !slices.ContainsFunc(q.messages, func(m *message) bool { return len(m.takes) > 0 }) {
			v.Parts.Advice = history.WithAdvice("If the message is a field of that response, name it with json or row_value")
			v.Detail += v.Parts.Advice
		}
		return harm{kind: inventedValue, verb: take.Name}.named(v)
	}
	wrong := func(mark, text string, since *history.Operation, more ...*history.Operation) checker.Violation {
		named := history.Distinct(append([]*history.Operation{take, since}, more...))
		h := q.run.between(harm{}, since, take)
		return h.marked(Contradiction(workplan.WrongDelivery, take.Label()+" has "+value+text, named), mark+" "+h.when())
	}
	if m.enqueue.Outcome == history.Failed {
		text := take.Label() + " has the message of an enqueue that its client reported as without effect"
		return Contradiction("dropped-took-effect", text, []*history.Operation{take, m.enqueue})
	}
	if ack := q.bindingAck(m); ack != nil && ack.Return < take.Call {
		return wrong("an acknowledged message came back", " after its ack", ack, m.takeOf(ack))
	}
	if first := q.forbiddenCopy(m, take, at); first != nil {
		return wrong("a message was delivered twice", " again, which exactly_once does not allow here", first, m.enqueue)
	}
	if older := q.overtaken(m, take, at); older != nil {
		return wrong("a message overtook an older one", " before "+older.enqueue.Value, older.enqueue, m.enqueue, older.takes[0])
	}
	return checker.Violation{}
}

// takeOf returns the delivery that an ack is for.
func (m *message) takeOf(ack *history.Operation) (take *history.Operation) {
	for _, o := range m.takes {
		if o.ClientID == ack.ClientID && o.Call < ack.Call {
			take = o
		}
	}
	return take
}

// bindingAck returns the first ack that has certainly removed a message, or nil. Many queues confirm and ignore an ack whose
// receipt has expired, or has been replaced by another delivery. One with exactly_once must refuse it.
func (q *Queue) bindingAck(m *message) *history.Operation {
	for _, ack := range m.acks {
		take := m.takeOf(ack)
		if !ack.Did || take == nil {
			continue
		}
		mayReplace := func(o *history.Operation) bool {
			return o != take && o.Call < ack.Return && (o.Ended == 0 || o.Ended >= take.Began)
		}
		isStale := ack.Ended >= q.run.EarliestEnd(take) || slices.ContainsFunc(m.takes, mayReplace) || slices.ContainsFunc(q.unknown, mayReplace)
		if !isStale || q.run.Plan.Queue.ExactlyOnce {
			return ack
		}
	}
	return nil
}

// forbiddenCopy returns an earlier delivery of a message that exactly_once does not allow beside this one, or nil.
func (q *Queue) forbiddenCopy(m *message, take *history.Operation, at int) *history.Operation {
	promise := q.run.Plan.Queue
	for _, other := range m.takes {
		isEarlier := other.Return < take.Return || other == take && slices.Contains(take.List[:at], take.List[at])
		switch {
		case !promise.ExactlyOnce, !isEarlier:
		case !promise.HasAck(), other == take, take.Ended < q.run.EarliestEnd(other) && other.Ended < q.run.EarliestEnd(take):
			return other
		case take.Ended < min(other.Began, take.Began).Add(promise.Visibility):
			q.run.config.Run.Exempt(checker.ExemptLeaseClocks)
		}
	}
	return nil
}

// overtaken returns a message that an ordered queue had to deliver before this one, and delivered only later, or nil.
func (q *Queue) overtaken(m *message, take *history.Operation, at int) *message {
	promise := q.run.Plan.Queue
	if !promise.Ordered {
		return nil
	}
	var skipped []*message
	for _, older := range q.messages {
		isOlder := older.enqueue.Outcome == history.Answered && older.enqueue.Return < m.enqueue.Call
		mayPrecede := func(o *history.Operation) bool {
			return o.Call < take.Return && (o != take || slices.Contains(take.List[:at], older.enqueue.Value))
		}
		if isOlder && len(older.takes) > 0 && !slices.ContainsFunc(older.takes, mayPrecede) {
			skipped = append(skipped, older)
		}
	}
	excused := 0
	for _, o := range q.unknown {
		if o.Call < take.Return && (promise.HasAck() || !promise.ExactlyOnce) { // otherwise its messages never come back
			excused += promise.Batch
		}
	}
	if len(skipped) <= excused {
		return nil
	}
	return skipped[0]
}
