package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nats-io/nats.go/jetstream"
)

// stream is a stream or a bucket that this client knows. Its id is part of its subjects. So a late message cannot
// get into a later stream with the same name.
type stream struct {
	id, name string
	bucket   bool
	last     uint64            // the highest sequence that this client has seen
	revision map[string]uint64 // the same by subject
	policy   policy            // other clients than the owner know only what their writes need

	// Only the owner has these.
	confirmed bool // it has existed
	deleting  bool // the owner has asked to delete it
	deleted   bool
	inDoubt   bool // a request that has its name got no answer, and may still arrive
	regroups  regrouping
	consumers []*consumer
	end       finalState
}

var (
	own    []*stream // all that this client has tried to create
	others []*stream // those of other clients, from the last list
)

func newStream(id, name string, bucket bool) *stream {
	return &stream{id: id, name: name, bucket: bucket, revision: map[string]uint64{}}
}

func (s *stream) subject(token string) string {
	if s.bucket {
		return "$KV." + s.id + "." + token
	}
	return s.id + "." + token
}

// drawSubject returns one of the few subjects of a stream. In a bucket, they are the keys.
func (c *call) drawSubject(s *stream) string { return s.subject(c.drawKey()) }

func (c *call) drawKey() string { return oneOf(c.Op, "subject", "a", "a", "b", "c") }

// idOf returns the id in a subject.
func idOf(subject string) string {
	id, _, _ := strings.Cut(strings.TrimPrefix(subject, "$KV."), ".")
	return id
}

func (s *stream) saw(m message) {
	s.last, s.revision[m.Subject] = max(s.last, m.Seq), max(s.revision[m.Subject], m.Seq)
}

func anyKind(*stream) bool   { return true }
func isPlain(s *stream) bool { return !s.bucket }

// usable returns the streams of a kind that have existed, and that this client has not tried to delete.
func usable(streams []*stream, kind func(*stream) bool) []*stream {
	return slices.DeleteFunc(slices.Clone(streams), func(s *stream) bool { return !s.confirmed || s.deleting || !kind(s) })
}

// pick returns a stream or a bucket of any client.
func (c *call) pick(bucket bool) (*stream, error) {
	return c.pickFrom(slices.Concat(own, others), bucket)
}

// pickFrom chooses a stream of a kind. It creates one if that kind has none.
func (c *call) pickFrom(streams []*stream, bucket bool) (*stream, error) {
	found := usable(streams, func(s *stream) bool { return s.bucket == bucket })
	if len(found) == 0 {
		return c.createStream(drawPolicy(c.Op, bucket))
	}
	return c.drawStream(found), nil
}

// drawStream ranks the streams by the draw. So operations with one draw choose the same stream, if both can choose it.
func (c *call) drawStream(found []*stream) *stream {
	if !*wide {
		return oneOf(c.Op, "stream", found...)
	}
	const rankings = 100
	ranking := c.Choose("ranking", rankings)
	rank := func(s *stream) string { return fmt.Sprint(sha256.Sum256(fmt.Append(nil, ranking, s.id))) }
	return slices.MinFunc(found, func(a, b *stream) int { return strings.Compare(rank(a), rank(b)) })
}

var errNoStream = errors.New("this client has no stream for that")

// pickOwn returns a stream of this client. The server has just said that it exists, so fewer requests end in doubt.
func (c *call) pickOwn(kind func(*stream) bool) (*stream, jetstream.Stream, error) {
	found := usable(own, kind)
	if len(found) == 0 {
		return nil, nil, errNoStream
	}
	s := c.drawStream(found)
	handle, err := c.js.Stream(c.ctx, s.name)
	return s, handle, err
}

// list learns which streams exist.
func list(c *call) error {
	var found []*stream
	lister := c.js.ListStreams(c.ctx)
	for info := range lister.Info() {
		if len(info.Config.Subjects) == 0 {
			continue
		}
		s := newStream(idOf(info.Config.Subjects[0]), info.Config.Name, strings.HasPrefix(info.Config.Name, "KV_"))
		known := slices.Concat(own, others)
		if at := slices.IndexFunc(known, func(k *stream) bool { return k.id == s.id }); at >= 0 {
			s = known[at]
		}
		if s.confirmed = true; !slices.Contains(own, s) {
			s.policy = policy{Bytes: info.Config.MaxBytes, TTLs: info.Config.AllowMsgTTL}
			found = append(found, s)
		}
	}
	if lister.Err() == nil {
		others = found
	}
	return lister.Err()
}
