package main

import (
	"errors"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"raftsim/scenarios/hosted/simclient"
)

// A client has at most mostStreams streams at a time. It stops creating streams after mostCreations attempts.
const (
	mostStreams   = 3
	mostCreations = 12
)

// create creates a stream or a bucket.
func create(c *call) error {
	_, err := c.createStream(drawPolicy(c.Op, c.OneIn("bucket", 5)))
	return err
}

func (c *call) createStream(p policy) (*stream, error) {
	if len(usable(own, anyKind)) >= mostStreams || len(own) >= mostCreations && len(usable(own, anyKind)) > 0 {
		return nil, errors.New("this client has enough streams")
	}
	// Without a leader of the metadata, the attempt would only end in doubt.
	if _, err := c.js.AccountInfo(c.ctx); err != nil {
		return nil, err
	}
	s := newStream(c.Value, "KV_"+c.Value, p.Bucket)
	if !p.Bucket {
		s.name = freeName(c.Value)
	}
	s.policy, own = p, append(own, s)
	_, err := c.js.CreateStream(c.ctx, s.config(p, c.connection))
	s.confirmed = err == nil
	return s, c.changed(s, change{Does: creates, Policy: &p}, err)
}

// freeName returns the name of a deleted stream that no request can reach any more, or else the new name.
func freeName(name string) string {
	for _, s := range own {
		if !s.bucket && !slices.ContainsFunc(own, func(o *stream) bool { return o.name == s.name && (!o.deleted || o.inDoubt) }) {
			return s.name
		}
	}
	return name
}

// changed reports a request of the owner, and returns its error. Even an error of the API leaves the outcome open,
// because one server may refuse a request that another one carries out.
func (c *call) changed(s *stream, ch change, err error) error {
	ch.Stream, ch.Done = s.id, err == nil
	c.involves(s, ch.Seq)
	s.inDoubt = s.inDoubt || err != nil
	c.Changes = append(c.Changes, ch)
	return err
}

// update gives a stream other limits.
func update(c *call) error {
	s, _, err := c.pickOwn(isPlain)
	if err != nil {
		return err
	}
	p := s.policy
	p.drawLimits(c.Op)
	return c.setPolicy(s, p)
}

// scale gives a stream another number of replicas.
func scale(c *call) error {
	s, handle, err := c.pickOwn(anyKind)
	if err != nil {
		return err
	}
	p := s.policy
	p.Replicas = drawReplicas(c.Op, 3, len(simclient.Servers()), 1, 2)
	if s.regroups.observe(handle.CachedInfo()); p.Replicas == s.policy.Replicas {
		return nil
	}
	return s.regroups.begin(c.setPolicy(s, p))
}

func (c *call) setPolicy(s *stream, p policy) error {
	_, err := c.js.UpdateStream(c.ctx, s.config(p, c.connection))
	if err == nil {
		s.policy = p
	}
	return c.changed(s, change{Does: updates, Policy: &p}, err)
}

func deleteStream(c *call) error {
	s, _, err := c.pickOwn(anyKind)
	if err != nil {
		return err
	}
	err = c.js.DeleteStream(c.ctx, s.name)
	s.deleting, s.deleted = true, err == nil
	return c.changed(s, change{Does: deletes}, err)
}

// purge removes the messages of a stream or of one subject: all, those before a sequence, or all but the last few.
func purge(c *call) error {
	s, handle, err := c.pickOwn(isPlain)
	if err != nil {
		return err
	}
	ch := change{Does: purges, Subject: oneOf(c.Op, "filter", "", c.drawSubject(s))}
	options := []jetstream.StreamPurgeOpt{jetstream.WithPurgeSubject(ch.Subject)}
	switch c.Choose("extent", 4) {
	case 1, 2:
		ch.Seq = max(2, c.drawSeq(s, handle.CachedInfo().State))
		options = append(options, jetstream.WithPurgeSequence(ch.Seq))
	case 3:
		ch.Keep = uint64(c.drawCount(3))
		options = append(options, jetstream.WithPurgeKeep(ch.Keep))
	}
	c.involves(s, s.last-min(s.last, ch.Keep))
	return c.changed(s, ch, handle.Purge(c.ctx, options...))
}

// deleteMessage deletes one message. The secure form also overwrites it.
func deleteMessage(c *call) error {
	s, handle, err := c.pickOwn(isPlain)
	if err != nil || handle.CachedInfo().State.Msgs == 0 {
		return err
	}
	seq := c.drawSeq(s, handle.CachedInfo().State)
	remove := oneOf(c.Op, "secure", handle.DeleteMsg, handle.SecureDeleteMsg)
	return c.changed(s, change{Does: deletesMessage, Seq: seq}, remove(c.ctx, seq))
}

// drawSeq returns the first or the last sequence of a stream, or one between them. With -wide, it can also be outside.
func (c *call) drawSeq(s *stream, state jetstream.StreamState) uint64 {
	first := min(state.FirstSeq, state.LastSeq)
	if !*wide {
		return c.nearOr(s, first+(state.LastSeq-first)*uint64(c.Choose("place", 5))/4)
	}
	distance := uint64(c.Size("distance", int64(state.LastSeq-first)))
	seq := oneOf(c.Op, "sequence", first+distance, state.LastSeq-min(distance, state.LastSeq))
	return c.nearOr(s, max(1, seq))
}
