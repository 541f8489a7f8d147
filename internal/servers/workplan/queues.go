package workplan

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/check/evidence"
)

// These are the operations of the model queue. Ack is optional.
const (
	Enqueue = "enqueue"
	Take    = "take"
	Ack     = "ack"
)

// WrongDelivery is the rule for a message that a take must not return.
const WrongDelivery = "wrong-delivery"

// Queue has the keys of the model queue. It is zero for any other model.
type Queue struct {
	Ordered, ExactlyOnce bool
	Visibility           time.Duration // a taken message comes back after this time without its ack; 0 if a take removes it
	Batch                int           // the most messages of one take
}

// HasAck reports whether a message stays in the queue until its ack.
func (q Queue) HasAck() bool { return q.Visibility > 0 }

// IsQueue reports whether the model is queue.
func (p *Plan) IsQueue() bool { return p.Model == QueueModel }

func (p *Plan) planQueue(s *Settings) *SettingError {
	p.Queue = s.Queue
	q, ack := &p.Queue, IndexOf(p.Verbs, Ack)
	namesAck := func(c ClientSettings) bool {
		return c.Formed.Operation == Ack || slices.Contains(slices.Concat(c.Operations, c.Final), Ack)
	}
	switch client := slices.IndexFunc(s.Clients, namesAck); {
	case !p.IsQueue() && *q != Queue{}:
		return wrong("model", "must be queue for the keys visibility_timeout, ordered, exactly_once and batch, not %s", p.Model)
	case !p.IsQueue():
		return nil
	case ack >= 0 && !q.HasAck():
		return wrong("visibility_timeout", `is needed for ack: add the time after which a message without its ack comes back, like "2s". `+
			"If a take removes its message, write operations = { enqueue = 1, take = 1 }")
	case ack < 0 && q.HasAck():
		return wrong("visibility_timeout", "needs the operation ack: add that, or remove this key if a take removes its message")
	case client >= 0:
		return wrong("operations", "and the keys final and formed must not name ack: the client that has taken a message acknowledges it").ofClient(client)
	case ack >= 0:
		p.Verbs[ack].always = !p.Verbs[ack].seldom
	}
	q.Batch = cmp.Or(q.Batch, 1)
	return nil
}

func (p *Plan) queuePromises(t *evidence.Tested) {
	q, ofDeliveries := p.Queue, evidence.Rules{"LIN/" + WrongDelivery}
	t.AddPromise(ofDeliveries, "workload.ordered", int64(evidence.One(q.Ordered)))
	t.AddPromise(ofDeliveries, "workload.exactly_once", int64(evidence.One(q.ExactlyOnce)))
	t.AddPromise(RulesOfResponses(), "workload.batch", -int64(q.Batch))
	// A shorter one excuses more acks, and a longer one has fewer redeliveries.
	t.AddPromise(RulesOfResponses(), "workload.visibility_timeout "+q.Visibility.String(), int64(evidence.One(q.HasAck())))
}
