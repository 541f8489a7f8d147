package main

import (
	"context"
	"errors"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// stream carries watches. After a break it connects again, and resumes them. The lock of the client guards it.
type stream struct {
	client     *client
	server     string
	witness    bool // it has one watch of all keys, for the whole run
	moves      bool // it resumes at the next server
	restsUntil time.Time
	watchers   []*watcher

	wire   pb.Watch_WatchClient // nil during a break
	hangUp context.CancelFunc
	stop   context.CancelFunc
}

// watcher is a watch. Its Start moves on, and is always the revision at which to resume.
type watcher struct {
	history.Watch
	created   bool
	fragments []history.Event
}

func (c *client) openStream(server string, watchers ...*watcher) *stream {
	ctx, stop := context.WithCancel(context.Background())
	s := &stream{client: c, server: server, watchers: watchers, hangUp: stop, stop: stop}
	c.streams = append(c.streams, s)
	go func() {
		for s.serve(ctx); sleep(ctx, 100*time.Millisecond); {
			s.serve(ctx)
		}
	}()
	return s
}

func (s *stream) close() {
	s.stop()
	s.client.streams = slices.DeleteFunc(s.client.streams, func(other *stream) bool { return other == s })
}

// serve reads the stream until it breaks.
func (s *stream) serve(ctx context.Context) {
	c, at := s.client, s.client.members[s.server]
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	wire, err := at.Watch(c.signed(ctx))
	c.Lock()
	if s.wire, s.hangUp = wire, hangUp; err == nil {
		for _, w := range s.watchers {
			s.create(w)
		}
	}
	for err == nil {
		rest := time.Until(s.restsUntil)
		c.Unlock()
		time.Sleep(rest)
		var m *pb.WatchResponse
		m, err = wire.Recv()
		if c.Lock(); err == nil {
			err = s.take(m)
		}
	}
	if s.wire = nil; s.moves {
		s.server = c.after(s.server)
	}
	c.Unlock()
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	c.logInAfter(ctx, err, at)
}

// send leaves errors to the reader, which gets them, too.
func (s *stream) send(m *pb.WatchRequest) {
	if s.wire != nil {
		_ = s.wire.Send(m)
	}
}

func (s *stream) create(w *watcher) {
	c := s.client
	c.lastID++
	w.ID, w.Server, w.created, w.fragments = c.lastID, s.server, false, nil
	s.send(watchRequest(w.Watch))
}

func (s *stream) cancel(w *watcher) {
	s.watchers = slices.DeleteFunc(s.watchers, func(other *watcher) bool { return other == w })
	s.send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: w.ID}}})
}

// everyWatch is the ID in a response to a request for progress.
const everyWatch = -1

// take hands a response to its watch. It returns an error if the server has refused a watch, or the client has had enough.
func (s *stream) take(m *pb.WatchResponse) error {
	const maxEvents = 10_000 // for a client; a report must stay below 8 MiB
	s.client.events += len(m.Events)
	if s.client.events > maxEvents && !s.witness {
		s.close()
		return context.Canceled
	}
	if m.Created && m.Canceled {
		return errors.New(m.CancelReason)
	}
	for _, w := range s.watchers {
		if w.ID == m.WatchId || m.WatchId == everyWatch && w.created {
			s.deliver(w, m)
		}
	}
	return nil
}

func (s *stream) deliver(w *watcher, m *pb.WatchResponse) {
	c, revision := s.client, m.Header.GetRevision()
	for _, e := range m.Events {
		w.fragments = append(w.fragments, event(e))
	}
	switch {
	case m.Fragment:
	case m.Created:
		c.background.Watches = append(c.background.Watches, w.Watch)
		c.background.deliver(history.Delivery{Watch: w.ID, Created: revision})
		if w.created = true; w.Start == 0 {
			w.Start = revision + 1
		}
	case m.CompactRevision > 0:
		c.background.deliver(history.Delivery{Watch: w.ID, Compacted: m.CompactRevision})
		w.Start, c.compacted = m.CompactRevision, max(c.compacted, m.CompactRevision)
		if s.create(w); s.witness {
			go c.readEverything(s.server, m.CompactRevision)
		}
	case len(w.fragments) > 0:
		c.background.deliver(history.Delivery{Watch: w.ID, Events: w.fragments})
		for _, e := range w.fragments {
			c.seen[e.Key], c.newest, w.Start = e.KV, max(c.newest, e.Mod), e.Mod+1
		}
		w.fragments = nil
	default:
		c.background.deliver(history.Delivery{Watch: w.ID, Progress: revision})
		w.Start = max(w.Start, revision+1)
	}
}

// readEverything tells the judge the keys after revisions that a witness has missed.
func (c *client) readEverything(server string, revision int64) {
	o := &operation{client: c, ctx: context.Background()}
	all := &history.Range{Span: history.Everything(), Revision: revision, Serializable: true}
	if got, _ := o.call(history.Call{Server: server, Request: history.Request{Range: all}}); got != nil {
		c.Lock()
		defer c.Unlock()
		c.background.Calls = append(c.background.Calls, o.report.Calls...)
	}
}
