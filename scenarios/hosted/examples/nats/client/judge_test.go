package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

// step is an operation of a prepared history. The steps follow each other at a distance of one second.
type step struct {
	report
	unknown bool
	after   time.Duration // a further pause before it
}

func historyOf(steps []step) (history []simclient.Record) {
	var now time.Duration
	for i, s := range steps {
		now += time.Second + s.after
		r := simclient.Record{Call: int64(2 * i), Return: int64(2*i + 1), Began: now, Ended: now + time.Millisecond}
		r.Answer, _ = json.Marshal(s.report)
		if s.unknown {
			r.Unknown, r.Error, r.Return, r.Attempt, r.Answer = true, "timeout", int64(2*len(steps)), r.Answer, nil
		}
		history = append(history, r)
	}
	return history
}

// In the histories, a value is a letter. A message is "3b": b at sequence 3. Capitals have another subject.
func msg(text string) (m message) {
	fmt.Sscanf(text, "%d%s", &m.Seq, &m.Value)
	if m.Subject = "s.a"; m.Value < "a" {
		m.Subject = "s.b"
	}
	return m
}

func done(c change) step {
	if c.Done = true; c.Does != removesServer {
		c.Stream = "s"
	}
	return step{report: report{Changes: []change{c}}}
}

func tried(c change) step {
	s := done(c)
	s.unknown, s.Changes[0].Done = true, false
	return s
}

func made(p policy) step {
	if p.Replicas == 0 {
		p.Replicas = 3
	}
	return done(change{Does: creates, Policy: &p})
}

// sent returns a write. With sequence 0 it has no answer.
func sent(text string, w write) step {
	w.Stream, w.message = "s", msg(text)
	return step{report: report{Writes: []write{w}}, unknown: w.Seq == 0 && !w.Refused}
}

func put(text string) step { return sent(text, write{}) }

// seen returns a reading of one replica during the faults.
func seen(texts ...string) step {
	r := reading{Stream: "s", From: 1, Replica: "p", Last: true}
	for _, text := range texts {
		r.Messages, r.To = append(r.Messages, msg(text)), msg(text).Seq
	}
	return step{report: report{Reads: []reading{r}}}
}

// left returns a reading after the faults.
func left(last uint64, texts ...string) step {
	s := seen(texts...)
	s.Reads[0].Leader, s.Reads[0].Replica = &extent{uint64(len(texts)), last}, fmt.Sprint(texts)
	return s
}

func got(text string, d delivery) step {
	d.Stream, d.Consumer, d.message = "s", "o", msg(text)
	return step{report: report{Deliveries: []delivery{d}}}
}

func ends(consumer string, is state) step {
	return step{report: report{Endings: []ending{{Stream: "s", Consumer: consumer, Is: is}}}}
}

func later(pause time.Duration, s step) step {
	s.after = pause
	return s
}

