package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

const benchVisibility = 400 * time.Millisecond

// fakeQueue is a correct server. Without ExactlyOnce, it confirms and ignores a late ack.
type fakeQueue struct {
	*bench
	workplan.Queue
	messages []*fakeMessage
}

type fakeMessage struct {
	key, value, holder string
	until              sim.Time
}

func newQueue(t *testing.T, promise workplan.Queue, listed ...string) *fakeQueue {
	s := workplan.Settings{Model: workplan.QueueModel, Queue: promise, Always: []string{workplan.Take}}
	if !promise.HasAck() {
		s.Operations = map[string]int{workplan.Enqueue: 1, workplan.Take: 1}
	}
	b := newBench(t, s, listed...)
	b.config.Recovery = benchWindow
	return &fakeQueue{bench: b, Queue: b.Plan.Queue}
}

func (q *fakeQueue) serve(o messages.Op) messages.Message {
	count := len(q.messages)
	switch o.Name {
	case workplan.Enqueue:
		q.messages = append(q.messages, &fakeMessage{key: o.Key, value: o.Value})
		return ok(nil)
	case workplan.Ack:
		q.messages = slices.DeleteFunc(q.messages, func(m *fakeMessage) bool { return m.value == o.Value && m.holder == o.Client && q.Now() < m.until })
		return ok(len(q.messages) < count || !q.ExactlyOnce)
	}
	var taken []string
	for _, m := range q.messages {
		if m.key == o.Key && m.until <= q.Now() && len(taken) < q.Batch {
			m.holder, m.until, taken = o.Client, q.Now().Add(q.Visibility), append(taken, m.value)
		}
	}
	q.messages = slices.DeleteFunc(q.messages, func(m *fakeMessage) bool { return m.holder != "" && !q.HasAck() })
	if len(taken) == 1 {
		return ok(taken[0])
	}
	return ok(taken)
}

// Requests get lost, arrive long after their client has given up, or lose their responses.
func TestCorrectQueuesPass(t *testing.T) {
	for seed := range uint64(32) {
		promise := workplan.Queue{Ordered: true, ExactlyOnce: seed&1 == 0, Visibility: benchVisibility * time.Duration(seed>>1&1), Batch: 1 + int(seed>>2&1)*2}
		q, random := newQueue(t, promise), rand.New(rand.NewPCG(seed, 0))
		q.config.Seed = seed
		var late []messages.Op
		o := q.play(func(o messages.Op) messages.Message {
			isCalm := q.Now() > sim.Time(benchWindow+time.Second)
			if len(late) > 0 && !o.Final && random.IntN(20) == 0 {
				q.serve(late[0])
				late = late[1:]
			}
			switch fate := random.IntN(24); {
			case isCalm, fate > 3:
				return q.serve(o)
			case fate == 0:
				return messages.Message{Is: "failed"}
			case fate == 1:
				q.serve(o)
			case fate == 2:
				late = append(late, o)
			}
			return messages.Message{Is: "unknown"}
		})
		wantPass(t, q.bench, o)
		var c evidence.Counts
		q.AddEvidence(&c)
		lacks := slices.ContainsFunc(c.Needs, func(n evidence.Need) bool { return n.Met == 0 && !n.Optional })
		if o.CutOff != "" || len(q.messages) > 0 || lacks || c.Rules.Of("LIN/"+workplan.WrongDelivery) != 1 {
			t.Errorf("seed %d: %q, %d messages left, %+v", seed, o.CutOff, len(q.messages), c.Needs)
		}
	}
}

// playScript gives c1 some operations on k0. A step like "take:lose" also names what goes wrong.
func playScript(t *testing.T, promise workplan.Queue, script string) (*fakeQueue, *contract.Outcome) {
	var lines, mistakes []string
	for i, step := range strings.Fields(script) {
		name, mistake, _ := strings.Cut(step, ":")
		pause := map[string]time.Duration{"late": 2 * benchVisibility}[mistake]
		lines, mistakes = append(lines, fmt.Sprintf("op c1 t%d = %s k0 at n1 after %v", i, name, cmp.Or(pause, time.Millisecond))), append(mistakes, mistake)
	}
	q := newQueue(t, promise, lines...)
	return q, q.play(func(o messages.Op) messages.Message {
		step := int(o.Number) - 2 // the first operation shows that the cluster serves
		if o.Number == 1 {
			o.Key, q.History[len(q.History)-1].KeyNumber = "k1", 1
		}
		if o.Final || o.Client != "c1" || step < 0 {
			return q.serve(o)
		}
		return q.serveWith(mistakes[step], o)
	})
}

func (q *fakeQueue) serveWith(mistake string, o messages.Op) messages.Message {
	switch mistake {
	case "ignore":
		return ok(true)
	case "invent":
		return ok("other")
	case "vanish":
		return messages.Message{Is: "unknown"}
	case "reverse":
		slices.Reverse(q.messages)
	case "copy":
		last := *q.messages[len(q.messages)-1]
		q.messages = append(q.messages, &last)
	case "release":
		q.messages[len(q.messages)-1].until = 0
	}
	response := q.serve(o)
	switch mistake {
	case "drop":
		q.messages = slices.DeleteFunc(q.messages, func(m *fakeMessage) bool { return m.key == o.Key })
	case "failed", "unknown":
		return messages.Message{Is: mistake}
	}
	return response
}

