package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"raftsim/scenarios/hosted/simclient"
)

// checkState compares what a server says about a stream with the messages that the client has just read from its replica.
func (c *call) checkState(s *stream, info *jetstream.StreamInfo, held []message) error {
	expiry := c.checkExpiry(info.Config.MaxAge, held)
	var requests []string
	for _, token := range []string{"a", "b", "c", "end"} {
		requests = append(requests, fmt.Sprintf(`{"last_by_subj":%q}`, s.subject(token)))
	}
	last, err := c.getDirect(s, requests...)
	if err != nil {
		return err
	}
	if info.Cluster.Leader == c.nc.ConnectedServerName() {
		s.end.held, s.end.extent = held, extent{info.State.Msgs, info.State.LastSeq}
		err = checkCounts(info.State, held)
	}
	return cmp.Or(err, checkLast(last, held), expiry)
}

func checkCounts(state jetstream.StreamState, held []message) error {
	counts := countSubjects(held)
	if !maps.Equal(counts, state.Subjects) || state.NumSubjects != uint64(len(counts)) || (state.Bytes == 0) != (len(held) == 0) {
		return problemf(miscounted, "the leader holds %v, and reports %d bytes in %d subjects: %v", counts, state.Bytes, state.NumSubjects, state.Subjects)
	}
	return nil
}

func countSubjects(messages []message) map[string]uint64 {
	counts := map[string]uint64{}
	for _, m := range messages {
		counts[m.Subject]++
	}
	return counts
}

func checkLast(last, held []message) error {
	want := map[string]message{}
	for _, m := range held {
		want[m.Subject] = m
	}
	if len(last) != len(want) || slices.ContainsFunc(last, func(m message) bool { return want[m.Subject] != m }) {
		return problemf(wrongLast, "the subjects of a replica end with %v, and it returns %v", want, last)
	}
	return nil
}

// checkExpiry checks that no message outlives its TTL, or else the stream's limit of age.
func (c *call) checkExpiry(age time.Duration, held []message) error {
	for i, header := range c.headers {
		ttl, _ := time.ParseDuration(header.Get(jetstream.MsgTTLHeader))
		stamp, err := time.Parse(time.RFC3339Nano, header.Get(jetstream.TimeStampHeaer))
		if life := cmp.Or(ttl, age); err == nil && life > 0 && time.Since(stamp) > life && !clocksApart(simclient.Faults()) {
			return problemf(overdue, "a replica holds %v after %v, which was to last %v", held[i], time.Since(stamp), life)
		}
	}
	return nil
}

// checkConsumer checks the state of a consumer before it is drained, and after that. Replicas that differ would mislead it.
func (c *call) checkConsumer(s *stream, o *consumer, info *jetstream.ConsumerInfo) error {
	if !isLed(info) || s.end.held == nil || s.end.differs || s.end.excused || len(o.drained) > 0 && info.NumPending > 0 {
		return nil
	}
	now, err := c.infoOf(s, jetstream.WithDeletedDetails(true))
	if err != nil {
		return err
	}
	return o.checkState(info, s, now.State)
}

// checkState compares what a consumer says with the messages of its stream, which now has that state.
func (o *consumer) checkState(info *jetstream.ConsumerInfo, s *stream, now jetstream.StreamState) error {
	var ahead, aboveFloor uint64
	removes := s.policy.Retention == workQueue || s.policy.Retention == interest && len(s.consumers) == 1
	settled := info.NumAckPending == 0 && o.terms.MostDeliveries == 0
	for _, m := range s.end.held {
		switch {
		case removes && settled && o.drained[m.Seq] && m.Seq >= now.FirstSeq && !slices.Contains(now.Deleted, m.Seq):
			return problemf(unremoved, "the leader holds %v, which %s has consumed after the faults", m, info.Name)
		case !o.terms.wants(m):
		case m.Seq > info.Delivered.Stream:
			ahead++
		case m.Seq > info.AckFloor.Stream:
			aboveFloor++
		}
	}
	known := s.end.extent == extent{now.Msgs, now.LastSeq} && !o.terms.FromEnd
	if known && (ahead != info.NumPending || settled && aboveFloor > 0) {
		return problemf(consumerMiscounted, "its consumer %s has %d messages after sequence %d, and reports %d, with %d open acknowledgements above %d",
			info.Name, ahead, info.Delivered.Stream, info.NumPending, info.NumAckPending, info.AckFloor.Stream)
	}
	return nil
}

func problemf(is state, format string, values ...any) error {
	return problem{is: is, error: fmt.Errorf(format, values...)}
}