func TestJudge(t *testing.T) {
	plain, bucket := made(policy{}), made(policy{Bucket: true, PerSubject: 1})
	added, acked, confirmed := done(change{Does: addsConsumer, Consumer: "o"}), delivery{Acked: true}, delivery{Acked: true, Confirmed: true}
	id, creation := write{HasID: true}, write{If: &condition{PerSubject: true, Absent: true}}
	revision := func(last uint64) write { return write{If: &condition{PerSubject: true, Last: last}} }
	batch := step{unknown: true, report: report{Writes: slices.Concat(sent("0a", write{Batch: 1}).Writes, sent("0b", write{Batch: 2}).Writes)}}
	for _, test := range []struct {
		name, broken string
		steps        []step
	}{
		{"all is there", "", []step{plain, put("1a"), put("2b"), left(2, "1a", "2b")}},
		{"the end is lost", "message-lost", []step{plain, put("1a"), put("2b"), left(1, "1a")}},
		{"a gap during the faults", "message-lost", []step{plain, put("1a"), put("2b"), seen("2b")}},
		{"a replica lags", "", []step{plain, put("1a"), put("2b"), seen("1a")}},
		{"a write without an answer is missing", "", []step{plain, put("0a"), put("1b"), left(1, "1b")}},
		{"it comes late", "", []step{plain, put("0a"), put("1b"), left(2, "1b", "2a")}},
		{"it was read, and is lost", "message-lost", []step{plain, put("0a"), seen("1a"), left(0)}},
		{"one replica has lost it", "replica-lost-message", []step{plain, put("1a"), put("2b"), left(2, "1a", "2b"), left(2, "2b")}},
		{"a gap closes", "reading-skips-message", []step{plain, put("1a"), put("2b"), seen("2b"), left(2, "1a", "2b")}},

		{"a purge without an answer", "", []step{plain, tried(change{Does: purges}), put("1a"), left(1)}},
		{"a purge takes a later message", "message-lost", []step{plain, done(change{Does: purges}), put("1a"), left(1)}},
		{"a purge takes another subject", "message-lost", []step{plain, put("1a"), done(change{Does: purges, Subject: "s.b"}), left(1)}},
		{"a purge goes too far", "message-lost", []step{plain, put("1a"), put("2b"), done(change{Does: purges, Seq: 2}), left(2)}},
		{"a purge keeps one", "", []step{plain, put("1a"), put("2b"), done(change{Does: purges, Keep: 1}), left(2, "2b")}},
		{"a purge keeps too few", "message-lost", []step{plain, put("1a"), put("2b"), done(change{Does: purges, Keep: 2}), left(2, "2b")}},
		{"a purge keeps too many", "removed-message-returned", []step{plain, put("1a"), put("2b"), done(change{Does: purges, Keep: 1}), left(2, "1a", "2b")}},
		{"it keeps an older one", "", []step{plain, put("1a"), put("2b"), tried(change{Does: deletesMessage, Seq: 2}), done(change{Does: purges, Keep: 1}), put("3c"), left(3, "1a", "3c")}},
		{"a purged key is back", "removed-message-returned", []step{made(policy{Bucket: true}), put("1a"), done(change{Does: purges, Subject: "s.a", Keep: 1}), left(2, "1a")}},
		{"a deleted message", "", []step{plain, put("1a"), done(change{Does: deletesMessage, Seq: 1}), left(1)}},
		{"it comes back", "removed-message-returned", []step{plain, put("1a"), done(change{Does: deletesMessage, Seq: 1}), left(1, "1a")}},

		{"a limit of messages", "", []step{made(policy{Messages: 1}), put("1a"), put("2b"), left(2, "2b")}},
		{"it is not reached", "message-lost", []step{made(policy{Messages: 2}), put("1a"), put("0c"), put("2b"), left(2, "2b")}},
		{"a limit by subject", "", []step{made(policy{PerSubject: 1}), put("1a"), put("2b"), left(2, "2b")}},
		{"it takes another subject", "message-lost", []step{made(policy{PerSubject: 1}), put("1a"), put("2B"), left(2, "2B")}},
		{"that limit keeps the stream below another one", "message-lost", []step{made(policy{PerSubject: 1, Messages: 4}), put("1A"), put("2a"), put("3b"), put("4c"), put("5d"), left(5, "5d")}},
		{"a full stream refuses new messages", "message-lost", []step{made(policy{PerSubject: 1, Bytes: 600, DiscardNew: true}), put("1A"), put("2a"), put("3b"), left(3, "3b")}},
		{"an update lowers its limit", "", []step{plain, put("1a"), put("2b"), done(change{Does: updates, Policy: &policy{Messages: 1, DiscardNew: true}}), left(2, "2b")}},
		{"a limit of bytes", "", []step{made(policy{Bytes: 1000}), put("1a"), sent("2b", write{Size: 900}), left(2, "2b")}},
		{"a limit of age", "", []step{made(policy{Age: time.Minute}), put("1a"), later(time.Minute, left(1))}},
		{"it comes early", "message-lost", []step{made(policy{Age: time.Minute}), put("1a"), left(1)}},
		{"no consumer has interest", "", []step{made(policy{Retention: interest}), put("1a"), added, left(1)}},
		{"a consumer has interest", "message-lost", []step{made(policy{Retention: interest}), added, put("1a"), left(1)}},
		{"acknowledged work", "", []step{made(policy{Retention: workQueue}), added, put("1a"), got("1a", acked), left(1)}},
		{"open work", "message-lost", []step{made(policy{Retention: workQueue}), added, put("1a"), got("1a", delivery{}), left(1)}},

		{"two acknowledgements of a sequence", "two-messages-at-one-sequence", []step{plain, put("1a"), put("1b")}},
		{"a later write comes first", "publish-order", []step{plain, put("2a"), put("1b")}},
		{"a message from nowhere", "message-invented", []step{plain, seen("1a")}},
		{"a refused message", "refused-message-stored", []step{plain, sent("0a", write{Refused: true}), seen("1a")}},
		{"one write, two copies", "message-stored-twice", []step{plain, put("1a"), seen("1a", "2a")}},
		{"a retry is a duplicate", "", []step{plain, sent("0a", id), sent("1a", id), left(1, "1a")}},
		{"a retry is stored", "duplicate-within-window", []step{plain, sent("1a", id), sent("2a", id)}},
		{"a retry after the window", "", []step{plain, sent("1a", id), later(duplicateWindow, sent("2a", id))}},
		{"a retry after a purge", "duplicate-of-removed-message", []step{plain, sent("1a", id), done(change{Does: purges}), sent("2a", id)}},
		{"a whole batch", "", []step{plain, batch, left(2, "1a", "2b")}},
		{"a batch with a stranger", "batch-torn", []step{plain, batch, put("2c"), seen("1a")}},
		{"half a batch", "message-lost", []step{plain, batch, seen("1a"), left(1, "1a")}},

		{"the expected sequence", "", []step{plain, put("1a"), sent("2b", write{If: &condition{Last: 1}})}},
		{"another sequence", "expected-sequence-ignored", []step{plain, put("1a"), sent("2b", write{If: &condition{}})}},
		{"an update", "", []step{bucket, put("1a"), put("2B"), sent("3c", revision(1))}},
		{"two updates of a revision", "compare-and-set", []step{bucket, put("1a"), sent("2b", revision(1)), sent("3c", revision(1))}},
		{"a key is created twice", "compare-and-set", []step{bucket, sent("1a", creation), sent("2b", creation)}},
		{"it was deleted between", "", []step{bucket, sent("1a", creation), put("0" + marker), sent("3b", creation)}},

		{"a replica goes back", "reads-go-back", []step{plain, put("1a"), put("2b"), seen("1a", "2b"), seen("1a")}},
		{"replicas keep different messages", "replicas-differ", []step{plain, put("1a"), put("2b"), tried(change{Does: purges}), left(2, "1a"), left(2, "2b")}},
		{"a replica keeps consumed work", "", []step{made(policy{Retention: workQueue}), added, put("1a"), put("2b"), got("1a", acked), got("2b", acked), left(2, "1a"), left(2, "2b"), ends("", uneven)}},
		{"a replica keeps an expired message", "", []step{made(policy{Age: time.Minute}), put("1a"), put("2b"), later(time.Minute, left(2, "1a")), left(2, "2b")}},
		{"a replica differs from its leader", "replicas-differ", []step{plain, ends("", unequal)}},
		{"a replica gives no answers", "replica-stuck", []step{plain, ends("", unserved)}},

		{"a stream is gone", "stream-disappeared", []step{plain, ends("", absent)}},
		{"it may have been deleted", "", []step{plain, tried(change{Does: deletes}), ends("", absent)}},
		{"it may never have existed", "", []step{tried(plain.Changes[0]), ends("", absent)}},
		{"but it has taken a write", "stream-disappeared", []step{tried(plain.Changes[0]), put("1a"), ends("", absent)}},
		{"a stream is back", "deleted-stream-returned", []step{plain, done(change{Does: deletes}), ends("", present)}},
		{"a stream gives no answers", "stream-stuck", []step{plain, ends("", stuck)}},
		{"its only server was removed", "", []step{made(policy{Replicas: 1}), put("1a"), done(change{Does: removesServer}), left(0), ends("", stuck)}},
		{"one of three was removed", "message-lost", []step{plain, put("1a"), done(change{Does: removesServer}), left(0)}},

		{"a consumer is gone", "consumer-disappeared", []step{plain, added, ends("o", absent)}},
		{"a consumer is back", "deleted-consumer-returned", []step{plain, added, done(change{Does: deletesConsumer, Consumer: "o"}), ends("o", present)}},
		{"a consumer gives no answers", "consumer-stuck", []step{plain, added, ends("o", stuck)}},
		{"a redelivery", "", []step{plain, added, put("1a"), got("1a", acked), got("1a", confirmed), ends("o", drained)}},
		{"no redelivery", "message-not-delivered", []step{plain, added, put("1a"), got("1a", delivery{}), ends("o", drained)}},
		{"a redelivery after a confirmation", "delivered-after-confirmed-ack", []step{plain, added, put("1a"), got("1a", confirmed), got("1a", acked)}},
		{"a delivery outside the filter", "filter-ignored", []step{plain, done(change{Does: addsConsumer, Consumer: "o", Subject: "s.b"}), put("1a"), got("1a", acked)}},
	} {
		if got, _ := judged(t, test.steps); got != test.broken {
			t.Errorf("%s: the judge finds %q, want %q", test.name, got, test.broken)
		}
	}
}

