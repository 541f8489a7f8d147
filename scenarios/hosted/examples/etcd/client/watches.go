package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// This file has the operations on watches. They only send a request, and later reports have the responses.

// maxWatchers bounds the watches of most streams, and so the cost of a write. The server buffers keptResponses for each.
const maxWatchers, keptResponses = 4, 128

// watch adds a watch, or rarely many, to the stream to a server. A full stream loses its oldest watches.
func watch(o *operation) error {
	d := draft{o: o}
	added := []*watcher{d.watcher()}
	if d.atEdge("many", 16) {
		for i := range int(d.size("more", min(o.Scale, keptResponses))) {
			added = append(added, d.in("", i).watcher())
		}
	}
	o.Lock()
	defer o.Unlock()
	s := o.chosenStream()
	if s == nil || s.server != o.Server && len(o.streams) < 3 {
		o.openStream(o.Server, added...).moves = o.OneIn("moves", 2)
		return nil
	}
	for len(s.watchers) >= maxWatchers {
		s.cancel(s.watchers[0])
	}
	for _, w := range added {
		s.watchers = append(s.watchers, w)
		s.create(w)
	}
	return nil
}

func (d draft) watcher() *watcher {
	w := &watcher{Watch: history.Watch{
		Span: d.wideSpan(), PrevKV: d.oneIn("previous", 2), NoPut: d.oneIn("no put", 8), NoDelete: d.oneIn("no delete", 8),
		Fragment: d.oneIn("fragment", 2), Notify: d.oneIn("notify", 3),
	}}
	if d.o.Choose("from now on"+d.part, 4) > 0 {
		w.Start = d.revision("start")
		d.o.Involves(kindRevision, w.Start)
	}
	return w
}

// userWatch reports a watch that a user was able to create. A read first brings the member's permissions up to date.
func userWatch(o *operation) error {
	d := o.draft("")
	if d.user == "" {
		return nil
	}
	if got, err := o.ask(history.Request{Range: &history.Range{Span: history.Span{Key: o.Key}}}); got == nil {
		return err
	}
	ctx, cancel := o.patience()
	defer cancel()
	wire, err := o.members[o.Server].Watch(o.signed(context.WithValue(ctx, userKey{}, d.user)))
	if err != nil {
		return err
	}
	w := d.watcher()
	_ = wire.Send(watchRequest(w.Watch)) // Recv has the error
	m, err := wire.Recv()
	if m.GetCreated() && !m.Canceled {
		got := &history.Response{Revision: m.Header.GetRevision()}
		o.report.Calls = append(o.report.Calls, history.Call{Server: o.Server, User: d.user, Request: history.Request{Watch: &w.Span}, Response: got})
	}
	return err
}

// unwatch cancels a watch, breaks a stream so that its watches resume, or closes it.
func unwatch(o *operation) error {
	o.Lock()
	defer o.Unlock()
	switch s, how := o.chosenStream(), pick(o, "how", "cancel", "break", "close"); {
	case s == nil:
	case how == "cancel" && len(s.watchers) > 0:
		s.cancel(pick(o, "watch", s.watchers...))
	case how == "break":
		s.hangUp()
	default:
		s.close()
	}
	return nil
}

// progress asks for a progress notification on all streams.
func progress(o *operation) error {
	o.Lock()
	defer o.Unlock()
	for _, s := range o.streams {
		s.send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
	}
	return nil
}

// lag lets the reader of a stream rest.
func lag(o *operation) error {
	o.Lock()
	defer o.Unlock()
	if s := o.chosenStream(); s != nil {
		s.restsUntil = time.Now().Add(pick(o, "for", 100*time.Millisecond, time.Second, 4*time.Second))
	}
	return nil
}

// flood fills the buffers of a stream whose reader rests. The server must then set its watches aside, and serve them later.
func flood(o *operation) error {
	o.Lock()
	s := o.openStream(o.Server, &watcher{Watch: history.Watch{Span: history.Prefix(o.Key)}})
	for range maxWatchers - 1 {
		s.watchers = append(s.watchers, &watcher{Watch: history.Watch{Span: history.Prefix(o.Key), PrevKV: o.OneIn("previous", 2)}})
	}
	o.Unlock()
	sleep(o.ctx, 50*time.Millisecond)
	rest := pick(o, "for", time.Second, 3*time.Second)
	o.Lock()
	s.restsUntil = time.Now().Add(rest)
	o.Unlock()
	time.AfterFunc(rest+time.Second, func() {
		o.Lock()
		defer o.Unlock()
		s.close()
	})
	// The first values fill the windows of gRPC. The server keeps 128 further responses of a stream.
	for i := range 44 {
		put := &history.Put{Key: o.Key, Value: fmt.Sprint(o.Value, "-", i)}
		if i < 4 {
			put.Value += "+20000"
		}
		if _, err := o.ask(history.Request{Put: put}); err != nil {
			return err
		}
	}
	return nil
}

// chosenStream returns the stream to the server of the operation, or else any stream, or nil. It leaves out the witness.
func (o *operation) chosenStream() *stream {
	all := slices.DeleteFunc(slices.Clone(o.streams), func(s *stream) bool { return s.witness })
	if at := slices.IndexFunc(all, func(s *stream) bool { return s.server == o.Server }); at >= 0 {
		return all[at]
	} else if len(all) == 0 {
		return nil
	}
	return pick(o, "stream", all...)
}
