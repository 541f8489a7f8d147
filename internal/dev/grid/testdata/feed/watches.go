package main

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"
)

const (
	bugFailover    bug = "failover"    // the feed loses the last change before a leader change
	bugUncommitted bug = "uncommitted" // the feed sends entries that a new leader can replace
	bugOldest      bug = "oldest"      // of the changes of a key in a batch, the feed keeps the oldest one
)

type event struct {
	Key, Value string
	Revision   int
}

// serveWatch sends a batch of events at each tick. Followers serve it too. The watch of one key has compressed server-sent events.
func (s *server) serveWatch(w http.ResponseWriter, q *http.Request) {
	const tick = 200 * time.Millisecond
	key := q.FormValue("key")
	after, _ := strconv.Atoi(cmp.Or(q.FormValue("after"), q.Header.Get("Last-Event-ID")))
	var packed *gzip.Writer
	if key != "" {
		w.Header().Set("Content-Type", "text/event-stream")
		w.Header().Set("Content-Encoding", "gzip")
		packed, _ = gzip.NewWriterLevel(w, gzip.HuffmanOnly)
	}
	for q.Context().Err() == nil {
		var events []event
		events, after = s.eventsAfter(after, q.FormValue("send") == "newest-change")
		if key != "" {
			sendEventsOfKey(packed, key, events)
			fmt.Fprintf(packed, "event: tick\nid: %d\ndata: alive\n\n", after)
			packed.Flush()
		} else if events != nil {
			json.NewEncoder(w).Encode(events)
		}
		w.(http.Flusher).Flush()
		time.Sleep(tick)
	}
}

func sendEventsOfKey(w io.Writer, key string, events []event) {
	for _, e := range events {
		if e.Key == key {
			fmt.Fprintf(w, ": a change\rid: %d\rdata: %s\r\r", e.Revision, e.Value)
		}
	}
}

func (s *server) eventsAfter(after int, skips bool) (events []event, reached int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.commit
	if s.bug == bugUncommitted {
		last = s.lastIndex()
	}
	for index := after + 1; index <= last; index++ {
		e := s.entryAt(index)
		hasKey := func(other event) bool { return other.Key == e.Key }
		switch {
		case e.Op == "":
		case s.bug == bugFailover && index < last && s.termAt(index+1) != e.Term:
		case s.bug == bugOldest && slices.ContainsFunc(events, hasKey):
		default:
			if skips {
				events = slices.DeleteFunc(events, hasKey)
			}
			events = append(events, event{Key: e.Key, Value: e.Val, Revision: index})
		}
	}
	return events, max(after, last)
}