func TestFewFaultsExcuseALoss(t *testing.T) {
	for _, test := range []struct {
		policy        policy
		fault, broken string
	}{
		{policy{Memory: true}, "kill", ""}, {policy{Memory: true}, "partition", "message-lost"}, {policy{}, "power", "message-lost"},
		{policy{Age: time.Minute}, "clock", ""}, {policy{Age: time.Minute}, "suspend", ""}, {policy{Age: time.Minute}, "pause", "message-lost"}, {policy{}, "suspend", "message-lost"},
		{policy{Replicas: 1}, "rot", ""}, {policy{Replicas: 1}, "power", "message-lost"}, {policy{}, "rot", "message-lost"},
	} {
		broken, exempt := judged(t, []step{made(test.policy), put("1a"), left(0)}, test.fault)
		if broken != test.broken || exempt != (broken == "") {
			t.Errorf("%+v: the judge finds %q, and its exemption is %v", test, broken, exempt)
		}
	}
}

func TestNamesTellTheCircumstance(t *testing.T) {
	differs, stalls := ends("", unequal), ends("", stuck)
	limited, scaled := done(change{Does: updates, Policy: &policy{Replicas: 3, Messages: 5}}), done(change{Does: updates, Policy: &policy{Replicas: 5}})
	for _, test := range []struct {
		steps       []step
		fault, name string
	}{
		{[]step{differs}, "kill", "replicas-differ"},
		{[]step{limited, done(change{Does: purges, Keep: 1}), differs}, "kill", "replicas-differ-after-purge-with-keep"},
		{[]step{scaled, limited, differs}, "kill", "replicas-differ-after-new-limits"},
		{[]step{scaled, differs}, "kill", "replicas-differ-after-new-peers"},
		{[]step{done(change{Does: addsConsumer, Consumer: "o"}), ends("o", absent)}, "upgrade", "consumer-disappeared-after-sigterm"},
		{[]step{tried(change{Does: addsConsumer, Consumer: "o"}), ends("o", unremoved)}, "kill", "consumed-message-stays-with-unconfirmed-consumer"},
		{[]step{limited, stalls}, "kill", "stream-stuck"},
		{[]step{scaled, stalls}, "full-disk", "stream-stuck-after-disk-error"},
	} {
		v, _ := check(historyOf(append([]step{made(policy{})}, test.steps...)), []string{test.fault})
		if len(v.broken) != 1 || v.broken[0].promise+v.broken[0].after != test.name {
			t.Errorf("the judge finds %+v, want %s", v.broken, test.name)
		}
	}
}

