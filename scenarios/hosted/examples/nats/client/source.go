package main

import (
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// source gives a stream a copy, or reads that. The copy is a stream without limits that has the other one as its source.
// A mirror would not do, because it answers the direct gets of its origin.
func source(c *call) error {
	s, _, err := c.pickOwn(func(s *stream) bool { return isPlain(s) && s.policy.Retention == limits })
	if err != nil {
		return err
	}
	if s.copy != nil && c.readCopy(s, usualCount) == nil {
		return nil
	}
	s.inDoubt = true // the copy would also follow a later stream with this name
	s.copy = newStream(s.id, "copy-"+s.id, false)
	_, err = c.js.CreateStream(c.ctx, jetstream.StreamConfig{
		Name: s.copy.name, Sources: []*jetstream.StreamSource{{Name: s.name}}, Replicas: min(3, *servers), AllowDirect: true,
	})
	return err
}

// readCopy reports the last messages of the copy on the server, with the sequences that they have in the origin.
func (c *call) readCopy(s *stream, count uint64) error {
	r, err := c.readReplica(s.copy, count)
	if err != nil || len(r.Messages) == 0 {
		return err
	}
	for i, m := range r.Messages {
		var origin string
		if _, err := fmt.Sscan(c.headers[m.Seq].Get("Nats-Stream-Source"), &origin, &r.Messages[i].Seq); err != nil {
			return err
		}
	}
	if r.From > 1 {
		r.From = r.Messages[0].Seq
	}
	c.Reads = append(c.Reads, reading{Stream: s.id, From: r.From, To: r.Messages[len(r.Messages)-1].Seq, Messages: r.Messages, Copy: true})
	return nil
}
