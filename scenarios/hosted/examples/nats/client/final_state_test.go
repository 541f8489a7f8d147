package main

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func TestStateMustFitMessages(t *testing.T) {
	held := []message{msg("1a"), msg("2B"), msg("3c")}
	counts := func(ofA, subjects, bytes uint64) error {
		return checkCounts(jetstream.StreamState{Subjects: map[string]uint64{"s.a": ofA, "s.b": 1}, NumSubjects: subjects, Bytes: bytes}, held)
	}
	hourOld := func(ttl string, age time.Duration) error {
		stamp := time.Now().Add(-time.Hour).Format(time.RFC3339Nano)
		c := call{headers: []nats.Header{{jetstream.MsgTTLHeader: {ttl}, jetstream.TimeStampHeaer: {stamp}}}}
		return c.checkExpiry(age, held)
	}
	// The consumer has delivered the first message, and has no open acknowledgement.
	says := func(kept retention, pending, floor uint64, now jetstream.StreamState) error {
		o := &consumer{terms: change{Subject: "s.a"}, drained: map[uint64]bool{1: true}}
		s := &stream{policy: policy{Retention: kept}, consumers: []*consumer{o}, end: finalState{held: held, extent: extent{3, 3}}}
		info := &jetstream.ConsumerInfo{NumPending: pending}
		info.Delivered.Stream, info.AckFloor.Stream = 1, floor
		return o.checkState(info, s, now)
	}
	same, shorter := jetstream.StreamState{Msgs: 3, FirstSeq: 1, LastSeq: 3}, jetstream.StreamState{Msgs: 2, FirstSeq: 2, LastSeq: 3}
	for _, test := range []struct {
		name string
		err  error
		want state
	}{
		{"the counts fit", counts(2, 2, 90), ""},
		{"a subject has a wrong count", counts(3, 2, 90), miscounted},
		{"a subject too many", counts(2, 3, 90), miscounted},
		{"messages without bytes", counts(2, 2, 0), miscounted},
		{"the last messages fit", checkLast(held[1:], held), ""},
		{"an old message is the last", checkLast(held[:2], held), wrongLast},
		{"a subject has no last message", checkLast(held[2:], held), wrongLast},
		{"no limit of age", hourOld("", 0), ""},
		{"within the TTL", hourOld("24h", 0), ""},
		{"beyond the TTL", hourOld("5s", 0), overdue},
		{"beyond the age", hourOld("", time.Minute), overdue},
		{"the consumer is right", says(limits, 1, 1, same), ""},
		{"it counts another subject", says(limits, 2, 1, same), consumerMiscounted},
		{"the stream has changed since its reading", says(limits, 2, 1, shorter), ""},
		{"its floor stays behind", says(limits, 1, 0, same), consumerMiscounted},
		{"a work queue removes the message", says(workQueue, 1, 1, shorter), ""},
		{"a work queue keeps it", says(workQueue, 1, 1, same), unremoved},
		{"a stream with interest keeps it", says(interest, 1, 1, same), unremoved},
	} {
		var p problem
		errors.As(test.err, &p)
		if broken, _ := judged(t, []step{made(policy{}), ends("", p.is)}); broken != string(test.want) {
			t.Errorf("%s: the judge finds %q, want %q", test.name, broken, test.want)
		}
	}
}

// claimable has no stream, and answers each creation with its error.
type claimable struct {
	jetstream.JetStream
	err error
}

func (claimable) Stream(context.Context, string) (jetstream.Stream, error) {
	return nil, jetstream.ErrStreamNotFound
}

func (c claimable) CreateStream(context.Context, jetstream.StreamConfig) (jetstream.Stream, error) {
	return nil, c.err
}

func TestOnlyAClaimEndsTheWaitForAStream(t *testing.T) {
	for _, refusal := range []error{nil, errors.New("subjects overlap")} {
		s, c := newStream("s", "s", false), &call{connection: &connection{js: claimable{err: refusal}}}
		if err := c.conclude(&s.end, ending{}, false, c.checkStream(s)); (err == nil) != (refusal == nil) {
			t.Errorf("the claim has the error %v, and the check %v", refusal, err)
		}
	}
}