func TestQueueFindsEachHarm(t *testing.T) {
	const (
		lost     = "DUR/write-lost: without a restart"
		cameBack = "LIN/wrong-delivery: an acknowledged message came back without a restart"
		twice    = "LIN/wrong-delivery: a message was delivered twice without a restart"
		overtook = "LIN/wrong-delivery: a message overtook an older one without a restart"
	)
	plain, withAck := workplan.Queue{}, workplan.Queue{Visibility: benchVisibility}
	once, ordered := workplan.Queue{ExactlyOnce: true}, workplan.Queue{Ordered: true}
	strict := workplan.Queue{Visibility: benchVisibility, ExactlyOnce: true, Ordered: true}
	for _, c := range []struct {
		promise      workplan.Queue
		script, want string
	}{
		{plain, "enqueue:ignore", lost},
		{plain, "enqueue:vanish", ""},
		{plain, "enqueue take:unknown", ""},
		{plain, "enqueue take:failed", lost},
		{plain, "enqueue enqueue:ignore take:unknown", lost},
		{workplan.Queue{Batch: 2}, "enqueue enqueue take:unknown", ""},
		{withAck, "enqueue take", ""},
		{withAck, "enqueue take:drop", lost},
		{withAck, "enqueue:unknown take:drop", lost},
		{withAck, "enqueue:ignore take:unknown", lost},
		{withAck, "enqueue take:drop ack:vanish", ""},
		{strict, "enqueue take:drop ack", lost},
		{plain, "take:invent", "LIN/wrong-delivery: take saw a value that no client wrote to its key"},
		{plain, "enqueue:failed", "LIN/dropped-took-effect: take"},
		{withAck, "enqueue take ack:ignore", cameBack},
		{withAck, "enqueue take ack:vanish", ""},
		{withAck, "enqueue take ack:late", ""},
		{withAck, "enqueue take take:vanish ack:ignore", ""},
		{strict, "enqueue take enqueue:late ack:ignore", cameBack},
		{plain, "enqueue take:copy", ""},
		{once, "enqueue take:copy", twice},
		{workplan.Queue{ExactlyOnce: true, Batch: 2}, "enqueue take:copy", twice},
		{withAck, "enqueue take take:release", ""},
		{strict, "enqueue take take:release", twice},
		{strict, "enqueue take take:late", ""},
		{plain, "enqueue enqueue take:reverse", ""},
		{ordered, "enqueue enqueue take:reverse", overtook},
		{ordered, "enqueue:unknown enqueue take:reverse", ""},
		{workplan.Queue{Ordered: true, Batch: 2}, "enqueue enqueue take:reverse", overtook},
		{strict, "enqueue enqueue take:unknown take", ""},
		{strict, "enqueue enqueue enqueue take:vanish take:reverse", overtook},
	} {
		q, o := playScript(t, c.promise, c.script)
		var got []string
		for _, v := range o.Violations {
			got = append(got, v.Identity())
		}
		if strings.Join(got, "; ") != c.want || o.CutOff != "" || q.Mistake() != nil {
			t.Errorf("%+v: got %v, %q, %v", c, o.Violations, o.CutOff, q.Mistake())
		}
	}
}

func TestIdleQueueHasNoPass(t *testing.T) {
	for want, take := range map[string]func(q *fakeQueue, o messages.Op) messages.Message{
		"no take has returned a message": func(q *fakeQueue, o messages.Op) messages.Message {
			if !o.Final {
				return messages.Message{Is: "unknown"}
			}
			return ok(nil)
		},
		"could not drain": func(q *fakeQueue, o messages.Op) messages.Message { return ok(q.messages[0].value) },
	} {
		q := newQueue(t, workplan.Queue{Batch: 1000})
		q.config.Keys, q.config.Recovery = 1, time.Second
		o := q.play(func(o messages.Op) messages.Message {
			if o.Name == workplan.Take {
				return take(q, o)
			}
			return q.serve(o)
		})
		isStuck := slices.ContainsFunc(o.Violations, func(v checker.Violation) bool { return strings.Contains(v.Detail, "has not drained k0") })
		if !strings.Contains(o.CutOff, want) || isStuck == q.Done() || q.Queues.NeedsTime() {
			t.Errorf("want %q, got %q and %v", want, o.CutOff, o.Violations)
		}
	}
}

func TestQueueNeedsItsBatch(t *testing.T) {
	q := newQueue(t, workplan.Queue{})
	q.Batch = 2
	q.play(q.serve)
	if err := q.Mistake(); err == nil || !strings.Contains(err.Error(), "needs batch = 2") {
		t.Error(err)
	}
}

func TestAckWithoutAMessageIsLeftOut(t *testing.T) {
	q := newQueue(t, workplan.Queue{Visibility: benchVisibility}, "op c1 t0 = ack k0 at n1 after 1s", "op c1 t1 = enqueue k2 at n1 after 1s")
	wantPass(t, q.bench, q.play(q.serve))
	if got := q.History[2].What(); got != "enqueue k2 c1-2" {
		t.Error(got)
	}
}