func TestOneStreamDoesNotHideAnother(t *testing.T) {
	second, gone := made(policy{}), ends("", absent)
	second.Changes[0].Stream, gone.Endings[0].Stream = "t", "t"
	if v, _ := check(historyOf([]step{made(policy{}), second, ends("", absent), gone}), nil); len(v.broken) != 2 {
		t.Errorf("the judge finds %+v, want two breaches", v.broken)
	}
}

func TestOnlyNewDeliveriesRenewThePatience(t *testing.T) {
	o := consumer{drained: map[uint64]bool{}}
	for _, renews := range []bool{true, false} {
		o.end.failing = time.Now()
		if o.progresses([]delivery{{message: msg("1a")}}); o.end.failing.IsZero() != renews {
			t.Errorf("the patience is renewed: %v, want %v", !renews, renews)
		}
	}
}

// judged returns the first broken promise, and whether the judge has left something out.
func judged(t *testing.T, steps []step, faults ...string) (broken string, exempt bool) {
	v, err := check(historyOf(steps), faults)
	if err != nil {
		t.Fatal(err)
	}
	if len(v.broken) > 0 {
		broken = v.broken[0].promise
	}
	return broken, len(v.exempt) > 0
}

func TestLimitsAndTerms(t *testing.T) {
	plain, one, end := made(policy{}), made(policy{Messages: 1}), ends("o", drained)
	acked, confirmed := delivery{Acked: true}, delivery{Acked: true, Confirmed: true}
	with := func(terms change) step {
		terms.Does, terms.Consumer = addsConsumer, "o"
		return done(terms)
	}
	queue := made(policy{Messages: 1, DiscardNew: true, Retention: workQueue})
	brief := sent("1a", write{TTL: time.Minute})
	for _, test := range []struct {
		name, broken string
		steps        []step
	}{
		{"too many messages", "limit-exceeded", []step{one, put("1a"), put("2B"), seen("1a", "2B")}},
		{"the limit may be gone", "", []step{one, tried(change{Does: updates, Policy: &policy{Replicas: 3}}), put("1a"), put("2B"), seen("1a", "2B")}},
		{"too many of a subject", "limit-exceeded", []step{made(policy{PerSubject: 1}), put("1a"), put("2b"), left(2, "1a", "2b")}},
		{"one of each subject", "", []step{made(policy{PerSubject: 1}), put("1a"), put("2B"), left(2, "1a", "2B")}},
		{"too many bytes", "limit-exceeded", []step{made(policy{Bytes: 100}), sent("1a", write{Size: 101}), left(1, "1a")}},
		{"a follower still has a consumed one", "", []step{queue, with(change{}), put("1a"), got("1a", confirmed), put("2b"), seen("1a", "2b")}},
		{"none is consumed", "limit-exceeded", []step{queue, with(change{}), put("1a"), put("2b"), seen("1a", "2b")}},
		{"a queue drops what a consumer gives up", "message-lost", []step{queue, with(change{MostDeliveries: 1}), put("1a"), got("1a", delivery{}), left(1)}},
		{"gone before its TTL", "message-lost", []step{plain, brief, left(1)}},
		{"gone after its TTL", "", []step{plain, brief, later(time.Minute, left(1))}},
		{"the second filter is forgotten", "message-not-delivered", []step{plain, with(change{Subject: "s.a", Also: "s.b"}), put("1A"), end}},
		{"a delivery before the start", "start-ignored", []step{plain, put("1a"), with(change{Seq: 2}), got("1a", acked)}},
		{"the start is skipped", "message-not-delivered", []step{plain, put("1a"), with(change{Seq: 1}), end}},
		{"an old message is left out", "", []step{plain, put("1a"), with(change{FromEnd: true}), end}},
		{"a new message is left out", "message-not-delivered", []step{plain, with(change{FromEnd: true}), put("1a"), end}},
		{"one acknowledgement for all", "", []step{plain, with(change{AckAll: true}), put("1a"), put("2b"), got("2b", acked), end}},
		{"it does not count for all", "delivered-after-confirmed-ack", []step{plain, with(change{AckAll: true}), put("1a"), put("2b"), got("2b", confirmed), got("1a", acked)}},
		{"the consumer gives up", "", []step{plain, with(change{MostDeliveries: 1}), put("1a"), got("1a", delivery{}), end}},
		{"it does not give up", "max-deliver-ignored", []step{plain, with(change{MostDeliveries: 1}), put("1a"), got("1a", delivery{Repeats: 1})}},
	} {
		if broken, _ := judged(t, test.steps); broken != test.broken {
			t.Errorf("%s: the judge finds %q, want %q", test.name, broken, test.broken)
		}
	}
}

func TestAFaultExcusesOnlyWhatItExplains(t *testing.T) {
	usual := *servers
	t.Cleanup(func() { *servers = usual })
	ttls := made(policy{TTLs: true})
	for _, test := range []struct {
		name, fault, broken string
		servers             int
		steps               []step
	}{
		{"a message with a TTL", "clock", "", 3, []step{ttls, sent("1a", write{TTL: time.Minute}), left(1)}},
		{"one without", "clock", "message-lost", 3, []step{ttls, put("1a"), left(1)}},
		{"a single server lacks a stream", "read-error", "", 1, []step{ttls, ends("", absent)}},
		{"a cluster lacks it", "read-error", "stream-disappeared", 3, []step{ttls, ends("", absent)}},
	} {
		*servers = test.servers
		if broken, exempt := judged(t, test.steps, test.fault); broken != test.broken || exempt != (broken == "") {
			t.Errorf("%s: the judge finds %q, want %q; it names an exemption: %v", test.name, broken, test.broken, exempt)
		}
	}
}
