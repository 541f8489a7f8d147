package main

import (
	"errors"

	"github.com/nats-io/nats.go/jetstream"
)

// The functions of a bucket send a write again only if the server has said that it had no receiver for it.

// pickBucket returns a bucket of any client.
func (c *call) pickBucket() (*stream, jetstream.KeyValue, error) {
	s, err := c.pick(true)
	if err != nil {
		return nil, nil, err
	}
	if c.buckets[s.id] == nil {
		c.buckets[s.id], err = c.js.KeyValue(c.ctx, s.id)
	}
	return s, c.buckets[s.id], err
}

func kvPut(c *call) error {
	s, kv, err := c.pickBucket()
	if err != nil {
		return err
	}
	w := c.draft(s)
	revision, err := kv.Put(c.ctx, c.drawKey(), w.data())
	return c.wrote(s, w, &jetstream.PubAck{Sequence: revision}, err)
}

// kvGet reads a key from the replica of the server.
func kvGet(c *call) error {
	s, kv, err := c.pickBucket()
	if err != nil {
		return err
	}
	replica := c.nc.ConnectedServerId()
	entry, err := kv.Get(c.ctx, c.drawKey())
	if errors.Is(err, jetstream.ErrKeyNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	m := message{entry.Revision(), c.drawSubject(s), valueOf(entry.Value(), nil)}
	s.saw(m)
	c.involves(s, m.Seq)
	c.Reads = append(c.Reads, reading{Stream: s.id, From: m.Seq, To: m.Seq, Messages: []message{m}, Subject: m.Subject, Replica: replica, Last: true})
	return nil
}

// kvUpdate sets a key if it has the revision that this client saw last, or creates it if it has no value.
func kvUpdate(c *call) error {
	s, kv, err := c.pickBucket()
	if err != nil {
		return err
	}
	w, ack := c.draft(s), new(jetstream.PubAck)
	if c.OneIn("create", 4) {
		w.If = &condition{PerSubject: true, Absent: true}
		ack.Sequence, err = kv.Create(c.ctx, c.drawKey(), w.data())
	} else {
		w.If = &condition{PerSubject: true, Last: c.nearOr(s, s.revision[w.Subject])}
		ack.Sequence, err = kv.Update(c.ctx, c.drawKey(), w.data(), w.If.Last)
	}
	return c.wrote(s, w, ack, err)
}

// kvDelete deletes a key, or purges it with its history. The library does not return the revision of the marker.
func kvDelete(c *call) error {
	s, kv, err := c.pickBucket()
	if err != nil {
		return err
	}
	w, remove := write{Stream: s.id, message: message{Subject: c.drawSubject(s), Value: marker}}, kv.Delete
	if c.OneIn("purge", 3) {
		remove = kv.Purge
		defer func() {
			c.Changes = append(c.Changes, change{Does: purges, Stream: s.id, Subject: w.Subject, Keep: 1, Done: err == nil})
		}()
	}
	err = remove(c.ctx, c.drawKey())
	return c.wrote(s, w, new(jetstream.PubAck), err)
}
